// What a simulated pod shows about its agent and its role. InvariantChecker uses these pure
// functions, which share no code with the operator.
#pragma once

#include <string>

#include "testing/statefulgroup/simulated_objects.h"

namespace stowage::testing {

inline std::string noteOn(const Json& pod, const char* key) {
  return pod["metadata"].value("annotations", Json::object()).value(key, "");
}

inline std::string labelledAs(const Json& pod) {
  return textAt(pod, "/metadata/labels/stowage.dev~1role");
}

inline bool saysItLeads(const Json& pod) {
  return (pod.contains(kReportedRole) ? pod[kReportedRole].value("role", "") : labelledAs(pod)) ==
         "leader";
}

inline int recordedTermOf(const Json& pod) {
  const std::string term = noteOn(pod, "stowage.dev/role-term");
  return term.empty() ? 0 : std::stoi(term);
}

inline int termOf(const Json& pod) {
  return pod.contains(kReportedRole) ? pod[kReportedRole]["term"].get<int>() : recordedTermOf(pod);
}

// The operator cannot know the role or the term of a member that no role probe has ever reached.
inline bool wasNeverProbed(const Json& pod) {
  return pod.contains(kCutOff) && noteOn(pod, "stowage.dev/role-term").empty();
}

inline bool hasHook(const Json& spec, const char* field) { return spec[field]["mode"] != "None"; }

inline bool isUnanswered(const Json& pod, const Json& spec) {
  return (hasHook(spec, "membership") && noteOn(pod, "stowage.dev/joined").empty()) ||
         (hasHook(spec, "healthGates") &&
          (noteOn(pod, "stowage.dev/caught-up").empty() || pod.contains(kHasCrashed) ||
           noteOn(pod, "stowage.dev/caught-up-run").find("fell-behind") != std::string::npos));
}

}  // namespace stowage::testing
