// HookTokens: the tokens that the operator sends to agents, one for each namespace. The API server
// issues them (TokenRequest, authentication.k8s.io/v1) for the operator's service account and an
// audience that only agents of that namespace accept. So the agent of one tenant cannot use its
// token with the agents of another one (docs/decisions/0013). Thread safety: any thread; a call
// blocks during the request to the API server. Ownership: client and clock outlive it.
#pragma once

#include <map>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>

#include "base/clock.h"
#include "base/mutex.h"
#include "base/status.h"
#include "k8sclient/rest/api_client.h"
#include "kubeapi/stowage/hooks.h"

namespace stowage::operator_cmd {

using kubeapi::hooks::ServiceAccount;

class HookTokens {
 public:
  // If `account` is unset, the API server is asked on first use for the account of our own
  // credentials.
  HookTokens(k8sclient::ApiClient& api, std::optional<ServiceAccount> account, base::Clock& clock,
             std::stop_token stop);

  // A token for agents in `ns`. It is renewed when a fifth of its lifetime is left. If that fails,
  // the old token is used until it expires. There is at most one request in five seconds for a
  // namespace, whatever its agents and the API server answer.
  base::Result<std::string> tokenFor(const std::string& ns);
  // Reports that an agent refused `token`. If the last token request is at least five seconds old,
  // the next call requests a new token.
  void refused(const std::string& ns, const std::string& token);
  // Returns the service account for which tokens are issued.
  base::Result<ServiceAccount> account();
  // Returns the number of tracked namespaces.
  std::size_t size();

 private:
  struct Entry {
    base::Mutex asking;  // one request at a time
    std::string token GUARDED_BY(asking);
    base::Status failure GUARDED_BY(asking);        // of the last request
    base::SteadyTime ask_again GUARDED_BY(asking);  // earliest next request
    base::SteadyTime renew_at GUARDED_BY(asking);
    base::SteadyTime ends_at GUARDED_BY(asking);
  };

  std::shared_ptr<Entry> entryOf(const std::string& ns);
  base::Status renew(const std::string& ns, Entry& entry) REQUIRES(entry.asking);

  k8sclient::ApiClient& api_;
  base::Clock& clock_;
  const std::stop_token stop_;
  base::Mutex mutex_;
  std::optional<ServiceAccount> account_ GUARDED_BY(mutex_);
  // By namespace.
  std::map<std::string, std::shared_ptr<Entry>, std::less<>> entries_ GUARDED_BY(mutex_);
};

}  // namespace stowage::operator_cmd
