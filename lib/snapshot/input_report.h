// InputReport: where the objects of a snapshot come from, and what they lack. Every answer shows
// it. Value types.
#pragma once

#include <cstdint>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/symbols.h"

namespace stowage::snapshot {

struct MissingInput {
  // Says how the missing input affects savings and plans. Simulating manifests with `-f`, and the
  // `explain` command, treat every effect as kNote.
  enum class Effect : std::uint8_t {
    kNote,
    kKeepsNodes,  // `nodes` may hold more than was read: they stay as they are, and take no pods
    kNoAnswer,
  };
  std::string message;  // one line, which may hold text of the input
  Effect effect = Effect::kNote;
  std::vector<base::Symbol> nodes = {};
  std::string command = {};       // The command that saves the missing objects, if there is one.
  bool only_for_placing = false;  // the pods and nodes themselves are complete
  // If PodGroups are missing, this names their resource as "plural.group".
  std::string resource = {};
  // Whole namespaces are missing, so the workloads that were read are complete.
  bool only_other_namespaces = false;
};

// What the input says about the side effects of full nodes, beyond the fields that are decoded.
struct FullNodeSigns {
  using DaemonSetName = std::pair<std::string, std::string>;  // with its namespace first
  std::set<DaemonSetName> surging_daemon_sets;  // they start a new pod beside the old one
  std::set<std::string> throttling_nodes;       // their kubelets have refused image pulls
};

// What saved files show about the control plane. `check` asks a live API server instead.
struct ControlPlaneSigns {
  int newest_kubelet_minor = 0;  // It is 36 for Kubernetes 1.36. The API server is no older.
  std::vector<std::string> webhook_configurations;  // These are JSON texts.
};

struct InputReport {
  std::string source;  // "context prod", "cluster.json"
  std::vector<MissingInput> missing;
  // Resources of resource.k8s.io, as plurals, of which the cluster may have more than was read.
  std::set<std::string> unread = {};
  FullNodeSigns full_node_signs = {};
  ControlPlaneSigns control_plane_signs = {};
};

}  // namespace stowage::snapshot
