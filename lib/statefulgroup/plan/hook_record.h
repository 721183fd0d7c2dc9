// HookRecord says which `join`, `leave` or `removeShard` was last called in a pod's stowage-agent.
// The operator writes it on the pod before the call, so that the next operator knows what may still
// be running there (reconcile/hook_order.h). These are a value type and pure functions.
#pragma once

#include <optional>
#include <string>

#include "base/clock.h"
#include "statefulgroup/ports.h"

namespace stowage::statefulgroup {

struct HookRecord {
  HookVerb verb = HookVerb::kJoin;
  std::string subject;  // The pod that the call is about.
  std::string id;       // The operationId of the call.
  base::WallTime start{};
  // Agents before version 0.5.0 cannot switch over while the hook is running.
  bool blocks_switchover = false;
};

// Returns the value of kLastHookAnnotation.
std::string encodeHookRecord(const HookRecord& record, const kubeapi::MemberPod& pod);
// Returns nullopt if the annotation is missing or invalid, or was copied from another pod.
std::optional<HookRecord> hookRecordOf(const kubeapi::MemberPod& pod);

// Returns the time after which the pod's agent kills the hook.
base::Duration hookTimeoutOf(const kubeapi::MemberPod& pod, HookVerb verb);

}  // namespace stowage::statefulgroup
