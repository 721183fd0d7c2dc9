// HookTokens provides the tokens that the operator sends to agents, one for each namespace. The API
// server issues them (TokenRequest, authentication.k8s.io/v1) for the operator's service account,
// with an audience that only the agents of that namespace accept. One tenant's agent therefore
// cannot replay a token to the agents of another tenant (docs/decisions/0013).
//
// It is thread safe. A call blocks while it requests a token from the API server. `api` and `clock`
// must outlive this object.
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
  // If `account` is unset, the first use looks up the operator's own service account with a
  // SelfSubjectReview.
  HookTokens(k8sclient::ApiClient& api, std::optional<ServiceAccount> account, base::Clock& clock,
             std::stop_token stop);

  // Returns a token for the agents in `ns`. The token is renewed when a fifth of its lifetime is
  // left. If the renewal fails, the old token is used until it expires. Each namespace causes at
  // most one TokenRequest every five seconds, even if requests fail or agents reject the token.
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
    base::Mutex asking;  // Allows only one TokenRequest at a time.
    std::string token GUARDED_BY(asking);
    base::Status failure GUARDED_BY(asking);        // The result of the last request.
    base::SteadyTime ask_again GUARDED_BY(asking);  // The earliest time of the next request.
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
