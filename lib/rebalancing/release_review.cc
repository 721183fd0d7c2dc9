#include "rebalancing/release_review.h"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>
#include <utility>

#include "base/text.h"
#include "conventions/pod_marks.h"
#include "kubeapi/owners.h"
#include "rebalancing/deletion_order.h"
#include "rebalancing/eviction_holds.h"
#include "snapshot/pod_moves.h"

namespace stowage::rebalancing {
namespace {

using planning::ReleaseCause;
using planning::ReleaseRefusal;
using snapshot::Release;

std::optional<GiveBack> whyDrainIsOver(const MoveRules& rules, const ReleasedPod& released) {
  const kubeapi::NodePtr node = rules.node(released.pod->spec.node_name);
  if (node == nullptr || !isCordonedOrDraining(*node))
    return GiveBack{"its node is no longer cordoned"};
  const Workloads& workloads = rules.workloads();
  const std::size_t wanted = workloads.desiredReplicas(released.workload).value_or(0);
  if (wanted == 0) return GiveBack{"its Deployment is scaled to zero"};
  // A hold keeps its surge pod during a rollout, whose own pod may not be ready by the deadline.
  const auto set = replicaSetOfPod(rules, *released.pod);
  if (isHeld(*released.pod, rules.snapshot().taken) && set != nullptr && set->replicas > 0)
    return std::nullopt;
  if (workloads.isSuperseded(released.workload)) return GiveBack{"its Deployment has a rollout"};
  if (const auto attempts = recordedAttempts(*released.pod);
      attempts && attempts->holds > 0 && released.release.since < attempts->last + kMaxRetryGap)
    return GiveBack{"nothing has tried to evict it for a minute"};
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

ReleaseCause releaseCauseOf(planning::Cause cause) {
  if (cause == planning::Cause::kNotReady) return ReleaseCause::kNotReady;
  return cause == planning::Cause::kRollout ? ReleaseCause::kRollout
                                            : ReleaseCause::kUnknownController;
}

BlockingPod judgeBlocking(const MoveRules& rules, const DrainSigns& signs,
                          const kubeapi::PodPtr& pod) {
  const auto budgets = rules.disruption().evictions().budgetsOf(*pod);
  if (const auto& budget = *budgets.front();
      budgets.size() == 1 && !rules.disruption().releases().blocksPermanently(budget)) {
    return {pod,
            ReleaseRefusal{ReleaseCause::kNotReady,
                           fmt::format("PodDisruptionBudget {} counts {} of {} pods as healthy",
                                       budget.meta.name.view(), budget.current_healthy,
                                       budget.expected_pods)}};
  }
  if (!rules.hasOptedIn(*pod))
    return {pod, ReleaseRefusal{ReleaseCause::kNotOptedIn, rules.whyNotOptedIn(*pod)}};
  if (auto refusal = rules.disruption().releases().whyNot(*pod)) return {pod, refusal, true};
  if (signs.hasNoEvictor(*pod))
    return {pod, ReleaseRefusal{ReleaseCause::kWaiting,
                                "its new pod starts when a drain tries to evict it"}};
  if (auto refusal = whyNeedsDrain(rules, signs, *pod)) return {pod, refusal, true};
  if (auto reason = rules.workloads().whyStays(*pod))
    return {pod, ReleaseRefusal{releaseCauseOf(reason->cause), std::move(reason->why)}};
  if (!snapshot::countsAsReady(*pod))
    return {pod, ReleaseRefusal{ReleaseCause::kNotReady, "it is not ready"}};
  const base::WallTime now = rules.snapshot().taken;
  const base::WallTime pause = snapshot::noReleaseBefore(*pod).value_or(now);
  // A longer pause was set by an earlier version or by hand, and would hold up a drain.
  if (pause <= now || pause > now + kMaxPause || signs.isDraining(pod->spec.node_name))
    return {pod, std::nullopt};
  return {pod, ReleaseRefusal{ReleaseCause::kGivenBack,
                              fmt::format("its node shows no sign of a drain, so its next attempt "
                                          "is at {}; to start it now, remove its annotation {}",
                                          base::formatTime(pause), snapshot::kNoReleaseBefore)}};
}

}  // namespace

base::Duration releaseTimeout(const MoveRules& rules, const WorkloadRef& workload,
                              Release::Purpose purpose) {
  if (purpose == Release::Purpose::kDrain) return rules.config().start_first.drain_timeout;
  // The last minute is for the eviction.
  return rules.config().rebalancing.move_timeout + rules.requiredReadyTime(workload) +
         std::chrono::minutes(1);
}

std::optional<ReleasedPod> releasedPod(const Workloads& workloads, const kubeapi::PodPtr& pod) {
  const std::optional<Release> release = snapshot::releaseOf(*pod);
  if (!release || !snapshot::isActive(*pod)) return std::nullopt;
  ReleasedPod released{pod, *release, snapshot::givenBack(*pod, *release), {}};
  WorkloadRef& workload = released.workload = workloads.refOf(released.owned);
  // The ReplicaSet may be gone.
  if (const auto* deployment = kubeapi::controllerOf(pod->meta)) workload.parent = *deployment;
  const auto others = workloads.podsOf(workload.key);
  const auto wanted = static_cast<std::ptrdiff_t>(workloads.desiredReplicas(workload).value_or(1));
  // A Deployment that the watch has skipped seems to want no pod.
  released.is_replaced =
      wanted > 0 && std::ranges::count_if(others, [](const kubeapi::PodPtr& other) {
                      return snapshot::countsAsReady(*other);
                    }) >= wanted;
  if (std::ssize(others) >= wanted) released.surge = surgePodOf(*release, others);
  return released;
}

std::vector<ReleasedPod> releasedPods(const Workloads& workloads) {
  std::vector<ReleasedPod> all;
  for (const auto& [key, pod] : workloads.released()) all.push_back(*releasedPod(workloads, pod));
  return all;
}

kubeapi::WorkloadControllerPtr replicaSetOfPod(const MoveRules& rules, const kubeapi::Pod& pod) {
  const auto release = snapshot::releaseOf(pod);
  return rules.snapshot()
      .controllers.of(snapshot::ControllerKind::kReplicaSet)
      .objects.find(pod.meta.ns,
                    release ? release->replica_set.name : kubeapi::controllerOf(pod.meta)->name);
}

std::optional<GiveBack> whyGiveBack(const MoveRules& rules, const ReleasedPod& released) {
  const std::optional<std::size_t> before = released.release.replicas;
  if (const auto now = rules.workloads().desiredReplicas(released.workload); before && now > before)
    return GiveBack{fmt::format("its Deployment went from {} to {} replicas, and an autoscaler may "
                                "be counting the extra pod",
                                *before, *now),
                    GiveBack::Cause::kScaledUp};
  if (!rules.config().start_first.enabled) return GiveBack{"startFirst is off"};
  if (!rules.hasOptedIn(*released.pod)) return GiveBack{rules.whyNotOptedIn(*released.pod)};
  // Rules whose objects cannot be read now were already checked when the pod was released.
  if (auto refusal = rules.disruption().releases().whyNot(released.owned);
      refusal && refusal->cause != ReleaseCause::kInputMissing)
    return GiveBack{std::move(refusal->why)};
  if (released.isForDrain()) return whyDrainIsOver(rules, released);
  return std::nullopt;
}

std::optional<ReleaseRefusal> whyNeedsDrain(const MoveRules& rules, const DrainSigns& signs,
                                            const kubeapi::Pod& pod) {
  const kubeapi::LocalVolume* volume = conventions::volumeWithData(pod);
  if (volume == nullptr || conventions::isMarkedMovable(pod) ||
      signs.hadSignWithin(pod.spec.node_name, rules.config().start_first.drain_timeout))
    return std::nullopt;
  return ReleaseRefusal{
      ReleaseCause::kLocalData,
      fmt::format(
          "its node shows no sign of a drain, and a second pod would serve without the data of "
          "emptyDir {}; if that is fine, annotate the pod with stowage.dev/movable=true",
          volume->name.view())};
}

std::vector<BlockingPod> blockingPods(const MoveRules& rules, const DrainSigns& signs) {
  std::vector<BlockingPod> found;
  if (!rules.config().start_first.enabled) return found;
  for (const kubeapi::NodePtr& node : rules.snapshot().objects.all<kubeapi::Node>()) {
    if (!isCordonedOrDraining(*node)) continue;
    for (const kubeapi::PodPtr& pod : rules.podsOn(node->meta.name)) {
      // The operator moves the members of a StatefulGroup itself.
      if (snapshot::mobilityOf(*pod) == snapshot::Mobility::kStays || pod->meta.deletion_time ||
          snapshot::isGroupMember(*pod) || snapshot::releaseOf(*pod))
        continue;
      if (!rules.disruption().evictions().dryRun(*pod).refusal.empty())
        found.push_back(judgeBlocking(rules, signs, pod));
    }
  }
  std::ranges::sort(found, {}, [](const BlockingPod& each) {
    const kubeapi::Pod& pod = *each.pod;
    return std::tuple(pod.spec.node_name.view(), pod.meta.ns.view(), pod.meta.name.view());
  });
  return found;
}

std::string spreadWarningFor(const kubeapi::Pod& pod) {
  const auto counts_old_pod = [&](const kubeapi::TopologySpreadConstraint& rule) {
    return rule.do_not_schedule && kubeapi::matches(rule.label_selector, pod.meta.labels) &&
           std::ranges::count(rule.match_label_keys, Symbol(snapshot::kTemplateHash)) == 0;
  };
  if (std::ranges::none_of(pod.spec.spread, counts_old_pod)) return {};
  return "; its topologySpreadConstraints count the old pod, which can block the new pod or leave "
         "the replicas skewed, so add matchLabelKeys: [pod-template-hash]";
}

Plan::Released statusOf(const MoveRules& rules, const ReleasedPod& released) {
  const auto back = whyGiveBack(rules, released);
  std::string message = back ? "to be given back: " + back->why : whatItWaitsFor(rules, released);
  if (!back && released.isForDrain()) message += spreadWarningFor(released.owned);
  return {kubeapi::objectKey(released.pod->meta), released.pod->spec.node_name.str(),
          snapshot::purposeName(released.release.purpose), released.release.since,
          std::move(message)};
}

Plan::Kept statusOf(const BlockingPod& blocking) {
  const ReleaseRefusal refusal = blocking.refusal.value_or(
      ReleaseRefusal{ReleaseCause::kWaiting, "the limit startFirst.maxStartingPods is reached"});
  return {blocking.pod->spec.node_name.str(), planning::causeName(refusal.cause),
          kubeapi::objectKey(blocking.pod->meta), refusal.why};
}

std::string releasePatchOf(const MoveRules& rules, const kubeapi::Pod& pod,
                           Release::Purpose purpose, std::optional<base::WallTime> last_eviction) {
  const WorkloadRef workload = rules.workloads().refOf(pod);
  const base::WallTime now = rules.snapshot().taken;
  const Release release{.replica_set = workload.controller,
                        .hash = *pod.meta.labels.find(snapshot::kTemplateHash),
                        .purpose = purpose,
                        .since = now,
                        .until = now + releaseTimeout(rules, workload, purpose),
                        .replicas = rules.workloads().desiredReplicas(workload),
                        .last_eviction = last_eviction};
  return snapshot::releasePatch(pod, release, workload.parent);
}

}  // namespace stowage::rebalancing
