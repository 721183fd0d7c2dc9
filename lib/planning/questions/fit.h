// Does a workload fit into a cluster, and how many more of it do? Pure functions.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "input/manifests/workload.h"
#include "simulation/policies.h"
#include "simulation/virtual_cluster.h"
#include "snapshot/progress.h"
#include "snapshot/snapshot.h"

namespace stowage::planning {

using base::Symbol;

struct Fit {
  std::vector<simulation::PodResult> pods;  // of the workloads, in their order
  std::size_t unplaced = 0;
  std::vector<std::string> notes;  // what the nodes of the pods do not tell, a line each
  // If some fit nowhere: the pods that would be preempted, and how many then still fit nowhere.
  std::vector<kubeapi::PodPtr> preempted;
  std::size_t unplaced_after_preemption = 0;

  // How many more fit after all workloads are placed. The unit is a pod for a single workload that
  // is not a gang, and otherwise a copy of all workloads. Each copy has gangs of its own.
  bool counted_more = false;  // false: some pod fits nowhere, or there are only DaemonSets
  bool counts_copies = false;
  bool counts_gangs = false;  // a copy is one object, whose pods are a gang
  std::size_t more = 0;
  bool more_than_that = false;  // the count was stopped
  std::string limit;            // why the next one fits nowhere
};

// `policy`: as for optionsFor(). Pods that wait already are tried before the workloads.
Fit fit(const snapshot::Snapshot& snapshot, const std::vector<input::Workload>& workloads,
        const simulation::Policy* policy, const snapshot::Progress& progress = {});

// Why fit() cannot tell whether the pods get their devices: the input lacks objects, or a pod of
// kube-scheduler has a claim that Stowage refuses.
std::optional<snapshot::MissingInput> whyDevicesNotSimulated(
    const snapshot::Snapshot& snapshot, const std::vector<input::Workload>& workloads);

}  // namespace stowage::planning
