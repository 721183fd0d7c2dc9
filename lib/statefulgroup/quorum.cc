#include "statefulgroup/quorum.h"

#include <algorithm>

namespace stowage::statefulgroup {

using kubeapi::group::BudgetType;
using kubeapi::group::ConsensusType;
using kubeapi::group::SingleReplica;
using kubeapi::group::Spec;

namespace {

// Returns the minimum that the consensus type requires of two or more voters.
int requiredByConsensus(ConsensusType type, int voters) {
  switch (type) {
    case ConsensusType::kQuorum:
      return quorumOf(voters);
    case ConsensusType::kPrimaryReplica:
      return voters >= 3 ? voters - 1 : 1;
    case ConsensusType::kNone:
      return voters - 1;
  }
  return voters;
}

// P - (V - m), where P is `pods`.
int budgetFor(const Spec& spec, int voters, int pods) {
  return pods - (voters - requiredVoters(spec, voters));
}

int podsOf(const Spec& spec, const ShardSize& seen) {
  return std::max({spec.replicas, seen.members, seen.pods});
}

bool wantsBudget(const Spec& spec, int seen) {
  if (spec.disruption.budget == BudgetType::kNone) return false;
  const int voters = std::max(wantedVoters(spec), seen);
  return voters > 1 || requiredVoters(spec, voters) > 0;
}

}  // namespace

int quorumOf(int voters) { return voters <= 0 ? 0 : voters / 2 + 1; }

int toleratedFailures(int voters) { return std::max(voters, 0) - quorumOf(voters); }

int wantedVoters(const Spec& spec) {
  return std::min(spec.consensus.voters.value_or(spec.replicas), spec.replicas);
}

int servingVoters(const Spec& spec) {
  const int voters = wantedVoters(spec);
  return spec.consensus.type == ConsensusType::kQuorum ? quorumOf(voters) : std::min(voters, 1);
}

int requiredVoters(const Spec& spec, int voters) {
  if (voters <= 0) return 0;
  const bool at_least = spec.disruption.budget == BudgetType::kMinAvailable;
  // disruption.minAvailable counts members without a vote as well.
  const int others = spec.replicas - wantedVoters(spec);
  const int min_available =
      at_least ? std::max(spec.disruption.min_available.value_or(0) - others, 0) : 0;
  int minimum = 0;
  if (voters == 1) {
    minimum = spec.disruption.single_replica == SingleReplica::kBlock ? 1 : 0;
  } else if (voters == 2 && at_least && spec.consensus.type == ConsensusType::kQuorum) {
    minimum = std::max(min_available, 1);
  } else {
    minimum = std::max(requiredByConsensus(spec.consensus.type, voters), min_available);
  }
  return std::min(std::max(minimum, spec.consensus.min_healthy.value_or(0)), voters);
}

bool sparesNoVoter(const Spec& spec) {
  return requiredVoters(spec, wantedVoters(spec)) >= wantedVoters(spec);
}

bool disruptsOneAtATime(const Spec& spec) {
  return spec.consensus.type != ConsensusType::kQuorum ||
         spec.disruption.budget != BudgetType::kMinAvailable;
}

std::optional<int> requiredPods(const Spec& spec, const ShardSize& seen) {
  if (!wantsBudget(spec, seen.voters)) return std::nullopt;
  const int pods = podsOf(spec, seen);
  const int wanted = wantedVoters(spec);
  // A stale or wrong member list may name more voters than there are members.
  const int there = seen.voters > 0 ? std::min(seen.voters, pods) : wanted;
  int needed = budgetFor(spec, wanted, pods);
  const int most = std::max({wanted, there, std::min(seen.coming, pods)});
  for (int voters = std::min(wanted, there); voters <= most; ++voters)
    needed = std::max(needed, budgetFor(spec, voters, pods));
  return needed;
}

std::optional<int> minAvailable(const Spec& spec, const ShardSize& seen) {
  const auto needed = requiredPods(spec, seen);
  if (!needed || !disruptsOneAtATime(spec)) return needed;
  return std::max(*needed, podsOf(spec, seen) - 1);
}

}  // namespace stowage::statefulgroup
