// Each test takes a question that users have asked about pending pods in public issue trackers, and
// checks that `explain` answers it.
#include <nlohmann/json.hpp>

#include "explain/explanation_json.h"
#include "simulation/policies.h"
#include "unit/explain/explain_harness.h"

namespace stowage::testing {
namespace {

using explain::Explanation;
using explain::Outcome;
using ::testing::AllOf;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;

using Questions = ExplainTest;

NodeBuilder node(std::string_view name, std::string_view cpu = "4") {
  return makeNode(name).cpu(cpu).memory("16Gi").zone("a");
}

// Requests decide whether a pod fits, so it can be pending while `kubectl top` shows an idle node.
TEST_F(Questions, WhyInsufficientCpuWhenTheNodeIsIdle) {
  add(node("n1"));
  add(makePod("other").cpu("3500m").node("n1"));
  add(makePod("web").cpu("1"));
  const Explanation found = explainPod("web");
  EXPECT_EQ(found.outcome, Outcome::kFitsNowhere);
  EXPECT_EQ(found.sentence, "default/web asks for 1 cpu, and at most 500m is free on a node (n1)");
  EXPECT_THAT(found.notes, Contains(HasSubstr("what pods request, not what they use")));
  ASSERT_THAT(found.groups, SizeIs(1));
  EXPECT_EQ(found.groups[0].nearest[0].detail, "500m of 4 cpu free");
  EXPECT_EQ(textsOf(found).front(), "lower the cpu request of container main from 1 to 500m");
}

// The pod requests two GPUs. Three are free in total, but each node has only one of them.
TEST_F(Questions, WhyAPodIsPendingIfEnoughResourcesAreFreeInTotal) {
  for (const char* name : {"g1", "g2", "g3"}) {
    add(node(name).allocatable("nvidia.com/gpu", "2"));
    add(makePod(std::string("on-") + name).request("nvidia.com/gpu", "1").node(name));
  }
  add(makePod("train").request("nvidia.com/gpu", "2"));
  const Explanation found = explainPod("train");
  EXPECT_EQ(found.sentence,
            "default/train asks for 2 nvidia.com/gpu: 3 are free in sum, but at most 1 on one node "
            "(g1)");
  ASSERT_THAT(found.free_capacity, SizeIs(1));
  EXPECT_EQ(found.free_capacity[0].sum, 3);
  EXPECT_EQ(found.free_capacity[0].largest, 1);
  EXPECT_TRUE(found.autoscaler->helps) << found.autoscaler->text;
}

TEST_F(Questions, WhyAPodIsPendingIfNoNodeOffersTheResource) {
  add(node("n1"));
  add(makePod("train").request("nvidia.com/gpu", "1"));
  const Explanation found = explainPod("train");
  EXPECT_EQ(found.sentence, "default/train asks for 1 nvidia.com/gpu, and no node offers any");
  EXPECT_FALSE(found.autoscaler->helps);
  EXPECT_EQ(found.autoscaler->text, "it fits on none of the cluster's node types");
  EXPECT_THAT(textsOf(found), ElementsAre(HasSubstr("add a node like n1")));
}

// The explanation has a machine-readable list of the nodes and the filter that rejected each.
TEST_F(Questions, WhichFilterRejectedEachNode) {
  add(node("small", "1"));
  add(node("tainted").taint("dedicated", "db"));
  add(node("closed").unschedulable());
  add(makePod("web").cpu("2"));
  const Explanation found = explainPod("web");
  ASSERT_THAT(found.nodes, SizeIs(3));
  EXPECT_EQ(found.nodes[0].plugin, "NodeResourcesFit");
  EXPECT_EQ(found.nodes[1].plugin, "TaintToleration");
  EXPECT_EQ(found.nodes[2].plugin, "NodeUnschedulable");
  EXPECT_EQ(found.nodes[2].plugin_id, scheduling::pluginId("NodeUnschedulable"));
  EXPECT_EQ(found.nodes[2].code, scheduling::ReasonCode::kCordoned);
  EXPECT_EQ(found.sentence,
            "none of 3 nodes takes default/web: 1 has too little cpu free, 1 is cordoned, 1 has "
            "taints that it does not tolerate");
  EXPECT_THAT(
      textsOf(found),
      ElementsAre("lower the cpu request of container main from 2 to 1",
                  "add a node like closed (4 cpu, 16Gi memory)",
                  "add a toleration for dedicated=db:NoSchedule, which uses capacity that is "
                  "reserved for other pods",
                  "uncordon node closed",
                  "remove the taint dedicated=db:NoSchedule from node tainted"));
}

TEST_F(Questions, WhichVolumeInWhichZoneCausesTheConflict) {
  add(node("n1").zone("a"));
  add(node("n2").zone("b"));
  add(makePod("full").cpu("4").node("n2"));
  add(makeClaim("data").cls("fast").boundTo("pv-7"));
  add(makeVolume("pv-7")
          .cls("fast")
          .usableFrom("topology.kubernetes.io/zone", {"b"})
          .claimedBy("default", "data", "uid-data"));
  add(makePod("db").cpu("1").claim("data"));
  const Explanation found = explainPod("db");
  const auto conflict = std::find_if(found.groups.begin(), found.groups.end(),
                                     [](const auto& g) { return g.plugin == "VolumeBinding"; });
  ASSERT_NE(conflict, found.groups.end());
  EXPECT_EQ(conflict->nearest[0].detail,
            "claim data: volume pv-7 is in topology.kubernetes.io/zone=b");
  EXPECT_THAT(found.sentence, HasSubstr("1 cannot use its volume"));
  // A new node helps only in the volume's zone.
  EXPECT_THAT(textsOf(found), ElementsAre(HasSubstr("add a node like n2")));
}

PodBuilder replica(std::string_view name, std::string_view revision) {
  return makePod(name).label("app", "web").label("pod-template-hash", revision).cpu("100m");
}

// The rollout hangs because the spread constraint counts pods of the old revision.
TEST_F(Questions, WhyARolloutHangsOnSpreadConstraints) {
  add(node("n1").zone("a"));
  add(node("n2").zone("b"));
  add(makePod("full").cpu("4").node("n2"));
  add(replica("old-1", "v1").node("n1"));
  add(replica("new", "v2").spread(1, "topology.kubernetes.io/zone", "app=web"));
  const Explanation found = explainPod("new");
  EXPECT_THAT(
      found.groups,
      Contains(::testing::Field(
          &explain::ReasonGroup::nearest,
          ElementsAre(::testing::Field(&explain::NearMiss::detail,
                                       "a has 1 such pod, 1 of them of another revision; b has 0; "
                                       "maxSkew is 1")))));
  EXPECT_THAT(textsOf(found).front(), HasSubstr("matchLabelKeys: [pod-template-hash]"));
}

// The constraint's minDomains requires more zones than the cluster has.
TEST_F(Questions, WhyEvenlySpreadPodsViolateMinDomains) {
  add(node("n1").zone("a"));
  add(node("n2").zone("b"));
  add(replica("web-1", "v1").node("n1"));
  add(replica("web-2", "v1").node("n2"));
  PodBuilder third = replica("web-3", "v1").spread(1, "topology.kubernetes.io/zone", "app=web");
  third.edit().spec.spread.front().min_domains = 3;
  add(third);
  const Explanation found = explainPod("web-3");
  EXPECT_THAT(found.groups.at(0).nearest.at(0).detail, HasSubstr("minDomains (3)"));
  EXPECT_THAT(textsOf(found), Contains(HasSubstr("remove minDomains")));
  EXPECT_TRUE(found.autoscaler->helps) << found.autoscaler->text;
}

TEST_F(Questions, WhichTopologyKeyWasMeantIfItIsMisspelt) {
  add(node("n1").label("kubernetes.io/hostname", "n1"));
  add(replica("web", "v1").spread(1, "kubernetes/hostname", "app=web"));
  EXPECT_THAT(textsOf(explainPod("web")).front(),
              HasSubstr("kubernetes/hostname to kubernetes.io/hostname"));
}

// By default, a zone counts as a topology domain even if all its nodes are tainted.
TEST_F(Questions, WhyTaintedNodesCountInTheSpread) {
  add(node("n1").zone("a"));
  add(node("control-plane").zone("b").taint("node-role.kubernetes.io/control-plane", ""));
  add(replica("web-1", "v1").node("n1"));
  add(replica("web-2", "v1").spread(1, "topology.kubernetes.io/zone", "app=web"));
  const Explanation found = explainPod("web-2");
  EXPECT_THAT(textsOf(found).front(), HasSubstr("set nodeTaintsPolicy: Honor"));
  EXPECT_EQ(found.proposals.front().node, "n1");
  EXPECT_THAT(found.groups,
              Contains(::testing::Field(
                  &explain::ReasonGroup::nearest,
                  Contains(::testing::Field(&explain::NearMiss::detail,
                                            HasSubstr("b has 0, but only nodes with taints"))))));
}

// The scheduler's name is misspelt, so the pod stays pending without any event.
TEST_F(Questions, WhetherASchedulerOfThatNameRuns) {
  add(node("n1"));
  add(makePod("placed").node("n1"));
  add(makePod("web").scheduler("stowage-schedular"));
  const Explanation found = explainPod("web");
  EXPECT_EQ(found.outcome, Outcome::kNoScheduler);
  EXPECT_EQ(found.sentence,
            "default/web names the scheduler stowage-schedular, and no scheduler of that name has "
            "ever reported about a pod; did you mean stowage-scheduler?");
}

TEST_F(Questions, WhetherASchedulerThatHasPlacedPodsStillRuns) {
  const base::WallTime created(std::chrono::hours(1));
  add(node("n1"));
  add(makePod("placed").node("n1"));
  add(makePod("web").created(created));
  EXPECT_EQ(explainPod("web", {{}, {}, created + std::chrono::minutes(1)}).outcome, Outcome::kFits);
  const Explanation found = explainPod("web", {{}, {}, created + std::chrono::minutes(6)});
  EXPECT_EQ(found.outcome, Outcome::kNoScheduler);
  EXPECT_THAT(found.sentence, HasSubstr("has not reported about it for more than 5 minutes"));
}

// A new node would be too small once its DaemonSet pod runs. The autoscaler also ignores pods with
// a very low priority.
TEST_F(Questions, WhyTheAutoscalerAddsNoNode) {
  add(node("n1", "4"));
  add(makePod("agent").cpu("500m").owner("DaemonSet", "agent").node("n1"));
  add(makePod("web").cpu("4"));
  const Explanation found = explainPod("web");
  EXPECT_FALSE(found.autoscaler->helps);
  EXPECT_THAT(found.autoscaler->text,
              AllOf(HasSubstr("a new node like n1"), HasSubstr("Insufficient cpu")));
  add(makePod("low").cpu("3500m").priority(-11));
  add(makePod("full").cpu("3").node("n1"));
  EXPECT_THAT(explainPod("low").autoscaler->text, HasSubstr("priority below -10"));
}

// A pending pod needs no new node if it can preempt another pod, or if it fits on an existing node.
TEST_F(Questions, WhetherANewNodeIsNeeded) {
  add(node("n1"));
  add(makePod("batch").cpu("4").node("n1"));
  add(makePod("urgent").cpu("1").priority(10));
  const Explanation found = explainPod("urgent");
  EXPECT_EQ(found.outcome, Outcome::kPreempts);
  EXPECT_EQ(found.sentence,
            "default/urgent waits for capacity: evicting default/batch makes room on n1");
  add(node("n2"));
  const Explanation fits = explainPod("urgent");
  EXPECT_EQ(fits.outcome, Outcome::kFits);
  EXPECT_EQ(fits.node, "n2");
  EXPECT_THAT(fits.proposals, IsEmpty());
}

// The explanation of a preempted pod names the preemptor, and the alternative victims.
TEST_F(Questions, WhoEvictedMyPodAndForWhom) {
  add(node("n1"));
  add(node("n2"));
  add(makePod("victim").cpu("4").priority(1).node("n1").terminating().condition(
      "DisruptionTarget", "True", "PreemptionByScheduler",
      "stowage-scheduler: preempting to accommodate a higher priority pod"));
  add(makePod("other").cpu("4").priority(5).node("n2"));
  add(makePod("urgent").cpu("1").priority(10).nominated("n1"));
  const Explanation found = explainPod("victim");
  EXPECT_EQ(found.sentence,
            "default/victim (priority 1) is evicted from n1 to make room for default/urgent "
            "(priority 10)");
  EXPECT_THAT(found.notes, ElementsAre(HasSubstr("Evictions on n2 (default/other) would have")));
}

TEST_F(Questions, WhyAllNewPodsGoToOneNode) {
  add(node("n1"));
  add(node("n2"));
  add(makePod("first").cpu("1").node("n2"));
  add(makePod("second").cpu("1").node("n2"));
  EXPECT_THAT(explainPod("second").sentence,
              AllOf(HasSubstr("runs on n2, which scores highest"), HasSubstr("from Packing")));
}

TEST_F(Questions, WhichScoreMadeThisNodeWin) {
  add(node("n1"));
  add(node("n2").label("disk", "ssd"));
  add(makePod("web")
          .cpu("1")
          .preferNode(50, "disk", kubeapi::SelectorOperator::kIn, {"ssd"})
          .node("n2"));
  const Explanation found = explainPod("web");
  EXPECT_EQ(found.outcome, Outcome::kPlaced);
  EXPECT_THAT(found.sentence, AllOf(HasSubstr("default/web runs on n2, which scores highest: "),
                                    HasSubstr("mostly from NodeAffinity (+200)")));
  ASSERT_THAT(found.ranking, SizeIs(2));
  EXPECT_EQ(found.ranking[0].node, "n2");
}

// docs/reference/scores.md describes the terms of the cost.
TEST_F(Questions, WhichTermsMakeUpPackingsCostOfANode) {
  const std::string lead = "The cost of n1 for Packing (lower is better): ";
  add(node("n1"));
  add(makePod("web").cpu("1").memory("4Gi").node("n1"));
  EXPECT_THAT(explainPod("web").notes, ElementsAre(::testing::StartsWith(lead + "opening ")));
  // The fullness term of a full node is -200. The other pod fills a quarter of this node.
  add(makePod("other").cpu("1").memory("4Gi").node("n1"));
  EXPECT_THAT(explainPod("web").notes, ElementsAre(lead + "fullness -50"));
  // A pod without a controller, such as `web`, is "pinned": it prevents its node's removal. The
  // pinning term penalises placing it with an unpinned pod such as `replica`. The fullness term is
  // -100 for the half-full node, plus -59 for the two other pods on it.
  add(makePod("replica").cpu("1").memory("4Gi").owner("ReplicaSet", "shop").node("n1"));
  EXPECT_THAT(explainPod("web").notes, ElementsAre(lead + "fullness -159, pinning 325"));
}

TEST_F(Questions, WhyAPodWithANodeIsPending) {
  add(node("n1"));
  add(makePod("web").node("n1").phase("Pending"));
  const Explanation found = explainPod("web");
  EXPECT_EQ(found.outcome, Outcome::kPlaced);
  EXPECT_EQ(found.sentence,
            "default/web has a node and has not started: it waits for the kubelet of n1");
  EXPECT_THAT(found.notes, Contains(HasSubstr("kubectl describe pod web -n default")));
}

TEST_F(Questions, NominatedPodsReduceTheFreeCapacityOfANode) {
  add(node("n1"));
  add(makePod("urgent").cpu("3").priority(10).nominated("n1"));
  add(makePod("web").cpu("2"));
  EXPECT_EQ(answerAbout(objects_.find<kubeapi::Pod>("default", "web"), {{}, {"stowage-scheduler"}})
                .sentence,
            "default/web asks for 2 cpu, and at most 1 is free on a node (n1)");
}

// ignoredResources and defaultConstraints both change the explanation. This shows that `explain`
// runs the profile's real filters, and not a copy of their rules.
TEST_F(Questions, TheExplanationFollowsThePluginArgumentsOfTheProfile) {
  add(node("n1").zone("a"));
  add(node("n2").zone("b").taint("dedicated", "db"));
  add(replica("web-1", "v1").node("n1"));
  add(replica("web-2", "v1").request("example.test/seat", "1"));
  auto service = std::make_shared<kubeapi::Service>();
  service->meta.ns = "default";
  service->meta.name = service->meta.uid = "web";
  service->selector = labels({{"app", "web"}});
  objects_.put(kubeapi::ServicePtr(service));
  const char* settings = R"(  pluginConfig:
  - name: NodeResourcesFit
    args: {ignoredResources: [example.test/seat]}
  - name: PodTopologySpread
    args:
      defaultingType: List
      defaultConstraints:
      - {maxSkew: 1, topologyKey: topology.kubernetes.io/zone, whenUnsatisfiable: DoNotSchedule}
)";
  snapshot::Snapshot snapshot;
  snapshot.objects = objects_;
  snapshot.profiles = {simulation::profileOf({"own", "own", settings}, "stowage-scheduler")};
  const Explanation found =
      explain::explain(snapshot, objects_.find<kubeapi::Pod>("default", "web-2"), false);
  ASSERT_THAT(found.groups, SizeIs(2));
  EXPECT_EQ(found.groups[0].nearest[0].detail,
            "a has 1 such pod; b has 0, but only nodes with taints; maxSkew is 1");
  EXPECT_THAT(found.groups[0].nearest[0].lacks, IsEmpty());
}

TEST_F(Questions, WhatKubeSchedulerWouldDo) {
  add(node("n1"));
  add(node("n2"));
  add(makePod("placed").cpu("2").memory("8Gi").node("n1"));
  add(makePod("web").cpu("1").memory("4Gi"));
  snapshot::Snapshot snapshot;
  snapshot.objects = objects_;
  const auto pod = objects_.find<kubeapi::Pod>("default", "web");
  EXPECT_EQ(explain::explain(snapshot, pod, false).node, "n1");
  const Explanation kube = explain::explain(snapshot, pod, true);
  EXPECT_EQ(kube.node, "n2");
  EXPECT_THAT(kube.judged_by, HasSubstr("kube-scheduler's default profile"));
}

TEST_F(Questions, NoFreeResourcesAreCountedIfNoNodeWasTried) {
  add(node("n1"));
  add(makePod("db").cpu("1").claim("missing"));
  EXPECT_THAT(explainPod("db").free_capacity, IsEmpty());
  add(makePod("db").cpu("1").claim("missing").node("n1"));
  EXPECT_THAT(explainPod("db").sentence, ::testing::EndsWith("\"missing\" not found"));
}

// docs/reference/explain.md documents these fields, so they must not be renamed or removed.
TEST_F(Questions, JsonKeepsItsFields) {
  add(node("n1"));
  add(makePod("placed").cpu("3").node("n1"));
  add(makePod("web").cpu("2"));
  const auto json = nlohmann::json::parse(explain::explanationJson(explainPod("web")));
  EXPECT_EQ(json.at("outcome"), "FitsNowhere");
  for (const char* field : {"/node",
                            "/summary",
                            "/notes/0",
                            "/proposals/0/node",
                            "/proposals/0/changes/0/subject",
                            "/proposals/0/changes/0/text",
                            "/reasons/0/plugin",
                            "/reasons/0/reasons/0",
                            "/reasons/0/nodes",
                            "/reasons/0/nearest/0/detail",
                            "/reasons/0/nearest/0/lacks/0",
                            "/room/0/resource",
                            "/room/0/requested",
                            "/room/0/largestFree",
                            "/room/0/largestFreeNode",
                            "/room/0/sumFree",
                            "/preemption/helps",
                            "/autoscaler/helps",
                            "/quota/text",
                            "/scores",
                            "/nodes/0/fits",
                            "/nodes/0/plugin",
                            "/nodes/0/reasons/0"})
    EXPECT_TRUE(json.contains(nlohmann::json::json_pointer(field))) << field;
}

}  // namespace
}  // namespace stowage::testing
