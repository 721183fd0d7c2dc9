// NodeAffinityArgs: the node affinity that a profile adds to all of its pods. Value type.
// Validation: kube-scheduler apis/config/validation/validation_pluginargs.go, component-helpers
// scheduling/corev1/nodeaffinity and apimachinery labels.NewRequirement, v1.36.3.
#pragma once

#include <optional>
#include <vector>

#include "config/object_reader.h"
#include "config/yaml_writer.h"
#include "kubeapi/pod.h"
#include "kubeapi/selectors.h"

namespace stowage::scheduling {

// Holds the field `addedAffinity`. If both members are empty, no affinity is added.
struct NodeAffinityArgs {
  std::optional<kubeapi::NodeSelector> required;
  std::vector<kubeapi::PreferredNodeTerm> preferred;

  void read(config::ObjectReader& reader);
  void write(config::YamlWriter& out) const;
};

}  // namespace stowage::scheduling
