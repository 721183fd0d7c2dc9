// What an explanation says about the devices of ResourceClaims. It counts devices, and names no
// claim but the pod's own. Pure functions.
#pragma once

#include <string>

#include "explain/explanation.h"
#include "snapshot/snapshot.h"

namespace stowage::explain {

// Returns how many more free devices the request needs.
std::int64_t shortfallOf(const scheduling::DeviceFact& request);

// Says why the allocator cannot satisfy the pod's requests on one node.
std::string deviceDetail(const scheduling::FilterFacts& found);
// Names the pod's claims whose allocated devices this node cannot reach. The text may be empty.
std::string claimsElsewhere(const snapshot::ClusterObjects& objects, const kubeapi::Pod& pod,
                            const kubeapi::Node& node);

// Returns whether each claim of `a` is shared with `b`, or equals a claim of `b` while neither is
// allocated.
bool haveEquivalentClaims(const snapshot::ClusterObjects& objects, const kubeapi::Pod& a,
                          const kubeapi::Pod& b);

// Adds notes for a pending pod: errors of its selectors, and what will happen to its claims.
void addDeviceNotes(const snapshot::Snapshot& snapshot, const kubeapi::Pod& pod, Explanation& out);

}  // namespace stowage::explain
