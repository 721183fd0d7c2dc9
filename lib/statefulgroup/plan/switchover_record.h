// SwitchoverRecord: a member was asked to give its role away. The operator writes it on the pod
// before it asks, so that the next operator repeats the same request, and knows that a member which
// has stepped down still has no successor. Value type; pure functions.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "base/symbols.h"

namespace stowage::statefulgroup {

struct SwitchoverRecord {
  std::string id;  // operationId of the request
  base::Symbol role;
  std::int64_t term = 0;  // the term in which the member led, or 0 if unknown
  base::WallTime start{};
  bool done = false;  // another member has reported the role
  // Set if a user asked for it: the pod that should take over, or empty for any member.
  std::optional<std::string> requested = {};
};

// The value of kSwitchoverAnnotation.
std::string encodeSwitchover(const SwitchoverRecord& record);
// Returns nullopt if the annotation is invalid, which is possible because users can edit it.
std::optional<SwitchoverRecord> decodeSwitchover(std::string_view annotation);

}  // namespace stowage::statefulgroup
