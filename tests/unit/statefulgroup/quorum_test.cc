#include "statefulgroup/quorum.h"

#include <gtest/gtest.h>
#include <rapidcheck.h>
#include <rapidcheck/gtest.h>

#include <algorithm>
#include <vector>

namespace stowage::statefulgroup {
namespace {

using kubeapi::group::BudgetType;
using kubeapi::group::ConsensusType;
using kubeapi::group::SingleReplica;
using kubeapi::group::Spec;

Spec specOf(int replicas, ConsensusType type = ConsensusType::kQuorum) {
  Spec spec;
  spec.replicas = replicas;
  spec.consensus.type = type;
  return spec;
}

TEST(Quorum, IsAMajority) {
  const int want[] = {0, 1, 2, 2, 3, 3, 4, 4};
  const int tolerated[] = {0, 0, 0, 1, 1, 2, 2, 3};
  for (int voters = 0; voters < 8; ++voters) {
    EXPECT_EQ(quorumOf(voters), want[voters]) << voters;
    EXPECT_EQ(toleratedFailures(voters), tolerated[voters]) << voters;
  }
  EXPECT_EQ(quorumOf(-1), 0);
}

// The floor is the number of a shard's voters that must stay available.
TEST(Floor, FollowsTheTypeOfConsensus) {
  EXPECT_EQ(requiredVoters(specOf(3), 3), 2);
  EXPECT_EQ(requiredVoters(specOf(5), 5), 3);
  EXPECT_EQ(requiredVoters(specOf(2, ConsensusType::kPrimaryReplica), 2), 1);
  EXPECT_EQ(requiredVoters(specOf(3, ConsensusType::kPrimaryReplica), 3), 2);
  EXPECT_EQ(requiredVoters(specOf(2, ConsensusType::kNone), 2), 1);
  EXPECT_EQ(requiredVoters(specOf(4, ConsensusType::kNone), 4), 3);
  EXPECT_EQ(requiredVoters(specOf(3), 0), 0);
}

TEST(Floor, MinHealthyAndMinAvailableRaiseItButNeverLowerIt) {
  Spec spec = specOf(5);
  spec.consensus.min_healthy = 4;
  EXPECT_EQ(requiredVoters(spec, 5), 4);
  spec.consensus.min_healthy = 9;
  EXPECT_EQ(requiredVoters(spec, 5), 5);
  spec = specOf(5);
  spec.disruption.budget = BudgetType::kMinAvailable;
  spec.disruption.min_available = 1;
  EXPECT_EQ(requiredVoters(spec, 5), 3);
  spec.disruption.min_available = 4;
  EXPECT_EQ(requiredVoters(spec, 5), 4);
}

TEST(Floor, OneOfTwoVotersMayBeMissingIfMinAvailableAllowsIt) {
  Spec spec = specOf(2);
  EXPECT_EQ(requiredVoters(spec, 2), 2);
  spec.disruption.budget = BudgetType::kMinAvailable;
  spec.disruption.min_available = 1;
  EXPECT_EQ(requiredVoters(spec, 2), 1);
}

TEST(Floor, ASingleVoterMustStayUnlessSingleReplicaIsAllow) {
  Spec spec = specOf(1);
  EXPECT_EQ(requiredVoters(spec, 1), 1);
  EXPECT_EQ(minAvailable(spec, {}), 1);
  spec.disruption.single_replica = SingleReplica::kAllow;
  EXPECT_EQ(requiredVoters(spec, 1), 0);
  EXPECT_EQ(minAvailable(spec, {}), std::nullopt);
}

// The budget is the minAvailable of the shard's PodDisruptionBudget. The braced argument holds the
// observed numbers of voters, members and pods. If it is empty, the spec's numbers apply.
TEST(Budget, AssumesThatEveryMissingPodIsAVoter) {
  Spec spec = specOf(5);
  spec.consensus.voters = 3;
  // Two of the five pods are learners. Only one pod may be missing, because two missing pods could
  // both be voters.
  EXPECT_EQ(minAvailable(spec, {}), 4);
}

// While three members are scaled to five and back, the budget never falls below the minimum for the
// existing members (etcd-io/etcd-operator#399).
TEST(Budget, DoesNotShrinkWithTheExistingPods) {
  const Spec three = specOf(3);
  EXPECT_EQ(minAvailable(three, {3, 3, 3}), 2);
  EXPECT_EQ(minAvailable(three, {3, 3, 1}), 2);
  EXPECT_EQ(minAvailable(three, {3, 4, 4}), 3);  // three voters and a learner
  const Spec five = specOf(5);
  EXPECT_EQ(minAvailable(five, {3, 3, 3}), 4);
  EXPECT_EQ(minAvailable(five, {4, 4, 4}), 4);
  EXPECT_EQ(minAvailable(five, {5, 5, 5}), 4);
  EXPECT_EQ(requiredPods(five, {5, 5, 5}), 3);
  EXPECT_EQ(minAvailable(three, {5, 5, 5}), 4);
  EXPECT_EQ(minAvailable(three, {4, 4, 5}), 4);
}

TEST(Budget, IsAbsentWithBudgetNoneOrWithoutReplicas) {
  Spec spec = specOf(3);
  spec.disruption.budget = BudgetType::kNone;
  EXPECT_EQ(minAvailable(spec, {3, 3, 3}), std::nullopt);
  EXPECT_EQ(minAvailable(specOf(0, ConsensusType::kNone), {}), std::nullopt);
}

Spec anySpec() {
  Spec spec = specOf(*rc::gen::inRange(1, 12),
                     *rc::gen::element(ConsensusType::kQuorum, ConsensusType::kPrimaryReplica,
                                       ConsensusType::kNone));
  if (*rc::gen::arbitrary<bool>()) spec.consensus.voters = *rc::gen::inRange(1, 12);
  if (*rc::gen::arbitrary<bool>()) spec.consensus.min_healthy = *rc::gen::inRange(1, 12);
  if (*rc::gen::arbitrary<bool>()) {
    spec.disruption.budget = BudgetType::kMinAvailable;
    spec.disruption.min_available = *rc::gen::inRange(1, 12);
  }
  return spec;
}

RC_GTEST_PROP(Floor, KeepsAQuorumAndIsReachable, ()) {
  const Spec spec = anySpec();
  const int voters = *rc::gen::inRange(2, 12);
  const int floor = requiredVoters(spec, voters);
  RC_ASSERT(floor <= voters);
  if (spec.consensus.type == ConsensusType::kQuorum && voters > 2) {
    RC_ASSERT(floor >= quorumOf(voters));
  }
  RC_ASSERT(floor >= 1);
}

// Whichever pods the budget allows to be missing, both the current and the desired voters keep
// their minimum.
RC_GTEST_PROP(Budget, AllowedDisruptionsKeepTheMinimumOfVoters, ()) {
  const Spec spec = anySpec();
  const int voters = *rc::gen::inRange(2, 12);
  const ShardSize seen{voters, voters + *rc::gen::inRange(0, 4), *rc::gen::inRange(0, 16)};
  const auto budget = minAvailable(spec, seen);
  RC_PRE(budget.has_value());
  const int pods = std::max(seen.members, seen.pods);
  // In the worst case, as many pods are unavailable as the budget allows, and all are voters.
  const int missing = std::max(0, pods - *budget);
  RC_ASSERT(voters - missing >= requiredVoters(spec, voters));
  if (wantedVoters(spec) > 1 && pods >= spec.replicas) {
    RC_ASSERT(wantedVoters(spec) - missing >= requiredVoters(spec, wantedVoters(spec)));
  }
}

RC_GTEST_PROP(Budget, AllowsSeveralDisruptionsOnlyForAQuorumWithMinAvailable, ()) {
  const Spec spec = anySpec();
  const int voters = *rc::gen::inRange(2, 12);
  const ShardSize seen{voters, voters + *rc::gen::inRange(0, 4), *rc::gen::inRange(0, 16)};
  // With gcc, RapidCheck cannot compare optional values.
  constexpr int kNoBudget = -1;
  const int budget = minAvailable(spec, seen).value_or(kNoBudget);
  const int for_minimum = requiredPods(spec, seen).value_or(kNoBudget);
  RC_ASSERT(budget >= for_minimum);
  if (spec.consensus.type == ConsensusType::kQuorum &&
      spec.disruption.budget == BudgetType::kMinAvailable) {
    RC_ASSERT(budget == for_minimum);
  } else {
    RC_ASSERT(budget >= std::max({spec.replicas, seen.members, seen.pods}) - 1);
  }
}

// The shard is scaled from three members to one, and singleReplica allows evicting the last member.
// The shard still needs a budget until the other two have left.
TEST(Budget, StaysWhileMoreThanOneMemberExists) {
  Spec spec = specOf(1);
  spec.disruption.single_replica = kubeapi::group::SingleReplica::kAllow;
  // The pod of a member that has left still exists briefly. Neither of the two remaining voters may
  // be evicted during that time.
  EXPECT_EQ(minAvailable(spec, {3, 3, 3}), 3);
  EXPECT_EQ(minAvailable(spec, {1, 1, 1}), std::nullopt);
}

// Two of the five members are learners. Three available pods could include only one voter, which is
// less than a quorum.
TEST(Budget, IncludesLearnersAmongTheAvailablePods) {
  Spec spec = specOf(5);
  spec.consensus.voters = 3;
  spec.disruption.budget = kubeapi::group::BudgetType::kMinAvailable;
  spec.disruption.min_available = 3;
  EXPECT_EQ(requiredVoters(spec, 3), 2);
  EXPECT_EQ(minAvailable(spec, {3, 5, 5}), 4);
  // At least one of two voters must always remain available.
  spec = specOf(3);
  spec.consensus.voters = 2;
  spec.disruption.budget = kubeapi::group::BudgetType::kMinAvailable;
  spec.disruption.min_available = 1;
  EXPECT_EQ(requiredVoters(spec, 2), 1);
}

// Members are added and removed one at a time. The budget that is published before a step must
// protect enough voters both before and after that step. In the end, it must match the new size.
RC_GTEST_PROP(Budget, IsRaisedBeforeAStepAndLoweredAfterIt, ()) {
  const int from = *rc::gen::inRange(1, 5) * 2 + 1;
  const int to = *rc::gen::inRange(1, 5) * 2 + 1;
  const Spec spec = specOf(to);
  ShardSize now{from, from, from};
  // A new member joins as a learner, gets a pod and is promoted. A removed member leaves the
  // consensus and then loses its pod.
  const auto step = [&](ShardSize next) {
    const int published = *minAvailable(spec, now);
    for (const ShardSize& at : {now, next}) {
      const int missing = std::max(0, std::max(at.members, at.pods) - published);
      RC_ASSERT(at.voters - missing >= requiredVoters(spec, at.voters));
    }
    now = next;
  };
  while (now.voters < to) {
    step({now.voters, now.members + 1, now.pods});
    step({now.voters, now.members, now.pods + 1});
    step({now.voters + 1, now.members, now.pods});
  }
  while (now.voters > to) {
    step({now.voters - 1, now.members - 1, now.pods});
    step({now.voters, now.members, now.pods - 1});
  }
  RC_ASSERT(*requiredPods(spec, now) == quorumOf(to));
  RC_ASSERT(*minAvailable(spec, now) == to - 1);
}

}  // namespace
}  // namespace stowage::statefulgroup
