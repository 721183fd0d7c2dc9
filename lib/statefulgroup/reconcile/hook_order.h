// HookOrder keeps opposite hooks of stowage-agent apart (docs/decisions/0065). An agent orders only
// the hooks of its own pod, and a hook keeps running after its call has ended. So the operator
// records each call on the agent's pod, and waits for it to end before it makes an opposite one:
//
//   removeShard   and any `join` or `removeShard` in the shards that are being added or removed
//   join          and a `leave` about the same member that runs in a peer
//
// HookOrder belongs to one reconcile, and is not thread safe.
#pragma once

#include <map>
#include <optional>
#include <string>
#include <vector>

#include "statefulgroup/reconcile/agent_calls.h"

namespace stowage::statefulgroup {

class HookOrder {
 public:
  // Both arguments must outlive this object.
  HookOrder(const GroupContext& context, AgentCalls& calls);

  // Calls `join`, `leave` or `removeShard`. While another hook must end first, it returns kWorking
  // and says which one.
  HookAnswer ask(const AgentCalls::Question& question);
  // Returns whether the hook was called in the member's pod, and has not been seen to fail.
  [[nodiscard]] bool isCalledIn(const Member& member, HookVerb verb) const;
  // Extends `id` so that it changes whenever the member's record has been removed. An opposite hook
  // may have run since then, so a success that the agent remembers must not count.
  [[nodiscard]] std::string idOfAttempt(const Member& member, const std::string& id) const;

 private:
  [[nodiscard]] const std::optional<HookRecord>& recordOf(const Member& member) const;
  [[nodiscard]] std::vector<const ShardView*> shardsAround(const Member& agent) const;
  [[nodiscard]] bool hasFailed(const Member& member) const;
  std::string obstacleTo(const AgentCalls::Question& question, const Member& agent);
  std::string awaitEnd(const AgentCalls::Question& question, const Member& other);
  HookAnswer::Kind outcomeOf(const AgentCalls::Question& question, const Member& other);
  bool areRecordsCurrent(const ShardView& shard);
  Answer write(const Member& member, std::optional<HookRecord> record);
  HookAnswer call(const AgentCalls::Question& question, const Member& agent);

  const GroupContext& context_;
  AgentCalls& calls_;
  const int established_shards_;
  const bool removal_waited_;  // In the last reconcile, removeShard waited for another hook.
  std::map<Replica, std::optional<HookRecord>> written_;  // The records of this reconcile.
};

}  // namespace stowage::statefulgroup
