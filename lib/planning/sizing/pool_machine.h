// PoolMachine describes the machines that a pool has today, and derives from them what a node of
// another type would offer. It never changes. The pool outlives it.
#pragma once

#include <optional>
#include <string>

#include "conventions/machine_types.h"
#include "planning/sizing/node_types.h"

namespace stowage::planning {

// Returns the node that stands for the pool. Among several types, it has the most expensive one.
const kubeapi::Node& exampleNodeOf(const NodePool& pool);

class PoolMachine {
 public:
  // `row` is the line of the example node in the user's price list, or null.
  PoolMachine(const NodePool& pool, const input::PriceList::Row* row);

  [[nodiscard]] const NodeType& current() const { return current_; }
  [[nodiscard]] const std::optional<conventions::MachineType>& known() const { return known_; }

  // Whether a type, named in lower case, can attach the volumes that the pool's pods use today.
  [[nodiscard]] bool attachesVolumes(const std::string& name) const;
  // Adds the allocatable resources and the limits. Returns nullopt if the type is too small for the
  // platform. `row` is the type's line in the user's price list, or null.
  [[nodiscard]] std::optional<NodeType> completed(NodeType type,
                                                  const input::PriceList::Row* row) const;

  // Returns today's type with the default pod limit of Kubernetes, if that is higher and possible.
  [[nodiscard]] std::optional<NodeType> withMorePods() const;
  [[nodiscard]] const char* podLimitSetting() const;

 private:
  // Returns 0 if neither the price list nor the built-in table has a limit.
  [[nodiscard]] double defaultPodLimit(const std::string& name,
                                       const input::PriceList::Row* row) const;
  [[nodiscard]] double podLimitOf(const NodeType& type, const input::PriceList::Row* row) const;
  void compareSeries(NodeType& type) const;

  const NodePool& pool_;
  const kubeapi::Node& example_;
  const scheduling::Offering offering_;
  const std::optional<conventions::MachineType> known_;
  const bool has_pod_limit_by_type_;
  const double default_pod_limit_;
  NodeType current_;
};

}  // namespace stowage::planning
