#include "scheduling/cache/gangs/gang_table.h"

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

void applyAnnotations(const GangAnnotations& annotations, GangSpec& spec) {
  if (spec.topology_key.empty()) spec.topology_key = annotations.topology_key;
  const std::string mode = base::lowerCase(annotations.disruption_mode.view());
  spec.disrupted_as_a_whole |= mode == "all";
  if (mode.empty() || mode == "all" || mode == "single") return;
  spec.refusal = fmt::format("{} is \"{}\": give All or Single", kGangDisruptionMode,
                             base::oneLine(annotations.disruption_mode.view(), 64));
}

GangSpec gangSpecOf(const Gang& gang) {
  GangSpec spec;
  const GangAnnotations of_pods = gang.annotated.empty()
                                      ? GangAnnotations()
                                      : gangAnnotationsOf(gang.members.at(gang.annotated)->meta);
  if (const auto& object = gang.object) {
    spec.min_count = static_cast<std::size_t>(std::max(object->min_count, 1));
    spec.min_resources = object->min_resources;
    if (!object->topology_keys.empty()) spec.topology_key = object->topology_keys.front();
    spec.disrupted_as_a_whole = object->disrupted_as_a_whole;
    if (const auto field = unsupportedField(*object); !field.empty())
      spec.refusal = fmt::format(
          "{} of a PodGroup is not supported by this version of stowage-scheduler", field);
    applyAnnotations(gangAnnotationsOf(object->meta), spec);
  } else if (gang.key.api == GangApi::kNone) {
    const auto count = base::parseNumber<std::uint32_t>(of_pods.min_count.view()).value_or(0);
    spec.min_count = std::max(count, 1U);
    if (count == 0) {
      spec.refusal = fmt::format(
          "{} is \"{}\": set this annotation to the number of pods that must start together",
          kGangMinCount, base::oneLine(of_pods.min_count.view(), 64));
    }
  }
  applyAnnotations(of_pods, spec);
  return spec;
}

bool hasGangAnnotations(const kubeapi::Pod& pod) {
  return gangAnnotationsOf(pod.meta) != GangAnnotations();
}

bool isSameMember(const kubeapi::Pod& a, const kubeapi::Pod& b) {
  return a.spec.node_name == b.spec.node_name &&
         a.spec.scheduling_gates.empty() == b.spec.scheduling_gates.empty() &&
         gangAnnotationsOf(a.meta) == gangAnnotationsOf(b.meta);
}

void uncountMember(Gang& gang, const kubeapi::Pod& pod) {
  if (!pod.spec.node_name.empty()) --gang.bound;
  if (!pod.spec.scheduling_gates.empty()) --gang.gated;
}

void findAnnotatedMember(Gang& gang) {
  const auto found = std::ranges::find_if(
      gang.members, [](const auto& member) { return hasGangAnnotations(*member.second); });
  gang.annotated = found == gang.members.end() ? Symbol() : found->first;
  gang.spec = gangSpecOf(gang);
}

}  // namespace

Gang& GangTable::open(const GangKey& key) {
  const auto [at, is_new] = gangs_.try_emplace(key);
  if (is_new) {
    at->second.key = key;
    at->second.spec = gangSpecOf(at->second);
  }
  return at->second;
}

void GangTable::dropIfEmpty(const Gang& gang) {
  if (gang.members.empty() && gang.succeeded.empty() && gang.object == nullptr)
    gangs_.erase(GangKey(gang.key));
}

const Gang* GangTable::find(const GangKey& key) const {
  const auto found = gangs_.find(key);
  return found == gangs_.end() ? nullptr : &found->second;
}

std::vector<GangKey> GangTable::setPod(const kubeapi::PodPtr& pod) {
  const Symbol& uid = pod->meta.uid;
  const std::optional<GangKey> key = gangKeyOf(*pod);
  if (!key || pod->meta.deletion_time) return removePod(uid);
  std::vector<GangKey> changed;
  if (const Gang* former = of(uid); former != nullptr && former->key != *key)
    changed = removePod(uid);
  Gang& gang = open(*key);
  by_member_[uid] = &gang;
  if (const kubeapi::PodPtr before = std::exchange(gang.members[uid], pod)) {
    if (isSameMember(*before, *pod)) return changed;
    uncountMember(gang, *before);
  }
  if (!pod->spec.node_name.empty()) ++gang.bound;
  if (!pod->spec.scheduling_gates.empty()) ++gang.gated;
  // The annotations of a waiting pod go before those of a running one.
  if (hasGangAnnotations(*pod) &&
      (gang.annotated.empty() || gang.annotated == uid || pod->spec.node_name.empty())) {
    gang.annotated = uid;
    gang.spec = gangSpecOf(gang);
  } else if (gang.annotated == uid) {
    findAnnotatedMember(gang);
  }
  ++version_;
  changed.push_back(*key);
  return changed;
}

std::vector<GangKey> GangTable::removePod(const Symbol& uid) {
  if (of(uid) == nullptr) return {};
  Gang& gang = *by_member_.extract(uid).mapped();
  const kubeapi::PodPtr pod = gang.members.extract(uid).mapped();
  uncountMember(gang, *pod);
  if (gang.annotated == uid) findAnnotatedMember(gang);
  ++version_;
  std::vector<GangKey> changed = {gang.key};
  dropIfEmpty(gang);
  return changed;
}

void GangTable::setSucceeded(const Symbol& uid, const GangRun& run, bool exists) {
  Gang& gang = open(run.gang);
  if (exists) {
    gang.succeeded[uid] = run;
  } else {
    gang.succeeded.erase(uid);
  }
  ++version_;
  dropIfEmpty(gang);
}

bool GangTable::setObject(const GangKey& key, kubeapi::PodGroupPtr object) {
  Gang& gang = open(key);
  const kubeapi::PodGroupPtr before = std::exchange(gang.object, std::move(object));
  const GangSpec old_spec = std::exchange(gang.spec, gangSpecOf(gang));
  const bool changed =
      before == nullptr || gang.object == nullptr || before->meta.uid != gang.object->meta.uid ||
      before->min_task_members != gang.object->min_task_members || old_spec != gang.spec;
  if (changed) ++version_;
  dropIfEmpty(gang);
  return changed;
}

}  // namespace stowage::scheduling
