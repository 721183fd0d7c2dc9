// These functions check whether pods can move to given nodes. The rebalancer calls checkMoves()
// before each eviction, and the planner calls checkMove() on a copy of the cluster. They change
// nothing.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <span>
#include <string>

#include "base/status.h"
#include "kubeapi/pod.h"
#include "placement/cluster_state.h"

namespace stowage::scheduling {

struct Attempt;
struct ClusterView;
class ProfileRunner;
struct Shape;

struct PlannedMove {
  base::Symbol uid;  // of a pod in the cache
  base::Symbol to;
  base::Symbol scheduler_name;  // the scheduler that will place the pod's replacement
  // A copy of the pod with the requests of its replacement, or null if the requests stay the same.
  kubeapi::PodPtr replacement = {};
  bool keeps_preferences = true;
  bool starts_first = false;  // the replacement must also fit while the pod still runs
};

struct MoveRefusal {
  std::size_t move = 0;  // the index of the refused move
  std::string why;
  bool by_preference = false;  // The pod fits on the target, but prefers its current node.
};

enum class MoveOrder : bool { kAny, kFirstNow };

// Returns why the pod avoids the node, or an empty string if it does not.
std::string whyAvoided(const ClusterView& view, const kubeapi::Pod& pod, const base::Symbol& node);

// Returns why the pod must leave the node's free capacity to its node-bound pods, or an empty
// string.
std::string whyRoomIsNeeded(const ClusterView& view, const Shape& shape, placement::NodeIndex node);

// Checks one move of a pod that is currently on no node. The target must not be avoided, and must
// pass all filters with its nominated pods counted. Unless `source` is kNoNode, the target must
// meet the pod's preferences at least as well. Returns how much better it meets the pod's preferred
// affinity (NodeSearch::PreferenceChange::affinity_gain).
tl::expected<std::int64_t, MoveRefusal> checkMove(const ClusterView& view, ProfileRunner& profile,
                                                  const Attempt& attempt,
                                                  placement::NodeIndex source,
                                                  placement::NodeIndex to);

// Checks the moves one after another, and returns a refusal if one is impossible. All pods are
// treated as starting on `source`, even if the cache has them elsewhere.
std::optional<MoveRefusal> checkMoves(const ClusterView& view,
                                      std::span<const std::unique_ptr<ProfileRunner>> profiles,
                                      const base::Symbol& source,
                                      std::span<const PlannedMove> moves, MoveOrder order);

}  // namespace stowage::scheduling
