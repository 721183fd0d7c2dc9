// Switchovers moves the leader's role before the operator or another client disrupts the leader,
// and on a user's request. A switchover takes several reconciles:
//
//   leads --record, ask--> steps down --another member reports the role--> may be disrupted
//
// The agent's answer alone never completes it. All kinds share one record on the pod, so that a
// drain during an update sends the agent one request instead of two.
// An object belongs to one reconcile, and is not thread safe.
#pragma once

#include <map>
#include <optional>
#include <string>

#include "statefulgroup/reconcile/sync_check.h"

namespace stowage::statefulgroup {

class Switchovers {
 public:
  // All arguments must outlive this object.
  Switchovers(const GroupContext& context, AgentCalls& calls, SyncCheck& sync_check)
      : context_(context), calls_(calls), sync_check_(sync_check) {}

  // Succeeds once the member is known not to lead, so that the operation `id` may disrupt it.
  ActionResult switchOver(const std::string& id, const Member& member, const ShardView& shard,
                          kubeapi::group::HookFailure policy);
  // Asks a leader to switch over because another client deletes its pod. It never returns kDone,
  // since only the next plan sees the successor. It returns kDenied until the timeout, so that no
  // other member is disrupted meanwhile, and kRejected afterwards. `reason` ends the event's text.
  ActionResult handOver(Replica replica, const std::string& reason);
  // Turns a user's request into a recorded switchover, once the other members are in sync.
  ActionResult beginRequestedSwitchover(Replica replica, const std::string& reason);
  // Marks the member's record as done if `keep` is true, and removes it otherwise.
  ActionResult endSwitchover(Replica replica, bool keep);

 private:
  [[nodiscard]] const SwitchoverRecord* recordOf(const Member& member) const;
  // Writes the record to the pod, unless an admission policy rejects all changes of the pod.
  ActionResult recordSwitchover(const Member& member, const std::string& id,
                                std::optional<std::string> requested = {});
  HookAnswer askToSwitchOver(const Member& member, HookCall& call, const std::string& reason);
  HookCall& callOf(const Member& member, const std::string& id);
  void reportSuccessor(const std::string& id, const Member& member, const Member* successor);

  const GroupContext& context_;
  AgentCalls& calls_;
  SyncCheck& sync_check_;
  std::map<Replica, SwitchoverRecord> recorded_;  // written in this reconcile, so not in the view
};

}  // namespace stowage::statefulgroup
