// What a user can do about the state of a group. docs/reference/statefulgroup-conditions.md has the
// same for every condition.
#include <fmt/format.h>

#include <string_view>

#include "cmd/kubectl-stowage/group/report.h"

namespace stowage::kubectl {

namespace {

bool says(const GroupReport& report, std::string_view type, std::string_view reason) {
  const auto* found = kubeapi::findCondition(report.conditions, type);
  return found != nullptr && found->status == "False" && found->reason == reason;
}

// The first member that is wanted and does not serve; one with a pod before one without.
const MemberReport* missing(const GroupReport& report) {
  const MemberReport* absent = nullptr;
  for (const ShardReport& shard : report.shards) {
    for (const MemberReport& member : shard.members) {
      if (member.state == "available") continue;
      if (member.age) return &member;
      if (absent == nullptr) absent = &member;
    }
  }
  return absent;
}

// Where no revision is older than the one that fails, there is nothing to go back to.
std::string fixTemplate(const GroupReport& report, std::size_t revisions) {
  if (report.revisions.size() < revisions) return "fix spec.template";
  return fmt::format("fix spec.template, or: kubectl stowage rollback {} -n {}", report.name,
                     report.ns);
}

}  // namespace

std::string adviceFor(const GroupReport& report) {
  if (!report.seen || report.deleting || report.hibernated) return {};
  const std::string group = fmt::format("{} -n {}", report.name, report.ns);
  // A template that is refused becomes no revision.
  if (says(report, "TemplateValid", "Rejected")) {
    return fixTemplate(report, 1) +
           (report.has_agent ? "; spec.agent.resources sets the resources of stowage-agent" : "");
  }
  // Only the agent or the operator knows the way out then.
  for (const kubeapi::Condition& condition : report.conditions) {
    const bool is_main = condition.type == "Ready" || condition.type == "Available";
    if (is_main && condition.status == "False" &&
        condition.message.find("kubectl ") != std::string::npos)
      return fmt::format("see the command in the condition {}", condition.type.view());
  }
  if (says(report, "Available", "WritesFail"))
    return "clients cannot write; the condition Available names the cause";
  if (says(report, "Ready", "RoleUnknown"))
    return "fix spec.agent.role, or its names; if no agent answers, check your NetworkPolicies";
  if (says(report, "Available", "NoLeader"))
    return fmt::format(
        "see why no member is elected: kubectl logs -l stowage.dev/group={} --prefix", group);
  if (says(report, "Available", "QuorumLost")) {
    const MemberReport* member = missing(report);
    return member == nullptr || !member->age
               ? "restore the missing members; the operator disrupts no other member meanwhile"
               : fmt::format(
                     "restore the missing members: kubectl describe pod {} -n {}; the operator "
                     "disrupts no other member meanwhile",
                     member->pod, report.ns);
  }
  if (says(report, "Progressing", "RolledBack"))
    return "fix spec.template; the next change of the spec is tried again";
  if (says(report, "Progressing", "ProgressDeadlineExceeded")) return fixTemplate(report, 2);
  if (says(report, "BudgetsSynced", "Conflict")) return "delete the other PodDisruptionBudget";
  if (report.paused) return "kubectl stowage resume " + group;
  return {};
}

}  // namespace stowage::kubectl
