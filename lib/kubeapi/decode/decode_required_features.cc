// Finds the fields of a pod's spec that matter only because they require a feature of the node.
// Their values are not kept, so a malformed one is no reason to refuse the pod.
// Source: component-helpers nodedeclaredfeatures/features, v0.38.0-rc.0.
#include "kubeapi/declared_features.h"
#include "kubeapi/decoders.h"

namespace stowage::kubeapi {
namespace {

using OptionalField = simdjson::simdjson_result<JsonElement>;

bool isFieldSet(const OptionalField& field) {
  return field.error() == simdjson::SUCCESS && !field.is_null();
}

std::string_view textOfField(const OptionalField& field) {
  std::string_view text;
  return field.get(text) == simdjson::SUCCESS ? text : std::string_view();
}

FeatureSet featuresOfEach(const OptionalField& list, FeatureSet (*features_of)(JsonElement)) {
  simdjson::dom::array items;
  if (list.get(items) != simdjson::SUCCESS) return 0;
  FeatureSet features = 0;
  for (const JsonElement item : items) features |= features_of(item);
  return features;
}

FeatureSet featuresOfSecurityContext(JsonElement context) {
  return (textOfField(context["seccompProfile"]["type"]) == "OCI" ? kSecurityProfileOci : 0) |
         (isFieldSet(context["cgroupOptions"]["mountMode"]) ? kCgroupOptions : 0);
}

FeatureSet featuresOfEphemeralContainer(JsonElement container) {
  JsonElement context;
  if (container["securityContext"].get(context) != simdjson::SUCCESS) return 0;
  return featuresOfSecurityContext(context);
}

FeatureSet featuresOfVolume(JsonElement volume) {
  return featuresOfEach(volume["projected"]["sources"], [](JsonElement source) {
    const std::string_view key_type = textOfField(source["podCertificate"]["keyType"]);
    return key_type.starts_with("MLDSA") ? kPodCertificateMldsa : 0;
  });
}

FeatureSet featureOfName(JsonElement name) {
  std::string_view text;
  if (name.get(text) != simdjson::SUCCESS) return 0;
  const Symbol symbol(text);
  return declaredFeatures({&symbol, 1});
}

}  // namespace

std::uint32_t featuresOfContainerField(std::string_view key, JsonElement value) {
  if (key == "securityContext") return featuresOfSecurityContext(value);
  return key == "hostCgroupNamespace" && !value.is_null() ? kCgroupNamespacesSupport : 0;
}

std::uint32_t featuresOfPodField(std::string_view key, JsonElement value) {
  if (key == "securityContext") return featuresOfSecurityContext(value);
  if (key == "ephemeralContainers")
    return featuresOfEach(JsonElement(value), featuresOfEphemeralContainer);
  if (key == "volumes") return featuresOfEach(JsonElement(value), featuresOfVolume);
  if (key == "podNetwork")
    return textOfField(JsonElement(value)) == "Isolated" ? kNetworkIsolatedPods : 0;
  if (key == "resources") return isFieldSet(value["limits"]["pids"]) ? kPerPodPidLimit : 0;
  // A snapshot has the names instead of these fields.
  return key == "stowage.dev/requiredFeatures" ? featuresOfEach(JsonElement(value), featureOfName)
                                               : 0;
}

}  // namespace stowage::kubeapi
