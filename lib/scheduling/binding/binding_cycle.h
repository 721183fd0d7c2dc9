// BindingCycle takes a pod from the selection of its node to its binding. It runs the plugins
// (framework/binding_plugin.h) that prepare what the pod needs besides a node, such as volumes.
// BindSender then sends and confirms the bind, and PendingBinds cleans up when a binding ends. It
// is single-threaded, and follows kube-scheduler's schedule_one.go (bindingCycle), v1.36.3.
//
//   start() ─► kReserving ─► kPreBinding ─┬─► kReadyToBind ─┐
//              (Reserve)     (PreBind)    └─────────────────┴─► kSent ─► bound (PostBind)
//
// Before PreBind, a pod may wait in kYielding for other schedulers (bind_delays.h). A pod with
// devices does that after PreBind, which has waits of its own. The members of a gang wait after
// PreBind, in kWaitingForGang (gang_barrier.h).
//
// From start() on, the pod is assumed, which means that the cache counts it on its node. If the
// queue of the Binder (ports.h) is full, a pod that has already waited stays in kReadyToBind, and
// any other pod returns to the scheduling queue. The binding also ends when the watch shows the pod
// deleted or on a node. However, a pod on a node still waits for the answer to a bind in flight.
#pragma once

#include <cstddef>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "base/clock.h"
#include "scheduling/binding/bind_sender.h"
#include "scheduling/binding/gang_barrier.h"
#include "scheduling/binding/pending_binds.h"
#include "scheduling/framework/binding_plugin.h"

namespace stowage::scheduling {

class BindingCycle final : private BindingHandle {
 public:
  BindingCycle(Context& context, StatusReporter& reporter, FailureHandler& failures,
               const std::vector<BindingPluginFactory>& plugins, base::MetricSink& metrics);

  // Starts binding a pod that was popped from the queue. While the Binder is full, the pod returns
  // to the queue as if it had not been popped.
  void start(QueuedPod& entry, placement::NodeIndex node, const AttemptRecord& attempt);
  // startGang() starts binding the members of a gang. No bind is sent until `needed` are ready.
  struct Placement {
    QueuedPod& entry;
    placement::NodeIndex node;
    AttemptRecord attempt;
  };
  std::shared_ptr<GangBarrier> startGang(std::span<const Placement> members, std::size_t needed);
  // If no bind of the gang has been sent, all its members give back their nodes.
  void cancelGang(GangBarrier& barrier, const std::string& why) { binds_.cancelGang(barrier, why); }
  // Sends the binds of gang members that did not fit into the Binder's queue. This continues during
  // a graceful shutdown.
  void sendGangs() { sender_.sendGangs(); }
  // Ends the binding of a pod after an exception, if the binder has not taken it.
  void abandon(const Symbol& uid) { binds_.abandon(uid); }
  // Cancels a binding whose request has not been sent, for a preemption victim or a deleted pod.
  // Returns true if the capacity is free again and the pod backs off. `why` is logged.
  bool cancel(const Symbol& uid, const std::string& why);
  // Calls BindingPlugin::postFilter() on all plugins.
  void postFilter(const kubeapi::Pod& pod, bool frees);
  // Selects the binding extender again for each unsent bind, after the configuration has changed.
  void extendersChanged();

  // These methods receive the answers of the Binder and the PodReader.
  void bindFinished(const BindRequest& request, BindOutcome outcome, const std::string& message) {
    sender_.bindFinished(request, outcome, message);
  }
  void podRead(const PodRef& ref, const std::optional<kubeapi::PodPtr>& pod);
  // The watch shows the pod on a node, or that it was deleted.
  void onAssignedPod(const Symbol& uid) { sender_.onAssignedPod(uid); }
  void onPodDelete(const Symbol& uid);
  // These methods pass events on to the plugins. Call them after the cache has been updated.
  void written(const ObjectWriteAnswer& answer);
  void onChange(const ResourceChange& change);
  void onOtherPod(const kubeapi::PodPtr& pod, bool waits);
  // Call this when a pod that may be delaying our binds has been placed or is no longer expected.
  void onPodSettled(const kubeapi::Pod& pod) { binds_.delays().onPodSettled(pod); }
  // A DaemonSet pod of ours has entered the queue. Pods that wait for it give their nodes back.
  void makeWayFor(const kubeapi::Pod& daemon);
  // Another node has become usable. Replicas that all wait for the same node are decided again.
  void separateReplicas(const kubeapi::Node& opened);

  void runTimers();
  [[nodiscard]] base::SteadyTime nextTimer() const;
  // Returns true while the Binder has too many queued requests.
  [[nodiscard]] bool binderFull() const { return sender_.binderFull(); }
  // Returns the number of sent binds that have no answer yet.
  [[nodiscard]] std::size_t outstanding() const {
    return binds_.podsIn(BindConfirmation::State::kAwaitingAnswer);
  }

 private:
  void finished(const Symbol& pod, const BindingPlugin& plugin, const std::string& error) override;
  bool reject(const Symbol& pod, const BindingPlugin& plugin, const std::string& error) override;
  void requeue(const ClusterEvent& event) override;

  PendingBind& assume(const QueuedPod& entry, placement::NodeIndex node,
                      const AttemptRecord& attempt);
  bool reserve(PendingBind& pending, const QueuedPod& entry, placement::NodeIndex node);
  void run(PendingBind& pending);
  bool preBind(PendingBind& pending);
  void bind(PendingBind& pending);
  // Returns true if the pod now waits in kYielding, until endYield().
  bool yields(PendingBind& pending);
  void endYield(const Symbol& uid);
  BindingPlugin* nextPlugin(PendingBind& pending);
  void announce(PendingBind& pending, bool in_status);
  void waitForGang(PendingBind& pending);

  Context& context_;
  StatusReporter& reporter_;
  PendingBinds binds_;
  BindSender sender_{context_, binds_};
};

}  // namespace stowage::scheduling
