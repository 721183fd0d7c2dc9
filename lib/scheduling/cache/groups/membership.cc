#include "scheduling/cache/groups/membership.h"

#include <algorithm>
#include <array>

#include "kubeapi/kept_annotations.h"

namespace stowage::scheduling {
namespace {

struct GroupMarks {
  Symbol min_count{kGroupMinCount};
  Symbol topology_key{kGroupTopologyKey};
  Symbol disruption_mode{kGroupDisruptionMode};
  Symbol job_set{"jobset.sigs.k8s.io/jobset-name"};
  Symbol job_set_uid{"jobset.sigs.k8s.io/jobset-uid"};
  Symbol job_set_attempt{"jobset.sigs.k8s.io/restart-attempt"};
  std::array<std::pair<Symbol, GroupApi>, 4> names = {{
      {Symbol(kCoschedulingLabel), GroupApi::kCoscheduling},
      {Symbol(kubeapi::kVolcanoGroup), GroupApi::kVolcano},
      {Symbol(kubeapi::kVolcanoOwnGroup), GroupApi::kVolcano},
      {Symbol(kGroupLabel), GroupApi::kNone},
  }};
  std::array<Symbol, 5> unknown = {Symbol("gang.scheduling.koordinator.sh/name"),
                                   Symbol(kubeapi::kYuniKornTaskGroup), Symbol(kubeapi::kKaiGroup),
                                   Symbol("pod-group.scheduling.sigs.k8s.io/name"),
                                   Symbol("pod-group.scheduling.sigs.k8s.io")};
};

const GroupMarks& groupMarks() {
  static const GroupMarks marks;
  return marks;
}

// People mix up labels and annotations. Null: absent or empty.
inline const Symbol* findMark(const kubeapi::ObjectMeta& meta, const Symbol& name) {
  for (const auto& [key, value] : meta.annotations) {
    if (key == name && !value.empty()) return &value;
  }
  for (const auto& [key, value] : meta.labels) {
    if (key == name && !value.empty()) return &value;
  }
  return nullptr;
}

}  // namespace

std::string_view resourceOf(GroupApi api) {
  constexpr std::array<std::string_view, 4> kResources = {"podgroups.scheduling.k8s.io",
                                                          "podgroups.scheduling.x-k8s.io",
                                                          "podgroups.scheduling.volcano.sh", ""};
  return kResources.at(static_cast<std::size_t>(api));
}

std::optional<GroupKey> groupKeyOf(const kubeapi::Pod& pod) {
  const kubeapi::ObjectMeta& meta = pod.meta;
  if (!pod.spec.scheduling_group.empty())
    return GroupKey{GroupApi::kKubernetes, meta.ns, pod.spec.scheduling_group};
  const GroupMarks& marks = groupMarks();
  for (const auto& [mark, api] : marks.names) {
    if (const Symbol* name = findMark(meta, mark)) return GroupKey{api, meta.ns, *name};
  }
  if (findMark(meta, marks.min_count) == nullptr) return std::nullopt;
  if (const Symbol* name = meta.labels.find(marks.job_set))
    return GroupKey{GroupApi::kNone, meta.ns, *name};
  const auto owner = std::ranges::find_if(meta.owners, &kubeapi::OwnerReference::controller);
  return GroupKey{GroupApi::kNone, meta.ns, owner == meta.owners.end() ? meta.name : owner->name};
}

std::optional<GroupRun> groupRunOf(const kubeapi::Pod& pod) {
  const kubeapi::ObjectMeta& meta = pod.meta;
  const auto key = groupKeyOf(pod);
  if (!key || key->api == GroupApi::kKubernetes || meta.deletion_time) return std::nullopt;
  const auto owner = std::ranges::find_if(meta.owners, &kubeapi::OwnerReference::controller);
  if (owner == meta.owners.end()) return std::nullopt;
  const Symbol* attempt = meta.labels.find(groupMarks().job_set_attempt);
  if (attempt == nullptr) return GroupRun{*key, owner->uid, Symbol()};
  const Symbol* job_set = meta.labels.find(groupMarks().job_set_uid);
  return GroupRun{*key, job_set == nullptr ? Symbol() : *job_set, *attempt};
}

std::string_view unknownGroupMark(const kubeapi::Pod& pod) {
  for (const Symbol& mark : groupMarks().unknown) {
    if (findMark(pod.meta, mark) != nullptr && !groupKeyOf(pod)) return mark.view();
  }
  return {};
}

GroupAnnotations groupAnnotationsOf(const kubeapi::ObjectMeta& meta) {
  const auto valueOf = [&](const Symbol& name) {
    const Symbol* value = findMark(meta, name);
    return value == nullptr ? Symbol() : *value;
  };
  const GroupMarks& marks = groupMarks();
  return {valueOf(marks.min_count), valueOf(marks.topology_key), valueOf(marks.disruption_mode)};
}

}  // namespace stowage::scheduling
