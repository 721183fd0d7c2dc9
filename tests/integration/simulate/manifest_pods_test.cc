// For randomly generated manifests, checks that `simulate -f` predicts the pods and claims that a
// real API server and its controllers create.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <chrono>
#include <initializer_list>
#include <iostream>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "base/rng.h"
#include "input/manifests/manifest.h"
#include "kubeapi/decode.h"
#include "kubeapi/encode.h"
#include "testing/controlplane/control_plane.h"

namespace stowage::simulation {
namespace {

using namespace std::chrono_literals;

constexpr std::uint64_t kSeed = 1;
constexpr int kNamespaces = 6;
constexpr int kWorkloads = 180;

constexpr const char* kOfCluster = R"(---
{apiVersion: v1, kind: Node, metadata: {name: plain}}
---
{apiVersion: v1, kind: Node, metadata: {name: vm, labels: {vm: kata}}, spec: {taints: [{key: vm, effect: NoSchedule}]}}
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: usual}, value: 5, globalDefault: true}
---
{apiVersion: node.k8s.io/v1, kind: RuntimeClass, metadata: {name: heavy}, handler: a, overhead: {podFixed: {cpu: 250m}}}
---
{apiVersion: storage.k8s.io/v1, kind: StorageClass, provisioner: example.test/a,
 metadata: {name: aged, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}}
---
{apiVersion: v1, kind: LimitRange, metadata: {name: r, namespace: n1},
 spec: {limits: [{type: Container, default: {cpu: 1, memory: 512Mi}, defaultRequest: {cpu: 200m}}]}}
---
{apiVersion: v1, kind: LimitRange, metadata: {name: r, namespace: n2},
 spec: {limits: [{type: Container, min: {cpu: 200m}, max: {memory: 1024Mi}}]}}
)";

constexpr const char* kOfManifest = R"(---
{apiVersion: v1, kind: LimitRange, metadata: {name: r, namespace: n3},
 spec: {limits: [{type: Container, max: {cpu: 2}, maxLimitRequestRatio: {cpu: 5}}, {type: Pod, max: {cpu: 5}}]}}
---
{apiVersion: v1, kind: LimitRange, metadata: {name: r, namespace: n4},
 spec: {limits: [{type: Container, min: {memory: 64Mi}}, {type: PersistentVolumeClaim, max: {storage: 5Gi}}]}}
---
{apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: {name: patient}, value: 90, preemptionPolicy: Never}
---
{apiVersion: node.k8s.io/v1, kind: RuntimeClass, metadata: {name: kata}, handler: b, overhead: {podFixed: {memory: 100Mi}},
 scheduling: {nodeSelector: {vm: kata}, tolerations: [{key: vm, operator: Exists}]}}
---
{apiVersion: storage.k8s.io/v1, kind: StorageClass, provisioner: example.test/a,
 metadata: {name: young, annotations: {storageclass.beta.kubernetes.io/is-default-class: "true"}}}
)";

constexpr const char* kProbes = R"(---
{apiVersion: v1, kind: Pod, metadata: {name: p, namespace: n4},
 spec: {priorityClassName: patient, runtimeClassName: kata, containers: [{name: c, image: a}]}}
---
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: p, namespace: n4},
 spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}
)";

