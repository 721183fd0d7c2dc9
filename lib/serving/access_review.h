// AccessReviewer finds out who sent a request and whether it is allowed, by asking the API server
// (authentication.k8s.io/v1 TokenReview, authorization.k8s.io/v1 SubjectAccessReview).
// Thread safety: both calls from any thread; each blocks for at most a few seconds.
#pragma once

#include <map>
#include <optional>
#include <stop_token>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/status.h"
#include "k8sclient/rest/api_client.h"

namespace stowage::serving {

struct Identity {
  std::string user;
  std::string uid;
  std::vector<std::string> groups;
  std::map<std::string, std::vector<std::string>> extra;
};

// What a user wants to do with objects of the core API group.
struct ResourceAttributes {
  std::string verb;       // "get"
  std::string resource;   // "pods"
  std::string ns = {};    // empty: all namespaces
  std::string name = {};  // empty: all objects
};

// The token of the header value "Bearer <token>"; empty: it has another form.
std::string_view bearerToken(std::string_view header);

class AccessReviewer {
 public:
  virtual ~AccessReviewer() = default;
  // The owner of the token; nullopt when the token is invalid. An error: the review failed.
  virtual base::Result<std::optional<Identity>> authenticate(const std::string& token,
                                                             const std::stop_token& stop) = 0;
  // Whether `who` may use `verb` ("get") on the non-resource URL `path`.
  virtual base::Result<bool> authorize(const Identity& who, const std::string& path,
                                       const std::string& verb, const std::stop_token& stop) = 0;
};

// Asks the API server. Needs create on tokenreviews and subjectaccessreviews (the ClusterRole
// system:auth-delegator). The client must outlive it. With an `audience` only tokens for it are
// valid; without one, those for the API server itself.
class ApiAccessReviewer final : public AccessReviewer {
 public:
  explicit ApiAccessReviewer(k8sclient::ApiClient& client, std::string audience = {})
      : client_(client), audience_(std::move(audience)) {}
  base::Result<std::optional<Identity>> authenticate(const std::string& token,
                                                     const std::stop_token& stop) override;
  base::Result<bool> authorize(const Identity& who, const std::string& path,
                               const std::string& verb, const std::stop_token& stop) override;
  // Whether the API server would allow `who` this request.
  base::Result<bool> authorizeResource(const Identity& who, const ResourceAttributes& request,
                                       const std::stop_token& stop);

 private:
  k8sclient::ApiClient& client_;
  const std::string audience_;
};

}  // namespace stowage::serving
