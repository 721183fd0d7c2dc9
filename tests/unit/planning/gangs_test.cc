// Tests how simulations handle gangs (pods that are scheduled all or nothing) in the input,
// manifests, drains and comparisons. Each test runs for all four ways to declare a gang.
#include "simulation/gangs.h"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include "input/manifests/manifest.h"
#include "input/missing_input.h"
#include "input/read_cluster.h"
#include "input/scheduler_snapshot.h"
#include "planning/questions/compare.h"
#include "planning/questions/fit.h"
#include "planning/questions/removal.h"
#include "unit/simulation/small_cluster.h"

namespace stowage::planning {
namespace {

using simulation::SmallCluster;

using ::testing::HasSubstr;
using ::testing::SizeIs;

// One way to declare the gang g, which has a minimum of 3 pods.
struct GangSource {
  std::string name;
  std::string pod_meta;
  std::string pod_spec;
  std::string pod_group;
};
std::ostream& operator<<(std::ostream& out, const GangSource& source) { return out << source.name; }

class SimulatedGangTest : public ::testing::TestWithParam<GangSource> {
 protected:
  static std::string podGroup() {
    const std::string& fields = GetParam().pod_group;
    return fields.empty() ? "" : "---\nkind: PodGroup\nmetadata: {name: g}\n" + fields + "\n";
  }
  // Returns the spec of a pod that fills a whole node.
  static std::string podSpec() {
    return GetParam().pod_spec + "containers: [{name: c, resources: {requests: {cpu: 4}}}]";
  }
  static std::string running(int count) {
    std::string text;
    for (int i = 0; i < count; ++i) {
      text += fmt::format(
          "---\napiVersion: v1\nkind: Pod\nmetadata: {{name: p{0}, {1}, ownerReferences: "
          "[{{apiVersion: batch/v1, kind: Job, name: g, uid: g, controller: true}}]}}\n"
          "spec: {{nodeName: n{0}, {2}}}\n",
          i, GetParam().pod_meta, podSpec());
    }
    return text;
  }
  static snapshot::Snapshot clusterOf(int nodes, const std::string& text = "") {
    SmallCluster cluster;
    for (int i = 0; i < nodes; ++i) cluster.node(fmt::format("n{}", i));
    if (!text.empty()) {
      EXPECT_TRUE(input::ClusterReader(cluster.snapshot.objects).readText(text, "text").ok());
    }
    return cluster.snapshot;
  }
  static Fit fitJob(int pods, int nodes, const std::string& more = "") {
    const snapshot::Snapshot snapshot = clusterOf(nodes);
    input::TextWindow text(
        fmt::format("apiVersion: batch/v1\nkind: Job\nmetadata: {{name: g}}\n"
                    "spec: {{parallelism: {}, template: {{metadata: {{{}}}, spec: {{{}}}}}}}\n{}{}",
                    pods, GetParam().pod_meta, "schedulerName: stowage-scheduler, " + podSpec(),
                    podGroup(), more));
    const input::Manifest manifest =
        input::readManifest(text, "job", input::manifestOptions(snapshot)).value();
    EXPECT_THAT(manifest.notes, SizeIs(0));
    return fit(snapshot, manifest.workloads, nullptr);
  }
};

TEST_P(SimulatedGangTest, AManifestIsPlacedAllOrNothing) {
  const Fit found = fitJob(3, 2);
  EXPECT_EQ(found.unplaced, 3U);
  for (const simulation::PodResult& pod : found.pods)
    EXPECT_THAT(pod.message, HasSubstr("2 scheduled, 0 remaining; pod g-2: 0/2 nodes"));
}

TEST_P(SimulatedGangTest, AMemberBeyondTheMinimumWaitsAsAnOrdinaryPod) {
  const Fit found = fitJob(4, 3);
  EXPECT_EQ(found.unplaced, 1U);
  EXPECT_THAT(found.pods.back().message, ::testing::StartsWith("0/3 nodes are available"));
}

TEST_P(SimulatedGangTest, AnIncompleteGangSaysWhatItLacks) {
  EXPECT_THAT(fitJob(2, 3).pods.at(0).message, HasSubstr("2 of its 3 pods exist"));
}

TEST_P(SimulatedGangTest, EachCopyIsAGangOfItsOwn) {
  const Fit found = fitJob(3, 11);
  EXPECT_TRUE(found.counts_copies);
  EXPECT_EQ(found.more, 2U);
  EXPECT_THAT(found.limit, HasSubstr("minCount (3) cannot be satisfied: 2 scheduled"));
}

TEST_P(SimulatedGangTest, APodGroupGetsThePriorityOfItsPods) {
  EXPECT_EQ(fitJob(3, 3,
                   "---\napiVersion: scheduling.k8s.io/v1\nkind: PriorityClass\n"
                   "metadata: {name: usual}\nvalue: 7\nglobalDefault: true\n")
                .unplaced,
            0U);
}

TEST_P(SimulatedGangTest, RunningMembersAreRescheduledEvenIfPeersOrThePodGroupAreMissing) {
  for (const std::string& text : {running(3) + podGroup(), running(2) + podGroup(), running(1)}) {
    SCOPED_TRACE(text);
    const snapshot::Snapshot snapshot = clusterOf(5, text);
    for (const Occupation& row : compare(snapshot).occupations)
      EXPECT_EQ(row.waiting, 0U) << row.why;
    const Removal removal = removeNodes(snapshot, {"n0", "n1"}, nullptr).value();
    EXPECT_EQ(removal.unplaced, 0U);
    EXPECT_THAT(removal.notes, ::testing::ElementsAre(HasSubstr("default/g")));
  }
}

TEST_P(SimulatedGangTest, PlansNeverMoveMembersOfAGang) {
  const snapshot::Snapshot snapshot = clusterOf(5, running(1) + podGroup());
  EXPECT_EQ(DisruptionRules(snapshot, {}).blockers().at(0).cause, Cause::kGang);
}

TEST_P(SimulatedGangTest, ASnapshotCarriesThePodGroup) {
  const snapshot::Snapshot read =
      clusterOf(0, input::snapshotJson(clusterOf(1, running(1) + podGroup())));
  const auto key = scheduling::gangKeyOf(*read.objects.all<kubeapi::Pod>().at(0));
  const auto group = simulation::podGroupOf(read.objects, key.value_or(scheduling::GangKey()));
  EXPECT_EQ(group == nullptr ? 0 : group->min_count, podGroup().empty() ? 0 : 3);
}

TEST_P(SimulatedGangTest, PodGroupsAreReportedAsMissingOnlyIfAPodNamesOne) {
  const auto missed = [](const std::string& text) {
    return std::ranges::any_of(
        input::missingInput(clusterOf(1, text).objects, {}, input::Origin::kFiles),
        [](const snapshot::MissingInput& each) {
          return each.command.find("podgroups") != std::string::npos;
        });
  };
  EXPECT_FALSE(missed(""));
  EXPECT_FALSE(missed(running(1) + podGroup()));
  const std::string foreign =
      "---\napiVersion: scheduling.run.ai/v2alpha2\nkind: PodGroup\nmetadata: {name: g}\n";
  EXPECT_EQ(missed(running(1) + foreign), !podGroup().empty());
}

INSTANTIATE_TEST_SUITE_P(
    Sources, SimulatedGangTest,
    ::testing::Values(
        GangSource{"Stowage", "labels: {stowage.dev/min-count: '3'}", "", ""},
        GangSource{"Kubernetes", "labels: {}", "schedulingGroup: {podGroupName: g}, ",
                   "apiVersion: scheduling.k8s.io/v1beta1\n"
                   "spec: {schedulingPolicy: {gang: {minCount: 3}}}"},
        GangSource{"SchedulerPlugins", "labels: {scheduling.x-k8s.io/pod-group: g}", "",
                   "apiVersion: scheduling.x-k8s.io/v1alpha1\nspec: {minMember: 3}"},
        GangSource{"Volcano", "annotations: {scheduling.volcano.sh/group-name: g}", "",
                   "apiVersion: scheduling.volcano.sh/v1beta1\nspec: {minMember: 3}"}),
    ::testing::PrintToStringParamName());

}  // namespace
}  // namespace stowage::planning
