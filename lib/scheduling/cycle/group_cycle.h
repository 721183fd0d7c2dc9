// GroupCycle: the scheduling cycle for pod groups. Members are ordinary pods of the queue. When one
// is popped, the cycle takes the others from wherever they wait. Single-threaded.
//
//   a member is popped ─► complete? ─► decideGroup() ─┬─ kPlace ───► BindingCycle::startGroup()
//                            │ no                     ├─ kPreempt ─► Evictions::startGroup()
//                            ▼                        └─ else ─────► all wait; none holds a node
//             it waits for a change of the group (group_events.cc)
#pragma once

#include <array>
#include <memory>
#include <unordered_map>
#include <vector>

#include "scheduling/algorithm/groups/decide_group.h"
#include "scheduling/binding/binding_cycle.h"
#include "scheduling/cycle/evictions.h"
#include "scheduling/cycle/group_status.h"
#include "scheduling/cycle/move_reservations.h"

namespace stowage::scheduling {

class GroupCycle {
 public:
  GroupCycle(Context& context, const ClusterView& cluster, StatusReporter& reporter,
             BindingCycle& binding, Evictions& evictions, MoveReservations& moves,
             base::MetricSink& metrics);

  // Handles a popped member. False: it is decided alone, like a pod without a group.
  bool schedule(QueuedPod& popped, const Group& group);
  // Writes conditions and the status of groups, if any are due. Only the leader calls this.
  void report();
  [[nodiscard]] base::SteadyTime nextTimer() const {
    return std::min(next_report_, status_.nextTimer());
  }
  GroupStatus& status() { return status_; }

  // Call these when the cache and the queue show the event.
  void onPodUpdate(const kubeapi::PodPtr& pod);
  void onPodDelete(const Symbol& uid);
  // For both states of every changed pod. It ignores those that are null or have not succeeded.
  void trackSucceeded(const kubeapi::PodPtr& pod, bool exists);
  void onObject(const GroupKey& key, kubeapi::PodGroupPtr object);
  void onAccess(GroupApi api, const std::string& refusal);
  void onProfilesChange();

 private:
  using Members = std::vector<QueuedPod*>;
  struct State {
    base::SteadyTime backoff_until{};
    std::shared_ptr<GroupBarrier> barrier;  // of the last start
    std::int64_t missing = 0;               // the minimum less the bound members, at that start
    bool waits = false;                     // some member may be unschedulable
    bool partial = false;                   // its members have QueuedPod::completes_group
    GroupProgress progress;
    std::optional<std::uint64_t> paused_at;  // versionOfCluster() when the steps last ran out
    bool progress_is_stale = false;          // the cluster has changed since the decision began
  };
  // Why members wait, and for which events.
  struct Rejection {
    AttemptResult result = AttemptResult::kUnschedulable;
    std::string message;
    PluginSet plugins = 0;
  };
  static std::int64_t missingOf(const Group& group) {
    return static_cast<std::int64_t>(group.spec.min_count) - static_cast<std::int64_t>(group.bound);
  }

  [[nodiscard]] Members waitingMembers(const Group& group) const;
  [[nodiscard]] std::optional<Rejection> refusalOf(const Group& group,
                                                   const Members& members) const;
  [[nodiscard]] GroupDecision decideMembers(const ClusterView& view, const Group& group,
                                            const Members& members, GroupProgress& progress) const;
  [[nodiscard]] std::uint64_t versionOfCluster() const;
  [[nodiscard]] AttemptRecord recordOf(const QueuedPod& entry) const;
  [[nodiscard]] bool evictionsHelp(const GroupKey& key, const Symbol& domain,
                                   const std::vector<kubeapi::PodPtr>& victims) const;
  bool spendBudgets(const std::vector<kubeapi::PodPtr>& victims);
  std::optional<base::SteadyTime> waitForObjects(const Members& members);
  void attempt(const Group& group, const Members& members);
  void place(const Group& group, const Members& members, const GroupDecision& decision);
  void preempt(const Group& group, const Members& members, const GroupDecision& decision);
  void reject(const Group& group, const Members& members, const Rejection& rejection);
  void tell(QueuedPod& entry, AttemptResult result, const std::string& message);
  void warnIfPartial(const Group& group, const QueuedPod& member);

  void changed(const GroupKey& key);
  void requeueMembers(const Group& group, State& state);
  void waitUntilComplete(QueuedPod& popped, const Group& group);

  Context& context_;
  const ClusterView& cluster_;
  StatusReporter& reporter_;
  BindingCycle& binding_;
  Evictions& evictions_;
  MoveReservations& moves_;
  GroupStatus status_;
  std::array<base::Counter*, 3> attempts_{};  // by AttemptResult
  base::SteadyTime attempt_started_{};
  std::unordered_map<GroupKey, State, GroupKeyHash> states_;  // of groups with members
  // Incomplete groups, and when their members get the condition.
  std::unordered_map<GroupKey, base::SteadyTime, GroupKeyHash> unreported_;
  base::SteadyTime next_report_ = base::SteadyTime::max();
  std::vector<std::pair<kubeapi::PodPtr, base::SteadyTime>> recent_victims_;
};

}  // namespace stowage::scheduling
