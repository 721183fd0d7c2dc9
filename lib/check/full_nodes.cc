// The side effects of full nodes: DaemonSets that cannot roll out, and throttled image pulls
// (docs/guides/placement.md).
#include <fmt/format.h>

#include <algorithm>
#include <map>
#include <set>

#include "check/rules.h"
#include "conventions/pod_marks.h"
#include "explain/cluster_facts.h"
#include "explain/object_text.h"
#include "input/missing_input.h"
#include "kubeapi/owners.h"
#include "scheduling/algorithm/gangs/gang_amounts.h"

namespace stowage::check {
namespace {

using DaemonSetName = snapshot::FullNodeSigns::DaemonSetName;

// The check assumes that the next version of a DaemonSet may request this much more.
constexpr std::int64_t kMoreMillicores = 50;
constexpr std::int64_t kMoreBytes = std::int64_t{50} << 20;

enum class Obstacle : std::uint8_t { kPendingPod, kHostPort, kSurge, kGrowth };

std::optional<DaemonSetName> daemonSetOf(const kubeapi::Pod& pod) {
  const kubeapi::OwnerReference* owner = kubeapi::controllerOf(pod.meta);
  if (owner == nullptr || owner->kind.view() != "DaemonSet" || kubeapi::isTerminal(pod) ||
      pod.meta.deletion_time)
    return std::nullopt;
  return DaemonSetName(pod.meta.ns.str(), owner->name.str());
}

bool waitsForCapacity(const kubeapi::Pod& pod) {
  const kubeapi::Condition* last = kubeapi::findCondition(pod.status.conditions, "PodScheduled");
  return pod.spec.node_name.empty() && last != nullptr &&
         (last->message.find("Insufficient ") != std::string::npos ||
          last->message.find("Too many pods") != std::string::npos);
}

bool hasHostPort(const kubeapi::Pod& pod) {
  return std::ranges::any_of(pod.spec.containers, [](const kubeapi::Container& container) {
    return std::ranges::any_of(container.ports,
                               [](const auto& port) { return port.host_port > 0; });
  });
}

scheduling::Amounts footprintOf(const kubeapi::Pod& pod) {
  scheduling::Amounts amounts = scheduling::requestsOf(pod);
  amounts["pods"] = 1;
  return amounts;
}

// Returns the additional capacity that the node needs to replace the pod with its next version.
scheduling::Amounts neededForUpdate(const kubeapi::Pod& pod, Obstacle obstacle) {
  scheduling::Amounts requests = footprintOf(pod);
  if (obstacle == Obstacle::kSurge) return requests;
  scheduling::Amounts more;
  if (requests["cpu"] > 0) more["cpu"] = kMoreMillicores;
  if (requests["memory"] > 0) more["memory"] = kMoreBytes;
  return more;
}

bool canGet(const scheduling::Amounts& needed, const kubeapi::Pod& pod,
            const explain::NodeFacts& node) {
  scheduling::Amounts taken(node.requested.begin(), node.requested.end());
  const auto fits = [&] {
    return std::ranges::all_of(needed, [&](const auto& each) {
      const std::int64_t allocatable = node.allocatableOf(each.first);
      return each.second == 0 || allocatable == 0 || each.second <= allocatable - taken[each.first];
    });
  };
  if (fits()) return true;
  for (const kubeapi::PodPtr& other : node.pods) {
    const bool can_be_preempted =
        !pod.spec.preempt_never && other->spec.priority < pod.spec.priority;
    if (can_be_preempted || other->meta.deletion_time)
      scheduling::subtract(taken, footprintOf(*other));
  }
  return fits();
}

std::string describe(Obstacle obstacle, const std::map<DaemonSetName, std::size_t>& counts) {
  std::vector<std::string> names;
  names.reserve(counts.size());
  for (const auto& [name, nodes] : counts)
    names.push_back(
        fmt::format("{}/{} ({})", name.first, name.second, explain::counted(nodes, "node")));
  const char* effect = "could not roll out 50m more cpu or 50Mi more memory on full nodes";
  if (obstacle == Obstacle::kPendingPod) effect = "cannot start on full nodes";
  if (obstacle == Obstacle::kHostPort) effect = "could not roll out with maxSurge and a host port";
  if (obstacle == Obstacle::kSurge) effect = "could not roll out with maxSurge on full nodes";
  return fmt::format("{} {}: {}", explain::counted(names.size(), "DaemonSet"), effect,
                     input::firstFewNames(names));
}

std::string remedyFor(Obstacle obstacle) {
  if (obstacle == Obstacle::kHostPort)
    return "set maxSurge to 0, because two pods cannot share the port";
  return fmt::format(
      "{}give DaemonSets a PriorityClass above your workloads. To keep cpu and "
      "memory free from now on, set spareCapacityPercent (docs/guides/placement.md)",
      obstacle == Obstacle::kSurge ? "set maxSurge to 0, or " : "");
}

void checkDaemonSets(const snapshot::Snapshot& snapshot, const std::set<DaemonSetName>& surging,
                     std::vector<CheckFinding>& out) {
  std::map<Obstacle, std::map<DaemonSetName, std::size_t>> full_nodes;
  for (const kubeapi::PodPtr& pod : snapshot.objects.all<kubeapi::Pod>()) {
    if (const auto name = daemonSetOf(*pod); name && waitsForCapacity(*pod))
      ++full_nodes[Obstacle::kPendingPod][*name];
  }
  const explain::ClusterFacts facts(snapshot.objects, snapshot.features);
  for (const explain::NodeFacts& node : facts.nodes()) {
    std::set<DaemonSetName> seen;
    for (const kubeapi::PodPtr& pod : node.pods) {
      const auto name = daemonSetOf(*pod);
      if (!name || !seen.insert(*name).second) continue;
      if (surging.contains(*name) && hasHostPort(*pod)) {
        ++full_nodes[Obstacle::kHostPort][*name];
        continue;
      }
      const Obstacle obstacle = surging.contains(*name) ? Obstacle::kSurge : Obstacle::kGrowth;
      if (!canGet(neededForUpdate(*pod, obstacle), *pod, node)) ++full_nodes[obstacle][*name];
    }
  }
  for (const auto& [obstacle, counts] : full_nodes)
    out.push_back(
        {Severity::kNote, "daemonset-rollout", describe(obstacle, counts), remedyFor(obstacle)});
}

}  // namespace

void checkFullNodes(const CheckInput& input, const snapshot::Snapshot& snapshot,
                    std::vector<CheckFinding>& out) {
  snapshot::FullNodeSigns signs = input.full_node_signs;
  snapshot::FullNodeSigns of_snapshot = snapshot.input.full_node_signs;
  signs.surging_daemon_sets.merge(of_snapshot.surging_daemon_sets);
  signs.throttling_nodes.merge(of_snapshot.throttling_nodes);
  checkDaemonSets(snapshot, signs.surging_daemon_sets, out);
  std::erase_if(signs.throttling_nodes, [&](const std::string& node) {
    return snapshot.objects.find<kubeapi::Node>({}, node) == nullptr;
  });
  if (signs.throttling_nodes.empty()) return;
  out.push_back(
      {Severity::kNote, "throttled-image-pulls",
       fmt::format(
           "pods failed to pull images with \"pull QPS exceeded\" on {}: {}",
           explain::counted(signs.throttling_nodes.size(), "node"),
           input::firstFewNames({signs.throttling_nodes.begin(), signs.throttling_nodes.end()})),
       "raise registryPullQPS and registryBurst of the kubelet, or give pods that start in bursts "
       "a topology spread constraint by hostname"});
}

}  // namespace stowage::check
