// Plays a scenario on the scheduler itself (simulation::VirtualCluster), in place of the
// controllers and kubelets. Pure; each call has a cluster of its own.
#pragma once

#include "scenarios/scenario.h"
#include "scheduling/framework/profile.h"
#include "snapshot/cluster_objects.h"

namespace stowage::scenarios {

// Means over the moments at which the scenario measures.
struct Outcome {
  double cost = 0;  // of the nodes in use: Size::cost()
  double least_cost = 0;
  double cores = 0;
  double nodes = 0;
  double waiting = 0;     // pods
  double replicated = 0;  // Deployments and StatefulSets that have several pods on nodes
  // Of these, those whose pods all share one node; apart from them, those that request GPUs.
  double on_one_node = 0;
  double on_one_gpu_node = 0;
  double in_one_zone = 0;  // of the replicated ones, whatever they request

  // Adds another one so many times.
  void add(const Outcome& other, double times);
};

class Player;
// Returns the outcome at this moment.
Outcome measure(const Player& player);

// `profile` places the pods of kOurScheduler, whatever its name is. `last`, unless null, gets the
// cluster as it is in the end.
Outcome play(const Scenario& scenario, const scheduling::Profile& profile,
             snapshot::ClusterObjects* last = nullptr);

}  // namespace stowage::scenarios
