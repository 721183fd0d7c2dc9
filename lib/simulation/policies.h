// Policies: ways to select nodes that simulations compare, each as the profile that one would
// write into the scheduler's configuration. Constants and pure functions.
#pragma once

#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "scheduling/framework/profile.h"
#include "simulation/virtual_cluster.h"
#include "snapshot/snapshot.h"

namespace stowage::simulation {

struct Policy {
  const char* name;   // as it is typed, and in JSON: "consolidate"
  const char* title;  // for people
  const char* yaml;   // what the profile has beside its schedulerName
};

// Returns all policies, beginning with kube-scheduler's.
std::span<const Policy> knownPolicies();
// Null: there is none of that name.
const Policy* findPolicy(std::string_view name);
scheduling::Profile profileOf(const Policy& policy, const std::string& scheduler_name);

// The snapshot's own profile of that name; null: it has none.
const scheduling::Profile* configuredProfile(const snapshot::Snapshot& snapshot,
                                             std::string_view name);
// Returns false if the scheduler may have rules that cannot be simulated.
bool isKnownScheduler(const snapshot::Snapshot& snapshot, std::string_view name);
// The profile for pods of this scheduler. If `policy` is null, it is the snapshot's own. Without
// one, the pods of default-scheduler are decided as by kube-scheduler, and all others as by
// stowage-scheduler without a configuration.
scheduling::Profile profileFor(const snapshot::Snapshot& snapshot, const Policy* policy,
                               const std::string& scheduler_name);

// Returns options with the snapshot's version, time and scheduler memory, and with preemption off.
// Each scheduler that a pod of the snapshot or of `more` names gets its profile from profileFor().
// The snapshot must outlive the options.
VirtualClusterOptions optionsFor(const snapshot::Snapshot& snapshot, const Policy* policy,
                                 const std::vector<kubeapi::PodPtr>& more = {});

}  // namespace stowage::simulation
