#include "simulation/disruption_rules.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <string_view>
#include <utility>

#include "base/text.h"
#include "config/go_duration.h"
#include "kubeapi/kept_annotations.h"
#include "simulation/node_labels.h"
#include "simulation/pod_moves.h"

namespace stowage::simulation {
namespace {

constexpr std::string_view kMovable = "stowage.dev/movable";
// Of system-cluster-critical. Classes of users end below it.
constexpr std::int32_t kCriticalPriority = 2'000'000'000;

// An annotation, else a label: CAST AI takes both, and people mix them up. In lower case.
std::optional<std::string> markOf(const kubeapi::ObjectMeta& meta, std::string_view name) {
  for (const kubeapi::Labels* marks : {&meta.annotations, &meta.labels}) {
    for (const auto& [key, value] : *marks) {
      if (key.view() == name) return base::lowerCase(value.view());
    }
  }
  return std::nullopt;
}

std::string hasMark(std::string_view name, std::string_view value) {
  return fmt::format("it has {}: \"{}\"", name, value);
}

// A kubelet always writes the condition. Files that are written by hand leave it out.
bool countsAsReady(const kubeapi::Pod& pod) {
  static const Symbol ready("Ready");
  if (pod.meta.deletion_time) return false;
  const kubeapi::Condition* condition = kubeapi::findCondition(pod.status.conditions, ready);
  return condition != nullptr ? condition->status.view() == "True"
                              : pod.status.phase.view() != "Pending";
}

// A static pod has the name of its node at the end.
bool isPartOfControlPlane(const kubeapi::Pod& pod) {
  const std::string_view name = pod.meta.name.view();
  const kubeapi::OwnerReference* owner = controllerOf(pod);
  return (name.starts_with("etcd-") || name.starts_with("kube-apiserver-")) &&
         mobilityOf(pod) == Mobility::kStays &&
         (owner == nullptr || owner->kind.view() == "Node") &&
         !name.starts_with("kube-apiserver-proxy");
}

bool isGangMember(const kubeapi::Pod& pod) {
  constexpr std::array<std::string_view, 5> kGroupNames = {
      kubeapi::kVolcanoGroup, "gang.scheduling.koordinator.sh/name",
      "scheduling.x-k8s.io/pod-group", "pod-group.scheduling.sigs.k8s.io/name",
      "kueue.x-k8s.io/pod-group-name"};
  return !pod.spec.scheduling_group.empty() || std::ranges::any_of(kGroupNames, [&](auto name) {
    return markOf(pod.meta, name).has_value();
  });
}

// The first one that Cluster Autoscaler's annotation does not list; null: there is none.
const kubeapi::LocalVolume* volumeWithData(const kubeapi::Pod& pod) {
  std::string safe = "," + markOf(pod.meta, kubeapi::kSafeToEvictLocalVolumes).value_or("") + ",";
  std::erase(safe, ' ');
  for (const kubeapi::LocalVolume& volume : pod.spec.local_volumes) {
    if (volume.name.empty() || safe.find("," + volume.name.str() + ",") == std::string::npos)
      return &volume;
  }
  return nullptr;
}

}  // namespace

CauseText causeText(Cause cause) {
  switch (cause) {
    case Cause::kControlPlane:
      return {"ControlPlane", "control plane"};
    case Cause::kVirtualNode:
      return {"VirtualNode", "virtual"};
    case Cause::kNotSelected:
      return {"NotSelected", "not selected"};
    case Cause::kNodeNotReady:
      return {"NodeNotReady", "not ready"};
    case Cause::kInputMissing:
      return {"InputMissing", "not all pods were read"};
    case Cause::kNodeOptOut:
      return {"NodeOptOut", "an annotation keeps the node"};
    case Cause::kLocalVolume:
      return {"LocalVolume", "a local PersistentVolume"};
    case Cause::kNotRouted:
      return {"NotRouted", "of another scheduler"};
    case Cause::kOptOut:
      return {"OptOut", "an annotation forbids the eviction"};
    case Cause::kNoController:
      return {"NoController", "no controller"};
    case Cause::kCritical:
      return {"Critical", "critical priority"};
    case Cause::kGang:
      return {"Gang", "member of a gang"};
    case Cause::kNotSimulated:
      return {"NotSimulated", "cannot be simulated"};
    case Cause::kStatefulGroup:
      return {"StatefulGroup", "member of a StatefulGroup"};
    case Cause::kTooYoung:
      return {"TooYoung", "too young"};
    case Cause::kNotReady:
      return {"NotReady", "not ready"};
    case Cause::kBudget:
      return {"Budget", "a PodDisruptionBudget"};
    case Cause::kOtherController:
      return {"OtherController", "of a Job or an unknown controller"};
    case Cause::kOnlyReplica:
      return {"OnlyReplica", "the only ready replica"};
    case Cause::kLocalData:
      return {"LocalData", "emptyDir or hostPath data"};
    case Cause::kWaitingPod:
      return {"WaitingPod", "a pending pod needs the node"};
    case Cause::kNoRoom:
      return {"NoRoom", "no other node takes a pod"};
    case Cause::kReplicasTogether:
      return {"ReplicasTogether", "all replicas would share a node"};
  }
  return {"", ""};
}

DisruptionRules::DisruptionRules(const Snapshot& snapshot, DisruptionOptions options)
    : snapshot_(snapshot),
      options_(std::move(options)),
      evictions_(snapshot.objects),
      local_volumes_(snapshot.objects) {
  for (const auto& pod : snapshot.objects.all<kubeapi::Pod>()) {
    if (isActive(*pod) && !pod->spec.node_name.empty() && countsAsReady(*pod))
      ++ready_pods_[controllerKeyOf(*pod)];
    if (isPartOfControlPlane(*pod)) run_control_plane_.insert(pod->spec.node_name);
  }
  for (const MissingInput& missing : snapshot.input.missing) {
    if (missing.effect != MissingInput::Effect::kKeepsNodes) continue;
    for (const Symbol& node : missing.nodes) input_missing_.emplace(node, missing.message);
  }
}

std::optional<Blocker> DisruptionRules::whyStays(const kubeapi::Node& node) const {
  const auto because = [&](Cause cause, std::string why) {
    return Blocker{cause, node.meta.name, nullptr, std::move(why)};
  };
  if (isControlPlane(node) || run_control_plane_.contains(node.meta.name))
    return because(Cause::kControlPlane, "it belongs to the control plane");
  if (isVirtual(node)) return because(Cause::kVirtualNode, "it is a virtual node");
  if (!kubeapi::matches(options_.node_selector, node.meta.labels))
    return because(Cause::kNotSelected, "the selector does not match it");
  if (!isReady(node)) return because(Cause::kNodeNotReady, "it is not ready");
  if (node.meta.deletion_time) return because(Cause::kNodeNotReady, "it is being deleted");
  if (const auto missing = input_missing_.find(node.meta.name); missing != input_missing_.end())
    return because(Cause::kInputMissing, missing->second);
  for (const auto name :
       {kubeapi::kScaleDownDisabled, kubeapi::kDoNotDisrupt, kubeapi::kRemovalDisabled}) {
    if (const auto value = markOf(node.meta, name); value && *value != "false")
      return because(Cause::kNodeOptOut, hasMark(name, *value));
  }
  if (const std::string volume = local_volumes_.firstOn(node); !volume.empty())
    return because(Cause::kLocalVolume, "it holds " + volume);
  return std::nullopt;
}

std::optional<DisruptionRules::Reason> DisruptionRules::optOutOf(const kubeapi::Pod& pod) const {
  if (const auto value = markOf(pod.meta, kubeapi::kDoNotDisrupt); value && *value != "false") {
    const auto duration = config::parseGoDuration(*value);
    const auto& start = pod.status.start_time;
    if (!duration || !start || snapshot_.taken - *start < *duration)
      return Reason{Cause::kOptOut, hasMark(kubeapi::kDoNotDisrupt, *value)};
  }
  // Of the others, none keeps a node for the pod of a DaemonSet.
  if (mobilityOf(pod) == Mobility::kStays) return std::nullopt;
  for (const auto name : {kMovable, kubeapi::kSafeToEvict}) {
    if (const auto value = markOf(pod.meta, name); value && *value != "true")
      return Reason{Cause::kOptOut, hasMark(name, *value)};
  }
  for (const auto name : {kubeapi::kPreferNoEviction, kubeapi::kRemovalDisabled}) {
    if (const auto value = markOf(pod.meta, name); value && *value != "false")
      return Reason{Cause::kOptOut, hasMark(name, *value)};
  }
  return std::nullopt;
}

std::optional<DisruptionRules::Reason> DisruptionRules::whyNeverMoves(
    const kubeapi::Pod& pod) const {
  const kubeapi::OwnerReference* owner = controllerOf(pod);
  if (owner == nullptr) return Reason{Cause::kNoController, "no controller creates it again"};
  if (options_.is_routed && !options_.is_routed(pod))
    return Reason{Cause::kNotRouted, "its replacement would not come to Stowage"};
  if (pod.spec.priority >= kCriticalPriority)
    return Reason{Cause::kCritical, "its priority class is critical"};
  if (isGangMember(pod)) return Reason{Cause::kGang, "it is a member of a gang"};
  if (std::string why = whyNotSimulated(pod, snapshot_.objects); !why.empty())
    return Reason{Cause::kNotSimulated, std::move(why)};
  if (owner->kind.view() == "StatefulGroup")
    return Reason{Cause::kStatefulGroup, "it is a member of StatefulGroup " + owner->name.str()};
  const auto& created = pod.meta.creation_time;
  if (options_.min_pod_age > base::Duration::zero() && created &&
      snapshot_.taken - *created < options_.min_pod_age) {
    return Reason{Cause::kTooYoung,
                  "it is younger than " + config::formatGoDuration(options_.min_pod_age)};
  }
  if (!countsAsReady(pod))
    return Reason{Cause::kNotReady,
                  pod.meta.deletion_time ? "it is being recreated" : "it is not ready"};
  if (std::string why = evictions_.dryRun(pod).refusal; !why.empty())
    return Reason{Cause::kBudget, std::move(why)};
  return std::nullopt;
}

std::optional<DisruptionRules::Reason> DisruptionRules::whyNeedsMark(
    const kubeapi::Pod& pod) const {
  constexpr std::array<std::string_view, 3> kReplicating = {"ReplicaSet", "StatefulSet",
                                                            "ReplicationController"};
  if (markOf(pod.meta, kMovable) == "true" || markOf(pod.meta, kubeapi::kSafeToEvict) == "true")
    return std::nullopt;
  const kubeapi::OwnerReference& owner = *controllerOf(pod);
  const auto of_owner = [&](std::string_view what) {
    return fmt::format("{} {} {}", what, owner.kind.view(), owner.name.view());
  };
  if (std::ranges::count(kReplicating, owner.kind.view()) == 0)
    return Reason{Cause::kOtherController, of_owner("it belongs to")};
  const auto ready = ready_pods_.find(controllerKeyOf(pod));
  if (ready == ready_pods_.end() || ready->second < 2)
    return Reason{Cause::kOnlyReplica, of_owner("it is the only ready pod of")};
  if (const kubeapi::LocalVolume* volume = volumeWithData(pod)) {
    return Reason{Cause::kLocalData,
                  fmt::format("it would lose the data of {} {}",
                              volume->host_path ? "hostPath" : "emptyDir", volume->name.view())};
  }
  return std::nullopt;
}

std::optional<Blocker> DisruptionRules::whyStays(const kubeapi::PodPtr& pod) const {
  std::optional<Reason> reason = optOutOf(*pod);
  if (!reason && mobilityOf(*pod) != Mobility::kStays) {
    reason = whyNeverMoves(*pod);
    if (!reason) reason = whyNeedsMark(*pod);
  }
  if (!reason) return std::nullopt;
  return Blocker{reason->cause, pod->spec.node_name, pod, std::move(reason->why)};
}

std::vector<Blocker> DisruptionRules::blockers() const {
  std::unordered_map<Symbol, std::vector<Blocker>> of_pods;
  for (const auto& pod : snapshot_.objects.all<kubeapi::Pod>()) {
    if (!isActive(*pod) || pod->spec.node_name.empty()) continue;
    if (auto blocker = whyStays(pod)) of_pods[pod->spec.node_name].push_back(std::move(*blocker));
  }
  std::vector<Blocker> all;
  for (const auto& node : snapshot_.objects.all<kubeapi::Node>()) {
    if (auto own = whyStays(*node)) {
      all.push_back(std::move(*own));
      continue;
    }
    // First the pods that keep the node even if the others are marked.
    std::vector<Blocker>& pods = of_pods[node->meta.name];
    std::ranges::stable_sort(pods, {}, &Blocker::cause);
    all.insert(all.end(), pods.begin(), pods.end());
  }
  return all;
}

}  // namespace stowage::simulation
