// Tests what `explain` reports about pods with ResourceClaims.
#include "explain/devices.h"

#include "explain/explanation_json.h"
#include "explain/pending_pods.h"
#include "unit/explain/explain_harness.h"
#include "unit/simulation/device_cluster.h"

namespace stowage::explain {
namespace {

using ::testing::Contains;
using ::testing::HasSubstr;
using ::testing::SizeIs;

class ExplainDevicesTest : public testing::ExplainTest {
 protected:
  // Explains the pod, and checks that each proposal makes it schedulable.
  Explanation about(const Symbol& name, const std::string& without_kind = "") {
    const snapshot::Snapshot snapshot = cluster_.read(without_kind);
    objects_ = snapshot.objects;
    const auto pod = objects_.find<kubeapi::Pod>("default", name);
    Explanation found = SnapshotExplainer(snapshot, {.from_files = true}).explainPod(pod);
    for (const Proposal& proposal : found.proposals)
      EXPECT_NE(nodeAfter(pod, proposal), "") << testing::textOf(proposal);
    return found;
  }
  using Cluster = simulation::DeviceCluster;
  Cluster cluster_;
};

TEST_F(ExplainDevicesTest, CountsDevicesWithoutNamingTheClaimsOfOtherPods) {
  cluster_.node("cpu", 0).node("n1", 4).waiting("p", "count: 2");
  cluster_.add(
      "DeviceTaintRule", "r",
      "spec: {deviceSelector: {pool: n1, device: d3}, taint: {key: k, effect: NoSchedule}}");
  cluster_.ns = "secret";
  cluster_.priority = -1;
  cluster_.running("secret-a", "n1", 0).running("secret-b", "n1", 1);
  const Explanation found = about("p");
  EXPECT_THAT(found.sentence, HasSubstr("on n1, gpu asks for 2: 4 matching, 1 tainted, 2 in use"));
  EXPECT_THAT(found.preemption.value_or(HelpVerdict()).text, HasSubstr("no pod is preempted for"));
  EXPECT_THAT(testing::textsOf(found), ::testing::ElementsAre(HasSubstr("add a node like n1")));
  const std::string json = explanationJson(found);
  EXPECT_THAT(json, HasSubstr(R"("inUse": 2)"));
  EXPECT_THAT(json, ::testing::Not(HasSubstr("secret")));
  EXPECT_EQ(explanationJson(explanationFromJson(json).value()), json);
}

TEST_F(ExplainDevicesTest, SaysThatTheSchedulerAllocatesNoDevices) {
  const auto told = [&](const char* name, const char* spec, const char* message) {
    cluster_.add(
        "Pod", name,
        fmt::format("spec: {{schedulerName: stowage-scheduler, {}}}\nstatus: {{conditions: "
                    "[{{type: PodScheduled, status: 'False', message: '{}'}}]}}",
                    spec, message));
    return about(name);
  };
  cluster_.node("n1", 1).add("ResourceClaim", "shared", "spec: " + Cluster::claimSpec());
  EXPECT_EQ(told("claim", Cluster::kShared, "see scheduler.resourceClaims.enabled").outcome,
            Outcome::kNoScheduler);
  EXPECT_THAT(told("extended", Cluster::kExtended, "1 Insufficient a.io/gpu").notes,
              Contains(HasSubstr("scheduler.resourceClaims.enabled")));
}

TEST(DeviceDetail, SaysWhyAnUnusedDeviceIsNotFree) {
  scheduling::FilterFacts facts;
  facts.devices.emplace_back().counts.matching = 1;
  EXPECT_THAT(deviceDetail(facts),
              HasSubstr("1 that need a kubelet with DRAOptionalNodeOperations"));
}

TEST_F(ExplainDevicesTest, NodesWithoutAMatchingDeviceComeLast) {
  for (const char* name : {"small-1", "small-2"})
    cluster_.add("Node", name, "status: {allocatable: {cpu: 100m, memory: 1Gi, pods: 9}}");
  cluster_.node("n1", 1).running("a", "n1", 0).waiting("p");
  EXPECT_THAT(about("p").sentence,
              ::testing::ContainsRegex(": 1 cannot allocate its devices.*cpu"));
}

TEST_F(ExplainDevicesTest, SaysWhichPartOfARequestNoDeviceMatches) {
  cluster_.node("cpu", 0).waiting("two", "count: 2");
  EXPECT_THAT(about("two").notes, Contains(HasSubstr("no node has a usable device of the class")));
  cluster_.node("n1", 1, "capacity: {memory: {value: 4Gi}}");
  EXPECT_THAT(about("two").notes, ::testing::Not(Contains(HasSubstr("No device matches"))));
  cluster_.waiting("large", "capacity: {requests: {memory: 5Gi}}");
  EXPECT_THAT(about("large").notes, Contains(HasSubstr("capacity that it asks for (memory)")));
  cluster_.waiting("picky", Cluster::selecting("device.driver == 'other'"));
  EXPECT_THAT(about("picky").notes, Contains(HasSubstr("n1 has devices of the class gpu, but")));
}

TEST_F(ExplainDevicesTest, ProposesNoNewNodeIfThePodSelectsAUuidOrADaemonSetTakesTheDevice) {
  cluster_.node("n1", 2).running("a", "n1", 0).waiting("both", "count: 2");
  cluster_.waiting("pinned", Cluster::selecting("device.attributes['gpu.x'].uuid == 'n1d0'"));
  cluster_.owner = "DaemonSet";
  cluster_.running("daemon", "n1", 1);
  EXPECT_THAT(about("pinned").proposals, SizeIs(0));
  EXPECT_THAT(about("both").proposals, SizeIs(0));
}

TEST_F(ExplainDevicesTest, AGangGetsAsManyNodesAsItsDevicesNeed) {
  cluster_.labels = "stowage.dev/pod-group: g, stowage.dev/min-count: '3'";
  cluster_.node("n1", 1).waiting("a").waiting("b").waiting("c");
  EXPECT_THAT(testing::textsOf(about("a")), Contains(HasSubstr("add 2 nodes like n1")));
  cluster_.waiting("c", Cluster::selecting("isURL('a')"));
  EXPECT_THAT(about("a").sentence, ::testing::ContainsRegex("pod c of the pod group: .*isURL"));
}

TEST_F(ExplainDevicesTest, NamesAClaimThatIsAllocatedElsewhere) {
  cluster_.node("n1", 1)
      .node("n2", 1)
      .pod("p", "", Cluster::kShared)
      .allocated("shared", "n2", 0, {"other"});
  const Explanation found = about("p");
  EXPECT_EQ(found.node, "n2");
  EXPECT_EQ(found.groups.at(0).nearest.at(0).detail, "the devices of claim shared are elsewhere");
  cluster_.allocated("shared", "gone", 0, {});
  EXPECT_THAT(about("p").notes, Contains(HasSubstr("The scheduler frees them")));
}

TEST_F(ExplainDevicesTest, ShowsRefusalsAndErrorsOfSelectors) {
  cluster_.node("n1", 1).waiting("refused", Cluster::selecting("isURL('a')"));
  cluster_.waiting("failed", Cluster::selecting("device.attributes['gpu.x'].colour == 'red'"));
  EXPECT_THAT(about("refused").sentence, ::testing::ContainsRegex("cannot be scheduled: .*isURL"));
  EXPECT_THAT(about("failed").notes, Contains(HasSubstr("no such key: colour")));
}

TEST_F(ExplainDevicesTest, DistinguishesMissingObjectsFromUnreadOnes) {
  cluster_.node("n1", 1).pod("p", "", Cluster::kShared).waiting("q");
  EXPECT_THAT(about("p").sentence, HasSubstr("could not find ResourceClaim"));
  for (const std::string kind : {"ResourceClaim", "ResourceSlice", "DeviceClass"})
    EXPECT_THAT(about("q", kind).sentence,
                ::testing::ContainsRegex(kind + ".*may or may not exist"));
  cluster_.add("ResourceClaim", "shared",
               "spec: {devices: {requests: [{name: r, exactly: {deviceClassName: typo}}]}}");
  EXPECT_THAT(about("p").sentence, HasSubstr("device class typo does not exist"));
  cluster_.pod("r", "",
               "containers: [{name: c, resources: {requests: "
               "{deviceclass.resource.kubernetes.io/typo: 1}}}]");
  EXPECT_THAT(about("r").proposals, SizeIs(0));
}

TEST_F(ExplainDevicesTest, WarnsThatTheAnswerMayBeWrongIfClaimsWereNotRead) {
  cluster_.node("n1", 1).running("a", "n1", 0).pod("p", "", Cluster::kExtended);
  EXPECT_THAT(about("p", "ResourceClaim").sentence, HasSubstr("may be wrong"));
}

TEST_F(ExplainDevicesTest, FreeCapacityOfDevicePluginsIsCountedSeparatelyFromDra) {
  cluster_.pluginNode("n1", 1)
      .pod("a", "n1", Cluster::kExtended)
      .node("n2", 0)
      .pod("p", "", Cluster::kExtended);
  const Explanation found = about("p");
  ASSERT_THAT(found.free_capacity, SizeIs(2));
  EXPECT_EQ(found.free_capacity[0].sum, 0);
  EXPECT_EQ(found.free_capacity[1].sum, 15000);
}

TEST_F(ExplainDevicesTest, ARunningPodIsEvaluatedAsIfItsOwnDevicesWereFree) {
  cluster_.node("n1", 1).node("n2", 1).running("a", "n1", 0).runningExtended("b", "n2", 0);
  for (const char* name : {"a", "b"})
    EXPECT_THAT(about(name).sentence, HasSubstr("the only one of 2 nodes"));
}

TEST_F(ExplainDevicesTest, ReplicasWithDifferentClaimsGetDifferentAnswers) {
  cluster_.node("n1", 1).waiting("a").waiting("b", "count: 2");
  const PendingPods list = listPendingPods(cluster_.read(), "", {});
  EXPECT_EQ(list.pods.at(0).outcome, Outcome::kFits);
  EXPECT_EQ(list.pods.at(1).outcome, Outcome::kFitsNowhere);
}

}  // namespace
}  // namespace stowage::explain
