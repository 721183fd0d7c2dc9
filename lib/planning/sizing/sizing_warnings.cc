#include "planning/sizing/sizing_warnings.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <optional>
#include <set>

#include "base/plural.h"
#include "base/text.h"
#include "conventions/instance_types.h"
#include "conventions/machine_types.h"
#include "conventions/node_keys.h"
#include "conventions/node_labels.h"
#include "conventions/pod_marks.h"
#include "conventions/volume_names.h"
#include "input/missing_input.h"
#include "planning/rules/losses.h"
#include "planning/sizing/pool_machine.h"
#include "scheduling/cache/pod_marks.h"

namespace stowage::planning {
namespace {

constexpr const char* kSelectsPoolWarning =
    "Pods that select the pool by its name stay pending until you update their selectors";

// A cloud sets such a label to the name of the pool, so a second pool cannot have the same value.
bool selectsPoolByName(const kubeapi::Pod& pod) {
  const auto is_pool_name = [](const Symbol& key) {
    return key.view() == "agentpool" ||
           (key.view().find('/') != std::string_view::npos && conventions::isPoolLabel(key));
  };
  for (const auto& [key, value] : pod.spec.node_selector) {
    if (is_pool_name(key)) return true;
  }
  if (!pod.spec.affinity.node_required) return false;
  for (const auto& term : pod.spec.affinity.node_required->terms) {
    for (const auto& rule : term.match_expressions) {
      if (rule.op == kubeapi::SelectorOperator::kIn && is_pool_name(rule.key)) return true;
    }
  }
  return false;
}

double memoryLimitOf(const kubeapi::Pod& pod) {
  static const Symbol memory("memory");
  double sum = 0;
  for (const kubeapi::Container& container : pod.spec.containers) {
    if (const auto* limit = kubeapi::findResource(container.limits, memory))
      sum += static_cast<double>(limit->value());
  }
  return sum;
}

bool isBatchPod(const kubeapi::Pod& pod) {
  return snapshot::isControlledBy(pod, "Job") || scheduling::isGangMember(pod);
}

std::vector<LossOfPod> lastingLossesOf(const kubeapi::Pod& pod,
                                       const snapshot::ClusterObjects& objects) {
  kubeapi::Pod with_data = pod;
  std::erase_if(with_data.spec.local_volumes, [&](const kubeapi::LocalVolume& volume) {
    return !conventions::mayHoldLastingData(pod, volume);
  });
  return dataLossesOf(with_data, objects);
}

// AWS and Azure add a "d" to the name of a family for the same machines with a local disk.
std::string familyWithoutDisk(const conventions::MachineType& type) {
  std::string family(type.family);
  if (type.has(conventions::MachineType::kLocalDisk)) std::erase(family, 'd');
  return family;
}

// On AWS, the series of a family have equal disks, apart from the compute series before c6.
bool diskGrowsWithMemory(const conventions::MachineType& type) {
  return type.cloud != conventions::Cloud::kAws ||
         (type.generation < 6 && type.memory_gib < 3 * type.cpu);
}

// Compares types of different series.
bool mayHaveSlowerCores(const conventions::MachineType& from, const conventions::MachineType& to) {
  if (to.generation != from.generation) return to.generation < from.generation;
  // Within a family, the series with the least memory, such as c5, often has the fastest cores.
  return familyWithoutDisk(to) != familyWithoutDisk(from) ||
         (from.memory_gib < 3 * from.cpu && to.memory_gib >= 3 * to.cpu);
}

// The search compares only vCPUs, memory and limits. This names what else may get worse.
std::optional<std::string> hardwareWarning(const NodePool& pool, const NodeType& today,
                                           const NodeType& next) {
  using conventions::MachineType;
  if (next.origin == NodeType::Origin::kToday) return std::nullopt;
  // `today` has no name if the pool has several types.
  const std::string name = base::lowerCase(conventions::instanceTypeOf(exampleNodeOf(pool)));
  const auto from = conventions::findMachineType(name);
  const auto to = conventions::findMachineType(next.name);
  bool slower_cores = false;
  bool less_bandwidth = next.limit_factor < 1;
  bool smaller_disk = less_bandwidth || (next.size.memory_gib < today.size.memory_gib &&
                                         (!to || diskGrowsWithMemory(*to)));
  if (!next.name.empty() &&
      conventions::seriesOf(base::lowerCase(next.name)) != conventions::seriesOf(name)) {
    const bool changes_family = !from || !to || from->family != to->family;
    slower_cores = !from || !to || mayHaveSlowerCores(*from, *to);
    less_bandwidth |=
        changes_family && (slower_cores || (from && from->has(MachineType::kSpecialized)));
    smaller_disk |= changes_family;
  }
  std::vector<const char*> losses;
  // The table ranks Google's series by their speed, which does not follow their age.
  if (slower_cores)
    losses.push_back(from && to && to->generation < from->generation &&
                             to->cloud != conventions::Cloud::kGoogle
                         ? "slower cores of an older generation"
                         : "slower cores");
  if (less_bandwidth) losses.push_back("less network and storage bandwidth");
  if (smaller_disk && !next.loses_local_disk && (!from || from->has(MachineType::kLocalDisk)))
    losses.push_back("a smaller local disk");
  if (losses.empty()) return std::nullopt;
  return fmt::format("A new node may have {}.", fmt::join(losses, ", or "));
}

std::vector<std::string> warningsAboutType(const NodePool& pool, const NodeType& today,
                                           const SizeChoice& choice) {
  const NodeType& next = *choice.type;
  std::vector<std::string> warnings;
  if (next.is_burstable)
    warnings.emplace_back(
        "The nodes are burstable or share their cores. Under a sustained load they are throttled "
        "or cost more.");
  if (choice.method == PoolTrial::Method::kNodeForNode)
    warnings.emplace_back(
        "The nodes are full, so replace them one at a time: add a new node, then drain an old "
        "one.");
  const bool is_spot = conventions::isSpot(*pool.nodes.front());
  if (is_spot && next.changes_series)
    warnings.emplace_back(
        "Spot prices change often, and differently for each series. Check their history.");
  if (is_spot && pool.has_several_types)
    warnings.emplace_back(
        "Keep several types of this size in the pool, so that its spot nodes are not all "
        "interrupted at once.");
  if (next.changes_series && !next.name.empty() && !is_spot)
    warnings.push_back(
        fmt::format("Check that your zones offer {}, and that you have no reservation or "
                    "commitment for today's series.",
                    next.name));
  if (const auto warning = hardwareWarning(pool, today, next)) warnings.push_back(*warning);
  if (next.allocatable.pods < today.allocatable.pods && next.size.isSimilarTo(today.size)) {
    warnings.push_back(fmt::format("The pod limit of a node falls from {:.0f} to {:.0f}.",
                                   today.allocatable.pods, next.allocatable.pods));
  }
  if (next.loses_local_disk)
    warnings.emplace_back("Today's type has a local disk, and the new one has none.");
  if (next.lost_discount_factor > 1)
    warnings.emplace_back(
        "Today's type gets a higher sustained use discount. If your prices do not include it, the "
        "saving is smaller.");
  return warnings;
}

}  // namespace

SizingWarnings::SizingWarnings(const SizingCluster& cluster, const PodRelations& relations)
    : cluster_(cluster), relations_(relations), evictions_(cluster.scope().objects()) {
  for (const auto& autoscaler : cluster.scope().snapshot().autoscalers.all()) {
    if (autoscaler->scale_up_disabled) continue;
    growth_[fmt::format("{} {}/{}", autoscaler->target_kind.view(), autoscaler->meta.ns.view(),
                        autoscaler->target_name.view())] = autoscaler->max_replicas;
  }
  for (const SizingCluster::Pod& pod : cluster.pods()) {
    const auto growth = growth_.find(snapshot::workloadNameOf(*pod.object));
    if (growth != growth_.end()) --growth->second;
  }
}

void SizingWarnings::addLosses(const PoolTrial& trial, Recommendation& recommendation) const {
  const snapshot::ClusterObjects& objects = cluster_.scope().objects();
  // Data in a hostPath is usually meant to last, so it comes first.
  std::set<std::pair<bool, std::string>> lost;
  std::set<std::pair<bool, std::string>> lasting;
  std::set<std::string> outages;
  std::set<std::string> host_paths;
  std::set<std::string> empty_dirs;
  for (const SizingCluster::Id id : trial.restarted()) {
    const SizingCluster::Pod& pod = cluster_.pods()[id];
    const std::string workload = snapshot::workloadNameOf(*pod.object);
    const bool is_interrupted = pod.spread == nullptr || isBatchPod(*pod.object);
    const bool is_single = !is_interrupted && pod.spread->podsOfController() == 1;
    recommendation.interrupted_pods += is_interrupted ? 1 : 0;
    if (is_single || pod.spread == nullptr) outages.insert(workload);
    const std::vector<LossOfPod> losses = dataLossesOf(*pod.object, objects);
    if (losses.empty()) continue;
    for (const LossOfPod& data : losses)
      lost.emplace(data.loss == Loss::kEmptyDir, workload + ": " + data.why);
    for (const LossOfPod& data : lastingLossesOf(*pod.object, objects)) {
      lasting.emplace(data.loss == Loss::kEmptyDir, workload + ": " + data.why);
      (data.loss == Loss::kEmptyDir ? empty_dirs : host_paths).insert(workload);
    }
  }
  for (const auto& entry : lost) recommendation.lost_data.push_back(entry.second);
  for (const auto& entry : lasting) recommendation.lasting_data.push_back(entry.second);
  recommendation.overloads_memory =
      trial.schedulerOverfills() && std::ranges::any_of(trial.pods(), [&](SizingCluster::Id id) {
        const PodDemand& demand = cluster_.pods()[id].demand;
        return demand.expected.memory > demand.requested.memory;
      });
  recommendation.outage_workloads.assign(outages.begin(), outages.end());
  recommendation.host_path_workloads.assign(host_paths.begin(), host_paths.end());
  recommendation.empty_dir_workloads.assign(empty_dirs.begin(), empty_dirs.end());
}

double SizingWarnings::freeSlotsFor(const Demand& requested, const PoolTrial& trial) const {
  double slots = 0;
  for (const SizingCluster::Id node : trial.newNodes()) {
    const Demand& free = cluster_.nodes()[node].unrequested;
    if (requested.fitsIn(free)) slots += std::floor(1 / requested.shareOf(free.max({1, 1, 1})));
  }
  return slots;
}

std::set<std::string> SizingWarnings::autoscaledBeyond(const PoolTrial& trial) const {
  std::map<std::string, Demand> requests;
  for (const SizingCluster::Id id : trial.pods()) {
    const std::string workload = snapshot::workloadNameOf(*cluster_.pods()[id].object);
    if (growth_.contains(workload)) requests[workload] = cluster_.pods()[id].demand.requested;
  }
  std::set<std::string> workloads;
  for (const auto& [workload, requested] : requests) {
    if (freeSlotsFor(requested, trial) < static_cast<double>(growth_.at(workload)))
      workloads.insert(workload);
  }
  return workloads;
}

std::vector<const char*> SizingWarnings::restartRisksOf(SizingCluster::Id id) const {
  const SizingCluster::Pod& placed = cluster_.pods()[id];
  const kubeapi::Pod& pod = *placed.object;
  std::vector<const char*> risks;
  if (placed.spread == nullptr) {
    risks.push_back("Pods without a controller are not recreated");
  } else if (isBatchPod(pod)) {
    risks.push_back("Running jobs lose their progress, and may fail");
  } else if (placed.spread->podsOfController() == 1) {
    risks.push_back("Single replicas are down while they restart");
  }
  if (conventions::optOutOf(pod, cluster_.scope().snapshot().taken))
    risks.push_back("Some workloads have opted out of evictions");
  if (!evictions_.dryRun(pod).refusal.empty())
    risks.push_back("A PodDisruptionBudget currently blocks the drain");
  if (relations_.sharesVolume(id))
    risks.push_back("Pods that share a ReadWriteOnce volume must move to the same node");
  return risks;
}

std::vector<std::string> SizingWarnings::about(const NodePool& pool, const PoolTrial& trial,
                                               const NodeType& today,
                                               const SizeChoice& choice) const {
  const NodeType& next = *choice.type;
  const bool is_new_pool = choice.method != PoolTrial::Method::kShrink;
  std::map<std::string, std::set<std::string>> affected;
  const auto add = [&](const kubeapi::Pod& pod, const char* risk) {
    affected[risk].insert(snapshot::workloadNameOf(pod));
  };
  std::size_t unmeasured = 0;
  for (const SizingCluster::Id id : trial.pods()) {
    const kubeapi::Pod& pod = *cluster_.pods()[id].object;
    const PodDemand& demand = cluster_.pods()[id].demand;
    if (!demand.is_measured) ++unmeasured;
    if (is_new_pool && selectsPoolByName(pod)) add(pod, kSelectsPoolWarning);
    if (next.allocatable.memory < std::min(memoryLimitOf(pod), today.allocatable.memory))
      add(pod, "Some pods have a memory limit above the memory of a new node");
    if (trial.schedulerOverfills() && demand.expected.memory > demand.requested.memory)
      add(pod, "A node can run out of memory unless you raise requests that are too low");
  }
  for (const SizingCluster::Id id : trial.restarted()) {
    for (const char* risk : restartRisksOf(id)) add(*cluster_.pods()[id].object, risk);
  }
  for (const kubeapi::PodPtr& pod : pool.daemons) {
    if (is_new_pool && selectsPoolByName(*pod)) add(*pod, kSelectsPoolWarning);
    for (const kubeapi::LocalVolume& volume : pod->spec.local_volumes) {
      if (conventions::mayHoldLastingData(*pod, volume))
        add(*pod, "DaemonSets lose any data that they keep in a hostPath");
    }
  }
  for (const kubeapi::PodPtr& pod : pool.finished) {
    if (freeSlotsFor(cluster_.demands().of(*pod).requested, trial) == 0)
      add(*pod, "Finished jobs need an additional node when they run again");
  }
  for (const std::string& workload : autoscaledBeyond(trial))
    affected["A HorizontalPodAutoscaler needs more nodes to reach its maxReplicas"].insert(
        workload);
  std::vector<std::string> warnings = warningsAboutType(pool, today, choice);
  const double share_of_nodes =
      static_cast<double>(choice.count) / static_cast<double>(pool.nodes.size());
  if (unmeasured > 0 &&
      std::min(1.0, share_of_nodes) * next.size.memory_gib < today.size.memory_gib) {
    warnings.push_back(fmt::format(
        "{} less memory, and the usage of {} is unknown. Check that "
        "pods use no more than they request.",
        next.size.memory_gib < today.size.memory_gib ? "The new nodes have" : "The pool gets",
        base::counted(unmeasured, "pod")));
  }
  for (const auto& [risk, workloads] : affected)
    warnings.push_back(fmt::format(
        "{}: {}.", risk, input::firstFewNames(std::vector(workloads.begin(), workloads.end()))));
  return warnings;
}

}  // namespace stowage::planning
