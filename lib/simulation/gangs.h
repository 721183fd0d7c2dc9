// Gangs in simulations: their PodGroups, copies of them, and gangs that run already. Pure.
#pragma once

#include <string>
#include <unordered_map>
#include <vector>

#include "scheduling/cache/gangs/membership.h"
#include "snapshot/cluster_objects.h"

namespace stowage::simulation {

using base::Symbol;

// Null: it is not among the objects, or the gang has none.
kubeapi::PodGroupPtr podGroupOf(const snapshot::ClusterObjects& objects,
                                const scheduling::GangKey& key);

// Makes a member one of the gang whose name has `suffix` appended. Its labels stay, for selectors.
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

  // With such PodGroups.
  [[nodiscard]] snapshot::ClusterObjects adapted(snapshot::ClusterObjects objects) const;
  // With that minimum, if the pods of its gang state it.
  [[nodiscard]] kubeapi::PodPtr adapted(kubeapi::PodPtr pod) const;

 private:
  std::vector<scheduling::ResourceChange> pod_groups_;
  std::unordered_map<scheduling::GangKey, Symbol, scheduling::GangKeyHash> min_counts_;
};

}  // namespace stowage::simulation
