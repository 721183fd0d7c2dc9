// A ShardPlan lists the actions to take in one shard, in order, or says what the shard waits for.
// It is a pure function of the observed shard, the spec and the time, and rules.h has the rules. At
// most one member of a shard is disrupted voluntarily at a time.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.h"
#include "statefulgroup/plan/actions.h"

namespace stowage::statefulgroup {

// What a shard waits for. Only reasons of kind kForItself appear in the group's conditions.
enum class Wait : std::uint8_t { kForItself, kForOtherShards, kForHaltedRollout };

// The reason why something is not allowed now. An empty text means that it is allowed.
struct Obstacle {
  std::string text;
  Wait wait = Wait::kForItself;
};

// The facts about the whole group that the rules need.
struct ShardContext {
  const kubeapi::StatefulGroup& group;
  WallTime now{};
  // If not empty, this is why no member may be disrupted voluntarily.
  std::string disruption_obstacle;
  // If not empty, this is why a recorded in-place restart must wait.
  std::string restart_obstacle;
  // Why no member may be updated, for example because other shards are being updated or the rollout
  // has halted.
  Obstacle update_obstacle;
  Symbol current = {};  // the last revision that was fully rolled out; empty: there is none
  Symbol update = {};   // the revision that members go to
  // When `update` became the desired revision, if that is known.
  std::optional<WallTime> update_requested_at = {};
  const std::vector<kubeapi::ControllerRevisionPtr>* revisions = nullptr;
  // The rollout has stopped: nothing is updated, not even labels.
  bool halted = false;

  [[nodiscard]] bool has(const Symbol& revision) const;  // there is such a revision
};

enum class ShardWork : std::uint8_t {
  kNone,
  kHealing,
  kScalingOut,
  kScalingIn,
  kRollingOut,
  kExpanding,
};

struct ShardPlan {
  std::vector<Action> actions;
  ShardWork work = ShardWork::kNone;
  std::string waits_for;  // why the shard waits, as shown in the status
  Wait wait = Wait::kForItself;
  // The rule that set `waits_for`, or else the first rule that acted.
  std::string_view rule;
  // A member keeps its pod, since it could not be recreated with its data.
  bool recreation_blocked = false;
  // When to reconcile again without an event.
  std::optional<base::Duration> requeue_after;
};

ShardPlan planShard(const ShardView& shard, const ShardContext& context);

// The plan deletes a pod or restarts its containers, so that the member gets another revision.
bool beginsUpdate(const ShardPlan& plan);

}  // namespace stowage::statefulgroup
