// Tests that the pods read from a manifest get the fields that admission plugins and controllers
// would add in a cluster. Also tests the notes that the reader produces for the user.
#include "input/manifests/manifest.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <filesystem>
#include <fstream>
#include <string>
#include <vector>

#include "kubeapi/decode.h"
#include "kubeapi/resources.h"
#include "planning/questions/fit.h"
#include "unit/simulation/small_cluster.h"

namespace stowage::input {
namespace {

using simulation::SmallCluster;

using ::testing::AllOf;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

std::string object(const std::string& type, const std::string& name, const std::string& rest) {
  const std::size_t blank = type.find(' ');
  return fmt::format("---\n{{apiVersion: {}, kind: {}, metadata: {{name: {}}}, {}}}\n",
                     type.substr(0, blank), type.substr(blank + 1), name, rest);
}
std::string containers(const std::string& resources = "requests: {cpu: 1}") {
  return "containers: [{name: c, resources: {" + resources + "}}]";
}
std::string podWith(const std::string& spec) {
  return object("v1 Pod", "p", "spec: {" + spec + "}");
}
std::string templateOf(const std::string& pod = containers()) {
  return "template: {metadata: {labels: {app: web}}, spec: {" + pod + "}}";
}
std::string deployment(int replicas, const std::string& pod = containers(),
                       const std::string& name = "web") {
  return object("apps/v1 Deployment", name,
                fmt::format("spec: {{replicas: {}, {}}}", replicas, templateOf(pod)));
}
std::string database(const std::string& claim = "") {
  return object("apps/v1 StatefulSet", "db",
                "spec: {replicas: 2, " + templateOf() +
                    ", volumeClaimTemplates: [{metadata: {name: data}, spec: {" + claim +
                    "accessModes: [ReadWriteOnce], resources: {requests: {storage: 2Gi}}}}]}");
}
std::string apart(const std::string& term) {
  return containers() +
         ", affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: "
         "[{topologyKey: kubernetes.io/hostname, " +
         term + "}]}}";
}

// The cluster has two nodes with 4 CPUs each.
class Applied : public ::testing::Test {
 protected:
  Applied() {
    for (const char* name : {"n1", "n2"})
      objects.put(testing::makeNode(name)
                      .cpu("4")
                      .memory("8Gi")
                      .label("kubernetes.io/hostname", name)
                      .build());
  }

  base::Result<Manifest> read(const std::string& yaml) {
    TextWindow text{std::string(yaml)};
    return readManifest(text, "app.yaml", manifestOptions(cluster.snapshot));
  }
  std::string refusal(const std::string& yaml) {
    const auto found = read(yaml);
    return found ? "" : found.error().message();
  }
  planning::Fit ask(const std::string& yaml) {
    const auto found = read(yaml);
    EXPECT_TRUE(found.has_value()) << found.error().message();
    manifest = found ? *found : Manifest();
    return planning::fit(cluster.snapshot, manifest.workloads, nullptr);
  }
  std::string whyNot(const std::string& yaml) { return ask(yaml).pods.at(0).message; }
  std::int64_t milliCpu(const std::string& yaml) {
    for (const auto& [name, amount] :
         kubeapi::podRequests(*ask(yaml).pods.at(0).pod, kubeapi::RequestSource::kSpec).amounts) {
      if (name == "cpu") return amount;
    }
    return 0;
  }
  template <typename T>
  void has(const std::string& json) {
    objects.put(kubeapi::Decoder<T>().object(json).value());
  }
  void runs(const std::string& name, const std::string& node, const std::string& cpu,
            const std::string& deployment) {
    auto pod = testing::makePod(name)
                   .cpu(cpu)
                   .label("app", "web")
                   .label("pod-template-hash", "abc")
                   .owner("ReplicaSet", deployment + "-abc");
    if (!node.empty()) pod.node(node);
    objects.put(pod.build());
  }

