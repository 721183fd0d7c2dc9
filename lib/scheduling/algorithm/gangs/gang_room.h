// GangRoom sums the capacity of nodes for the pods of a gang that do not exist yet and are known
// only through minResources. It changes nothing. The view and the gang must outlive it.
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
  using Nodes = std::span<const placement::NodeIndex>;  // An empty span means all nodes.

  // `wanted` is not empty, and the gang has members.
  GangRoom(const ClusterView& view, const Gang& gang, const Amounts& wanted);

  // Returns a resource of which these nodes together have too little, or "" if they have enough.
  Symbol lacking(Nodes nodes, Without without);
  // Returns another gang's reservation that reduced the capacity in lacking(), or null.
  [[nodiscard]] const GangHold* otherHold() const { return other_hold_; }
  // Distributes `wanted` over few nodes and adds it to `held`. It takes free capacity first and
  // then capacity in use, and may find less than `wanted`. If `users` is not empty, it takes only
  // nodes that suit one of these pods.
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

// Returns the entries of minResources that need a separate check, because the smallest min_count
// members together request less. Placing the members does not prove that these amounts are free.
Amounts unprovenMinResources(const Gang& gang);

}  // namespace stowage::scheduling
