#include "statefulgroup/status/group_conditions.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "base/text.h"
#include "statefulgroup/plan/roles.h"
#include "statefulgroup/plan/shard_lifecycle.h"
#include "statefulgroup/plan/spread.h"
#include "statefulgroup/status/degradation.h"
#include "statefulgroup/status/flights.h"
#include "statefulgroup/status/member_health.h"
#include "statefulgroup/status/needed_voters.h"
#include "statefulgroup/status/role_problems.h"
#include "statefulgroup/status/storage_condition.h"

namespace stowage::statefulgroup {

using kubeapi::Condition;
using kubeapi::group::ShardStatus;

namespace {

constexpr std::size_t kMaxMessage = 4096;

// Returns a text like "shard 0 has no leader" or "shards 0, 3, 7 and 12 more have no leader".
std::string shardsHave(const std::vector<int>& shards, std::string_view what) {
  constexpr std::size_t kShown = 10;
  if (shards.size() == 1) return fmt::format("shard {} has {}", shards.front(), what);
  std::string text;
  for (std::size_t i = 0; i < std::min(shards.size(), kShown); ++i)
    text += (i == 0 ? "" : ", ") + std::to_string(shards[i]);
  if (shards.size() > kShown) text += fmt::format(" and {} more", shards.size() - kShown);
  return fmt::format("shards {} have {}", text, what);
}

class Conditions {
 public:
  Conditions(const StatusInput& input, const std::vector<ShardStatus>& shards)
      : input_(input), view_(input.view), shards_(shards), group_(*input.view.observed.group) {}

  std::vector<Condition> all() {
    add("Ready", ready());
    add("Available", available());
    add("Progressing", progressing());
    add("Degraded", degraded());
    add("Stalled", stalled());
    if (group_.spec.steers()) {
      const Steering& steering = view_.observed.steering;
      add("Steering", steering.reason.empty()
                          ? Finding{"True", "Holding", ""}
                          : Finding{"False", steering.reason, steering.message});
    } else {
      add("Spread", spread());
      add("TemplateValid", templateValid());
    }
    add("BudgetsSynced", budgetsSynced());
    if (!group_.spec.claim_templates.empty()) add("StorageResizing", storageResizing(input_));
    add("Paused", flag(input_.plan.mode == GroupMode::kPaused, "Paused", "Managed"));
    add("Hibernated",
        flag(input_.plan.mode == GroupMode::kHibernated && input_.plan.stopped, "Hibernated",
             input_.plan.mode == GroupMode::kHibernated ? "Stopping" : "Running"));
    return std::move(conditions_);
  }

 private:
  void add(const char* type, Finding finding) {
    Condition condition;
    condition.type = type;
    condition.status = finding.status;
    condition.reason = std::move(finding.reason);
    condition.message = std::string(base::utf8Prefix(finding.message, kMaxMessage));
    condition.observed_generation = group_.meta.generation;
    const Condition* before = kubeapi::findCondition(group_.status.conditions, type);
    const bool same = before != nullptr && before->status == condition.status;
    condition.last_transition_time =
        same && before->last_transition_time ? *before->last_transition_time : view_.now;
    conditions_.push_back(std::move(condition));
  }

  static Finding flag(bool on, const char* reason_on, const char* reason_off) {
    return on ? Finding{"True", reason_on, ""} : Finding{"False", reason_off, ""};
  }

  [[nodiscard]] bool mustServe(const ShardView& shard) const {
    return shard.wanted && !isFormingShard(shard, view_.observed);
  }

  // The last status shows whether an added shard has had a leader, or has already lost it.
  [[nodiscard]] bool awaitsFirstLeader(const ShardView& shard) const {
    if (!isNewShard(view_.observed, shard.index)) return false;
    const bool had_leader = std::ranges::any_of(group_.status.shards, [&](const ShardStatus& one) {
      return one.index == shard.index && !one.leader.empty();
    });
    const Condition* available = kubeapi::findCondition(group_.status.conditions, "Available");
    return !had_leader && available != nullptr && available->status == "True";
  }

