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
  // A string literal that is shown before the message of preemption.
  std::string_view message = {};
  // Something that the pod holds prevents its scheduling. BindingPlugin::postFilter() frees it.
  bool frees = false;
  // This plugin's events requeue the pod, even if its filter rejected no node.
  bool waits_for_events = false;
  bool undecided = false;  // The filter ran out of its work budget on some nodes.
  std::string error = {};  // An error of the filter. It is ignored if the pod preempts other pods.
};

class PodPlugin {
 public:
  virtual ~PodPlugin() = default;

  // Returns false if an object that the pod needs is missing, and a controller may be about to
  // create it. From now on, a change of the pod's objects requeues it.
  virtual bool preEnqueue(const kubeapi::Pod& pod) = 0;
  // The pod has left the queue for good.
  virtual void dequeued(const kubeapi::Pod& pod) = 0;

  // Adds the requirements that come from other objects, such as the pod's claims.
  virtual void completeShape(const kubeapi::Pod& pod, ShapeSpec& spec) const = 0;
  // Whether completeShape() has added something to the shape, or would now.
  [[nodiscard]] virtual bool concerns(const kubeapi::Pod& pod, const Shape& shape) const = 0;
  // Returns why the pod cannot be tried, such as a missing permission or an unsupported feature.
  // Returns an empty string if it can be tried.
  [[nodiscard]] virtual std::string whyRefused(const kubeapi::Pod& pod,
                                               const Shape& shape) const = 0;

  [[nodiscard]] virtual PostFilterResult postFilter(const kubeapi::Pod& pod, const Shape& shape,
                                                    const ForEachRejectedNode& nodes) const = 0;
};

}  // namespace stowage::scheduling
