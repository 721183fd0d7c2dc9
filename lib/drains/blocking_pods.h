// Finds the pods whose PodDisruptionBudget blocks a drain, and says which of them can be released.
// Pure functions.
#pragma once

#include <optional>
#include <vector>

#include "drains/drain_signs.h"
#include "drains/vocabulary.h"

namespace stowage::drains {

// A surge pod serves without the emptyDir data of the old pod, which only a drain justifies.
std::optional<planning::ReleaseRefusal> whyNeedsDrain(const MoveRules& rules,
                                                      const DrainSigns& signs,
                                                      const kubeapi::Pod& pod);

// Says why a pod whose budget refuses its eviction would not be released once a drain reaches it.
std::optional<planning::ReleaseRefusal> whyNotReleasedInDrain(const MoveRules& rules,
                                                              const kubeapi::PodPtr& pod);

// A pod on a cordoned node whose budget refuses its eviction.
struct BlockingPod {
  kubeapi::PodPtr pod;
  std::optional<planning::ReleaseRefusal> refusal;  // Without one, the pod can be released.
  bool needs_owner = false;                         // The refusal lasts until somebody acts.
};
// The result is sorted by node and name. It is empty if startFirst is off.
std::vector<BlockingPod> blockingPods(const MoveRules& rules, const DrainSigns& signs);

// Creates an entry of Plan::blocking.
Plan::Kept statusOf(const BlockingPod& blocking);

}  // namespace stowage::drains
