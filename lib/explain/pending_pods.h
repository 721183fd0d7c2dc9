// Lists the pods that wait for a node or for their start, each with a reason of one line. The
// function is pure.
#pragma once

#include <string>
#include <vector>

#include "explain/explain.h"

namespace stowage::explain {

struct PendingPod {
  Symbol ns;
  Symbol name;
  Outcome outcome = Outcome::kFitsNowhere;
  Symbol node;         // The node to which the pod is bound, or on which it would fit.
  std::string reason;  // For example "it asks for 20 cpu, and the largest node has 16".
};

struct PendingPods {
  std::string ns;                // It is empty if all namespaces were searched.
  std::vector<PendingPod> pods;  // They are sorted by namespace and name.
  InputSummary input;
};

// Evaluates each pod as if no other pod were pending.
PendingPods listPendingPods(const snapshot::Snapshot& snapshot, const std::string& ns,
                            const SnapshotOptions& options);

}  // namespace stowage::explain
