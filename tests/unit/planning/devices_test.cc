// Tests how simulations handle ResourceClaims in the input, manifests, drains, comparisons and
// plans.
#include "input/manifests/manifest.h"
#include "input/missing_input.h"
#include "input/scheduler_snapshot.h"
#include "planning/cost/node_costs.h"
#include "planning/questions/compare.h"
#include "planning/questions/consolidation.h"
#include "planning/questions/fit.h"
#include "planning/questions/removal.h"
#include "scheduling/cycle/move_reservations.h"
#include "scheduling/scheduler.h"
#include "simulation/policies.h"
#include "unit/simulation/device_cluster.h"

namespace stowage::planning {
namespace {

using simulation::DeviceCluster;

using ::testing::Contains;
using ::testing::HasSubstr;
using ::testing::SizeIs;

class SimulatedDevicesTest : public ::testing::Test, protected DeviceCluster {
 protected:
  static std::string claimTemplate(const std::string& fields = "") {
    return object("ResourceClaimTemplate", "t", "spec: {spec: " + claimSpec(fields) + "}");
  }
  static base::Result<input::Manifest> job(const snapshot::Snapshot& snapshot, int pods,
                                           const std::string& spec, const std::string& more) {
    input::TextWindow text(
        fmt::format("apiVersion: batch/v1\nkind: Job\nmetadata: {{name: j}}\nspec: {{parallelism: "
                    "{}, template: {{spec: {{{}}}}}}}\n{}",
                    pods, spec, more));
    return input::readManifest(text, "job", input::manifestOptions(snapshot));
  }
  [[nodiscard]] Fit fitJob(int pods, const std::string& spec, const std::string& more = "") const {
    const snapshot::Snapshot snapshot = read();
    return fit(snapshot, job(snapshot, pods, spec, more).value().workloads, nullptr);
  }
  static std::string whyNoAnswer(const snapshot::Snapshot& snapshot, const std::string& more) {
    return whyDevicesNotSimulated(snapshot, job(snapshot, 1, kFromTemplate, more).value().workloads)
        .value_or(snapshot::MissingInput())
        .message;
  }
  static simulation::VirtualClusterOptions preempting() {
    return {.profiles = {scheduling::defaultProfile("stowage-scheduler")}};
  }
};

TEST_F(SimulatedDevicesTest, AGpuThatADevicePluginAndADriverPublishCountsOnce) {
  const auto capacityWith = [](int of_plugin, int of_driver) {
    DeviceCluster cluster;
    cluster.node("n", of_driver).pluginNode("n", of_plugin);
    cluster.add("DeviceClass", "gpu.x", "spec: {extendedResourceName: a.io/gpu}");
    return pricedNodes(cluster.read().objects, {}).at(0).capacity;
  };
  EXPECT_EQ(capacityWith(4, 4).gpus, 4);
  EXPECT_EQ(capacityWith(1, 4).gpus, 4);
  EXPECT_EQ(capacityWith(4, 1).gpus, 4);
  EXPECT_DOUBLE_EQ(capacityWith(4, 4).cost, capacityWith(0, 4).cost);
}

TEST_F(SimulatedDevicesTest, EachPodGetsAClaimFromTheTemplateOfTheManifestOrTheCluster) {
  node("n1", 4).node("n2", 4).running("a", "n1", 0);
  add("ResourceClaimTemplate", "t", "spec: {spec: " + claimSpec() + "}");
  EXPECT_EQ(fitJob(2, kFromTemplate).more, 5U);
  const Fit pairs = fitJob(2, kFromTemplate, claimTemplate("count: 2"));
  EXPECT_EQ(pairs.more, 1U);
  EXPECT_THAT(pairs.limit, HasSubstr("2 cannot allocate all claims"));
}

TEST_F(SimulatedDevicesTest, AMissingTemplateIsNamed) {
  node("n1", 1);
  const Fit found = fitJob(1, kFromTemplate);
  EXPECT_THAT(found.pods.at(0).message, HasSubstr("ResourceClaim not created yet"));
  EXPECT_THAT(found.notes, Contains(HasSubstr("ResourceClaimTemplate t")));
}

TEST_F(SimulatedDevicesTest, ASelectorErrorIsReportedInTheResultAndNotLogged) {
  node("n1", 1);
  ::testing::internal::CaptureStderr();
  const Fit found = fitJob(1, kFromTemplate, claimTemplate(selecting("device.attributes['a'].b")));
  EXPECT_EQ(::testing::internal::GetCapturedStderr(), "");
  EXPECT_THAT(found.pods.at(0).message, HasSubstr("no such key: b"));
}

TEST_F(SimulatedDevicesTest, PodsShareANamedClaimWhichKeepsItsDevices) {
  node("n1", 1).node("n2", 1);
  const std::string claim = object("ResourceClaim", "shared", "spec: " + claimSpec());
  EXPECT_EQ(fitJob(3, kShared, claim).more, 5U);
  pod("a", "n2", kShared).allocated("shared", "n2", 0, {"a"});
  EXPECT_EQ(fitJob(3, kShared, claim).more, 4U);
}

TEST_F(SimulatedDevicesTest, DeviceClassesAndDevicePluginsBothProvideAnExtendedResource) {
  node("n1", 3).pluginNode("n2", 2);
  EXPECT_EQ(fitJob(1, kExtended).more, 4U);
  EXPECT_EQ(fitJob(1, kExtended, object("DeviceClass", "gpu", "spec: {}")).more, 1U);
}

TEST_F(SimulatedDevicesTest, BindingConditionsCountAsMet) {
  const std::string conditions = "bindingConditions: [up], bindingFailureConditions: [down]";
  node("n1", 3, conditions).allocated("shared", "n1", 0, {"a"}, conditions).pod("a", "", kShared);
  EXPECT_EQ(fitJob(1, kFromTemplate, claimTemplate()).more, 1U);
  EXPECT_EQ(simulation::VirtualCluster(read().objects, preempting()).schedule().at(0).node, "n1");
}

TEST_F(SimulatedDevicesTest, AManifestWithOldOrIncompleteClaimsIsRefused) {
  EXPECT_FALSE(job(read(), 1, "resourceClaims: [{name: g}], containers: [{name: c}]", ""));
  std::string old = claimTemplate();
  old.insert(old.find("\nkind"), "alpha3");
  EXPECT_FALSE(job(read(), 1, kFromTemplate, old));
}

TEST_F(SimulatedDevicesTest, V1beta1FieldsAreAcceptedOnlyInV1beta1Objects) {
  const auto beta = [](std::string text) { return text.insert(text.find("\nkind"), "beta1"); };
  const std::string flat =
      object("ResourceClaimTemplate", "t",
             "spec: {spec: {devices: {requests: [{name: gpu, deviceClassName: gpu, count: 2, " +
                 selecting("has(device.attributes['gpu.x'].fast)") + "}]}}}");
  snapshot::Snapshot snapshot = node("n1", 4).pluginNode("n2", 0).read();
  const std::string slice = object("ResourceSlice", "old", R"(spec:
  driver: gpu.x
  nodeName: n2
  pool: {name: n2, resourceSliceCount: 1}
  devices:
  - {name: a, basic: {attributes: {fast: {bool: true}}}}
  - {name: b, basic: {attributes: {fast: {bool: true}}}})");
  ASSERT_TRUE(input::ClusterReader(snapshot.objects).readText(beta(slice), "slice").ok());
  const input::Manifest manifest = job(snapshot, 1, kFromTemplate, beta(flat)).value();
  EXPECT_THAT(manifest.notes, Contains(HasSubstr("v1beta1 only if")));
  const Fit found = fit(snapshot, manifest.workloads, nullptr);
  EXPECT_EQ(found.pods.at(0).node, "n2");
  EXPECT_EQ(found.more, 0U);
  EXPECT_FALSE(job(snapshot, 1, kFromTemplate, flat));
}

TEST_F(SimulatedDevicesTest, AComputeDomainProvidesItsResourceClaimTemplate) {
  node("n1", 1).node("n2", 1).add("DeviceClass", "compute-domain-default-channel.nvidia.com",
                                  "spec: {}");
  const Fit found = fitJob(3, kFromTemplate, R"(---
apiVersion: resource.nvidia.com/v1beta1
kind: ComputeDomain
metadata: {name: domain}
spec: {channel: {resourceClaimTemplate: {name: t}}})");
  EXPECT_EQ(found.unplaced, 1U);
}

TEST_F(SimulatedDevicesTest, AdminAccessNeedsTheLabelOfItsNamespace) {
  const auto labelled = [](const std::string& labels) {
    return "---\napiVersion: v1\nkind: Namespace\nmetadata: {name: default, labels: {" + labels +
           "}}\n";
  };
  const std::string admin = claimTemplate("adminAccess: true");
  const std::string allowing = labelled("resource.kubernetes.io/admin-access: 'true'");
  snapshot::Snapshot snapshot = node("n1", 1).read();
  EXPECT_TRUE(job(snapshot, 1, kFromTemplate, admin));
  ASSERT_TRUE(input::ClusterReader(snapshot.objects).readText(labelled(""), "ns").ok());
  EXPECT_FALSE(job(snapshot, 1, kFromTemplate, admin));
  EXPECT_TRUE(job(snapshot, 1, kFromTemplate, admin + allowing));
  ASSERT_TRUE(input::ClusterReader(snapshot.objects).readText(allowing, "ns").ok());
  EXPECT_TRUE(job(snapshot, 1, kFromTemplate, admin + labelled("")));
}

TEST_F(SimulatedDevicesTest, PricesAndFullnessRecogniseTheSameAccelerators) {
  const std::string json = input::snapshotJson(node("n1", 2).running("a", "n1", 0).read());
  for (const auto& [driver, gpus] : {std::pair{"hami-core-gpu.project-hami.io", 2},
                                     {"tpu.google.com", 2},
                                     {"gaudi.intel.com", 2},
                                     {"dra.net", 0},
                                     {"nic.gpu.example.com", 0}}) {
    std::string renamed = json;
    constexpr std::string_view kDriver = "gpu.x";
    while (renamed.find(kDriver) != std::string::npos)
      renamed.replace(renamed.find(kDriver), kDriver.size(), driver);
    snapshot::ClusterObjects objects;
    ASSERT_TRUE(input::ClusterReader(objects).readText(renamed, "snapshot").ok());
    EXPECT_DOUBLE_EQ(pricedNodes(objects, {}).at(0).capacity.gpus, gpus) << driver;
    EXPECT_DOUBLE_EQ(loadsToday(objects, {}).all().at(0).fullest, gpus > 0 ? 0.5 : 0.125) << driver;
  }
}

TEST_F(SimulatedDevicesTest, APreemptedPodFreesItsDevices) {
  node("n1", 1).running("a", "n1", 0);
  priority = 9;
  pod("big", "", "containers: [{name: c, resources: {requests: {cpu: 8}}}]");
  pod("next", "", "containers: [{name: c, resources: {requests: {a.io/gpu: 1}}}]");
  simulation::VirtualCluster cluster(read().objects, preempting());
  for (const simulation::PodResult& result : cluster.schedule())
    EXPECT_EQ(result.node, "n1") << result.message;
  EXPECT_THAT(cluster.preempted(), SizeIs(1));
}

TEST_F(SimulatedDevicesTest, DeviceAllocationsAreUpdatedWhenPodsAndNodesChange) {
  node("n1", 1).pod("a", "n1", kShared).pod("b", "n1", kShared).waiting("next");
  const snapshot::ClusterObjects objects = allocated("shared", "n1", 0, {"a", "b"}).read().objects;
  const auto& pods = objects.all<kubeapi::Pod>();
  simulation::VirtualCluster cluster(objects, preempting());
  const auto fits_after = [&](const auto& change) {
    cluster.apply(change);
    return !cluster.inspect(pods[2]).chosen.empty();
  };
  EXPECT_FALSE(fits_after(scheduling::PodChange{pods[0], nullptr}));
  EXPECT_TRUE(fits_after(scheduling::PodChange{pods[1], nullptr}));
  EXPECT_FALSE(fits_after(scheduling::PodChange{nullptr, pods[1]}));
  EXPECT_TRUE(fits_after(scheduling::PodChange{pods[1], nullptr}));
  cluster.apply(scheduling::NodeChange{objects.all<kubeapi::Node>()[0], nullptr});
  EXPECT_FALSE(fits_after(scheduling::NodeChange{nullptr, objects.all<kubeapi::Node>()[0]}));
}

TEST_F(SimulatedDevicesTest, ADrainNeedsFreeDevicesButNoTemplate) {
  node("n1", 3).running("a", "n1", 0).runningExtended("b", "n1", 1);
  pod("c", "n1", kShared).pod("d", "n1", kShared).allocated("shared", "n1", 2, {"c", "d"});
  EXPECT_EQ(removeNodes(node("n2", 0).read(), {"n1"}, nullptr)->unplaced, 4U);
  EXPECT_EQ(removeNodes(node("n2", 3).read(), {"n1"}, nullptr)->unplaced, 0U);
}

TEST_F(SimulatedDevicesTest, ComparisonsReschedulePodsWithClaimsButPlansNeverMoveThem) {
  node("n1", 1)
      .node("n2", 1)
      .node("n3", 1)
      .running("a", "n1", 0)
      .runningExtended("b", "n2", 0)
      .running("c", "n3", 0);
  const Comparison full = compare(read());
  EXPECT_EQ(full.rescheduled, 3U);
  for (const Occupation& each : full.occupations) EXPECT_EQ(each.waiting, 0U) << each.why;
  const snapshot::Snapshot roomy = node("n1", 4).node("n2", 4).node("n3", 4).read();
  EXPECT_EQ(compare(roomy).saving.freed.nodes, 0U);
  const RemovalPlan plan = planRemovals(roomy, nullptr);
  ASSERT_THAT(plan.kept, SizeIs(3));
  for (const Blocker& blocker : plan.kept) EXPECT_EQ(blocker.cause, Cause::kResourceClaims);
}

TEST_F(SimulatedDevicesTest, APodThatUsesADevicePluginIsNotMovedToADraNode) {
  pluginNode("n1", 1)
      .pod("a", "n1", kExtended)
      .node("n2", 4)
      .running("b", "n2", 0)
      .running("c", "n2", 1);
  const std::vector<scheduling::PlannedMove> move = {{"a", "n2", "stowage-scheduler"}};
  EXPECT_EQ(simulation::VirtualCluster(read().objects, preempting())
                .scheduler()
                .moves()
                .reserve("n1", move),
            "pod default/a: it would need a ResourceClaim on n2");
  EXPECT_EQ(planRemovals(read(), nullptr).moves, 0U);
  pluginNode("n3", 4).pod("d", "n3", kExtended);
  EXPECT_EQ(planRemovals(read(), nullptr).steps.at(0).moves.at(0).to, "n3");
}

TEST_F(SimulatedDevicesTest, AllocatedGpusAndGpuSharesCountTowardsFullness) {
  node("n1", 2)
      .running("a", "n1", 0)
      .node("n2", 1, "allowMultipleAllocations: true, capacity: {memory: {value: 4Gi}}");
  pod("b", "n2", kShared).pod("c", "n2", kShared);
  allocated("shared", "n2", 0, {"b", "c"}, "shareID: s, consumedCapacity: {memory: 3Gi}");
  const std::vector<NodeLoad> loads = loadsToday(read().objects, {}).all();
  EXPECT_DOUBLE_EQ(loads.at(0).fullest, 0.5);
  EXPECT_DOUBLE_EQ(loads.at(1).fullest, 0.75);
}

TEST_F(SimulatedDevicesTest, UnreadObjectsAreNamedAndKeepRunningPodsInPlace) {
  node("n1", 4).running("a", "n1", 0).runningExtended("b", "n1", 1);
  EXPECT_THAT(read().input.missing, SizeIs(0));
  EXPECT_EQ(whyNoAnswer(read(), claimTemplate()), "");
  EXPECT_THAT(whyNoAnswer(read(), ""), HasSubstr("lacks ResourceClaimTemplate t"));
  EXPECT_THAT(whyNoAnswer(read(), claimTemplate(selecting("isURL('a')"))), HasSubstr("isURL"));
  for (const std::string kind : {"ResourceClaim", "ResourceSlice", "DeviceClass"}) {
    const snapshot::Snapshot snapshot = read(kind);
    EXPECT_THAT(snapshot.input.missing.at(0).message, HasSubstr("of 2 pods"));
    EXPECT_EQ(compare(snapshot).not_simulated, 2U);
    EXPECT_THAT(whyNoAnswer(snapshot, claimTemplate()), HasSubstr(kind));
  }
}

TEST_F(SimulatedDevicesTest, ClaimsFromAnApiServerCountAsMissingOnlyIfTheListWasRefused) {
  const snapshot::Snapshot snapshot = node("n1", 1).waiting("a").read("ResourceClaim");
  input::ReadReport report;
  EXPECT_THAT(input::missingInput(snapshot.objects, report, input::Origin::kApiServer), SizeIs(0));
  report.refusals.if_used["resourceclaims.resource.k8s.io"] = false;
  EXPECT_THAT(
      input::missingInput(snapshot.objects, report, input::Origin::kApiServer).at(0).message,
      HasSubstr("refuses to list the resourceclaims of 1 pod"));
}

TEST_F(SimulatedDevicesTest, ASnapshotHasAllDraKindsButNoDriverParameters) {
  node("n1", 4).running("a", "n1", 0);
  add("DeviceTaintRule", "r",
      "spec: {deviceSelector: {device: d1}, taint: {key: k, effect: NoSchedule}}");
  const std::string json = input::snapshotJson(read());
  EXPECT_THAT(json, ::testing::Not(HasSubstr("secret")));
  snapshot::Snapshot again;
  ASSERT_TRUE(input::ClusterReader(again.objects).readText(json, "snapshot").ok());
  EXPECT_EQ(fit(again, job(again, 1, kExtended, "").value().workloads, nullptr).more, 1U);
}

}  // namespace
}  // namespace stowage::planning
