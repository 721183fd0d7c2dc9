// Trial: tentative changes of the real cache. Takes pods off nodes and puts pods on nodes; every
// sum, port and counter follows. The destructor rolls everything back. Gangs, preemption's dry
// run and the check of nominated pods use it: there is no second copy of the cluster that could
// count differently. Single-threaded. While a trial is open, only the trial may change the cache. A
// trial within a trial ends first.
#pragma once

#include <functional>
#include <memory>
#include <vector>

#include "scheduling/cache/cluster_cache.h"

namespace stowage::scheduling {

class Trial {
 public:
  explicit Trial(ClusterCache& cache) : cache_(cache), changes_(cache.changes_) {}
  ~Trial();
  Trial(const Trial&) = delete;
  Trial& operator=(const Trial&) = delete;

  // Takes a pod off its node. `pod` is one of NodeInfo::pods and stays valid; its `node` is null
  // until it is put back.
  void takeOff(const CachedPod& pod);
  // Puts a pod that this trial took off back on the node it came from.
  void putBack(const CachedPod& pod);
  // Puts a pod that occupies no node on a present node, e.g. one that is nominated there.
  const CachedPod& putOn(const kubeapi::PodPtr& pod, placement::NodeIndex node);
  // Undoes putOn().
  void takeBack(const CachedPod& pod);
  // Registers how to undo a plugin's assumption, such as a volume binding. The functions run in
  // reverse order.
  void onRollBack(std::function<void()> undo) { undo_.push_back(std::move(undo)); }
  [[nodiscard]] ClusterCache& cache() { return cache_; }

 private:
  struct Taken {
    CachedPod* pod;
    NodeInfo* from;
  };
  ClusterCache& cache_;
  std::uint64_t changes_;  // The cache's change counter when the trial began.
  std::vector<Taken> taken_;
  std::vector<std::unique_ptr<CachedPod>> guests_;
  std::vector<std::function<void()>> undo_;
};

}  // namespace stowage::scheduling
