// These pure functions interpret the answer to a bind, and the pod that is read from the API server
// if that answer was unclear.
#pragma once

#include <cstdint>

#include "scheduling/ports.h"

namespace stowage::scheduling {

enum class AfterBind : std::uint8_t {
  kBound,
  kFail,          // the pod is tried again after its backoff
  kFailSilently,  // The pod was deleted or has changed, so no event or condition is written.
  kReadPod,       // the pod may be bound: read it before it is decided again
  kWaitForWatch,  // The pod may be bound, but there is no PodReader.
};
AfterBind afterBind(BindOutcome outcome, bool can_read_pods);

enum class PodRead : std::uint8_t {
  kDeleted,  // The pod is deleted or finished, or another pod has its name.
  kUnbound,
  kBound,  // The pod has a node, which may differ from the selected one.
};
PodRead whatWasRead(const PodRef& asked, const kubeapi::PodPtr& pod);

}  // namespace stowage::scheduling
