// Whether admission makes the same of a new pod as a change in place makes of a running one.
// Webhooks and policies usually act only when a pod is created: they add a proxy because of a
// label, or point images at a mirror. Pure functions of the API server's answers to dry runs.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "statefulgroup/render/pod_renderer.h"

namespace stowage::statefulgroup {

// One member's pod as dry runs have returned it. `next` comes before `present` and `next_again`
// after it, so that what admission writes at random or by the clock differs between the two.
struct AdmittedPods {
  std::string next;
  std::string present;  // empty: admission refuses the present revision by now
  std::string next_again;
};

// The first field in which a new pod of `to` would differ from the changed one, as a JSON pointer
// ("/spec/containers/1/name"). Empty: there is none.
std::string admissionDifference(const PodInputs& from, const Revision& to,
                                const AdmittedPods& pods);

// The names of the containers and init containers of a pod, sorted.
std::vector<std::string> containerNames(std::string_view pod);

}  // namespace stowage::statefulgroup
