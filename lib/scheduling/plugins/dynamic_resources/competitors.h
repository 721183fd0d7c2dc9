// Competitors: the waiting pods of other schedulers that could get the devices of an allocation.
// In doubt a pod counts, which costs only a short wait. Single-threaded.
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
  // Among the pods for which `counts` is true.
  [[nodiscard]] bool anyWaits(const kubeapi::Allocation& allocation, const Symbol& node,
                              const std::function<bool(const Waiting&)>& counts) const;
  // The watch of pods has just shown such a pod on the node, and that of claims does not yet show
  // its devices.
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
