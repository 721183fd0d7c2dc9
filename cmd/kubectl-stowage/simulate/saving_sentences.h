// Pure functions that describe a saving, and what would make it larger.
#pragma once

#include <string>
#include <vector>

#include "cmd/kubectl-stowage/simulate/question.h"

namespace stowage::kubectl {

// Returns the action that the headline recommends, or null.
const planning::Action* headlineAction(const Answer& answer);
// States the saving, or the reason why there is none.
std::string savingHeadline(const Answer& answer);
// Explains why no node counts as a worker on GKE Autopilot.
inline constexpr const char* kAutopilotHeadline =
    "GKE Autopilot bills the requests of pods, so only lower requests reduce the bill.";
// Says what an autoscaler means for the figures, and what the actions do not cover.
std::vector<std::string> remarksOnActions(const Answer& answer);
// Says what the rebalancer would save, and why that is less than the manual plan saves. It is empty
// if no plan saves anything.
std::string rebalancerSentence(const Answer& answer);
// Says what Stowage's placement saves as pods are recreated.
std::string placementSentence(const planning::Comparison& comparison, const Answer& answer);
// Describes the first `count` obstacles, each with its remedy. It omits an obstacle if removing it
// is known to save nothing.
std::vector<std::string> obstacleSentences(const Answer& answer, std::size_t count);

}  // namespace stowage::kubectl
