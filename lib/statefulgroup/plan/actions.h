// The actions that the planner returns and the reconciler executes, as plain values. A destructive
// action carries the object on which the decision was based, so that the API server rejects the
// write if that object has changed.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "statefulgroup/plan/shard_view.h"

namespace stowage::statefulgroup {

// Creates the claims that are missing, then the pod.
struct CreateMember {
  Replica replica;
  Symbol revision;
  std::optional<int> slot;  // voters only
  // True if the shard has other pods, in which case this member may just have been evicted.
  bool others = false;
};

// Creates the claims that an existing pod waits for.
struct CreateClaims {
  Replica replica;
};

// Changes a running pod to another revision in place.
struct ChangePod {
  Replica replica;
  kubeapi::MemberPodPtr pod;
  Symbol from;
  Symbol to;
  // Recorded on the pod first, unless only labels, annotations or tolerations change.
  std::optional<Operation> operation = {};
  // A voluntary disruption: the shard has to spare the member meanwhile.
  bool voluntary = false;
  bool alone = false;  // as for RemovePod
  // If the API server refuses it, nothing is recorded: the member waits for its turn.
  bool can_wait = false;
};

// Adopts a pod that `kubectl delete --cascade=orphan` left without an owner.
struct AdoptPod {
  Replica replica;
  kubeapi::MemberPodPtr pod;
};

// How a pod is deleted.
enum class Removal : std::uint8_t {
  kEvict,   // through pods/eviction: PodDisruptionBudgets decide
  kDelete,  // the pod does not serve, or no budget can allow it; refused if the pod has changed
};

struct RemovePod {
  Replica replica;
  kubeapi::MemberPodPtr pod;
  Removal removal = Removal::kEvict;
  // A voluntary disruption: the shard has to spare the member. `operation` is recorded on the pod
  // first.
  bool voluntary = false;
  std::optional<Operation> operation;
  // If true, the pod is kept while the API server shows another terminating pod in the shard.
  bool alone = false;
  // The revision of the next pod, if no operation records it. Empty means that it does not change.
  Symbol next = {};
};

// Removes the record of an operation that is not wanted any more.
struct ClearOperation {
  Replica replica;
  kubeapi::MemberPodPtr pod;
};

struct SetSlot {
  Replica replica;
  kubeapi::MemberPodPtr pod;
  int slot = 0;
};

// Deletes a claim that no member uses. The API server has to confirm live that its member has left.
struct DropClaim {
  Replica replica;
  kubeapi::PersistentVolumeClaimPtr claim;
  // The member has left and is wanted again: it joins with a new claim.
  bool left = false;
};

// Marks a claim of a member that is about to leave the consensus: no later member gets it.
struct QuarantineClaim {
  Replica replica;
  kubeapi::PersistentVolumeClaimPtr claim;
  std::string mark;  // the value of kQuarantineAnnotation, or empty to remove it
};

// Another member removes an absent one from the consensus. The claims are marked before and after.
struct LeaveInAbsence {
  Replica replica;
  std::vector<kubeapi::PersistentVolumeClaimPtr> claims;
  Operation operation;
};

// Requests the size and the attributes class that the template says.
struct ChangeClaim {
  Replica replica;
  Symbol claim_template;
  kubeapi::PersistentVolumeClaimPtr claim;
};

// Gives a claim the labels and annotations of its template.
struct SetClaimMetadata {
  Replica replica;
  kubeapi::PersistentVolumeClaimPtr claim;
  std::string patch;
};

// Replaces those volumes of an unavailable member that the API server confirms as lost, and its
// pod.
struct ReplaceVolumes {
  Replica replica;
  kubeapi::MemberPodPtr pod;  // null if the member has no pod
  std::vector<kubeapi::PersistentVolumeClaimPtr> claims;
  // If true, a local volume also counts as lost when its Node was deleted long ago.
  bool with_hosts = false;
};

// Asks a member that has started to join, or whether it has caught up.
struct AskMember {
  Replica replica;
  kubeapi::MemberPodPtr pod;
  HookVerb verb = HookVerb::kJoin;
};

// Asks a leader that is about to lose its pod to switch over.
struct HandOver {
  Replica replica;
  bool new_request = false;  // A user has asked for it instead, and the pod has no record yet.
};

// Removes a user's request for a switchover that cannot begin. The action's reason says why.
struct RefuseSwitchover {
  Replica replica;
  kubeapi::MemberPodPtr pod;
};

// The switchover that is recorded on the pod has succeeded, or is not wanted any more.
struct EndSwitchover {
  Replica replica;
  bool keep = false;  // the record stays, marked as done
};

// Adds kCaughtUpRunAnnotation to a pod that has caught up, but lacks that annotation.
struct SetCaughtUpRun {
  Replica replica;
  kubeapi::MemberPodPtr pod;
};

// Writes the role that the pod reported on its label.
struct SetRole {
  Replica replica;
  kubeapi::MemberPodPtr pod;
  ObservedRole role;
  // Whether the pod gains or loses the label of a role with cardinality One. No pod gains it until
  // all others have lost it.
  enum class Effect : std::uint8_t { kLoses, kNone, kGains } effect = Effect::kNone;
};

// Writes the new numbers of shards and replicas on the annotations of the pod.
struct SetCounts {
  Replica replica;
  kubeapi::MemberPodPtr pod;
};

using Step = std::variant<CreateMember, CreateClaims, ChangePod, AdoptPod, RemovePod,
                          ClearOperation, SetSlot, SetCounts, AskMember, SetRole, DropClaim,
                          QuarantineClaim, LeaveInAbsence, ChangeClaim, ReplaceVolumes, HandOver,
                          RefuseSwitchover, EndSwitchover, SetCaughtUpRun, SetClaimMetadata>;

struct Action {
  Step step;
  std::string reason;  // shown in events and logs
};

Replica replicaOf(const Action& action);

// The operation that is recorded on the member, or a new one.
Operation operationOn(const Member& member, OperationKind kind, const Symbol& revision,
                      WallTime now);
// Changes an outdated member to its target in place, with a record.
ChangePod changeInPlace(const Member& member, WallTime now, bool voluntary);

}  // namespace stowage::statefulgroup
