// FeatureGates: the value of --feature-gates, and what it means in each version of Kubernetes.
// Every gate that a supported kube-scheduler takes is taken here, so that its flags can be copied.
// Some change how pods are scheduled (kubeapi::SchedulerFeatures), some belong to what is not
// built, and the others change nothing. The program may follow an API server to another version
// while it runs: a gate that only some version knows, locks or ties to another gate is an error for
// that version alone. Value type. Source of the semantics: component-base
// featuregate/feature_gate.go, v0.37.3.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/status.h"
#include "kubeapi/scheduler_features.h"

namespace stowage::config {

enum class GateStage : std::uint8_t { kAlpha, kBeta, kGa, kDeprecated };
// As kube-scheduler's metric kubernetes_feature_enabled says it: "ALPHA", "BETA", "", "DEPRECATED".
std::string_view nameOf(GateStage stage);

struct GateSpec {
  GateStage stage = GateStage::kAlpha;
  bool on = false;
  bool locked = false;  // If true, the value of `on` cannot be overridden.
};

struct FeatureGate {
  std::string_view name;
  // In Kubernetes 1.`minor`; nullopt: this version lacks the gate.
  [[nodiscard]] std::optional<GateSpec> at(int minor) const;
  // The gates that must be on there if this one is, by name.
  [[nodiscard]] std::vector<std::string_view> dependencies(int minor) const;
  std::string_view specs[kubeapi::kNewestSchedulerMinor - kubeapi::kOldestSchedulerMinor + 1];
};
// Returns the gates sorted by name.
std::span<const FeatureGate> knownFeatureGates();

class FeatureGates {
 public:
  // "Name=true,Other=false"; the last value of a name counts. An error names what is wrong: an
  // unknown gate, or a value that no version allows.
  static base::Result<FeatureGates> parse(std::string_view text);

  // The value in that version. False for what it lacks, and for a gate whose dependencies are off.
  [[nodiscard]] bool enabled(const FeatureGate& gate, int minor) const;
  // The features of that version with these gates.
  [[nodiscard]] kubeapi::SchedulerFeatures features(int minor) const;
  // Returns the features of a kube-scheduler 1.`binary_minor` that emulates 1.`minor`. It has the
  // gates of the emulated version, and its own behaviour where no gate guards a change.
  [[nodiscard]] kubeapi::SchedulerFeatures features(int minor, int binary_minor) const;
  // Returns a sentence for each value that is ignored in that version: the gate is unknown there,
  // is locked, has a disabled dependency, or guards a feature that Stowage does not implement.
  [[nodiscard]] std::vector<std::string> ignored(int minor) const;
  // An error if kube-scheduler of that version does not start with these gates. Without a version:
  // if one of the gates that are on depends on another that is off in every version.
  [[nodiscard]] base::Status check(std::optional<int> minor) const;

 private:
  // The value that was asked for, by name or by default.
  [[nodiscard]] bool asked(const FeatureGate& gate, int minor) const;
  // "A is enabled, but depends on features that are disabled: [B]"; empty: it is not so.
  [[nodiscard]] std::string brokenDependency(const FeatureGate& gate, int minor) const;
  [[nodiscard]] std::vector<std::string> brokenDependencies(int minor) const;
  [[nodiscard]] base::Status checkAnyVersion() const;

  std::map<std::string, bool, std::less<>> values_;  // as typed
};

// The `binary_minor` that FeatureGates::features() was given.
int binaryMinorOf(const kubeapi::SchedulerFeatures& features);

}  // namespace stowage::config
