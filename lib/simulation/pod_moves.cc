#include "simulation/pod_moves.h"

#include <algorithm>
#include <memory>

#include "scheduling/cycle/unsupported.h"
#include "scheduling/volumes/volume_needs.h"

namespace stowage::simulation {

Mobility mobilityOf(const kubeapi::Pod& pod) {
  static const base::Symbol daemon_set("DaemonSet");
  static const base::Symbol node("Node");
  const auto& owners = pod.meta.owners;
  const auto controller = std::find_if(owners.begin(), owners.end(),
                                       [](const auto& owner) { return owner.controller; });
  if (controller == owners.end()) return Mobility::kEnds;
  const bool stays = controller->kind == daemon_set || controller->kind == node;
  return stays ? Mobility::kStays : Mobility::kMoves;
}

Symbol missingClaimOf(const kubeapi::Pod& pod, const ClusterObjects& objects) {
  for (const kubeapi::PodVolume& volume : pod.spec.volumes) {
    Symbol name = scheduling::claimNameOf(pod, volume);
    if (!name.empty() && objects.find<kubeapi::PersistentVolumeClaim>(pod.meta.ns, name) == nullptr)
      return name;
  }
  return {};
}

std::string whyNotSimulated(const kubeapi::Pod& pod, const ClusterObjects& objects) {
  if (const auto refusal = scheduling::unsupportedFeature(pod)) return refusal->message;
  const Symbol claim = missingClaimOf(pod, objects);
  return claim.empty() ? "" : "its PersistentVolumeClaim " + claim.str() + " was not read";
}

kubeapi::PodPtr recreated(const kubeapi::Pod& pod, std::uint64_t number) {
  auto copy = std::make_shared<kubeapi::Pod>();
  copy->meta = pod.meta;
  const std::string uid = pod.meta.uid.str();
  copy->meta.uid = uid.substr(0, uid.rfind('~')) + "~" + std::to_string(number);
  copy->meta.deletion_time.reset();
  copy->spec = pod.spec;
  copy->spec.node_name = {};
  copy->status.phase = "Pending";
  return copy;
}

}  // namespace stowage::simulation