  SmallCluster cluster;
  snapshot::ClusterObjects& objects = cluster.snapshot.objects;
  Manifest manifest;
};

TEST_F(Applied, PodLevelLimitsBecomeRequestsUnlessContainersHaveRequests) {
  EXPECT_EQ(milliCpu(podWith("resources: {limits: {cpu: 30}}, " + containers(""))), 30'000);
  EXPECT_EQ(milliCpu(podWith("resources: {limits: {cpu: 30}}, " + containers())), 1000);
}

TEST_F(Applied, ASparkApplicationCreatesADriverAndExecutorsWithRequests) {
  const auto spark = [](const std::string& executor) {
    return object("sparkoperator.k8s.io/v1beta2 SparkApplication", "pi",
                  "spec: {driver: {coreRequest: 500m}, executor: {" + executor + "}}");
  };
  const planning::Fit fit = ask(spark("instances: 500, cores: 4, memory: 4g, " + templateOf()));
  EXPECT_EQ(fit.pods.size(), 501U);
  EXPECT_EQ(fit.unplaced, 499U);
  EXPECT_EQ(kubeapi::podRequests(*fit.pods.back().pod, kubeapi::RequestSource::kSpec).amounts,
            (kubeapi::ResourceAmounts{{"cpu", 4000}, {"memory", (4096LL + 409) << 20}}));
  EXPECT_EQ(ask(object("sparkoperator.k8s.io/v1alpha1 SparkConnect", "c",
                       "spec: {server: {cores: 2}, executor: {instances: 20}}"))
                .pods.size(),
            21U);
  EXPECT_THAT(refusal(spark("memory: much")),
              HasSubstr("is not a valid value for spark.executor.memory"));
}

TEST_F(Applied, HelmHooksThatAnInstallDoesNotRunAreIgnored) {
  const auto hook = [](const std::string& name) {
    return object("v1 Pod", name + ", annotations: {helm.sh/hook: " + name + "}",
                  "spec: {" + containers() + "}");
  };
  EXPECT_EQ(ask(deployment(1) + hook("test") + hook("pre-install")).pods.size(), 2U);
  EXPECT_THAT(manifest.notes,
              Contains(HasSubstr("during an install or upgrade: Pod default/test")));
}

TEST_F(Applied, LimitRangesGiveDefaults) {
  cluster.snapshot.admission = {
      {"LimitRange", R"({"metadata": {"name": "d", "namespace": "default"},
      "spec": {"limits": [{"type": "Container", "max": {"cpu": "2"}}]}})"}};
  EXPECT_EQ(ask(deployment(1, containers(""))).more, 3U);
  EXPECT_THAT(manifest.notes, ElementsAre(HasSubstr("LimitRange default/d")));
  const std::string changed = object(
      "v1 LimitRange", "d", "spec: {limits: [{type: Container, defaultRequest: {cpu: 500m}}]}");
  EXPECT_EQ(milliCpu(deployment(1, containers("")) + changed), 500);

  const std::string limited = podWith("resources: {limits: {cpu: 3}}, " + containers(""));
  EXPECT_EQ(milliCpu(limited), 3000);
  cluster.snapshot.features = kubeapi::schedulerFeatures(37);
  EXPECT_EQ(milliCpu(limited), 2000);
}

TEST_F(Applied, PodsThatALimitRangeRefusesDoNotFit) {
  const std::vector<std::pair<std::string, std::string>> table = {
      {"type: Container, min: {cpu: 2}", "minimum cpu usage per Container is 2, but request is 1"},
      {"type: Container, max: {cpu: 500m}", "maximum cpu usage per Container is 500m"},
      {"type: Container, default: {cpu: 500m}", "is 1, which is above its limit of 500m"},
      {"type: Container, default: {cpu: 3}, maxLimitRequestRatio: {cpu: 2}", "at most 2 times"},
      {"type: Pod, max: {memory: 1Gi}", "but no limit is specified"},
      {"type: PersistentVolumeClaim, max: {storage: 1Gi}", "but request is 2Gi"}};
  for (const auto& [item, says] : table) {
    EXPECT_THAT(
        whyNot(database() + object("v1 LimitRange", "r", "spec: {limits: [{" + item + "}]}")),
        AllOf(HasSubstr("the API server would refuse it"), HasSubstr(says)));
  }
}

TEST_F(Applied, ARuntimeClassAddsOverheadSelectorAndTolerations) {
  objects.put(testing::makeNode("vm")
                  .cpu("7")
                  .label("vm", "kata")
                  .taint("vm", "", kubeapi::TaintEffect::kNoSchedule)
                  .build());
  const std::string pod = podWith("runtimeClassName: kata, " + containers());
  const std::string kata = object("node.k8s.io/v1 RuntimeClass", "kata",
                                  "overhead: {podFixed: {cpu: 2}}, scheduling: {nodeSelector: {vm: "
                                  "kata}, tolerations: [{key: vm, operator: Exists}]}");
  const planning::Fit found = ask(pod + kata);
  EXPECT_EQ(found.pods.at(0).node, "vm");
  EXPECT_EQ(found.more, 1U);
  EXPECT_THAT(
      whyNot(podWith("runtimeClassName: kata, nodeSelector: {vm: none}, " + containers()) + kata),
      HasSubstr("selects nodes with vm=kata"));
  // The DaemonSet controller ignores the node selector of the RuntimeClass. It therefore also
  // creates pods for n1 and n2, where they cannot run.
  const std::string daemon = templateOf("runtimeClassName: kata, " + containers());
  EXPECT_EQ(ask(object("apps/v1 DaemonSet", "d", "spec: {" + daemon + "}") + kata).unplaced, 2U);
  EXPECT_EQ(ask(pod).unplaced, 0U);
  EXPECT_THAT(manifest.notes, ElementsAre(HasSubstr("RuntimeClass kata is not known")));
  cluster.snapshot.admission = {{"RuntimeClass", R"({"metadata": {"name": "other"}})"}};
  EXPECT_THAT(whyNot(pod), HasSubstr("there is no RuntimeClass kata"));
}

TEST_F(Applied, APriorityClassCanForbidPreemption) {
  cluster.pod("a", "n1", "4").pod("b", "n2", "4");
  const auto preempted = [&](const std::string& policy) {
    return ask(podWith("priorityClassName: high, " + containers()) +
               object("scheduling.k8s.io/v1 PriorityClass", "high",
                      "value: 9, preemptionPolicy: " + policy))
        .preempted.size();
  };
  EXPECT_EQ(preempted("PreemptLowerPriority"), 1U);
  EXPECT_EQ(preempted("Never"), 0U);
}

TEST_F(Applied, AffinityRulesSeeTheLabelsThatControllersAdd) {
  EXPECT_EQ(ask(object("batch/v1 Job", "j",
                       "spec: {parallelism: 4, " +
                           templateOf(apart("labelSelector: {matchLabels: {job-name: j}}")) + "}"))
                .unplaced,
            2U);
  runs("old-1", "n1", "1", "old");
  runs("old-2", "n2", "1", "old");
  const std::string web = "labelSelector: {matchLabels: {app: web}}, ";
  EXPECT_EQ(ask(deployment(3, apart(web + "matchLabelKeys: [pod-template-hash]"))).unplaced, 1U);
  EXPECT_EQ(ask(deployment(3, apart(web + "mismatchLabelKeys: [pod-template-hash]"))).unplaced, 3U);
}

TEST_F(Applied, ExtendedResourcesAreToleratedOnEksAndGke) {
  auto node = testing::makeNode("gpu")
                  .cpu("4")
                  .allocatable("nvidia.com/gpu", "1")
                  .taint("nvidia.com/gpu", "present", kubeapi::TaintEffect::kNoSchedule);
  objects.put(node.build());
  const std::string pod = podWith(containers("limits: {nvidia.com/gpu: 1}"));
  EXPECT_EQ(ask(pod).unplaced, 1U);
  EXPECT_THAT(manifest.notes, ElementsAre(HasSubstr("ExtendedResourceToleration")));
  objects.put(testing::makeNode("other").label("eks.amazonaws.com/nodegroup", "a").build());
  EXPECT_EQ(ask(pod).unplaced, 0U);
  EXPECT_THAT(manifest.notes, ElementsAre(HasSubstr("as on EKS and GKE")));
}

TEST_F(Applied, ClaimsGetTheNewestDefaultClass) {
  has<kubeapi::StorageClass>(
      R"({"metadata": {"name": "new", "creationTimestamp": "2025-01-01T00:00:00Z",
      "annotations": {"storageclass.beta.kubernetes.io/is-default-class": "true"}}, "provisioner": "a"})");
  has<kubeapi::StorageClass>(
      R"({"metadata": {"name": "aged", "creationTimestamp": "2024-01-01T00:00:00Z",
      "annotations": {"storageclass.kubernetes.io/is-default-class": "true"}}, "provisioner": "a"})");
  ask(database());
  EXPECT_EQ(manifest.workloads.at(0).claims.at(0)->storage_class, Symbol("new"));
  ask(database() + object("storage.k8s.io/v1 StorageClass",
                          "own, annotations: {storageclass.kubernetes.io/is-default-class: 'true'}",
                          "provisioner: a"));
  EXPECT_EQ(manifest.workloads.at(0).claims.at(0)->storage_class, Symbol("own"));
}

