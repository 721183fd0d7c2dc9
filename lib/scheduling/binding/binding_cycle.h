// BindingCycle: pods between the decision and the confirmation of their binding. It runs the
// extension points of plugins (framework/binding_plugin.h), sends the bind, and handles every
// answer, so that no pod is bound twice and none is lost. Single-threaded.
// Source of the semantics: kube-scheduler schedule_one.go (bindingCycle), v1.36.3.
//
//   start()                    binder is full
//   kReserving ─► kPreBinding ─┬─► kReadyToBind ─┐
//   (Reserve)     (PreBind)    └─────────────────┴─► kBinding ─► bound: PostBind
//                                                       │ the answer is not clear
//                  kReadPodLater ◄─► kReadingPod ◄──────┤
//                                 kWaitingForWatch ◄────┘ (without a PodReader)
//
// Before PreBind, a pod may wait in kYielding for other schedulers (bind_delays.h). A pod with
// devices does that after PreBind, which has waits of its own.
// The members of a gang wait after PreBind, in kWaitingForGang (gang_barrier.cc).
//
// Only setState() moves a pod along these arrows. What a pod needs besides a node, such as its
// volumes, is the matter of plugins.
//
// The pod is assumed on its node from start() on. After any failure, fail() runs Unreserve, frees
// the node and calls the FailureHandler. The Binder (ports.h) queues the POST. If the Binder is
// full, a pod that has waited for a plugin stays in kReadyToBind. putBack() returns any other pod
// to the scheduling queue. The watch ends the binding when it shows the pod deleted or on a node.
// In kBinding, a pod that the watch shows on a node still waits for the answer to its bind.
//
// bind_confirmation.cc lists what follows each answer to a bind. After an unclear one, readPod()
// reads the pod until the API server answers. A pod with a node is done; a pod without one fails.
// Since Kubernetes 1.37, an unchanged pod first returns to kReadyToBind, up to three times. So does
// a pod whose bind found no connection.
#pragma once

#include <array>
#include <cstddef>
#include <deque>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "base/clock.h"
#include "scheduling/binding/bind_delays.h"
#include "scheduling/framework/binding_plugin.h"
#include "scheduling/state/attempt_record.h"
#include "scheduling/state/context.h"
#include "scheduling/state/failure_handler.h"
#include "scheduling/state/status_reporter.h"

namespace stowage::scheduling {

// Keeps the binds of a gang back until enough of them are ready.
struct GangBarrier {
  enum class State : std::uint8_t { kClosed, kOpen, kBroken };
  State state = State::kClosed;
  std::size_t needed = 0;
  std::vector<Symbol> members;  // uids, in the order of the decision
  std::size_t lost = 0;         // members that have left the binding cycle
  std::size_t ready = 0;        // members that wait for the barrier
};

class BindingCycle final : private BindingHandle {
 public:
  BindingCycle(Context& context, StatusReporter& reporter, FailureHandler& failures,
               const std::vector<BindingPluginFactory>& plugins, base::MetricSink& metrics);

  // Takes a popped pod to the node. While the binder is full, the pod returns to its queue as if it
  // had not been popped.
  void start(QueuedPod& entry, placement::NodeIndex node, const AttemptRecord& attempt);
  // The same for members of a gang, of which `needed` are bound together, or none.
  struct Placement {
    QueuedPod& entry;
    placement::NodeIndex node;
    AttemptRecord attempt;
  };
  std::shared_ptr<GangBarrier> startGang(std::span<const Placement> members, std::size_t needed);
  // If no bind of the gang has been sent, all its members give back their nodes.
  void cancelGang(GangBarrier& barrier, const std::string& why);
  // Sends binds of gangs that the Binder had no room for. An orderly stop does this, too.
  void sendGangs();
  // Ends the binding of a pod after an exception, if the binder has not taken it.
  void abandon(const Symbol& uid);
  // Takes back a decision whose bind has not been sent. True: the node is free again and the pod
  // backs off. For victims of a preemption and for deleted pods; `why` goes to the log.
  bool cancel(const Symbol& uid, const std::string& why);
  // BindingPlugin::postFilter() of all plugins.
  void postFilter(const kubeapi::Pod& pod, bool frees);
  // The configuration has other extenders now: finds again which of them binds a pod.
  void extendersChanged();

  // Answers of Binder and PodReader.
  void bindFinished(const BindRequest& request, BindOutcome outcome, const std::string& message);
  void podRead(const PodRef& ref, const std::optional<kubeapi::PodPtr>& pod);
  // The watch shows the pod on a node, or that it was deleted.
  void onAssignedPod(const Symbol& uid);
  void onPodDelete(const Symbol& uid);
  // For plugins; call these when the cache shows the event.
  void written(const ObjectWriteAnswer& answer);
  void onChange(const ResourceChange& change);
  void onOtherPod(const kubeapi::PodPtr& pod, bool waits);
  // A pod that binds may be waiting for has been placed, or is no longer expected.
  void onPodSettled(const kubeapi::Pod& pod) { delays_.onPodSettled(pod); }
  // A DaemonSet pod of ours has entered the queue. Pods that wait for it give their nodes back.
  void makeWayFor(const kubeapi::Pod& daemon);
  // Another node has become usable. Replicas that all wait for the same node are decided again.
  void separateReplicas(const kubeapi::Node& opened);

