// Tests what `simulate -f` reports about gangs that would never start, and about gang annotations
// that have no effect.
#include <fmt/format.h>
#include <gmock/gmock.h>

#include "input/manifests/manifest.h"
#include "planning/questions/fit.h"
#include "testing/builders/node_builder.h"

namespace stowage::planning {
namespace {

using ::testing::Contains;
using ::testing::HasSubstr;
using ::testing::Not;

class ManifestGangTest : public ::testing::Test {
 protected:
  // Returns the template of a pod that fills a whole node.
  static std::string pod(const std::string& annotations,
                         const std::string& scheduler = "stowage-scheduler") {
    return fmt::format(
        "{{metadata: {{annotations: {{{}}}}}, spec: {{schedulerName: {}, containers: [{{name: c, "
        "resources: {{requests: {{cpu: 4}}}}}}]}}}}",
        annotations, scheduler);
  }
  static std::string object(const std::string& version, const std::string& kind,
                            const std::string& spec, const std::string& annotations = "") {
    return fmt::format(
        "apiVersion: {}\nkind: {}\nmetadata: {{name: g, annotations: {{{}}}}}\nspec: {{{}}}\n",
        version, kind, annotations, spec);
  }
  // Two zones have two nodes each.
  Fit fitOf(const std::string& manifest) {
    snapshot::Snapshot snapshot;
    for (const std::string name : {"a0", "a1", "b0", "b1"})
      snapshot.objects.put(
          testing::makeNode(name).cpu("4").memory("8Gi").label("zone", name.substr(0, 1)).build());
    input::TextWindow text(manifest);
    const input::Manifest read =
        input::readManifest(text, "text", input::manifestOptions(snapshot)).value();
    notes_ = read.notes;
    return fit(snapshot, read.workloads, nullptr);
  }

  const std::string three_ = pod("stowage.dev/min-count: '3'");
  std::vector<std::string> notes_;
};

TEST_F(ManifestGangTest, AStatefulSetMustCreateItsPodsTogether) {
  const std::string spec = "replicas: 3, template: " + three_;
  EXPECT_THAT(fitOf(object("apps/v1", "StatefulSet", spec)).pods.at(0).message,
              HasSubstr("set podManagementPolicy: Parallel"));
  const Fit parallel =
      fitOf(object("apps/v1", "StatefulSet", spec + ", podManagementPolicy: Parallel"));
  EXPECT_EQ(parallel.unplaced, 0U);
  EXPECT_TRUE(parallel.counts_gangs);
}

TEST_F(ManifestGangTest, AGangDoesNotFitIfItSpansDependentJobsOfAJobSet) {
  const auto unplaced = [&](const std::string& first, const std::string& second,
                            const std::string& more) {
    return fitOf(
               object("jobset.x-k8s.io/v1alpha2", "JobSet",
                      fmt::format(
                          "replicatedJobs: [{{name: fetch, template: {{spec: {{template: {}}}}}}}, "
                          "{{name: train, replicas: 3, template: {{spec: {{template: {}}}}}{}}}]",
                          first, second, more)))
        .unplaced;
  };
  const std::string depends = ", dependsOn: [{name: fetch, status: Complete}]";
  EXPECT_EQ(unplaced(three_, three_, ""), 0U);
  EXPECT_EQ(unplaced(three_, three_, depends), 4U);
  EXPECT_EQ(unplaced(pod(""), three_, depends), 0U);
}

TEST_F(ManifestGangTest, TheTopologyKeyOfARayClusterIsEnforced) {
  const std::string spec = fmt::format(
      "headGroupSpec: {{template: {0}}}, workerGroupSpecs: [{{replicas: 2, template: {0}}}]",
      pod(""));
  EXPECT_EQ(fitOf(object("ray.io/v1", "RayCluster", spec)).unplaced, 0U);
  EXPECT_EQ(
      fitOf(object("ray.io/v1", "RayCluster", spec, "stowage.dev/topology-key: zone")).unplaced,
      3U);
  EXPECT_THAT(notes_, Contains(HasSubstr("one gang within one zone")));
  EXPECT_THAT(notes_, Not(Contains(HasSubstr("no effect"))));
}

TEST_F(ManifestGangTest, AnnotationsWithoutEffectGetANote) {
  const auto notesOf = [&](const std::string& pod_template, const std::string& annotations = "") {
    fitOf(object("batch/v1", "Job", "parallelism: 3, template: " + pod_template, annotations));
    return notes_;
  };
  EXPECT_THAT(notesOf(three_), ::testing::IsEmpty());
  EXPECT_THAT(notesOf(pod(""), "stowage.dev/min-count: '3'"),
              Contains(HasSubstr("outside a pod template")));
  EXPECT_THAT(notesOf(pod("stowage.dev/topology-key: zone")), Contains(HasSubstr("in no gang")));
  for (const std::string key :
       {"stowage.dev/mincount", "Stowage.dev/Min-Count", "stowage.io/min-count",
        "stowage.dev/min-member", "scheduling.volcano.sh/group-min-member"})
    EXPECT_THAT(notesOf(pod(key + ": '3'")),
                Contains(HasSubstr("did you mean stowage.dev/min-count?")))
        << key;
  EXPECT_THAT(notesOf(pod("stowage.dev/min-count: '3'", "default-scheduler")),
              Contains(HasSubstr("one by one")));
}

TEST_F(ManifestGangTest, ThePodsOfSeveralTemplatesAreOneGang) {
  const std::string member = pod("stowage.dev/min-count: '2'");
  EXPECT_EQ(fitOf(object("example.com/v1", "Training",
                         fmt::format("a: {{template: {0}}}, b: {{template: {0}}}", member)))
                .unplaced,
            0U);
}

}  // namespace
}  // namespace stowage::planning