TEST_F(Applied, ClaimsThatNeverBindDoNotFit) {
  EXPECT_EQ(ask(database("storageClassName: fast, ")).unplaced, 0U);
  EXPECT_THAT(manifest.notes, ElementsAre(HasSubstr("claims are assumed to get volumes")));
  has<kubeapi::StorageClass>(
      R"({"metadata": {"name": "local"}, "provisioner": "kubernetes.io/no-provisioner"})");
  const std::vector<std::pair<std::string, std::string>> table = {
      {"storageClassName: fast, ", "there is no StorageClass fast"},
      {"", "there is no default StorageClass"},
      {"storageClassName: local, ", "has no provisioner"},
      {"volumeName: gone, ", "PersistentVolume gone is missing"}};
  for (const auto& [claim, says] : table) {
    EXPECT_EQ(ask(database(claim)).unplaced, 2U) << says;
    EXPECT_THAT(manifest.notes, ElementsAre(HasSubstr(says)));
  }
}

TEST_F(Applied, EachVolumeOfTheManifestServesOneClaim) {
  const auto volume = [](const std::string& name, const std::string& size) {
    return object(
        "v1 PersistentVolume", name,
        "spec: {storageClassName: local, accessModes: [ReadWriteOnce], capacity: {storage: " +
            size +
            "}, local: {path: /d}, nodeAffinity: {required: {nodeSelectorTerms: "
            "[{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [n2]}]}]}}}");
  };
  for (const std::string mode : {"Immediate", "WaitForFirstConsumer"}) {
    const planning::Fit found = ask(
        database("storageClassName: local, ") + volume("small", "1Gi") + volume("large", "5Gi") +
        object("storage.k8s.io/v1 StorageClass", "local",
               "provisioner: kubernetes.io/no-provisioner, volumeBindingMode: " + mode));
    EXPECT_EQ(found.pods.at(0).node, "n2") << mode;
    EXPECT_EQ(found.unplaced, 1U) << mode;
  }
}

