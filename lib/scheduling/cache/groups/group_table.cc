#include "scheduling/cache/groups/group_table.h"

#include <fmt/format.h>

#include <algorithm>

#include "base/one_line.h"
#include "base/parse_number.h"
#include "base/text.h"

namespace stowage::scheduling {
namespace {

std::string_view unsupportedField(const kubeapi::PodGroup& object) {
  if (object.policy == kubeapi::PodGroup::Policy::kUnknown)
    return "a schedulingPolicy other than basic and gang";
  if (!object.parent.empty()) return "spec.parentCompositePodGroupName";
  if (object.has_resource_claims) return "spec.resourceClaims";
  if (object.topology_keys.size() > 1) return "more than one topology constraint";
  if (object.has_sub_groups) return "spec.subGroupPolicy";
  return object.hard_network_topology ? "spec.networkTopology with mode hard" : "";
}

void applyAnnotations(const GroupAnnotations& annotations, GroupSpec& spec) {
  if (spec.topology_key.empty()) spec.topology_key = annotations.topology_key;
  const std::string mode = base::lowerCase(annotations.disruption_mode.view());
  spec.disrupted_as_a_whole |= mode == "all";
  if (mode.empty() || mode == "all" || mode == "single") return;
  spec.refusal = fmt::format("{} is \"{}\": give All or Single", kGroupDisruptionMode,
                             base::oneLine(annotations.disruption_mode.view(), 64));
}

GroupSpec groupSpecOf(const Group& group) {
  GroupSpec spec;
  const GroupAnnotations of_pods =
      group.annotated.empty() ? GroupAnnotations()
                              : groupAnnotationsOf(group.members.at(group.annotated)->meta);
  if (const auto& object = group.object) {
    spec.min_count = static_cast<std::size_t>(std::max(object->min_count, 1));
    spec.min_resources = object->min_resources;
    if (!object->topology_keys.empty()) spec.topology_key = object->topology_keys.front();
    spec.disrupted_as_a_whole = object->disrupted_as_a_whole;
    if (const auto field = unsupportedField(*object); !field.empty())
      spec.refusal = fmt::format(
          "{} of a PodGroup is not supported by this version of stowage-scheduler", field);
    applyAnnotations(groupAnnotationsOf(object->meta), spec);
  } else if (group.key.api == GroupApi::kNone) {
    const auto count = base::parseNumber<std::uint32_t>(of_pods.min_count.view()).value_or(0);
    spec.min_count = std::max(count, 1U);
    if (count == 0) {
      spec.refusal = fmt::format(
          "{} is \"{}\": set this annotation to the number of pods that must start together",
          kGroupMinCount, base::oneLine(of_pods.min_count.view(), 64));
    }
  }
  applyAnnotations(of_pods, spec);
  return spec;
}

bool hasGroupAnnotations(const kubeapi::Pod& pod) {
  return groupAnnotationsOf(pod.meta) != GroupAnnotations();
}

bool isSameMember(const kubeapi::Pod& a, const kubeapi::Pod& b) {
  return a.spec.node_name == b.spec.node_name &&
         a.spec.scheduling_gates.empty() == b.spec.scheduling_gates.empty() &&
         groupAnnotationsOf(a.meta) == groupAnnotationsOf(b.meta);
}

void uncountMember(Group& group, const kubeapi::Pod& pod) {
  if (!pod.spec.node_name.empty()) --group.bound;
  if (!pod.spec.scheduling_gates.empty()) --group.gated;
}

void findAnnotatedMember(Group& group) {
  const auto found = std::ranges::find_if(
      group.members, [](const auto& member) { return hasGroupAnnotations(*member.second); });
  group.annotated = found == group.members.end() ? Symbol() : found->first;
  group.spec = groupSpecOf(group);
}

}  // namespace

Group& GroupTable::open(const GroupKey& key) {
  const auto [at, is_new] = groups_.try_emplace(key);
  if (is_new) {
    at->second.key = key;
    at->second.spec = groupSpecOf(at->second);
  }
  return at->second;
}

void GroupTable::dropIfEmpty(const Group& group) {
  if (group.members.empty() && group.succeeded.empty() && group.object == nullptr)
    groups_.erase(GroupKey(group.key));
}

const Group* GroupTable::find(const GroupKey& key) const {
  const auto found = groups_.find(key);
  return found == groups_.end() ? nullptr : &found->second;
}

std::vector<GroupKey> GroupTable::setPod(const kubeapi::PodPtr& pod) {
  const Symbol& uid = pod->meta.uid;
  const std::optional<GroupKey> key = groupKeyOf(*pod);
  if (!key || pod->meta.deletion_time) return removePod(uid);
  std::vector<GroupKey> changed;
  if (const Group* former = of(uid); former != nullptr && former->key != *key)
    changed = removePod(uid);
  Group& group = open(*key);
  by_member_[uid] = &group;
  if (const kubeapi::PodPtr before = std::exchange(group.members[uid], pod)) {
    if (isSameMember(*before, *pod)) return changed;
    uncountMember(group, *before);
  }
  if (!pod->spec.node_name.empty()) ++group.bound;
  if (!pod->spec.scheduling_gates.empty()) ++group.gated;
  // The annotations of a waiting pod go before those of a running one.
  if (hasGroupAnnotations(*pod) &&
      (group.annotated.empty() || group.annotated == uid || pod->spec.node_name.empty())) {
    group.annotated = uid;
    group.spec = groupSpecOf(group);
  } else if (group.annotated == uid) {
    findAnnotatedMember(group);
  }
  ++version_;
  changed.push_back(*key);
  return changed;
}

std::vector<GroupKey> GroupTable::removePod(const Symbol& uid) {
  if (of(uid) == nullptr) return {};
  Group& group = *by_member_.extract(uid).mapped();
  const kubeapi::PodPtr pod = group.members.extract(uid).mapped();
  uncountMember(group, *pod);
  if (group.annotated == uid) findAnnotatedMember(group);
  ++version_;
  std::vector<GroupKey> changed = {group.key};
  dropIfEmpty(group);
  return changed;
}

void GroupTable::setSucceeded(const Symbol& uid, const GroupRun& run, bool exists) {
  Group& group = open(run.group);
  if (exists) {
    group.succeeded[uid] = run;
  } else {
    group.succeeded.erase(uid);
  }
  ++version_;
  dropIfEmpty(group);
}

bool GroupTable::setObject(const GroupKey& key, kubeapi::PodGroupPtr object) {
  Group& group = open(key);
  const kubeapi::PodGroupPtr before = std::exchange(group.object, std::move(object));
  const GroupSpec old_spec = std::exchange(group.spec, groupSpecOf(group));
  const bool changed =
      before == nullptr || group.object == nullptr || before->meta.uid != group.object->meta.uid ||
      before->min_task_members != group.object->min_task_members || old_spec != group.spec;
  if (changed) ++version_;
  dropIfEmpty(group);
  return changed;
}

}  // namespace stowage::scheduling
