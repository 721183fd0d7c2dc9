// PodReference: what a user types for a pod: web-0, shop/web-0, deploy/web; and the pod that it
// selects. Plain values; pure functions.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/status.h"
#include "kubeapi/pod.h"

namespace stowage::explain {

struct PodReference {
  std::string ns;    // empty: the text names none
  std::string type;  // as it was typed: "deploy"; empty: none was
  std::string kind = "Pod";
  std::string name;
};

// [NAMESPACE/][TYPE/]NAME. The error says what to type instead.
base::Result<PodReference> parsePodReference(std::string_view text);

struct SelectedPod {
  kubeapi::PodPtr pod;
  std::string why;  // a sentence on which pod of the workload it is; empty: the pod was named
};

// Of a workload: the pod that has waited longest, else one that runs. `ns` counts if the reference
// names no namespace. Empty: the only namespace that has such a pod, else "default".
base::Result<SelectedPod> selectPod(const std::vector<kubeapi::PodPtr>& pods,
                                    const PodReference& reference, const std::string& ns);

// The pod waits for a node, or for its node to start it.
bool isPending(const kubeapi::Pod& pod);

}  // namespace stowage::explain
