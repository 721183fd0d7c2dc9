// VictimSearch: the dry run of a preemption. Finds nodes on which a pod would fit if pods of lower
// priority left, and which pods these are. It tries on the real cache and leaves the cache as it
// was. Lives for one search; refers to everything that it is given.
// Source of the semantics: kube-scheduler framework/preemption/preemption.go, v1.36.3.
#pragma once

#include <cstddef>
#include <optional>
#include <set>
#include <span>
#include <vector>

#include "scheduling/algorithm/cluster_view.h"
#include "scheduling/algorithm/preemption/choose_candidate.h"
#include "scheduling/algorithm/preemption/gang_victims.h"
#include "scheduling/algorithm/preemption/resource_balance.h"
#include "scheduling/framework/fit_error.h"
#include "scheduling/framework/profile_runner.h"
#include "scheduling/plugins/default_preemption/default_preemption.h"

namespace stowage::scheduling {

class VictimSearch {
 public:
  // The view has a PreemptionState.
  VictimSearch(const ClusterView& view, ProfileRunner& profile, const Attempt& attempt)
      : view_(view),
        profile_(profile),
        attempt_(attempt),
        settings_(profile.profile().args.get<DefaultPreemptionArgs>()),
        now_(view.clock.now()),
        ceiling_(attempt.awaitsRoom() ? INT32_MAX : attempt.pod.spec.priority),
        gangs_(view.cache, attempt.gang == nullptr ? 1 : attempt.gang->missing,
               attempt.gang != nullptr) {}

  struct Result {
    std::vector<Candidate> candidates;  // nodes where no budget is overdrawn come first
    ReasonCounts reasons;               // of the nodes that were tried in vain
    std::size_t tried = 0;              // the number of those nodes
    std::string withheld;               // Unschedulable::withheld
    // Nodes that only extenders reject. An extender may know which pods to evict there.
    std::vector<placement::NodeIndex> without_victims = {};
  };
  // `blocked`: the nodes that nominations and extenders keep from the pod.
  // Ends with as many candidates as the profile asks for. Begins at a random node.
  Result onEnoughNodes(std::span<const NodeFilterResult> blocked);
  Result onEveryNode(std::span<const NodeFilterResult> blocked);
  // Finds the victims on one node without running any filter. If the pod does not fit even without
  // them, `balance` then shows which resources are insufficient.
  Victims byResources(placement::NodeIndex node, ResourceBalance& balance);

 private:
  // Where the search begins in a list of nodes, and how many candidates end it.
  struct Extent {
    std::size_t offset = 0;
    std::size_t wanted = 0;
  };
  [[nodiscard]] bool mayEvictAlone(const kubeapi::Pod& victim) const;
  [[nodiscard]] bool mayEvict(const kubeapi::Pod& victim) const;
  [[nodiscard]] std::vector<NodeFilterResult> worthTrying(
      std::span<const NodeFilterResult> blocked) const;
  [[nodiscard]] std::vector<kubeapi::PodPtr> evictable(const NodeInfo& node) const;
  [[nodiscard]] std::set<Symbol> refusedNodes() const;
  Result dryRun(std::span<const NodeFilterResult> nodes, Extent extent);
  std::optional<placement::FilterResult> tooSmallAnyway(const NodeFilterResult& now);
  Victims tryNode(placement::NodeIndex node, ReasonCounts& reasons);

  const ClusterView& view_;
  ProfileRunner& profile_;
  const Attempt& attempt_;
  const DefaultPreemptionArgs& settings_;  // found once: every possible victim needs them
  const base::SteadyTime now_;
  const std::int32_t ceiling_;  // victims have a lower priority
  GangVictims gangs_;
  std::vector<placement::Amount> freed_;  // scratch
  mutable std::unordered_map<const Gang*, bool> evictable_gangs_;
  mutable Symbol paused_for_;  // the scheduler of a pod on the present node that a loop has barred
};

}  // namespace stowage::scheduling
