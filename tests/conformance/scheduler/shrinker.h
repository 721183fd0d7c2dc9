// Shrinks a case by removing pods, nodes, terms and labels, as long as it shows the same kind of
// difference. The remaining objects are still valid for an API server.
#pragma once

#include <functional>
#include <nlohmann/json.hpp>

namespace stowage::conformance {

// `differs` returns whether a candidate still shows the difference.
nlohmann::json shrink(nlohmann::json question,
                      const std::function<bool(const nlohmann::json&)>& differs);

}  // namespace stowage::conformance