class Generator {
 public:
  // Returns the manifest of a random workload whose pods have the label app=`name`.
  std::string workload(const std::string& name) {
    const std::string kind =
        pick({"Pod", "Deployment", "Deployment", "StatefulSet", "StatefulSet", "Job", "Job",
              "DaemonSet", "ReplicaSet", "ReplicationController"});
    const std::string labels = "labels: {app: " + name + ", tier: a}";
    const std::string head =
        fmt::format("---\n{{kind: {}, metadata: {{name: {}, namespace: n{}, {}}}, ", kind, name,
                    rng_.below(kNamespaces), labels);
    if (kind == "Pod") return head + "apiVersion: v1, spec: {" + pod(name) + "}}\n";
    std::string version = "apps/v1";
    std::string spec = "selector: {matchLabels: {app: " + name + "}}, ";
    if (kind == "ReplicationController") {
      version = "v1";
      spec.clear();
    }
    if (kind == "Job") {
      version = "batch/v1";
      spec = pick({"", "parallelism: 2, ", "parallelism: 3, completions: 2, ",
                   "parallelism: 2, completions: 4, completionMode: Indexed, "});
    } else if (kind != "DaemonSet") {
      spec += pick({"", "replicas: 2, "});
    }
    if (kind == "StatefulSet") {
      spec += "podManagementPolicy: Parallel, " + pick({"", "ordinals: {start: 3}, "});
      spec +=
          "volumeClaimTemplates: [{metadata: {name: data}, spec: {accessModes: [ReadWriteOnce], ";
      spec += pick({"", "", "storageClassName: aged, ", "storageClassName: '', "});
      spec += "resources: {requests: {storage: " + pick({"1Gi", "9Gi"}) + "}}}}], ";
    }
    return fmt::format(
        "{}apiVersion: {}, spec: {{{}template: {{metadata: {{{}}}, spec: {{{}{}}}}}}}}}\n", head,
        version, spec, labels, kind == "Job" ? "restartPolicy: Never, " : "", pod(name));
  }

 private:
  std::string pick(std::initializer_list<const char*> choices) {
    return choices.begin()[rng_.below(choices.size())];
  }
  std::string container(const std::string& name, const std::string& more = "") {
    return "{name: " + name + ", image: a, " + more + "resources: {" +
           pick({"", "", "requests: {cpu: 500m}", "requests: {cpu: 100m, memory: 128Mi}",
                 "limits: {cpu: 1, memory: 256Mi}", "requests: {cpu: 1500m}",
                 "requests: {cpu: 300m}, limits: {cpu: 900m, example.test/gpu: 1}"}) +
           "}}";
  }
  std::string rule(const std::string& name, const std::string& field) {
    std::string text =
        "topologyKey: zone, labelSelector: {matchLabels: {app: " + name + "}}, " + field + ": [";
    return text +
           pick({"tier", "pod-template-hash", "controller-revision-hash, absent",
                 "apps.kubernetes.io/pod-index", "job-name, batch.kubernetes.io/controller-uid"}) +
           "]";
  }
  std::string pod(const std::string& name) {
    std::string spec =
        pick({"", "", "priorityClassName: patient, ", "priorityClassName: system-node-critical, "});
    spec += pick({"", "", "runtimeClassName: kata, ", "runtimeClassName: heavy, "});
    if (rng_.below(30) == 0 && spec.empty())
      spec = pick({"priorityClassName: absent, ", "runtimeClassName: absent, "});
    spec += pick({"", "", "", "resources: {limits: {cpu: 4, memory: 4096Mi}}, ",
                  "resources: {requests: {memory: 2048Mi}}, ",
                  "resources: {requests: {cpu: 2}, limits: {cpu: 4}}, "});
    spec += pick({"", "", "hostNetwork: true, "});
    spec += pick({"", "",
                  "tolerations: [{key: node.kubernetes.io/not-ready, operator: Exists, effect: "
                  "NoExecute, tolerationSeconds: 9}], "});
    spec += pick({"", "volumes: [{name: data, emptyDir: {}}], "});
    if (rng_.below(3) == 0) {
      const std::string term = rule(name, pick({"matchLabelKeys", "mismatchLabelKeys"}));
      spec += "affinity: {" + pick({"podAffinity", "podAntiAffinity"});
      spec += rng_.below(2) == 0
                  ? ": {requiredDuringSchedulingIgnoredDuringExecution: [{" + term + "}]}}, "
                  : ": {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, "
                    "podAffinityTerm: {" +
                        term + "}}]}}, ";
    }
    if (rng_.below(3) == 0)
      spec += "topologySpreadConstraints: [{maxSkew: 1, whenUnsatisfiable: DoNotSchedule, " +
              rule(name, "matchLabelKeys") + "}], ";
    if (rng_.below(3) == 0) {
      spec += "initContainers: [" + container("first", pick({"", "restartPolicy: Always, "}));
      spec += ", " + container("second") + "], ";
    }
    return spec + "containers: [" +
           container("main", "ports: [{containerPort: 80, protocol: TCP}], ") + "]";
  }

