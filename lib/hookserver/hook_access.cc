#include "hookserver/hook_access.h"

#include <utility>

#include "base/log.h"

namespace stowage::hookserver {

using serving::Identity;

namespace {

// For this long, the agent still accepts a key that the cluster has removed.
constexpr base::Duration kKeysLifetime = std::chrono::minutes(5);
// Anybody can send tokens with unknown keys. They must not flood the API server.
constexpr base::Duration kBetweenKeyReads = std::chrono::seconds(2);

}  // namespace

// After a failure the old keys stay: the agent keeps answering while the API server is down.
void HookAccess::readKeys(const std::stop_token& stop) {
  auto keys = options_.read_keys(stop).and_then(parseKeySet);
  read_at_ = clock_.now();
  if (keys) {
    keys_ = std::move(*keys);
    last_read_ = {};
    return;
  }
  const bool first_failure = last_read_.ok();
  last_read_ = {base::Code::kUnavailable, std::string("cannot read the cluster's keys at ") +
                                              kKeySetPath + ": " + keys.error().message()};
  if (first_failure) base::log().warn("no new keys for tokens", {{"error", last_read_.message()}});
}

base::Result<std::string> HookAccess::verify(const std::string& token,
                                             const std::stop_token& stop) {
  const base::MutexLock lock(mutex_);
  if (!read_at_ || clock_.now() - *read_at_ >= kKeysLifetime) readKeys(stop);
  auto subject = verifyToken(token, keys_, options_.audience, clock_.wallNow());
  const auto lacks_key = [&] {
    return !subject && subject.error().code() == base::Code::kNotFound;
  };
  if (lacks_key() && clock_.now() - *read_at_ >= kBetweenKeyReads) {
    readKeys(stop);
    subject = verifyToken(token, keys_, options_.audience, clock_.wallNow());
  }
  if (!lacks_key()) return subject;
  if (!last_read_.ok()) return base::fail(last_read_);
  return base::fail(base::Code::kUnauthorized, subject.error().message());
}

base::Result<std::optional<Identity>> HookAccess::authenticate(const std::string& token,
                                                               const std::stop_token& stop) {
  auto subject = verify(token, stop);
  if (subject) return std::optional(Identity{std::move(*subject), {}, {}, {}});
  if (subject.error().code() == base::Code::kUnauthorized) {
    base::log().warn("refused a token", {{"reason", subject.error().message()}});
    return std::optional<Identity>();
  }
  if (options_.fallback != nullptr) return options_.fallback->authenticate(token, stop);
  return base::fail(subject.error());
}

base::Result<bool> HookAccess::authorize(const Identity& who, const std::string& path,
                                         const std::string& /*verb*/,
                                         const std::stop_token& /*stop*/) {
  const std::string user = options_.user();
  if (!user.empty() && who.user == user) return true;
  base::log().warn("refused a user that is not the operator",
                   {{"user", who.user}, {"path", path}, {"operator", user}});
  return false;
}

base::Result<std::optional<Identity>> AnyToken::authenticate(const std::string& /*token*/,
                                                             const std::stop_token& /*stop*/) {
  return std::optional(Identity{"anonymous", {}, {}, {}});
}

base::Result<bool> AnyToken::authorize(const Identity& /*who*/, const std::string& /*path*/,
                                       const std::string& /*verb*/,
                                       const std::stop_token& /*stop*/) {
  return true;
}

}  // namespace stowage::hookserver
