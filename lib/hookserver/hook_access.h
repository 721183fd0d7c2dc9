// Access to an agent: for the operator's service account, by a token that was made for agents of
// this namespace (docs/reference/hooks.md, docs/decisions/0013). Thread safety: any thread.
#pragma once

#include <functional>
#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include "base/clock.h"
#include "base/mutex.h"
#include "hookserver/signed_token.h"
#include "serving/access_review.h"

namespace stowage::hookserver {

// Every service account may read the cluster's public keys at this path.
inline constexpr const char* kKeySetPath = "/openid/v1/jwks";
// Below the timeout of the operator's call, which waits for the keys.
inline constexpr base::Duration kKeySetTimeout = std::chrono::seconds(3);

// Verifies tokens with the cluster's keys. It grants everything to one user, and nothing to others.
class HookAccess final : public serving::AccessReviewer {
 public:
  struct Options {
    std::string audience;
    // Returns the allowed user, or "" for nobody. It is called for each decision.
    std::function<std::string()> user;
    // The answer of the API server at kKeySetPath.
    std::function<base::Result<std::string>(const std::stop_token&)> read_keys;
    // Reviews tokens if the keys cannot be read. May be null; must outlive the access.
    serving::AccessReviewer* fallback = nullptr;
  };
  HookAccess(Options options, base::Clock& clock) : options_(std::move(options)), clock_(clock) {}

  base::Result<std::optional<serving::Identity>> authenticate(const std::string& token,
                                                              const std::stop_token& stop) override;
  base::Result<bool> authorize(const serving::Identity& who, const std::string& path,
                               const std::string& verb, const std::stop_token& stop) override;

 private:
  // The subject. kUnauthorized: the token is invalid; any other error: the keys cannot be read.
  base::Result<std::string> verify(const std::string& token, const std::stop_token& stop);
  void readKeys(const std::stop_token& stop) REQUIRES(mutex_);

  const Options options_;
  base::Clock& clock_;
  base::Mutex mutex_;
  std::vector<SigningKey> keys_ GUARDED_BY(mutex_);
  base::Status last_read_ GUARDED_BY(mutex_);
  std::optional<base::SteadyTime> read_at_ GUARDED_BY(mutex_);
};

// Accepts any token: for trials without an API server.
class AnyToken final : public serving::AccessReviewer {
 public:
  base::Result<std::optional<serving::Identity>> authenticate(const std::string& token,
                                                              const std::stop_token& stop) override;
  base::Result<bool> authorize(const serving::Identity& who, const std::string& path,
                               const std::string& verb, const std::stop_token& stop) override;
};

}  // namespace stowage::hookserver
