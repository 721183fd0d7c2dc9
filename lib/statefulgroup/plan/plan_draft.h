// PlanDraft: the plan of one shard while the rules are applied to it, and what they share. Private
// to lib/statefulgroup/plan; belongs to one call of planShard().
#pragma once

#include <array>
#include <cstddef>
#include <string>
#include <string_view>

#include "statefulgroup/plan/rules.h"
#include "statefulgroup/plan/shard_plan.h"

namespace stowage::statefulgroup {

struct PlanDraft {
  PlanDraft(const ShardView& observed, const ShardContext& given);

  const ShardView& shard;
  const ShardContext& context;
  const kubeapi::group::Spec& spec;
  const Names names;
  ShardPlan plan;
  std::string_view rule;       // the rule that is being applied
  std::array<bool, 5> done{};  // by Job: a rule above has acted or waited

  void act(Step step, std::string reason, ShardWork work);
  // Adds an action that can accompany any other work. Unlike act(), it does not set the shard's
  // work or rule.
  void note(Step step, std::string reason);
  // Records why the shard waits. Only the first reason is kept.
  void waitFor(std::string what, Wait wait = Wait::kForItself);
  void requeueAfter(base::Duration wait);
  // Returns whether the plan so far deletes a pod or restarts containers.
  [[nodiscard]] bool disruptsPod() const;
  [[nodiscard]] bool isDone(Job job) const { return done.at(static_cast<std::size_t>(job)); }
  // Returns whether no earlier rule blocks the later ones.
  [[nodiscard]] bool isIdle() const;
  [[nodiscard]] bool allows(Needs needs) const;

  [[nodiscard]] std::string podOf(const Member& member) const { return names.pod(member.replica); }
  [[nodiscard]] base::Duration unavailableFor(const Member& member) const {
    return context.now - member.history.unavailable_since;
  }
  template <typename Condition>
  [[nodiscard]] bool any(const Condition& condition) const {
    for (const Member& member : shard.members) {
      if (condition(member)) return true;
    }
    return false;
  }
};

}  // namespace stowage::statefulgroup
