// Tests the Packing plugin in a whole scheduler, on typical clusters.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <string>

#include "scheduling/plugins/packing/packing_args.h"
#include "testing/builders/storage_builder.h"
#include "unit/scheduling/packing_cluster.h"

namespace stowage::testing {
namespace {

class PackingInBothModes : public PackingCluster,
                           public ::testing::WithParamInterface<placement::PackingMode> {
 protected:
  void SetUp() override { args().mode = GetParam(); }
};
INSTANTIATE_TEST_SUITE_P(Modes, PackingInBothModes,
                         ::testing::Values(placement::PackingMode::kConsolidate,
                                           placement::PackingMode::kPack));

TEST_P(PackingInBothModes, PodsWithoutGpusAvoidGpuNodesBeforeAnyGpuPodExists) {
  add(sized("gpu", 32).allocatable(kGpu, "4"));
  for (const char* name : {"a", "b"}) add(sized(name, 16));
  EXPECT_EQ(deploy(14, wanting(2000)).count("gpu"), 0U);
  EXPECT_EQ(deploy(4, wanting(4000).request(kGpu, "1")), (PodsByNode{{"gpu", 4}}));
}

TEST_P(PackingInBothModes, SingleGpuPodsArePackedSoThatWholeNodesStayFree) {
  for (const char* name : {"a", "b", "c", "d"})
    add(makeNode(name).cpu("96").memory("1024Gi").allocatable(kGpu, "8"));
  EXPECT_EQ(deploy(16, wanting(4000).request(kGpu, "1")), (PodsByNode{{"a", 8}, {"b", 8}}));
}

TEST_P(PackingInBothModes, ASingleGpuPodTakesTheSmallGpuNode) {
  for (const char* name : {"eight-a", "eight-b"}) add(sized(name, 96).allocatable(kGpu, "8"));
  for (const char* name : {"one-a", "one-b"}) add(sized(name, 8).allocatable(kGpu, "1"));
  EXPECT_EQ(place(1, wanting(4000).request(kGpu, "1")), (PodsByNode{{"one-a", 1}}));
}

TEST_F(PackingCluster, SharedGpusCountAsScarceButNetworkInterfacesDoNot) {
  for (const char* name : {"a", "b", "c"})
    add(sized(name, 8).allocatable("nvidia.com/gpu.shared", "4"));
  add(sized("plain", 8));
  add(sized("in-use", 8).allocatable("vpc.amazonaws.com/pod-eni", "18"));
  for (const char* name : {"a", "in-use"}) run(1000, name);
  EXPECT_EQ(place(1, wanting(200)), (PodsByNode{{"in-use", 1}}));
}

TEST_F(PackingCluster, MemoryHeavyPodsGoToMemoryHeavyNodes) {
  for (int i = 0; i < 6; ++i) add(makeNode("c" + std::to_string(i)).cpu("8").memory("16Gi"));
  for (int i = 0; i < 6; ++i) add(makeNode("r" + std::to_string(i)).cpu("8").memory("64Gi"));
  EXPECT_EQ(place(12, makePod("").cpu("1").memory("7Gi")), (PodsByNode{{"r0", 8}, {"r1", 4}}));
}

TEST_P(PackingInBothModes, SmallPodsLeaveTheOnlyLargeNodeFree) {
  add(sized("large", 32));
  for (const char* name : {"a", "b", "c", "d"}) add(sized(name, 8));
  EXPECT_EQ(deploy(16, wanting(1000)).count("large"), 0U);
}

TEST_P(PackingInBothModes, NodesWithARareLabelAreKeptFreeBeforeAnyPodSelectsIt) {
  add(sized("special", 8).label("pool", "special"));
  for (int i = 0; i < 9; ++i) add(sized("n" + std::to_string(i), 8));
  EXPECT_EQ(place(32, wanting(1000)).count("special"), 0U);
}

TEST_F(PackingCluster, APodAvoidsAPoolThatPodsOfAnotherSchedulerSelect) {
  add(sized("wanted", 16).label("pool", "a"));
  add(sized("other", 16).label("pool", "b"));
  harness().add(wanting(8000, "db").scheduler("other").nodeSelector("pool", "a").node("wanted"));
  EXPECT_EQ(place(1, wanting(1000)), (PodsByNode{{"other", 1}}));
}

TEST_F(PackingCluster, ANodeWithOnlyDaemonSetAndStaticPodsIsEmpty) {
  add(sized("idle", 4));
  add(sized("in-use", 32));
  run(1000, "in-use");
  harness().add(wanting(1000, "agent").owner("DaemonSet", "agent").node("idle"));
  harness().add(wanting(1000, "static").owner("Node", "idle").node("idle"));
  EXPECT_EQ(place(2, wanting(500)), (PodsByNode{{"in-use", 2}}));
}

TEST_F(PackingCluster, ContainersWithoutRequestsDoNotMakeANodeLookFull) {
  for (const std::string name : {"a", "b", "c", "d", "e", "f"}) {
    add(makeNode(name).cpu("1930m").memory("8Gi"));
    PodBuilder agent = makePod("agent-" + name).owner("DaemonSet", "agent").node(name);
    for (int i = 0; i < 6; ++i) agent.container("c" + std::to_string(i));
    harness().add(agent);
  }
  EXPECT_THAT(place(12, wanting(450)), ::testing::SizeIs(3));
}

TEST_F(PackingCluster, TerminatingPodsDoNotAttractNewPodsToTheirNode) {
  for (const char* name : {"drained", "stays"}) add(sized(name, 8));
  run(6000, "drained");
  run(1000, "stays");
  EXPECT_EQ(harness().scheduler->inspect(wanting(1000, "probe")).chosen.str(), "drained");
  harness().update(wanting(6000, "running-1").node("drained").terminating());
  EXPECT_EQ(place(1, wanting(1000)), (PodsByNode{{"stays", 1}}));
}

kubeapi::PodPtr evicted(PodBuilder pod) {
  return pod.condition("DisruptionTarget", "True", "EvictionByEvictionAPI").terminating().build();
}

TEST_F(PackingCluster, AReplacementAvoidsTheNodeFromWhichPodsAreEvicted) {
  add(sized("emptied", 32));
  for (const char* name : {"stays", "empty"}) add(sized(name, 8));
  for (int i = 0; i < 6; ++i) run(1000, "emptied");
  run(3000, "stays");
  EXPECT_EQ(harness().scheduler->inspect(wanting(1000, "probe")).chosen.str(), "emptied");
  harness().update(evicted(wanting(1000, "running-1").node("emptied")));
  EXPECT_THAT(harness().scheduler->inspect(wanting(1000, "probe")).selection,
              ::testing::HasSubstr("emptied scores best, but pods are being evicted"));
  EXPECT_EQ(place(1, wanting(1000)), (PodsByNode{{"stays", 1}}));
}

TEST_F(PackingCluster, AvoidingANodeWithEvictionsNeverSelectsAnEmptierOrGpuNode) {
  for (const char* name : {"a", "idle", "empty"}) add(sized(name, 16));
  add(sized("gpu", 32).allocatable(kGpu, "2"));
  for (int i = 0; i < 6; ++i) run(1000, "a");
  run(100, "idle");
  harness().add(wanting(20000, "training").request(kGpu, "2").node("gpu"));
  harness().update(evicted(wanting(1000, "running-1").node("a")));
  EXPECT_EQ(place(1, wanting(1000)), (PodsByNode{{"a", 1}}));
}

TEST_F(PackingCluster, AvoidingANodeWithEvictionsDoesNotPutReplicasTogether) {
  for (const char* name : {"a", "b"}) add(sized(name, 16));
  for (int i = 0; i < 6; ++i) run(1000, "a");
  run(7000, "b");
  harness().update(evicted(wanting(1000, "running-1").node("a")));
  EXPECT_EQ(deploy(2, wanting(100)), (PodsByNode{{"a", 1}, {"b", 1}}));
}

// Spare capacity is the percentage of each node that Packing tries to leave free.
TEST_P(PackingInBothModes, SpareCapacityStaysFreeUntilPodsFitNowhereElse) {
  args().spare_capacity_percent = 25;
  for (const char* name : {"a", "b"}) add(sized(name, 8));
  EXPECT_EQ(place(12, wanting(1000)), (PodsByNode{{"a", 6}, {"b", 6}}));
  EXPECT_EQ(place(2, wanting(1000)), (PodsByNode{{"a", 1}, {"b", 1}}));
  EXPECT_EQ(place(3, wanting(1000)), (PodsByNode{{"", 1}, {"a", 1}, {"b", 1}}));
}

TEST_F(PackingCluster, SpareCapacityIsUsedBeforeAGpuNode) {
  args().spare_capacity_percent = 25;
  add(sized("gpu", 8).allocatable(kGpu, "1"));
  add(sized("plain", 8));
  EXPECT_EQ(place(8, wanting(1000)), (PodsByNode{{"plain", 8}}));
}

TEST_P(PackingInBothModes, SpareCapacityLeavesNoGpuIdle) {
  args().spare_capacity_percent = 10;
  for (const char* name : {"a", "b"}) add(sized(name, 16).allocatable(kGpu, "4"));
  EXPECT_EQ(place(4, wanting(3800).request(kGpu, "1")), (PodsByNode{{"a", 4}}));
}

TEST_F(PackingCluster, SpareCapacityDoesNotSendALargePodToALargerNode) {
  args().spare_capacity_percent = 10;
  add(sized("huge", 64));
  add(sized("small", 4));
  EXPECT_EQ(place(1, wanting(3700)), (PodsByNode{{"small", 1}}));
}

TEST_F(PackingCluster, SpareCapacityIsUsedBeforeAPoolThatOtherPodsNeed) {
  args().spare_capacity_percent = 25;
  add(sized("wanted", 32).label("pool", "a"));
  add(sized("other", 32));
  add(sized("dedicated", 32).taint("team", "", kubeapi::TaintEffect::kNoSchedule));
  run(24000, "other");
  harness().add(wanting(22000, "db").nodeSelector("pool", "a").node("wanted"));
  EXPECT_EQ(place(1, wanting(1000)), (PodsByNode{{"other", 1}}));
}

TEST_F(PackingCluster, NearlyEqualNodesCostTheSameWhenAZoneIsChosen) {
  for (const char* name : {"a1", "a2"}) add(makeNode(name).cpu("8").memory("32000Mi").zone("a"));
  add(makeNode("b1").cpu("8").memory("32700Mi").zone("b"));
  EXPECT_EQ(deploy(2, makePod("").cpu("1").memory("1Gi")), (PodsByNode{{"a1", 1}, {"b1", 1}}));
}

TEST_F(PackingCluster, AnEmptyNodeIsTakenFromTheZoneThatLacksCapacity) {
  for (const std::string name : {"a1", "a2", "a3", "b1", "b2", "b3"})
    add(sized(name, 4).zone(name.substr(0, 1)));
  EXPECT_EQ(deploy(2, wanting(1000)), (PodsByNode{{"a1", 1}, {"b1", 1}}));
  run(1000, "a1");
  run(3000, "b1");
  EXPECT_EQ(place(1, wanting(3000)), (PodsByNode{{"b2", 1}}));
}

TEST_F(PackingCluster, ScarceLargeNodesAreAlsoTakenFromSeveralZones) {
  for (int i = 0; i < 30; ++i) add(sized("small" + std::to_string(i), 2).zone(i < 15 ? "a" : "b"));
  for (const std::string name : {"a1", "a2", "b1", "b2"})
    add(sized(name, 16).zone(name.substr(0, 1)));
  EXPECT_EQ(deploy(2, wanting(4000)), (PodsByNode{{"a1", 1}, {"b1", 1}}));
}

TEST_F(PackingCluster, NoMoreExpensiveNodeIsUsedToReachAnotherZone) {
  args().prices.instance_types = {{"cheap", 0.3}, {"dear", 0.4}};
  const char* type = "node.kubernetes.io/instance-type";
  for (const char* name : {"a1", "a2"}) add(sized(name, 4).zone("a").label(type, "cheap"));
  add(sized("b1", 4).zone("b").label(type, "dear"));
  EXPECT_EQ(deploy(2, wanting(1000)), (PodsByNode{{"a1", 1}, {"a2", 1}}));
}

TEST_F(PackingCluster, AScheduleAnywayConstraintIsHonouredAmongNodesInUse) {
  for (const char* zone : {"x", "y", "z"}) add(sized(zone, 16).zone(zone));
  run(6000, "x");
  for (const char* zone : {"y", "z"}) run(100, zone);
  const PodBuilder pod =
      wanting(200).label("app", "web").spread(1, "topology.kubernetes.io/zone", "app=web", false);
  EXPECT_EQ(deploy(24, pod), (PodsByNode{{"x", 8}, {"y", 8}, {"z", 8}}));
}

TEST_F(PackingCluster, ThePriceOfAnInstanceTypeDecidesWhichEmptyNodeIsUsed) {
  args().prices.instance_types = {{"old", 0.4}, {"new", 0.3}};
  for (const char* type : {"unlisted", "old", "new"})
    add(sized(type, 8).label("node.kubernetes.io/instance-type", type));
  EXPECT_EQ(place(16, wanting(1000)), (PodsByNode{{"new", 8}, {"unlisted", 8}}))
      << "a type without a price costs the mean for its size";
}

TEST_F(PackingCluster, ReplicasUseASecondEmptyNodeButNoThird) {
  for (const char* name : {"a", "b", "c"}) add(sized(name, 16));
  EXPECT_EQ(deploy(5, wanting(100)), (PodsByNode{{"a", 3}, {"b", 2}}));
  EXPECT_EQ(place(2, wanting(100), "StatefulSet"), (PodsByNode{{"a", 1}, {"b", 1}}));
  EXPECT_THAT(place(5, wanting(100), "Job"), ::testing::SizeIs(1));
}

TEST_F(PackingCluster, ReplicasOnTwoNodesUseNoFurtherEmptyNode) {
  for (const char* name : {"a", "b", "c"}) add(sized(name, 16));
  run(15000, "a");
  EXPECT_EQ(deploy(5, wanting(1000)), (PodsByNode{{"a", 1}, {"b", 4}}));
}

TEST_F(PackingCluster, ReplicasSpreadToASecondZoneOnlyIfItHasANodeInUse) {
  for (const std::string name : {"a1", "a2", "a3", "b1", "c1"})
    add(sized(name, 16).zone(name.substr(0, 1)));
  for (const char* name : {"a1", "a2", "a3"}) run(12000, name);
  EXPECT_THAT(deploy(3, wanting(100)), ::testing::Each(::testing::Key(::testing::StartsWith("a"))))
      << "no node is opened for a zone";
  run(1000, "b1");
  EXPECT_EQ(deploy(3, wanting(100))["b1"], 1);
}

TEST_F(PackingCluster, NoNodeOrZoneGetsTheMajorityOfAStatefulSet) {
  for (const std::string name : {"a1", "a2", "b1", "c1"}) {
    add(sized(name, 16).zone(name.substr(0, 1)));
    run(name.starts_with("a") ? 12000 : 1000, name);
  }
  PodsByNode members = place(3, wanting(100), "StatefulSet");
  EXPECT_EQ(members["b1"], 1);
  EXPECT_EQ(members["c1"], 1);
}

TEST_F(PackingCluster, WithoutZonesAStatefulSetSpreadsOverThreeNodesInUse) {
  for (const char* name : {"a", "b", "c"}) add(sized(name, 16));
  for (const char* name : {"a", "b"}) run(12000, name);
  run(1000, "c");
  EXPECT_EQ(place(3, wanting(100), "StatefulSet"), (PodsByNode{{"a", 1}, {"b", 1}, {"c", 1}}));
}

// Nine equal nodes are empty, except for a1. Their names begin with their zone.
class Quorums : public PackingCluster {
 protected:
  void addNodes(int zones) {
    for (int i = 0; i < 9; ++i) {
      const std::string zone(1, static_cast<char>('a' + i % zones));
      add(sized(zone + std::to_string(1 + i / zones), 16).zone(zone));
    }
    run(4000, "a1");
  }
  void addService() {
    kubeapi::Service service;
    service.meta.ns = "default";
    service.meta.name = "db";
    service.selector = labels({{"app", "db"}});
    harness().see(std::make_shared<const kubeapi::Service>(service));
  }
  static PodBuilder member(const std::string& name = "") {
    return wanting(500, name).label("app", "db");
  }
  static PodsByNode byZone(const PodsByNode& members) {
    PodsByNode zones;
    for (const auto& [node, count] : members) zones[node.substr(0, 1)] += count;
    return zones;
  }
  static int most(const PodsByNode& members) {
    return std::ranges::max_element(members, {}, &PodsByNode::value_type::second)->second;
  }
};

class QuorumSizes : public Quorums, public ::testing::WithParamInterface<std::tuple<int, int>> {};

TEST_P(QuorumSizes, TheMajorityIsKeptApartOnAsFewEmptyNodesAsThatTakes) {
  const auto [size, zones] = GetParam();
  addNodes(zones);
  const PodsByNode members = place(size, member(), "StatefulSet");
  EXPECT_LE(most(members), size / 2);
  EXPECT_EQ(most(byZone(members)), zones == 1 ? size : zones == 2 ? size / 2 + 1 : size / 2);
  EXPECT_EQ(members.size(), 3U);
}

INSTANTIATE_TEST_SUITE_P(, QuorumSizes,
                         ::testing::Combine(::testing::Values(3, 5, 7), ::testing::Range(1, 4)));

TEST_F(Quorums, MembersThatAreCreatedTogetherAreKeptApart) {
  addNodes(3);
  addService();
  for (const std::string name : {"x", "y", "z"})
    harness().add(member(name).owner("PodSet", "db").build());
  harness().settle();
  PodsByNode members;
  for (const char* name : {"x", "y", "z"}) ++members[harness().boundTo(name)];
  EXPECT_EQ(byZone(members), (PodsByNode{{"a", 1}, {"b", 1}, {"c", 1}}));
}

TEST_F(Quorums, AnOperatorsPodsWithClaimsAreKeptApartBeforeTheirServiceExists) {
  addNodes(3);
  PodsByNode members;
  for (const std::string name : {"x", "y", "z"}) {
    harness().see(makeVolume(name));
    harness().see(makeClaim(name).boundTo(name));
    harness().add(member(name).owner("PodSet", "db").claim(name).build());
    harness().settle();
    ++members[harness().boundTo(name)];
  }
  EXPECT_EQ(byZone(members), (PodsByNode{{"a", 1}, {"b", 1}, {"c", 1}}));
}

TEST_F(Quorums, ADeploymentOpensOnlyItsSecondNode) {
  addNodes(3);
  addService();
  EXPECT_EQ(deploy(3, member()).size(), 2U);
}

TEST_F(Quorums, TheSmallestQuorumOfAPodChoosesItsZone) {
  addNodes(3);
  addService();
  for (const std::string node : {"c1", "c2", "c3"})
    harness().add(member("broker-" + node).owner("StatefulSet", "brokers").node(node));
  EXPECT_EQ(byZone(place(3, member(), "StatefulSet")), (PodsByNode{{"a", 1}, {"b", 1}, {"c", 1}}));
}

TEST_F(Quorums, AMajoritySharesANodeRatherThanStayPendingOrOpenAGpuNode) {
  for (const char* name : {"a", "b"}) add(sized(name, 16));
  add(sized("gpu", 16).allocatable(kGpu, "4"));
  EXPECT_THAT(place(3, member(), "StatefulSet"),
              ::testing::ElementsAre(::testing::Key("a"), ::testing::Key("b")));
}

TEST_F(Quorums, APreferredZoneTakesPrecedenceOverTheOtherZones) {
  addNodes(3);
  const PodBuilder pod = member().preferNode(100, "topology.kubernetes.io/zone",
                                             kubeapi::SelectorOperator::kIn, {"b"});
  EXPECT_EQ(place(3, pod, "StatefulSet"), (PodsByNode{{"b1", 1}, {"b2", 1}, {"b3", 1}}));
}

TEST_F(PackingCluster, SpreadReplicasFalseDisablesTheSpreading) {
  args().spread_replicas = false;
  for (const char* name : {"a", "b"}) add(sized(name, 16).zone(name));
  run(8000, "a");
  run(1000, "b");
  EXPECT_EQ(deploy(4, wanting(100)), (PodsByNode{{"a", 4}}));
  EXPECT_EQ(place(3, wanting(100), "StatefulSet"), (PodsByNode{{"a", 3}}));
}

TEST_F(PackingCluster, ReplicasStayTogetherRatherThanTakeATaintedOrAGpuNode) {
  add(sized("a", 16));
  add(sized("leaving", 16).taint("candidate", "", kubeapi::TaintEffect::kPreferNoSchedule));
  add(sized("gpu", 16).allocatable(kGpu, "1"));
  EXPECT_EQ(deploy(3, wanting(100)), (PodsByNode{{"a", 3}}));
}

TEST_F(PackingCluster, ReplicasStayTogetherRatherThanTakeANodeOnWhichTheyFailed) {
  for (const char* name : {"bad", "good"}) add(sized(name, 16));
  const auto replica = [&](const char* name) {
    harness().add(wanting(100, name).owner("ReplicaSet", "web"));
    harness().settle();
    harness().confirmAll();
    return harness().boundTo(name);
  };
  ASSERT_EQ(replica("web-0"), "bad");
  kubeapi::Pod failed = *harness().seen("web-0");
  failed.status.phase = "Failed";
  harness().update(std::make_shared<const kubeapi::Pod>(failed));
  EXPECT_EQ(replica("web-1"), "good");
  EXPECT_EQ(replica("web-2"), "good");
}

TEST_F(PackingCluster, ReplicasStayOnTheNodesThatTheyPrefer) {
  add(sized("a", 16).label("disk", "ssd"));
  add(sized("b", 16));
  run(1000, "b");
  const PodBuilder pod =
      wanting(100).preferNode(1, "disk", kubeapi::SelectorOperator::kIn, {"ssd"});
  EXPECT_EQ(deploy(2, pod), (PodsByNode{{"a", 2}}));
  add(sized("c", 16).label("disk", "ssd"));
  EXPECT_EQ(deploy(2, pod), (PodsByNode{{"a", 1}, {"c", 1}}));
}

TEST_F(PackingCluster, ReplicasThatShareAReadWriteOnceClaimStayTogether) {
  for (const char* name : {"a", "b"}) add(sized(name, 16));
  for (const auto& [name, mode] : {std::pair("once", "ReadWriteOnce"), {"many", "ReadWriteMany"}}) {
    harness().see(makeVolume(name).modes({mode}).claimedBy("default", name));
    harness().see(makeClaim(name).modes({mode}).boundTo(name));
  }
  EXPECT_EQ(deploy(2, wanting(100).claim("once")), (PodsByNode{{"a", 2}}));
  EXPECT_EQ(deploy(2, wanting(100).claim("many")), (PodsByNode{{"a", 1}, {"b", 1}}));
}

// A pinned pod cannot be moved, so it keeps its node in use.
PodBuilder pinned(PodBuilder pod) { return pod.annotation("stowage.dev/movable", "false"); }

TEST_F(PackingCluster, PinnedPodsJoinEachOtherButReplicasStayApart) {
  for (const char* name : {"a", "b"}) add(sized(name, 16));
  harness().add(wanting(8000, "web").owner("ReplicaSet", "web").node("a"));
  harness().add(pinned(wanting(1000, "db")).owner("StatefulSet", "db").node("b"));
  EXPECT_EQ(deploy(1, wanting(100)), (PodsByNode{{"a", 1}}));
  EXPECT_EQ(deploy(1, pinned(wanting(100))), (PodsByNode{{"b", 1}}));
  EXPECT_EQ(deploy(2, pinned(wanting(100))), (PodsByNode{{"a", 1}, {"b", 1}}));
}

TEST_F(PackingCluster, APinnedPodTakesNoEmptyNodeWhileAUsedOneHasMuchCapacity) {
  for (const char* name : {"a", "b"}) add(sized(name, 16));
  EXPECT_EQ(deploy(1, wanting(1000)), (PodsByNode{{"a", 1}}));
  EXPECT_EQ(deploy(1, pinned(wanting(1000))), (PodsByNode{{"a", 1}}));
}

TEST_F(PackingCluster, PinningARunningPodUpdatesTheScoresOfItsNode) {
  for (const char* name : {"a", "b"}) add(sized(name, 16));
  const PodBuilder db = wanting(8000, "db").owner("StatefulSet", "db").node("a");
  harness().add(db.build());
  harness().add(wanting(1000, "web").owner("ReplicaSet", "web").node("b"));
  EXPECT_EQ(deploy(1, wanting(10)), (PodsByNode{{"a", 1}}));
  harness().update(pinned(db).build());
  EXPECT_EQ(deploy(1, wanting(10)), (PodsByNode{{"b", 1}}));
}

}  // namespace
}  // namespace stowage::testing
