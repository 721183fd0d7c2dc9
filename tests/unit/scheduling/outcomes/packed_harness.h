// Replicas share a node here, so that only the memory of bad nodes sends one elsewhere.
#pragma once

#include "scheduling/plugins/packing/packing_args.h"
#include "testing/scheduling/scheduler_harness.h"

namespace stowage::testing {

inline HarnessOptions withReplicasTogether() {
  HarnessOptions options;
  options.profile.args.edit<scheduling::PackingArgs>().spread_replicas = false;
  return options;
}

}  // namespace stowage::testing
