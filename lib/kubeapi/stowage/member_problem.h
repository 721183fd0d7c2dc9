// Problems that an agent reports in the message of a successful `post-restart`. The member stays in
// sync, so the rollout that fixes the problem can proceed.
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace stowage::kubeapi::hooks {

struct MemberProblem {
  std::string text;
  bool outage = false;  // Clients cannot write to the shard.
};

// Reads "problem: TEXT" or "outage: TEXT". Any other message reports no problem.
inline std::optional<MemberProblem> problemIn(std::string_view message) {
  constexpr std::string_view kProblem = "problem: ";
  constexpr std::string_view kOutage = "outage: ";
  const bool outage = message.starts_with(kOutage);
  if (!outage && !message.starts_with(kProblem)) return std::nullopt;
  return MemberProblem{std::string(message.substr((outage ? kOutage : kProblem).size())), outage};
}

}  // namespace stowage::kubeapi::hooks
