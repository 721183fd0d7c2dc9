// EvictionCaches finds the objects that decide about one eviction. It reads indexes of the
// informers' caches, so an answer neither waits for the scheduling thread nor depends on the size
// of the cluster. Thread safe. The watches outlive it.
#pragma once

#include <string>
#include <vector>

#include "cmd/scheduler/rebalance/controller_watches.h"
#include "cmd/scheduler/watch/watches.h"

namespace stowage::scheduler_cmd {

class EvictionCaches {
 public:
  // Starts the informers that a standby does not otherwise run. Call it before the rebalancer
  // starts.
  EvictionCaches(Watches& watches, ControllerWatches& controllers);

  // Fails with kUnavailable until the first lists have arrived, and with kForbidden if one is
  // refused.
  [[nodiscard]] base::Status status() const;
  // Returns null unless the pod exists, and its node is cordoned or tainted for removal.
  [[nodiscard]] kubeapi::PodPtr podOnClosedNode(std::string_view ns, std::string_view name) const;
  // Returns what rebalancing::reviewEviction() needs.
  [[nodiscard]] snapshot::Snapshot snapshotFor(const kubeapi::PodPtr& pod) const;
  // Returns the sorted names of the namespaces whose evictions should reach the webhook.
  [[nodiscard]] std::vector<std::string> protectedNamespaces(bool all_namespaces) const;

 private:
  void addPods(const kubeapi::PodPtr& pod, snapshot::Snapshot& snapshot) const;
  void addLatestReleasedPod(snapshot::Snapshot& snapshot) const;
  void addControllers(const kubeapi::Pod& owned, snapshot::Snapshot& snapshot) const;
  void addSelectors(const kubeapi::Pod& owned, snapshot::Snapshot& snapshot) const;
  void addVolumes(const kubeapi::Pod& pod, snapshot::Snapshot& snapshot) const;

  const Watches& watches_;
  const ControllerWatches& controllers_;
  const ControllerWatches::SharedCaches shared_;
  k8sclient::ObjectCache<kubeapi::Pod>& pods_;
  const k8sclient::ObjectCache<kubeapi::Node>& nodes_;
  const k8sclient::ObjectCache<kubeapi::Namespace>& namespaces_;
  const k8sclient::ObjectCache<kubeapi::PersistentVolumeClaim>& claims_;
  const k8sclient::ObjectCache<kubeapi::PersistentVolume>& volumes_;
};

}  // namespace stowage::scheduler_cmd