TEST_F(Applied, AStatefulSetKeepsTheClaimsThatExist) {
  has<kubeapi::PersistentVolumeClaim>(R"({"metadata": {"name": "data-db-0", "namespace": "default"},
      "spec": {"volumeName": "v"}, "status": {"phase": "Lost"}})");
  EXPECT_THAT(whyNot(database()), HasSubstr("non-existent persistentvolume"));
}

TEST_F(Applied, AnAutoscalerRaisesTheReplicas) {
  const std::string scaler =
      object("autoscaling/v2 HorizontalPodAutoscaler", "any",
             "spec: {minReplicas: 5, scaleTargetRef: {kind: Deployment, name: web}}");
  EXPECT_EQ(ask(deployment(1) + scaler).pods.size(), 5U);
  EXPECT_THAT(manifest.notes, ElementsAre(HasSubstr("the minimum of its autoscaler")));
  EXPECT_EQ(ask(deployment(6) + scaler).pods.size(), 6U);
  EXPECT_EQ(ask(deployment(0) + scaler).pods.size(), 0U);
}

TEST_F(Applied, ReportsMisspeltFieldsAndOutdatedApiVersions) {
  ask(podWith("nodeselector: {a: b}, " + containers("request: {cpu: 9}")));
  EXPECT_THAT(manifest.notes, Contains(HasSubstr("nodeselector, containers[0].resources.request")));
  ask(object("apps/v1beta2 Deployment", "web", "spec: {replica: 3, " + templateOf() + "}"));
  EXPECT_THAT(manifest.notes,
              ElementsAre(HasSubstr("only with apiVersion apps/v1"), HasSubstr("spec.replica")));
  EXPECT_THAT(whyNot(podWith(containers("requests: {CPU: 9}"))),
              HasSubstr("CPU, which is not a resource name"));
  EXPECT_THAT(refusal(podWith("container: [{name: c}]")),
              HasSubstr("Pod: the pod has no containers"));
}

