#include "drains/release_roles.h"

#include <algorithm>
#include <utility>

#include "conventions/node_labels.h"
#include "drains/eviction_holds.h"
#include "drains/surge_health.h"
#include "drains/surge_turns.h"
#include "snapshot/pod_moves.h"

namespace stowage::drains {
namespace {

// An evictor that has stopped may come back, or may switch the machine off. Kubernetes needs about
// a minute to notice that, so the surge pod stays for as long as that of a blocked pod.
bool isReleasedForHold(const ReleasedPod& released, base::WallTime now) {
  const auto attempts = currentAttempts(*released.pod, now);
  return released.isForDrain() && attempts && attempts->holds > 0 &&
         now - attempts->last < kEvictionSignLifetime &&
         released.release.since < attempts->last + kMaxRetryGap;
}

std::optional<GiveBack> whyDrainIsOver(const MoveRules& rules, const ReleasedPod& released) {
  const kubeapi::NodePtr node = rules.node(released.pod->spec.node_name);
  if (node == nullptr) return GiveBack{"its node is gone"};
  if (!isCordonedOrDraining(*node)) return GiveBack{"its node is no longer cordoned"};
  const Workloads& workloads = rules.workloads();
  const std::size_t wanted = workloads.desiredReplicas(released.workload).value_or(0);
  if (wanted == 0) return GiveBack{"its Deployment is scaled to zero"};
  // A hold keeps its surge pod during a rollout, whose own pod may not be ready by the deadline.
  const auto set = replicaSetOfPod(rules, *released.pod);
  if (isReleasedForHold(released, rules.snapshot().taken) && set != nullptr && set->replicas > 0)
    return std::nullopt;
  if (workloads.isSuperseded(released.workload)) return GiveBack{"its Deployment has a rollout"};
  if (const auto attempts = recordedAttempts(*released.pod);
      attempts && attempts->holds > 0 && released.release.since < attempts->last + kMaxRetryGap)
    return GiveBack{"nothing has tried to evict it for 15 minutes"};
  const auto budgets = rules.disruption().evictions().budgetsOf(released.owned);
  if (budgets.empty()) return GiveBack{"no PodDisruptionBudget blocks its eviction"};
  if (std::cmp_greater(budgets.front()->desired_healthy, wanted))
    return GiveBack{"its PodDisruptionBudget wants more pods than its Deployment"};
  return std::nullopt;
}

std::string whatItWaitsFor(const MoveRules& rules, const ReleasedPod& released) {
  static const Symbol scheduled("PodScheduled");
  const base::Duration min_ready = rules.workloads().minReady(released.workload);
  for (const kubeapi::PodPtr& pod : rules.workloads().podsOf(released.workload.key)) {
    if (rules.workloads().isAvailable(*pod, min_ready)) continue;
    const std::string it = "pod " + pod->meta.name.str();
    if (snapshot::countsAsReady(*pod)) return it + " is ready; waiting for its minReadySeconds";
    if (!pod->spec.node_name.empty()) return it + " is not ready yet";
    const kubeapi::Condition* condition = kubeapi::findCondition(pod->status.conditions, scheduled);
    return it + " has no node" + (condition == nullptr ? " yet" : ": " + condition->message);
  }
  if (released.is_replaced) return "the new pod is available; waiting for the eviction";
  return "its ReplicaSet has created no new pod; if that lasts, a quota or a webhook refuses it";
}

}  // namespace

Role classify(const MoveRules& rules, const DrainSigns& signs, const ReleasedPod& released) {
  if (!released.isForDrain()) return Role::kMoving;
  const base::WallTime now = rules.snapshot().taken;
  if (isReleasedForHold(released, now) &&
      now - released.release.since < rules.config().start_first.drain_timeout)
    return Role::kHeld;
  // One surge pod lets a drain evict any pod of the Deployment, not only the released one.
  const auto any_pod = [&](const auto& matches) {
    return matches(released.pod) ||
           std::ranges::any_of(rules.workloads().podsOf(released.workload.key), matches);
  };
  if (signs.knowsAllDrains() &&
      !any_pod([&](const auto& pod) { return !signs.hasNoEvictor(*pod); }))
    return Role::kNone;
  return any_pod([&](const auto& pod) { return signs.isDraining(pod->spec.node_name); })
             ? Role::kDraining
             : Role::kCordoned;
}

std::optional<GiveBack> whyReleaseEnds(const MoveRules& rules, const ReleasedPod& released) {
  const auto attempts = recordedAttempts(*released.pod);
  if (auto reason = whyGiveBack(rules, released, attempts && attempts->holds > 0)) return reason;
  return released.isForDrain() ? whyDrainIsOver(rules, released) : std::nullopt;
}

bool mustKeepSurgePod(const MoveRules& rules, const ReleasedPod& released) {
  const kubeapi::NodePtr node = rules.node(released.pod->spec.node_name);
  const bool may_be_gone = node == nullptr || !conventions::isReady(*node);
  if (!may_be_gone && !node->meta.deletion_time) return false;
  const auto set = replicaSetOfPod(rules, *released.pod);
  if (rules.workloads().desiredReplicas(released.workload).value_or(0) == 0 || set == nullptr ||
      set->replicas == 0 ||
      failureOfSurge(rules, released, kMaxWaitForCreation) != HoldFailure::kNone)
    return false;
  const base::Duration age = rules.snapshot().taken - released.release.since;
  // A pod can tolerate a lost node for ever. Once it is unready, the ReplicaSet deletes it first.
  if (may_be_gone)
    return snapshot::countsAsReady(*released.pod) || age < rules.config().start_first.drain_timeout;

  // A node that is being deleted can serve for days, so opt-outs and the limits of a start apply.
  if (released.surge == nullptr || released.surge->spec.node_name.empty() ||
      whyGiveBack(rules, released, true))
    return false;
  return snapshot::countsAsReady(*released.surge) ||
         age < std::max(kMaxStartingAge, startAllowanceOf(rules.workloads(), released).expected);
}

std::string spreadWarningFor(const kubeapi::Pod& pod) {
  if (!spreadCountsReleasedPod(pod)) return {};
  return "; its topologySpreadConstraints count the old pod, which can block the new pod or leave "
         "the replicas skewed, so add matchLabelKeys: [pod-template-hash]";
}

Plan::Released statusOf(const MoveRules& rules, const ReleasedPod& released) {
  const auto back =
      mustKeepSurgePod(rules, released) ? std::nullopt : whyReleaseEnds(rules, released);
  std::string message = back ? "to be given back: " + back->why : whatItWaitsFor(rules, released);
  if (!back && released.isForDrain()) message += spreadWarningFor(released.owned);
  return {kubeapi::objectKey(released.pod->meta), released.pod->spec.node_name.str(),
          snapshot::purposeName(released.release.purpose), released.release.since,
          std::move(message)};
}

}  // namespace stowage::drains
