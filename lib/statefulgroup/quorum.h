// Pure functions that compute a shard's minimum and its PodDisruptionBudget.
//
// The minimum m is the number of the shard's V voters that must stay available. It is the majority
// floor(V/2)+1 for consensus type Quorum, and V-1 otherwise. The spec can raise it.
// requiredVoters() describes the exceptions for one and two voters.
//
// Many services keep only three copies of their data, however many members vote. So by default a
// shard above its minimum still loses only one available member at a time (disruptsOneAtATime()).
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

// Returns how many voters a shard needs to serve clients, regardless of the downtime that the user
// accepts. That is a majority for consensus type Quorum, and one voter otherwise.
int servingVoters(const kubeapi::group::Spec& spec);

// The minimum m: how many of `voters` must be available before and after any voluntary disruption.
// Never above `voters`. The only voter of a shard may be disrupted with disruption.singleReplica
// Allow, one of two with disruption.budget MinAvailable.
int requiredVoters(const kubeapi::group::Spec& spec, int voters);
// Returns whether the minimum is all desired voters, so that none of them can ever be restarted.
bool sparesNoVoter(const kubeapi::group::Spec& spec);
// Returns false only for consensus type Quorum with disruption.budget MinAvailable, where the
// minimum is the only limit.
bool disruptsOneAtATime(const kubeapi::group::Spec& spec);

// The observed size of a shard. For fields that are 0, the size in the spec is used.
struct ShardSize {
  int voters = 0;   // members with a vote
  int members = 0;  // in the member list, learners too
  int pods = 0;     // that the budget's selector finds
  int coming = 0;   // voters after all new members have joined, before any have left
};

// Returns how many pods must be available to keep the minimum, or nullopt if no budget is needed.
//
// The value is P - (V - m), where P is the largest of the desired, listed and existing numbers of
// pods. A budget cannot tell voters from learners, so every unavailable pod counts as a voter.
// Members are added and removed one by one, so the value is safe for every size between the current
// and the desired one: it rises before the first step and falls after the last. It is an integer
// because Kubernetes computes percentages and maxUnavailable from the pods that currently exist.
std::optional<int> requiredPods(const kubeapi::group::Spec& spec, const ShardSize& seen);
// Returns minAvailable for the shard's PodDisruptionBudget: requiredPods(), and at least P - 1 if
// disruptsOneAtATime().
std::optional<int> minAvailable(const kubeapi::group::Spec& spec, const ShardSize& seen);

}  // namespace stowage::statefulgroup
