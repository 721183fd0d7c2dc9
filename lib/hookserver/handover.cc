#include "hookserver/handover.h"

#include <algorithm>
#include <array>

#include "k8sclient/config/bounded_json.h"

namespace stowage::hookserver {

namespace {

constexpr std::array<const char*, 3> kSwitchoverStates = {"None", "Asked", "Running"};

}  // namespace

std::string encodeHandover(const Handover& handover) {
  nlohmann::json body = {
      {"switchover", kSwitchoverStates.at(static_cast<std::size_t>(handover.switchover))}};
  if (handover.role) body["role"] = *handover.role;
  return body.dump(-1, ' ', false, nlohmann::json::error_handler_t::replace);
}

std::optional<Handover> decodeHandover(std::string_view body) {
  const nlohmann::json object = k8sclient::parseBoundedJson(body);
  const auto state = object.find("switchover");
  if (state == object.end()) return std::nullopt;
  const auto* known = std::find_if(kSwitchoverStates.begin(), kSwitchoverStates.end(),
                                   [&](const char* name) { return *state == name; });
  if (known == kSwitchoverStates.end()) return std::nullopt;
  Handover handover;
  handover.switchover = static_cast<Handover::Switchover>(known - kSwitchoverStates.begin());
  if (const auto role = object.find("role"); role != object.end() && role->is_string())
    handover.role = role->get<std::string>();
  return handover;
}

}  // namespace stowage::hookserver
