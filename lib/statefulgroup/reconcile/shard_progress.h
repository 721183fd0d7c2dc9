// ShardProgress: how far the actions that were planned for one shard have come, and which of the
// others may still run. The planner assumed that every action succeeds. If one did not, those that
// build on it are left out until the next reconcile. Pure; belongs to one reconcile.
#pragma once

#include <cstddef>
#include <optional>
#include <set>

#include "statefulgroup/plan/actions.h"
#include "statefulgroup/reconcile/actions/action_result.h"

namespace stowage::statefulgroup {

// The action creates a pod or a claim.
bool isCreation(const Action& action);

class ShardProgress {
 public:
  [[nodiscard]] bool allows(const Action& action) const;
  // Records the result of an executed action.
  void record(const Action& action, const ActionResult& result);
  // Records that a creation was postponed to the next reconcile, where it may succeed.
  void postponeCreation() { created_ = true; }

  std::size_t next = 0;  // index of the next action

 private:
  bool failed_ = false;               // only actions that depend on no other one may run
  bool metadata_failed_ = false;      // a change of metadata was refused: the next one may be, too
  bool created_ = false;              // the shard has a member more than the planner saw
  bool label_stuck_ = false;          // a former leader still has its label
  std::set<Replica> relabelled_;      // the plan has an earlier version of their pods
  std::optional<Replica> replacing_;  // its volumes could not be replaced yet
};

}  // namespace stowage::statefulgroup
