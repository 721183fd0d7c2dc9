#include "simulation/gangs.h"

#include <algorithm>
#include <memory>
#include <unordered_set>
#include <utility>

#include "kubeapi/kept_annotations.h"
#include "scheduling/cache/gangs/gang_table.h"

namespace stowage::simulation {
namespace {

using scheduling::GangApi;

template <typename T>
scheduling::ResourceChange addedAs(const kubeapi::PodGroup& group) {
  return kubeapi::ObjectChange<T>{nullptr, std::make_shared<const T>(T{group})};
}

scheduling::ResourceChange addedPodGroup(const scheduling::GangKey& key, kubeapi::PodGroup group) {
  group.meta.ns = key.ns;
  group.meta.name = key.name;
  group.meta.uid = "new/" + kubeapi::objectKey(group.meta);
  if (key.api == GangApi::kCoscheduling) return addedAs<kubeapi::CoschedulingPodGroup>(group);
  if (key.api == GangApi::kVolcano) return addedAs<kubeapi::VolcanoPodGroup>(group);
  return addedAs<kubeapi::PodGroup>(group);
}

}  // namespace

kubeapi::PodGroupPtr podGroupOf(const snapshot::ClusterObjects& objects,
                                const scheduling::GangKey& key) {
  switch (key.api) {
    case GangApi::kKubernetes:
      return objects.find<kubeapi::PodGroup>(key.ns, key.name);
    case GangApi::kCoscheduling:
      return objects.find<kubeapi::CoschedulingPodGroup>(key.ns, key.name);
    case GangApi::kVolcano:
      return objects.find<kubeapi::VolcanoPodGroup>(key.ns, key.name);
    case GangApi::kNone:
      break;
  }
  return nullptr;
}

void renameGang(kubeapi::Pod& pod, const std::string& suffix) {
  const auto key = scheduling::gangKeyOf(pod);
  if (!key) return;
  const Symbol name = key->name.str() + suffix;
  // An annotation takes precedence over the label of the same name.
  switch (key->api) {
    case GangApi::kKubernetes:
      pod.spec.scheduling_group = name;
      break;
    case GangApi::kCoscheduling:
      pod.meta.annotations.set(scheduling::kCoschedulingLabel, name);
      break;
    case GangApi::kVolcano:
      pod.meta.annotations.set(kubeapi::kVolcanoGroup, name);
      break;
    case GangApi::kNone:
      pod.meta.annotations.set(scheduling::kGangLabel, name);
      break;
  }
}

std::vector<scheduling::ResourceChange> renamedPodGroups(const snapshot::ClusterObjects& objects,
                                                         const std::vector<kubeapi::PodPtr>& pods,
                                                         const std::string& suffix) {
  std::vector<scheduling::ResourceChange> added;
  std::unordered_set<scheduling::GangKey, scheduling::GangKeyHash> seen;
  for (const kubeapi::PodPtr& pod : pods) {
    const auto key = scheduling::gangKeyOf(*pod);
    if (!key || !seen.insert(*key).second) continue;
    if (const auto group = podGroupOf(objects, *key))
      added.push_back(addedPodGroup({key->api, key->ns, key->name.str() + suffix}, *group));
  }
  return added;
}

RunningGangs::RunningGangs(const snapshot::ClusterObjects& objects) {
  scheduling::GangTable running;
  for (const kubeapi::PodPtr& pod : objects.all<kubeapi::Pod>()) {
    if (pod->spec.node_name.empty() || kubeapi::isTerminal(*pod)) continue;
    for (const auto& key : running.setPod(pod)) running.setObject(key, podGroupOf(objects, key));
  }
  for (const auto& [key, gang] : running.all()) {
    const std::size_t min_count = std::min(gang.spec.min_count, gang.bound);
    if (key.api == GangApi::kNone) {
      min_counts_[key] = std::to_string(min_count);
      continue;
    }
    kubeapi::PodGroup group;
    group.policy = kubeapi::PodGroup::Policy::kGang;
    group.min_count = static_cast<std::int32_t>(min_count);
    group.priority = gang.members.begin()->second->spec.priority;
    if (!gang.spec.topology_key.empty()) group.topology_keys = {gang.spec.topology_key};
    pod_groups_.push_back(addedPodGroup(key, std::move(group)));
  }
}

snapshot::ClusterObjects RunningGangs::adapted(snapshot::ClusterObjects objects) const {
  for (const scheduling::ResourceChange& change : pod_groups_)
    std::visit([&](const auto& each) { objects.put(each.after); }, change);
  return objects;
}

kubeapi::PodPtr RunningGangs::adapted(kubeapi::PodPtr pod) const {
  if (min_counts_.empty()) return pod;
  const auto key = scheduling::gangKeyOf(*pod);
  if (!key || !min_counts_.contains(*key)) return pod;
  auto copy = std::make_shared<kubeapi::Pod>(*pod);
  copy->meta.annotations.set(scheduling::kGangMinCount, min_counts_.at(*key));
  return copy;
}

}  // namespace stowage::simulation
