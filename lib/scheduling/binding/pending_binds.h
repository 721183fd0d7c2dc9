// PendingBinds holds the pods that have a selected node but no confirmed binding. It implements
// every way in which a binding ends, so that the plugins, the cache, the queue and the gang are
// updated together. It is single-threaded, and BindingCycle owns it.
#pragma once

#include <array>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "scheduling/binding/bind_confirmation.h"
#include "scheduling/binding/bind_delays.h"
#include "scheduling/binding/gang_barrier.h"
#include "scheduling/framework/binding_plugin.h"
#include "scheduling/state/attempt_record.h"
#include "scheduling/state/context.h"
#include "scheduling/state/failure_handler.h"
#include "scheduling/state/status_reporter.h"

namespace stowage::scheduling {

// binding_cycle.h draws the transitions.
enum class BindState : std::uint8_t {
  kReserving,
  kYielding,  // The pod lets another scheduler go first.
  kPreBinding,
  kWaitingForGang,
  kReadyToBind,  // The bind waits to be sent.
  kSent,         // The Binder has accepted the bind, so the pod may be bound.
};

// Says whether users see a failure, as the event FailedScheduling and in the pod's condition.
enum class FailureReport : std::uint8_t { kEvent, kNone };

struct PendingBind {
  [[nodiscard]] bool isPreparing() const {
    return state == BindState::kReserving || state == BindState::kYielding ||
           state == BindState::kPreBinding;
  }
  [[nodiscard]] bool isIn(BindConfirmation::State step) const {
    return state == BindState::kSent && confirmation.state() == step;
  }

  // These fields are set when the node is selected.
  kubeapi::PodPtr pod;
  BindRequest request;
  AttemptRecord attempt;
  base::SteadyTime first_attempt{};
  std::shared_ptr<GangBarrier> barrier;  // It is null if the pod is bound alone.
  PluginSet enabled = 0;
  bool moved_by_flush = false;
  bool is_preemptor = false;
  bool has_devices = false;

  BindState state = BindState::kReserving;
  bool announced = false;              // The pod has had to wait for a PreBind plugin.
  bool waited_for_controller = false;  // A plugin has returned PreBindWork::kWaits.
  bool has_yielded = false;
  std::size_t next_plugin = 0;
  BindConfirmation confirmation;
};

class PendingBinds {
 public:
  struct Plugin {
    PluginSet bit = 0;
    std::unique_ptr<BindingPlugin> plugin;
  };

  PendingBinds(Context& context, StatusReporter& reporter, FailureHandler& failures)
      : context_(context), reporter_(reporter), failures_(failures) {}

  void addPlugin(std::unique_ptr<BindingPlugin> plugin);
  [[nodiscard]] const std::vector<Plugin>& plugins() const { return plugins_; }
  BindDelays& delays() { return delays_; }
  [[nodiscard]] const BindDelays& delays() const { return delays_; }

  // Adds the pod, replacing any entry that an earlier attempt has left.
  PendingBind& add(const Symbol& uid, PendingBind&& pending);
  PendingBind* find(const Symbol& uid) {
    const auto found = pending_.find(uid);
    return found == pending_.end() ? nullptr : &found->second;
  }
  PendingBind& at(const Symbol& uid) { return pending_.at(uid); }
  [[nodiscard]] bool contains(const Symbol& uid) const { return pending_.contains(uid); }
  // Returns null if the pod is no longer being bound with this barrier.
  PendingBind* memberOf(const GangBarrier& barrier, const Symbol& uid);
  auto begin() { return pending_.begin(); }
  auto end() { return pending_.end(); }

  // Every change of state must use one of these two methods, which keep podsIn() correct.
  void setState(PendingBind& pending, BindState state) {
    count(pending, -1);
    pending.state = state;
    count(pending, 1);
  }
  template <typename... Args>
  void updateConfirmation(PendingBind& pending, void (BindConfirmation::*change)(Args...),
                          Args... args) {
    count(pending, -1);
    (pending.confirmation.*change)(args...);
    count(pending, 1);
  }
  [[nodiscard]] std::size_t podsIn(BindState state) const {
    return counts_[static_cast<std::size_t>(state)];
  }
  [[nodiscard]] std::size_t podsIn(BindConfirmation::State state) const {
    return sent_counts_[static_cast<std::size_t>(state)];
  }

  // The following methods end bindings, and invalidate references to their PendingBind.

  // Call this when the pod is on a node or deleted. `bound` says that it is on the selected node.
  void complete(const Symbol& pod, bool bound);
  // Runs Unreserve, frees the pod's capacity and calls the FailureHandler.
  void fail(const Symbol& pod, const std::string& message,
            FailureReport report = FailureReport::kEvent);
  void pluginFailed(const PendingBind& pending, std::string_view point, const BindingPlugin& plugin,
                    const std::string& error);
  // Returns the pod to the active queue without counting the attempt.
  void putBack(const PendingBind& pending);
  // Returns the pod to the queue, together with its gang if the barrier is still closed. `winner`
  // is the scheduler that took its capacity, or empty.
  void decideAgain(const Symbol& uid, const Symbol& winner, base::Duration pause = {});
  // Cleans up after an exception, unless the bind has been sent.
  void abandon(const Symbol& uid);
  // Fails all members if the barrier is still closed.
  void cancelGang(GangBarrier& barrier, const std::string& why);
  void failMembersOn(const Symbol& deleted_node);

  // Removes an assumed pod from the cache, and requeues the pods that may use its capacity.
  void release(const Symbol& uid);

 private:
  using Pending = std::unordered_map<Symbol, PendingBind>;  // The key is the pod's UID.

  void count(const PendingBind& pending, int delta) {
    counts_[static_cast<std::size_t>(pending.state)] += delta;
    if (pending.state == BindState::kSent)
      sent_counts_[static_cast<std::size_t>(pending.confirmation.state())] += delta;
  }
  // Removes and returns the entry, which keeps its last state.
  PendingBind take(Pending::iterator found);
  void unreserve(const PendingBind& pending, Unreserve why = Unreserve::kFailed);
  void leaveGang(const PendingBind& pending, std::string_view why);
  void reportBound(const PendingBind& pending);

  Context& context_;
  StatusReporter& reporter_;
  FailureHandler& failures_;
  std::vector<Plugin> plugins_;
  Pending pending_;
  BindDelays delays_{context_};
  std::array<std::size_t, static_cast<std::size_t>(BindState::kSent) + 1> counts_{};
  std::array<std::size_t, BindConfirmation::kStates> sent_counts_{};
};

}  // namespace stowage::scheduling
