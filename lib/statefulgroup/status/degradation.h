// Condition Degraded: whether members are unavailable for longer than it takes to bring them back.
// It follows from the observed group, the clock and the last status, which remembers since when
// members are unavailable. Pure.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "statefulgroup/plan/group_plan.h"

namespace stowage::statefulgroup {

// The reason when claims of members are being deleted: their data is deleted with their pods.
inline constexpr std::string_view kClaimTerminating = "ClaimTerminating";

// The reasons when a ready member stays out of sync, and when its agent reports a problem.
inline constexpr std::string_view kMemberBehind = "MemberBehind";
inline constexpr std::string_view kMemberProblem = "MemberProblem";

struct Degradation {
  bool now = false;
  std::string reason;
  std::string message;
  // When to reconcile again although nothing has happened.
  std::optional<base::Duration> requeue_after;
};

// A group is degraded at once if a node or volume is lost, or a claim is being deleted. Otherwise a
// desired member must be unavailable for its grace period. That is progressDeadlineSeconds if the
// operator deletes or creates the pod, and at most a minute if the member failed by itself. The
// condition lasts until these members are available again. Members that stay behind or report a
// problem also degrade the group (member_health.h).
Degradation judgeDegradation(const ObservedGroup& view);

}  // namespace stowage::statefulgroup
