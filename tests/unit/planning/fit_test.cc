// Tests for reading manifests and checking whether their pods fit into a cluster.
#include "planning/questions/fit.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "input/manifests/manifest.h"
#include "unit/simulation/small_cluster.h"

namespace stowage::planning {
namespace {

using simulation::SmallCluster;

using ::testing::ElementsAre;
using ::testing::HasSubstr;

input::Manifest manifest(const std::string& yaml, const snapshot::Snapshot& snapshot = {}) {
  input::TextWindow text{std::string(yaml)};
  auto read = input::readManifest(text, "job.yaml", input::manifestOptions(snapshot));
  EXPECT_TRUE(read.has_value()) << read.error().message();
  return read ? *read : input::Manifest();
}

std::vector<input::Workload> workloads(const std::string& yaml,
                                       const snapshot::Snapshot& snapshot = {}) {
  return manifest(yaml, snapshot).workloads;
}

constexpr const char* kDeployment = R"(
kind: Deployment
apiVersion: apps/v1
metadata: {name: web}
spec:
  replicas: 3
  template:
    metadata: {labels: {app: web}}
    spec:
      schedulerName: stowage-scheduler
      containers:
      - name: web
        image: web
        resources: {limits: {cpu: 1500m}}
)";

TEST(Fit, CountsHowManyMoreReplicasFit) {
  SmallCluster cluster;
  cluster.node("n1").node("n2").node("n3", "3");
  const Fit found = fit(cluster.snapshot, workloads(kDeployment), nullptr);
  EXPECT_EQ(found.unplaced, 0U);
  EXPECT_EQ(found.pods.size(), 3U);
  EXPECT_EQ(found.pods.front().pod->meta.name, "web-0");
  EXPECT_EQ(found.more, 3U);
  EXPECT_FALSE(found.more_than_that);
  EXPECT_THAT(found.limit, HasSubstr("3 Insufficient cpu"));
}

TEST(Fit, ARolloutTakesTheTemplateOfItsWorkloadRef) {
  std::string idle = kDeployment;
  idle.replace(idle.find("replicas: 3"), 11, "replicas: 0");
  const auto rollout = [](const std::string& target) {
    return "---\n{apiVersion: argoproj.io/v1alpha1, kind: Rollout, metadata: {name: r}, spec: "
           "{replicas: 5, workloadRef: {kind: Deployment, name: " +
           target + "}}}";
  };
  EXPECT_EQ(workloads(idle + rollout("web")).at(0).pods.size(), 5U);
  input::TextWindow text{idle + rollout("elsewhere")};
  const auto nothing = input::readManifest(text, "a.yaml", {});
  ASSERT_FALSE(nothing.has_value());
  EXPECT_THAT(nothing.error().message(), HasSubstr("Rollout r"));
}

TEST(Fit, AddsNotesOnSharedClaimsOtherSchedulersAndPendingPods) {
  SmallCluster cluster;
  cluster.node("n1", "3").node("n2", "3").pod("waiting", "", "1");
  const std::string claim =
      "---\n{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data}, spec: "
      "{accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}";
  std::string yaml =
      kDeployment +
      std::string("      volumes: [{name: v, persistentVolumeClaim: {claimName: data}}]\n") + claim;
  yaml.replace(yaml.find("stowage-scheduler"), 17, "volcano");
  yaml.replace(yaml.find("replicas: 3"), 11, "replicas: 4");
  EXPECT_THAT(fit(cluster.snapshot, workloads(yaml), nullptr).notes,
              ElementsAre(HasSubstr("2 nodes use the claim default/data"),
                          HasSubstr("pods of volcano"), HasSubstr("pending today")));
}

TEST(Fit, CountsCopiesOfSeveralWorkloads) {
  SmallCluster cluster;
  cluster.node("n1", "10");
  const std::string pod =
      "---\nkind: Pod\napiVersion: v1\nmetadata: {name: p}\nspec: {containers: [{name: c, "
      "resources: {requests: {cpu: 500m}}}]}\n";
  const Fit found = fit(cluster.snapshot, workloads(kDeployment + pod), nullptr);
  EXPECT_TRUE(found.counts_copies);
  EXPECT_EQ(found.more, 1U);
}

// This shows whether the other pods still fit after a DaemonSet raises its requests.
TEST(Fit, ADaemonSetReplacesItsPodsOnEveryNodeThatSuitsIt) {
  SmallCluster cluster;
  cluster.node("roomy").node("full").pod("web", "full", "3");
  cluster.pod("d1", "roomy", "1", "DaemonSet").pod("d2", "full", "1", "DaemonSet");
  cluster.snapshot.objects.put(testing::makeNode("tainted")
                                   .cpu("4")
                                   .taint("gpu", "", kubeapi::TaintEffect::kNoSchedule)
                                   .build());
  const auto withCpu = [&](const std::string& cpu) {
    const std::string yaml =
        "{kind: DaemonSet, apiVersion: apps/v1, metadata: {name: owner}, spec: {template: {spec: {"
        "priorityClassName: system-node-critical, containers: [{resources: {limits: {cpu: " +
        cpu + "}}}]}}}}";
    return fit(cluster.snapshot, workloads("---\n" + yaml, cluster.snapshot), nullptr);
  };
  const Fit same = withCpu("1");
  EXPECT_EQ(same.pods.size(), 2U);
  EXPECT_EQ(same.unplaced, 0U);
  EXPECT_FALSE(same.counted_more);
  const Fit more = withCpu("2");
  ASSERT_EQ(more.unplaced, 1U);
  EXPECT_EQ(more.pods[0].node, "roomy");
  EXPECT_EQ(more.pods[1].pod->meta.name, "owner-full");
  ASSERT_EQ(more.preempted.size(), 1U);
  EXPECT_EQ(more.preempted.front()->meta.name, "web");
}

TEST(Fit, KubeSchedulerSpreadsThePodsOfADeploymentByDefault) {
  SmallCluster cluster;
  cluster.node("large", "64").node("small").pod("load", "small");
  const std::string yaml = std::string(kDeployment) + "  selector: {matchLabels: {app: web}}\n";
  const Fit found =
      fit(cluster.snapshot, workloads(yaml), simulation::findPolicy("kube-scheduler"));
  EXPECT_EQ(found.pods.at(0).node, "large");
  EXPECT_EQ(found.pods.at(1).node, "small");
}

TEST(Fit, SaysWhatPreemptionWouldDo) {
  SmallCluster cluster;
  cluster.node("n1").pod("low", "n1", "3");
  cluster.snapshot.admission = {
      {"PriorityClass", R"({"metadata": {"name": "high"}, "value": 1000})"}};
  const std::string yaml = std::string(kDeployment) + "      priorityClassName: high\n";
  const Fit found = fit(cluster.snapshot, workloads(yaml, cluster.snapshot), nullptr);
  EXPECT_EQ(found.unplaced, 3U);
  EXPECT_EQ(found.unplaced_after_preemption, 1U);
  ASSERT_EQ(found.preempted.size(), 1U);
  EXPECT_EQ(found.preempted.front()->meta.name, "low");
}

// With Immediate binding, the cluster provisions the volumes before a scheduler sees the pods.
TEST(Fit, ClaimsWithImmediateBindingCountAsProvisioned) {
  SmallCluster cluster;
  cluster.node("n1");
  const std::string yaml = R"(
kind: StatefulSet
apiVersion: apps/v1
metadata: {name: db}
spec:
  replicas: 2
  template: {spec: {containers: [{name: c, resources: {requests: {cpu: 1}}}]}}
  volumeClaimTemplates:
  - metadata: {name: disk}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
)";
  const Fit found = fit(cluster.snapshot, workloads(yaml), nullptr);
  EXPECT_EQ(found.unplaced, 0U) << found.pods.front().message;
  EXPECT_EQ(found.more, 2U);
}

