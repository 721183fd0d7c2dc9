// DrainController is the leader's loop for drains. In each step it classifies the released pods,
// and passes each to the controller of its role:
//
//   kHeld ──────────────────────► HoldController ───┐
//   kDraining, kCordoned, kNone ► SurgeController ──┼──► PodReleaser ──► the API server
//   kMoving ── if the rebalancer has given up ──────┘
//
// A released pod carries all that its undo requires, so any leader can take over, in any mode. Not
// thread safe.
#pragma once

#include <functional>

#include "drains/drain_signs.h"
#include "rebalancing/release_manager.h"

namespace stowage::drains {

// `summarize` reads the watches.
rebalancing::ReleaseManagerFactory drainController(std::function<DrainSummary()> summarize);

}  // namespace stowage::drains
