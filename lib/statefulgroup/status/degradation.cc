#include "statefulgroup/status/degradation.h"

#include <fmt/format.h>

#include <algorithm>

#include "statefulgroup/plan/disruption.h"
#include "statefulgroup/plan/recreation.h"
#include "statefulgroup/plan/step_by_hand.h"
#include "statefulgroup/plan/unavailable.h"
#include "statefulgroup/status/member_health.h"

namespace stowage::statefulgroup {

using base::Duration;
using kubeapi::Condition;

namespace {

// Containers restart and probes fail now and then.
constexpr Duration kGrace = std::chrono::minutes(1);

// The operator deletes or creates the pod, or the pod has yet to serve for the first time.
bool isStartingUp(const Member& member, WallTime since) {
  return member.phase != MemberPhase::kStarting || member.operation || !hasServed(member, since);
}

class Judge {
 public:
  explicit Judge(const ObservedGroup& view)
      : view_(view),
        group_(*view.observed.group),
        managed_(modeOf(group_) == GroupMode::kRunning),
        deadline_(std::chrono::seconds(rollingUpdateOf(group_.spec).progress_deadline_seconds)) {
    const Condition* before = kubeapi::findCondition(group_.status.conditions, "Degraded");
    if (before != nullptr && before->status == "True")
      degraded_since_ = before->last_transition_time;
  }

  Degradation judge() {
    for (const ShardView& shard : view_.shards) {
      const int spare = workingVoters(shard, view_) - minAvailableVoters(shard, group_.spec);
      for (const Member& member : shard.members) {
        if (!member.wanted) continue;
        judgeClaims(member);
        if (!member.available()) judgeMember(member, member.voter && spare == 0);
        judgeCatchingUp(member);
      }
    }
    if (overdue_.count > 0 || claims_.count > 0) return {true, reason(), message(), requeue_after_};
    if (const Member* member = memberWithProblem(view_))
      return {true, std::string(kMemberProblem), problemText(*member), requeue_after_};
    if (behind_.count > 0)
      return {true, std::string(kMemberBehind), behind_.text(), requeue_after_};
    if (unavailable_.count > 0) return {false, "WithinGrace", unavailable_.text(), requeue_after_};
    return {false, "AsWanted", {}, {}};
  }

 private:
  struct Listed {
    int count = 0;
    std::string first;
    void add(const std::string& what) {
      if (count++ == 0) first = what;
    }
    [[nodiscard]] std::string text() const {
      return count > 1 ? fmt::format("{}, and {} more", first, count - 1) : first;
    }
  };

  // This also applies to an available member, which would lose its data with its pod.
  void judgeClaims(const Member& member) {
    for (const ObservedClaim& claim : member.claims) {
      if (!isLost(claim) && !isDeletedWithPod(member, claim)) continue;
      claims_.add(volumeObstacle(claim));
      volume_lost_ = volume_lost_ || isLost(claim);
    }
  }

  void judgeMember(const Member& member, bool at_minimum) {
    const std::string what =
        fmt::format("{} is {}", Names(group_).pod(member.replica), phaseText(member));
    unavailable_.add(what);
    const bool on_lost_node = member.hasPod() && member.node.state != ObservedNode::State::kReady;
    const bool lost_volume = std::any_of(member.claims.begin(), member.claims.end(), isLost);
    if (!on_lost_node && !lost_volume && !isOverdue(member)) return;
    const std::string cause = roleErrorOf(member);
    overdue_.add(cause.empty() ? what : what + ": " + cause);
    if (step_.empty()) step_ = manualRecoveryHint(member, group_);
    node_lost_ = node_lost_ || on_lost_node;
    at_minimum_ = at_minimum_ || at_minimum;
  }

  void judgeCatchingUp(const Member& member) {
    const auto deadline = catchUpDeadline(member, view_);
    if (!deadline) return;
    (hasPassed(*deadline) ? behind_ : unavailable_).add(member.pod->meta.name.str() + " is behind");
  }

  bool isOverdue(const Member& member) {
    WallTime since = member.history.unavailable_since;
    if (degraded_since_ && since <= *degraded_since_) return true;
    // While the group was paused or hibernated, no member had to serve.
    if (managed_) since = std::max(since, awakeSince(group_, view_.now));
    // While the group is paused, the operator creates no pods.
    const Duration grace =
        managed_ && isStartingUp(member, since) ? deadline_ : std::min(kGrace, deadline_);
    // Avoid `now - since`, which could overflow because users can write any time into the status.
    return hasPassed(since + grace);
  }

  // Asks for a reconcile at that time if it has not passed yet.
  bool hasPassed(WallTime end) {
    if (end <= view_.now) return true;
    const Duration left = end - view_.now;
    requeue_after_ = requeue_after_ ? std::min(*requeue_after_, left) : left;
    return false;
  }

  [[nodiscard]] std::string message() const {
    const bool both = overdue_.count > 0 && claims_.count > 0;
    return overdue_.text() + (both ? "; " : "") + claims_.text() + step_;
  }

  [[nodiscard]] std::string reason() const {
    if (node_lost_) return "NodeLost";
    if (volume_lost_) return "VolumeLost";
    if (claims_.count > 0) return std::string(kClaimTerminating);
    return at_minimum_ ? "AtQuorumFloor" : "MemberUnready";
  }

  const ObservedGroup& view_;
  const kubeapi::StatefulGroup& group_;
  const bool managed_;
  const Duration deadline_;
  std::optional<WallTime> degraded_since_;  // set if the last status was Degraded
  Listed unavailable_;                      // all unavailable members
  Listed overdue_;                          // those that make the group degraded
  Listed behind_;                           // ready, but out of sync for too long
  Listed claims_;                           // without a volume for the next pod of their member
  std::string step_;                        // for the first overdue member that needs a person
  bool node_lost_ = false;
  bool volume_lost_ = false;
  bool at_minimum_ = false;
  std::optional<Duration> requeue_after_;
};

}  // namespace

Degradation judgeDegradation(const ObservedGroup& view) {
  const GroupMode mode = modeOf(*view.observed.group);
  // These groups have no pods on purpose.
  if (mode == GroupMode::kHibernated || mode == GroupMode::kStopping)
    return {false, "AsWanted", {}, {}};
  return Judge(view).judge();
}

}  // namespace stowage::statefulgroup
