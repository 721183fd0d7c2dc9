// DomainCounts counts the failure domains of the nodes, by topology key. Counting all nodes in each
// reconcile would be expensive, so results are cached for a few seconds. Thread safe.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <vector>

#include "base/clock.h"
#include "base/mutex.h"
#include "base/symbols.h"
#include "kubeapi/node.h"

namespace stowage::operator_cmd {

class DomainCounts {
 public:
  using Nodes = std::vector<std::shared_ptr<const kubeapi::Node>>;

  explicit DomainCounts(base::Clock& clock) : clock_(clock) {}

  // Returns the number of distinct values of the label. It calls `nodes` only if no cached count is
  // valid.
  int count(const base::Symbol& topology_key, const std::function<Nodes()>& nodes);

  // Handles a node that was added (`before` is null), changed or deleted (`after` is null).
  // Invalidates and returns the cached topology keys whose value on that node has changed.
  std::vector<base::Symbol> changed(const kubeapi::Node* before, const kubeapi::Node* after);

 private:
  struct Known {
    int domains = 0;
    base::SteadyTime at{};
    std::uint64_t change = 1;   // increases with each relevant node change
    std::uint64_t counted = 0;  // the value of `change` at the last count
  };

  base::Clock& clock_;
  base::Mutex mutex_;
  std::map<base::Symbol, Known> known_ GUARDED_BY(mutex_);
};

}  // namespace stowage::operator_cmd
