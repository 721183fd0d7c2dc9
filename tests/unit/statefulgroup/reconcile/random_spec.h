// Generates random specs that the API server would accept, and with which every change can
// complete.
#pragma once

#include <nlohmann/json.hpp>

namespace stowage::testing {

// Call this inside a RapidCheck property. Claim templates cannot be removed from a group, so
// `with_claims` must stay the same throughout a test case.
nlohmann::json randomSpec(bool with_claims);

}  // namespace stowage::testing
