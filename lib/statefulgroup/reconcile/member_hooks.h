// MemberHooks: asks the agents of members around a disruption, by HTTP or by annotation, and judges
// their answers. Belongs to one reconcile; not thread safe. See docs/reference/hooks.md.
#pragma once

#include <chrono>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "base/clock.h"
#include "statefulgroup/plan/actions.h"
#include "statefulgroup/reconcile/actions/action_result.h"
#include "statefulgroup/reconcile/group_context.h"

namespace stowage::statefulgroup {

// A member that the operator is about to stop, for a while or for good.
struct Disruption {
  Replica replica;
  const kubeapi::MemberPod& pod;
  const Operation& operation;

  [[nodiscard]] bool isPermanent() const {
    return operation.kind == OperationKind::kScaleIn || operation.kind == OperationKind::kReplace;
  }
};

class MemberHooks {
 public:
  // Both outlive it. `shards`: as the planner saw them.
  MemberHooks(const GroupContext& context, const std::vector<ShardView>& shards)
      : context_(context),
        shards_(shards),
        sync_(context.ports.sync_records.take(context.writes.group())) {}
  ~MemberHooks() { context_.ports.sync_records.put(context_.writes.group(), std::move(sync_)); }
  MemberHooks(const MemberHooks&) = delete;
  MemberHooks& operator=(const MemberHooks&) = delete;

  // Before a voluntary disruption: the health gate, whether the other members are still in sync,
  // then the switchover of its role, then, if it does not return, its leave from the shard's
  // membership. Done: the member may be stopped.
  ActionResult beforeDisruption(const Disruption& disruption);
  // Denies the disruption while its switchover has just begun, without any other check: the
  // successor's label waits for this reconcile.
  ActionResult awaitSuccessor(const Disruption& disruption);
  // A peer is asked to remove a member that is down from the membership. Its next pod joins as a
  // new member.
  ActionResult leaveInAbsence(const Disruption& disruption);
  // Asks a leader to switch over whose pod another client deletes. Never done: the next plan sees
  // the successor. kDenied until switchover.timeoutSeconds, so that no other member is disrupted
  // meanwhile, and kRejected afterwards. `reason`: "before it stops".
  ActionResult handOver(Replica replica, const std::string& reason);
  // Turns a user's request into a recorded switchover, once the other members are in sync.
  ActionResult beginRequestedSwitchover(Replica replica, const std::string& reason);
  // Marks the record of the member's switchover as done (`keep`), or removes it.
  ActionResult endSwitchover(Replica replica, bool keep);
  // After a member has started: has it joined, or has it caught up. Done with an error: it has not,
  // and failurePolicy is Proceed.
  ActionResult afterStart(Replica replica, const kubeapi::MemberPod& pod, HookVerb verb);
  // Asks members that have caught up whether they still are in sync, if that is due. Returns when
  // the next one is.
  std::optional<base::Duration> checkSync();
  // The pod has changed while its agents were asked: true the first time in that operation.
  bool isFirstChange(const Operation& operation);
  // The operation is complete: the questions that came before it are forgotten.
  void forget(const Operation& operation);
  // Agents took so long that this reconcile asks no other one.
  [[nodiscard]] bool isOutOfTime() const { return waited_ >= kMaxWait; }
  // For all agents of the group together, up to the last answer. A healthy agent takes
  // milliseconds; one that hangs takes the timeoutSeconds of its hook, and a group may have a
  // thousand of them.
  static constexpr base::Duration kMaxWait = std::chrono::seconds(5);

 private:
  using Mode = kubeapi::group::HookMode;
  using MaybeHook = std::optional<kubeapi::group::Hook>;

  struct Question {
    HookVerb verb;
    Mode mode;
    const MaybeHook& http;
    const kubeapi::MemberPod& agent;
    const kubeapi::MemberPod& subject;
    std::string id;
    bool leaving = false;
  };
  struct Found {
    const ShardView* shard = nullptr;
    const Member* member = nullptr;  // null: so is `shard`
  };
  [[nodiscard]] Found find(Replica replica) const;
  [[nodiscard]] kubeapi::hooks::Request factsFor(HookVerb verb,
                                                 const kubeapi::MemberPod& subject) const;
  static std::string keyOf(HookVerb verb, const std::string& id);
  HookAnswer ask(const Question& question);
  HookAnswer askByAnnotation(const Question& question);

  ActionResult askHealthGate(const Disruption& disruption, const Member& member);
  ActionResult leave(const Disruption& disruption, const Member& member, const ShardView& shard);
  ActionResult stay(const Disruption& disruption, const Member& member);
  [[nodiscard]] const kubeapi::MemberPod* peerOf(const Member& member,
                                                 const ShardView& shard) const;

  // member_switchover.cc. A switchover takes several reconciles.
  ActionResult switchOver(const Disruption& disruption, const Member& member,
                          const ShardView& shard, kubeapi::group::HookFailure policy);
  [[nodiscard]] const SwitchoverRecord* recordOf(const Member& member) const;
  // Writes the record, with that id, unless the pod refuses all changes.
  ActionResult recordSwitchover(const Member& member, std::string id,
                                std::optional<std::string> requested = {});
  // `key`: under which HookStates knows the question.
  HookAnswer askToSwitchOver(const Member& member, const std::string& key,
                             const std::string& reason);
  void reportSuccessor(const std::string& key, const Member& member, const Member* successor);

  // member_sync.cc
  SyncRecord& syncRecordOf(const Member& member);
  HookAnswer askWhetherInSync(const Member& member);
  void recordProblem(const Member& member, const std::string& message);
  static HookAnswer deposedAnswer();
  ActionResult markAsBehind(const Member& member, const HookAnswer& answer);
  ActionResult confirmOthers(const Member& member, const ShardView& shard);

  struct Timeout {
    std::int32_t seconds = 0;
    kubeapi::group::HookFailure policy{};
  };
  // The agent has not agreed. Denied until the timeout; then as the policy says, with an event.
  ActionResult judgeRefusal(HookVerb verb, const kubeapi::MemberPod& pod, const std::string& id,
                            const HookAnswer& answer, Timeout timeout);

  const GroupContext& context_;
  const std::vector<ShardView>& shards_;
  SyncRecords::ByPod sync_;
  base::Duration waited_{};  // for agents, in this reconcile
  // Whether agents of the present member may be asked. Once one is, so are all others for it.
  bool may_ask_ = true;
  std::map<Replica, SwitchoverRecord> recorded_;  // in this reconcile: `shards_` does not show them
};

}  // namespace stowage::statefulgroup
