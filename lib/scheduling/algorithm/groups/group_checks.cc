#include "scheduling/algorithm/groups/group_checks.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "base/one_line.h"
#include "scheduling/extenders/extender_interest.h"

namespace stowage::scheduling {
namespace {

// Texts: kube-scheduler schedule_one_podgroup.go, v1.37.3.
std::string whyDiffers(const Group& group, const kubeapi::Pod& pod, const kubeapi::Pod& other) {
  constexpr std::string_view kSame = "all pods in a single pod group should have the same";
  if (other.spec.scheduler_name != pod.spec.scheduler_name) {
    // Routing may send a restarted member to another scheduler than the first ones.
    if (group.key.api != GroupApi::kKubernetes && !other.spec.node_name.empty()) return {};
    return fmt::format(R"({} .spec.schedulerName set, got: "{}" and "{}")", kSame,
                       other.spec.scheduler_name.view(), pod.spec.scheduler_name.view());
  }
  if (group.key.api != GroupApi::kKubernetes) return {};
  if (const auto priority = group.object->priority.value_or(0); other.spec.priority != priority)
    return fmt::format("{} priority as the pod group's priority, got {} and {}", kSame,
                       other.spec.priority, priority);
  if (other.spec.preempt_never == pod.spec.preempt_never) return {};
  return fmt::format("{} preemption policy, got Never and PreemptLowerPriority", kSame);
}

// Volcano ignores minTaskMember if its sum exceeds minMember. If all pods must start, it is met.
bool needsMinimumPerTask(const Group& group) {
  if (group.object == nullptr || group.object->min_task_members.size() < 2 || group.bound > 0)
    return false;
  std::int64_t sum = 0;
  for (const auto& [task, count] : group.object->min_task_members) sum += count;
  return sum > 0 && sum <= group.object->min_count && group.members.size() > group.spec.min_count;
}

std::int64_t amountIn(const placement::Requests& requests, placement::ResourceId resource) {
  const auto found = std::ranges::find(requests.amounts, resource, &placement::Amount::resource);
  return found == requests.amounts.end() ? 0 : found->value;
}

// Later pods may tolerate the taint of a node pool, but hardly that of a broken node or of the
// control plane.
bool isClosedTo(const kubeapi::Node& node, const Group& group) {
  return node.unschedulable || std::ranges::any_of(node.taints, [&](const kubeapi::Taint& taint) {
           const std::string_view key = taint.key.view();
           return taint.effect == kubeapi::TaintEffect::kNoSchedule &&
                  (key == "node-role.kubernetes.io/control-plane" ||
                   key == "node.kubernetes.io/not-ready" ||
                   key == "node.kubernetes.io/unreachable") &&
                  std::ranges::none_of(group.members, [&](const auto& member) {
                    return kubeapi::tolerates(member.second->spec.tolerations, taint);
                  });
         });
}

std::int64_t freeInCluster(const ClusterCache& cache, const Group& group, const Symbol& name,
                           std::int32_t priority) {
  const placement::ClusterState& state = cache.state();
  placement::ResourceId resource = 0;
  while (resource < state.resources() && state.resourceName(resource) != name) ++resource;
  if (resource == state.resources()) return 0;
  std::int64_t sum = 0;
  for (placement::NodeIndex node = 0; node < state.slots(); ++node) {
    if (!state.present(node) || isClosedTo(*cache.nodeAt(node).node, group)) continue;
    sum = kubeapi::saturatingAdd(sum, std::max<std::int64_t>(state.free(resource, node), 0));
    if (!cache.nodeAt(node).priorities.anyBelow(priority)) continue;
    for (const CachedPod* pod : cache.nodeAt(node).pods) {
      if (pod->priority < priority)
        sum = kubeapi::saturatingAdd(sum, amountIn(pod->requests->amounts(), resource));
    }
  }
  return sum;
}

// What the members request at least, whichever of them make up the minimum.
std::unordered_map<Symbol, std::int64_t> requestedByMinimum(const ClusterCache& cache,
                                                            const Group& group) {
  std::unordered_map<Symbol, std::vector<std::int64_t>> amounts;
  for (const auto& [uid, member] : group.members) {
    const auto requests =
        kubeapi::podRequests(*member, kubeapi::RequestSource::kSpec, cache.features());
    for (const auto& [name, amount] : requests.amounts) amounts[name].push_back(amount);
  }
  std::unordered_map<Symbol, std::int64_t> sums;
  for (auto& [name, each] : amounts) {
    each.resize(group.members.size());  // the others request none
    std::ranges::sort(each);
    each.resize(std::min(each.size(), group.spec.min_count));
    for (const std::int64_t amount : each) sums[name] = kubeapi::saturatingAdd(sums[name], amount);
  }
  return sums;
}

// By default, these controllers create further pods only when the first ones are ready.
std::string_view adviceOnMissingPods(const Group& group) {
  if (group.members.empty()) return {};
  for (const kubeapi::OwnerReference& owner : group.members.begin()->second->meta.owners) {
    if (owner.kind.view() == "StatefulSet" && group.members.size() == 1)
      return "; a StatefulSet needs podManagementPolicy: Parallel";
    if (owner.kind.view() == "ReplicaSet" && owner.name == group.key.name)
      return "; to update a Deployment, use maxSurge: 100% or the strategy Recreate";
  }
  return {};
}

}  // namespace

bool isLastWave(const Group& group) {
  std::size_t count = group.members.size();
  if (group.bound > 0 || count >= group.spec.min_count ||
      count + group.succeeded.size() < group.spec.min_count)
    return false;
  std::vector<GroupRun> runs;
  const auto waits = [&](const GroupRun& run) {
    return std::ranges::find(runs, run) != runs.end();
  };
  for (const auto& [uid, member] : group.members) {
    if (const auto run = groupRunOf(*member); run && !waits(*run)) runs.push_back(*run);
  }
  for (const auto& [uid, run] : group.succeeded) {
    if (waits(run)) ++count;
    if (count == group.spec.min_count) return true;
  }
  return false;
}

std::size_t minimumOf(const Group& group) {
  return isLastWave(group) ? group.members.size() : group.spec.min_count;
}

bool isIncomplete(const Group& group) {
  if (!group.known()) return true;
  if (!group.spec.refusal.empty() || group.started()) return false;
  if (group.key.api == GroupApi::kKubernetes)
    return group.gated > 0 || group.members.size() < group.spec.min_count;
  // Members may have succeeded and been deleted, so a running group waits for none.
  return group.bound == 0 && group.members.size() - group.gated < minimumOf(group);
}

std::string whyIncomplete(const GroupTable& table, const Group& group) {
  if (!isIncomplete(group)) return {};
  const std::string head =
      fmt::format("waiting for pod group \"{}\"", base::oneLine(group.key.name.view(), 253));
  const std::string_view resource = resourceOf(group.key.api);
  if (!group.known()) {
    const std::string& outage = table.outage(group.key.api);
    if (outage.empty()) return fmt::format("{}: it does not exist in {}", head, resource);
    return fmt::format(
        "{}: cannot read {}: {}; see the chart's values scheduler.podGroups.enabled and "
        "scheduler.podGroups.installCRDs",
        head, resource, outage);
  }
  if (group.members.size() < minimumOf(group))
    return fmt::format("{}: {} of its {} pods exist{}", head, group.members.size(),
                       group.spec.min_count, adviceOnMissingPods(group));
  return fmt::format("{}: {} of its pods have scheduling gates", head, group.gated);
}

std::string whyRefused(const ClusterView& view, const Group& group, const kubeapi::Pod& pod) {
  if (!group.spec.refusal.empty()) return group.spec.refusal;
  if (needsMinimumPerTask(group))
    return "spec.minTaskMember of a PodGroup with more pods than minMember is not supported by "
           "this version of stowage-scheduler";
  GroupAnnotations common;
  for (const auto& [uid, member] : group.members) {
    if (std::string why = whyDiffers(group, pod, *member); !why.empty()) return why;
    if (!member->spec.node_name.empty()) continue;
    // Extenders answer later, and a trial cannot stay open.
    if (!interestedIn(view.extenders, *member).deciders.empty())
      return "a pod group with a pod that an extender filters or scores is not supported by this "
             "version of stowage-scheduler";
    const GroupAnnotations own = groupAnnotationsOf(member->meta);
    if (common == GroupAnnotations()) common = own;
    if (own != GroupAnnotations() && own != common)
      return fmt::format("all pods in a single pod group should have the same {}, {} and {}",
                         kGroupMinCount, kGroupTopologyKey, kGroupDisruptionMode);
  }
  return {};
}

bool isDecidedAlone(const Group& group, const kubeapi::Pod& pod) {
  return group.started() && group.spec.topology_key.empty() && group.spec.refusal.empty() &&
         whyDiffers(group, pod, pod).empty();
}

std::string whyBelowMinResources(const ClusterCache& cache, const Group& group,
                                 std::int32_t priority) {
  if (group.spec.min_resources.empty() || isLastWave(group)) return {};
  auto requested = requestedByMinimum(cache, group);
  for (const auto& [name, quantity] : group.spec.min_resources) {
    // Volcano's controllers add the names of resource quotas.
    const std::string_view text = name.view();
    if (!kubeapi::isCountedResource(text) || text.starts_with("count/") ||
        text.starts_with("limits."))
      continue;
    const std::int64_t wanted = kubeapi::amountOf(name, quantity);
    if (wanted > requested[name] && wanted > freeInCluster(cache, group, name, priority))
      return fmt::format(
          "minResources cannot be satisfied: less than {} {} is free on all nodes together",
          quantity.toString(), base::oneLine(text, 253));
  }
  return {};
}

}  // namespace stowage::scheduling
