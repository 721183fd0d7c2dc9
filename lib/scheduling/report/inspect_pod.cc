#include "scheduling/report/inspect_pod.h"

#include <utility>

#include "scheduling/algorithm/decide.h"
#include "scheduling/algorithm/gangs/gang_checks.h"
#include "scheduling/algorithm/nominated_pods.h"
#include "scheduling/outcomes/pod_outcomes.h"
#include "scheduling/plugins/default_preemption/default_preemption.h"
#include "scheduling/report/inspect_member.h"
#include "scheduling/state/unsupported.h"

namespace stowage::scheduling {
namespace {

PreemptionFinding describe(const Preempt& preemption, const ClusterCache& cache) {
  PreemptionFinding finding;
  for (const Candidate& candidate : preemption.candidates) {
    auto& of = finding.candidates.emplace_back();
    of.node = cache.nodeAt(candidate.node).name;
    of.violations = candidate.victims.violations;
    for (const kubeapi::PodPtr& victim : candidate.victims.pods) {
      of.victims.push_back(victim->meta.ns.str() + "/" + victim->meta.name.str());
    }
  }
  finding.chosen = finding.candidates[preemption.chosen].node;
  return finding;
}

}  // namespace

std::string whyPodRefused(ProfileRunner& profile, const kubeapi::Pod& pod) {
  if (const auto refusal = unsupportedFeature(pod)) return refusal->message;
  const ShapeId shape = profile.acquireShape(pod);
  const auto refusal = profile.refusal(pod, shape);
  profile.shapes().release(shape);
  return refusal ? refusal->message : "";
}

PodInspection inspectDecision(ClusterView view, ProfileRunner& profile, const kubeapi::Pod& pod,
                              const InspectOptions& options, const GangAttempt* gang) {
  PodInspection found;
  const ShapeId shape = profile.acquireShape(pod);
  PodToPlace to_place{.pod = pod, .shape = shape, .gang = gang};
  to_place.every_node = true;
  const DecisionOutcome outcome = decide(view, profile, to_place).outcome;
  if (view.cache.nodeCount() > 0) {
    const Attempt attempt{.pod = pod, .shape = shape, .gang = gang, .outlook = view.outlook};
    const std::vector<NodeFilterResult> blocked = blockedByNominations(view, profile, attempt);
    found = options.only_node.empty()
                ? profile.diagnosis().inspect(attempt, blocked)
                : profile.diagnosis().inspectNode(attempt, blocked,
                                                  view.cache.state().findNode(options.only_node));
    for (NodeFinding& finding : found.nodes) {
      const placement::NodeIndex node = view.cache.state().findNode(finding.node);
      if (findNode(blocked, node) != nullptr)
        finding.facts = factsWithNominated(view, profile, attempt, node);
    }
  }
  found.avoided = view.outcomes.avoidedBy(workloadOf(pod), view.clock.now());
  found.avoided_by_all = *view.avoided_by_all;
  profile.shapes().release(shape);

  const bool preempts = view.preemption != nullptr && preemptionOf(profile.profile()).enabled;
  if (const auto* selected = std::get_if<SelectedNode>(&outcome)) {
    found.chosen = view.cache.nodeAt(selected->node).name;
  } else if (const auto* victims = std::get_if<Preempt>(&outcome)) {
    found.message = victims->message;
    found.preemption = describe(*victims, view.cache);
  } else if (const auto* failed = std::get_if<Failed>(&outcome)) {
    found.message = failed->error;
    found.device_error = failed->cause;
  } else if (const auto* rejected = std::get_if<Unschedulable>(&outcome)) {
    found.message = rejected->message;
    found.frees_claims = rejected->frees;
    if (preempts && !found.pre_filter && !rejected->preemption.empty()) {
      found.message = rejected->text();
      found.preemption.emplace().message = rejected->preemption;
    }
  }
  return found;
}

PodInspection inspectPod(const ClusterView& cluster, ProfileRunner& profile,
                         const kubeapi::Pod& pod, const InspectOptions& options) {
  if (std::string why = whyPodRefused(profile, pod); !why.empty()) {
    PodInspection found;
    found.refusal = std::move(why);
    return found;
  }
  const std::vector<ExtenderSpec> no_extenders;
  NodeOutcomes no_outcomes;
  NodeOutcomes& outcomes = options.avoid_nodes ? cluster.outcomes : no_outcomes;
  ClusterView view{cluster.cache,      cluster.nominator, outcomes,     no_extenders,
                   cluster.preemption, cluster.rng,       cluster.clock};
  view.vacancies = cluster.vacancies;
  view.outlook = cluster.outlook;
  if (options.avoid_nodes) view.avoided_by_all = cluster.avoided_by_all;
  const Gang* gang = view.cache.gangs().of(pod.meta.uid);
  if (gang == nullptr || view.cache.find(pod.meta.uid) != nullptr || isDecidedAlone(*gang, pod))
    return inspectDecision(view, profile, pod, options, nullptr);
  return inspectMember(view, profile, *gang, pod, options);
}

}  // namespace stowage::scheduling
