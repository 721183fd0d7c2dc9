// Checks whether an in-place change gives the same pod as a creation would after admission.
// Webhooks and policies usually act only on new pods, for example to add a proxy or to point images
// at a mirror. These are pure functions of dry run responses.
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

// Returns a JSON pointer to the first field in which a new pod of `to` would differ from the
// patched pod, such as "/spec/containers/1/name", or an empty string.
std::string admissionDifference(const PodInputs& from, const Revision& to,
                                const AdmittedPods& pods);

// The names of the containers and init containers of a pod, sorted.
std::vector<std::string> containerNames(std::string_view pod);

}  // namespace stowage::statefulgroup
