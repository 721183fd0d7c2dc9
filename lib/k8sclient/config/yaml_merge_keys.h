// Merge keys of YAML 1.1 ("<<", yaml.org/type/merge.html), which yaml-cpp leaves in place.
#pragma once

#include <yaml-cpp/yaml.h>

#include "base/status.h"

namespace stowage::k8sclient {

// Replaces each merge key below `root` with the entries that it refers to. A map's own entries take
// precedence, followed by the merged maps in order. Returns kInvalidArgument if a merged value is
// not a map, or if the document is far deeper or larger than any real kubeconfig.
base::Status resolveMergeKeys(const YAML::Node& root);

}  // namespace stowage::k8sclient
