#include <ranges>
#include <span>

#include "kubeapi/declared_features.h"
#include "kubeapi/encode.h"

namespace stowage::kubeapi {
namespace {

constexpr std::string_view kRequiredField = "requiredDuringSchedulingIgnoredDuringExecution";
constexpr std::string_view kPreferredField = "preferredDuringSchedulingIgnoredDuringExecution";

void encodeContainers(std::string_view name, const std::vector<Container>& containers,
                      JsonOut& out) {
  out.objects(name, containers, [&](const Container& container) {
    out.text("name", container.name.view());
    out.text("image", container.image);
    out.object("resources", [&] {
      encodeResources("requests", container.requests, out);
      encodeResources("limits", container.limits, out);
      if (container.has_resource_claims) out.texts("claims", std::vector<std::string>{"hidden"});
    });
    out.objects("ports", container.ports, [&](const ContainerPort& port) {
      out.number("containerPort", port.container_port);
      out.number("hostPort", port.host_port);
      out.text("hostIP", port.host_ip.view());
      out.text("protocol", port.protocol.view());
    });
    if (container.restart_always) out.text("restartPolicy", "Always");
    const std::vector<int> one(1);
    if (container.restarts_all)
      out.objects("restartPolicyRules", one,
                  [&](int) { out.text("action", "RestartAllContainers"); });
    if (container.has_runner_hooks)
      out.objects("env", one, [&](int) { out.text("name", kRunnerHooksVariable); });
    if (container.has_bind_mount_options)
      out.objects("volumeMounts", one,
                  [&](int) { out.texts("bindMountOptions", std::vector<std::string>{"hidden"}); });
  });
}

void encodeTerm(const PodAffinityTerm& term, JsonOut& out) {
  encodeSelector("labelSelector", term.label_selector, out);
  out.texts("namespaces", term.namespaces);
  encodeSelector("namespaceSelector", term.namespace_selector, out);
  out.text("topologyKey", term.topology_key.view());
  out.texts("matchLabelKeys", term.match_label_keys);
  out.texts("mismatchLabelKeys", term.mismatch_label_keys);
}

void encodeRules(std::string_view name, const PodAffinityRules& rules, JsonOut& out) {
  out.object(name, [&] {
    out.objects(kRequiredField, rules.required,
                [&](const PodAffinityTerm& term) { encodeTerm(term, out); });
    out.objects(kPreferredField, rules.preferred, [&](const WeightedPodAffinityTerm& term) {
      out.number("weight", term.weight);
      out.present("podAffinityTerm", [&] { encodeTerm(term.term, out); });
    });
  });
}

void encodeAffinity(const Affinity& affinity, JsonOut& out) {
  out.object("affinity", [&] {
    out.object("nodeAffinity", [&] {
      encodeNodeSelector(kRequiredField, affinity.node_required, out);
      out.objects(kPreferredField, affinity.node_preferred, [&](const PreferredNodeTerm& term) {
        out.number("weight", term.weight);
        out.present("preference", [&] { encodeNodeTerm(term.term, out); });
      });
    });
    encodeRules("podAffinity", affinity.pod_affinity, out);
    encodeRules("podAntiAffinity", affinity.pod_anti_affinity, out);
  });
}

std::string_view operatorOf(TolerationOperator op) {
  switch (op) {
    case TolerationOperator::kEqual:
      return "Equal";
    case TolerationOperator::kExists:
      return "Exists";
    case TolerationOperator::kLt:
      return "Lt";
    case TolerationOperator::kGt:
      return "Gt";
    case TolerationOperator::kUnknown:
      break;
  }
  return "Unknown";
}

void encodeRules(const PodSpec& spec, JsonOut& out) {
  encodeLabels("nodeSelector", spec.node_selector, out);
  encodeAffinity(spec.affinity, out);
  out.objects("tolerations", spec.tolerations, [&](const Toleration& each) {
    out.text("key", each.key.view());
    out.text("operator", operatorOf(each.op));
    out.text("value", each.value.view());
    out.text("effect", nameOf(each.effect));
    if (each.seconds) out.numberAlways("tolerationSeconds", *each.seconds);
  });
  out.objects("topologySpreadConstraints", spec.spread, [&](const TopologySpreadConstraint& each) {
    out.numberAlways("maxSkew", each.max_skew);
    out.text("topologyKey", each.topology_key.view());
    out.text("whenUnsatisfiable", each.do_not_schedule ? "DoNotSchedule" : "ScheduleAnyway");
    encodeSelector("labelSelector", each.label_selector, out);
    if (each.min_domains) out.numberAlways("minDomains", *each.min_domains);
    out.text("nodeAffinityPolicy", each.node_affinity_policy.view());
    out.text("nodeTaintsPolicy", each.node_taints_policy.view());
    out.texts("matchLabelKeys", each.match_label_keys);
  });
  out.objects("schedulingGates", spec.scheduling_gates,
              [&](const base::Symbol& gate) { out.text("name", gate.view()); });
  out.object("schedulingGroup", [&] { out.text("podGroupName", spec.scheduling_group.view()); });
}

// Kind of volume, and the member that identifies it.
std::pair<std::string_view, std::string_view> sourceOf(PodVolume::Kind kind) {
  using Kind = PodVolume::Kind;
  switch (kind) {
    case Kind::kClaim:
      return {"persistentVolumeClaim", "claimName"};
    case Kind::kEphemeral:
      return {"ephemeral", "volumeClaimTemplate"};
    case Kind::kGcePd:
      return {"gcePersistentDisk", "pdName"};
    case Kind::kAwsEbs:
      return {"awsElasticBlockStore", "volumeID"};
    case Kind::kIscsi:
      return {"iscsi", "iqn"};
    case Kind::kRbd:
      return {"rbd", "image"};
    case Kind::kAzureDisk:
      return {"azureDisk", "diskURI"};
    case Kind::kCinder:
      return {"cinder", "volumeID"};
    case Kind::kPortworx:
      return {"portworxVolume", "volumeID"};
    case Kind::kImage:
      return {"image", "reference"};
    case Kind::kOtherAttachable:
      break;
  }
  return {"vsphereVolume", "volumePath"};
}

void encodeVolume(const PodVolume& volume, JsonOut& out) {
  out.text("name", volume.name.view());
  const auto [source, id] = sourceOf(volume.kind);
  out.present(source, [&, id = id] {
    std::string_view handle =
        volume.kind == PodVolume::Kind::kClaim ? volume.claim_name.view() : volume.handle.view();
    if (volume.kind == PodVolume::Kind::kRbd) {
      const std::size_t slash = handle.find('/');
      out.text("pool", handle.substr(0, slash));
      handle = handle.substr(slash + 1);
      out.texts("monitors", volume.monitors);
    }
    out.text(id, handle);
    out.flag("readOnly", volume.read_only);
    if (volume.unmanaged) out.text("kind", "Dedicated");
  });
}

void encodeVolumes(const PodSpec& spec, JsonOut& out) {
  const std::size_t local = spec.local_volumes.size();
  out.objects("volumes", std::views::iota(std::size_t{0}, local + spec.volumes.size()),
              [&](std::size_t i) {
                if (i >= local) return encodeVolume(spec.volumes[i - local], out);
                out.text("name", spec.local_volumes[i].name.view());
                out.present(spec.local_volumes[i].host_path ? "hostPath" : "emptyDir", [&] {
                  if (spec.local_volumes[i].in_memory) out.text("medium", "Memory");
                });
              });
}

void encodeStatuses(std::string_view name, const std::vector<ContainerStatus>& statuses,
                    JsonOut& out) {
  out.objects(name, statuses, [&](const ContainerStatus& status) {
    out.text("name", status.name.view());
    if (status.has_resources)
      out.present("resources", [&] { encodeResources("requests", status.resource_requests, out); });
    encodeResources("allocatedResources", status.allocated_resources, out);
    if (status.running) out.raw("state", R"({"running":{}})");
  });
}

void encodePodClaims(std::string_view name, const std::vector<PodResourceClaim>& claims,
                     JsonOut& out) {
  out.objects(name, claims, [&](const PodResourceClaim& claim) {
    out.text("name", claim.name.view());
    out.text("resourceClaimName", claim.claim_name.view());
    out.text("resourceClaimTemplateName", claim.template_name.view());
  });
}

void encodeAlways(std::string_view name, const ResourceList& list, JsonOut& out) {
  out.present(name, [&] {
    for (const auto& [resource, amount] : list) out.textAlways(resource.view(), amount.toString());
  });
}

}  // namespace

void encode(const Pod& object, JsonOut& out) {
  encodeMeta(object.meta, out);
  const PodSpec& spec = object.spec;
  out.present("spec", [&] {
    out.text("nodeName", spec.node_name.view());
    out.text("schedulerName", spec.scheduler_name.view());
    out.number("priority", spec.priority);
    out.text("priorityClassName", spec.priority_class.view());
    if (spec.preempt_never) out.text("preemptionPolicy", "Never");
    if (spec.runs_to_completion) out.text("restartPolicy", "Never");
    out.flag("hostNetwork", spec.host_network);
    if (spec.own_users) out.flagAlways("hostUsers", false);
    out.texts("stowage.dev/requiredFeatures", featureList(spec.other_required_features));
    encodeRules(spec, out);
    encodeVolumes(spec, out);
    encodeContainers("containers", spec.containers, out);
    encodeContainers("initContainers", spec.init_containers, out);
    encodeResources("overhead", spec.overhead, out);
    if (spec.pod_requests)
      out.present("resources", [&] { encodeAlways("requests", *spec.pod_requests, out); });
    encodePodClaims("resourceClaims", spec.resource_claims, out);
    if (spec.has_resource_claims && spec.resource_claims.empty())
      out.texts("resourceClaims", std::vector<std::string>{"hidden"});
  });
  const PodStatus& status = object.status;
  out.object("status", [&] {
    out.text("phase", status.phase.view());
    out.text("reason", status.reason.view());
    out.text("nominatedNodeName", status.nominated_node.view());
    encodeTime("startTime", status.start_time, out);
    encodeConditions(status.conditions, out);
    encodeStatuses("containerStatuses", status.container_statuses, out);
    encodeStatuses("initContainerStatuses", status.init_container_statuses, out);
    encodePodClaims("resourceClaimStatuses", status.resource_claims, out);
    out.object("extendedResourceClaimStatus",
               [&] { out.text("resourceClaimName", status.extended_resource_claim.view()); });
    if (status.pod_requests)
      out.present("resources", [&] { encodeAlways("requests", *status.pod_requests, out); });
    if (status.pod_allocated_resources)
      encodeAlways("allocatedResources", *status.pod_allocated_resources, out);
    if (!status.extra_requests.empty())
      out.objects("extraNodeAllocatableResources", std::span(&status.extra_requests, 1),
                  [&](const ResourceList& total) { encodeResources("requests", total, out); });
  });
}

}  // namespace stowage::kubeapi
