#include "explain/sentences.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <string_view>

#include "explain/object_text.h"
#include "shell/command.h"

namespace stowage::explain {
namespace {

struct Phrase {
  ReasonCode code;
  std::string_view many;  // The plural, which follows a number of nodes.
  std::string_view one;   // The singular.
};
constexpr Phrase kPhrases[] = {
    {ReasonCode::kTaints, "have taints that it does not tolerate",
     "has taints that it does not tolerate"},
    {ReasonCode::kCordoned, "are cordoned", "is cordoned"},
    {ReasonCode::kNodeAffinity, "lack the labels that it asks for",
     "lacks the labels that it asks for"},
    {ReasonCode::kNotNamed, "are not the ones that it names", "is not the one that it names"},
    {ReasonCode::kHostPorts, "have its host port in use", "has its host port in use"},
    {ReasonCode::kNoTopologyLabel, "lack the label that it is spread over",
     "lacks the label that it is spread over"},
    {ReasonCode::kSkew, "would break its spread constraints", "would break its spread constraints"},
    {ReasonCode::kExistingAntiAffinity, "run pods whose anti-affinity excludes it",
     "runs pods whose anti-affinity excludes it"},
    {ReasonCode::kPodAntiAffinity, "run pods that its anti-affinity excludes",
     "runs pods that its anti-affinity excludes"},
    {ReasonCode::kPodAffinity, "do not satisfy its pod affinity",
     "does not satisfy its pod affinity"},
    {ReasonCode::kVolumeAffinity, "cannot use its volume", "cannot use its volume"},
    {ReasonCode::kVolumeZone, "are not in the zone of its volume",
     "is not in the zone of its volume"},
    {ReasonCode::kNoVolume, "have no volume for its claim", "has no volume for its claim"},
    {ReasonCode::kNoStorage, "have too little storage for its claim",
     "has too little storage for its claim"},
    {ReasonCode::kVolumeLimit, "cannot attach more volumes", "cannot attach more volumes"},
    {ReasonCode::kClaimInUse, "are ruled out because another pod uses its claim",
     "is ruled out because another pod uses its claim"},
    {ReasonCode::kDiskInUse, "run pods that use its disk", "runs a pod that uses its disk"},
    {ReasonCode::kClaimElsewhere, "cannot reach the devices of its claim",
     "cannot reach the devices of its claim"},
    {ReasonCode::kProfileAffinity, "lack the labels that its scheduler's profile asks for",
     "lacks the labels that its scheduler's profile asks for"}};

// All nodes of the group lack the same resources, so the first node represents them.
std::string phraseOfShortage(const ReasonGroup& group) {
  const bool one = group.nodes == 1;
  std::vector<std::string> lacking;
  std::vector<std::string> parts;
  for (const Shortage& lack : group.nearest.front().lacks) {
    if (lack.resource.view() == "pods") {
      parts.emplace_back(one ? "has reached its pod limit" : "have reached their pod limit");
    } else {
      lacking.push_back(lack.resource.str());
    }
  }
  if (!lacking.empty())
    parts.insert(parts.begin(),
                 fmt::format("{} too little {} free", one ? "has" : "have", listed(lacking)));
  return listed(parts);
}

std::string phraseOf(const ReasonGroup& group) {
  if (group.code == ReasonCode::kResources) return phraseOfShortage(group);
  if (group.code == ReasonCode::kDevices)
    return fmt::format("cannot allocate its devices (on {}, {})", group.nearest.front().node.view(),
                       group.nearest.front().detail);
  for (const Phrase& phrase : kPhrases) {
    if (phrase.code == group.code) return std::string(group.nodes == 1 ? phrase.one : phrase.many);
  }
  return fmt::format("{} \"{}\"", group.nodes == 1 ? "says" : "say",
                     fmt::join(group.reasons, ", "));
}

// Writes the sentence for a resource of which no suitable node has enough free.
std::string whyNoCapacity(const std::string& pod, const FreeCapacity& free_capacity) {
  const std::string asked = amountText(free_capacity.resource, free_capacity.asked);
  const std::string_view name = free_capacity.resource.view();
  if (free_capacity.allocatable == 0)
    return fmt::format("{} asks for {} {}, and no node offers any", pod, asked, name);
  if (free_capacity.asked > free_capacity.allocatable)
    return fmt::format("{} asks for {} {}, and the largest node has {}", pod, asked, name,
                       amountText(free_capacity.resource, free_capacity.allocatable));
  if (free_capacity.largest == 0)
    return fmt::format("{} asks for {} {}, and all of it is taken", pod, asked, name);
  const std::string largest = amountText(free_capacity.resource, free_capacity.largest);
  if (free_capacity.sum >= free_capacity.asked && free_capacity.nodes > 1)
    return fmt::format("{} asks for {} {}: {} are free in sum, but at most {} on one node ({})",
                       pod, asked, name, amountText(free_capacity.resource, free_capacity.sum),
                       largest, free_capacity.largest_on.view());
  return fmt::format("{} asks for {} {}, and at most {} is free on a node ({})", pod, asked, name,
                     largest, free_capacity.largest_on.view());
}

bool lacksResource(const ReasonGroup& group, const FreeCapacity& free_capacity) {
  return group.code == ReasonCode::kResources &&
         std::ranges::count(group.nearest.front().lacks, free_capacity.resource,
                            &Shortage::resource) > 0;
}

}  // namespace

std::string whyNoNodeFits(const Explanation& explanation, const kubeapi::Pod& pending,
                          const scheduling::PodInspection& found) {
  const std::string pod = podName(pending);
  if (!found.refusal.empty() && pending.spec.scheduler_name.view() == "default-scheduler")
    return fmt::format("{} cannot be simulated: {}; see {}", pod, found.refusal,
                       shell::kubectl("describe pod")
                           .arg(pending.meta.name.view())
                           .inNamespace(pending.meta.ns.view())
                           .text());
  if (!found.refusal.empty()) return fmt::format("{} cannot be scheduled: {}", pod, found.refusal);
  if (found.pre_filter)
    return fmt::format("{} cannot be scheduled on any node: {}", pod, found.pre_filter->message);
  if (explanation.groups.empty())
    return fmt::format("{} is pending: the cluster has no nodes", pod);
  // Mention the nodes that the pod does not name last. For a DaemonSet's pod, only its own node
  // matters.
  std::vector<ReasonGroup> groups = explanation.groups;
  std::ranges::stable_partition(
      groups, [](const auto& each) { return each.code != ReasonCode::kNotNamed; });
  for (const FreeCapacity& free_capacity : explanation.free_capacity) {
    const bool everywhere = std::ranges::all_of(
        groups, [&](const ReasonGroup& group) { return lacksResource(group, free_capacity); });
    if (everywhere) return whyNoCapacity(pod, free_capacity);
  }
  constexpr std::size_t kMaxNamedReasons = 3;
  std::vector<std::string> parts;
  std::size_t rest = 0;
  for (const ReasonGroup& group : groups) {
    if (parts.size() < kMaxNamedReasons) {
      parts.push_back(fmt::format("{} {}", group.nodes, phraseOf(group)));
    } else {
      rest += group.nodes;
    }
  }
  if (rest > 0) parts.push_back(fmt::format("{} fail for other reasons", rest));
  return fmt::format("none of {} takes {}: {}", counted(explanation.nodes.size(), "node"), pod,
                     fmt::join(parts, ", "));
}

}  // namespace stowage::explain
