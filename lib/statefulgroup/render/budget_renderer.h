// Renders PodDisruptionBudgets for creation. drift.h has the patches for existing ones. Pure.
#pragma once

#include <optional>

#include "kubeapi/stowage/stateful_group.h"
#include "statefulgroup/names.h"
#include "statefulgroup/render/rendered_object.h"

namespace stowage::statefulgroup {

// The budget of a shard. quorum.h computes minAvailable, and whether there is a budget. It is
// always a number: Kubernetes computes percentages and maxUnavailable from the pods that it finds,
// so they shrink with them. `maxUnavailable: null` removes what a user may have set: the API server
// refuses both fields together. Without a `policy`, that of the spec counts.
RenderedObject renderBudget(const kubeapi::StatefulGroup& group, const Names& names, int shard,
                            int min_available,
                            std::optional<kubeapi::group::UnhealthyEviction> policy = {});

}  // namespace stowage::statefulgroup
