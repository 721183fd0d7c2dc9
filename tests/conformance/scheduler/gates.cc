#include "conformance/scheduler/gates.h"

#include <stdexcept>
#include <string>
#include <vector>

#include "config/feature_gates.h"

namespace stowage::conformance {
namespace {

using nlohmann::json;

// Turns off each named gate, if it exists in this minor version.
void turnOff(json& gates, int minor, const std::vector<std::string>& names) {
  for (const config::FeatureGate& gate : config::knownFeatureGates()) {
    for (const std::string& name : names) {
      if (gate.name == name && gate.at(minor)) gates[name] = false;
    }
  }
}

}  // namespace

json makeGates(Dice& dice, const kubeapi::SchedulerFeatures& features) {
  json gates = json::object();
  const int minor = features.minor;
  if (dice.chance(30)) gates["TaintTolerationComparisonOperators"] = true;
  if (dice.chance(15)) gates["VolumeLimitScaling"] = !features.volume_limit_scaling;
  if (dice.chance(15)) gates["StorageCapacityScoring"] = !features.storage_capacity_scoring;
  if (dice.chance(10)) {
    turnOff(
        gates, minor,
        {"MatchLabelKeysInPodTopologySpread", "MatchLabelKeysInPodTopologySpreadSelectorMerge"});
  }
  if (dice.chance(10) && minor < 38) {  // Since 1.38 these gates are locked.
    turnOff(gates, minor,
            {"PodLevelResources", "InPlacePodLevelResourcesVerticalScaling",
             "PodLevelResourcesFixDefaulting", "PodLevelResourcesFixKubeletQOSClass"});
  }
  if (minor == 35 && dice.chance(30)) gates["NodeDeclaredFeatures"] = true;
  if (minor >= 38 && dice.chance(40)) gates["DRANodeAllocatableResources"] = true;
  return gates;
}

kubeapi::SchedulerFeatures featuresOf(const json& question,
                                      const kubeapi::SchedulerFeatures& features) {
  std::string text;
  const json given = question.value("featureGates", json::object());
  for (const auto& [name, value] : given.items()) {
    text += name + "=" + value.dump() + ",";
  }
  const auto gates = config::FeatureGates::parse(text);
  if (!gates) throw std::runtime_error(gates.error().message());
  return gates->features(features.minor);
}

}  // namespace stowage::conformance
