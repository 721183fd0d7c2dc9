// Which replicas a spec wants, and at which revision. Pure functions.
#pragma once

#include <vector>

#include "kubeapi/stowage/stateful_group.h"
#include "statefulgroup/names.h"

namespace stowage::statefulgroup {

using base::Symbol;

// Returns the desired ordinals of a shard in ascending order. They begin at ordinals.start and skip
// offlineReplicas. Hibernation does not change them. A shard beyond spec.shards has none.
std::vector<int> wantedOrdinals(const kubeapi::group::Spec& spec, int shard);

// Returns whether offlineReplicas lists the replica.
bool isOffline(const kubeapi::group::Spec& spec, Replica replica);

// Names of the revisions that pods are rendered from.
struct Targets {
  Symbol update;   // the spec's revision, or empty if the API server rejects it
  Symbol current;  // the last fully rolled out revision, if any
};

// Returns the replica's desired revision, which is `current` below a partition and `update`
// otherwise. A pod at any other revision is outdated.
Symbol targetOf(const kubeapi::group::Spec& spec, const Targets& targets, Replica replica);

// Returns whether a partition excludes the replica from updates.
bool isHeld(const kubeapi::group::Spec& spec, Replica replica);

// How many shards may be updated at the same time: at least one.
int maxUnavailableShards(const kubeapi::group::Spec& spec);

// Returns the named claim template, or nullptr.
const kubeapi::group::ClaimTemplate* claimTemplate(const kubeapi::group::Spec& spec,
                                                   const Symbol& name);

// Returns whether an agent can remove another member from the consensus. That needs HTTP hooks,
// because with annotations each agent answers only for its own pod.
bool asksPeers(const kubeapi::group::Spec& spec);
// Returns whether lost volumes are replaced. Two fields of the spec must allow that.
bool replacesVolumes(const kubeapi::group::Spec& spec);

// Returns whether a new replica may reuse a removed replica's claim without a user's approval.
bool reusesClaims(const kubeapi::group::Spec& spec);

const kubeapi::group::RollingUpdate& rollingUpdateOf(const kubeapi::group::Spec& spec);

}  // namespace stowage::statefulgroup
