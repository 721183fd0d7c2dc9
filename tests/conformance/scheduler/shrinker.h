// Reduces a failing test case to a minimal example. It removes pods, nodes, terms and labels as
// long as Stowage and kube-scheduler still differ in the same way. The remaining objects are still
// valid for an API server.
#pragma once

#include <functional>
#include <nlohmann/json.hpp>

namespace stowage::conformance {

// `differs` returns whether a candidate still shows the difference.
nlohmann::json shrink(nlohmann::json question,
                      const std::function<bool(const nlohmann::json&)>& differs);

}  // namespace stowage::conformance
