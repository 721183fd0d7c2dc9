#include "statefulgroup/plan/spread.h"

#include <gmock/gmock.h>

#include "statefulgroup/plan/roles.h"

namespace stowage::statefulgroup {
namespace {

using kubeapi::group::FailureDomain;
using Kind = SpreadFinding::Kind;
using ::testing::HasSubstr;

// Returns a shard whose voters are in these zones. "" means a node without a zone label.
ShardView inZones(const std::vector<const char*>& zones) {
  ShardView shard;
  int ordinal = 0;
  for (const char* zone : zones) {
    Member& member = shard.members.emplace_back();
    member.replica = {0, ordinal++};
    member.wanted = true;
    auto pod = std::make_shared<kubeapi::MemberPod>();
    pod->node_name = "n";
    member.pod = pod;
    member.phase = MemberPhase::kAvailable;
    if (*zone != 0) member.node.labels.set("zone", zone);
  }
  return shard;
}

kubeapi::group::Spec specOf(int replicas) {
  kubeapi::group::Spec spec;
  spec.replicas = replicas;
  FailureDomain domain;
  domain.topology_key = "zone";
  spec.topology.failure_domains = {domain};
  return spec;
}

TEST(Spread, ADomainMayHoldAsManyVotersAsTheShardCanLose) {
  EXPECT_EQ(judgeSpread({inZones({"a", "b", "c"})}, specOf(3), {}).kind, Kind::kSatisfied);
  EXPECT_EQ(judgeSpread({inZones({"a", "a", "b", "b", "c"})}, specOf(5), {}).kind,
            Kind::kSatisfied);
  const SpreadFinding skewed = judgeSpread({inZones({"a", "b", "a"})}, specOf(3), {});
  EXPECT_EQ(skewed.kind, Kind::kSkewed);
  EXPECT_THAT(skewed.message, HasSubstr("shard 0: more than 1 in zone a"));
}

// Each string of `layout` describes a shard, and each letter names the node of one member. The
// first member is the leader.
std::vector<ShardView> shardsOnNodes(const std::vector<std::string>& layout, char cordoned = 0) {
  std::vector<ShardView> shards;
  for (const std::string& nodes : layout) {
    ShardView shard = inZones(std::vector<const char*>(nodes.size(), ""));
    for (Member& member : shard.members) {
      const char node = nodes.at(member.replica.ordinal);
      auto pod = std::make_shared<kubeapi::MemberPod>();
      pod->meta.name =
          "db-" + std::to_string(shards.size()) + "-" + std::to_string(member.replica.ordinal);
      pod->node_name = std::string(1, node);
      member.pod = pod;
      member.node.unschedulable = node == cordoned;
    }
    shard.members.front().agent.role.role = "leader";
    shards.push_back(std::move(shard));
  }
  countLeadersOnNodes(shards, {});
  return shards;
}

TEST(Spread, ASuccessorIsPreferablyOnANodeWithoutLeaders) {
  const auto successor = [](const ShardView& shard) {
    return candidateFor(shard, shard.members.front().replica)->pod->node_name.str();
  };
  EXPECT_EQ(successor(shardsOnNodes({"abc", "bac"})[0]), "c");
  const auto drained = shardsOnNodes({"abc", "abc"}, 'a');
  EXPECT_EQ(successor(drained[0]) + successor(drained[1]), "bc");
}

TEST(Spread, MostLeadersOnOneNodeAreReportedIfOtherNodesCouldTakeThem) {
  const auto finding = [](const std::vector<std::string>& layout, int nodes) {
    kubeapi::StatefulGroup group;
    group.meta.name = "db";
    group.meta.ns = "shop";
    group.spec.shards = static_cast<int>(layout.size());
    group.spec.switchover.mode = kubeapi::group::HookMode::kHttp;
    return findLeaderConcentration(shardsOnNodes(layout), group,
                                   {{Symbol("kubernetes.io/hostname"), nodes}});
  };
  EXPECT_EQ(finding({"ab", "ac", "bc"}, 3),
            "node a has the leaders of 2 of 3 shards; to move one: kubectl stowage switchover db "
            "--to db-1-1 -n shop");
  EXPECT_THAT(finding({"ab", "ab", "ba"}, 6), HasSubstr("replace db-1-0 -n shop"));
  EXPECT_EQ(finding({"ab", "ab", "ba"}, 2), "");
  EXPECT_EQ(finding({"ab", "bc", "ca"}, 3), "");
  EXPECT_EQ(finding({"ab"}, 3), "");
}

TEST(Spread, AShardInOneZoneIsSkewedOnlyIfItsPodsMayUseAnother) {
  const auto judge = [](const std::vector<const char*>& zones, int in_cluster, int usable) {
    return judgeSpread({inZones(zones)}, specOf(static_cast<int>(zones.size())),
                       {{Symbol("zone"), in_cluster}},
                       [&](const kubeapi::MemberPod&, const Symbol&) { return usable; });
  };
  EXPECT_EQ(judge({"a", "a"}, 3, 2).kind, Kind::kSkewed);
  EXPECT_EQ(judge({"a", "a"}, 3, 2).message, "shard 0: all 2 voters are in zone a");
  EXPECT_EQ(judge({"a", "b"}, 3, 3).kind, Kind::kSatisfied);
  EXPECT_EQ(judge({"a", "a"}, 3, 1).kind, Kind::kSatisfied);
  EXPECT_EQ(judge({"a", "a"}, 1, 1).kind, Kind::kSatisfied);
  EXPECT_EQ(judge({"a", "a", "a", "a"}, 3, 3).kind, Kind::kSkewed);
  EXPECT_EQ(judge({"a", "a", "a"}, 3, 1).kind, Kind::kTooFew);
  EXPECT_THAT(judge({"a", "a", "b"}, 3, 2).message, HasSubstr("that their pods may use have 2"));
}

TEST(Spread, MaxPerDomainAndQuorumSafeOffAreRespected) {
  kubeapi::group::Spec spec = specOf(5);
  spec.topology.failure_domains[0].max_per_domain = 1;
  EXPECT_EQ(judgeSpread({inZones({"a", "a", "b", "c", "d"})}, spec, {}).kind, Kind::kSkewed);
  spec.topology.failure_domains[0].max_per_domain.reset();
  spec.topology.failure_domains[0].quorum_safe = kubeapi::group::QuorumSafe::kOff;
  EXPECT_EQ(judgeSpread({inZones({"a", "a", "a", "a", "a"})}, spec, {}).kind, Kind::kSatisfied);
}

TEST(Spread, NodesWithoutTheLabelAreUnknown) {
  EXPECT_EQ(judgeSpread({inZones({"a", "", "b"})}, specOf(3), {}).kind, Kind::kUnknown);
  EXPECT_EQ(judgeSpread({inZones({"a", "", "a"})}, specOf(3), {}).kind, Kind::kSkewed);
  EXPECT_EQ(judgeSpread({inZones({""})}, specOf(1), {}).kind, Kind::kSatisfied);
}

TEST(Spread, TooFewDomainsAreReportedWhereverThePodsRun) {
  const auto inDomains = [](int domains) {
    return judgeSpread({inZones({"a", "b", "a"})}, specOf(3), {{Symbol("zone"), domains}});
  };
  const SpreadFinding few = inDomains(2);
  EXPECT_EQ(few.kind, Kind::kTooFew);
  EXPECT_THAT(few.message, HasSubstr("need 3 of them, and the nodes have 2"));
  EXPECT_EQ(inDomains(3).kind, Kind::kSkewed);
  EXPECT_EQ(inDomains(0).kind, Kind::kSkewed);  // no node has a zone label
  // Five voters tolerate the loss of two, so three domains are enough.
  EXPECT_EQ(
      judgeSpread({inZones({"a", "a", "b", "b", "c"})}, specOf(5), {{Symbol("zone"), 3}}).kind,
      Kind::kSatisfied);
}

}  // namespace
}  // namespace stowage::statefulgroup
