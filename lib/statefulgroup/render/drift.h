// Pure functions that detect and repair differences between rendered and live objects. Live objects
// are untrusted input.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "kubeapi/owned_service.h"
#include "kubeapi/policy.h"

namespace stowage::statefulgroup {

// Returns whether `live` has every value of `rendered`, and false if either is not JSON. `live` may
// have additional fields, owners and finalizers. Other lists must match item by item. Selectors
// must be equal, because an additional label selects fewer pods. Quantities are compared by value,
// and null equals an absent field.
bool contains(std::string_view live, std::string_view rendered);

// The overloads for decoded objects ignore the fields that are not decoded (annotations,
// blockOwnerDeletion).
bool contains(const kubeapi::OwnedService& live, std::string_view rendered);
bool contains(const kubeapi::PodDisruptionBudget& live, std::string_view rendered);

// Returns the smallest merge patch after which `live` contains `rendered`, or nullopt if none is
// needed or `live` is not an object. Server-side apply would not work: it keeps the Service ports
// that came from the creation or from other clients, and then rejects two ports with the same name.
std::optional<std::string> healingPatch(std::string_view live, std::string_view rendered);

}  // namespace stowage::statefulgroup
