#include "drains/unprotected_replicas.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <vector>

#include "drains/hold_deadlines.h"
#include "input/missing_input.h"
#include "snapshot/pod_moves.h"

namespace stowage::drains {
namespace {

bool isUnguardedSingleReplica(const MoveRules& rules, const kubeapi::Pod& pod, const char* owner) {
  return snapshot::isControlledBy(pod, owner) && snapshot::isActive(pod) &&
         rules.workloadOf(pod).size() == 1 && !rules.disruption().allowsOutageOf(pod) &&
         rules.disruption().evictions().dryRun(pod).refusal.empty();
}

// Returns "" if the webhook would hold the pod in a drain.
std::string causeAgainstHold(const MoveRules& rules, const kubeapi::Pod& pod) {
  if (!rules.isSelectedForHolds(pod))
    return planning::causeName(planning::ReleaseCause::kNotOptedIn);
  if (const auto refusal = rules.whyNotHeld(pod)) return planning::causeName(refusal->cause);
  const base::WallTime now = rules.snapshot().taken;
  const bool lacks_time =
      rules.node(pod.spec.node_name) != nullptr && holdDeadline(rules, pod, now) <= now;
  return lacks_time ? "on a spot node" : "";
}

}  // namespace

std::string listUnheldReplicas(const MoveRules& rules) {
  // Users expect the pods that have opted in to be protected, so the list names every one of them.
  std::vector<std::string> opted_in;
  std::vector<std::string> others;
  for (const kubeapi::PodPtr& pod : rules.snapshot().objects.all<kubeapi::Pod>()) {
    if (!isUnguardedSingleReplica(rules, *pod, "ReplicaSet") &&
        !isUnguardedSingleReplica(rules, *pod, "StatefulSet"))
      continue;
    if (const std::string cause = causeAgainstHold(rules, *pod); !cause.empty())
      (rules.hasOptedIn(*pod) || rules.isSelectedForHolds(*pod) ? opted_in : others)
          .push_back(kubeapi::objectKey(pod->meta) + " (" + cause + ")");
  }
  std::ranges::sort(opted_in);
  std::ranges::sort(others);
  if (!others.empty()) opted_in.push_back(input::firstFewNames(others));
  return fmt::format("{}", fmt::join(opted_in, ", "));
}

// Turning the webhook on would not help a StatefulSet, so its pods are not listed.
std::string listReplicasWithoutBudget(const MoveRules& rules) {
  std::vector<std::string> names;
  for (const kubeapi::PodPtr& pod : rules.snapshot().objects.all<kubeapi::Pod>()) {
    if (isUnguardedSingleReplica(rules, *pod, "ReplicaSet"))
      names.push_back(kubeapi::objectKey(pod->meta));
  }
  std::ranges::sort(names);
  return input::firstFewNames(names);
}

}  // namespace stowage::drains
