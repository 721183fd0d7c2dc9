#include "scheduling/cache/gangs/membership.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "base/near_name.h"
#include "base/one_line.h"
#include "base/text.h"
#include "kubeapi/kept_annotations.h"

namespace stowage::scheduling {
namespace {

struct GangMarks {
  Symbol min_count{kGangMinCount};
  Symbol topology_key{kGangTopologyKey};
  Symbol disruption_mode{kGangDisruptionMode};
  Symbol job_set{"jobset.sigs.k8s.io/jobset-name"};
  Symbol job_set_uid{"jobset.sigs.k8s.io/jobset-uid"};
  Symbol job_set_attempt{"jobset.sigs.k8s.io/restart-attempt"};
  std::array<std::pair<Symbol, GangApi>, 4> names = {{
      {Symbol(kCoschedulingLabel), GangApi::kCoscheduling},
      {Symbol(kubeapi::kVolcanoGroup), GangApi::kVolcano},
      {Symbol(kubeapi::kVolcanoOwnGroup), GangApi::kVolcano},
      {Symbol(kGangLabel), GangApi::kNone},
  }};
  std::array<Symbol, 5> unknown = {Symbol("gang.scheduling.koordinator.sh/name"),
                                   Symbol(kubeapi::kYuniKornTaskGroup), Symbol(kubeapi::kKaiGroup),
                                   Symbol("pod-group.scheduling.sigs.k8s.io/name"),
                                   Symbol("pod-group.scheduling.sigs.k8s.io")};
};

const GangMarks& gangMarks() {
  static const GangMarks marks;
  return marks;
}

// Looks in both annotations and labels, because users mix them up. Returns null if the value is
// absent or empty.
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

std::string GangKey::text() const { return ns.str() + "/" + base::oneLine(name.view(), 253); }

std::string_view resourceOf(GangApi api) {
  constexpr std::array<std::string_view, 4> kResources = {"podgroups.scheduling.k8s.io",
                                                          "podgroups.scheduling.x-k8s.io",
                                                          "podgroups.scheduling.volcano.sh", ""};
  return kResources.at(static_cast<std::size_t>(api));
}

std::optional<GangKey> gangKeyOf(const kubeapi::Pod& pod) {
  const kubeapi::ObjectMeta& meta = pod.meta;
  if (!pod.spec.scheduling_group.empty())
    return GangKey{GangApi::kKubernetes, meta.ns, pod.spec.scheduling_group};
  const GangMarks& marks = gangMarks();
  for (const auto& [mark, api] : marks.names) {
    if (const Symbol* name = findMark(meta, mark)) return GangKey{api, meta.ns, *name};
  }
  if (findMark(meta, marks.min_count) == nullptr) return std::nullopt;
  if (const Symbol* name = meta.labels.find(marks.job_set))
    return GangKey{GangApi::kNone, meta.ns, *name};
  const auto owner = std::ranges::find_if(meta.owners, &kubeapi::OwnerReference::controller);
  return GangKey{GangApi::kNone, meta.ns, owner == meta.owners.end() ? meta.name : owner->name};
}

std::optional<GangRun> gangRunOf(const kubeapi::Pod& pod) {
  const kubeapi::ObjectMeta& meta = pod.meta;
  const auto key = gangKeyOf(pod);
  if (!key || meta.deletion_time) return std::nullopt;
  const auto owner = std::ranges::find_if(meta.owners, &kubeapi::OwnerReference::controller);
  if (owner == meta.owners.end()) return GangRun{*key, Symbol(), Symbol()};
  const Symbol* attempt = meta.labels.find(gangMarks().job_set_attempt);
  if (attempt == nullptr) return GangRun{*key, owner->uid, Symbol()};
  const Symbol* job_set = meta.labels.find(gangMarks().job_set_uid);
  return GangRun{*key, job_set == nullptr ? Symbol() : *job_set, *attempt};
}

std::vector<Creator> creatorsOf(const kubeapi::Pod& pod) {
  const kubeapi::ObjectMeta& meta = pod.meta;
  const auto owner = std::ranges::find_if(meta.owners, &kubeapi::OwnerReference::controller);
  if (owner == meta.owners.end()) return {};
  std::vector<Creator> creators = {{owner->kind.str() + "/" + owner->name.str(), owner->uid}};
  const auto labelOf = [&](const Symbol& key) {
    const Symbol* value = meta.labels.find(key);
    return value == nullptr ? std::string() : value->str();
  };
  const GangMarks& marks = gangMarks();
  if (const std::string job_set = labelOf(marks.job_set); !job_set.empty())
    creators.push_back(
        {"JobSet:" + job_set, labelOf(marks.job_set_uid) + "/" + labelOf(marks.job_set_attempt)});
  return creators;
}

std::string_view unknownGangMark(const kubeapi::Pod& pod) {
  for (const Symbol& mark : gangMarks().unknown) {
    if (findMark(pod.meta, mark) != nullptr && !gangKeyOf(pod)) return mark.view();
  }
  return {};
}

GangAnnotations gangAnnotationsOf(const kubeapi::ObjectMeta& meta) {
  const auto valueOf = [&](const Symbol& name) {
    const Symbol* value = findMark(meta, name);
    return value == nullptr ? Symbol() : *value;
  };
  const GangMarks& marks = gangMarks();
  return {valueOf(marks.min_count), valueOf(marks.topology_key), valueOf(marks.disruption_mode)};
}

std::string_view intendedGangKey(std::string_view key) {
  constexpr std::array kKeys = {kGangLabel, kGangMinCount, kGangTopologyKey, kGangDisruptionMode};
  if (key == "scheduling.volcano.sh/group-min-member") return kGangMinCount;
  const std::string lower = base::lowerCase(key);
  const std::size_t slash = lower.find('/');
  if (std::ranges::count(kKeys, key) > 0 || slash == std::string::npos ||
      (lower.find("stowage") > slash &&
       base::nearestName(lower.substr(0, slash), {"stowage.dev"}).empty()))
    return {};
  const std::string name = lower.substr(slash + 1);
  for (const char* synonym : {"min-member", "minmember", "min-available", "minavailable"}) {
    if (name.starts_with(synonym)) return kGangMinCount;
  }
  if (name == "topology") return kGangTopologyKey;
  for (const std::string_view known : kKeys) {
    const std::string right(known.substr(known.find('/') + 1));
    // stowage.dev/group is not a typo: it labels the members of a StatefulGroup.
    if (name == right || (name != "group" && !base::nearestName(name, {right}).empty()))
      return known;
  }
  return {};
}

std::vector<std::string> idleGangMarks(const kubeapi::Pod& pod) {
  std::vector<std::string> notes;
  const bool is_member = gangKeyOf(pod).has_value();
  for (const kubeapi::Labels* marks : {&pod.meta.annotations, &pod.meta.labels}) {
    for (const auto& [key, value] : *marks) {
      if (const std::string_view intended = intendedGangKey(key.view()); !intended.empty()) {
        notes.push_back(fmt::format("{} has no effect; did you mean {}?",
                                    base::oneLine(key.view(), 317), intended));
      } else if (!is_member &&
                 (key.view() == kGangTopologyKey || key.view() == kGangDisruptionMode)) {
        notes.push_back(fmt::format("{} has no effect on a pod that is in no gang; add {}.",
                                    key.view(), kGangMinCount));
      }
    }
  }
  return notes;
}

}  // namespace stowage::scheduling
