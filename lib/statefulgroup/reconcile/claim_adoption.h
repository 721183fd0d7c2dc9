// Gives a claim to a group or takes it from it: its labels and owner references change in one
// patch, which the API server refuses if the claim has changed since. claim_rights.h decides before
// who has a right to the claim. Thread safety: as GroupWrites.
#pragma once

#include <optional>

#include "kubeapi/stowage/member_pod.h"
#include "kubeapi/stowage/stateful_group.h"
#include "statefulgroup/names.h"
#include "statefulgroup/reconcile/group_writes.h"

namespace stowage::statefulgroup {

// The member that the labels of the claim name.
std::optional<Replica> replicaOfClaim(const kubeapi::ObjectMeta& claim);
bool mounts(const kubeapi::MemberPod& pod, const Symbol& claim);

// `live`: the claim as it was just read. The group is its owner afterwards, or not, as whenDeleted
// says. Other StatefulGroups are no longer.
Answer adoptClaim(const kubeapi::StatefulGroup& group, GroupWrites& writes, const Answer& live,
                  Replica replica);

// The claim is kept when the group is deleted, and stays the group's otherwise.
Answer disownClaim(const kubeapi::StatefulGroup& group, GroupWrites& writes,
                   const kubeapi::ObjectMeta& claim);

// A pod of another owner uses the claim: it gets the labels of that pod's group, or none, and is
// not deleted with this group. An event says so.
Answer releaseClaim(const kubeapi::StatefulGroup& group, GroupWrites& writes, EventSink& events,
                    const kubeapi::ObjectMeta& claim, const kubeapi::MemberPod& user);

}  // namespace stowage::statefulgroup
