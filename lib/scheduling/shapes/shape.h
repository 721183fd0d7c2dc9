// Shape: everything about a pod that node-local filters and scores read, prepared once. Pods with
// equal ShapeSpecs share one Shape, and with it every cached filter result. Owned by ShapeTable.
// Only the scheduling thread may use it: reading it changes the memos below.
#pragma once

#include <any>
#include <cstdint>
#include <forward_list>
#include <memory>
#include <optional>
#include <unordered_map>
#include <vector>

#include "kubeapi/declared_features.h"
#include "kubeapi/pod.h"
#include "kubeapi/resources.h"
#include "kubeapi/scheduler_features.h"
#include "placement/shape_cache.h"
#include "scheduling/cache/node_bound/room.h"
#include "scheduling/cache/node_info.h"
#include "scheduling/cache/resource_table.h"
#include "scheduling/cache/used_ports.h"
#include "scheduling/devices/device_needs.h"
#include "scheduling/shapes/pod_images.h"
#include "scheduling/shapes/required_nodes.h"
#include "scheduling/volumes/volume_needs.h"

namespace stowage::scheduling {

// Identifies a shape. Two pods with equal ShapeSpecs get the same result from each node-local
// filter.
struct ShapeSpec {
  kubeapi::ResourceAmounts amounts;
  std::int64_t non_zero_cpu = 0;
  std::int64_t non_zero_memory = 0;
  // The requests of the containers alone. Set only if the pod has pod-level requests and the
  // NodeResourcesFit score ignores them.
  std::optional<kubeapi::PodRequests> container_level;
  Symbol node_name;
  kubeapi::Labels node_selector;
  std::optional<kubeapi::NodeSelector> node_required;
  std::vector<kubeapi::PreferredNodeTerm> node_preferred;
  // Omits tolerationSeconds, and omits Lt and Gt tolerations if their feature gate is off.
  std::vector<kubeapi::Toleration> tolerations;
  std::vector<kubeapi::HostPort> ports;
  kubeapi::FeatureSet features = 0;  // The features that the node must declare.
  bool pinned = false;    // The pod cannot be evicted; see isPinned(). No filter reads it.
  bool followed = false;  // More pods will need the same node. No filter reads it.
  RoomNeed need_with_new_volume = RoomNeed::kNone;  // ProfileRunner::acquireShape() sets it.
  // Set only in profiles that score by images, so that pods in other profiles share more shapes.
  std::optional<PodImages> images;
  std::optional<VolumeNeeds> volumes;  // only of pods with volumes that filters read
  std::optional<DeviceNeeds> devices;  // set by ProfileRunner::acquireShape()
  friend bool operator==(const ShapeSpec&, const ShapeSpec&) = default;
};

// Reads the spec of an incoming pod (requests by spec, never by status).
ShapeSpec shapeSpecOf(const kubeapi::Pod& pod, bool with_images = false,
                      const kubeapi::SchedulerFeatures& features = {});
std::size_t hashOf(const ShapeSpec& spec);
// Hashes the fields that filters read, except for the resource requests.
std::size_t hashOfRules(const ShapeSpec& spec);

// `tolerations` must come from a ShapeSpec, where the feature gates have already been applied.
bool isTolerated(const kubeapi::Taint& taint, const std::vector<kubeapi::Toleration>& tolerations);
// The taint is NoSchedule or NoExecute, and not tolerated.
bool keepsAway(const kubeapi::Taint& taint, const std::vector<kubeapi::Toleration>& tolerations);

// The result of matching the shape's tolerations against one list of taints.
struct TaintResult {
  bool tolerated = true;           // All NoSchedule and NoExecute taints are tolerated.
  std::int32_t not_preferred = 0;  // PreferNoSchedule taints that are not tolerated
};

struct Shape {
  explicit Shape(ShapeSpec key);

  const ShapeSpec spec;
  const RequiredNodes required_nodes;
  const bool tolerates_unschedulable;
  UsedPorts wanted_ports;
  // All requests, which placing the pod adds to its node.
  std::shared_ptr<const ResolvedRequests> requests;
  std::shared_ptr<const ResolvedRequests>
      fit_requests;  // without the resources the profile ignores
  // The requests that the NodeResourcesFit score counts.
  std::shared_ptr<const ResolvedRequests> score_requests;
  // Bit i is set if the profile's filter i applies to this shape.
  std::uint32_t active_filters = 0;
  std::uint32_t references = 0;

  // Returns a plugin's cached data for this shape, identified by its type, like kube-scheduler's
  // CycleState. It is default-constructed at the first call, and destroyed with the shape.
  template <typename Memo>
  Memo& memo() const {
    for (std::any& each : memos_) {
      if (auto* found = std::any_cast<Memo>(&each)) return *found;
    }
    return memos_.emplace_front().emplace<Memo>();
  }

  // A DeviceClass serves the resource, and no device plugin of the node does.
  [[nodiscard]] bool isServedByClaim(placement::ResourceId resource, const NodeView& node) const {
    return spec.devices && node.state.allocatable(resource, node.info.index) == 0 &&
           spec.devices->isExtended(node.state.resourceName(resource));
  }

  [[nodiscard]] const TaintResult& taintResult(std::uint32_t taint_class,
                                               const std::vector<kubeapi::Taint>& taints) const;

 private:
  mutable std::unordered_map<std::uint32_t, TaintResult> taint_results_;
  mutable std::forward_list<std::any> memos_;
};

}  // namespace stowage::scheduling
