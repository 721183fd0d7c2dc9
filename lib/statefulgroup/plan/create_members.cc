// The rule that creates wanted members which have no pod.
#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "statefulgroup/labels.h"
#include "statefulgroup/plan/claim_progress.h"
#include "statefulgroup/plan/disruption.h"
#include "statefulgroup/plan/ownership.h"
#include "statefulgroup/plan/plan_draft.h"
#include "statefulgroup/plan/recreate_revision.h"
#include "statefulgroup/plan/recreation.h"
#include "statefulgroup/plan/unavailable.h"
#include "statefulgroup/quorum.h"
#include "statefulgroup/slots.h"

namespace stowage::statefulgroup {

using kubeapi::group::ConsensusType;
using kubeapi::group::ExpansionPolicy;
using kubeapi::group::HookMode;
using kubeapi::group::Retention;
using kubeapi::group::StartupPolicy;

namespace {

bool awaitsDisruptionController(PlanDraft& draft, const Member& member) {
  const auto wait = recreationDelay(member.evicted, draft.context.now);
  if (wait) draft.requeueAfter(*wait);
  return wait.has_value();
}

// Returns why the member cannot be created now, or an empty string if it can.
std::string creationObstacle(PlanDraft& draft, const Member& member) {
  if (awaitsDisruptionController(draft, member))
    return fmt::format("the disruption controller has not processed the eviction of pod {} yet",
                       draft.podOf(member));
  if (!member.other_owner.empty())
    return conflictText("pod", draft.podOf(member), member.other_owner);
  if (member.revisions.target.empty()) return draft.context.update_obstacle.text;
  // Do not delay a member that the shard may need for its quorum.
  const bool needed = draft.shard.availableVoters() < quorumOf(draft.shard.existingVoters());
  if (!needed && isNewBesideUpdate(draft, member))
    return fmt::format("another member is being updated to {}, and {} is new",
                       member.revisions.target.view(), draft.podOf(member));
  for (const ObservedClaim& claim : member.claims) {
    if (std::string why = volumeObstacle(claim); !why.empty()) return why;
    if (!claim.leaving().empty() && asksPeers(draft.spec))
      return fmt::format(
          "the member of claim {} has not left its shard's membership yet; if no agent can remove "
          "it, remove annotation {}",
          claim.name, kQuarantineAnnotation);
    if (claim.quarantined() && !reusesClaims(draft.spec))
      return fmt::format(
          "claim {} belongs to a former member: delete it, or remove its annotation {}", claim.name,
          kQuarantineAnnotation);
  }
  return {};
}

bool isJoining(const Member& member, const kubeapi::group::Spec& spec) {
  return hasUndeletedPod(member) && member.wanted && !member.agent.countsAsJoined() &&
         !isOutdatedAndUnanswered(member, spec);
}

// A member that has its volumes and has not left the consensus does not need to join again.
bool hasJoinedBefore(const Member& member) {
  return std::any_of(member.claims.begin(), member.claims.end(), [](const ObservedClaim& claim) {
    return claim.claim && !claim.terminating() && !claim.quarantined();
  });
}

// Members join a shard that holds its quorum one after another. A shard without a quorum has no
// member that could add others, and needs all of them.
bool joinsOneByOne(PlanDraft& draft) {
  if (draft.spec.membership.mode == HookMode::kNone) return false;
  const auto joining = std::count_if(
      draft.shard.members.begin(), draft.shard.members.end(), [&](const Member& member) {
        return member.voter && !member.available() && isJoining(member, draft.spec);
      });
  const int voters = draft.shard.existingVoters() - static_cast<int>(joining);
  return draft.shard.availableVoters() > 0 &&
         draft.shard.availableVoters() >= requiredVoters(draft.spec, voters);
}

// A volume that no pod uses is the easiest to expand.
void expandBeforeCreation(PlanDraft& draft, const Member& member) {
  if (draft.spec.expansion_policy != ExpansionPolicy::kOnRecreate) return;
  for (const ObservedClaim& claim : member.claims) {
    const auto* wanted = claimTemplate(draft.spec, claim.claim_template);
    if (claim.claim && wanted != nullptr && needsChange(*claim.claim, *wanted))
      draft.act(ChangeClaim{member.replica, claim.claim_template, claim.claim},
                "the template has changed, and the pod is not there", ShardWork::kExpanding);
  }
}

void create(PlanDraft& draft, const Member& member, std::vector<int>& slots) {
  expandBeforeCreation(draft, member);
  const bool forming = draft.shard.countPods() == 0;
  CreateMember step{member.replica, revisionOfNextPod(draft, member), std::nullopt, !forming};
  if (member.voter) {
    step.slot = slotForNewVoter(slots);
    slots.push_back(*step.slot);
  }
  const bool serves = draft.any([](const Member& other) { return other.available(); });
  draft.act(step, forming ? "the shard is formed" : "the replica is missing",
            forming || !serves ? ShardWork::kHealing : ShardWork::kScalingOut);
}

// With `whenScaled: Delete`, a removed member's claims are deleted before it is created again.
void deleteLeftClaims(PlanDraft& draft, const Member& member) {
  if (draft.spec.claim_retention.when_scaled != Retention::kDelete || !asksPeers(draft.spec) ||
      !member.other_owner.empty())
    return;
  for (const ObservedClaim& claim : member.claims) {
    if (claim.quarantined() && claim.leaving().empty() && !claim.terminating())
      draft.note(DropClaim{member.replica, claim.claim, true}, "its member left");
  }
}

// Counts the desired voters that have had no node for longer than kRecoveryGrace.
int votersWithoutNode(PlanDraft& draft) {
  int voters = 0;
  for (const Member& member : draft.shard.members) {
    if (!member.wanted || !member.voter || !hasNoNode(member)) continue;
    const auto away = draft.unavailableFor(member);
    if (away >= kRecoveryGrace) {
      ++voters;
    } else {
      draft.requeueAfter(kRecoveryGrace - away);
    }
  }
  return voters;
}

// Returns whether a surplus member that lost its pod before leaving the consensus must be
// recreated. That is the case if the remaining members cannot form the quorum that would remove it.
bool isNeededToLeave(PlanDraft& draft, const Member& member) {
  const int voters = std::max(draft.shard.existingVoters(), wantedVoters(draft.spec));
  return member.membership == Membership::kDeparted &&
         draft.shard.availableVoters() < quorumOf(voters) &&
         draft.spec.consensus.type == ConsensusType::kQuorum &&
         quorumOf(voters) > wantedVoters(draft.spec) - votersWithoutNode(draft);
}

// Voters that have been unavailable for less than kRecoveryGrace still count.
bool hasLostQuorum(PlanDraft& draft) {
  int voters = 0;
  for (const Member& member : draft.shard.members) {
    if (!member.voter) continue;
    const auto away = draft.unavailableFor(member);
    const bool back_soon = !member.available() && member.hasPod() && away < kRecoveryGrace;
    if (back_soon) draft.requeueAfter(kRecoveryGrace - away);
    voters += member.available() || back_soon ? 1 : 0;
  }
  return voters < quorumOf(draft.shard.knownVoters());
}

// Returns whether to cancel the replacement of a member's volume. That is the case if no peer has
// removed the member yet and the shard has no quorum without it, since the old volume may be back.
bool isNeededWithOldVolume(PlanDraft& draft, const Member& member) {
  if (!member.wanted || member.hasPod() || draft.spec.consensus.type != ConsensusType::kQuorum)
    return false;
  bool given_up = false;
  for (const ObservedClaim& claim : member.claims) {
    const bool left = claim.quarantined() && claim.leaving().empty();
    if (left || isLost(claim)) return false;
    given_up = given_up || claim.givenUp();
  }
  return given_up && hasLostQuorum(draft);
}

// Without a quorum no peer can have removed the member: its claims are usable again.
bool clearMarks(PlanDraft& draft, const Member& member) {
  bool acted = false;
  for (const ObservedClaim& claim : member.claims) {
    if (!claim.quarantined()) continue;
    draft.act(QuarantineClaim{member.replica, claim.claim, {}},
              "its shard has no quorum without it", ShardWork::kHealing);
    acted = true;
  }
  return acted;
}

// A member that lost its pod while the group was running does not wait for the startup order.
bool lostItsPod(const PlanDraft& draft, const Member& member) {
  return !member.revisions.next.empty() && !isOmitted(member, draft.context.group) &&
         member.history.unavailable_since >= awakeSince(draft.context.group, draft.context.now);
}

// The member is or was available. Without such a member the first one still has to bootstrap the
// shard.
bool hasBeenAvailable(const Member& member) {
  const bool runs = hasUndeletedPod(member) && member.phase != MemberPhase::kEnded &&
                    member.phase != MemberPhase::kNodeGone;
  return member.available() || (runs && member.hasServed());
}

}  // namespace

Outcome createMembers(PlanDraft& draft) {
  if (!draft.shard.wanted) return Outcome::kNothing;
  const bool in_order = draft.spec.startup.policy == StartupPolicy::kOrderedReady;
  const bool one_by_one = joinsOneByOne(draft);
  // A member that cannot join blocks new members, but not those that have joined before.
  bool joining = one_by_one && draft.any([&](const Member& member) {
    return isJoining(member, draft.spec) && !isLeaving(member, draft.spec);
  });
  std::vector<int> slots = slotsOf(draft.shard);
  bool acted = false;
  bool held = false;  // startup.policy OrderedReady: a member before this one is not available
  for (const Member& member : draft.shard.members) {
    if (!member.wanted && !isNeededToLeave(draft, member)) continue;
    if ((!member.wanted || isNeededWithOldVolume(draft, member)) && clearMarks(draft, member)) {
      acted = true;
      continue;
    }
    if (member.hasPod()) {
      const bool is_skipped = isLeaving(member, draft.spec) && draft.any(hasBeenAvailable);
      held = held || (in_order && !member.available() && !is_skipped);
      continue;
    }
    if (held && !(lostItsPod(draft, member) && draft.any(hasBeenAvailable))) continue;
    const bool joins = one_by_one && !hasJoinedBefore(member);
    if (joins && std::exchange(joining, true)) continue;  // wait-for-members explains that
    if (std::string why = creationObstacle(draft, member); !why.empty()) {
      deleteLeftClaims(draft, member);
      draft.waitFor(std::move(why));
    } else {
      create(draft, member, slots);
      acted = true;
    }
    held = held || in_order;
  }
  return acted ? Outcome::kActs : Outcome::kNothing;
}

}  // namespace stowage::statefulgroup
