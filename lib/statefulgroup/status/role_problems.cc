#include "statefulgroup/status/role_problems.h"

#include <fmt/format.h>

#include <utility>

#include "statefulgroup/plan/roles.h"

namespace stowage::statefulgroup {

std::string roleProblemOf(const ShardView& shard, const kubeapi::group::Spec& spec) {
  if (spec.role_probe.source != kubeapi::group::RoleSource::kHttp || !shard.wanted ||
      leaderOf(shard, spec) != nullptr)
    return {};
  // A command for the administrator matters more than the messages of members that wait for it.
  for (const Member& member : shard.members) {
    if (const std::string error = roleErrorOf(member); error.find("kubectl ") != std::string::npos)
      return fmt::format("role of {}: {}", member.pod->meta.name.view(), error);
  }
  std::string unreachable;
  for (const Member& member : shard.members) {
    if (!member.available() && member.phase != MemberPhase::kStarting &&
        roleErrorOf(member).empty())
      continue;
    const ObservedRole& role = member.agent.role;
    const std::string_view pod = member.pod->meta.name.view();
    if (!role.error.empty()) {
      std::string problem = fmt::format("role of {}: {}", pod, role.error);
      if (!role.unreachable) return problem;
      if (unreachable.empty() && member.available()) unreachable = std::move(problem);
    }
    if (!role.role.empty() && !spec.roles.empty() && !isKnownRole(spec, role.role))
      return fmt::format("{} reports the role {}, which is not in spec.roles", pod,
                         role.role.view());
  }
  return unreachable;
}

std::string roleConflictOf(const ShardView& shard, const kubeapi::group::Spec& spec) {
  if (spec.role_probe.source != kubeapi::group::RoleSource::kHttp) return {};
  for (const Member& member : shard.members) {
    if (member.available() && member.agent.deposed)
      return fmt::format("{} still reports the role {}, which it has lost",
                         member.pod->meta.name.view(), member.agent.role.role.view());
  }
  return {};
}

}  // namespace stowage::statefulgroup
