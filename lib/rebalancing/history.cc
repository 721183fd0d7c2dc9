#include "rebalancing/history.h"

#include <algorithm>
#include <utility>

namespace stowage::rebalancing {
namespace {

constexpr base::Duration kLongestBackoff = std::chrono::days(7);

}  // namespace

void Backoff::raise(int by, std::string reason, base::Duration interval, base::WallTime now) {
  level += by;
  why = std::move(reason);
  base::Duration pause{};
  for (int i = 1; i < level && pause < kLongestBackoff; ++i) pause = 2 * pause + interval;
  until = now + std::min(pause, kLongestBackoff);
}

void History::forgetOld(base::WallTime now) {
  const base::WallTime hour_ago = now - std::chrono::hours(1);
  while (!evictions.empty() && evictions.front() < hour_ago) evictions.pop_front();
  std::erase_if(replacements, [&](const auto& each) { return each.second < hour_ago; });
  const auto is_old = [&](const auto& each) { return each.second.until + kLongestBackoff < now; };
  std::erase_if(nodes, is_old);
  std::erase_if(workloads, is_old);
}

}  // namespace stowage::rebalancing
