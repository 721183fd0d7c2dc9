#include "statefulgroup/plan/rules.h"

#include <array>

namespace stowage::statefulgroup {

namespace {

// Repairs come first: they take nothing away from clients. A member that serves is only disrupted
// when nothing is to be repaired and no other member is unavailable or being changed. The exception
// is scale-in-for-capacity, which frees a node or a quota for the unavailable member.
constexpr std::array kRules = {
    Rule{"adopt-pods", "pods without an owner", Needs::kNothing, "makes the group their owner",
         Job::kSync, adoptPods},
    Rule{"create-missing-claims", "pending pods whose claims were deleted", Needs::kNothing,
         "creates the claims again", Job::kSync, createMissingClaims},
    Rule{"replace-volumes",
         "unavailable members without a node, with `recovery.volumeLoss: Replace`", Needs::kNothing,
         "asks the API server whether their volumes are lost, and replaces those", Job::kSync,
         replaceVolumes},
    Rule{"replace-ended-pods", "pods that have Failed or Succeeded", Needs::kNothing,
         "deletes them; after several in a row with a pause before each", Job::kReplace,
         replaceEndedPods},
    Rule{"replace-fenced-pods", "pods on fenced nodes, with `recovery.nodeLoss: ReplaceWhenFenced`",
         Needs::kNoReplacement, "deletes them after `nodeLossGraceSeconds`", Job::kReplace,
         replaceFencedPods},
    Rule{"replace-pending-pods", "pending pods that are outdated, or to be replaced on request",
         Needs::kNoReplacement, "deletes them, or updates them in place", Job::kReplace,
         replacePendingPods},
    Rule{"create-members", "wanted members without a pod", Needs::kNothing,
         "creates their claims and pods", Job::kCreate, createMembers},
    Rule{"replace-unready-pods",
         "running pods that are not ready and outdated, late, or to be replaced on request",
         Needs::kNoReplacement, "deletes one of them, or updates it in place", Job::kReplace,
         replaceUnreadyPods},
    Rule{"expand-volumes-of-unavailable",
         "unavailable members, with `volumeExpansionPolicy: Online`", Needs::kNothing,
         "expands their volumes: a full one may be the cause", Job::kSync,
         expandVolumesOfUnavailable},
    Rule{"remove-absent-members",
         "members that have lost their pods before they left the consensus", Needs::kNothing,
         "asks another member to remove one of them", Job::kRemove, removeAbsentMembers},
    Rule{"scale-in-for-capacity",
         "members to be removed, while a wanted one finds no node or cannot be created",
         Needs::kNoRemoval, "removes one of them", Job::kRemove, scaleInForCapacity},
    Rule{"hand-over-roles",
         "leaders that are drained or terminating, or that a user asks to switch over",
         Needs::kNothing, "asks them to switch over; no member is disrupted meanwhile", Job::kSync,
         handOverRoles},
    Rule{"wait-for-members", "members that are unavailable or being changed", Needs::kIdle,
         "waits for them", Job::kChange, waitForMembers},
    Rule{"update-unjoined-members", "outdated members, while one of them has not joined",
         Needs::kIdle, "updates one of them", Job::kChange, updateUnjoinedMembers},
    Rule{"update-broken-agents",
         "outdated members, while an agent does not answer or does not let a member leave",
         Needs::kIdle, "updates one of them if that is possible now", Job::kChange,
         updateBrokenAgents},
    Rule{"scale-in", "members that the spec does not want any more", Needs::kIdle,
         "removes one of them", Job::kChange, scaleIn},
    Rule{"delete-claims", "claims of removed members, with `whenScaled: Delete`", Needs::kIdle,
         "deletes them", Job::kChange, deleteClaims},
    Rule{"expand-volumes", "claims that differ from their template", Needs::kIdle,
         "changes the claims of one member", Job::kChange, expandVolumes},
    Rule{"replace-requested-pods", "members for which a user asked for a new pod", Needs::kIdle,
         "replaces one pod", Job::kChange, replaceRequestedPods},
    Rule{"update-members", "outdated members", Needs::kIdle,
         "updates one of them, in place or with a new pod", Job::kChange, updateMembers},
    Rule{"move-members", "members that the scheduler asks to move to another node", Needs::kIdle,
         "evicts one pod", Job::kChange, moveMembers},
    Rule{"remove-absent-members-late",
         "members of remove-absent-members that are still there after `membership.timeoutSeconds`",
         Needs::kNoDisruption, "asks again for one of them", Job::kRemove, removeAbsentMembersLate},
    Rule{"compact-slots", "voters in more slots than their number needs", Needs::kIdle,
         "moves them to other slots", Job::kSync, compactVoterSlots},
    Rule{"clear-operations", "records of operations that have ended or are not wanted any more",
         Needs::kNothing, "removes them from the pods", Job::kSync, clearOperations},
    Rule{"end-switchovers", "records of switchovers that have succeeded or are not wanted any more",
         Needs::kNothing, "marks them as done, or removes them from the pods", Job::kSync,
         endSwitchovers},
    Rule{"update-metadata",
         "outdated members that differ in labels, annotations or tolerations only", Needs::kNothing,
         "patches their pods", Job::kSync, updateMetadata},
    Rule{"keep-claims", "claims that are marked for removal, of members that stay", Needs::kNothing,
         "removes the marks", Job::kSync, keepClaims},
    Rule{"set-claim-metadata", "claims whose template has other labels or annotations",
         Needs::kNothing, "patches the claims", Job::kSync, setClaimMetadata},
    Rule{"set-counts", "members, after the group was scaled", Needs::kNothing,
         "writes the numbers of shards and replicas on their pods", Job::kSync, setCounts},
    Rule{"set-roles", "members that report another role", Needs::kNothing,
         "writes the role on their pods, before all other actions", Job::kSync, setRoles},
    Rule{"ask-agents", "members that have started", Needs::kNothing,
         "asks their agents whether they have joined and caught up", Job::kSync, askAgents},
};

}  // namespace

std::span<const Rule> shardRules() { return kRules; }

}  // namespace stowage::statefulgroup
