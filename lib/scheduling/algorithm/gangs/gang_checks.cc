#include "scheduling/algorithm/gangs/gang_checks.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "base/one_line.h"
#include "scheduling/algorithm/gangs/gang_quota.h"
#include "scheduling/extenders/extender_interest.h"

namespace stowage::scheduling {
namespace {

// Texts: kube-scheduler schedule_one_podgroup.go, v1.37.3.
std::string whyDiffers(const Gang& gang, const kubeapi::Pod& pod, const kubeapi::Pod& other) {
  constexpr std::string_view kSame = "all pods in a single pod group should have the same";
  if (other.spec.scheduler_name != pod.spec.scheduler_name) {
    // Routing may send a restarted member to another scheduler than the first ones.
    if (!gang.spec.rules.has_one_priority && !other.spec.node_name.empty()) return {};
    return fmt::format(R"({} .spec.schedulerName set, got: "{}" and "{}")", kSame,
                       other.spec.scheduler_name.view(), pod.spec.scheduler_name.view());
  }
  if (!gang.spec.rules.has_one_priority) return {};
  if (const auto priority = gang.object->priority.value_or(0); other.spec.priority != priority)
    return fmt::format("{} priority as the pod group's priority, got {} and {}", kSame,
                       other.spec.priority, priority);
  if (other.spec.preempt_never == pod.spec.preempt_never) return {};
  return fmt::format("{} preemption policy, got Never and PreemptLowerPriority", kSame);
}

// Returns whether minTaskMember adds a constraint. Volcano ignores it if its sum exceeds minMember,
// and it is met anyway if all pods must start together.
bool needsMinimumPerTask(const Gang& gang) {
  if (gang.object == nullptr || gang.object->min_task_members.size() < 2 || gang.bound > 0)
    return false;
  std::int64_t sum = 0;
  for (const auto& [task, count] : gang.object->min_task_members) sum += count;
  return sum > 0 && sum <= gang.object->min_count && gang.members.size() > gang.spec.min_count;
}

// Suggests why pods are missing. A quota may block them. By default, StatefulSets and rolling
// Deployments also create further pods only when the first ones are ready.
std::string adviceOnMissingPods(const GangTable& table, const Gang& gang) {
  if (gang.members.empty()) return {};
  const Amounts next = quotaUseOf(*gang.members.begin()->second);
  if (const std::string why = whyOverQuota(table, gang.key.ns, next); !why.empty())
    return "; " + why;
  for (const kubeapi::OwnerReference& owner : gang.members.begin()->second->meta.owners) {
    if (owner.kind.view() == "StatefulSet" && gang.members.size() == 1)
      return "; a StatefulSet needs podManagementPolicy: Parallel";
    if (owner.kind.view() == "ReplicaSet" && owner.name == gang.key.name)
      return "; to update a Deployment, use maxSurge: 100% or the strategy Recreate";
  }
  return {};
}

}  // namespace

bool isLastWave(const Gang& gang) {
  // Pods without a controller cannot be told from those of an earlier run.
  return gang.spec.rules.counts_completed && gang.bound == 0 && !gang.creators.empty() &&
         gang.members.size() < gang.spec.min_count &&
         gang.members.size() + gang.completed >= gang.spec.min_count;
}

std::size_t minimumOf(const Gang& gang) {
  return isLastWave(gang) ? gang.members.size() : gang.spec.min_count;
}

bool isIncomplete(const Gang& gang) {
  if (!gang.known()) return true;
  if (!gang.spec.refusal.empty() || gang.started()) return false;
  const GangRules& rules = gang.spec.rules;
  if (rules.waits_for_every_gate && gang.gated > 0) return true;
  // A running gang does not wait for missing members, which may have succeeded and been deleted.
  return (gang.bound == 0 || !rules.counts_completed) &&
         gang.members.size() - gang.gated < minimumOf(gang);
}

std::string whyIncomplete(const GangTable& table, const Gang& gang) {
  if (!isIncomplete(gang)) return {};
  const std::string head =
      fmt::format("waiting for pod group \"{}\"", base::oneLine(gang.key.name.view(), 253));
  if (gang.key.superseded)
    return head + ": this pod is left over from an earlier controller of the same name";
  const std::string_view resource = resourceOf(gang.key.api);
  if (!gang.known()) {
    const std::string& outage = table.outage(gang.key.api);
    if (outage.empty()) return fmt::format("{}: it does not exist in {}", head, resource);
    return fmt::format(
        "{}: cannot read {}: {}; see the chart's values scheduler.podGroups.enabled and "
        "scheduler.podGroups.installCRDs",
        head, resource, outage);
  }
  if (gang.members.size() < minimumOf(gang))
    return fmt::format("{}: {} of its {} pods exist{}", head, gang.members.size(),
                       gang.spec.min_count, adviceOnMissingPods(table, gang));
  return fmt::format("{}: {} of its pods have scheduling gates", head, gang.gated);
}

std::string whyRefused(const ClusterView& view, const Gang& gang, const kubeapi::Pod& pod) {
  if (!gang.spec.refusal.empty()) return gang.spec.refusal;
  if (needsMinimumPerTask(gang))
    return "spec.minTaskMember of a PodGroup with more pods than minMember is not supported by "
           "this version of stowage-scheduler";
  GangAnnotations common;
  for (const auto& [uid, member] : gang.members) {
    if (std::string why = whyDiffers(gang, pod, *member); !why.empty()) return why;
    if (!member->spec.node_name.empty()) continue;
    // Extenders answer asynchronously, and the members' tentative placements cannot stay in the
    // cache meanwhile.
    if (!interestedIn(view.extenders, *member).deciders.empty())
      return "a pod group with a pod that an extender filters or scores is not supported by this "
             "version of stowage-scheduler";
    const GangAnnotations own = gangAnnotationsOf(member->meta);
    if (common == GangAnnotations()) common = own;
    if (own != GangAnnotations() && own != common)
      return fmt::format("all pods in a single pod group should have the same {}, {} and {}",
                         kGangMinCount, kGangTopologyKey, kGangDisruptionMode);
  }
  return {};
}

bool isDecidedAlone(const Gang& gang, const kubeapi::Pod& pod) {
  return gang.started() && gang.spec.topology_key.empty() && gang.spec.refusal.empty() &&
         whyDiffers(gang, pod, pod).empty();
}

std::string whyPriorityIsIgnored(const Gang& gang, const kubeapi::Pod& pod) {
  if (gang.object == nullptr || gang.spec.rules.has_one_priority) return {};
  const Symbol& name = gang.object->priority_class;
  if (name.empty() || name == pod.spec.priority_class) return {};
  return fmt::format(
      "priorityClassName {0} of PodGroup {1} has no effect, and pod {2} has the priority {3}; set "
      "priorityClassName: {0} in the pod template",
      base::oneLine(name.view(), 253), gang.key.name.view(), pod.meta.name.view(),
      pod.spec.priority);
}

}  // namespace stowage::scheduling