  void runTimers();
  [[nodiscard]] base::SteadyTime nextTimer() const;
  // Too many binds wait to be sent.
  [[nodiscard]] bool binderFull() const { return context_.clock.now() < full_until_; }
  // Binds without an answer.
  [[nodiscard]] std::size_t outstanding() const { return podsIn(State::kBinding); }

 private:
  enum class State : std::uint8_t {
    kReserving,
    kYielding,
    kPreBinding,
    kWaitingForGang,
    kReadyToBind,  // the bind waits to be sent
    kBinding,
    kReadingPod,
    kReadPodLater,
    kWaitingForWatch,
  };
  static constexpr std::size_t kStates = static_cast<std::size_t>(State::kWaitingForWatch) + 1;
  static bool waitsForPlugin(State state) {
    return state == State::kReserving || state == State::kYielding || state == State::kPreBinding;
  }
  // The Binder has taken the bind, so the pod may be bound.
  static bool wasSent(State state) {
    return !waitsForPlugin(state) && state != State::kWaitingForGang &&
           state != State::kReadyToBind;
  }
  // Whether the user sees a failure, as the event FailedScheduling and in the pod's condition.
  enum class Report : std::uint8_t { kEvent, kNone };
  struct PendingBind {
    kubeapi::PodPtr pod;  // as it was decided
    BindRequest request;
    AttemptRecord attempt;
    State state = State::kReserving;
    bool counted = false;                // in counts_
    std::size_t next_plugin = 0;         // to run in this state
    PluginSet enabled = 0;               // in the profile, when the pod was decided
    bool announced = false;              // the pod has waited for PreBind; see announce()
    bool waited_for_controller = false;  // PreBindWork::kWaits
    bool seen_placed = false;  // the watch showed the pod on a node before the answer came
    bool moved_by_flush = false;
    bool is_preemptor = false;
    bool has_devices = false;
    bool has_yielded = false;
    std::uint32_t reads = 0;
    std::uint32_t repeated = 0;  // binds after the first one
    bool unclear = false;        // the last bind ended as BindOutcome::kUnknown
    base::SteadyTime send_at{};  // kReadyToBind: not before
    base::SteadyTime first_attempt{};
    base::SteadyTime read_at{};
    std::string error;                     // of the last bind, while the pod is read
    std::shared_ptr<GangBarrier> barrier;  // null: the pod is bound alone
  };
  using Pending = std::unordered_map<Symbol, PendingBind>;  // by uid of the pod
  struct Plugin {
    PluginSet bit = 0;
    std::unique_ptr<BindingPlugin> plugin;
  };

  void finished(const Symbol& pod, const BindingPlugin& plugin, const std::string& error) override;
  bool reject(const Symbol& pod, const BindingPlugin& plugin, const std::string& error) override;
  void requeue(const ClusterEvent& event) override;

  // Keeps counts_. `state` is nullopt for a pod that leaves the cycle.
  void setState(PendingBind& pending, std::optional<State> state);
  [[nodiscard]] std::size_t podsIn(State state) const {
    return counts_[static_cast<std::size_t>(state)];
  }

  PendingBind& assume(const QueuedPod& entry, placement::NodeIndex node,
                      const AttemptRecord& attempt);
  bool reserve(PendingBind& pending, const QueuedPod& entry, placement::NodeIndex node);
  void run(PendingBind& pending);
  bool preBind(PendingBind& pending);
  void bind(PendingBind& pending);
  // True: the node no longer takes the pod, whose binding has ended (node_recheck.cc).
  bool failsOnRecheck(const PendingBind& pending);
  // Returns true if the pod now waits in kYielding, until endYield().
  bool yields(PendingBind& pending);
  void endYield(const Symbol& uid);
  // Returns the pod to the queue, with its gang. `winner` is the scheduler that took its capacity.
  void decideAgain(const Symbol& uid, const Symbol& winner, base::Duration pause = {});
  BindingPlugin* nextPlugin(PendingBind& pending);
  void announce(PendingBind& pending, bool in_status);
  bool send(PendingBind& pending);
  void sendReady();
  bool repeatBind(PendingBind& pending);
  void putBack(const PendingBind& pending);

  PendingBind* memberOf(const GangBarrier& barrier, const Symbol& uid);
  void waitForGang(PendingBind& pending);
  void leaveGang(const PendingBind& pending, std::string_view why);
  void failMembersOn(const Symbol& deleted_node);

  // Each ends the binding of the pod.
  void pluginFailed(const PendingBind& pending, std::string_view point, const BindingPlugin& plugin,
                    const std::string& error);
  void fail(const Symbol& uid, const std::string& message, Report report = Report::kEvent);
  void failBind(const Symbol& uid, const std::string& message, Report report);
  void complete(const Symbol& uid, bool bound);
  PendingBind take(Pending::iterator found);
  void unreserve(const PendingBind& pending, Unreserve why = Unreserve::kFailed);
  void release(const Symbol& uid);

  void readPod(PendingBind& pending);
  void readPodLater(PendingBind& pending);
  void reportBound(const PendingBind& pending);
  void measure(const PendingBind& pending, BindOutcome outcome);

  Context& context_;
  StatusReporter& reporter_;
  FailureHandler& failures_;
  std::vector<Plugin> plugins_;
  Pending pending_;
  BindDelays delays_{context_};
  std::deque<Symbol> unsent_members_;          // uids; their barrier is open
  std::array<std::size_t, kStates> counts_{};  // of pending_, by state
  base::SteadyTime full_until_{};
};

}  // namespace stowage::scheduling
