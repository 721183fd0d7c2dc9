#include "drains/eviction_holds.h"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>
#include <utility>

#include "base/text.h"
#include "conventions/node_labels.h"
#include "conventions/spot_notice.h"
#include "drains/drain_signs.h"
#include "drains/durations.h"
#include "snapshot/pod_moves.h"

namespace stowage::drains {
namespace {

bool isServing(const kubeapi::Pod& pod, const kubeapi::Node* node) {
  return node != nullptr && conventions::isReady(*node) && snapshot::isActive(pod) &&
         snapshot::countsAsReady(pod);
}

bool isStarting(const kubeapi::Pod& pod, base::WallTime now) {
  return !snapshot::countsAsReady(pod) && pod.meta.creation_time > now - kMaxStartingAge;
}

// A ReplicaSet deletes all its pods at the end of a rollout, and the surge pod after an undo.
bool isAboutToBeDeleted(const MoveRules& rules, const kubeapi::Pod& pod) {
  const auto set = replicaSetOfPod(rules, pod);
  if (set == nullptr) return false;
  const auto is_sibling = [&](const auto& each) { return replicaSetOfPod(rules, *each) == set; };
  return set->replicas == 0 ||
         (snapshot::hasSurgeDeletionCost(pod) &&
          std::ranges::count_if(rules.workloadOf(pod), is_sibling) > set->replicas.value_or(1));
}

std::vector<kubeapi::PodPtr> servingPodsOf(const MoveRules& rules, const WorkloadRef& workload) {
  const Workloads& workloads = rules.workloads();
  const auto owned = workloads.podsOf(workload.key);
  std::vector<kubeapi::PodPtr> pods(owned.begin(), owned.end());
  for (auto [each, end] = workloads.released().equal_range(workload.key); each != end; ++each)
    pods.push_back(each->second);
  std::erase_if(pods, [&](const kubeapi::PodPtr& pod) {
    return isAboutToBeDeleted(rules, *pod) ||
           !isServing(*pod, rules.node(pod->spec.node_name).get());
  });
  return pods;
}

// If all serving pods are on nodes that are cordoned or tainted for removal, they can be evicted at
// the same moment and through different replicas of the webhook. The UID makes every replica choose
// the same pod to stay.
bool isLastServingPod(const MoveRules& rules, const kubeapi::PodPtr& pod,
                      const WorkloadRef& workload) {
  const std::vector<kubeapi::PodPtr> serving = servingPodsOf(rules, workload);
  const auto stays = [&](const kubeapi::PodPtr& each) {
    return keepsServing(*each, rules.node(each->spec.node_name).get());
  };
  if (serving.empty() || std::ranges::any_of(serving, stays)) return false;
  const base::WallTime now = rules.snapshot().taken;
  // A rollout deletes the pods of the former revision as soon as a new one is available.
  const auto creation = [](const auto& each) {
    return std::pair(each->meta.creation_time, each->meta.uid.view());
  };
  const auto newest_set = replicaSetOfPod(rules, *std::ranges::max(serving, {}, creation));
  const auto rank = [&](const kubeapi::PodPtr& each) {
    const auto released = releasedPod(rules.workloads(), each);
    const bool cannot_be_held = holdDeadline(rules, *each, now) <= now;
    const bool is_outdated = replicaSetOfPod(rules, *each) != newest_set;
    return std::tuple(released && released->is_replaced, cannot_be_held, is_outdated,
                      each->meta.uid.view());
  };
  return std::ranges::min(serving, {}, rank)->meta.uid == pod->meta.uid;
}

// A starting pod counts even while it terminates, because its ReplicaSet then creates another one.
bool hasReplacementUnderWay(const MoveRules& rules, const WorkloadRef& workload) {
  return std::ranges::any_of(rules.snapshot().objects.all<kubeapi::Pod>(), [&](const auto& pod) {
    return !kubeapi::isTerminal(*pod) && isStarting(*pod, rules.snapshot().taken) &&
           workloadKeyOf(*pod) == workload.key;
  });
}

// In a large drain, the ReplicaSet controller can be many seconds behind. Until it has tried to
// create the surge pod, the status of the ReplicaSet still counts the released pod.
bool isSurgePodRefused(const MoveRules& rules, const ReleasedPod& released, base::Duration wait) {
  if (released.surge != nullptr || released.release.since > rules.snapshot().taken - wait)
    return false;
  const auto set = replicaSetOfPod(rules, *released.pod);
  return (set == nullptr || set->ready_replicas.value_or(0) < set->replicas) &&
         !hasReplacementUnderWay(rules, released.workload);
}

// The leader gives up a hold by pausing the pod's releases until exactly the hold's deadline.
bool hasLeaderGivenUp(const MoveRules& rules, const kubeapi::Pod& pod) {
  return isHeld(pod, rules.snapshot().taken) &&
         snapshot::noReleaseBefore(pod) == recordedDeadline(rules, pod);
}

// Returns "" if the pod can be held. `owned` is the pod as it was before any release.
std::string whyUnprotected(const MoveRules& rules, const kubeapi::Pod& owned,
                           const WorkloadRef& workload, base::WallTime since) {
  if (auto refusal = rules.disruption().releases().whyNot(owned)) return std::move(refusal->why);
  if (holdDeadline(rules, owned, since) <= since)
    return "its spot node could disappear before the pod has stopped";
  const auto is_unready = [](const auto& pod) { return !snapshot::countsAsReady(*pod); };
  if (rules.workloads().isSuperseded(workload) && !hasReplacementUnderWay(rules, workload) &&
      std::ranges::any_of(rules.workloads().podsOf(workload.key), is_unready))
    return "the rollout of its Deployment is stuck";
  return {};
}

// In a large drain, a held pod may have to wait while the leader releases the others.
bool isLeaderReleasingPods(const MoveRules& rules) {
  return std::ranges::any_of(rules.workloads().released(), [&](const auto& each) {
    return snapshot::releaseOf(*each.second)->since > rules.snapshot().taken - kMaxWaitForRelease;
  });
}

// Returns "" while waiting can still help.
std::string whyHoldEnds(const MoveRules& rules, const kubeapi::PodPtr& pod,
                        const WorkloadRef& workload, base::WallTime since) {
  const base::WallTime now = rules.snapshot().taken;
  if (const base::WallTime deadline = holdDeadline(rules, *pod, since); now >= deadline)
    return "no new pod was ready by the deadline, " + base::formatTime(deadline);
  if (hasReplacementUnderWay(rules, workload)) return {};
  // The leader should give a refused pod back first, but the drain must not depend on that.
  const auto released = releasedPod(rules.workloads(), pod);
  if (released ? isSurgePodRefused(rules, *released, 2 * kMaxWaitForCreation)
               : hasLeaderGivenUp(rules, *pod))
    return "no new pod was created, perhaps because of a quota";
  if (released || now < since + kMaxWaitForRelease || isLeaderReleasingPods(rules)) return {};
  return "the scheduler has not started a new pod";
}

bool needsRelease(const MoveRules& rules, const kubeapi::PodPtr& pod) {
  if (!rules.hasOptedIn(*pod) || rules.disruption().releases().whyNot(*pod)) return false;
  const Workloads& workloads = rules.workloads();
  const WorkloadRef workload = workloads.refOf(*pod);
  const auto pods = workloads.podsOf(workload.key);
  const auto is_starting = [&](const auto& each) {
    return isStarting(*each, rules.snapshot().taken) && each->status.restarts == 0;
  };
  if (pods.size() != workloads.desiredReplicas(workload) ||
      std::ranges::any_of(pods, is_starting) || workloads.released().contains(workload.key))
    return false;
  // Unlike a move, a hold cannot wait for a stuck replica or for minReadySeconds.
  const auto reason = workloads.whyStays(*pod);
  return (!reason || reason->cause == planning::Cause::kNotReady) &&
         isLastServingPod(rules, pod, workload);
}

}  // namespace

// A pod that is still held when its spot node disappears would lose its graceful stop.
base::WallTime holdDeadline(const MoveRules& rules, const kubeapi::Pod& pod, base::WallTime since) {
  const base::WallTime deadline =
      since + rules.config().start_first.hold_timeout.value_or(kDefaultHoldTimeout);
  const kubeapi::NodePtr node = rules.node(pod.spec.node_name);
  const auto notice = conventions::spotNoticeOf(*node);
  if (!notice) return deadline;
  if (*notice < std::chrono::minutes(1)) return since;
  // Karpenter deletes the Node at the notice, and evicts some of its pods only later.
  const base::WallTime noticed = std::min(since, node->meta.deletion_time.value_or(since));
  const std::chrono::seconds grace(
      std::clamp<std::int64_t>(pod.spec.termination_grace_seconds, 0, notice->count()));
  return std::min<base::WallTime>(deadline, noticed + *notice - grace - kSpotMargin);
}

bool keepsServing(const kubeapi::Pod& pod, const kubeapi::Node* node) {
  return isServing(pod, node) && !isCordonedOrDraining(*node);
}

EvictionVerdict reviewEviction(const MoveRules& rules, const kubeapi::PodPtr& pod,
                               const std::optional<EvictionAttempts>& earlier) {
  using enum EvictionVerdict::Result;
  const kubeapi::NodePtr node = rules.node(pod->spec.node_name);
  if (!rules.config().start_first.enabled || !rules.hasOptedIn(*pod) || !snapshot::isActive(*pod) ||
      node == nullptr || !isCordonedOrDraining(*node))
    return {};
  const std::optional<ReleasedPod> released = releasedPod(rules.workloads(), pod);
  const kubeapi::Pod& owned = released ? released->owned : *pod;
  if (!planning::isOfDeployment(owned)) return {};
  const WorkloadRef workload = rules.workloads().refOf(owned);
  if (rules.workloads().desiredReplicas(workload).value_or(0) == 0) return {};

  const base::WallTime now = rules.snapshot().taken;
  EvictionAttempts attempts = earlier.value_or(EvictionAttempts());
  const bool continues_hold =
      attempts.holds == kMaxHolds || (attempts.holds > 0 && (released || attempts.areOngoing(now)));
  attempts.last = now;
  // A budget protects the pod without a deadline, so the leader only has to learn of the drain.
  const bool is_blocked = !rules.disruption().evictions().dryRun(*pod).refusal.empty();
  const auto allow = [&](EvictionVerdict::Result result, std::string why) -> EvictionVerdict {
    if (is_blocked) return {kAllowed, {}, attempts};
    return {result, std::move(why), earlier ? std::optional(attempts) : std::nullopt};
  };
  if ((is_blocked && !continues_hold) || !isLastServingPod(rules, pod, workload))
    return allow(kAllowed, {});

  const base::WallTime since = continues_hold ? attempts.held_since : now;
  if (std::string why = whyUnprotected(rules, owned, workload, since); !why.empty())
    return allow(kUnprotected, std::move(why));
  if (continues_hold && !released && !earlier->areOngoing(now))
    return allow(kTimedOut, "it was held twice, and the evictor did not retry within a minute");
  if (std::string why = whyHoldEnds(rules, pod, workload, since); !why.empty())
    return allow(kTimedOut, std::move(why));
  return {kHeld,
          fmt::format("Stowage holds this eviction until a new pod of {} is ready; keep retrying, "
                      "at most until {}",
                      workload.key, base::formatTime(holdDeadline(rules, *pod, since))),
          EvictionAttempts{now, attempts.holds + (continues_hold ? 0 : 1), since}};
}

bool isHeld(const kubeapi::Pod& pod, base::WallTime now) {
  const auto attempts = currentAttempts(pod, now);
  return attempts && attempts->holds > 0 && attempts->areOngoing(now);
}

base::WallTime recordedDeadline(const MoveRules& rules, const kubeapi::Pod& pod) {
  return std::chrono::floor<std::chrono::seconds>(
      holdDeadline(rules, pod, recordedAttempts(pod)->held_since));
}

// A ReplicaSet retries a refused pod with a growing backoff, and the eviction of a released pod
// does not wake it. Without the undo, the outage would be longer than without Stowage.
std::optional<GiveBack> whyGiveUpHold(const MoveRules& rules, const ReleasedPod& released) {
  if (!isSurgePodRefused(rules, released, kMaxWaitForCreation)) return std::nullopt;
  return GiveBack{"no new pod was created, perhaps because of a quota",
                  GiveBack::Cause::kHoldFailed};
}

std::vector<kubeapi::PodPtr> heldPodsToRelease(const MoveRules& rules) {
  std::vector<kubeapi::PodPtr> found;
  if (!rules.config().start_first.enabled) return found;
  const base::WallTime now = rules.snapshot().taken;
  for (const kubeapi::PodPtr& pod : rules.snapshot().objects.all<kubeapi::Pod>()) {
    if (isHeld(*pod, now) && needsRelease(rules, pod) && now < recordedDeadline(rules, *pod) &&
        !hasLeaderGivenUp(rules, *pod))
      found.push_back(pod);
  }
  std::ranges::stable_sort(found, {},
                           [](const auto& pod) { return recordedAttempts(*pod)->held_since; });
  return found;
}

}  // namespace stowage::drains
