// A NodeClaim of Karpenter (karpenter.sh/v1), with the fields that say whether its node is being
// launched or removed. Decoded once, shared, never changed.
#pragma once

#include <memory>
#include <optional>
#include <vector>

#include "kubeapi/meta.h"

namespace stowage::kubeapi {

struct NodeClaim {
  ObjectMeta meta;
  Symbol node_name;  // It is empty until the node has registered.
  std::vector<Condition> conditions;
  // Karpenter removes the node at this time even if pods remain. It sets the time when it deletes a
  // NodeClaim that has a terminationGracePeriod.
  std::optional<WallTime> termination_time;
  Symbol termination_grace_period;  // A duration such as "48h", or empty.
  Symbol expire_after;              // A duration, "Never", or empty.
};
using NodeClaimPtr = std::shared_ptr<const NodeClaim>;

}  // namespace stowage::kubeapi
