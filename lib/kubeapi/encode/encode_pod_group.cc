#include <array>

#include "kubeapi/encode.h"

namespace stowage::kubeapi {
namespace {

void encodeCustomGroup(const PodGroup& object, JsonOut& out) {
  encodeMeta(object.meta, out);
  out.present("spec", [&] {
    out.number("minMember", object.min_count);
    encodeResources("minResources", object.min_resources, out);
    out.text("priorityClassName", object.priority_class.view());
    out.object("minTaskMember", [&] {
      for (const auto& [task, count] : object.min_task_members)
        out.numberAlways(task.view(), count);
    });
    if (object.has_sub_groups) out.objects("subGroupPolicy", std::array{0}, [](int) {});
    if (object.hard_network_topology)
      out.present("networkTopology", [&] { out.text("mode", "hard"); });
  });
  out.object("status", [&] { out.text("phase", object.phase.view()); });
}

}  // namespace

void encode(const PodGroup& object, JsonOut& out) {
  encodeMeta(object.meta, out);
  out.present("spec", [&] {
    out.object("workloadRef", [&] {
      out.text("workloadName", object.workload.view());
      out.text("templateName", object.workload_template.view());
    });
    out.present("schedulingPolicy", [&] {
      if (object.policy == PodGroup::Policy::kBasic) out.present("basic", [] {});
      if (object.policy == PodGroup::Policy::kGang)
        out.present("gang", [&] { out.number("minCount", object.min_count); });
    });
    out.object("schedulingConstraints", [&] {
      out.objects("topology", object.topology_keys,
                  [&](const Symbol& key) { out.text("key", key.view()); });
    });
    if (object.disrupted_as_a_whole)
      out.present("disruptionMode", [&] { out.present("all", [] {}); });
    out.text("priorityClassName", object.priority_class.view());
    if (object.priority) out.numberAlways("priority", *object.priority);
    if (object.preempt_never) out.text("preemptionPolicy", "Never");
    if (object.has_resource_claims) out.objects("resourceClaims", std::array{0}, [](int) {});
    out.text("parentCompositePodGroupName", object.parent.view());
  });
  out.object("status", [&] { encodeConditions(object.conditions, out); });
}

void encode(const CoschedulingPodGroup& object, JsonOut& out) { encodeCustomGroup(object, out); }
void encode(const VolcanoPodGroup& object, JsonOut& out) { encodeCustomGroup(object, out); }

}  // namespace stowage::kubeapi