  [[nodiscard]] std::vector<int> belowMinimum() const {
    std::vector<int> shards;
    for (const ShardView& shard : view_.shards) {
      if (mustServe(shard) && workingVoters(shard, view_) < neededVoters(shard, group_).healthy)
        shards.push_back(shard.index);
    }
    return shards;
  }

  // A shard without a quorum does not serve, even if the user has accepted that disruption.
  [[nodiscard]] std::vector<int> notServing() const {
    std::vector<int> shards;
    for (const ShardView& shard : view_.shards) {
      if (mustServe(shard) && shard.availableVoters() < neededVoters(shard, group_).serving)
        shards.push_back(shard.index);
    }
    return shards;
  }

  // A shard briefly has no leader during a switchover, which is not a failure.
  [[nodiscard]] bool isBetweenLeaders(const ShardView& shard) const {
    const auto timeout = std::chrono::seconds(group_.spec.switchover.timeout_seconds);
    return std::any_of(shard.members.begin(), shard.members.end(), [&](const Member& member) {
      return isSwitchingOver(member) && member.agent.switchover->start > view_.now - timeout;
    });
  }

  [[nodiscard]] std::vector<int> leaderless(bool also_if_expected) const {
    std::vector<int> shards;
    for (const ShardView& shard : view_.shards) {
      const bool is_expected =
          !mustServe(shard) || isBetweenLeaders(shard) || awaitsFirstLeader(shard);
      if (lacksLeader(shard, group_.spec) && (also_if_expected || !is_expected))
        shards.push_back(shard.index);
    }
    return shards;
  }

  // The agents may know why these shards do not serve, and what a person has to do.
  [[nodiscard]] std::string explained(const char* what, const std::vector<int>& shards) const {
    std::string text = shardsHave(shards, what);
    for (const ShardView& shard : view_.shards) {
      if (!std::binary_search(shards.begin(), shards.end(), shard.index)) continue;
      if (const std::string problem = roleProblemOf(shard, group_.spec); !problem.empty())
        return fmt::format("{}; {}", text, problem);
      if (workingVoters(shard, view_) < shard.availableVoters())
        return withCause(text, outage().empty() ? waitsFor() : outage());
    }
    return withCause(text, outage());
  }

  static std::string withCause(const std::string& text, const std::string& cause) {
    return text.empty() || cause.empty() ? text + cause : text + "; " + cause;
  }

  // Why clients cannot write, if an agent reports that.
  [[nodiscard]] std::string outage() const {
    const Member* member = memberWithProblem(view_);
    return member != nullptr && member->agent.problem->outage ? problemText(*member)
                                                              : std::string();
  }

  // What the first shard waits for; errors come first. That a shard waits for another one explains
  // nothing about the group.
  [[nodiscard]] std::string waitsFor() const {
    if (!input_.error.empty()) return input_.error;
    for (std::size_t i = 0; i < view_.shards.size(); ++i) {
      if (!input_.errors[i].empty())
        return fmt::format("shard {}: {}", view_.shards[i].index, input_.errors[i]);
    }
    for (std::size_t i = 0; i < view_.shards.size(); ++i) {
      const std::string& reason = input_.plan.shards[i].waits_for;
      if (!reason.empty() && input_.plan.shards[i].wait == Wait::kForItself)
        return fmt::format("shard {}: {}", view_.shards[i].index, reason);
    }
    return shardRemoval();
  }

  [[nodiscard]] std::string shardRemoval() const {
    const std::string& reason = input_.shard_removal.waits_for;
    return reason.empty()
               ? reason
               : fmt::format("shard {} is not removed yet: {}", group_.spec.shards - 1, reason);
  }

