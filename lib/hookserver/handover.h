// What an agent tells the preStop hook of its own pod, without a token: GET /v1/handover
// (docs/reference/agent.md). Pure.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace stowage::hookserver {

inline constexpr std::string_view kHandoverPath = "/v1/handover";

struct Handover {
  std::optional<std::string> role;  // absent: the operator has not asked this agent yet
  enum class Switchover : std::uint8_t {
    kNone,
    kAsked,    // the operator has called it in the last seconds
    kRunning,  // the agent still works on it
  } switchover = Switchover::kNone;
};

std::string encodeHandover(const Handover& handover);
// nullopt: the body is something else, as from an agent that does not know the path.
std::optional<Handover> decodeHandover(std::string_view body);

}  // namespace stowage::hookserver
