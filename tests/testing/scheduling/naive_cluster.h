// NaiveCluster decides whether a pod fits on a node, in a slow but obviously correct way, directly
// from the API objects. Randomised tests compare the scheduler with it. Not thread safe.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "kubeapi/node.h"
#include "kubeapi/pod.h"

namespace stowage::testing {

class NaiveCluster {
 public:
  void setNode(const kubeapi::NodePtr& node) { nodes_[node->meta.name.str()] = node; }
  void removeNode(const std::string& name) { nodes_.erase(name); }
  // Places the pod on the node, even if that node does not exist.
  void place(const kubeapi::PodPtr& pod, const std::string& node) {
    placed_[pod->meta.uid.str()] = {pod, node};
  }
  void remove(const kubeapi::Pod& pod) { placed_.erase(pod.meta.uid.str()); }
  // Sets how many volumes the node can attach. All volumes have one driver. nullopt means no limit.
  void setVolumeLimit(const std::string& node, std::optional<std::size_t> limit) {
    volume_limits_[node] = limit;
  }
  // Sets the zone of a claim's volume. An empty zone means that all nodes can use it. Every claim
  // is bound to its own volume.
  void setVolumeZone(const std::string& claim, const std::string& zone) {
    volume_zones_[claim] = zone;
  }

  [[nodiscard]] const std::map<std::string, kubeapi::NodePtr>& nodes() const { return nodes_; }
  // Returns whether the pod fits on the node in addition to the pods that are already placed.
  [[nodiscard]] bool feasible(const kubeapi::Pod& pod, const std::string& node) const;
  // Returns the name of a feasible node, or an empty string if there is none.
  [[nodiscard]] std::string anyFeasible(const kubeapi::Pod& pod) const;

 private:
  [[nodiscard]] bool peersAllow(const kubeapi::Pod& pod, const kubeapi::Node& node) const;
  [[nodiscard]] bool spreadAllows(const kubeapi::Pod& pod, const kubeapi::Node& node) const;
  [[nodiscard]] bool volumesAllow(const kubeapi::Pod& pod, const kubeapi::Node& node) const;
  // Calls `use` for each pod in the same topology domain as `node`. Pods whose node does not exist
  // are skipped.
  template <typename Use>
  void forDomain(const base::Symbol& key, const kubeapi::Node& node, const Use& use) const;
  struct Placed {
    kubeapi::PodPtr pod;
    std::string node;
  };
  std::map<std::string, kubeapi::NodePtr> nodes_;
  std::map<std::string, Placed> placed_;  // The key is the pod's UID.
  std::map<std::string, std::optional<std::size_t>> volume_limits_;
  std::map<std::string, std::string> volume_zones_;
};

}  // namespace stowage::testing
