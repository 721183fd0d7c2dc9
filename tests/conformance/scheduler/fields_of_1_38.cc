#include "conformance/scheduler/fields_of_1_38.h"

#include <algorithm>

#include "conformance/scheduler/vocabulary.h"

namespace stowage::conformance {
namespace {

using nlohmann::json;

void declareNewFeatures(Dice& dice, json& node) {
  json& features = node["status"]["declaredFeatures"];
  if (features.is_null()) features = json::array();
  for (const char* name : {"CgroupNamespacesSupport", "CgroupOptions", "NetworkIsolatedPods",
                           "PerPodPIDLimit", "PodCertificateMLDSA", "SecurityProfileOCI"}) {
    if (dice.chance(60)) features.push_back(name);
  }
  // kube-scheduler relies on this order, which the API server enforces.
  std::sort(features.begin(), features.end());
}

void requireNewFeatures(Dice& dice, json& spec) {
  const bool init = spec.contains("initContainers") && dice.chance(50);
  json& container = spec[init ? "initContainers" : "containers"].back();
  if (dice.chance(20)) container["hostCgroupNamespace"] = dice.chance(50);
  if (dice.chance(20)) container["securityContext"]["cgroupOptions"]["mountMode"] = "ReadOnly";
  if (dice.chance(20)) spec["podNetwork"] = dice.pick(Names{"Default", "Isolated"});
  if (dice.chance(20)) spec["resources"]["limits"]["pids"] = "2048";
  if (dice.chance(30)) {
    json& owner = dice.chance(50) ? spec : container;
    owner["securityContext"]["seccompProfile"]["type"] = dice.pick(Names{"OCI", "RuntimeDefault"});
  }
  if (dice.chance(30)) {
    json volume = {{"name", "certificate"}};
    volume["projected"]["sources"][0]["podCertificate"]["keyType"] =
        dice.pick(Names{"MLDSA65", "ED25519"});
    spec["volumes"].push_back(volume);
  }
}

json reportedAmounts(Dice& dice) {
  json amounts = {{"cpu", dice.pick(Names{"100m", "500m", "1250m"})}};
  if (dice.chance(70)) amounts["memory"] = dice.pick(Names{"64Mi", "1Gi"});
  return amounts;
}

void addExtraResources(Dice& dice, json& pod) {
  for (const char* container : {"c1", ""}) {
    pod["status"]["extraNodeAllocatableResources"].push_back(
        {{"containerName", container}, {"requests", reportedAmounts(dice)}});
  }
}

void reportResources(Dice& dice, json& pod) {
  json& status = pod["status"];
  if (pod["spec"].contains("overhead") || pod["spec"].contains("resources")) {
    if (dice.chance(60)) status["allocatedResources"] = reportedAmounts(dice);
    if (dice.chance(60)) status["resources"]["requests"] = reportedAmounts(dice);
  }
  if (!dice.chance(5)) return;
  json removed = {{"name", "removed"}, {"allocatedResources", reportedAmounts(dice)}};
  if (dice.chance(50)) removed["resources"]["requests"] = reportedAmounts(dice);
  removed["state"][dice.chance(70) ? "running" : "terminated"] = json::object();
  status["containerStatuses"].push_back(removed);
}

}  // namespace

void addFieldsOf138(Dice& dice, json& question) {
  // Without this feature gate, the API server drops status.extraNodeAllocatableResources.
  const bool has_extras = question["featureGates"].value("DRANodeAllocatableResources", false);
  for (json& node : question["nodes"]) declareNewFeatures(dice, node);
  for (json& pod : question["pods"]) {
    if (dice.chance(10)) requireNewFeatures(dice, pod["spec"]);
  }
  for (json& pod : question["placed"]) {
    reportResources(dice, pod);
    if (has_extras && dice.chance(25)) addExtraResources(dice, pod);
  }
}

}  // namespace stowage::conformance
