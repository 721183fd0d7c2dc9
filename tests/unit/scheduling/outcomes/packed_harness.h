// Disables the spreading of replicas, so that a replica goes to another node only because the
// scheduler avoids a node where pods have failed.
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
