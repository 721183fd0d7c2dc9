#include "explain/node_distance.h"

#include "conventions/node_keys.h"
#include "explain/devices.h"

namespace stowage::explain {

NodeDistance distanceOf(const scheduling::FilterFacts& facts) {
  constexpr double kHopeless = 50;
  NodeDistance distance;
  const auto add = [&](double size) {
    distance.size += size;
    distance.hopeless = distance.hopeless || size >= kHopeless / 2;
  };
  if (facts.cordoned) add(2.5);
  for (const kubeapi::Taint& taint : facts.taints) {
    if (facts.cordoned && taint.key.view() == conventions::kCordonTaint) continue;
    const conventions::TaintKind kind = conventions::kindOf(taint);
    add(kind == conventions::TaintKind::kLeaving     ? kHopeless
        : kind == conventions::TaintKind::kCondition ? 6
        : conventions::isControlPlaneRole(taint.key) ? 7
                                                     : 4);
  }
  distance.size += 4 * static_cast<double>(facts.node_selector.size());
  if (facts.node_affinity) add(4);
  distance.node_change_helps = distance.size > 0;
  if (facts.profile_affinity) add(kHopeless);
  for (const scheduling::ResourceFact& lack : shortagesOf(facts)) {
    const double part =
        static_cast<double>(lack.asked - lack.free) / static_cast<double>(lack.asked);
    add(lack.free < 1 ? kHopeless / 2 : 1 + 8 * part);
  }
  add(kHopeless * static_cast<double>(facts.unreachable_claims.size()));
  if (facts.claim_elsewhere) add(kHopeless);
  if (facts.lacks_devices_if_unused) add(kHopeless);
  if (facts.lacks_devices) {
    add(kHopeless);
    for (const scheduling::DeviceFact& each : facts.devices)
      add(static_cast<double>(shortfallOf(each)) + (each.counts.matching == 0 ? 1 : 0));
  }
  return distance;
}

double distanceOfNewNode(scheduling::FilterFacts facts) {
  facts.cordoned = false;
  facts.lacks_devices = facts.lacks_devices_if_unused;
  std::erase_if(facts.taints, conventions::isTemporary);
  for (scheduling::ResourceFact& each : facts.resources) each.free = each.allocatable;
  return distanceOf(facts).size;
}

std::vector<scheduling::ResourceFact> shortagesOf(const scheduling::FilterFacts& facts) {
  std::vector<scheduling::ResourceFact> shortages;
  for (const scheduling::ResourceFact& each : facts.resources) {
    if (each.lacks()) shortages.push_back(each);
  }
  return shortages;
}

}  // namespace stowage::explain
