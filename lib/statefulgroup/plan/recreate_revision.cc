#include "statefulgroup/plan/recreate_revision.h"

#include <fmt/format.h>

#include <algorithm>

#include "statefulgroup/plan/unavailable.h"

namespace stowage::statefulgroup {

using kubeapi::group::UpdateType;

namespace {

bool isOnDelete(const PlanDraft& draft) {
  return draft.spec.update_strategy.type == UpdateType::kOnDelete;
}

// Returns whether the plan so far gives another member that revision.
bool isPlannedAt(const PlanDraft& draft, const Member& than, const Symbol& revision) {
  const auto& actions = draft.plan.actions;
  return std::any_of(actions.begin(), actions.end(), [&](const Action& action) {
    if (replicaOf(action) == than.replica) return false;
    if (const auto* creation = std::get_if<CreateMember>(&action.step))
      return creation->revision == revision;
    const auto* removal = std::get_if<RemovePod>(&action.step);
    return removal != nullptr && removal->next == revision;
  });
}

// Another member of the shard is on its way to that revision, or stuck there.
bool isAnotherUnavailableAt(const PlanDraft& draft, const Member& than, const Symbol& revision) {
  return isPlannedAt(draft, than, revision) || draft.any([&](const Member& other) {
    return !(other.replica == than.replica) && other.wanted && !other.available() &&
           other.revisions.next == revision;
  });
}

// Returns whether the member became unavailable after its target revision was requested. If an
// update caused that, revisions.next is already the target. It is false if the target is known to
// work, because it was fully rolled out or the member was available at it. The member then returns
// to it at once.
bool failedOutOfTurn(const PlanDraft& draft, const Member& member) {
  const ShardContext& context = draft.context;
  const bool goes_back = member.revisions.target == context.current ||
                         member.revisions.target == member.revisions.served;
  return context.update_requested_at && !goes_back && !isOnDelete(draft) &&
         *context.update_requested_at < member.history.unavailable_since;
}

// The pod was recreated at its old revision, and has time to start.
bool isStartingAgain(PlanDraft& draft, const Member& member) {
  const auto made = member.pod->meta.creation_time;
  if (!made || *made < *draft.context.update_requested_at) return false;
  const bool placed = !member.pod->node_name.empty();
  const auto deadline = std::chrono::seconds(rollingUpdateOf(draft.spec).progress_deadline_seconds);
  const WallTime end = *made + (placed ? deadline : kRecoveryGrace);
  if (end <= draft.context.now) return false;
  draft.requeueAfter(end - draft.context.now);
  return true;
}

}  // namespace

Symbol revisionOfNextPod(PlanDraft& draft, const Member& member) {
  const ShardContext& context = draft.context;
  const Symbol& before = member.revisions.next;
  if (before.empty()) {
    // The member is new, or the status does not say at which revision it served, for example
    // because it lists only some of many unavailable members.
    const bool unknown = context.group.status.unhealthy_replicas_omitted > 0;
    const bool as_others = (context.halted || unknown || isNewBesideUpdate(draft, member)) &&
                           context.has(context.current) && !isOnDelete(draft);
    return as_others ? context.current : member.revisions.target;
  }
  if (!context.has(before) || !failedOutOfTurn(draft, member)) return member.revisions.target;
  // The old revision of a member that the status does not list may be what made it unavailable.
  if (isOmitted(member, context.group) && context.has(context.current)) return context.current;
  // A group that was paused or hibernated during a rollout resumes where it stopped.
  const bool rested = member.history.unavailable_since < awakeSince(context.group, context.now);
  const bool waits =
      context.halted || rested || isAnotherUnavailableAt(draft, member, member.revisions.target);
  return waits ? before : member.revisions.target;
}

bool isNewBesideUpdate(PlanDraft& draft, const Member& member) {
  const ShardContext& context = draft.context;
  if (context.halted || member.revisions.target == context.current ||
      !context.has(context.current) || !context.update_requested_at || isOnDelete(draft) ||
      !member.revisions.next.empty())
    return false;
  const auto deadline = std::chrono::seconds(rollingUpdateOf(draft.spec).progress_deadline_seconds);
  return draft.any([&](const Member& other) {
    if (!other.wanted || other.available() || !(other.revisions.next == member.revisions.target))
      return false;
    const WallTime away = other.history.unavailable_since;
    if (away < *context.update_requested_at || context.now - away > deadline) return false;
    draft.requeueAfter(away + deadline - context.now);
    return true;
  });
}

bool keepsRevision(PlanDraft& draft, const Member& member) {
  if (!failedOutOfTurn(draft, member)) return false;
  if (draft.context.halted || isAnotherUnavailableAt(draft, member, member.revisions.target)) {
    draft.waitFor(fmt::format(
        "{} stays at {} while another member is not available at {}; if that member "
        "waits for this one, change the template again",
        draft.podOf(member), member.revisions.pod.view(), member.revisions.target.view()));
    return true;
  }
  return isStartingAgain(draft, member);
}

}  // namespace stowage::statefulgroup
