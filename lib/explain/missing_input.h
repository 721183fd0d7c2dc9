// What an explanation says about objects that were not read. Pure functions.
#pragma once

#include <string>
#include <vector>

#include "explain/explanation.h"
#include "snapshot/snapshot.h"

namespace stowage::explain {

InputSummary summaryOf(const snapshot::Snapshot& snapshot);

// A pod without the parts that cannot be simulated because objects are missing from the input.
struct SimulatedPod {
  kubeapi::PodPtr pod;  // It lacks the volumes that need an object of `unread`.
  // Storage objects that were not read but may exist, such as "PersistentVolumeClaim data".
  std::vector<std::string> unread;
  // Device objects that were not read. If there are any, `pod` has no ResourceClaims.
  std::vector<std::string> unread_devices = {};
};
// `from_files` says that the snapshot was read from files, which may hold only a part of the
// cluster.
SimulatedPod withoutUnreadClaims(const snapshot::Snapshot& snapshot, const kubeapi::PodPtr& pod,
                                 bool from_files);

// Sets out.input, and adds a warning wherever missing objects may make the answer wrong.
void addCaveats(const snapshot::Snapshot& snapshot, const SimulatedPod& simulated,
                Explanation& out);

}  // namespace stowage::explain
