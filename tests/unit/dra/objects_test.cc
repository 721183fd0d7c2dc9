// Tests the decoders and encoders of resource.k8s.io/v1 with the seed corpus of their fuzz target.
#include <gtest/gtest.h>

#include <fstream>
#include <nlohmann/json.hpp>

#include "kubeapi/decode.h"
#include "kubeapi/encode.h"
#include "testing/paths/checkout.h"

namespace stowage::kubeapi {
namespace {

using nlohmann::json;

json seed(const std::string& name) {
  return json::parse(
      std::ifstream(testing::sourcePath("tests/fuzz/corpus/decode_devices/" + name)));
}

template <typename T>
T decoded(const json& object) {
  return *Decoder<T>().object(object.dump()).value();
}

template <typename T>
json inSnapshot(const json& object) {
  std::string text;
  JsonOut out(text);
  out.element([&] { encode(decoded<T>(object), out); });
  return json::parse(text);
}

TEST(DeviceObjects, DecodesAClaimWhoseParametersAreUnusualButValidJson) {
  const std::string deep = std::string(70, '[') + std::string(70, ']');
  for (const std::string& value :
       {std::string("18446744073709551616"), deep, std::string(R"("\ud800")")}) {
    const std::string raw = R"({"a": )" + value + "}";
    const std::string config =
        R"("config": [{"opaque": {"driver": "d", "parameters": )" + raw + "}}]";
    const auto event = Decoder<ResourceClaim>().event(
        R"({"type": "ADDED", "object": {"metadata": {"name": "c", "managedFields": [)" + raw +
        R"(]}, "spec": {"devices": {)" + config + R"(}}, "status": {"devices": [{"data": )" + raw +
        R"(}], "allocation": {"devices": {"results": [{"device": "gpu-0"}], )" + config + "}}}}}");
    ASSERT_NE(event.value().object, nullptr) << event->object_error.message();
    EXPECT_EQ(event->object->spec.config.at(0).parameters, raw);
    EXPECT_EQ(event->object->allocation->devices.at(0).id.device.view(), "gpu-0");
  }
}

TEST(DeviceObjects, SlicesAndRulesKeepEveryField) {
  for (const char* name : {"slice", "counters"})
    EXPECT_EQ(inSnapshot<ResourceSlice>(seed(name)), seed(name));
  for (const char* name : {"rule", "rule_for_all"})
    EXPECT_EQ(inSnapshot<DeviceTaintRule>(seed(name)), seed(name));
}

TEST(DeviceObjects, SnapshotsKeepTheFieldsAddedInKubernetes138) {
  json slice = seed("slice");
  slice["spec"]["skipNodeOperations"] = {"*"};
  slice["spec"]["devices"][0]["attributes"] = json::parse(R"({"a": {"ints": [0, -1]},
      "b": {"bools": [false, true]}, "c": {"strings": ["", "x"]}, "d": {"versions": ["1.0.0"]}})");
  EXPECT_EQ(inSnapshot<ResourceSlice>(slice), slice);
  json device_class = inSnapshot<DeviceClass>(seed("device_class"));
  device_class["spec"]["extendedResourceRequest"]["capacity"]["requests"]["memory"] = "1Gi";
  EXPECT_EQ(inSnapshot<DeviceClass>(device_class), device_class);
}

TEST(DeviceObjects, SnapshotsLoseOnlyOpaqueParameters) {
  const auto hide = [](json& parent) { parent["config"][0]["opaque"].erase("parameters"); };
  json device_class = seed("device_class");
  hide(device_class["spec"]);
  EXPECT_EQ(inSnapshot<DeviceClass>(seed("device_class")), device_class);
  json claim = seed("claim");
  hide(claim["spec"]["devices"]);
  hide(claim["status"]["allocation"]["devices"]);
  EXPECT_EQ(inSnapshot<ResourceClaim>(seed("claim")), claim);
}

TEST(DeviceObjects, AnEncodedAllocationIncludesItsOpaqueParameters) {
  const auto claim = decoded<ResourceClaim>(seed("claim"));
  std::string text;
  JsonOut out(text);
  out.element([&] { encodeAllocation(*claim.allocation, OpaqueParameters::kWritten, out); });
  EXPECT_EQ(json::parse(text), seed("claim")["status"]["allocation"]);
  EXPECT_TRUE(decoded<ResourceClaimTemplate>(seed("template")).spec == claim.spec);
}

TEST(DeviceObjects, SnapshotsRecordThatAnAlphaFieldWasSet) {
  for (const char* path : {"/spec/devices/0/consumesCounters/0/counters/cores/valueFrom",
                           "/spec/devices/0/nodeAllocatableResources",
                           "/spec/devices/0/consumesCounters/0/compatibilityGroups"}) {
    const json::json_pointer field(path);
    json slice = seed("slice");
    slice[field] = {"x"};
    EXPECT_EQ(
        decoded<ResourceSlice>(inSnapshot<ResourceSlice>(slice)).devices.at(0).alpha_field.str(),
        field.back());
  }
  json claim = seed("claim");
  claim["spec"]["devices"]["requests"][0]["exactly"]["derivedAttributes"] = {"x"};
  const auto back = decoded<ResourceClaim>(inSnapshot<ResourceClaim>(claim));
  EXPECT_TRUE(back.spec.requests.at(0).alternatives.at(0).has_derived_attributes);
}

}  // namespace
}  // namespace stowage::kubeapi
