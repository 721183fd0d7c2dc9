#include "explain/remedies/remedies.h"

#include <fmt/format.h>

#include <algorithm>

#include "explain/object_text.h"
#include "explain/workload.h"
#include "shell/command.h"

namespace stowage::explain {
namespace {

std::vector<Remedies> choicesFor(const Obstacle& obstacle) {
  switch (obstacle.finding.code) {
    case ReasonCode::kCordoned:
      return uncordonNode(obstacle);
    case ReasonCode::kTaints:
      return resolveTaints(obstacle);
    case ReasonCode::kNotNamed:
    case ReasonCode::kNodeAffinity:
      return resolveLabels(obstacle);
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
    default:  // Unless claims are missing, only another node can help.
      return obstacle.rejected_by_pre_filter ? provideClaims(obstacle) : std::vector<Remedies>();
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

bool changesPod(const Remedies& remedies) {
  return std::ranges::any_of(remedies, [](const Remedy& each) { return each.pod != nullptr; });
}

bool deletesAny(const Remedies& remedies, const std::vector<kubeapi::PodPtr>& pods) {
  const auto deletes = [&](const scheduling::ResourceChange& change) {
    const auto* of = std::get_if<kubeapi::ObjectChange<kubeapi::Pod>>(&change);
    return of != nullptr && of->after == nullptr && std::ranges::count(pods, of->before) > 0;
  };
  return std::ranges::any_of(
      remedies, [&](const Remedy& each) { return std::ranges::any_of(each.objects, deletes); });
}

std::optional<Step> stepAfter(const Remedies& remedies, const kubeapi::Pod& pod) {
  for (const Remedy& each : remedies) {
    if (each.afterwards) return each.afterwards;
  }
  // With OrderedReady or OnDelete, a StatefulSet never replaces a pending pod (kubernetes#67250).
  // With Parallel it may already have deleted the pod, so the command ignores a missing pod.
  const std::optional<Workload> workload = workloadOf(pod);
  if (!workload || workload->kind != "StatefulSet" ||
      (!changesPod(remedies) && std::ranges::none_of(remedies, &Remedy::needs_new_pod)))
    return std::nullopt;
  return Step{Subject::kPod,
              fmt::format("then delete the pending pod, so that StatefulSet {} creates it again",
                          workload->name),
              shell::kubectl("delete pod")
                  .arg(pod.meta.name.view())
                  .inNamespace(pod.meta.ns.view())
                  .flag("--ignore-not-found")
                  .text()};
}

}  // namespace stowage::explain
