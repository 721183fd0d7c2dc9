// DefaultPreemption: its arguments, and what they mean for the pods of a profile. The work is done
// in lib/scheduling/algorithm/preemption. Value types.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "config/object_reader.h"
#include "config/profile.h"
#include "config/yaml_writer.h"

namespace stowage::scheduling {

struct DefaultPreemptionArgs {
  // How many candidate nodes a search looks for. At least one of the two must be positive.
  std::int64_t min_candidate_nodes_percentage = 10;
  std::int64_t min_candidate_nodes_absolute = 100;
  // Pods of schedulers that are not profiles of this configuration are never evicted. Stowage's own
  // setting: apiVersion config.stowage.dev/v1alpha1.
  bool spare_other_schedulers = false;
  // These two are copied from the top level of the configuration. They say in which namespaces new
  // pods are routed to Stowage, including the replacements of victims that kube-scheduler had
  // placed.
  bool routes_all_namespaces = false;
  std::vector<std::string> unrouted_namespaces = {};

  void read(config::ObjectReader& reader);
  void write(config::YamlWriter& out) const;
};

struct PreemptionSettings : DefaultPreemptionArgs {
  bool enabled = false;
  // True if another PostFilter plugin runs first. Its message then precedes that of preemption.
  bool after_others = false;
};

PreemptionSettings preemptionOf(const config::Profile& profile);

}  // namespace stowage::scheduling
