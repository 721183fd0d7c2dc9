// BindingPlugin: the extension points between the decision about a pod and its binding. A plugin
// overrides those that it needs. All calls come from the scheduling thread and must not block.
//
//   Reserve ─► PreBind ─► (the pod is bound) ─► PostBind
//      └──────────┴──────────────┴─ failure ─► Unreserve
//
// Other pods are decided while one waits in PreBind. So PreBind only starts the work, and the
// plugin reports the end through BindingHandle::finished().
// Source of the semantics: k8s.io/kube-scheduler framework/interface.go, v1.36.3.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.h"
#include "base/metric_sink.h"
#include "base/status.h"
#include "scheduling/cache/cluster_cache.h"
#include "scheduling/framework/cluster_event.h"
#include "scheduling/framework/profile.h"
#include "scheduling/ports.h"
#include "scheduling/shapes/shape.h"
#include "scheduling/watched_resources.h"

namespace stowage::scheduling {

// A pod that was decided and counts on its node already. Valid during the call.
struct PodOnNode {
  const PodRef& pod;
  const Shape& shape;
  const NodeView& node;
  const Profile& profile;  // with the plugin's arguments
};

enum class Unreserve : std::uint8_t {
  kFailed,
  kKeepsRoom,  // the pod keeps its node for the next attempt, so what was written stays
};

enum class PreBindWork : std::uint8_t {
  kNone,
  kBrief,  // a few writes: naming the node in the pod's status would only add one
  kWaits,  // for another controller
};

class BindingPlugin {
 public:
  virtual ~BindingPlugin() = default;
  // As profiles name it. The plugin is called for pods whose profile enables it.
  [[nodiscard]] virtual std::string_view name() const = 0;

  // Takes in memory what the pod will use on the node. An error ends the binding.
  virtual base::Status reserve(const PodOnNode& /*pod*/) { return {}; }
  // The pod is not bound there after all. Gives back what reserve() took and what PreBind has not
  // written yet. Also called for pods of which the plugin does not know.
  virtual void unreserve(const Symbol& /*pod*/, Unreserve /*why*/) {}
  // No node takes the pod: gives back what earlier attempts have written for it. `frees` is that of
  // the PostFilterResult.
  virtual void postFilter(const kubeapi::Pod& /*pod*/, bool /*frees*/) {}

  [[nodiscard]] virtual PreBindWork preBindPreFlight(const Symbol& /*pod*/) const {
    return PreBindWork::kNone;
  }
  // Starts what has to be done before the pod is bound. It ends with BindingHandle::finished(),
  // possibly within this call.
  virtual void preBind(const Symbol& /*pod*/) {}

  // The pod is bound.
  virtual void postBind(const Symbol& /*pod*/) {}

  // The answer to one of the plugin's writes.
  virtual void written(const ObjectWriteAnswer& /*answer*/) {}
  // An answer of the PodReader, also to the requests of others.
  virtual void podRead(const PodRef& /*ref*/, const std::optional<kubeapi::PodPtr>& /*pod*/) {}
  // A pod of another scheduler waits for a node, or does so no longer.
  virtual void onOtherPod(const kubeapi::PodPtr& /*pod*/, bool /*waits*/) {}
  // The cache has taken in a change of a node, or of an object that pods claim resources by.
  virtual void onChange(const ResourceChange& /*change*/) {}
  // runTimers() is called when nextTimer() has passed, and sometimes before.
  virtual void runTimers() {}
  [[nodiscard]] virtual base::SteadyTime nextTimer() const { return base::SteadyTime::max(); }
};

// What plugins report to the binding cycle.
class BindingHandle {
 public:
  virtual ~BindingHandle() = default;
  // Ends a preBind(). An error ends the binding: the pod is tried again after its backoff, on
  // another node if there is one.
  virtual void finished(const Symbol& pod, const BindingPlugin& plugin,
                        const std::string& error) = 0;
  // Ends the binding with an error in any phase. False: too late, the bind has been sent.
  virtual bool reject(const Symbol& pod, const BindingPlugin& plugin, const std::string& error) = 0;
  // Requeues pods that something may help which no watch shows: a reservation that has ended.
  virtual void requeue(const ClusterEvent& event) = 0;
};

// What a plugin may use. All of it outlives the plugin.
struct BindingPluginEnvironment {
  BindingHandle& handle;
  ClusterCache& cache;
  const base::Clock& clock;
  // Writes that the API server refuses if the object has changed since the decision. Null: no
  // plugin can write.
  ObjectWriter* writer = nullptr;
  base::MetricSink& metrics;
  EventSink* events = nullptr;
  PodReader* reader = nullptr;  // null: the cache is never behind
  bool alone = false;           // no other scheduler writes
};

// The plugins of the registry have one each (registry.h).
using BindingPluginFactory =
    std::function<std::unique_ptr<BindingPlugin>(const BindingPluginEnvironment&)>;

}  // namespace stowage::scheduling