TEST_F(Applied, OnlyAResourceQuotaInTheWorkloadsNamespaceCausesANote) {
  ask(deployment(1) + object("v1 ResourceQuota", "q", "spec: {}") +
      object("v1 ResourceQuota", "r, namespace: other", "spec: {}"));
  EXPECT_THAT(manifest.notes, ElementsAre(HasSubstr("ResourceQuota default/q may refuse")));
}

TEST_F(Applied, WorkloadsOfDifferentKindsMayShareAName) {
  const planning::Fit found =
      ask(deployment(1) + object("batch/v1 Job", "web", "spec: {" + templateOf() + "}") +
          object("v1 ReplicationController", "web", "spec: {replicas: 2, " + templateOf() + "}"));
  EXPECT_EQ(found.pods.size(), 4U);
  EXPECT_EQ(found.unplaced, 0U);
  EXPECT_NE(found.pods.at(0).pod->meta.name, found.pods.at(1).pod->meta.name);
  EXPECT_EQ(found.more, 1U);
  EXPECT_EQ(ask(deployment(1) + deployment(3)).pods.size(), 3U);
  EXPECT_THAT(manifest.notes, ElementsAre(HasSubstr("the last one counts")));
}

TEST_F(Applied, AManifestReplacesItsOwnRunningPods) {
  for (const std::string node : {"n1", "n2"}) {
    runs("small-" + node, node, "1", "small");
    runs("large-" + node, node, "3", "large");
  }
  runs("small-waits", "", "1", "small");
  cluster.pod("waits", "", "2");
  const std::string large = deployment(2, containers("requests: {cpu: 3}"), "large");
  const planning::Fit same = ask(deployment(2, containers(), "small") + large);
  EXPECT_EQ(same.unplaced, 0U);
  EXPECT_EQ(same.more, 0U);
  EXPECT_THAT(manifest.notes, ElementsAre(HasSubstr("replace those that run already")));
  EXPECT_EQ(ask(deployment(3, containers(), "small") + large).unplaced, 1U);
  EXPECT_EQ(ask(object("apps/v1 Deployment", "large", "spec: {" + templateOf() + "}")).pods.size(),
            2U);
}

TEST_F(Applied, CountingHowManyMoreCopiesFitIgnoresPreemption) {
  const planning::Fit found =
      ask(deployment(1) +
          deployment(1, "priorityClassName: system-node-critical, " + containers(), "api"));
  EXPECT_EQ(found.more, 3U);
}

