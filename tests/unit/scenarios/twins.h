// Plays a story with a profile, and as a control with kube-scheduler's default scores. A harm is
// something that users suffer only with the profile. Pure functions.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "unit/scenarios/witness.h"

namespace stowage::scenarios {

inline constexpr std::string_view kPending = "a pod is pending";
inline constexpr std::string_view kOneNode = "all replicas are on one node";
inline constexpr std::string_view kOneZone = "all replicas are in one zone";

struct Harm {
  std::string_view kind;
  std::size_t workload = 0;
  const Exception* exception = nullptr;  // It is null for a fault.
  friend bool operator==(const Harm&, const Harm&) = default;
};

struct TwinResult {
  std::vector<Harm> harms;  // Each is listed once, however long it lasts.
  double cost = 0;          // The mean cost of the nodes in use after the steps.
};

TwinResult playTwins(const Scenario& story, const scheduling::Profile& profile);
// Drops the steps and workloads that the harm does not need, and describes both timelines.
std::string explainHarm(Scenario story, const scheduling::Profile& profile, const Harm& harm);

}  // namespace stowage::scenarios