  base::Rng rng_{kSeed};
};

// Serializes the fields that affect scheduling, without generated names and hashes.
std::string comparable(kubeapi::Pod pod) {
  std::map<std::string, std::string> hashes;
  for (const char* key : {"pod-template-hash", "controller-revision-hash", "controller-uid"}) {
    if (const base::Symbol* value = pod.meta.labels.find(key))
      hashes['"' + value->str() + '"'] = key;
  }
  kubeapi::ObjectMeta meta;
  meta.ns = pod.meta.ns;
  meta.labels = pod.meta.labels;
  for (const auto& owner : pod.meta.owners)
    meta.owners.push_back({owner.api_version, owner.kind, {}, {}, owner.controller});
  pod.meta = meta;
  pod.status = {};
  std::ranges::sort(pod.spec.tolerations, {}, [](const auto& each) { return each.key.view(); });
  std::string json;
  kubeapi::JsonOut out(json);
  out.element([&] { encode(pod, out); });
  for (const auto& [hash, name] : hashes) {
    for (auto at = json.find(hash); at != std::string::npos; at = json.find(hash))
      json.replace(at, hash.size(), name);
  }
  return json;
}

std::string comparable(const kubeapi::PersistentVolumeClaim& claim) {
  return fmt::format("{} {} {}", kubeapi::objectKey(claim.meta),
                     claim.storage_class.value_or("none").view(), claim.request.toString());
}

class ManifestPodsIt : public ::testing::Test {
 protected:
  std::string kubectl(const std::vector<std::string>& arguments, const std::string& input = "") {
    const testing::CommandResult done = server.kubectlWithInput(arguments, input);
    EXPECT_EQ(done.exit_code, 0) << done.output;
    return done.output;
  }
  template <typename T>
  std::vector<std::shared_ptr<const T>> list(const std::string& path) {
    return kubeapi::Decoder<T>().list(kubectl({"get", "--raw", path})).value().items;
  }

  snapshot::Snapshot snapshot() {
    snapshot::Snapshot made;
    made.features = kubeapi::schedulerFeatures(server.minor());
    for (const auto& node : list<kubeapi::Node>("/api/v1/nodes")) made.objects.put(node);
    for (const auto& each : list<kubeapi::StorageClass>("/apis/storage.k8s.io/v1/storageclasses"))
      made.objects.put(each);
    for (const snapshot::AdmissionResource& resource : snapshot::kAdmissionResources) {
      const std::string group = resource.group;
      const std::string text = kubectl(
          {"get", "--raw", (group.empty() ? "/api" : "/apis/" + group) + "/v1/" + resource.plural});
      for (const input::JsonField& item : input::JsonField(text)["items"].items())
        made.admission.push_back({resource.kind, std::string(item.json())});
    }
    return made;
  }

  // Returns the names of the workloads that have a FailedCreate event.
  std::set<std::string> refusedByServer() {
    std::set<std::string> names;
    const std::string text =
        kubectl({"get", "--raw", "/api/v1/events?fieldSelector=reason=FailedCreate"});
    for (const input::JsonField& event : input::JsonField(text)["items"].items()) {
      const std::string name = event["involvedObject"]["name"].text();
      names.insert(name.substr(0, name.find('-')));
    }
    return names;
  }

  testing::ControlPlane& server = testing::ControlPlane::instance();
};

