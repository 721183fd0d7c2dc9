// Builds a cluster whose GPUs are published by a DRA driver. It writes the objects as YAML, and
// parses them in the same way as a user's saved cluster.
#pragma once

#include <fmt/format.h>
#include <gmock/gmock.h>

#include "input/read_cluster.h"
#include "input/unread_devices.h"

namespace stowage::simulation {

class DeviceCluster {
 public:
  static std::string object(const std::string& kind, const std::string& meta,
                            const std::string& rest) {
    return fmt::format("---\napiVersion: {}v1\nkind: {}\nmetadata: {{name: {}}}\n{}\n",
                       kind == "Pod" || kind == "Node" ? "" : "resource.k8s.io/", kind, meta, rest);
  }
  static std::string claimSpec(const std::string& fields = "") {
    return "{devices: {config: [{opaque: {driver: gpu.x, parameters: {key: secret}}}], "
           "requests: [{name: gpu, exactly: {deviceClassName: gpu, " +
           fields + "}}]}}";
  }
  static std::string selecting(const std::string& expression) {
    return "selectors: [{cel: {expression: \"" + expression + "\"}}]";
  }
  static constexpr const char* kFromTemplate =
      "resourceClaims: [{name: g, resourceClaimTemplateName: t}], containers: [{name: c, "
      "resources: {requests: {cpu: 1}}}]";
  static constexpr const char* kShared =
      "resourceClaims: [{name: g, resourceClaimName: shared}], containers: [{name: c, resources: "
      "{requests: {cpu: 1}}}]";
  static constexpr const char* kExtended =
      "containers: [{name: c, resources: {requests: {cpu: 1, a.io/gpu: 1}, limits: {a.io/gpu: "
      "1}}}]";

  DeviceCluster() { add("DeviceClass", "gpu", "spec: {extendedResourceName: a.io/gpu}"); }

  DeviceCluster& add(const std::string& kind, const std::string& meta, const std::string& rest) {
    objects_.emplace_back(kind, object(kind, meta, rest));
    return *this;
  }
  DeviceCluster& pluginNode(const std::string& name, int gpus) {
    return add(
        "Node", name,
        fmt::format("status: {{allocatable: {{cpu: 8, memory: 8Gi, pods: 99, a.io/gpu: {}}}}}",
                    gpus));
  }
  // Adds a node with the DRA devices d0, d1 and so on.
  DeviceCluster& node(const std::string& name, int gpus, const std::string& fields = "") {
    std::string devices;
    for (int i = 0; i < gpus; ++i)
      devices += fmt::format("{{name: d{0}, attributes: {{uuid: {{string: {1}d{0}}}}}, {2}}},", i,
                             name, fields);
    return pluginNode(name, 0).add(
        "ResourceSlice", name,
        fmt::format("spec: {{driver: gpu.x, nodeName: {0}, pool: {{name: {0}, resourceSliceCount: "
                    "1}}, devices: [{1}]}}",
                    name, devices));
  }
  DeviceCluster& pod(const std::string& name, const std::string& node, const std::string& spec,
                     const std::string& status = "") {
    return add(
        "Pod",
        fmt::format("{0}, uid: {0}, namespace: {1}, annotations: {{stowage.dev/movable: 'true'}}, "
                    "labels: {{{2}}}, {3}",
                    name, ns, labels, ownedBy(owner, node.empty() ? "waiting" : name)),
        fmt::format("spec: {{schedulerName: stowage-scheduler, nodeName: '{}', priority: {}, "
                    "{}}}\nstatus: {{conditions: [{{type: PodScheduled, status: 'False'}}], {}}}",
                    node, priority, spec, status));
  }
  // Adds a pending pod, and the claim that was created from its template.
  DeviceCluster& waiting(const std::string& name, const std::string& fields = "") {
    return pod(name, "", kFromTemplate, claimStatus(name))
        .add("ResourceClaim", claimMeta(name), "spec: " + claimSpec(fields));
  }
  DeviceCluster& running(const std::string& name, const std::string& node, int device) {
    return pod(name, node, kFromTemplate, claimStatus(name))
        .allocated(claimMeta(name), node, device, {name});
  }
  DeviceCluster& runningExtended(const std::string& name, const std::string& node, int device) {
    return pod(name, node, kExtended,
               "extendedResourceClaimStatus: {resourceClaimName: " + name + "-g}")
        .allocated(fmt::format("{}, annotations: {{{}: 'true'}}", claimMeta(name),
                               kubeapi::kExtendedResourceClaim),
                   node, device, {name});
  }
  DeviceCluster& allocated(const std::string& meta, const std::string& node, int device,
                           const std::vector<std::string>& pods, const std::string& fields = "") {
    std::string users;
    for (const std::string& pod : pods)
      users += fmt::format("{{resource: pods, name: {0}, uid: {0}}},", pod);
    return add("ResourceClaim", meta,
               fmt::format(R"(spec: {0}
status:
  reservedFor: [{1}]
  allocation:
    devices: {{results: [{{request: gpu, driver: gpu.x, pool: {2}, device: d{3}, {4}}}]}}
    nodeSelector:
      nodeSelectorTerms: [matchFields: [{{key: metadata.name, operator: In, values: [{2}]}}]])",
                           claimSpec(), users, node, device, fields));
  }

  [[nodiscard]] snapshot::Snapshot read(const std::string& without_kind = "") const {
    snapshot::Snapshot snapshot;
    input::ClusterReader reader(snapshot.objects);
    for (const auto& [kind, text] : objects_) {
      if (kind == without_kind) continue;
      EXPECT_EQ(reader.readText(text, "text").message(), "") << text;
    }
    EXPECT_THAT(reader.report().problems, ::testing::IsEmpty());
    snapshot.input = {
        "text", input::missingDevices(snapshot.objects, reader.report(), input::Origin::kFiles),
        input::unreadDeviceResources(snapshot.objects, reader.report(), input::Origin::kFiles)};
    return snapshot;
  }

  // These fields apply to the pods that are added next.
  std::string ns = "default";
  std::string owner = "ReplicaSet";
  std::string labels;
  int priority = 0;

 private:
  static std::string ownedBy(const std::string& kind, const std::string& name) {
    return fmt::format(
        "ownerReferences: [{{apiVersion: {0}v1, kind: {1}, name: {2}, uid: {2}, controller: "
        "true}}]",
        kind == "Pod" ? "" : "apps/", kind, name);
  }
  static std::string claimStatus(const std::string& pod) {
    return "resourceClaimStatuses: [{name: g, resourceClaimName: " + pod + "-g}]";
  }
  [[nodiscard]] std::string claimMeta(const std::string& pod) const {
    return fmt::format("{}-g, namespace: {}, {}", pod, ns, ownedBy("Pod", pod));
  }

  std::vector<std::pair<std::string, std::string>> objects_;  // The kind and YAML of each object.
};

}  // namespace stowage::simulation
