// Collects the inputs for rendering a member's pod. The result refers to the arguments.
#pragma once

#include <optional>

#include "statefulgroup/observed.h"
#include "statefulgroup/render/pod_renderer.h"

namespace stowage::statefulgroup {

inline PodInputs inputsOf(const Observed& observed, const Names& names, const Revision& revision,
                          Replica replica, std::optional<int> slot) {
  const kubeapi::StatefulGroup& group = *observed.group;
  return {group.meta,
          names,
          revision,
          replica,
          slot,
          replica.ordinal == group.spec.ordinals.start,
          group.spec.shards,
          group.spec.replicas,
          observed.scheduler,
          observed.operator_account,
          &observed.domains};
}

}  // namespace stowage::statefulgroup
