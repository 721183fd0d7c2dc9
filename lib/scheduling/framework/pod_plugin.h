// PodPlugin: the extension points that concern a pod as a whole, not one node. All calls come from
// the scheduling thread, and none sends anything.
//
//   PreEnqueue ─► PreFilter: completeShape(), whyRefused() ─► (filters) ─ no node fits ─►
//   PostFilter
//
// Source of the semantics: k8s.io/kube-scheduler framework/interface.go, v1.37.3.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include "placement/filter_result.h"
#include "scheduling/shapes/shape.h"

namespace stowage::scheduling {

// What a profile says about a PodPlugin. The plugin is made even if the profile disables it, so
// that it can refuse the pods that need it.
struct PodPluginUse {
  bool filters = false;        // the profile enables the plugin's filter
  bool packs_devices = false;  // PluginDefinition::packs_devices of any enabled plugin
};

// A node that the filters have rejected.
struct RejectedNode {
  const NodeInfo& info;
  const placement::FilterResult& result;
  bool by_own_filter = false;
};
using ForEachRejectedNode = std::function<void(const std::function<void(const RejectedNode&)>&)>;

struct PostFilterResult {
  std::string_view message = {};  // stands before that of preemption; a literal
  // Something that the pod holds is in its way. BindingPlugin::postFilter() frees it.
  bool frees = false;
  bool waits_for_events = false;  // of this plugin, even if its filter has rejected no node
  bool undecided = false;         // its filter had too few steps for some nodes
  std::string error = {};         // of its filter; it counts unless the pod preempts
};

class PodPlugin {
 public:
  virtual ~PodPlugin() = default;

  // False: an object that the pod needs is missing, and a controller may be about to create it.
  // From now on, a change of the pod's objects requeues it.
  virtual bool preEnqueue(const kubeapi::Pod& pod) = 0;
  // The pod has left the queue for good.
  virtual void dequeued(const kubeapi::Pod& pod) = 0;

  // Adds what the pod needs by other objects than itself.
  virtual void completeShape(const kubeapi::Pod& pod, ShapeSpec& spec) const = 0;
  // Whether completeShape() has added something to the shape, or would now.
  [[nodiscard]] virtual bool concerns(const kubeapi::Pod& pod, const Shape& shape) const = 0;
  // Why the pod cannot be tried: a missing permission, or what Stowage cannot honour. Empty: it
  // can.
  [[nodiscard]] virtual std::string whyRefused(const kubeapi::Pod& pod,
                                               const Shape& shape) const = 0;

  [[nodiscard]] virtual PostFilterResult postFilter(const kubeapi::Pod& pod, const Shape& shape,
                                                    const ForEachRejectedNode& nodes) const = 0;
};

}  // namespace stowage::scheduling
