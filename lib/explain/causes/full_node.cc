// Explains a DaemonSet's pod whose node is full. It can run nowhere else, so other pods must leave.
#include <fmt/format.h>

#include <algorithm>
#include <tuple>

#include "conventions/pod_marks.h"
#include "explain/bound_pods.h"
#include "explain/causes/causes.h"
#include "explain/node_distance.h"
#include "explain/object_text.h"
#include "explain/sandbox.h"
#include "explain/workload.h"
#include "kubeapi/owners.h"
#include "shell/command.h"

namespace stowage::explain {
namespace {

using kubeapi::Pod;
using kubeapi::PodPtr;

constexpr std::int32_t kNodeCritical = 2'000'001'000;  // The priority of system-node-critical.

// The proposed `kubectl delete` ignores PodDisruptionBudgets, so they are checked here.
bool isGuardedByBudget(const ClusterFacts& facts, const Pod& pod, std::size_t deletions) {
  return std::ranges::any_of(facts.objects().all<kubeapi::PodDisruptionBudget>(),
                             [&](const auto& budget) {
                               return budget->meta.ns == pod.meta.ns && budget->selector &&
                                      kubeapi::matches(*budget->selector, pod.meta.labels) &&
                                      std::cmp_less(budget->disruptions_allowed, deletions);
                             });
}

// Only the pods of ReplicaSets qualify. Others have an identity, or work that would be lost.
bool canMoveAway(const Pod& pod) {
  const kubeapi::OwnerReference* owner = kubeapi::controllerOf(pod.meta);
  return owner != nullptr && owner->kind.view() == "ReplicaSet" && !pod.meta.deletion_time &&
         conventions::volumeWithData(pod) == nullptr &&
         !conventions::optOutOf(pod, std::nullopt).has_value();
}

// Returns the pods whose move would help. Those that free most of the missing capacity come first.
// Ties go to the lower priority, and then to the smaller pod.
std::vector<PodPtr> podsToMove(const NodeFacts& node, const std::vector<Shortage>& lacks) {
  const auto rank = [&](const PodPtr& pod) {
    const NodeFacts alone = factsOf(node.node, {pod}, node.features);
    double freed = 0;
    double size = 0;
    for (const auto& [resource, amount] : alone.requested) {
      const auto lack = std::ranges::find(lacks, resource, &Shortage::resource);
      if (lack == lacks.end()) continue;
      const double part =
          static_cast<double>(amount) / static_cast<double>(lack->asked - lack->free);
      freed += std::min(part, 1.0);
      size += part;
    }
    return std::tuple(-freed, pod->spec.priority, size);
  };
  std::vector<PodPtr> pods = node.pods;
  std::erase_if(pods, [&](const PodPtr& each) {
    return !canMoveAway(*each) || std::get<0>(rank(each)) >= 0;
  });
  std::ranges::stable_sort(pods, {}, rank);
  return pods;
}

// Returns the replacement that the ReplicaSet would create. It avoids the pod's current node, as if
// that node were cordoned.
std::shared_ptr<Pod> replacementOf(const Pod& pod) {
  auto next = std::make_shared<Pod>(*asPending(pod));
  next->meta.name = pod.meta.name.str() + "-next";
  next->meta.uid = pod.meta.uid.str() + "-next";
  next->spec.preempt_never = true;
  kubeapi::NodeSelector allowed =
      next->spec.affinity.node_required.value_or(kubeapi::NodeSelector());
  if (allowed.terms.empty()) allowed.terms.emplace_back();
  for (auto& term : allowed.terms)
    term.match_fields.push_back(
        {"metadata.name", kubeapi::SelectorOperator::kNotIn, {pod.spec.node_name}});
  next->spec.affinity.node_required = std::move(allowed);
  return next;
}

// Returns nullopt if the pod's replacement fits on no other node.
std::optional<Remedy> moveAway(const StuckPod& stuck, const kubeapi::Node& from,
                               const PodPtr& pod) {
  const PodPtr next = replacementOf(*pod);
  const Symbol to = stuck.cluster.inspect(next, from.meta.name).chosen;
  if (to.empty()) return std::nullopt;
  auto placed = std::make_shared<Pod>(*next);
  placed->spec.node_name = to;
  Remedy remedy;
  remedy.kind = "move";
  remedy.harm = Harm::kOtherPods;
  remedy.cost = 3;
  remedy.objects = {kubeapi::ObjectChange<Pod>{pod, nullptr},
                    kubeapi::ObjectChange<Pod>{nullptr, placed}};
  const std::string_view node = from.meta.name.view();
  const shell::Command deletion =
      shell::kubectl("delete pod").arg(pod->meta.name.view()).inNamespace(pod->meta.ns.view());
  remedy.step = {
      Subject::kCluster,
      fmt::format(
          "move pod {} away: {}delete the pod; its ReplicaSet starts another, which fits on {}",
          podName(*pod), from.unschedulable ? "" : fmt::format("cordon {} and ", node), to.view()),
      deletion.text()};
  if (from.unschedulable) return remedy;
  // Without a cordon, the replacement could take the freed capacity. DaemonSet pods tolerate the
  // cordon.
  remedy.step.command = shell::kubectl("cordon").arg(node).andThen(deletion).text();
  remedy.afterwards =
      Step{Subject::kNode, fmt::format("then uncordon {}, once the DaemonSet's pod is bound", node),
           shell::kubectl("wait --for=condition=PodScheduled")
               .arg("pod/" + stuck.pod->meta.name.str())
               .inNamespace(stuck.pod->meta.ns.view())
               .thenAlways(shell::kubectl("uncordon").arg(node))
               .text()};
  return remedy;
}

// Returns no remedies if a few moves cannot free enough capacity.
Remedies movesFrom(const StuckPod& stuck, const NodeFacts& node,
                   const std::vector<Shortage>& lacks) {
  constexpr std::size_t kMaxTriedPods = 16;
  constexpr std::size_t kMaxMoves = 3;
  const std::vector<PodPtr> pods = podsToMove(node, lacks);
  Sandbox box(stuck.cluster, stuck.pod, node);
  Remedies moves;
  for (std::size_t i = 0; i < std::min(pods.size(), kMaxTriedPods) && moves.size() < kMaxMoves;
       ++i) {
    if (isGuardedByBudget(stuck.facts, *pods[i], moves.size() + 1)) continue;
    std::optional<Remedy> move = moveAway(stuck, *node.node, pods[i]);
    if (!move) continue;
    box.apply(moves.emplace_back(std::move(*move)));
    if (!box.inspect().chosen.empty()) return moves;
  }
  return {};
}

void makeNodeCritical(Pod& pod) {
  pod.spec.priority = kNodeCritical;
  pod.spec.priority_class = "system-node-critical";
  pod.spec.preempt_never = false;
}

// Returns no remedies if preemption cannot free enough capacity.
Remedies raisePriority(const StuckPod& stuck, const NodeFacts& node) {
  auto raised = std::make_shared<Pod>(*stuck.pod);
  makeNodeCritical(*raised);
  const auto preemption = stuck.cluster.inspect(raised).preemption;
  if (!preemption || preemption->candidates.empty()) return {};
  const auto& candidate = preemption->candidates.front();
  Remedy remedy;
  std::vector<std::string> victims;
  for (const PodPtr& each : node.pods) {
    if (std::ranges::count(candidate.victims, podName(*each)) == 0) continue;
    victims.push_back(podName(*each) + lossOfDeleting(*each));
    remedy.objects.emplace_back(kubeapi::ObjectChange<Pod>{each, nullptr});
  }
  if (victims.empty()) return {};
  remedy.kind = "priority";
  remedy.harm = Harm::kOtherPods;
  remedy.cost = 10;
  remedy.pod = makeNodeCritical;
  remedy.step.text = fmt::format(
      "give the DaemonSet the priority class system-node-critical; the scheduler then evicts {}{}, "
      "and pods on other full nodes",
      listed(victims), candidate.violations > 0 ? " against a PodDisruptionBudget" : "");
  remedy.step.command = patchCommand(
      *stuck.pod, R"({"spec":{"template":{"spec":{"priorityClassName":"system-node-critical"}}}})");
  return {std::move(remedy)};
}

}  // namespace

std::optional<Cause> fullNodeOfDaemon(const StuckPod& stuck) {
  const std::optional<Workload> workload = workloadOf(*stuck.pod);
  if (stuck.only_sentence || !workload || workload->kind != "DaemonSet") return std::nullopt;
  const auto& findings = stuck.found.nodes;
  const auto full =
      std::ranges::find(findings, ReasonCode::kResources, &scheduling::NodeFinding::code);
  const NodeFacts* node = full == findings.end() ? nullptr : stuck.facts.find(full->node);
  if (node == nullptr) return std::nullopt;
  Cause cause;
  cause.notes.push_back(
      fmt::format("This pod of a DaemonSet can run only on {}, so a new node does not help.",
                  full->node.view()));
  for (const Remedies& remedies :
       {movesFrom(stuck, *node, shortagesOf(full->facts)), raisePriority(stuck, *node)}) {
    if (!remedies.empty()) cause.attempts.push_back({node, remedies});
  }
  return cause;
}

}  // namespace stowage::explain
