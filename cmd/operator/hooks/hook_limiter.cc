#include "cmd/operator/hooks/hook_limiter.h"

namespace stowage::operator_cmd {

namespace {

// A healthy agent answers within milliseconds.
constexpr base::Duration kSlow = std::chrono::seconds(1);
constexpr base::Duration kRemembered = std::chrono::seconds(60);

}  // namespace

HookLimiter::Turn::Turn(HookLimiter& turns, std::string ns, base::SteadyTime began)
    : turns_(&turns), ns_(std::move(ns)), began_(began) {}

HookLimiter::Turn::~Turn() {
  if (turns_ != nullptr) turns_->end(ns_, began_);
}

bool HookLimiter::Namespace::isSlow(base::SteadyTime now) const {
  return now < slow_until || (!calls.empty() && now - *calls.begin() >= kSlow);
}

std::optional<HookLimiter::Turn> HookLimiter::take(const std::string& ns) {
  const base::SteadyTime now = clock_.now();
  const base::MutexLock lock(mutex_);
  int all = 0;
  int slow = 0;
  for (const auto& [name, other] : namespaces_) {
    const int calls = static_cast<int>(other.calls.size());
    all += calls;
    slow += other.isSlow(now) ? calls : 0;
  }
  if (all >= limits_.all) return std::nullopt;
  if (const auto found = namespaces_.find(ns);
      found != namespaces_.end() && found->second.isSlow(now) &&
      (slow >= limits_.slow || static_cast<int>(found->second.calls.size()) >= limits_.slow_of_one))
    return std::nullopt;
  namespaces_[ns].calls.insert(now);
  return Turn(*this, ns, now);
}

void HookLimiter::end(const std::string& ns, base::SteadyTime began) {
  const base::SteadyTime now = clock_.now();
  const base::MutexLock lock(mutex_);
  Namespace& ended = namespaces_.at(ns);
  ended.calls.erase(ended.calls.find(began));
  if (now - began >= kSlow) ended.slow_until = now + kRemembered;
  std::erase_if(namespaces_, [now](const auto& item) {
    return item.second.calls.empty() && item.second.slow_until <= now;
  });
}

std::size_t HookLimiter::size() const {
  const base::MutexLock lock(mutex_);
  return namespaces_.size();
}

}  // namespace stowage::operator_cmd
