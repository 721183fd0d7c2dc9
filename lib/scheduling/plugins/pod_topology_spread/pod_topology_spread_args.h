// PodTopologySpreadArgs: topology spread constraints for pods that have none of their own. Value
// type. Validation: kube-scheduler apis/config/validation/validation_pluginargs.go, v1.36.3.
#pragma once

#include <vector>

#include "config/object_reader.h"
#include "config/profile.h"
#include "config/yaml_writer.h"
#include "kubeapi/pod.h"

namespace stowage::scheduling {

struct PodTopologySpreadArgs {
  bool system_defaults = true;  // defaultingType System: kube-scheduler's own constraints, all soft
  // Used with defaultingType List. Their selectors are derived from each pod's owner and Services.
  std::vector<kubeapi::TopologySpreadConstraint> default_constraints;

  void read(config::ObjectReader& reader);
  void write(config::YamlWriter& out) const;
  // Turns off the system defaults, so that a packing profile spreads only pods that ask for it.
  void usePackingDefaults() { system_defaults = false; }
};

// Whether the profile spreads pods that have no constraints of their own: then Services and
// controllers must be watched.
bool spreadsByDefault(const config::Profile& profile);

}  // namespace stowage::scheduling
