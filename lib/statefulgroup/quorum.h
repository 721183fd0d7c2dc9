// Quorum arithmetic: the floor m, which is how many of a shard's V voters must stay available, and
// its PodDisruptionBudget. m is the quorum q = floor(V/2)+1 for consensus Quorum, else V-1. The
// spec can raise m. floorOf() has the exceptions for one and two voters. Pure functions.
#pragma once

#include <optional>

#include "kubeapi/stowage/stateful_group.h"

namespace stowage::statefulgroup {

// The majority of that many voters; 0 for none.
int quorumOf(int voters);
// How many voters may be unavailable while the others are still a majority.
int toleratedFailures(int voters);

// How many of the wanted replicas of a shard vote.
int wantedVoters(const kubeapi::group::Spec& spec);

// How many voters a shard needs to serve at all, whatever disruption the user consents to: a
// majority, or one without a quorum.
int servingVoters(const kubeapi::group::Spec& spec);

// The floor m: how many of `voters` must be available before and after any voluntary disruption.
// Never above `voters`. The only voter of a shard may be disrupted with disruption.singleReplica
// Allow, one of two with disruption.budget MinAvailable.
int floorOf(const kubeapi::group::Spec& spec, int voters);

// The observed size of a shard. 0 means unknown: then the spec counts.
struct ShardSize {
  int voters = 0;   // members with a vote
  int members = 0;  // in the member list, learners too
  int pods = 0;     // that the budget's selector finds
  int coming = 0;   // voters once those that are wanted are there, and before others have left
};

// minAvailable of the shard's PodDisruptionBudget: P - (V - m), where P is the largest of the
// wanted, listed and found pods. A budget cannot tell voters from learners, so each unavailable pod
// is taken for a voter. The number holds for the existing voters, for the wanted ones, and for
// every number between: members are added and removed one by one, so the budget rises before the
// first and falls after the last. An integer, since Kubernetes computes percentages and
// maxUnavailable from the pods that it finds. nullopt: no budget.
std::optional<int> minAvailable(const kubeapi::group::Spec& spec, const ShardSize& seen);

}  // namespace stowage::statefulgroup
