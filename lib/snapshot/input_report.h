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
  // For savings and plans. To `-f` and `explain`, all of them are notes.
  enum class Effect : std::uint8_t {
    kNote,
    kKeepsNodes,  // `nodes` may hold more than was read: they stay as they are, and take no pods
    kNoAnswer,
  };
  std::string message;  // one line, which may hold text of the input
  Effect effect = Effect::kNote;
  std::vector<base::Symbol> nodes = {};
  std::string command = {};       // that saves what is missing; empty: none does
  bool only_for_placing = false;  // the pods and nodes themselves are complete
  std::string resource = {};      // of PodGroups, as "plural.group", if these are missing
};

// What the input says about the side effects of full nodes, beyond the fields that are decoded.
struct FullNodeSigns {
  using DaemonSetName = std::pair<std::string, std::string>;  // with its namespace first
  std::set<DaemonSetName> surging_daemon_sets;  // they start a new pod beside the old one
  std::set<std::string> throttling_nodes;       // their kubelets have refused image pulls
};

struct InputReport {
  std::string source;  // "context prod", "cluster.json"
  std::vector<MissingInput> missing;
  // Resources of resource.k8s.io, as plurals, of which the cluster may have more than was read.
  std::set<std::string> unread = {};
  FullNodeSigns full_node_signs = {};
};

}  // namespace stowage::snapshot
