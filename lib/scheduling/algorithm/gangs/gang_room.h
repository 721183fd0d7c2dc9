// GangRoom: the resources of nodes as sums, for the pods of a gang that do not exist yet and are
// known only by minResources. Pure; refers to all that it is given.
#pragma once

#include <span>
#include <string>
#include <vector>

#include "scheduling/algorithm/cluster_view.h"
#include "scheduling/algorithm/gangs/gang_amounts.h"

namespace stowage::scheduling {

using AmountsByNode = std::map<Symbol, Amounts>;

// The node is ready and not cordoned, and its taints and labels suit the pod.
bool suits(const kubeapi::Node& node, const kubeapi::Pod& pod);

class GangRoom {
 public:
  // Which pods count as gone. kWorkloads are those that end by themselves or can be preempted.
  enum class Without : std::uint8_t { kNone, kLowerPriorities, kWorkloads };
  using Nodes = std::span<const placement::NodeIndex>;  // empty: all

  // `wanted` is not empty, and the gang has members.
  GangRoom(const ClusterView& view, const Gang& gang, const Amounts& wanted);

  // A resource of which these nodes together have too little. Empty: there is none.
  Symbol lacking(Nodes nodes, Without without);
  // A hold of another gang that lacking() has left out. Null: there is none.
  [[nodiscard]] const GangHold* otherHold() const { return other_hold_; }
  // Adds `wanted` to `held`: free room on few nodes, then room that is in use. It may be too
  // little. If there are `users`, it takes only nodes that suit one of them.
  void spread(Nodes nodes, std::span<const kubeapi::PodPtr> users, AmountsByNode& held);

 private:
  using Vector = std::vector<std::int64_t>;  // in the order of `names_`

  [[nodiscard]] std::vector<placement::NodeIndex> openNodes(Nodes nodes) const;
  Vector roomOn(placement::NodeIndex node, Without without);
  void spreadOver(Nodes nodes, Without without, Vector& rest, AmountsByNode& held);

  const ClusterView& view_;
  const Gang& gang_;
  kubeapi::PodPtr example_;  // the newest member of the lowest priority
  std::vector<Symbol> names_;
  std::vector<std::optional<placement::ResourceId>> columns_;
  Vector wanted_;
  const GangHold* other_hold_ = nullptr;
};

// The part of minResources that a trial of the members does not prove: the resources of which some
// minimum of members requests less.
Amounts unprovenMinResources(const Gang& gang);

}  // namespace stowage::scheduling
