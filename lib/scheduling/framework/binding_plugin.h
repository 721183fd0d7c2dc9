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

// A pod that the cache already counts on its chosen node. Valid during the call.
struct PodOnNode {
  const PodRef& pod;
  const Shape& shape;
  const NodeView& node;
  const Profile& profile;  // Holds the plugin's arguments.
};

enum class Unreserve : std::uint8_t {
  kFailed,
  kKeepsRoom,  // the pod keeps its node for the next attempt, so what was written stays
};

enum class PreBindWork : std::uint8_t {
  kNone,
  // Only a few writes are needed, so nominating the node in the pod's status is not worth another.
  kBrief,
  kWaits,  // PreBind waits for another controller.
};

class BindingPlugin {
 public:
  virtual ~BindingPlugin() = default;
  // Returns the name used in profiles. The plugin is called for pods whose profile enables it.
  [[nodiscard]] virtual std::string_view name() const = 0;

  // Reserves in memory what the pod will use on the node. An error ends the binding.
  virtual base::Status reserve(const PodOnNode& /*pod*/) { return {}; }
  // Called if the pod will not be bound after all. Releases the reservations that PreBind has not
  // written yet. It is also called for pods that the plugin does not know.
  virtual void unreserve(const Symbol& /*pod*/, Unreserve /*why*/) {}
  // Called if no node fits the pod. Undoes what earlier attempts wrote for it. `frees` is
  // PostFilterResult::frees: something that the pod holds prevents its scheduling.
  virtual void postFilter(const kubeapi::Pod& /*pod*/, bool /*frees*/) {}

  [[nodiscard]] virtual PreBindWork preBindPreFlight(const Symbol& /*pod*/) const {
    return PreBindWork::kNone;
  }
  // Starts what has to be done before the pod is bound. It ends with BindingHandle::finished(),
  // possibly within this call.
  virtual void preBind(const Symbol& /*pod*/) {}

  // Called after the pod is bound.
  virtual void postBind(const Symbol& /*pod*/) {}

  // Receives the response to one of the plugin's writes.
  virtual void written(const ObjectWriteAnswer& /*answer*/) {}
  // Receives every response of the PodReader, even if this plugin did not send the request.
  virtual void podRead(const PodRef& /*ref*/, const std::optional<kubeapi::PodPtr>& /*pod*/) {}
  // Called when a pod of another scheduler starts or stops waiting for a node.
  virtual void onOtherPod(const kubeapi::PodPtr& /*pod*/, bool /*waits*/) {}
  // Called after the cache has applied a change to a node, or to a storage or device object.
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
  // Ends the binding with an error in any phase. Returns false if the bind was already sent.
  virtual bool reject(const Symbol& pod, const BindingPlugin& plugin, const std::string& error) = 0;
  // Requeues pods after an event that no watch reports, such as the end of a reservation.
  virtual void requeue(const ClusterEvent& event) = 0;
};

// What a plugin may use. All of it outlives the plugin.
struct BindingPluginEnvironment {
  BindingHandle& handle;
  ClusterCache& cache;
  const base::Clock& clock;
  // Sends writes that the API server refuses if the object has changed since the decision. If null,
  // plugins cannot write.
  ObjectWriter* writer = nullptr;
  base::MetricSink& metrics;
  EventSink* events = nullptr;
  PodReader* reader = nullptr;  // Null if the cache never lags behind the API server.
  bool alone = false;           // True if no other scheduler writes to the cluster.
};

// Creates a BindingPlugin. registry.h provides the factories of the registered plugins.
using BindingPluginFactory =
    std::function<std::unique_ptr<BindingPlugin>(const BindingPluginEnvironment&)>;

}  // namespace stowage::scheduling
