// ReleaseManager is the port through which the rebalancer runs lib/drains in each of its steps, so
// that one thread writes all releases, from one snapshot.
#pragma once

#include <functional>
#include <memory>

#include "rebalancing/drain_context.h"

namespace stowage::rebalancing {

class ReleaseManager {
 public:
  virtual ~ReleaseManager() = default;

  // Call this once in each step. If it returns false, reconcile() and its snapshot are not needed.
  virtual bool isDue(const config::StartFirstConfig& settings) = 0;
  // Releases pods for drains, and gives back those that neither a drain nor a move needs.
  virtual void reconcile(const MoveRules& rules) = 0;
  // Returns whether pods are released, or still have annotations to remove.
  [[nodiscard]] virtual bool isBusy() const = 0;
  // Returns whether this step has released held pods. More of them are then likely to be waiting.
  [[nodiscard]] virtual bool isUrgent() const = 0;
  // Sets Plan::released and Plan::blocking.
  virtual void describe(Plan& plan) const = 0;
};

using ReleaseManagerFactory = std::function<std::unique_ptr<ReleaseManager>(DrainContext&)>;

}  // namespace stowage::rebalancing
