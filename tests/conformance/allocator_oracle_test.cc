// Compares lib/dra with the device allocator of kube-scheduler, which runs in a Go program (the
// oracle, tests/controlplane/oracle/devices). The oracle also generates the objects, so the
// decoders and the encoder are tested with JSON from the real Kubernetes types.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <map>
#include <nlohmann/json.hpp>
#include <sstream>

#include "conformance/apimachinery_oracle.h"
#include "conformance/scheduler/oracle_process.h"
#include "dra/allocator.h"
#include "kubeapi/decode.h"
#include "kubeapi/encode.h"
#include "testing/controlplane/kubernetes_version.h"

namespace stowage::conformance {
namespace {

// Each text must occur in at least one of the oracle's answers, which shows that the generated
// cases reach every outcome. The number is the first Kubernetes minor version to which that
// applies.
const std::map<std::string, int> kOutcomes = {{"results", 35},
                                              {"no devices", 35},
                                              {"invalid pools", 35},
                                              {"adminAccess", 35},
                                              {"/a1\"", 35},
                                              {"FromClass", 35},
                                              {"FromClaim", 35},
                                              {"matchExpressions", 35},
                                              {"class some: selector", 35},
                                              {"c0: selector", 35},
                                              {"being updated", 35},
                                              {"currently invalid", 35},
                                              {"constraint would not be", 35},
                                              {"exceeds the claim limit", 37},
                                              {"empty constraint", 35},
                                              {"unsupported count mode", 35},
                                              {"CEL expression empty", 35},
                                              {"missing device class", 35},
                                              {"could not retrieve", 35},
                                              {"consumedCapacity", 36},
                                              {"tolerations", 36},
                                              {"bindingConditions", 36},
                                              {"is negative", 37},
                                              {"representable milli", 37},
                                              {"exceeds MaxInt64", 37},
                                              {"passes MaxInt64", 37},
                                              {"passes the milli-value", 37},
                                              {"skipNodeOperations", 38},
                                              {"a.io/memory", 38}};

struct Tally {
  std::uint64_t cases = 0;
  std::uint64_t abandoned = 0;  // The oracle gave up on these cases because they took too long.
  std::int64_t most_steps = 0;
  std::map<std::string, std::uint64_t> outcomes;
};

template <typename T>
std::shared_ptr<const T> decoded(std::string_view json) {
  static kubeapi::Decoder<T> decoder;
  return decoder.object(json).value();
}

nlohmann::json answerOf(const dra::AllocateResult& result) {
  using enum dra::AllocateResult::Outcome;
  if (result.outcome == kNoDevices) return "no devices";
  if (result.outcome == kInvalidPools) return "invalid pools";
  if (result.outcome == kOutOfSteps) return "out of steps";
  if (result.outcome == kError) return result.error;
  std::string text = "[";
  kubeapi::JsonOut out(text);
  for (const auto& each : result.allocations) {
    out.separate();
    out.element([&] { encodeAllocation(each, kubeapi::OpaqueParameters::kWritten, out); });
  }
  return nlohmann::json::parse(text + "]");
}

void replay(const std::string& history, int minor, Tally& tally) {
  dra::Inventory inventory;
  auto features = kubeapi::schedulerFeatures(minor);
  features.dra_fractional_capacity_range = history.starts_with("fractions");
  inventory.setFeatures(features);
  kubeapi::NodePtr node;
  std::vector<kubeapi::ResourceClaimPtr> objects;
  std::vector<dra::ClaimToAllocate> claims;
  const auto set = [&](const auto& object) { inventory.set(object->meta.name, object); };
  std::istringstream events(history);
  for (std::string verb, json; events >> verb && std::getline(events, json, '\t');) {
    if (verb == "class") set(decoded<kubeapi::DeviceClass>(json));
    if (verb == "slice") set(decoded<kubeapi::ResourceSlice>(json));
    if (verb == "hold") inventory.hold(*decoded<kubeapi::ResourceClaim>(json)->allocation);
    if (verb == "release") inventory.release(*decoded<kubeapi::ResourceClaim>(json)->allocation);
    if (verb == "node") node = decoded<kubeapi::Node>(json);
    if (verb == "abandoned") ++tally.abandoned;
    if (verb == "claim") {
      objects.push_back(decoded<kubeapi::ResourceClaim>(json));
      claims.push_back({&objects.back()->spec, objectKey(objects.back()->meta)});
    }
    if (verb != "expect") continue;
    const auto result = dra::allocate(inventory, *node, claims);
    ASSERT_EQ(answerOf(result).dump(), nlohmann::json::parse(json).dump())
        << "after " << history.substr(0, events.tellg());
    claims.clear();
    ++tally.cases;
    tally.most_steps = std::max(tally.most_steps, result.steps);
    for (const auto& [text, since] : kOutcomes)
      if (json.find(text) != std::string::npos) ++tally.outcomes[text];
  }
}

TEST(AllocatorOracle, GivesTheSameVerdictsErrorsAndAllocations) {
  constexpr int kBatch = 50;
  const char* setting = std::getenv("STOWAGE_ALLOCATOR_CASES");
  const std::uint64_t cases = setting == nullptr ? 8000 : std::stoull(setting);
  const std::string version = oracleVersion();
  const int minor = testing::minorOf(version);
  OracleProcess oracle(buildOracle("devices"));
  Tally tally;
  for (int first = 0; tally.cases < cases && !HasFailure(); first += kBatch) {
    std::vector<std::string> questions;
    for (int i = 0; i < kBatch; ++i) questions.push_back(fmt::format("{} {}", version, first + i));
    oracle.send(questions);
    for (const std::string& each : questions) {
      SCOPED_TRACE("version and seed: " + each);
      replay(oracle.receive(), minor, tally);
    }
  }
  fmt::print("{} cases in at most {} steps; the oracle abandoned {} more\n", tally.cases,
             tally.most_steps, tally.abandoned);
  if (HasFailure()) return;
  for (const auto& [text, since] : kOutcomes) {
    fmt::print("{:8} {}\n", tally.outcomes[text], text);
    EXPECT_TRUE(tally.outcomes[text] > 0 || minor < since) << text;
  }
}

}  // namespace
}  // namespace stowage::conformance
