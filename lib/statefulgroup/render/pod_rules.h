// Turns a revision's topology into the scheduling rules of a pod. This is a pure function, private
// to lib/statefulgroup.
//
//  - quorumSafe becomes an anti-affinity between the pods of a slot (docs/decisions/0009).
//  - maxPerDomain 1 becomes an anti-affinity between the pods of a shard. A higher value becomes a
//    spread constraint with that maxSkew. If minDomains exceeds the number of domains,
//    kube-scheduler takes the global minimum as zero, which makes maxSkew a limit (minMatchNum in
//    podtopologyspread/filtering.go). A preference cannot have minDomains, so it only keeps the
//    skew low.
//  - exclusive becomes an affinity for the own group or shard, and an anti-affinity against all
//    others in all namespaces.
//  - leaderSpread becomes a preferred anti-affinity between the first members of all shards.
//  - The whole group prefers different nodes and zones. This depends on the group's size when the
//    pod is created. It is not part of the revision, so it never restarts a pod.
//  - Soft spread constraints repeat the preferences that matter most. Karpenter drops the heaviest
//    anti-affinities first, but gives up spread constraints only after all of them
//    (docs/decisions/0064).
#pragma once

#include "statefulgroup/json_value.h"
#include "statefulgroup/render/pod_renderer.h"

namespace stowage::statefulgroup {

// Keeps the rules that the template already has.
void addPlacementRules(Json& pod_spec, const PodInputs& inputs);

}  // namespace stowage::statefulgroup
