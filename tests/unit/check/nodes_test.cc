// Tests what `check` reports about nodes.
#include "unit/check/check_harness.h"

namespace stowage::check {

namespace {

// One container is resized from 1 CPU to 2, and the other from 2 to 1. Kubernetes 1.36 counts 4
// CPUs for the pod, and 1.37 counts 3.
TEST_F(CheckTest, CountsResizedPodsAsTheClustersVersionDoes) {
  objects_.put(makeNode("n1").cpu("3").build());
  testing::PodBuilder resized = makePod("r").cpu("2").container("b").cpu("1").node("n1");
  for (const auto& [name, cpu] : {std::pair("main", "1"), std::pair("b", "2")}) {
    kubeapi::ContainerStatus& status = resized.edit().status.container_statuses.emplace_back();
    status.name = name;
    status.has_resources = true;
    status.resource_requests = testing::resources({{"cpu", cpu}});
  }
  objects_.put(resized.build());
  snapshot_.features = kubeapi::schedulerFeatures(36);
  EXPECT_EQ(run().front().text, "the pods on n1 request 4 cpu, and it has 3");
  snapshot_.features = kubeapi::schedulerFeatures(37);
  EXPECT_FALSE(anyWrong(run()));
}

TEST_F(CheckTest, ReportsWhetherSeveralSchedulersOvercommitNodes) {
  objects_.put(makeNode("n1").cpu("4").build());
  objects_.put(makePod("a").cpu("3").node("n1").build());
  objects_.put(makePod("b").scheduler("default-scheduler").cpu("1").node("n1").build());
  EXPECT_THAT(run(), ::testing::Contains(::testing::Field(
                         &CheckFinding::text,
                         "1 node has pods of several schedulers (default-scheduler, "
                         "stowage-scheduler): n1")));
  EXPECT_FALSE(anyWrong(run()));
  objects_.put(makePod("c").scheduler("default-scheduler").cpu("1").node("n1").build());
  EXPECT_EQ(run().front().text, "the pods on n1 request 5 cpu, and it has 4");
}

TEST_F(CheckTest, SystemPodsDoNotMakeANodeShared) {
  objects_.put(makeNode("n1").build());
  objects_.put(makePod("web").node("n1").build());
  objects_.put(makePod("dns").ns("kube-system").scheduler("default-scheduler").node("n1").build());
  EXPECT_THAT(checkText(run()), ::testing::Not(HasSubstr("several schedulers")));
}

TEST_F(CheckTest, ReportsNodesOnWhichSeveralSchedulersAllocateDevices) {
  const auto claiming = [](testing::PodBuilder pod) {
    pod.edit().spec.has_resource_claims = true;
    return pod.scheduler(pod.edit().meta.name.str()).build();
  };
  for (const char* name : {"n1", "n2"}) objects_.put(makeNode(name).build());
  objects_.put(claiming(makePod("a").node("n1")));
  objects_.put(claiming(makePod("monitor").node("n1").owner("DaemonSet", "monitor")));
  objects_.put(makePod("plain").node("n1").build());
  for (const char* name : {"b", "c"}) objects_.put(claiming(makePod(name).node("n2")));
  EXPECT_THAT(textsOf(run()),
              ::testing::Contains("note: pods of several schedulers have resource claims on n2"));
}

TEST_F(CheckTest, GpusFromAResourceClaimDoNotCountAgainstTheNodesAllocatable) {
  objects_.put(makeNode("n1").allocatable("nvidia.com/gpu", "0").build());
  testing::PodBuilder pod = makePod("a").request("nvidia.com/gpu", "1").node("n1");
  objects_.put(pod.build());
  EXPECT_TRUE(anyWrong(run()));
  pod.edit().status.extended_resource_claim = "a-gpu";
  objects_.put(pod.build());
  EXPECT_FALSE(anyWrong(run()));
}

// On EKS, the pod limit of a node is set by its IP addresses, which can run out before its CPU.
TEST_F(CheckTest, ReportsNodesThatReachThePodLimitBeforeRunningOutOfCpu) {
  objects_.put(makeNode("n1").cpu("4").pods("4").build());
  for (const char* name : {"a", "b", "c", "d"})
    objects_.put(makePod(name).cpu("100m").node("n1").build());
  const auto noted = ::testing::Contains(
      "note: 1 node will reach the pod limit before running out of cpu or memory: n1");
  EXPECT_THAT(textsOf(run()), noted);
  objects_.put(makeNode("n1").cpu("4").pods("7").build());
  EXPECT_THAT(textsOf(run()), noted) << "long before the node is full";
  objects_.put(makeNode("n1").cpu("1").pods("7").build());
  EXPECT_THAT(textsOf(run()), ::testing::Not(noted));
}

TEST_F(CheckTest, FailsIfNoNodeIsLeftForNewPods) {
  const auto texts = [this] { return textsOf(checkObjects(snapshot_)); };
  using ::testing::ElementsAre;
  objects_.put(makeNode("n1").notReady().build());
  auto lost = makeNode("n2");
  lost.edit().conditions.front().status = "Unknown";
  objects_.put(lost.build());
  EXPECT_THAT(
      texts(),
      ElementsAre("wrong: 2 of 2 nodes are not ready, and no node is left for new pods: n1, n2"));
  objects_.put(makeNode("control").taint("node-role.kubernetes.io/control-plane", "").build());
  EXPECT_TRUE(anyWrong(run()));
  objects_.put(makeNode("n2").build());
  EXPECT_THAT(texts(), ElementsAre("note: 1 of 3 nodes is not ready: n1"));
  objects_.put(makeNode("n1").unschedulable().build());
  EXPECT_THAT(texts(), ElementsAre(HasSubstr("good: nothing is wrong")));
  objects_.put(makeNode("n2").unschedulable().build());
  EXPECT_THAT(texts(), ElementsAre(HasSubstr("wrong: 2 of 3 nodes are cordoned")));
}

TEST_F(CheckTest, ANodeWithoutConditionsCountsAsReady) {
  auto node = makeNode("n1");
  node.edit().conditions.clear();
  objects_.put(node.build());
  EXPECT_EQ(checkObjects(snapshot_).front().severity, Severity::kGood);
}

TEST_F(CheckTest, AdvisesNoHigherPodLimitIfMemoryRunsOutFirst) {
  for (const char* name : {"a", "b", "c", "d"})
    objects_.put(makePod(name).cpu("100m").memory("1Gi").node("n1").build());
  objects_.put(makeNode("n1").cpu("4").memory("32Gi").pods("7").build());
  EXPECT_THAT(checkText(run()), HasSubstr("maxPods"));
  objects_.put(makeNode("n1").cpu("4").memory("5Gi").pods("7").build());
  EXPECT_THAT(checkText(run()), ::testing::Not(HasSubstr("maxPods")));
}

}  // namespace

}  // namespace stowage::check
