// Expands the short forms that scenarios use (cases/README.md) into complete manifests.
#pragma once

#include <nlohmann/json.hpp>
#include <string>

namespace stowage::testing {

using Json = nlohmann::json;

// kube-scheduler and Stowage both use this schedulerName, each on its own API server.
constexpr const char* kScenarioScheduler = "stowage-scheduler";

Json nodeOf(const std::string& name, const Json& brief);
Json podOf(const std::string& ns, const std::string& name, const Json& brief);
// Returns the status that a kubelet would write for the pod, or null if the scenario asks for none.
Json podStatusOf(const Json& brief);
Json classOf(const std::string& name, const Json& brief);
Json volumeOf(const std::string& ns, const std::string& name, const Json& brief);
Json claimOf(const std::string& ns, const std::string& name, const Json& brief);

}  // namespace stowage::testing
