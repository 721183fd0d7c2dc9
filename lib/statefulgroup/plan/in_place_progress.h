// InPlaceProgress: what a node still has to do after a pod was changed in place. The API server
// accepts the change at once; the node carries it out later, and the pod may look ready all the
// time. Pure. Sources: pkg/kubelet/kubelet_pods.go (v1.36.3) for the status of containers, core/v1
// types.go (v0.36.3) for the conditions PodResizePending and PodResizeInProgress.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "base/clock.h"
#include "kubeapi/stowage/member_pod.h"
#include "statefulgroup/plan/operation.h"

namespace stowage::statefulgroup {

struct InPlaceProgress {
  enum class Kind : std::uint8_t {
    kSettled,
    kRestarting,  // a restart is pending, or happened less than minReadySeconds ago
    kResizing,    // the node has not done it yet
    kDeferred,    // the node has too few resources now
    kInfeasible,  // the node can never have enough
  } kind = Kind::kSettled;
  std::string what = {};                             // for people
  std::optional<base::Duration> requeue_after = {};  // set if only time has to pass

  // A pending resize may never complete, but the pod keeps serving its clients.
  [[nodiscard]] bool isResize() const {
    return kind == Kind::kResizing || kind == Kind::kDeferred || kind == Kind::kInfeasible;
  }
};

InPlaceProgress inPlaceProgressOf(const kubeapi::MemberPod& pod, const Operation& operation,
                                  std::int32_t min_ready_seconds, base::WallTime now);

}  // namespace stowage::statefulgroup
