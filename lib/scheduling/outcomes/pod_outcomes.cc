#include "scheduling/outcomes/pod_outcomes.h"

#include <algorithm>
#include <optional>
#include <string_view>
#include <vector>

#include "conventions/job_names.h"
#include "conventions/pod_marks.h"
#include "kubeapi/owners.h"

namespace stowage::scheduling {
namespace {

using base::WallTime;
using kubeapi::Pod;

// A failure later than this after the binding is not blamed on the node.
constexpr base::Duration kSoon = std::chrono::minutes(5);
// A pod that is deleted after being unready for less than this may just have been starting.
constexpr base::Duration kLongUnready = std::chrono::minutes(1);
// A container has this many restarts after about a minute of CrashLoopBackOff.
constexpr std::int32_t kCrashLoop = 3;
// A pod that has been ready for this long counts as running successfully.
constexpr base::Duration kLongReady = std::chrono::minutes(1);

std::string nameOf(const Pod& pod) {
  const kubeapi::OwnerReference* controller = kubeapi::controllerOf(pod.meta);
  const std::string kind = controller == nullptr ? "Pod" : controller->kind.str();
  const Symbol& name = controller == nullptr ? pod.meta.name : controller->name;
  return kind + " " + pod.meta.ns.str() + "/" + name.str();
}

const kubeapi::Condition* readyOf(const Pod& pod) {
  static const Symbol type("Ready");
  return kubeapi::findCondition(pod.status.conditions, type);
}

const kubeapi::Condition* scheduledOf(const Pod& pod) {
  static const Symbol type("PodScheduled");
  return kubeapi::findCondition(pod.status.conditions, type);
}

const kubeapi::Condition* disruptedOf(const Pod& pod) {
  static const Symbol type("DisruptionTarget");
  return kubeapi::findCondition(pod.status.conditions, type);
}

bool isTrue(const kubeapi::Condition* condition) {
  return condition != nullptr && condition->status.view() == "True";
}

bool failedSoon(const Pod& pod, WallTime now) {
  const kubeapi::Condition* scheduled = scheduledOf(pod);
  const std::optional<WallTime> bound =
      isTrue(scheduled) ? scheduled->last_transition_time : pod.meta.creation_time;
  return !bound || now - *bound < kSoon;
}

// Returns whether a user or a controller has just deleted a pod that was unready for long.
// Preemptions, evictions and lost nodes do not count.
bool gaveUpUnready(const Pod& before, const Pod& after, WallTime now) {
  if (before.meta.deletion_time || !after.meta.deletion_time) return false;
  const kubeapi::Condition* ready = readyOf(before);
  return ready != nullptr && ready->status.view() == "False" && ready->last_transition_time &&
         now - *ready->last_transition_time >= kLongUnready && !isTrue(disruptedOf(after));
}

// The watch omits the phase Succeeded, so this also recognizes the state just before it. A kubelet
// first reports that the containers have ended, and sets the phase after stopping the sandbox.
bool hasCompleted(const Pod& pod) {
  const kubeapi::Condition* ready = readyOf(pod);
  return pod.status.phase.view() == "Succeeded" ||
         (ready != nullptr && ready->reason == "PodCompleted");
}

// The kubelet has admitted the pod and has created none of its containers. It reports the resources
// only of containers that exist, so a pod whose init container runs does not wait.
bool waitsForContainers(const Pod& pod) {
  if (pod.status.phase.view() != "Pending" || pod.meta.deletion_time) return false;
  const auto any_exists = [](const std::vector<kubeapi::ContainerStatus>& statuses) {
    return std::any_of(statuses.begin(), statuses.end(),
                       [](const auto& status) { return status.has_resources; });
  };
  return readyOf(pod) != nullptr && !hasCompleted(pod) &&
         !any_exists(pod.status.init_container_statuses) &&
         !any_exists(pod.status.container_statuses);
}

base::Duration timeInState(const kubeapi::Condition& condition, WallTime now) {
  constexpr std::chrono::hours kLongest(24);  // a node's clock may show any time
  const WallTime since = condition.last_transition_time.value_or(now);
  return now - std::clamp<WallTime>(since, now - kLongest, now);
}

// The API server sets the time of PodScheduled, so it caps the result if the node's clock is
// behind.
base::Duration timeWaited(const Pod& pod, WallTime now) {
  const base::Duration unready = timeInState(*readyOf(pod), now);
  const kubeapi::Condition* scheduled = scheduledOf(pod);
  return scheduled == nullptr ? unready : std::min(unready, timeInState(*scheduled, now));
}

bool siblingRuns(const Pod& pod, const Workload& workload, const NodeInfo& node, WallTime now) {
  return std::any_of(node.pods.begin(), node.pods.end(), [&](const CachedPod* cached) {
    const Pod& other = *cached->pod;
    if (other.meta.ns != pod.meta.ns || other.meta.uid == pod.meta.uid) return false;
    const kubeapi::Condition* ready = readyOf(other);
    return isTrue(ready) && timeInState(*ready, now) >= kLongReady && workloadOf(other) == workload;
  });
}

void learnFailure(NodeOutcomes& outcomes, const base::Clock& clock, const Pod& pod,
                  const NodeInfo& node, NodeOutcomes::Failure failure) {
  const Workload workload = workloadOf(pod);
  outcomes.failed(workload, nameOf(pod), node.name, failure, clock.now(),
                  siblingRuns(pod, workload, node, clock.wallNow()));
}

}  // namespace

Workload workloadOf(const Pod& pod) {
  const kubeapi::OwnerReference* controller = kubeapi::controllerOf(pod.meta);
  if (controller == nullptr) {
    return {pod.meta.ns, Symbol(conventions::withoutRandomSuffix(pod.meta.name.view()))};
  }
  if (controller->kind.view() == "Job") {
    const std::string_view name = conventions::withoutRun(controller->name.view());
    if (name != controller->name.view())
      return {pod.meta.ns, Symbol("CronJob/" + std::string(name))};
  }
  return {pod.meta.ns, controller->uid};
}

void learnFromUpdate(NodeOutcomes& outcomes, const base::Clock& clock, const CachedPod* known,
                     const Pod& after) {
  using enum NodeOutcomes::Failure;
  const Symbol& node = after.spec.node_name;
  bool was_stuck = false;
  if (waitsForContainers(after)) {
    const base::SteadyTime since = clock.now() - timeWaited(after, clock.wallNow());
    outcomes.waits(after.meta.uid, {workloadOf(after), nameOf(after), node, since});
  } else {
    was_stuck = outcomes.endWait(after.meta.uid, clock.now());
  }
  if (known == nullptr || known->node->name != node) return;
  const Pod& before = *known->pod;
  if (after.meta.deletion_time) {
    if (was_stuck || gaveUpUnready(before, after, clock.wallNow()))
      learnFailure(outcomes, clock, after, *known->node, kUnready);
    return;
  }
  const bool crashes = after.status.restarts >= kCrashLoop;
  if (crashes && before.status.restarts < kCrashLoop && failedSoon(after, clock.wallNow()))
    learnFailure(outcomes, clock, after, *known->node, kPod);
  if (outcomes.workloads() == 0) return;
  const bool ready = isTrue(readyOf(after));
  const Workload workload = workloadOf(after);
  if (crashes) outcomes.restarted(workload, node, ready, clock.now());
  outcomes.seen(workload, node, ready, clock.now());
  if (ready != isTrue(readyOf(before)))
    outcomes.readinessChanged(after.meta.ns, node, ready, clock.now());
}

void learnFromEnd(NodeOutcomes& outcomes, const base::Clock& clock, const Pod& last,
                  const NodeInfo* node) {
  using enum NodeOutcomes::Failure;
  const bool was_stuck = outcomes.endWait(last.meta.uid, clock.now());
  if (node == nullptr) return;
  const bool failed = last.status.phase.view() == "Failed";
  const bool deleted = last.meta.deletion_time.has_value();  // it may end with any exit code
  if (!deleted && failed && failedSoon(last, clock.wallNow())) {
    // The kubelet sets no conditions for a pod that it rejects.
    learnFailure(outcomes, clock, last, *node, readyOf(last) == nullptr ? kRejected : kPod);
  } else if (!deleted && !failed && (hasCompleted(last) || isTrue(readyOf(last)))) {
    // A pod that is deleted by force ends without a deletion time, too. If it was ready, it has
    // shown as well that the node is good.
    outcomes.completed(workloadOf(last), node->name, clock.now());
  } else if (was_stuck) {
    learnFailure(outcomes, clock, last, *node, kUnready);
  }
}

void learnFromRefusal(NodeOutcomes& outcomes, const base::Clock& clock, const Pod& pod,
                      const Symbol& node) {
  outcomes.failed(workloadOf(pod), nameOf(pod), node, NodeOutcomes::Failure::kBinding, clock.now());
}

}  // namespace stowage::scheduling
