// GangCycle: the scheduling cycle for gangs. Members are ordinary pods of the queue. When one
// is popped, the cycle takes the others from wherever they wait. Single-threaded.
//
//   a member is popped ─► complete? ─► decideGang() ─┬─ kPlace ───► BindingCycle::startGang()
//                            │ no                     ├─ kPreempt ─► Evictions::startGang()
//                            ▼                        └─ else ─────► all wait; none holds a node
//             it waits for a change of the gang (gang_events.cc)
#pragma once

#include <array>
#include <memory>
#include <set>
#include <unordered_map>
#include <vector>

#include "scheduling/algorithm/gangs/decide_gang.h"
#include "scheduling/binding/binding_cycle.h"
#include "scheduling/cycle/evictions.h"
#include "scheduling/cycle/gang_status.h"
#include "scheduling/cycle/idle_gangs.h"
#include "scheduling/cycle/move_reservations.h"

namespace stowage::scheduling {

class GangCycle {
 public:
  GangCycle(Context& context, const ClusterView& cluster, StatusReporter& reporter,
            BindingCycle& binding, Evictions& evictions, MoveReservations& moves,
            base::MetricSink& metrics);

  // Handles a popped member. Returns false if the caller should schedule it as an ordinary pod.
  bool schedule(QueuedPod& popped, const Gang& gang);
  // If a gang in backoff ranks before the popped pod and fits now, ends that backoff and returns
  // true. The caller must then put the pod back.
  bool letsGangGoFirst(const QueuedPod& popped);
  // Renews reservations, and writes the conditions and gang statuses that are due. Only the leader
  // calls this.
  void report();
  [[nodiscard]] base::SteadyTime nextTimer() const {
    return std::min({next_report_, status_.nextTimer(), holds_.nextTimer(), idle_.nextTimer()});
  }
  GangStatus& status() { return status_; }
  void reportGauges(bool leading);

  // Call these after applying the event to the cache and the queue.
  void onPodUpdate(const kubeapi::PodPtr& pod);
  void onPodDelete(const kubeapi::Pod& last_known);
  void onChange(const kubeapi::ObjectChange<kubeapi::WorkloadController>& change);
  void onChange(const kubeapi::ObjectChange<kubeapi::ResourceQuota>& change);
  // Call this for the old state of every changed pod with `exists` false, and for the new state
  // with true. It ignores pods that are null or have not succeeded.
  void trackSucceeded(const kubeapi::PodPtr& pod, bool exists);
  void onObject(const GangKey& key, kubeapi::PodGroupPtr object);
  void onAccess(GangApi api, const std::string& refusal);
  void onProfilesChange();

 private:
  using Members = std::vector<QueuedPod*>;
  using Turn = std::tuple<std::int32_t, bool, GangKey>;  // priority, and whether it is partly bound
  struct State {
    base::SteadyTime backoff_until{};
    std::shared_ptr<GangBarrier> barrier;  // the result of the last BindingCycle::startGang()
    std::int64_t missing = 0;              // the minimum less the bound members, at that start
    bool waits = true;                     // some member may be unschedulable
    bool partial = false;                  // its members have QueuedPod::completes_gang
    GangProgress progress;
    // The value of versionOfCluster() when the search last paused at its work limit.
    std::optional<std::uint64_t> paused_at;
    bool progress_is_stale = false;  // the cluster has changed since the decision began
    std::optional<Turn> turn;        // the gang's entry in backing_off_, if any
    bool over_quota = false;
    bool warned_of_priority = false;
    base::SteadyTime warn_of_starvation_after{};
    std::uint64_t room_events = 0;  // Context::room_events when the gang was last found not to fit
  };
  // Why members wait, and for which events.
  struct Rejection {
    AttemptResult result = AttemptResult::kUnschedulable;
    std::string message;
    PluginSet plugins = 0;
  };
  static std::int64_t missingOf(const Gang& gang) {
    return static_cast<std::int64_t>(gang.spec.min_count) - static_cast<std::int64_t>(gang.bound);
  }

  [[nodiscard]] Members waitingMembers(const Gang& gang) const;
  [[nodiscard]] std::optional<Rejection> refusalOf(const Gang& gang, const Members& members) const;
  [[nodiscard]] GangDecision decideMembers(const ClusterView& view, const Gang& gang,
                                           const Members& members, GangProgress& progress) const;
  [[nodiscard]] std::uint64_t versionOfCluster() const;
  [[nodiscard]] AttemptRecord recordOf(const QueuedPod& entry) const;
  [[nodiscard]] bool evictionsHelp(const GangKey& key, const Symbol& domain,
                                   const std::vector<kubeapi::PodPtr>& victims) const;
  bool spendBudgets(const std::vector<kubeapi::PodPtr>& victims);
  std::optional<base::SteadyTime> waitForObjects(const Members& members);
  void attempt(const Gang& gang, const Members& members);
  void place(const Gang& gang, const Members& members, const GangDecision& decision);
  void preempt(const Gang& gang, const Members& members, const GangDecision& decision);
  void reject(const Gang& gang, const Members& members, const Rejection& rejection);
  void tell(QueuedPod& entry, AttemptResult result, const std::string& message);
  void warnOfPriority(const Gang& gang, const Members& members);
  void warnOfStarvation(const Gang& gang, const kubeapi::Pod& member);
  void noteResult(const Gang& gang, const Members& members, const GangDecision& decision);
  bool fitsNow(const Gang& gang, const Members& members);

  void changed(const GangKey& key);
  void noteLoss(const Symbol& uid);
  void reportLater(const GangKey& key);
  void requeueMembers(const Gang& gang, State& state);
  void waitUntilComplete(QueuedPod& popped, const Gang& gang);

  Context& context_;
  const ClusterView& cluster_;
  StatusReporter& reporter_;
  BindingCycle& binding_;
  Evictions& evictions_;
  MoveReservations& moves_;
  GangStatus status_;
  GangHolds holds_;
  IdleGangs idle_;
  std::set<Turn, std::greater<>> backing_off_;  // gangs that lack capacity
  SearchPace pace_;
  std::array<base::Counter*, 3> attempts_{};  // by AttemptResult
  base::SteadyTime attempt_started_{};
  std::unordered_map<GangKey, State, GangKeyHash> states_;  // of gangs with members
  // Incomplete gangs, and when their members get the condition.
  std::unordered_map<GangKey, base::SteadyTime, GangKeyHash> unreported_;
  base::SteadyTime next_report_ = base::SteadyTime::max();
  std::vector<std::pair<kubeapi::PodPtr, base::SteadyTime>> recent_victims_;
};

}  // namespace stowage::scheduling
