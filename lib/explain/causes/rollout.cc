// Recognises a deadlocked rollout: the new pod fits only without old pods, and the old pods stay
// until a new one is ready.
#include <fmt/format.h>

#include <algorithm>
#include <unordered_map>

#include "explain/causes/causes.h"
#include "explain/object_text.h"
#include "explain/pod_selection.h"
#include "explain/sandbox.h"
#include "explain/workload.h"
#include "kubeapi/owners.h"

namespace stowage::explain {
namespace {

using kubeapi::Pod;
using kubeapi::PodPtr;

// The pods of a workload, classified relative to the revision of the pending pod.
struct Revisions {
  std::vector<PodPtr> old;  // The bound pods of earlier revisions.
  std::size_t pending = 0;
  std::size_t running = 0;  // It counts the pods of all revisions.
};

Symbol revisionOf(const Pod& pod, const Workload& workload) {
  const Symbol* hash = pod.meta.labels.find(
      workload.kind == "Deployment" ? "pod-template-hash" : "controller-revision-hash");
  return hash == nullptr ? Symbol() : *hash;
}

std::optional<base::WallTime> creationOfReplicaSet(const ClusterFacts& facts, const Pod& pod) {
  const auto set =
      facts.objects().find<kubeapi::ReplicaSet>(pod.meta.ns, kubeapi::controllerOf(pod.meta)->name);
  return set == nullptr ? std::nullopt : set->meta.creation_time;
}

Revisions revisionsOf(const ClusterFacts& facts, const Pod& pod, const Workload& workload) {
  std::vector<PodPtr> siblings = podsOfWorkload(facts.objects().all<Pod>(), pod);
  // A rollback reuses an old ReplicaSet, so the age of a revision is that of its oldest pod.
  std::unordered_map<Symbol, std::optional<base::WallTime>> since;
  for (const PodPtr& each : siblings) {
    auto& first =
        since.try_emplace(revisionOf(*each, workload), each->meta.creation_time).first->second;
    first = std::min(first, each->meta.creation_time);
  }
  const Symbol own = revisionOf(pod, workload);
  const auto age = [&](const Pod& of) {
    return std::pair(since[revisionOf(of, workload)], creationOfReplicaSet(facts, of));
  };
  Revisions revisions;
  for (const PodPtr& each : siblings) {
    if (isPending(*each)) {
      ++revisions.pending;
    } else if (!each->meta.deletion_time) {
      ++revisions.running;
    }
    if (facts.find(each->spec.node_name) != nullptr && revisionOf(*each, workload) != own &&
        age(*each) <= age(pod))
      revisions.old.push_back(each);
  }
  return revisions;
}

Remedy deletionOf(const std::vector<PodPtr>& pods) {
  Remedy remedy;
  remedy.kind = "rollout";
  remedy.cost = 0.5;
  for (const PodPtr& each : pods)
    remedy.objects.emplace_back(kubeapi::ObjectChange<Pod>{each, nullptr});
  return remedy;
}

// Returns the node on which the pending pod fits once `pods` are gone, or null.
const NodeFacts* nodeWithout(const StuckPod& stuck, const std::vector<PodPtr>& pods) {
  if (pods.empty()) return nullptr;
  Sandbox box(stuck.cluster, stuck.pod, stuck.facts.nodes().front());
  box.apply(deletionOf(pods));
  return stuck.facts.find(box.inspect().chosen);
}

// Returns enough old pods to stop for the new pod to fit. The controller chooses which ones stop,
// so this assumes the worst order, in which those that do not help stop first.
std::vector<PodPtr> enoughToStop(const StuckPod& stuck, const std::vector<PodPtr>& old) {
  constexpr std::size_t kMaxTriedPods = 32;
  std::vector<PodPtr> enough;
  std::vector<PodPtr> helpful;
  for (std::size_t i = 0; i < std::min(old.size(), kMaxTriedPods); ++i)
    (nodeWithout(stuck, {old[i]}) == nullptr ? enough : helpful).push_back(old[i]);
  // One helpful pod may not be enough, because stopping the unhelpful ones can raise the topology
  // skew.
  for (const PodPtr& each : helpful) {
    enough.push_back(each);
    if (nodeWithout(stuck, enough) != nullptr) return enough;
  }
  return old;
}

Remedy stopOldPodsFirst(const StuckPod& stuck, const Workload& workload, const Revisions& revisions,
                        const NodeFacts& target) {
  const Pod& pod = *stuck.pod;
  if (workload.kind == "DaemonSet") {
    std::vector<PodPtr> here = revisions.old;
    std::erase_if(here,
                  [&](const auto& each) { return each->spec.node_name != target.node->meta.name; });
    Remedy remedy = deletionOf(here);
    remedy.step.text = fmt::format(
        "set maxSurge to 0 and maxUnavailable to 1 in DaemonSet {}, so that the old pod of a node "
        "stops before the new one starts",
        workload.name);
    remedy.step.command = patchCommand(
        pod, R"({"spec":{"updateStrategy":{"rollingUpdate":{"maxSurge":0,"maxUnavailable":1}}}})");
    return remedy;
  }
  const std::vector<PodPtr> stopped = enoughToStop(stuck, revisions.old);
  // The Deployment's strategy is not read. Assume that maxSurge covers one pending pod, and that
  // the other pending pods already count as unavailable.
  const std::size_t unavailable = stopped.size() + std::max<std::size_t>(revisions.pending, 1) - 1;
  const bool outage = unavailable >= revisions.running;
  Remedy remedy = deletionOf(stopped);
  remedy.step.text = fmt::format(
      "raise maxUnavailable of Deployment {} to {}, so that the rollout stops old pods first; {}",
      workload.name, unavailable,
      outage ? "the Deployment is then down until a new pod is ready"
             : fmt::format("{} of its {} keep running", revisions.running - unavailable,
                           counted(revisions.running, "pod")));
  remedy.step.command =
      patchCommand(pod, R"({"spec":{"strategy":{"rollingUpdate":{"maxUnavailable":)" +
                            std::to_string(unavailable) + "}}}}");
  // Rank this remedy lower if more capacity or a looser spread constraint would help, because those
  // avoid the outage in this and in later rollouts.
  const auto finding =
      std::ranges::find(stuck.found.nodes, target.node->meta.name, &scheduling::NodeFinding::node);
  if (outage && finding != stuck.found.nodes.end() &&
      (finding->code == ReasonCode::kResources || finding->code == ReasonCode::kSkew))
    remedy.harm = Harm::kStarvation;
  return remedy;
}

}  // namespace

std::optional<Cause> stuckRollout(const StuckPod& stuck) {
  const std::optional<Workload> workload = workloadOf(*stuck.pod);
  // Other controllers delete the old pod before they create the new one.
  if (!workload || (workload->kind != "Deployment" && workload->kind != "DaemonSet"))
    return std::nullopt;
  const Revisions revisions = revisionsOf(stuck.facts, *stuck.pod, *workload);
  const NodeFacts* target = nodeWithout(stuck, revisions.old);
  if (target == nullptr) return std::nullopt;
  Cause cause;
  cause.old_pods = revisions.old;
  const std::string waits = fmt::format("{} waits for old pods of its own {} {}",
                                        podName(*stuck.pod), workload->kind, workload->name);
  std::vector<PodPtr> ending = revisions.old;
  std::erase_if(ending, [](const PodPtr& each) { return !each->meta.deletion_time; });
  if (const NodeFacts* freed = nodeWithout(stuck, ending)) {
    cause.sentence = waits + ": the rollout has deleted them, and they are still terminating";
    Remedy remedy = deletionOf(ending);
    remedy.step.text = "wait until the old pods have terminated";
    cause.attempts.push_back({freed, {std::move(remedy)}});
    return cause;
  }
  cause.sentence = waits + ", and the rollout keeps them until a new pod is ready";
  if (stuck.only_sentence) return cause;
  cause.attempts.push_back({target, {stopOldPodsFirst(stuck, *workload, revisions, *target)}});
  if (workload->kind != "Deployment") return cause;
  if (const std::optional<Cause> full = fullNodeOfNodeBoundPod(stuck)) {
    cause.attempts.insert(cause.attempts.end(), full->attempts.begin(), full->attempts.end());
    cause.notes = full->notes;
  }
  return cause;
}

}  // namespace stowage::explain
