// RecentCompletions: when a pod of a workload last completed on a node. It keeps at least the last
// kKept pairs of workload and node, and at most twice as many. Single-threaded.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <utility>

#include "base/clock.h"
#include "base/symbols.h"

namespace stowage::scheduling {

// Identifies a group of similar pods, usually by the uid of their controller. An empty `controller`
// stands for the whole namespace.
struct Workload {
  base::Symbol ns;
  base::Symbol controller;
  friend auto operator<=>(const Workload&, const Workload&) = default;
  friend bool operator==(const Workload&, const Workload&) = default;
};

class RecentCompletions {
 public:
  static constexpr std::size_t kKept = 8192;

  void add(const Workload& workload, const base::Symbol& node, base::SteadyTime now) {
    if (newer_.size() >= kKept) older_ = std::exchange(newer_, {});
    newer_.insert_or_assign({workload, node}, now);
  }
  [[nodiscard]] std::optional<base::SteadyTime> last(const Workload& workload,
                                                     const base::Symbol& node) const {
    for (const Times* times : {&newer_, &older_}) {
      if (const auto found = times->find({workload, node}); found != times->end())
        return found->second;
    }
    return std::nullopt;
  }
  void forgetNode(const base::Symbol& node) {
    for (Times* times : {&newer_, &older_})
      std::erase_if(*times, [&](const auto& item) { return item.first.second == node; });
  }

 private:
  using Times = std::map<std::pair<Workload, base::Symbol>, base::SteadyTime>;
  Times newer_;
  Times older_;
};

}  // namespace stowage::scheduling
