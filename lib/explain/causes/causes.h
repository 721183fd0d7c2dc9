// Recognises special causes of a pending pod, for which the filters' reasons alone would lead to
// the wrong advice. The functions try changes on the simulated cluster, and undo them.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "explain/remedies/remedies.h"
#include "simulation/virtual_cluster.h"

namespace stowage::explain {

// Remedies for the cause on one node. The search for proposals adds any others that are needed.
struct Attempt {
  const NodeFacts* target = nullptr;
  Remedies remedies;
};

struct Cause {
  std::string sentence;  // Unless it is empty, it replaces the explanation's first sentence.
  std::vector<std::string> notes;
  std::vector<Attempt> attempts;
  // Deleting one of these pods does not help, because its controller would recreate it.
  std::vector<kubeapi::PodPtr> old_pods;
  // A node that lacks one of these resources must not serve as the model for a new node.
  std::vector<Symbol> missing_devices;
  std::string why_no_new_node;  // It is empty if a new node may help.
};

// A pod that fits on no node, even with preemption.
struct StuckPod {
  simulation::VirtualCluster& cluster;
  const ClusterFacts& facts;
  const kubeapi::PodPtr& pod;
  const scheduling::PodInspection& found;
  const std::string& sentence;  // The summary of the filters' reasons.
  bool only_sentence = false;   // The caller does not need Cause::attempts.
};

// Returns the first cause that one of the functions below finds, or an empty Cause.
Cause causeOf(const StuckPod& stuck);

std::optional<Cause> lostVolume(const StuckPod& stuck);
std::optional<Cause> nodesNotStarted(const StuckPod& stuck);
std::optional<Cause> brokenDevicePlugin(const StuckPod& stuck);
std::optional<Cause> stuckRollout(const StuckPod& stuck);
std::optional<Cause> fullNodeOfDaemon(const StuckPod& stuck);
std::optional<Cause> fullNodeOfFollowedPod(const StuckPod& stuck);
std::optional<Cause> fullNodeOfNodeBoundPod(const StuckPod& stuck);

}  // namespace stowage::explain
