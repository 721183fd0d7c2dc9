// Compares policies: what would the nodes in use cost if each policy had placed the pods of a
// cluster? DaemonSet pods and static pods stay on their nodes, and so do pods that cannot be
// simulated. The scheduler reschedules all others in the order of the scheduling queue, without
// preemption. Pure functions.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <vector>

#include "simulation/node_loads.h"
#include "simulation/policies.h"
#include "simulation/progress.h"
#include "simulation/snapshot.h"

namespace stowage::simulation {

struct Occupation {
  std::string name;              // of the policy; "today": as the pods run now
  std::string title;             // for people
  std::size_t nodes_in_use = 0;  // that hold a pod other than those that stay
  double cores_in_use = 0;       // allocatable on these
  double cost_in_use = 0;        // their price (scheduling::Prices)
  std::size_t waiting = 0;       // pods that fit nowhere
  std::string example;           // why the first of them waits
  std::vector<NodeLoad> loads;   // in the order of the nodes
};

struct Comparison {
  std::size_t nodes = 0;
  std::size_t rescheduled = 0;    // pods
  std::size_t stay = 0;           // pods that belong to their nodes
  std::size_t not_simulated = 0;  // running pods that keep their nodes in use: whyNotSimulated()
  std::string example;            // the first of these, and why
  std::vector<Occupation> occupations;  // today's first
};

// As the pods run now.
NodeLoads loadsToday(const ClusterObjects& objects, const kubeapi::SchedulerFeatures& features);
Occupation occupationToday(const Snapshot& snapshot);
// Up to `threads` policies are tried at a time, each in a cluster of its own. `progress` is then
// called from these threads, by one at a time.
Comparison compare(const Snapshot& snapshot, std::span<const Policy> policies,
                   const Progress& progress = {}, std::size_t threads = 1);

}  // namespace stowage::simulation
