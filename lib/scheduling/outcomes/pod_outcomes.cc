#include "scheduling/outcomes/pod_outcomes.h"

#include <algorithm>
#include <optional>
#include <string_view>

namespace stowage::scheduling {
namespace {

using base::WallTime;
using kubeapi::Pod;

// A pod that fails later has run there: the node is not why.
constexpr base::Duration kSoon = std::chrono::minutes(5);
// A pod that is deleted earlier may just have been starting.
constexpr base::Duration kLongUnready = std::chrono::minutes(1);
// The kubelet has restarted a container so often after about a minute of CrashLoopBackOff.
constexpr std::int32_t kCrashLoop = 3;

const kubeapi::OwnerReference* controllerOf(const Pod& pod) {
  const auto& owners = pod.meta.owners;
  const auto found = std::find_if(owners.begin(), owners.end(),
                                  [](const auto& owner) { return owner.controller; });
  return found == owners.end() ? nullptr : &*found;
}

// Source of the alphabet and the length: apimachinery util/rand, apiserver storage/names.
std::string_view withoutRandomSuffix(std::string_view name) {
  constexpr std::size_t kLength = 5;
  constexpr std::string_view kAlphabet = "bcdfghjklmnpqrstvwxz2456789";
  if (name.size() <= kLength) return name;
  const std::string_view suffix = name.substr(name.size() - kLength);
  const bool random = suffix.find_first_not_of(kAlphabet) == std::string_view::npos;
  return random ? name.substr(0, name.size() - kLength) : name;
}

std::string nameOf(const Pod& pod) {
  const kubeapi::OwnerReference* controller = controllerOf(pod);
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

// Deleted by a user or a controller, not by a preemption, an eviction or a lost node.
bool gaveUpUnready(const Pod& before, const Pod& after, WallTime now) {
  if (before.meta.deletion_time || !after.meta.deletion_time) return false;
  const kubeapi::Condition* ready = readyOf(before);
  return ready != nullptr && ready->status.view() == "False" && ready->last_transition_time &&
         now - *ready->last_transition_time >= kLongUnready && !isTrue(disruptedOf(after));
}

}  // namespace

Workload workloadOf(const Pod& pod) {
  if (const kubeapi::OwnerReference* controller = controllerOf(pod)) {
    return {pod.meta.ns, controller->uid};
  }
  return {pod.meta.ns, Symbol(withoutRandomSuffix(pod.meta.name.view()))};
}

void learnFromUpdate(NodeOutcomes& outcomes, const base::Clock& clock, const Pod& before,
                     const Pod& after) {
  const Symbol& node = after.spec.node_name;
  if (gaveUpUnready(before, after, clock.wallNow())) {
    outcomes.failed(workloadOf(after), nameOf(after), node, NodeOutcomes::Failure::kUnready,
                    clock.now());
    return;
  }
  if (after.meta.deletion_time) return;
  const bool crashes = after.status.restarts >= kCrashLoop;
  if (crashes && before.status.restarts < kCrashLoop && failedSoon(after, clock.wallNow()))
    outcomes.failed(workloadOf(after), nameOf(after), node, NodeOutcomes::Failure::kPod,
                    clock.now());
  if (outcomes.empty()) return;
  const bool ready = isTrue(readyOf(after));
  if (crashes) outcomes.restarted(workloadOf(after), node, ready, clock.now());
  outcomes.seen(workloadOf(after), node, ready, clock.now());
}

void learnFromEnd(NodeOutcomes& outcomes, const base::Clock& clock, const Pod& last,
                  const Symbol& node) {
  if (last.meta.deletion_time) return;  // a deleted pod may end with any exit code
  if (last.status.phase.view() == "Failed") {
    if (!failedSoon(last, clock.wallNow())) return;
    outcomes.failed(workloadOf(last), nameOf(last), node, NodeOutcomes::Failure::kPod, clock.now());
  } else if (!outcomes.empty() && isTrue(readyOf(last))) {
    // A pod that is deleted by force ends without a deletion time, like one that completes: only
    // one that was ready has shown that the node is good.
    outcomes.completed(workloadOf(last), node, clock.now());
  }
}

void learnFromRefusal(NodeOutcomes& outcomes, const base::Clock& clock, const Pod& pod,
                      const Symbol& node) {
  outcomes.failed(workloadOf(pod), nameOf(pod), node, NodeOutcomes::Failure::kBinding, clock.now());
}

}  // namespace stowage::scheduling
