// Lists the node types that could replace those of a pool, and builds their nodes. Pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "planning/sizing/node_pool.h"
#include "planning/sizing/pod_demand.h"
#include "planning/sizing/right_size.h"

namespace stowage::planning {

struct NodeType {
  enum class Origin : std::uint8_t { kToday, kUser, kBuiltIn, kGeneric };

  std::string name;  // empty for a generic shape, and for today's nodes if they have several types
  scheduling::MachineSize size;
  double price = 0;  // in the unit of the pool's cost
  Demand allocatable = {};
  Origin origin = Origin::kGeneric;
  bool is_burstable = false;
  bool price_includes_discount = false;
  // Today's type may get an automatic discount that this one lacks and the user's prices omit. This
  // type is then more expensive than it looks by this factor.
  double lost_discount_factor = 1;
  double limit_factor = 1;  // applies to volume limits and extended resources; at most 1
  std::int32_t max_volumes = INT32_MAX;
  double default_pod_limit = 0;  // It is 0 if it is unknown, or if it does not depend on the type.
  bool changes_series = false;
  bool loses_local_disk = false;

  [[nodiscard]] double comparedPrice() const { return price * lost_discount_factor; }
};

struct NodeTypes {
  NodeType current;
  // The cheapest comes first. Except for today's type, there is none for which another offers as
  // much at no higher price.
  std::vector<NodeType> candidates = {};
  std::vector<std::string> notes = {};  // about types that were left out
  // A type of the same size that costs clearly less, but that may be slower or lacks a local disk.
  std::string cheaper_but_worse = {};
  std::optional<NodeType> with_more_pods = {};  // today's type with a higher pod limit
  std::string pod_limit_setting = {};           // what raises that limit
};
// `prices` are those of the pool's scope.
NodeTypes nodeTypesFor(const NodePool& pool, const SizingOptions& options,
                       const scheduling::PriceArgs& prices);

// Returns a new node with the labels, taints and zone of `example`.
kubeapi::NodePtr nodeOfType(const NodeType& type, const kubeapi::Node& example, const Symbol& name);
kubeapi::CsiNodePtr csiNodeOfType(const NodeType& type, const kubeapi::CsiNode& example,
                                  const Symbol& name);

}  // namespace stowage::planning
