#include "scheduling/algorithm/gangs/gang_checks.h"

#include <fmt/format.h>

#include <algorithm>
#include <vector>

#include "base/one_line.h"
#include "scheduling/extenders/extender_interest.h"

namespace stowage::scheduling {
namespace {

// Texts: kube-scheduler schedule_one_podgroup.go, v1.37.3.
std::string whyDiffers(const Gang& gang, const kubeapi::Pod& pod, const kubeapi::Pod& other) {
  constexpr std::string_view kSame = "all pods in a single pod group should have the same";
  if (other.spec.scheduler_name != pod.spec.scheduler_name) {
    // Routing may send a restarted member to another scheduler than the first ones.
    if (gang.key.api != GangApi::kKubernetes && !other.spec.node_name.empty()) return {};
    return fmt::format(R"({} .spec.schedulerName set, got: "{}" and "{}")", kSame,
                       other.spec.scheduler_name.view(), pod.spec.scheduler_name.view());
  }
  if (gang.key.api != GangApi::kKubernetes) return {};
  if (const auto priority = gang.object->priority.value_or(0); other.spec.priority != priority)
    return fmt::format("{} priority as the pod group's priority, got {} and {}", kSame,
                       other.spec.priority, priority);
  if (other.spec.preempt_never == pod.spec.preempt_never) return {};
  return fmt::format("{} preemption policy, got Never and PreemptLowerPriority", kSame);
}

// Volcano ignores minTaskMember if its sum exceeds minMember. If all pods must start, it is met.
bool needsMinimumPerTask(const Gang& gang) {
  if (gang.object == nullptr || gang.object->min_task_members.size() < 2 || gang.bound > 0)
    return false;
  std::int64_t sum = 0;
  for (const auto& [task, count] : gang.object->min_task_members) sum += count;
  return sum > 0 && sum <= gang.object->min_count && gang.members.size() > gang.spec.min_count;
}

std::int64_t amountIn(const placement::Requests& requests, placement::ResourceId resource) {
  const auto found = std::ranges::find(requests.amounts, resource, &placement::Amount::resource);
  return found == requests.amounts.end() ? 0 : found->value;
}

// Later pods may tolerate the taint of a node pool, but hardly that of a broken node or of the
// control plane.
bool isClosedTo(const kubeapi::Node& node, const Gang& gang) {
  return node.unschedulable || std::ranges::any_of(node.taints, [&](const kubeapi::Taint& taint) {
           const std::string_view key = taint.key.view();
           return taint.effect == kubeapi::TaintEffect::kNoSchedule &&
                  (key == "node-role.kubernetes.io/control-plane" ||
                   key == "node.kubernetes.io/not-ready" ||
                   key == "node.kubernetes.io/unreachable") &&
                  std::ranges::none_of(gang.members, [&](const auto& member) {
                    return kubeapi::tolerates(member.second->spec.tolerations, taint);
                  });
         });
}

std::int64_t freeInCluster(const ClusterCache& cache, const Gang& gang, const Symbol& name,
                           std::int32_t priority) {
  const placement::ClusterState& state = cache.state();
  placement::ResourceId resource = 0;
  while (resource < state.resources() && state.resourceName(resource) != name) ++resource;
  if (resource == state.resources()) return 0;
  std::int64_t sum = 0;
  for (placement::NodeIndex node = 0; node < state.slots(); ++node) {
    if (!state.present(node) || isClosedTo(*cache.nodeAt(node).node, gang)) continue;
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
                                                            const Gang& gang) {
  std::unordered_map<Symbol, std::vector<std::int64_t>> amounts;
  for (const auto& [uid, member] : gang.members) {
    const auto requests =
        kubeapi::podRequests(*member, kubeapi::RequestSource::kSpec, cache.features());
    for (const auto& [name, amount] : requests.amounts) amounts[name].push_back(amount);
  }
  std::unordered_map<Symbol, std::int64_t> sums;
  for (auto& [name, each] : amounts) {
    each.resize(gang.members.size());  // the others request none
    std::ranges::sort(each);
    each.resize(std::min(each.size(), gang.spec.min_count));
    for (const std::int64_t amount : each) sums[name] = kubeapi::saturatingAdd(sums[name], amount);
  }
  return sums;
}

// By default, these controllers create further pods only when the first ones are ready.
std::string_view adviceOnMissingPods(const Gang& gang) {
  if (gang.members.empty()) return {};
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
  std::size_t count = gang.members.size();
  if (gang.bound > 0 || count >= gang.spec.min_count ||
      count + gang.succeeded.size() < gang.spec.min_count)
    return false;
  std::vector<GangRun> runs;
  const auto waits = [&](const GangRun& run) { return std::ranges::find(runs, run) != runs.end(); };
  for (const auto& [uid, member] : gang.members) {
    if (const auto run = gangRunOf(*member); run && !waits(*run)) runs.push_back(*run);
  }
  for (const auto& [uid, run] : gang.succeeded) {
    if (waits(run)) ++count;
    if (count == gang.spec.min_count) return true;
  }
  return false;
}

std::size_t minimumOf(const Gang& gang) {
  return isLastWave(gang) ? gang.members.size() : gang.spec.min_count;
}

bool isIncomplete(const Gang& gang) {
  if (!gang.known()) return true;
  if (!gang.spec.refusal.empty() || gang.started()) return false;
  if (gang.key.api == GangApi::kKubernetes)
    return gang.gated > 0 || gang.members.size() < gang.spec.min_count;
  // Members may have succeeded and been deleted, so a running gang waits for none.
  return gang.bound == 0 && gang.members.size() - gang.gated < minimumOf(gang);
}

std::string whyIncomplete(const GangTable& table, const Gang& gang) {
  if (!isIncomplete(gang)) return {};
  const std::string head =
      fmt::format("waiting for pod group \"{}\"", base::oneLine(gang.key.name.view(), 253));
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
                       gang.spec.min_count, adviceOnMissingPods(gang));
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
    // Extenders answer later, and a trial cannot stay open.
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

std::string whyBelowMinResources(const ClusterCache& cache, const Gang& gang,
                                 std::int32_t priority) {
  if (gang.spec.min_resources.empty() || isLastWave(gang)) return {};
  auto requested = requestedByMinimum(cache, gang);
  for (const auto& [name, quantity] : gang.spec.min_resources) {
    // Volcano's controllers add the names of resource quotas.
    const std::string_view text = name.view();
    if (!kubeapi::isCountedResource(text) || text.starts_with("count/") ||
        text.starts_with("limits."))
      continue;
    const std::int64_t wanted = kubeapi::amountOf(name, quantity);
    if (wanted > requested[name] && wanted > freeInCluster(cache, gang, name, priority))
      return fmt::format(
          "minResources cannot be satisfied: less than {} {} is free on all nodes together",
          quantity.toString(), base::oneLine(text, 253));
  }
  return {};
}

}  // namespace stowage::scheduling
