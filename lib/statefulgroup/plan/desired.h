// Which replicas a spec wants, and at which revision. Pure functions.
#pragma once

#include <vector>

#include "kubeapi/stowage/stateful_group.h"
#include "statefulgroup/names.h"

namespace stowage::statefulgroup {

using base::Symbol;

// The ordinals of a shard that the spec wants, ascending: from ordinals.start on, without those in
// offlineReplicas. The same while the group is hibernated. Empty when spec.shards does not count
// the shard.
std::vector<int> wantedOrdinals(const kubeapi::group::Spec& spec, int shard);

// offlineReplicas names the replica.
bool isOffline(const kubeapi::group::Spec& spec, Replica replica);

// Names of the revisions that pods are rendered from.
struct Targets {
  Symbol update;   // of the present spec; empty: it has none that the API server takes
  Symbol current;  // last wholly rolled out; empty: none yet
};

// The revision that the replica is to have now: `update`, or `current` below the partitions. A pod
// at another revision is outdated.
Symbol targetOf(const kubeapi::group::Spec& spec, const Targets& targets, Replica replica);

// A partition excludes the replica from updates.
bool isHeld(const kubeapi::group::Spec& spec, Replica replica);

// How many shards may be updated at the same time: at least one.
int maxUnavailableShards(const kubeapi::group::Spec& spec);

// The claim template of that name; nullptr: there is none.
const kubeapi::group::ClaimTemplate* claimTemplate(const kubeapi::group::Spec& spec,
                                                   const Symbol& name);

// Agents confirm over HTTP that members join and leave, also one for another. By annotation each
// agent can only answer for its own pod.
bool asksPeers(const kubeapi::group::Spec& spec);
// A lost volume is replaced by a new one. Two fields of the spec have to agree to that.
bool replacesVolumes(const kubeapi::group::Spec& spec);

// A new replica takes the claim that a removed one left. Else a user decides.
bool reusesClaims(const kubeapi::group::Spec& spec);

const kubeapi::group::RollingUpdate& rollingUpdateOf(const kubeapi::group::Spec& spec);

}  // namespace stowage::statefulgroup
