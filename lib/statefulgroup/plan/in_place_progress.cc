#include "statefulgroup/plan/in_place_progress.h"

#include <fmt/format.h>

#include <algorithm>

namespace stowage::statefulgroup {

using base::Symbol;
using kubeapi::Condition;
using kubeapi::MemberContainer;
using kubeapi::MemberContainerStatus;
using kubeapi::MemberPod;
using kubeapi::ResourceList;
using Kind = InPlaceProgress::Kind;

namespace {

const MemberContainerStatus* statusOf(const MemberPod& pod, std::string_view container) {
  for (const auto* statuses : {&pod.container_statuses, &pod.init_container_statuses}) {
    const auto found = std::find_if(statuses->begin(), statuses->end(),
                                    [&](const auto& one) { return one.name.view() == container; });
    if (found != statuses->end()) return &*found;
  }
  return nullptr;
}

// Returns whether `given` has the CPU and memory that `wanted` specifies.
bool has(const ResourceList& given, const ResourceList& wanted) {
  static const Symbol kNames[] = {Symbol("cpu"), Symbol("memory")};
  return std::all_of(std::begin(kNames), std::end(kNames), [&](const Symbol& name) {
    const kubeapi::Quantity* want = kubeapi::findResource(wanted, name);
    const kubeapi::Quantity* have = kubeapi::findResource(given, name);
    return want == nullptr || (have != nullptr && *have == *want);
  });
}

// Kubelets that do not report observedGeneration are assumed to have seen the last change.
bool isUnobservedByKubelet(const MemberPod& pod) {
  return pod.observed_generation > 0 && pod.observed_generation < pod.meta.generation;
}

// Returns whether the change was reverted before the kubelet saw it, so that no restart will
// follow.
bool runsAsWanted(const MemberPod& pod, const ContainerMark& was) {
  const auto wants = [&](const auto& containers) {
    return std::any_of(containers.begin(), containers.end(), [&](const MemberContainer& one) {
      return one.name.view() == was.name && one.image == was.image;
    });
  };
  return !was.image.empty() && !isUnobservedByKubelet(pod) &&
         (wants(pod.containers) || wants(pod.init_containers));
}

std::string reasonOf(const Condition& condition) {
  return condition.message.empty() ? condition.reason : condition.message;
}

InPlaceProgress resizing(const MemberPod& pod) {
  if (const Condition* pending = kubeapi::findCondition(pod.conditions, "PodResizePending");
      pending != nullptr && pending->status == "True") {
    if (pending->reason == "Infeasible")
      return {Kind::kInfeasible, "its node can never provide the resources: " + reasonOf(*pending)};
    return {Kind::kDeferred, "its node cannot provide the resources now: " + reasonOf(*pending)};
  }
  const Condition* going = kubeapi::findCondition(pod.conditions, "PodResizeInProgress");
  if (going != nullptr && going->status == "True")
    return {Kind::kResizing, "its node is changing the resources: " + reasonOf(*going)};
  const bool unseen = isUnobservedByKubelet(pod);
  for (const MemberContainer& container : pod.containers) {
    const MemberContainerStatus* status = statusOf(pod, container.name.view());
    const bool other = status != nullptr && status->has &&
                       !(has(status->has->requests, container.requests) &&
                         has(status->has->limits, container.limits));
    if (unseen || other)
      return {Kind::kResizing,
              fmt::format("its node has not changed it yet (container {})", container.name.view())};
  }
  return {};
}

bool hasRestarted(const MemberContainerStatus& now, const ContainerMark& was) {
  return !isSameRun({was.name, now.id, now.image_id, now.restarts}, was);
}

InPlaceProgress restarting(const MemberPod& pod, const ContainerMark& was,
                           std::int32_t min_ready_seconds, base::WallTime now) {
  const MemberContainerStatus* status = statusOf(pod, was.name);
  if (status == nullptr || !hasRestarted(*status, was)) {
    if (status != nullptr && runsAsWanted(pod, was)) return {};
    return {Kind::kRestarting, fmt::format("container {} has not been restarted yet", was.name)};
  }
  if (!status->running_since) return {};  // the conditions of the pod show whether it is ready
  // The Ready condition of the pod may not have changed at all.
  const auto until = *status->running_since + std::chrono::seconds(min_ready_seconds);
  if (until <= now) return {};
  return {Kind::kRestarting, fmt::format("container {} has just been restarted", was.name),
          until - now};
}

}  // namespace

InPlaceProgress inPlaceProgressOf(const MemberPod& pod, const Operation& operation,
                                  std::int32_t min_ready_seconds, base::WallTime now) {
  if (!isInPlace(operation.kind)) return {};
  for (const ContainerMark& was : operation.was) {
    InPlaceProgress found = restarting(pod, was, min_ready_seconds, now);
    if (found.kind != Kind::kSettled) return found;
  }
  return resizing(pod);
}

}  // namespace stowage::statefulgroup