  Finding ready() {
    const GroupMode mode = input_.plan.mode;
    if (mode == GroupMode::kHibernated) return {"False", "Hibernated", waitsFor()};
    if (mode == GroupMode::kStopping) return {"False", "Terminating", waitsFor()};
    const Steering& steering = view_.observed.steering;
    if (group_.meta.deletion_time) return {"False", "Terminating", steering.waits_for};
    if (steering.is_fault) return {"False", steering.reason, steering.message};
    if (input_.template_check.state == TemplateCheck::State::kRejected)
      return {"False", "TemplateInvalid", input_.template_check.message};
    if (const auto below = belowMinimum(); !below.empty() && wasFormed(group_))
      return {"False", "QuorumLost", explained("too few available members", below)};
    // The members still follow the template before this one.
    if (mode == GroupMode::kRunning &&
        input_.template_check.state == TemplateCheck::State::kUnknown)
      return {"False", "TemplateNotTried", input_.template_check.message};
    if (!view_.rolled_back_from.empty()) return {"False", std::string(kRolledBack), rollback()};
    if (mode == GroupMode::kPaused && input_.template_check.state != TemplateCheck::State::kValid)
      return {"False", "Paused", ""};
    if (!asWanted(view_)) {
      if (mode == GroupMode::kPaused) return {"False", "Paused", ""};
      if (!input_.plan.halted.empty()) return {"False", "ProgressDeadlineExceeded", stuck()};
      return {"False", "Progressing", withCause(waitsFor(), waitOfDrains(view_))};
    }
    if (std::string problem = problemOfRoleHook(); !problem.empty())
      return {"False", "RoleUnknown", std::move(problem)};
    if (const auto shards = leaderless(true); !shards.empty())
      return {"False", std::string(kNoLeader), explained("no leader", shards)};
    for (const ShardView& shard : view_.shards) {
      if (std::string conflict = roleConflictOf(shard, group_.spec); !conflict.empty())
        return {"False", "RoleConflict", std::move(conflict)};
    }
    if (!outage().empty()) return {"False", std::string(kWritesFail), outage()};
    return {"True", "AllReady", ""};
  }

  // Role problems make a group unready only if the command is in spec.agent, or if role labels
  // cannot be confirmed.
  [[nodiscard]] std::string problemOfRoleHook() const {
    const auto& hook = group_.spec.role_probe.http;
    for (const ShardView& shard : view_.shards) {
      const bool unconfirmed =
          std::any_of(shard.members.begin(), shard.members.end(),
                      [](const Member& member) { return member.agent.keeps_label; });
      if (!hook || !(hook->of_agent || unconfirmed)) continue;
      if (std::string problem = roleProblemOf(shard, group_.spec); !problem.empty()) return problem;
    }
    return {};
  }

  // Which shard is stuck, and why.
  [[nodiscard]] std::string stuck() const { return withCause(input_.plan.halted, waitsFor()); }

  Finding available() {
    if (input_.plan.mode == GroupMode::kHibernated) return {"False", "Hibernated", ""};
    if (input_.plan.mode == GroupMode::kStopping) return {"False", "Terminating", ""};
    // Without a StatefulSet that it can steer, the group does not know its members.
    if (const Steering& steering = view_.observed.steering;
        steering.is_fault && group_.spec.replicas == 0)
      return {"Unknown", steering.reason, steering.message};
    if (const auto below = belowMinimum(); !below.empty())
      return {"False", wasFormed(group_) ? "QuorumLost" : "Forming",
              explained("too few available members", below)};
    if (const auto idle = notServing(); !idle.empty())
      return {"False", wasFormed(group_) ? std::string(kNotServing) : "Forming",
              shardsHave(idle, "no available member")};
    if (const auto shards = leaderless(false); !shards.empty())
      return {"False", wasFormed(group_) ? std::string(kNoLeader) : "Forming",
              explained("no leader", shards)};
    if (!outage().empty()) return {"False", std::string(kWritesFail), outage()};
    return {"True", "QuorumHeld", ""};
  }

