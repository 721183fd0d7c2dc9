// Remedies: single changes that may remove what keeps a pod off a node, with their words. Whether
// they do is for the scheduler to say (proposals.h). Pure functions.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "explain/cluster_facts.h"
#include "explain/explanation.h"

namespace stowage::explain {

// explain orders proposals by what they disrupt, the least disruptive first.
enum class Harm : std::uint8_t {
  kOwnWorkload,    // only the workload of the pod changes
  kAddition,       // the cluster gets a node or a volume, or a node recovers
  kReservedNodes,  // the pod takes room on nodes that a taint keeps for other pods
  kStarvation,  // the pod keeps so little of a request that it may not run, or its workload is down
  kNodes,       // a node changes for everybody
  kOtherPods,   // other pods are deleted
  kControlPlane,  // the pod runs on the control plane
  kDataLoss,      // the data of a volume is given up
};

struct Remedy {
  Step step;
  std::optional<scheduling::PluginId> plugin;  // that rejects the node without it
  std::string_view kind;  // a literal; tells remedies against causes (causes.h) from each other
  Harm harm = Harm::kOwnWorkload;
  // How much it asks of people, to order proposals of equal harm: from 1 (a number in a manifest)
  // to 10.
  double cost = 1;
  std::optional<Step> afterwards;  // ends the proposal; the same in all its remedies that have one
  bool needs_new_pod = false;      // although `pod` is not set
  // At least one of these is set.
  std::function<void(kubeapi::Pod&)> pod;
  std::function<void(kubeapi::Node&)> node;  // of the target
  std::vector<scheduling::ResourceChange> objects;
};

// All of them together remove one obstacle.
using Remedies = std::vector<Remedy>;

bool changesPod(const Remedies& remedies);
bool deletesAny(const Remedies& remedies, const std::vector<kubeapi::PodPtr>& pods);
// What people have to do after the remedies so that they reach the pod; nullopt: nothing.
std::optional<Step> stepAfter(const Remedies& remedies, const kubeapi::Pod& pod);

// A node that rejects the pod; both as they are after the changes so far.
struct Obstacle {
  const ClusterFacts& facts;
  const kubeapi::Pod& pod;
  const NodeFacts& target;
  const scheduling::NodeFinding& finding;
  bool before_nodes = false;  // the pod is rejected whatever the nodes are like
};

// Each entry may remove the obstacle; the cheapest first. Empty: nothing that one could advise.
std::vector<Remedies> remediesFor(const Obstacle& obstacle);

// The parts of it, by the plugin that rejects the node.
std::vector<Remedies> lowerRequests(const Obstacle& obstacle);     // NodeResourcesFit
std::vector<Remedies> openNode(const Obstacle& obstacle);          // NodeUnschedulable
std::vector<Remedies> settleTaints(const Obstacle& obstacle);      // TaintToleration
std::vector<Remedies> settleLabels(const Obstacle& obstacle);      // NodeAffinity
std::vector<Remedies> dropHostPorts(const Obstacle& obstacle);     // NodePorts
std::vector<Remedies> relaxSpreading(const Obstacle& obstacle);    // PodTopologySpread
std::vector<Remedies> relaxPodAffinity(const Obstacle& obstacle);  // InterPodAffinity
std::vector<Remedies> provideVolumes(const Obstacle& obstacle);    // VolumeBinding
std::vector<Remedies> freeVolumes(const Obstacle& obstacle);       // VolumeRestrictions

// For a pod that is rejected whatever the nodes are like: its claims.
std::vector<Remedies> provideClaims(const Obstacle& obstacle);

// An empty claim takes the place of one whose volume is lost. `needs_volume`: somebody has to
// provide its volume.
Remedy replaceClaim(const kubeapi::Pod& pod, const kubeapi::PersistentVolumeClaimPtr& old,
                    bool needs_volume);

// A node like `example` joins the cluster, with the pods that every such node runs, and with the
// labels and devices that the pod needs. If `example` is of the control plane, the node is a
// worker.
struct NewNode {
  Remedy remedy;
  NodeFacts facts;
  std::string kind;  // "like n1 (4 cpu, 16Gi memory)"
  Help autoscaler;   // if the node takes the pod; an empty text: there is nothing to say
};
// `found`: what the filters say of the pod on `example`.
NewNode nodeLike(const ClusterFacts& facts, const NodeFacts& example, const kubeapi::Pod& pod,
                 const scheduling::FilterFacts& found, const std::string& name = "new-node");

}  // namespace stowage::explain
