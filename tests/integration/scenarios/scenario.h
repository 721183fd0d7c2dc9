// A scenario lists changes to a cluster and their expected results. Scenarios are read from
// cases/*.yaml, whose format cases/README.md describes.
#pragma once

#include <nlohmann/json.hpp>
#include <ostream>
#include <string>
#include <vector>

namespace stowage::testing {

using Json = nlohmann::json;

// A message that intentionally differs from kube-scheduler's (see docs/reference/deviations.md).
struct Deviation {
  std::string line;  // Text that must appear in deviations.md.
  std::string kube;  // kube-scheduler's message.
  std::string stowage;
  // The note of an event that kube-scheduler writes only sometimes, depending on timing. If it is
  // set, `kube` and `stowage` are not used.
  std::string kube_may_say;
};

struct Scenario {
  std::string name;   // The name is also used as the namespace, so it must be a DNS label.
  std::string shows;  // One sentence that says what the scenario shows.
  Json steps;         // An array of {"do": ..., "with": ...} objects.
  std::vector<Deviation> deviations;
};

// GoogleTest uses this to print the parameter of a failed test.
inline void PrintTo(const Scenario& scenario, std::ostream* out) { *out << scenario.name; }

// Loads the scenarios that apply to kube-scheduler 1.`minor`, in the order of their files, and
// adapts their messages to that version. Aborts if a file cannot be read.
std::vector<Scenario> loadScenarios(const std::string& folder, int minor);

}  // namespace stowage::testing
