// Finds misspelt and misplaced fields where they can change what a pod asks for. The decoders pass
// over them. Pure functions. Source: k8s.io/api, v0.37.3.
#pragma once

#include <string>
#include <vector>

#include "input/manifests/json_field.h"

namespace stowage::input {

// Each returns paths such as "containers[0].resources.request".
std::vector<std::string> unknownPodFields(const JsonField& pod_spec);
// Checks the spec of a built-in workload that has spec.template, but not the pod spec inside it.
std::vector<std::string> unknownControllerFields(const JsonField& spec);

}  // namespace stowage::input
