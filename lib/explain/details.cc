#include "explain/details.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <map>
#include <string_view>

#include "explain/claims.h"
#include "explain/devices.h"
#include "explain/node_distance.h"
#include "explain/object_text.h"
#include "explain/peer_details.h"
#include "explain/remedies/remedies.h"

namespace stowage::explain {
namespace {

using kubeapi::Pod;
using scheduling::FilterFacts;
using scheduling::NodeFinding;

constexpr std::size_t kMaxNearestNodes = 3;

std::string resourceDetail(const FilterFacts& found) {
  std::vector<std::string> parts;
  for (const Shortage& lack : shortagesOf(found)) {
    if (lack.resource.view() == "pods") {
      parts.push_back(fmt::format("the limit of {} pods is reached", lack.allocatable));
    } else {
      parts.push_back(fmt::format("{} of {} {} free", amountText(lack.resource, lack.free),
                                  amountText(lack.resource, lack.allocatable),
                                  lack.resource.view()));
    }
  }
  return fmt::format("{}", fmt::join(parts, ", "));
}

std::string taintDetail(const FilterFacts& found) {
  std::vector<std::string> parts;
  for (const kubeapi::Taint& taint : found.taints) parts.push_back(taintText(taint));
  return fmt::format("{}", fmt::join(parts, ", "));
}

std::string labelDetail(const FilterFacts& found, const kubeapi::Node& node) {
  std::vector<std::string> parts;
  for (const auto& rule : found.node_selector) {
    const Symbol* has = node.meta.labels.find(rule.key);
    parts.push_back(has == nullptr ? fmt::format("no label {}", rule.key.view())
                                   : fmt::format("{}={}", rule.key.view(), has->view()));
  }
  if (found.node_affinity) parts.emplace_back("not in its required node affinity");
  return fmt::format("{}", fmt::join(parts, ", "));
}

std::string volumeDetail(const FilterFacts& found, const std::vector<PodClaim>& claims) {
  std::vector<std::string> parts;
  for (const PodClaim& claim : claims) {
    if (claim.volume == nullptr || std::ranges::count(found.unreachable_claims, claim.name) == 0)
      continue;
    const std::string place = topologyTextOf(*claim.volume);
    parts.push_back(fmt::format("claim {}: volume {} is {}", claim.name.view(),
                                claim.volume->meta.name.view(),
                                place.empty() ? "in another zone" : "in " + place));
  }
  return fmt::format("{}", fmt::join(parts, ", "));
}

std::string portDetail(const Pod& pod, const NodeFacts& node) {
  for (const kubeapi::HostPort& port : kubeapi::hostPorts(pod)) {
    for (const kubeapi::PodPtr& other : node.pods) {
      const auto taken = kubeapi::hostPorts(*other);
      if (std::any_of(taken.begin(), taken.end(),
                      [&](const auto& each) { return kubeapi::conflicts(port, each); }))
        return fmt::format("hostPort {} is used by {}", port.port, podName(*other));
    }
  }
  return {};
}

std::string spreadDetail(const FilterFacts& found, const Pod& pod) {
  if (found.spread.empty()) return {};
  const scheduling::SpreadViolation& first = found.spread.front();
  if (!first.domain) return fmt::format("no label {}", first.topology_key.view());
  std::string text =
      fmt::format("{} has {}", first.domain->value.view(), counted(first.domain->pods, "such pod"));
  if (first.domain->other_revisions > 0)
    text += fmt::format(", {} of them of another revision", first.domain->other_revisions);
  if (const auto wanted = unmetMinDomains(pod, first))
    return text +
           fmt::format(
               "; maxSkew is {}, and with fewer domains than minDomains ({}) it counts from 0",
               first.max_skew, *wanted);
  if (first.emptiest && !(first.emptiest->value == first.domain->value))
    text += fmt::format("; {} has {}{}", first.emptiest->value.view(), first.emptiest->pods,
                        first.emptiest->tolerated ? "" : ", but only nodes with taints");
  return text + fmt::format("; maxSkew is {}", first.max_skew);
}

// Returns whether this reason excludes the node regardless of its free capacity.
bool rejectsEvenIfEmpty(ReasonCode code) {
  using enum ReasonCode;
  return code == kNotNamed || code == kCordoned || code == kTaints || code == kNodeAffinity ||
         code == kProfileAffinity || code == kHostPorts || code == kClaimElsewhere;
}

// Names the first pod in the cluster that uses one of this pod's claims or disks.
std::string sharedVolumeDetail(const ClusterFacts& facts, const Pod& pod) {
  for (const NodeFacts& node : facts.nodes()) {
    for (const kubeapi::PodPtr& other : node.pods) {
      for (const auto& its : other->spec.volumes) {
        const bool same =
            std::any_of(pod.spec.volumes.begin(), pod.spec.volumes.end(), [&](const auto& mine) {
              return mine.kind == its.kind &&
                     (mine.handle.empty()
                          ? mine.claim_name == its.claim_name && other->meta.ns == pod.meta.ns
                          : mine.handle == its.handle);
            });
        if (same)
          return fmt::format("{} is used by {} on {}",
                             its.handle.empty() ? its.claim_name.view() : its.handle.view(),
                             podName(*other), node.node->meta.name.view());
      }
    }
  }
  return {};
}

}  // namespace

std::string detailOf(const ClusterFacts& facts, const Pod& pod, const NodeFacts& node,
                     const NodeFinding& finding) {
  switch (finding.code) {
    case ReasonCode::kResources:
      return resourceDetail(finding.facts);
    case ReasonCode::kTaints:
      return taintDetail(finding.facts);
    case ReasonCode::kNotNamed:
    case ReasonCode::kNodeAffinity:
      return labelDetail(finding.facts, *node.node);
    case ReasonCode::kHostPorts:
      return portDetail(pod, node);
    case ReasonCode::kVolumeAffinity:
    case ReasonCode::kVolumeZone:
      return volumeDetail(finding.facts, claimsOf(facts.objects(), pod));
    case ReasonCode::kDiskInUse:
    case ReasonCode::kClaimInUse:
      return sharedVolumeDetail(facts, pod);
    case ReasonCode::kNoTopologyLabel:
    case ReasonCode::kSkew:
      return spreadDetail(finding.facts, pod);
    case ReasonCode::kPodAffinity:
    case ReasonCode::kPodAntiAffinity:
    case ReasonCode::kExistingAntiAffinity:
      return peerDetail(facts, pod, *node.node, finding.code);
    case ReasonCode::kDevices:
      return deviceDetail(finding.facts);
    case ReasonCode::kClaimElsewhere:
      return claimsElsewhere(facts.objects(), pod, *node.node);
    default:
      return {};
  }
}

std::vector<ReasonGroup> groupsOf(const ClusterFacts& facts, const Pod& pod,
                                  const std::vector<NodeFinding>& nodes) {
  struct Member {
    double distance = 0;
    const NodeFacts* node = nullptr;
    const NodeFinding* finding = nullptr;
  };
  std::map<std::pair<std::string, std::vector<std::string>>, std::vector<Member>> members;
  for (const NodeFinding& finding : nodes) {
    const NodeFacts* node = facts.find(finding.node);
    if (finding.fit == placement::Fit::kFits || node == nullptr) continue;
    members[{finding.plugin, finding.reasons}].push_back(
        {distanceOf(finding.facts).size, node, &finding});
  }
  std::vector<ReasonGroup> groups;
  for (auto& [key, list] : members) {
    ReasonGroup& group = groups.emplace_back();
    group.plugin = key.first;
    group.reasons = key.second;
    group.code = list.front().finding->code;
    group.nodes = list.size();
    const auto end =
        list.begin() + static_cast<std::ptrdiff_t>(std::min(kMaxNearestNodes, list.size()));
    std::partial_sort(list.begin(), end, list.end(), [](const Member& a, const Member& b) {
      return std::pair(a.distance, a.node->node->meta.name) <
             std::pair(b.distance, b.node->node->meta.name);
    });
    for (auto member = list.begin(); member != end; ++member)
      group.nearest.push_back({member->finding->node, shortagesOf(member->finding->facts),
                               detailOf(facts, pod, *member->node, *member->finding),
                               member->finding->facts.devices});
  }
  // Nodes without any matching device come last, because the pod could never run there.
  const auto lacks_devices = [](const ReasonGroup& group) {
    const auto& requests = group.nearest.front().devices;
    return !requests.empty() && std::ranges::all_of(requests, [](const auto& request) {
      return request.counts.matching == 0;
    });
  };
  std::stable_sort(groups.begin(), groups.end(), [&](const ReasonGroup& a, const ReasonGroup& b) {
    return std::pair(lacks_devices(a), b.nodes) < std::pair(lacks_devices(b), a.nodes);
  });
  return groups;
}

std::vector<FreeCapacity> freeCapacityFor(const std::vector<NodeFinding>& nodes) {
  std::vector<FreeCapacity> capacities;
  if (std::ranges::all_of(nodes, rejectsEvenIfEmpty, &NodeFinding::code)) return capacities;
  for (const NodeFinding& finding : nodes) {
    // Skip the last entry, which is "pods". The lists differ between nodes, because each omits the
    // resources that a ResourceClaim provides on that node.
    const auto& resources = finding.facts.resources;
    for (std::size_t i = 0; i + 1 < resources.size(); ++i) {
      const scheduling::ResourceFact& there = resources[i];
      const auto known = std::ranges::find(capacities, there.resource, &FreeCapacity::resource);
      FreeCapacity& capacity = known == capacities.end() ? capacities.emplace_back() : *known;
      capacity.resource = there.resource;
      capacity.asked = there.asked;
      if (rejectsEvenIfEmpty(finding.code)) continue;
      capacity.allocatable = std::max(capacity.allocatable, there.allocatable);
      if (there.free == 0) continue;
      ++capacity.nodes;
      capacity.sum = kubeapi::saturatingAdd(capacity.sum, there.free);
      if (there.free <= capacity.largest) continue;
      capacity.largest = there.free;
      capacity.largest_on = finding.node;
    }
  }
  return capacities;
}

}  // namespace stowage::explain
