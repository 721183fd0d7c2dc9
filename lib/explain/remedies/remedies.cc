#include "explain/remedies/remedies.h"

namespace stowage::explain {
namespace {

std::vector<Remedies> choicesFor(const Obstacle& obstacle) {
  switch (obstacle.finding.code) {
    case ReasonCode::kCordoned:
      return openNode(obstacle);
    case ReasonCode::kTaints:
      return settleTaints(obstacle);
    case ReasonCode::kNotNamed:
    case ReasonCode::kNodeAffinity:
      return settleLabels(obstacle);
    case ReasonCode::kHostPorts:
      return dropHostPorts(obstacle);
    case ReasonCode::kResources:
      return lowerRequests(obstacle);
    case ReasonCode::kDiskInUse:
    case ReasonCode::kClaimInUse:
      return freeVolumes(obstacle);
    case ReasonCode::kNoVolume:
    case ReasonCode::kNoStorage:
      return provideVolumes(obstacle);
    case ReasonCode::kNoTopologyLabel:
    case ReasonCode::kSkew:
      return relaxSpreading(obstacle);
    case ReasonCode::kPodAffinity:
    case ReasonCode::kPodAntiAffinity:
    case ReasonCode::kExistingAntiAffinity:
      return relaxPodAffinity(obstacle);
    default:  // only another node can offer what the pod needs
      return obstacle.before_nodes ? provideClaims(obstacle) : std::vector<Remedies>();
  }
}

}  // namespace

std::vector<Remedies> remediesFor(const Obstacle& obstacle) {
  std::vector<Remedies> choices = choicesFor(obstacle);
  for (Remedies& choice : choices) {
    for (Remedy& remedy : choice) remedy.plugin = obstacle.finding.plugin_id;
  }
  return choices;
}

}  // namespace stowage::explain
