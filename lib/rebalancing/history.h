// History: what the rebalancer remembers of its own moves. A new leader starts without it. Not
// thread safe.
#pragma once

#include <cstddef>
#include <deque>
#include <map>
#include <string>
#include <unordered_map>

#include "base/clock.h"
#include "base/symbols.h"

namespace stowage::rebalancing {

struct Backoff {
  int level = 0;
  base::WallTime until{};
  std::string why;
  // Of a workload: it is left alone, also after `until`, while it has fewer ready pods.
  std::size_t ready_pods = 0;

  // The pause is 3, 31, 255, ... intervals after failures, and 0, 1, 3, ... after outdated plans.
  static constexpr int kFailure = 3;
  static constexpr int kOutdated = 1;
  void raise(int by, std::string reason, base::Duration interval, base::WallTime now);
};

struct History {
  std::unordered_map<base::Symbol, Backoff> nodes;
  std::unordered_map<std::string, Backoff> workloads;             // by workloadKeyOf()
  std::deque<base::WallTime> evictions;                           // of the last hour
  std::unordered_map<base::Symbol, base::WallTime> replacements;  // of the last hour, by uid
  std::map<base::Symbol, base::Symbol> emptied;                   // nodes that remain: name to uid

  void forgetOld(base::WallTime now);
};

}  // namespace stowage::rebalancing
