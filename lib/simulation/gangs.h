// Gangs in simulations: their PodGroups, copies of them, and gangs that run already. Pure.
#pragma once

#include <string>
#include <unordered_map>
#include <vector>

#include "scheduling/cache/gangs/membership.h"
#include "snapshot/cluster_objects.h"

namespace stowage::simulation {

using base::Symbol;

// Returns null if the gang has no PodGroup, or `objects` lacks it.
kubeapi::PodGroupPtr podGroupOf(const snapshot::ClusterObjects& objects,
                                const scheduling::GangKey& key);

// Appends `suffix` to the name of the pod's gang. The labels stay, so selectors still match.
void renameGang(kubeapi::Pod& pod, const std::string& suffix);
// The PodGroups that the pods need after renameGang().
std::vector<scheduling::ResourceChange> renamedPodGroups(const snapshot::ClusterObjects& objects,
                                                         const std::vector<kubeapi::PodPtr>& pods,
                                                         const std::string& suffix);

// Lets running members be placed again. Some members may have finished, and the PodGroup may be
// unread or meant for another scheduler. So such a gang keeps only its topology, and a minimum of
// at most the members that run.
class RunningGangs {
 public:
  explicit RunningGangs(const snapshot::ClusterObjects& objects);

  // Returns the objects with simplified PodGroups for the running gangs.
  [[nodiscard]] snapshot::ClusterObjects adapted(snapshot::ClusterObjects objects) const;
  // If the gang is defined without a PodGroup, returns the pod annotated with the lowered minimum.
  [[nodiscard]] kubeapi::PodPtr adapted(kubeapi::PodPtr pod) const;

 private:
  std::vector<scheduling::ResourceChange> pod_groups_;
  std::unordered_map<scheduling::GangKey, Symbol, scheduling::GangKeyHash> min_counts_;
};

}  // namespace stowage::simulation
