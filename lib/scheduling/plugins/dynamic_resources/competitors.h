// Competitors: the waiting pods of other schedulers that could get the devices of an allocation. If
// in doubt, it treats a pod as a competitor, which costs only a short wait. Single-threaded.
#pragma once

#include <deque>
#include <functional>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "base/clock.h"
#include "scheduling/cache/cluster_cache.h"

namespace stowage::scheduling {

class Competitors {
 public:
  struct Waiting {
    kubeapi::PodPtr pod;
    base::SteadyTime since;
    std::vector<Symbol> extended_resources;
  };

  Competitors(const ClusterCache& cache, const base::Clock& clock) : cache_(cache), clock_(clock) {}

  void update(const kubeapi::PodPtr& pod, bool waits);
  // Returns whether a pending pod for which `counts` is true competes for the allocation's devices.
  [[nodiscard]] bool anyWaits(const kubeapi::Allocation& allocation, const Symbol& node,
                              const std::function<bool(const Waiting&)>& counts) const;
  // Returns whether a competitor was recently bound to the node, while the watch of claims does not
  // show its devices yet.
  [[nodiscard]] bool anyIsBound(const Symbol& node);

 private:
  void forgetBound();
  [[nodiscard]] bool competes(const Waiting& other, const kubeapi::Allocation& allocation,
                              const kubeapi::Node& node, std::int64_t& steps) const;

  const ClusterCache& cache_;
  const base::Clock& clock_;
  std::unordered_map<Symbol, Waiting> waiting_;  // by uid
  std::unordered_set<Symbol> bound_;             // uids of pods that have got a node lately
  std::deque<std::pair<base::SteadyTime, Symbol>> bound_since_;
};

}  // namespace stowage::scheduling
