// SelectionPlugin: selects the node of a pod, instead of the highest sum of scores. It gets the
// feasible nodes that suit the pod's preferences best: those with the highest sum of the scores
// whose role is kPreference (node affinity, taints, affinity to other pods, topology spread) and of
// the extenders. So what a pod prefers keeps its meaning under every policy. A profile has at most
// one. The scheduling thread alone calls it. It must not throw. The same input gives the same node,
// also in another process: inspections and retries ask again.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <vector>

#include "kubeapi/pod.h"
#include "placement/selection/candidates.h"
#include "scheduling/shapes/shape.h"

namespace stowage::scheduling {

struct Selection {
  placement::NodeIndex node = placement::kNoNode;
  std::size_t evaluated = 0;  // nodes that were compared
};

// Why a node was selected, for people.
struct SelectionReason {
  std::vector<placement::NodeIndex> ranking;  // the nodes that could be selected, best first
  std::string text;
};

class SelectionPlugin {
 public:
  virtual ~SelectionPlugin() = default;
  // `nodes` must not be empty.
  virtual Selection select(const kubeapi::Pod& pod, const Shape& shape,
                           const placement::Candidates& nodes) = 0;
  // The first node of the ranking is the one that select() selects.
  virtual SelectionReason explain(const kubeapi::Pod& pod, const Shape& shape,
                                  const placement::Candidates& nodes) = 0;
  // As in ScorePlugin (plugin.h), these let the plugin depend on images and on recently arrived
  // pods.
  [[nodiscard]] virtual bool readsImages() const { return false; }
  virtual void arrived(const Shape& /*shape*/) {}
  [[nodiscard]] virtual std::size_t window() const { return 0; }
  virtual void setArrivals(std::span<const Shape* const> /*shapes*/) {}
};

}  // namespace stowage::scheduling
