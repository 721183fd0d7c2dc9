// Ranks the ways to save money that plans and sizing have found. Plain values and pure functions.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <vector>

#include "planning/cost/amount.h"
#include "planning/questions/next_steps.h"
#include "planning/sizing/right_size.h"

namespace stowage::planning {

// The worst effect of an action that the user has not accepted yet, from harmless to harmful.
enum class Risk : std::uint8_t {
  kNone,
  kInterruption,  // A single replica, a Job, a protected pod or an operator's pod restarts.
  kFailover,      // The failure of a node or zone would cause an outage.
  kEmptyDirData,
  kOverload,
  kHostPathData,
};

struct Action {
  enum class Kind : std::uint8_t { kDrain, kRebalance, kResize };
  Kind kind = Kind::kDrain;
  Amount saved = {};
  Risk risk = Risk::kNone;
  bool needs_stowage = false;
  NextStep plan = {};                   // This is empty for kResize.
  std::vector<std::size_t> pools = {};  // For kResize, these are indexes of RightSizing::pools.
  // For kResize, these workloads restart although an operator, a budget or an opt-out guards them.
  std::set<std::string> guarded_workloads = {};

  [[nodiscard]] bool isPlainDrain() const { return kind == Kind::kDrain && plan.changes.empty(); }
};

struct ActionSources {
  const SavingScope& scope;
  const Saving& plan;
  const NextSteps& next_steps;
  const NextStep* rebalancer = nullptr;
  const RightSizing* sizing = nullptr;
};

// Sorts the actions by their risk, and those of equal risk by their saving.
std::vector<Action> rankActions(const ActionSources& sources);

// Returns the first action and at most two alternatives. An alternative must have an advantage over
// each action before it: it saves more, or needs no installation, or only drains nodes. It must not
// overload any node.
std::vector<Action> bestActions(const std::vector<Action>& ranked, const Capacity& workers);

Amount savingBetween(const PoolShape& today, const PoolShape& next);

}  // namespace stowage::planning
