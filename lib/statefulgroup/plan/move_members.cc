// The rule that evicts a member for which the scheduler has reserved another node. A move is an
// update to the pod's own revision. It only saves cost, so all other work of the shard comes first.
#include "statefulgroup/plan/move_members.h"

#include <fmt/format.h>

#include <algorithm>
#include <string>
#include <utility>

#include "statefulgroup/plan/disruption.h"
#include "statefulgroup/plan/plan_draft.h"
#include "statefulgroup/plan/recreation.h"
#include "statefulgroup/plan/voluntary.h"

namespace stowage::statefulgroup {

using kubeapi::group::kMoveRequestLifetime;

namespace {

// This leaves time for the switchover of a move that began at the last moment. A limit is needed
// because a crashed scheduler loses its reservation without withdrawing the request.
constexpr auto kBegunMoveLifetime = 2 * kMoveRequestLifetime;

// Returns why the member cannot move now, or an empty string if it can.
std::string moveObstacle(const PlanDraft& draft, const Member& member) {
  // With strategy OnDelete, only the user decides when a member is updated.
  if (member.outdated()) return "its next pod would have another revision";
  const bool busy = draft.any([&](const Member& other) {
    return other.membership == Membership::kDeparted ||
           (other.operation && !(other.replica == member.replica && other.operation->move));
  });
  if (busy) return "another operation runs in its shard";
  if (!draft.context.disruption_obstacle.empty()) return draft.context.disruption_obstacle;
  if (!draft.context.update_obstacle.text.empty()) return draft.context.update_obstacle.text;
  if (!maySpare(draft.shard, member, draft.spec) || removalOf(draft, member) != Removal::kEvict)
    return "its shard cannot spare it";
  for (const ObservedClaim& claim : member.claims) {
    if (std::string why = volumeObstacle(claim); !why.empty()) return why;
  }
  return {};
}

}  // namespace

std::optional<WallTime> moveRequestedAt(const kubeapi::MemberPod& pod) {
  static const Symbol kType(kubeapi::group::kMoveRequestedCondition);
  const kubeapi::Condition* request = kubeapi::findCondition(pod.conditions, kType);
  if (request == nullptr || request->status != "True") return std::nullopt;
  return request->last_transition_time;
}

std::optional<base::Duration> timeLeftToMove(const Member& member, WallTime now) {
  if (!member.wanted || !hasUndeletedPod(member)) return std::nullopt;
  const auto asked = moveRequestedAt(*member.pod);
  // The scheduler's clock may be a little ahead.
  if (!asked || *asked > now + kMoveRequestLifetime) return std::nullopt;
  // A new request does not revive an old record: agents would repeat their old answers.
  const WallTime end = member.operation && member.operation->move
                           ? std::min(*asked, member.operation->start) + kBegunMoveLifetime
                           : *asked + kMoveRequestLifetime;
  if (end <= now) return std::nullopt;
  return end - now;
}

Outcome moveMembers(PlanDraft& draft) {
  for (const Member* one : inUpdateOrder(draft.shard, draft.spec)) {
    const Member& member = *one;
    const auto left = timeLeftToMove(member, draft.context.now);
    if (!left) continue;
    if (const std::string why = moveObstacle(draft, member); !why.empty()) {
      draft.waitFor(fmt::format("{} is not moved: {}", draft.podOf(member), why));
      draft.requeueAfter(*left);
      continue;
    }
    Operation operation =
        operationOn(member, OperationKind::kUpdate, member.revisions.pod, draft.context.now);
    operation.move = true;
    draft.act(RemovePod{member.replica, member.pod, Removal::kEvict, true, std::move(operation)},
              "the scheduler moves it to another node", ShardWork::kRollingOut);
    return Outcome::kActs;
  }
  return Outcome::kNothing;
}

}  // namespace stowage::statefulgroup