  [[nodiscard]] std::string rollback() const {
    return fmt::format(
        "the rollout of {} failed, and the pods return to {}; change the spec to try again",
        view_.rolled_back_from.view(), view_.targets.update.view());
  }

  Finding progressing() {
    // This is reported in every mode, because the next reconcile learns of the rollback from this
    // condition.
    if (!view_.rolled_back_from.empty()) return {"False", std::string(kRolledBack), rollback()};
    if (input_.plan.mode == GroupMode::kPaused) return {"False", "Paused", ""};
    if (!input_.plan.halted.empty())
      return {"False", "ProgressDeadlineExceeded", withCause(input_.plan.halted, shardRemoval())};
    if (input_.shard_removal.blocked) return {"False", "ShardRemovalBlocked", shardRemoval()};
    if (view_.observed.unreleased_shards > 0 && input_.plan.mode == GroupMode::kRunning)
      return {"True", "RemovingShard", shardRemoval()};
    // Replacing a volume also creates a pod, but "Replacing" is the more informative reason.
    const bool replaces = std::any_of(shards_.begin(), shards_.end(), [](const ShardStatus& shard) {
      return isReplacement(shard.in_flight);
    });
    if (replaces) return {"True", "Replacing", waitsFor()};
    ShardWork work = ShardWork::kNone;
    bool acts = false;
    std::string blocked;
    for (std::size_t i = 0; i < input_.plan.shards.size(); ++i) {
      const ShardPlan& plan = input_.plan.shards[i];
      const bool refused = input_.recreation_refused.contains(i);
      if (work == ShardWork::kNone) work = plan.work;
      acts = acts || (!plan.actions.empty() && !refused);
      if (blocked.empty() && (refused || plan.recreation_blocked))
        blocked = fmt::format("shard {}: {}", view_.shards[i].index,
                              refused ? input_.errors[i] : plan.waits_for);
    }
    if (work == ShardWork::kNone) return {"False", "Idle", waitsFor()};
    // If nothing happens although all shards are available, the remaining work is blocked.
    const bool moves =
        acts || std::any_of(view_.shards.begin(), view_.shards.end(),
                            [](const ShardView& shard) { return !shard.available(); });
    if (!moves && !blocked.empty()) return {"False", "RecreationBlocked", std::move(blocked)};
    if (!moves) return {"False", "WaitingForBudget", waitsFor()};
    constexpr std::array<const char*, 6> kReasons = {"Idle",      "Healing",    "ScalingOut",
                                                     "ScalingIn", "RollingOut", "Expanding"};
    return {"True", kReasons.at(static_cast<std::size_t>(work)), waitsFor()};
  }

  // The spec will not be reached unless a user acts. Flux and Helm stop waiting on this condition.
  // Source: sigs.k8s.io/cli-utils 0.37, pkg/kstatus.
  Finding stalled() {
    if (input_.plan.mode != GroupMode::kRunning) return {"False", "NotStalled", ""};
    if (input_.template_check.state == TemplateCheck::State::kRejected)
      return {"True", "TemplateInvalid", input_.template_check.message};
    if (!view_.rolled_back_from.empty()) return {"True", std::string(kRolledBack), rollback()};
    if (!input_.plan.halted.empty()) return {"True", "ProgressDeadlineExceeded", stuck()};
    return {"False", "NotStalled", ""};
  }

  Finding degraded() {
    Degradation found = judgeDegradation(view_);
    if (!found.now && !input_.statefulset_conflict.empty())
      return {"True", "StatefulSetConflict", input_.statefulset_conflict};
    found.message = withCause(found.message, input_.statefulset_conflict);
    if (!found.now && !input_.headless_conflict.empty())
      return {"True", "NameConflict",
              input_.headless_conflict + ": members may not find each other by name"};
    if (found.reason == kMemberBehind)
      found.message = withCause(withCause(found.message, waitsFor()), waitOfDrains(view_));
    return {found.now ? "True" : "False", std::move(found.reason), std::move(found.message)};
  }