TEST_F(ManifestPodsIt, PredictedPodsAndClaimsMatchThoseOfARealCluster) {
  std::string namespaces;
  for (int i = 0; i < kNamespaces; ++i)
    namespaces +=
        fmt::format("---\n{{apiVersion: v1, kind: Namespace, metadata: {{name: n{}}}}}\n", i);
  kubectl({"create", "-f", "-"}, namespaces + kOfCluster);
  server.startControllers("deployment,replicaset,replicationcontroller,statefulset,daemonset,job");
  const snapshot::Snapshot before = snapshot();

  Generator generator;
  std::map<std::string, std::string> texts;
  std::string workloads;
  for (int i = 0; i < kWorkloads; ++i) {
    const std::string name = fmt::format("w{}", i);
    workloads += texts[name] = generator.workload(name);
  }
  input::TextWindow text(workloads + kOfManifest);
  const auto manifest = input::readManifest(text, "generated", input::manifestOptions(before));
  ASSERT_TRUE(manifest.has_value()) << manifest.error().message();

  // Creation timestamps have a resolution of one second, so wait until the StorageClass "young"
  // will get a later timestamp than "aged". Then wait until the admission plugins' caches have the
  // new objects.
  const auto aged = *before.objects.all<kubeapi::StorageClass>().at(0)->meta.creation_time;
  ASSERT_TRUE(testing::waitFor([&] { return std::chrono::system_clock::now() > aged + 1s; }, 60s));
  kubectl({"create", "-f", "-"}, kOfManifest);
  ASSERT_TRUE(testing::waitFor(
      [&] {
        const auto probed = server.kubectlWithInput(
            {"create", "--dry-run=server", "-o", "json", "-f", "-"}, kProbes);
        return probed.exit_code == 0 && probed.output.find("young") != std::string::npos &&
               probed.output.find("64Mi") != std::string::npos;
      },
      60s));
  // Ignore the exit code, because the server is expected to refuse some of the pods.
  const std::string created = server.kubectlWithInput({"create", "-f", "-"}, workloads).output;

  const auto name_of = [](const input::Workload& each) {
    return each.name.substr(each.name.find('/') + 1);
  };
  std::map<std::string, std::multiset<std::string>> pods;
  std::set<std::string> refused;
  EXPECT_TRUE(testing::waitFor(
      [&] {
        pods.clear();
        for (const auto& pod : list<kubeapi::Pod>("/api/v1/pods"))
          pods[pod->meta.labels.find("app")->str()].insert(comparable(*pod));
        refused = refusedByServer();
        return std::ranges::all_of(manifest->workloads, [&](const input::Workload& each) {
          if (!each.refusal.empty() && refused.contains(name_of(each))) return true;
          return each.name.starts_with("Pod ") || pods[name_of(each)].size() >= each.pods.size();
        });
      },
      120s))
      << created;

  std::set<std::string> claims;
  for (const auto& claim : list<kubeapi::PersistentVolumeClaim>("/api/v1/persistentvolumeclaims"))
    claims.insert(comparable(*claim));
  int accepted = 0;
  for (const input::Workload& workload : manifest->workloads) {
    SCOPED_TRACE(texts[name_of(workload)] + workload.refusal);
    std::multiset<std::string> assumed;
    if (workload.refusal.empty()) {
      ++accepted;
      for (const auto& pod : workload.pods) assumed.insert(comparable(*pod));
      for (const auto& claim : workload.claims)
        EXPECT_TRUE(claims.contains(comparable(*claim))) << comparable(*claim);
    }
    EXPECT_EQ(assumed, pods[name_of(workload)]);
  }
  std::cout << accepted << " of " << kWorkloads << " workloads have pods\n";
  EXPECT_GT(accepted, kWorkloads / 2);
  EXPECT_LT(accepted, kWorkloads);
}

}  // namespace
}  // namespace stowage::simulation
