// PodGroup: pods that are placed together. Decoded once, shared, never changed. Sources: types.go
// of scheduling.k8s.io/v1beta1 (and v1alpha2), of scheduler-plugins and of Volcano.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "kubeapi/meta.h"
#include "kubeapi/pod.h"

namespace stowage::kubeapi {

struct PodGroup {
  // kUnknown is a policy that this version does not know; such a group must not be placed as if it
  // had none.
  enum class Policy { kUnknown, kBasic, kGang };

  ObjectMeta meta;
  Symbol workload;  // spec.workloadRef
  Symbol workload_template;
  Policy policy = Policy::kUnknown;
  std::int32_t min_count = 0;         // kGang: minCount, or minMember
  std::vector<Symbol> topology_keys;  // spec.schedulingConstraints.topology[].key
  bool disrupted_as_a_whole = false;  // spec.disruptionMode is all
  Symbol priority_class;
  std::optional<std::int32_t> priority;
  bool has_resource_claims = false;
  std::vector<Condition> conditions;
  Symbol parent = {};  // spec.parentCompositePodGroupName
  bool preempt_never = false;
  ResourceList min_resources = {};
  // Only Volcano's PodGroups have the following fields.
  Symbol phase = {};
  std::vector<std::pair<Symbol, std::int32_t>> min_task_members = {};
  bool has_sub_groups = false;
  bool hard_network_topology = false;
};
using PodGroupPtr = std::shared_ptr<const PodGroup>;

// scheduling.x-k8s.io/v1alpha1, of scheduler-plugins.
struct CoschedulingPodGroup : PodGroup {};
// scheduling.volcano.sh/v1beta1.
struct VolcanoPodGroup : PodGroup {};

// Annotations by which pods name their group, beside kVolcanoGroup.
inline constexpr std::string_view kVolcanoOwnGroup = "scheduling.volcano.sh/group-name";
inline constexpr std::string_view kYuniKornTaskGroup = "yunikorn.apache.org/task-group-name";
inline constexpr std::string_view kKaiGroup = "pod-group-name";

}  // namespace stowage::kubeapi
