#include "drains/hold_controller.h"

#include "drains/eviction_holds.h"
#include "drains/release_roles.h"
#include "drains/surge_capacity.h"

namespace stowage::drains {

HoldController::Progress HoldController::release(const MoveRules& rules) {
  Progress progress;
  SurgeCapacity capacity(rules, signs_);
  for (const kubeapi::PodPtr& pod : heldPodsToRelease(rules)) {
    if (releaser_.sent().contains(pod->meta.uid)) continue;
    progress.has_work = true;
    if (!releaser_.mayWrite()) break;
    if (const std::string* message = releaser_.refusalOf(*pod)) {
      releaser_.reportRefusal(*pod, {planning::ReleaseCause::kRefused, *message});
    } else if (const auto refusal = capacity.whyWouldPreempt(pod)) {
      releaser_.reportRefusal(*pod, *refusal);
    } else {
      progress.has_released |= releaser_.release(rules, pod, signs_);
    }
  }
  return progress;
}

void HoldController::review(const MoveRules& rules, const ReleasedPod& released) {
  if (const auto reason = whyReleaseEnds(rules, released)) {
    releaser_.review(rules, released, reason);
    return;
  }
  releaser_.review(rules, released, whyGiveUpHold(rules, released),
                   recordedDeadline(rules, *released.pod));
}

}  // namespace stowage::drains