TEST(Fit, UsesTheClaimsOfTheManifest) {
  SmallCluster cluster;
  cluster.node("n1", "6");
  const std::string yaml = std::string(kDeployment) + R"(
      volumes: [{name: v, persistentVolumeClaim: {claimName: data}}]
---
kind: PersistentVolumeClaim
apiVersion: v1
metadata: {name: data}
spec: {accessModes: [ReadWriteMany], resources: {requests: {storage: 1Gi}}}
)";
  const Fit found = fit(cluster.snapshot, workloads(yaml, cluster.snapshot), nullptr);
  EXPECT_EQ(found.unplaced, 0U) << found.pods.front().message;
  EXPECT_EQ(found.more, 1U);
}

TEST(Fit, CreatesTheClaimsOfEphemeralVolumes) {
  SmallCluster cluster;
  cluster.node("n1", "8");
  const std::string yaml = std::string(kDeployment) + R"(
      volumes:
      - name: scratch
        ephemeral:
          volumeClaimTemplate:
            spec: {accessModes: [ReadWriteOncePod], resources: {requests: {storage: 1Gi}}}
)";
  const Fit found = fit(cluster.snapshot, workloads(yaml), nullptr);
  EXPECT_EQ(found.unplaced, 0U) << found.pods.front().message;
  EXPECT_EQ(found.more, 2U);
}

TEST(Fit, PodsWithANodeNameFitOnThatNodeAlone) {
  SmallCluster cluster;
  cluster.node("other", "64");
  cluster.snapshot.objects.put(
      testing::makeNode("n1").cpu("4").taint("a", "", kubeapi::TaintEffect::kNoSchedule).build());
  const Fit found =
      fit(cluster.snapshot, workloads(std::string(kDeployment) + "      nodeName: n1\n"), nullptr);
  ASSERT_EQ(found.pods.size(), 3U);
  EXPECT_EQ(found.pods[1].node, "n1");
  EXPECT_THAT(found.pods[2].message, HasSubstr("1 Insufficient cpu"));
}

