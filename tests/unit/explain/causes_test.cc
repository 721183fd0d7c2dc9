// Tests that the advice of `explain` addresses the root cause of a pending pod.
#include "unit/explain/explain_harness.h"

namespace stowage::testing {
namespace {

using explain::Explanation;
using ::testing::AllOf;
using ::testing::Contains;
using ::testing::Each;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::StartsWith;

class Causes : public ExplainTest {
 protected:
  static constexpr const char* kHost = "kubernetes.io/hostname";

  static NodeBuilder worker(std::string_view name) {
    return makeNode(name).cpu("4").memory("16Gi");
  }
  // Returns a pod of a Deployment. Pods of a higher `revision` have a later creation time.
  static PodBuilder web(std::string_view name, int revision, const std::string& app = "web") {
    const std::string hash = "v" + std::to_string(revision);
    return makePod(name)
        .owner("ReplicaSet", app + "-" + hash)
        .label("app", "web")
        .label("pod-template-hash", hash)
        .created(base::WallTime(std::chrono::hours(revision)));
  }
  static PodBuilder agent(std::string_view name) {
    return makePod(name).owner("DaemonSet", "agent").requireNodeName("n1");
  }
  void addLocalVolume(const char* key, const char* node) {
    add(makeClaim("data-db-0").cls("local").boundTo("pv"));
    add(makeVolume("pv")
            .cls("local")
            .usableFrom(key, {node})
            .claimedBy("default", "data-db-0", "uid-data-db-0"));
    add(makePod("db-0").owner("StatefulSet", "db").cpu("1").claim("data-db-0"));
  }
};

TEST_F(Causes, ProposesMovingAnotherPodIfADaemonSetPodsNodeIsFull) {
  add(worker("n1").pods("2"));
  add(worker("n2"));
  add(makePod("bare").node("n1"));
  add(web("web", 1).priority(1).node("n1"));
  add(agent("agent"));
  const Explanation found = explainPod("agent");
  EXPECT_THAT(textsOf(found),
              ElementsAre(AllOf(StartsWith("move pod default/web away"), HasSubstr("fits on n2")),
                          AllOf(HasSubstr("system-node-critical"),
                                HasSubstr("evicts default/bare (no controller replaces it)"))));
  EXPECT_THAT(found.notes, Contains(HasSubstr("can run only on n1")));
  EXPECT_EQ(found.proposals.at(0).steps.at(0).command,
            "kubectl cordon n1 && kubectl delete pod web -n default");
  EXPECT_THAT(found.proposals.at(0).steps.at(1).command, HasSubstr("kubectl uncordon n1"));
  // If the node was already cordoned, the proposal must not uncordon it.
  add(worker("n1").pods("2").unschedulable());
  add(agent("agent").tolerateKey("node.kubernetes.io/unschedulable"));
  EXPECT_THAT(textsOf(explainPod("agent")).at(0),
              AllOf(StartsWith("move pod"), Not(HasSubstr("cordon"))));
}

TEST_F(Causes, ProposesMovingOtherPodsOffTheNodeOfALocalVolume) {
  add(worker("n1"));
  add(worker("n2"));
  addLocalVolume(kHost, "n1");
  add(makePod("cache-0").owner("StatefulSet", "cache").cpu("3").node("n1"));
  for (const char* name : {"a", "b", "c", "d"}) add(web(name, 1).cpu("250m").node("n1"));
  EXPECT_THAT(textsOf(explainPod("db-0")),
              Contains(HasSubstr("workload of default/cache-0 is down")));
  add(web("e", 1).node("n2"));
  const Explanation found = explainPod("db-0");
  EXPECT_EQ(found.proposals.at(0).steps.at(0).command,
            "kubectl cordon n1 && kubectl delete pod a b c d -n default");
  EXPECT_EQ(found.proposals.at(0).steps.at(1).command, "kubectl uncordon n1");
}

TEST_F(Causes, NamesABlockingPodWithoutAControllerButProposesNoMove) {
  add(worker("n1"));
  add(worker("n2"));
  addLocalVolume(kHost, "n1");
  add(makePod("bare").cpu("4").node("n1"));
  const Explanation found = explainPod("db-0");
  EXPECT_THAT(found.notes, Contains(AllOf(HasSubstr("only on n1"), HasSubstr("default/bare"))));
  EXPECT_THAT(textsOf(found), Each(Not(StartsWith("move"))));
}

TEST_F(Causes, ProposesNoMoveThatLosesDataFitsNowhereOrViolatesABudget) {
  const auto proposals = [&] { return textsOf(explainPod("agent")); };
  const auto only_priority = ElementsAre(HasSubstr("priority class"));
  add(worker("n1"));
  add(agent("agent").cpu("1"));
  add(web("web", 1).cpu("4").node("n1"));
  EXPECT_THAT(proposals(), only_priority);
  add(worker("n2"));
  EXPECT_THAT(proposals(), Contains(StartsWith("move pod")));
  PodBuilder with_data = web("web", 1).cpu("4").node("n1");
  with_data.edit().spec.local_volumes = {{"cache"}};
  add(with_data);
  EXPECT_THAT(proposals(), ElementsAre(HasSubstr("it loses its local data")));
  add(web("web", 1).cpu("4").node("n1"));
  auto budget = std::make_shared<kubeapi::PodDisruptionBudget>();
  budget->meta.ns = "default";
  budget->meta.name = budget->meta.uid = "web";
  budget->selector = selector("app=web");
  objects_.put(std::shared_ptr<const kubeapi::PodDisruptionBudget>(budget));
  EXPECT_THAT(proposals(), ElementsAre(HasSubstr("against a PodDisruptionBudget")));
}

TEST_F(Causes, ARolloutWaitsForItsOwnOldPods) {
  using Rule = PodBuilder (*)(PodBuilder);
  for (const Rule rule : std::initializer_list<Rule>{
           [](PodBuilder pod) { return pod.hostPort(80); },
           [](PodBuilder pod) { return pod.antiAffinity("app=web", kHost); },
           [](PodBuilder pod) { return pod.cpu("3"); }}) {
    for (const char* name : {"n1", "n2"}) {
      add(worker(name));
      add(rule(web(std::string("on-") + name, 2)).node(name));
    }
    add(rule(web("next", 3)));
    const Explanation found = explainPod("next");
    EXPECT_THAT(found.sentence, HasSubstr("waits for old pods of its own Deployment web"));
    EXPECT_THAT(textsOf(found), Each(Not(HasSubstr("remove pod"))));
    EXPECT_THAT(textsOf(found).at(0), HasSubstr("1 of its 2 pods"));
    EXPECT_EQ(found.proposals.at(0).steps.at(0).command,
              "kubectl patch deployment/web -n default -p "
              R"('{"spec":{"strategy":{"rollingUpdate":{"maxUnavailable":1}}}}')");
    // The rollout is not the cause if the blocking pods belong to the same revision, a newer one,
    // or another Deployment.
    for (const PodBuilder& pod : {web("next", 2), web("next", 1), web("next", 3, "shop")}) {
      add(rule(pod));
      EXPECT_THAT(explainPod("next").sentence, Not(HasSubstr("rollout")));
    }
  }
}

TEST_F(Causes, ARolloutIsNotBlamedIfItsOldPodsDoNotBlockTheNewOne) {
  add(worker("n1"));
  add(web("old", 1).node("n1"));
  add(makePod("other").hostPort(80).node("n1"));
  add(web("next", 2).hostPort(80));
  EXPECT_THAT(explainPod("next").sentence, Not(HasSubstr("rollout")));
}

TEST_F(Causes, TheProposedMaxUnavailableSufficesWhicheverOldPodsStop) {
  add(worker("n1"));
  add(worker("n2"));
  add(makePod("other").cpu("4").node("n2"));
  for (const char* name : {"a", "b"}) add(web(name, 1).cpu("2").node("n1"));
  add(web("c", 1).node("n2"));
  add(web("next", 2).cpu("2"));
  EXPECT_THAT(textsOf(explainPod("next")).at(0),
              StartsWith("raise maxUnavailable of Deployment web to 2"));
  for (const char* name : {"a", "b"}) add(web(name, 1).node("n1"));
  add(web("next", 2).cpu("1").spread(1, kHost, "app=web"));
  const Explanation found = explainPod("next");
  EXPECT_THAT(found.sentence, HasSubstr("rollout"));
  EXPECT_THAT(textsOf(found).at(0), HasSubstr("matchLabelKeys"));
  EXPECT_THAT(textsOf(found), Contains(StartsWith("raise maxUnavailable of Deployment web to 3")));
}

TEST_F(Causes, TheAdviceForASingleReplicaWarnsOfTheOutage) {
  add(worker("n1"));
  add(makeClaim("data").modes({"ReadWriteOncePod"}).boundTo("pv"));
  add(makeVolume("pv").modes({"ReadWriteOncePod"}).claimedBy("default", "data", "uid-data"));
  add(web("old", 1).claim("data").node("n1"));
  add(web("next", 2).claim("data"));
  EXPECT_THAT(textsOf(explainPod("next")), ElementsAre(HasSubstr("the Deployment is then down")));
  add(web("old", 1).claim("data").node("n1").terminating());
  EXPECT_THAT(textsOf(explainPod("next")), ElementsAre(StartsWith("wait until")));
  add(web("old", 1).cpu("4").node("n1"));
  add(web("next", 2).cpu("4"));
  EXPECT_THAT(textsOf(explainPod("next")),
              ElementsAre(StartsWith("add a node"), HasSubstr("the Deployment is then down")));
}

TEST_F(Causes, ADaemonSetThatSurgesWaitsForItsOldPod) {
  add(worker("n1"));
  add(agent("old").label("controller-revision-hash", "v1").hostPort(80).node("n1"));
  add(agent("next").label("controller-revision-hash", "v2").hostPort(80));
  EXPECT_THAT(textsOf(explainPod("next")).at(0), StartsWith("set maxSurge to 0"));
}

TEST_F(Causes, SuspectsTheDevicePluginIfANodeHasUnadvertisedDevices) {
  const std::vector<std::pair<NodeBuilder, const char*>> cases = {
      {worker("g1").allocatable("nvidia.com/gpu", "0"), "nvidia.com/gpu"},
      {worker("g1").allocatable("example.test/fpga", "0"), "example.test/fpga"},
      {worker("g1").label("nvidia.com/gpu.present", "true"), "nvidia.com/gpu"},
      {worker("g1").label("cloud.google.com/gke-accelerator", "nvidia-l4"), "nvidia.com/gpu"},
      {worker("g1").label("feature.node.kubernetes.io/pci-0300_1002.present", "true"),
       "amd.com/gpu"}};
  add(worker("n1"));
  for (const auto& [node, resource] : cases) {
    add(node);
    add(makePod("train").request(resource, "1"));
    const Explanation found = explainPod("train");
    EXPECT_THAT(found.sentence, AllOf(HasSubstr("g1 should have"), HasSubstr("device plugin")));
    EXPECT_THAT(textsOf(found),
                ElementsAre(StartsWith("start or repair the device plugin on node g1")));
  }
}

TEST_F(Causes, SuspectsTheDevicePluginIfANodeHasAGpuTaint) {
  NodeBuilder node = worker("g1");
  node.edit().taints.push_back({"nvidia.com/gpu", {}, kubeapi::TaintEffect::kNoSchedule});
  add(node);
  add(makePod("train").request("nvidia.com/gpu", "1").tolerateKey("nvidia.com/gpu"));
  EXPECT_THAT(textsOf(explainPod("train")).at(0), StartsWith("start or repair the device plugin"));
}

TEST_F(Causes, LoweringADaemonSetsRequestIsProposedLast) {
  add(worker("n1").cpu("4"));
  add(makePod("bare").cpu("3").node("n1"));
  add(agent("agent").cpu("1500m"));
  EXPECT_THAT(textsOf(explainPod("agent")),
              ElementsAre(HasSubstr("system-node-critical"), StartsWith("lower the cpu request")));
}

TEST_F(Causes, ProposesANewNodeIfNoNodeHasTheDevice) {
  add(makePod("train").request("nvidia.com/gpu", "1"));
  for (const NodeBuilder& node : {worker("g1").label("nvidia.com/gpu.present", "false"),
                                  worker("g1").label("amd.com/gpu.family", "AI"),
                                  worker("g1")
                                      .allocatable("nvidia.com/gpu", "0")
                                      .allocatable("nvidia.com/mig-1g.5gb", "7")}) {
    add(node);
    EXPECT_THAT(textsOf(explainPod("train")), ElementsAre(StartsWith("add a node")));
  }
}

TEST_F(Causes, ProposesANewNodeBeforeUsingReservedNodes) {
  add(worker("n1"));
  add(makePod("other").cpu("4").node("n1"));
  add(makePod("web").cpu("1"));
  for (const char* key : {"CriticalAddonsOnly", "nvidia.com/gpu", "dedicated"}) {
    add(worker("reserved").label("pool", "x").allocatable("nvidia.com/gpu", "1").taint(key, "x"));
    const std::vector<std::string> texts = textsOf(explainPod("web"));
    EXPECT_THAT(texts.at(0), StartsWith("add a node like n1"));
    EXPECT_THAT(texts.at(1), HasSubstr("reserved for other pods"));
  }
  // These pods need the reserved node's GPU or label, so the toleration is proposed first.
  for (const PodBuilder& pod :
       {makePod("web").request("nvidia.com/gpu", "1"), makePod("web").nodeSelector("pool", "x")}) {
    add(pod);
    EXPECT_EQ(textsOf(explainPod("web")).at(0), "add a toleration for dedicated=x:NoSchedule");
  }
}

TEST_F(Causes, ProposesDeletingTheClaimIfTheNodeOfALocalVolumeIsGone) {
  add(worker("n1"));
  add(makeClass("local").waits());
  for (const char* key : {kHost, "topology.topolvm.io/node"}) {
    addLocalVolume(key, "n9");
    const Explanation found = explainPod("db-0");
    EXPECT_EQ(found.sentence,
              "default/db-0 needs the local volume pv of claim data-db-0, and its node n9 is gone");
    ASSERT_THAT(textsOf(found), ElementsAre(AllOf(HasSubstr("All its data is lost"),
                                                  Not(HasSubstr("provide a volume")))));
    EXPECT_EQ(found.proposals[0].steps.at(0).command, "kubectl delete pvc data-db-0 -n default");
    EXPECT_THAT(found.proposals[0].steps.at(1).command, StartsWith("kubectl delete pod db-0"));
    EXPECT_FALSE(found.autoscaler->helps);
  }
  add(makeClass("local").waits().noProvisioner());
  EXPECT_THAT(textsOf(explainPod("db-0")), ElementsAre(HasSubstr("provide a volume")));
}

TEST_F(Causes, ProposesNothingIfTheVolumesNodeMayJustBeUnread) {
  add(worker("n1"));
  add(makePod("other").node("n9"));
  addLocalVolume(kHost, "n9");
  const Explanation found = explainPod("db-0");
  EXPECT_THAT(found.sentence, HasSubstr("is gone or was not read"));
  EXPECT_THAT(found.proposals, IsEmpty());
}

TEST_F(Causes, NeverProposesDeletingAVolumeThatCanStillBeUsed) {
  add(worker("n1").zone("a").label("topology.topolvm.io/node", "n1"));
  addLocalVolume("topology.kubernetes.io/zone", "b");
  EXPECT_THAT(textsOf(explainPod("db-0")), ElementsAre(StartsWith("add a node")));
  add(makePod("other").cpu("3500m").node("n1"));
  addLocalVolume("topology.topolvm.io/node", "n1");
  EXPECT_THAT(textsOf(explainPod("db-0")), ElementsAre(StartsWith("lower the cpu request")));
}

TEST_F(Causes, NoFreeCapacityIsListedIfTaintsAndSelectorsExcludeAllNodes) {
  add(worker("n1").taint("dedicated", "db"));
  add(worker("n2").label("disk", "hdd"));
  add(makePod("web").cpu("1").nodeSelector("disk", "ssd"));
  EXPECT_THAT(explainPod("web").free_capacity, IsEmpty());
}

TEST_F(Causes, NoNodeIsProposedWhileNoneHasFinishedStarting) {
  add(makePod("p").cpu("1"));
  for (const auto& [taint, component] :
       {std::pair("node.cloudprovider.kubernetes.io/uninitialized", "cloud controller"),
        std::pair("node.cilium.io/agent-not-ready", "network plugin"),
        std::pair("node.kubernetes.io/not-ready", "network plugin")}) {
    for (const char* name : {"n1", "n2"}) add(worker(name).taint(taint, ""));
    const Explanation found = explainPod("p");
    EXPECT_THAT(found.sentence, HasSubstr(component));
    EXPECT_THAT(textsOf(found), Each(Not(HasSubstr("add a node"))));
    EXPECT_FALSE(found.autoscaler->helps);
  }
  add(worker("started"));
  add(makePod("large").cpu("4").node("started"));
  EXPECT_TRUE(explainPod("p").autoscaler->helps);
}

TEST_F(Causes, APodDoesNotFitIfItsVolumeIsNeverProvisioned) {
  add(worker("n1"));
  add(makeClass("gp2").waits().provisioner("kubernetes.io/aws-ebs"));
  add(makeClaim("data").cls("gp2"));
  add(makePod("new").claim("data"));
  add(makePod("tried").claim("data").condition(
      "PodScheduled", "False", "SchedulerError",
      "running PreBind plugin \"VolumeBinding\": binding volumes: context deadline exceeded"));
  EXPECT_EQ(explainPod("new").outcome, explain::Outcome::kFits);
  EXPECT_EQ(explainPod("tried").outcome, explain::Outcome::kFitsNowhere);
  EXPECT_THAT(explainPod("tried").sentence, HasSubstr("ebs.csi.aws.com of StorageClass gp2"));
  add(makeCsiNode("n1"));
  EXPECT_THAT(explainPod("new").sentence, HasSubstr("not installed on any node"));
  add(makeCsiNode("n1").driver("ebs.csi.aws.com"));
  EXPECT_EQ(explainPod("new").outcome, explain::Outcome::kFits);
}

TEST_F(Causes, AMisspeltOrMissingStorageClassIsNamed) {
  add(worker("n1"));
  add(makeClass("standard"));
  add(makePod("p").claim("data"));
  add(makeClaim("data").cls("standart"));
  EXPECT_THAT(explainPod("p").sentence,
              HasSubstr("standart, which does not exist (did you mean standard?)"));
  add(makeClaim("data"));
  EXPECT_THAT(explainPod("p").sentence, HasSubstr("no default StorageClass"));
}

TEST_F(Causes, NamesThePodOnAFullNodeThatAffinityRequires) {
  for (const char* name : {"n1", "n2"}) add(makeNode(name).cpu("4"));
  add(makePod("service").cpu("3").node("n1"));
  add(makePod("agent").label("run", "1").node("n1"));
  add(makePod("task").cpu("2").affinity("run=1", "kubernetes.io/hostname"));
  const explain::Explanation found = explainPod("task");
  EXPECT_THAT(found.sentence, HasSubstr("must follow default/agent onto n1"));
  EXPECT_THAT(found.notes, ::testing::Contains(HasSubstr("stowage.dev/leave-capacity")));
  EXPECT_FALSE(found.autoscaler->helps);
}

}  // namespace
}  // namespace stowage::testing
