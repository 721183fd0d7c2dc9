// Adopts and releases claims. Labels and owner references change in one patch, which the API server
// rejects if the claim has changed. Callers first check the claim with claim_rights.h. Not thread
// safe.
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

// `live` is the claim as it was just read. The group becomes an owner only with `whenDeleted:
// Delete`. References to other StatefulGroups are removed.
Answer adoptClaim(const kubeapi::StatefulGroup& group, GroupWrites& writes, const Answer& live,
                  Replica replica);

// Removes the owner reference but keeps the labels, so that the claim survives the group's
// deletion.
Answer disownClaim(const kubeapi::StatefulGroup& group, GroupWrites& writes,
                   const kubeapi::ObjectMeta& claim);

// Gives up a claim that another owner's pod uses, and records an event. The claim gets the labels
// of that pod's group, if any, and is no longer deleted with this group.
Answer releaseClaim(const kubeapi::StatefulGroup& group, GroupWrites& writes, EventSink& events,
                    const kubeapi::ObjectMeta& claim, const kubeapi::MemberPod& user);

}  // namespace stowage::statefulgroup