  Finding spread() {
    SpreadFinding finding = judgeSpread(view_.shards, group_.spec, view_.observed.domains,
                                        view_.observed.usable_domains);
    if (std::string leaders = findLeaderConcentration(view_.shards, group_, view_.observed.domains);
        !leaders.empty()) {
      if (finding.kind == SpreadFinding::Kind::kSatisfied ||
          finding.kind == SpreadFinding::Kind::kUnknown)
        return {"False", "LeadersConcentrated", std::move(leaders)};
      finding.message = withCause(finding.message, leaders);
    }
    switch (finding.kind) {
      case SpreadFinding::Kind::kSatisfied:
        return {"True", "Satisfied", ""};
      case SpreadFinding::Kind::kTooFew:
        return {"False", "TooFewDomains", std::move(finding.message)};
      case SpreadFinding::Kind::kSkewed:
        return {"False", "Skewed", std::move(finding.message)};
      case SpreadFinding::Kind::kUnknown:
        break;
    }
    return {"Unknown", "NoDomains", std::move(finding.message)};
  }

  Finding templateValid() {
    switch (input_.template_check.state) {
      case TemplateCheck::State::kValid:
        return {"True", "Accepted", ""};
      case TemplateCheck::State::kRejected:
        return {"False", "Rejected", input_.template_check.message};
      case TemplateCheck::State::kUnknown:
        break;
    }
    return {"Unknown", "NotTried", input_.template_check.message};
  }

  Finding budgetsSynced() {
    if (!view_.budgets.conflict.empty())
      return {"False", "Conflict",
              fmt::format("PodDisruptionBudget {} selects the same pods, so every eviction fails: "
                          "delete it, because the operator maintains one for each shard",
                          view_.budgets.conflict)};
    for (const ObservedBudget& budget : view_.budgets.shards) {
      if (!budget.name_conflict.empty()) return {"False", "Conflict", budget.name_conflict};
      if (!budget.isInForce())
        return {"False", "NotObserved",
                fmt::format("PodDisruptionBudget {} is not in force yet", budget.name)};
    }
    if (std::string late = lateChecks(view_); !late.empty())
      return {"Unknown", "ChecksLate", std::move(late)};
    if (const std::string& other = view_.observed.steering.other_budget; !other.empty())
      return {
          "True", "OtherBudget",
          fmt::format("a drain asks only PodDisruptionBudget {}, which counts a ready member as "
                      "healthy even if it has not caught up",
                      other)};
    return {"True", "Synced", ""};
  }

  const StatusInput& input_;
  const ObservedGroup& view_;
  const std::vector<ShardStatus>& shards_;
  const kubeapi::StatefulGroup& group_;
  std::vector<Condition> conditions_;
};

}  // namespace

std::vector<Condition> conditionsOf(const StatusInput& input,
                                    const std::vector<ShardStatus>& shards) {
  return Conditions(input, shards).all();
}

std::vector<Condition> conditionsOfUnreadable(const kubeapi::StatefulGroup& group, WallTime now) {
  std::vector<Condition> conditions = group.status.conditions;
  for (const auto& [type, status] :
       {std::pair("Ready", "False"), {"Degraded", "True"}, {"Stalled", "True"}}) {
    auto one = std::find_if(conditions.begin(), conditions.end(),
                            [&](const Condition& known) { return known.type == type; });
    if (one == conditions.end()) one = conditions.insert(conditions.end(), Condition{});
    if (one->status != status || !one->last_transition_time) one->last_transition_time = now;
    one->type = type;
    one->status = status;
    one->reason = kSpecInvalid;
    one->message = std::string(base::utf8Prefix(
        group.unreadable + ": the operator changes no member until you fix this", kMaxMessage));
    one->observed_generation = group.meta.generation;
  }
  return conditions;
}

}  // namespace stowage::statefulgroup
