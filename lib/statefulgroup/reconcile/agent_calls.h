// AgentCalls sends the hook calls of one reconcile, by HTTP or by annotation. It applies their
// timeouts, and limits the total time that the reconcile waits for agents. Not thread safe.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "statefulgroup/plan/shard_view.h"
#include "statefulgroup/reconcile/actions/action_result.h"
#include "statefulgroup/reconcile/group_context.h"

namespace stowage::statefulgroup {

// Ends the id of a `join` in a new shard, so that a repeated call can pass the same `newShard`.
inline constexpr std::string_view kNewShardSuffix = "/new-shard";

// Returns the key under which HookStates tracks a call.
std::string questionKey(HookVerb verb, const std::string& id);

class AgentCalls {
 public:
  struct Question {
    HookVerb verb;
    kubeapi::group::HookMode mode;
    const std::optional<kubeapi::group::Hook>& http;
    const kubeapi::MemberPod& agent;
    const kubeapi::MemberPod& subject;
    std::string id;
    bool leaving = false;
    const Member* candidate = nullptr;  // overrides the best successor of a leader
    bool cancelled = false;             // The call only asks whether an earlier one has ended.
  };
  struct Timeout {
    std::int32_t seconds = 0;
    kubeapi::group::HookFailure policy{};
  };
  // Both pointers are null if the replica is not in the view.
  struct Found {
    const ShardView* shard = nullptr;
    const Member* member = nullptr;
  };

  // Both arguments must outlive this object. `shards` is the view that the planner used.
  AgentCalls(const GroupContext& context, const std::vector<ShardView>& shards)
      : context_(context), shards_(shards) {}

  [[nodiscard]] const std::vector<ShardView>& shards() const { return shards_; }
  [[nodiscard]] Found find(Replica replica) const;

  // Starts the calls about one member. The time limit is checked only here, so that a member's
  // sequence of hooks is never cut short.
  void beginMember() { may_ask_ = !isOutOfTime(); }
  [[nodiscard]] bool mayAsk() const { return may_ask_; }
  [[nodiscard]] bool isOutOfTime() const { return waited_ >= kMaxWait; }
  [[nodiscard]] base::Duration waited() const { return waited_; }

  // Returns whether spec.agent has only the other hook of a pair, such as `leave` without `join`.
  [[nodiscard]] bool isOmitted(const Question& question) const;
  // A hook that the spec does not have succeeds without a call.
  HookAnswer ask(const Question& question);
  // Handles a hook that has not succeeded. Returns kDenied until the timeout. After that, it
  // records an event and follows the failure policy.
  ActionResult judgeRefusal(HookVerb verb, const kubeapi::MemberPod& pod, const std::string& id,
                            const HookAnswer& answer, Timeout timeout);

 private:
  // A healthy agent takes milliseconds. One that hangs takes the hook's whole timeout, and a group
  // may have a thousand of them.
  static constexpr base::Duration kMaxWait = std::chrono::seconds(5);

  [[nodiscard]] kubeapi::hooks::Request factsFor(const Question& question) const;
  HookAnswer askByAnnotation(const Question& question);

  const GroupContext& context_;
  const std::vector<ShardView>& shards_;
  base::Duration waited_{};
  bool may_ask_ = true;
};

}  // namespace stowage::statefulgroup
