// Cause: why the room or the node that a pod needs is missing, where the filters' reasons alone
// would lead to the wrong advice. A plain value. The functions try changes on the cluster, which is
// the same afterwards.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "explain/remedies/remedies.h"
#include "simulation/virtual_cluster.h"

namespace stowage::explain {

// Remedies against the cause. The search for proposals adds what else the node needs.
struct Attempt {
  const NodeFacts* target = nullptr;
  Remedies remedies;
};

struct Cause {
  std::string sentence;  // the answer; empty: the filters' reasons are the answer
  std::vector<std::string> notes;
  std::vector<Attempt> attempts;
  // Deleting one of these does not help: its controller creates it again.
  std::vector<kubeapi::PodPtr> old_pods;
  // A node that offers none of these is no example for a new node.
  std::vector<Symbol> missing_devices;
  std::string why_no_new_node;  // empty if a new node may help
};

// A pod that no node takes, also not by preemption.
struct StuckPod {
  simulation::VirtualCluster& cluster;
  const ClusterFacts& facts;
  const kubeapi::PodPtr& pod;
  const scheduling::PodInspection& found;
  const std::string& sentence;  // of the filters' reasons
  bool only_sentence = false;   // the attempts may be left out
};

// The first of those below that applies; else an empty one.
Cause causeOf(const StuckPod& stuck);

std::optional<Cause> lostVolume(const StuckPod& stuck);
std::optional<Cause> nodesNotStarted(const StuckPod& stuck);
std::optional<Cause> silentDevicePlugin(const StuckPod& stuck);
std::optional<Cause> stuckRollout(const StuckPod& stuck);
std::optional<Cause> fullNodeOfDaemon(const StuckPod& stuck);
std::optional<Cause> fullNodeOfFollowedPod(const StuckPod& stuck);

}  // namespace stowage::explain
