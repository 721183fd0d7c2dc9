#include "serving/access_gate.h"

#include <openssl/sha.h>

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "base/log.h"

namespace stowage::serving {

namespace {

// Tokens are secrets: the caches know only their hash.
std::string hashOf(std::string_view text) {
  std::array<unsigned char, SHA256_DIGEST_LENGTH> digest{};
  SHA256(reinterpret_cast<const unsigned char*>(text.data()), text.size(), digest.data());
  return {reinterpret_cast<const char*>(digest.data()), digest.size()};
}

// b64token of RFC 6750: anything else cannot be a token and needs no review.
bool isToken(std::string_view token) {
  return !token.empty() && std::all_of(token.begin(), token.end(), [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
           std::string_view("-._~+/=").find(c) != std::string_view::npos;
  });
}

base::Counter& counterOf(base::MetricSink& metrics, const char* result) {
  return metrics.counter("stowage_serving_access_decisions_total",
                         "Authorization decisions about requests, by result.",
                         {{"result", result}});
}

}  // namespace

// The scheme's case does not matter (RFC 9110).
std::string_view bearerToken(std::string_view header) {
  constexpr std::string_view kScheme = "bearer ";
  if (header.size() < kScheme.size()) return {};
  for (std::size_t i = 0; i < kScheme.size(); ++i) {
    const char c = header[i];
    if ((c >= 'A' && c <= 'Z' ? static_cast<char>(c - 'A' + 'a') : c) != kScheme[i]) return {};
  }
  header.remove_prefix(kScheme.size());
  while (!header.empty() && header.front() == ' ') header.remove_prefix(1);
  while (!header.empty() && header.back() == ' ') header.remove_suffix(1);
  return header;
}

// A permit for one of the few access reviews that may run at once.
class AccessGate::Slot {
 public:
  explicit Slot(AccessGate& gate) : gate_(gate) {
    const base::MutexLock lock(gate_.mutex_);
    taken_ = gate_.reviewing_ < gate_.limits_.concurrent_reviews;
    if (taken_) ++gate_.reviewing_;
  }
  ~Slot() {
    if (!taken_) return;
    const base::MutexLock lock(gate_.mutex_);
    --gate_.reviewing_;
  }
  Slot(const Slot&) = delete;
  Slot& operator=(const Slot&) = delete;
  explicit operator bool() const { return taken_; }

 private:
  AccessGate& gate_;
  bool taken_ = false;
};

AccessGate::AccessGate(AccessReviewer& reviewer, base::Clock& clock, base::MetricSink& metrics,
                       const AccessLimits& limits)
    : reviewer_(reviewer),
      clock_(clock),
      limits_(limits),
      allowed_(counterOf(metrics, "allowed")),
      unauthenticated_(counterOf(metrics, "unauthenticated")),
      forbidden_(counterOf(metrics, "forbidden")),
      unavailable_(counterOf(metrics, "unavailable")),
      identities_(limits.entries),
      decisions_(limits.entries) {}

Access AccessGate::decide(const std::string& authorization, const std::string& path,
                          const std::string& verb, const std::stop_token& stop) {
  const std::string token(bearerToken(authorization));
  Access access = Access::kUnauthenticated;
  if (token.size() <= limits_.token_bytes && isToken(token)) {
    const std::string token_key = hashOf(token);
    const std::string decision_key = hashOf(token_key + verb + '\0' + path);
    const auto known = recall(token_key, decision_key);
    access = known ? *known : review(token, token_key, decision_key, path, verb, stop);
  }
  switch (access) {
    case Access::kAllowed:
      allowed_.increment();
      break;
    case Access::kUnauthenticated:
      unauthenticated_.increment();
      break;
    case Access::kForbidden:
      forbidden_.increment();
      break;
    case Access::kUnavailable:
      unavailable_.increment();
      break;
  }
  return access;
}

std::optional<Access> AccessGate::recall(const std::string& token_key,
                                         const std::string& decision_key) {
  const base::SteadyTime now = clock_.now();
  const base::MutexLock lock(mutex_);
  const auto identity = identities_.find(token_key, now);
  if (identity && !identity->who) return Access::kUnauthenticated;
  return decisions_.find(decision_key, now);
}

std::optional<AccessGate::Identified> AccessGate::identify(const std::string& token,
                                                           const std::string& token_key,
                                                           const std::stop_token& stop) {
  {
    const base::MutexLock lock(mutex_);
    if (auto known = identities_.find(token_key, clock_.now())) return known;
  }
  auto asked = reviewer_.authenticate(token, stop);
  if (!asked) {
    warnOnce(asked.error());
    return std::nullopt;
  }
  const base::MutexLock lock(mutex_);
  warned_ = false;
  Identified identified{std::move(*asked), clock_.now() + limits_.remember};
  identities_.put(token_key, identified, identified.until);
  return identified;
}

Access AccessGate::review(const std::string& token, const std::string& token_key,
                          const std::string& decision_key, const std::string& path,
                          const std::string& verb, const std::stop_token& stop) {
  const Slot slot(*this);
  if (!slot) return Access::kUnavailable;
  const auto identified = identify(token, token_key, stop);
  if (!identified) return Access::kUnavailable;
  if (!identified->who) return Access::kUnauthenticated;
  const auto may = reviewer_.authorize(*identified->who, path, verb, stop);
  if (!may) {
    warnOnce(may.error());
    return Access::kUnavailable;
  }
  const Access access = *may ? Access::kAllowed : Access::kForbidden;
  const base::MutexLock lock(mutex_);
  warned_ = false;
  // An account that is deleted loses its permissions with its identity.
  decisions_.put(decision_key, access,
                 std::min(clock_.now() + limits_.remember, identified->until));
  return access;
}

void AccessGate::warnOnce(const base::Status& why) {
  if (why.code() == base::Code::kCancelled) return;  // The server is stopping.
  {
    const base::MutexLock lock(mutex_);
    if (std::exchange(warned_, true)) return;
  }
  base::log().warn("cannot review access; requests that need a permission are refused",
                   {{"error", why.toString()}});
}

}  // namespace stowage::serving
