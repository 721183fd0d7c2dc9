// Parses what a user types for a pod, such as web-0, shop/web-0 or deploy/web, and finds that pod.
// The functions are pure.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/status.h"
#include "kubeapi/pod.h"

namespace stowage::explain {

struct PodReference {
  std::string ns;    // It is empty if the user gave no namespace.
  std::string type;  // The type as the user wrote it, such as "deploy". It may be empty.
  std::string kind = "Pod";
  std::string name;
};

// Parses [NAMESPACE/][TYPE/]NAME. The error says what to type instead.
base::Result<PodReference> parsePodReference(std::string_view text);

struct SelectedPod {
  kubeapi::PodPtr pod;
  std::string why;  // If the user named a workload, this says which pod was chosen.
};

// For a workload, selects the pod that has waited longest, or else a running one. `ns` applies if
// the reference has no namespace. If both are empty, the namespace is the only one that has a
// matching pod, or else "default".
base::Result<SelectedPod> selectPod(const std::vector<kubeapi::PodPtr>& pods,
                                    const PodReference& reference, const std::string& ns);

// Returns whether the pod waits for a node, or for its node to start it.
bool isPending(const kubeapi::Pod& pod);

}  // namespace stowage::explain
