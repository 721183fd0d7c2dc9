// The plan for one shard: what to do about its members now, in that order, or what it waits for.
// Pure: it follows from the observed shard, the spec and the time. rules.h has the rules. At most
// one member of a shard is disrupted voluntarily at a time.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.h"
#include "statefulgroup/plan/actions.h"

namespace stowage::statefulgroup {

// What a shard waits for. Only its own reasons explain the conditions of the group.
enum class Wait : std::uint8_t { kForItself, kForOtherShards, kForHaltedRollout };

// Why something may not be done now. Without a text it may.
struct Obstacle {
  std::string text;
  Wait wait = Wait::kForItself;
};

// What the rules know beside the shard itself.
struct ShardContext {
  const kubeapi::StatefulGroup& group;
  WallTime now{};
  // Why no member may be disrupted voluntarily; empty: one may be.
  std::string voluntary_off;
  // Why no pod with such an operation on record may have its containers restarted; empty: it may.
  std::string restarts_off;
  // Why no member may be updated now (other shards are being updated, the rollout has halted);
  // empty: one may be.
  Obstacle updates_off;
  Symbol current = {};  // the last revision that was wholly rolled out; empty: there is none
  Symbol update = {};   // the revision that members go to
  // Since when `update` is wanted; nullopt: not known.
  std::optional<WallTime> update_made = {};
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
  std::string waits_for;  // why no more is done now, as the status shows it; empty: no reason
  Wait wait = Wait::kForItself;
  // The rule that gave this reason, else the first rule that acts; empty: none.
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
