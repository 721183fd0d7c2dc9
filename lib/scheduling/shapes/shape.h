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
#include "scheduling/cache/node_info.h"
#include "scheduling/cache/resource_table.h"
#include "scheduling/cache/used_ports.h"
#include "scheduling/devices/device_needs.h"
#include "scheduling/shapes/pod_images.h"
#include "scheduling/shapes/required_nodes.h"
#include "scheduling/volumes/volume_needs.h"

namespace stowage::scheduling {

// The key. Two pods with equal ShapeSpecs get the same result from each node-local filter.
struct ShapeSpec {
  kubeapi::ResourceAmounts amounts;
  std::int64_t non_zero_cpu = 0;
  std::int64_t non_zero_memory = 0;
  // Without pod-level requests, which scores of NodeResourcesFit do not see; only when there are
  // any.
  std::optional<kubeapi::PodRequests> container_level;
  Symbol node_name;
  kubeapi::Labels node_selector;
  std::optional<kubeapi::NodeSelector> node_required;
  std::vector<kubeapi::PreferredNodeTerm> node_preferred;
  // Without tolerationSeconds, and without those that match no taint under the features.
  std::vector<kubeapi::Toleration> tolerations;
  std::vector<kubeapi::HostPort> ports;
  kubeapi::FeatureSet features = 0;  // that its node must declare
  bool pinned = false;               // isPinned(); no filter reads it
  bool followed = false;             // conventions::isFollowed(); no filter reads it
  // Only in profiles that score by images: elsewhere they would only split shapes.
  std::optional<PodImages> images;
  std::optional<VolumeNeeds> volumes;  // only of pods with volumes that filters read
  std::optional<DeviceNeeds> devices;  // set by ProfileRunner::acquireShape()
  friend bool operator==(const ShapeSpec&, const ShapeSpec&) = default;
};

// Reads the spec of an incoming pod (requests by spec, never by status).
ShapeSpec shapeSpecOf(const kubeapi::Pod& pod, bool with_images = false,
                      const kubeapi::SchedulerFeatures& features = {});
std::size_t hashOf(const ShapeSpec& spec);
// Of what filters read beside amounts.
std::size_t hashOfRules(const ShapeSpec& spec);

// By the tolerations of a ShapeSpec.
bool isTolerated(const kubeapi::Taint& taint, const std::vector<kubeapi::Toleration>& tolerations);
// The taint is NoSchedule or NoExecute, and not tolerated.
bool keepsAway(const kubeapi::Taint& taint, const std::vector<kubeapi::Toleration>& tolerations);

// What the shape's tolerations make of one taint class.
struct TaintResult {
  bool tolerated = true;           // no NoSchedule or NoExecute taint is left over
  std::int32_t not_preferred = 0;  // PreferNoSchedule taints that are not tolerated
};

struct Shape {
  explicit Shape(ShapeSpec key);

  const ShapeSpec spec;
  const RequiredNodes required_nodes;
  const bool tolerates_unschedulable;
  UsedPorts wanted_ports;
  std::shared_ptr<const ResolvedRequests> requests;  // all it asks for: what a placement adds
  std::shared_ptr<const ResolvedRequests>
      fit_requests;  // without the resources the profile ignores
  std::shared_ptr<const ResolvedRequests> score_requests;  // as scores of NodeResourcesFit count it
  std::uint32_t active_filters = 0;  // bit i: filter i of the profile has something to say
  std::uint32_t references = 0;

  // What a plugin remembers about this shape, by a type of its own (upstream: CycleState). It is
  // default-constructed at the first call, and goes with the shape.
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