TEST_F(Applied, OtherKindsWithTemplatesAreSimulated) {
  const std::string pod = templateOf();
  const std::vector<std::pair<std::string, std::size_t>> table = {
      {"replicas: 3, " + pod, 3},
      {"replicatedJobs: [{replicas: 2, template: {spec: {parallelism: 3, " + pod + "}}}]", 6},
      {"head: {" + pod + "}, workers: [{replicas: 2, numOfHosts: 2, " + pod + "}]", 5},
      {"replicas: 2, group: {size: 3, workerT" + pod.substr(1) + "}", 6}};
  for (const auto& [spec, pods] : table) {
    EXPECT_EQ(ask(object("example.test/v1 Thing", "t", "spec: {" + spec + "}")).pods.size(), pods)
        << spec;
    EXPECT_THAT(manifest.notes, ElementsAre(HasSubstr("Thing default/t is assumed to have")));
  }
}

TEST_F(Applied, ReportsUnsupportedKindsThatMayCreatePods) {
  const std::string others =
      object("example.test/v1 Cluster", "orders", "spec: {instances: 3}") +
      object("example.test/v1 JobTemplate", "t", "spec: {" + templateOf() + "}") +
      object("v1 deployment", "typo", "spec: {}") + object("v1 Service", "s", "spec: {}") +
      object("rbac.authorization.k8s.io/v1 Role", "r", "rules: []");
  const auto named = HasSubstr("create: Cluster orders, JobTemplate t, deployment typo");
  ask(deployment(1) + others);
  EXPECT_THAT(manifest.notes,
              ElementsAre(AllOf(named, Not(HasSubstr("Service")), Not(HasSubstr("Role")))));
  EXPECT_THAT(refusal(others), named);
}

TEST_F(Applied, SizeLimitsApplyToTheWholeManifest) {
  EXPECT_THAT(refusal(deployment(2) + deployment(149'999, containers(), "api")),
              HasSubstr("150001 pods are too many"));
  std::string many;
  for (int i = 0; i < 200; ++i) many += "{name: c},";
  EXPECT_THAT(refusal(deployment(100'000, "containers: [" + many + "{name: c}]")),
              HasSubstr("GiB of memory"));
}

class ManifestFolder : public ::testing::Test {
 protected:
  ~ManifestFolder() override {
    std::error_code error;
    std::filesystem::remove_all(folder, error);
  }
  std::string write(const std::string& name, const std::string& text) {
    std::filesystem::create_directories((folder / name).parent_path());
    std::ofstream(folder / name) << text;
    return folder / name;
  }
  static std::string refusal(const std::string& path) {
    const auto read = readManifestFiles({path}, {});
    return read ? "" : read.error().message();
  }
  std::filesystem::path folder = ::testing::TempDir() + "manifests-" + std::to_string(getpid());
};

TEST_F(ManifestFolder, IsReadAsByKubectl) {
  write("a.yaml", deployment(1));
  write("README.md", "# not read");
  write("more/b.yml", deployment(1, containers(), "api"));
  ManifestOptions options;
  const Manifest flat = readManifestFiles({folder}, options).value();
  EXPECT_EQ(flat.workloads.size(), 1U);
  EXPECT_THAT(flat.notes, ElementsAre(HasSubstr("-R reads them")));
  options.recursive = true;
  const Manifest deep = readManifestFiles({folder}, options).value();
  EXPECT_EQ(deep.workloads.size(), 2U);
  EXPECT_THAT(deep.notes, IsEmpty());
}

TEST_F(ManifestFolder, AKustomizationOrHelmChartIsRefusedWithTheCommandToRun) {
  write("base/kustomization.yaml", "resources: [a.yaml]\n");
  EXPECT_THAT(refusal(folder / "base"),
              HasSubstr("kubectl kustomize " + (folder / "base").string() + " |"));
  write("chart/Chart.yaml", "name: app\n");
  EXPECT_THAT(refusal(folder / "chart"), HasSubstr("is a Helm chart; run: helm template"));
  EXPECT_THAT(refusal(write("t.yaml", "{{- if .Values.on }}\nkind: Pod\n{{- end }}\n")),
              HasSubstr("t.yaml is a Helm template"));
}

}  // namespace
}  // namespace stowage::input
