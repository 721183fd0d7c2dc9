// HoldController is the leader's part of a hold. It releases a held pod at once, and gives it back
// if waiting cannot help. Without the webhook the pod's replacement would already exist, so its
// surge pod neither waits for a turn nor leaves capacity to other pods. Not thread safe. Its
// arguments outlive it.
#pragma once

#include "drains/pod_releaser.h"

namespace stowage::drains {

class HoldController {
 public:
  HoldController(PodReleaser& releaser, const DrainSigns& signs)
      : releaser_(releaser), signs_(signs) {}

  struct Progress {
    bool has_work = false;  // Deadlines are running, so the next step must look again.
    bool has_released = false;
  };
  Progress release(const MoveRules& rules);
  // The pod has Role::kHeld.
  void review(const MoveRules& rules, const ReleasedPod& released);

 private:
  PodReleaser& releaser_;
  const DrainSigns& signs_;
};

}  // namespace stowage::drains