TEST(Fit, SaysWhatStowageRefusesAndLogsNothing) {
  SmallCluster cluster;
  cluster.node("n1");
  std::string yaml = std::string(kDeployment) + "      resourceClaims:\n";
  for (int i = 0; i < 257; ++i)
    yaml += "      - {resourceClaimName: a, name: c" + std::to_string(i) + "}\n";
  ::testing::internal::CaptureStderr();
  const Fit found = fit(cluster.snapshot, workloads(yaml), nullptr);
  EXPECT_EQ(::testing::internal::GetCapturedStderr(), "");
  EXPECT_EQ(found.unplaced, 3U);
  EXPECT_THAT(found.pods.front().message, HasSubstr("more than 256 claims is not supported"));
}

TEST(Manifest, UsesItsOwnPriorityClassesAndNamesUnknownOnes) {
  const std::string high = std::string(kDeployment) + "      priorityClassName: high\n";
  const std::string definition =
      "---\n{kind: PriorityClass, apiVersion: scheduling.k8s.io/v1, metadata: {name: high}, "
      "value: 7, globalDefault: true}\n";
  for (const std::string& yaml : {high + definition, kDeployment + definition}) {
    const input::Manifest read = manifest(yaml);
    EXPECT_EQ(read.workloads.at(0).pods.at(0)->spec.priority, 7);
    EXPECT_THAT(read.notes, ElementsAre());
  }
  EXPECT_THAT(manifest(high).notes, ElementsAre(HasSubstr("PriorityClass high is not known")));
}

TEST(Manifest, TakesOneJobOfACronJobAndNamesOtherKindsWithPods) {
  const input::Manifest read = manifest(R"(
kind: CronJob
apiVersion: batch/v1
metadata: {name: nightly}
spec: {jobTemplate: {spec: {parallelism: 2, template: {spec: {containers: [{name: c}]}}}}}
---
kind: Prometheus
apiVersion: monitoring.coreos.com/v1
spec: {containers: [{name: c}]}
---
kind: ConfigMap
apiVersion: v1
)");
  ASSERT_EQ(read.workloads.size(), 1U);
  EXPECT_EQ(read.workloads[0].name, "CronJob default/nightly");
  EXPECT_EQ(read.workloads[0].pods.size(), 2U);
  EXPECT_THAT(read.notes, ElementsAre(HasSubstr("controllers create: Prometheus"),
                                      HasSubstr("without requests")));
}

TEST(Manifest, MakesPodsAndClaimsOfAStatefulSetAndAJob) {
  snapshot::Snapshot snapshot;
  const std::vector<input::Workload> read = workloads(R"(
kind: StatefulSet
apiVersion: apps/v1
metadata: {name: db, namespace: data}
spec:
  replicas: 2
  template: {spec: {hostNetwork: true, containers: [{name: c, ports: [{containerPort: 80}]}]}}
  volumeClaimTemplates:
  - metadata: {name: disk}
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
---
kind: Job
apiVersion: batch/v1
metadata: {name: once}
spec: {parallelism: 8, completions: 5, template: {spec: {containers: [{name: c}]}}}
---
kind: ConfigMap
apiVersion: v1
metadata: {name: other}
)",
                                                      snapshot);
  ASSERT_EQ(read.size(), 2U);
  EXPECT_EQ(read[0].name, "StatefulSet data/db");
  ASSERT_EQ(read[0].pods.size(), 2U);
  EXPECT_EQ(read[0].pods[1]->spec.volumes.front().claim_name, "disk-db-1");
  EXPECT_EQ(read[0].pods[1]->spec.containers.front().ports.front().host_port, 80);
  EXPECT_EQ(read[0].claims[1]->meta.name, "disk-db-1");
  EXPECT_EQ(read[1].pods.size(), 5U);
  EXPECT_EQ(read[1].pods[0]->spec.scheduler_name, "default-scheduler");
}

TEST(Manifest, SaysWhatIsWrongWithAFile) {
  const std::vector<std::pair<std::string, std::string>> table = {
      {"kind: ConfigMap\napiVersion: v1\n", "job.yaml has no Pod, Deployment"},
      {"kind: Job\napiVersion: batch/v1\nmetadata: {name: j}\n", "job.yaml:1: Job: spec.template"},
      {"kind: Job\napiVersion: batch/v1\nspec: {parallelism: many}\n", "its number of pods"},
      {"kind: Deployment\napiVersion: apps/v1\nmetadata: {name: a}\nspec: {replicas: 2, template: "
       "{metadata: [], spec: 7}}\n",
       "misplaced"},
      {"kind: Deployment\napiVersion: apps/v1\nspec: {replicas: 2000000}\n", "are too many"},
  };
  for (const auto& [yaml, says] : table) {
    input::TextWindow text{std::string(yaml)};
    const auto read = input::readManifest(text, "job.yaml", {});
    ASSERT_FALSE(read.has_value()) << says;
    EXPECT_THAT(read.error().message(), HasSubstr(says));
  }
}

}  // namespace
}  // namespace stowage::planning
