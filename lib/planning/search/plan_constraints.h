// PlanConstraints checks the guarantees that a plan keeps although no manifest asks for them. They
// hold for both `simulate` and the rebalancer (docs/reference/move-guarantees.md).
//
//   workloads survive the failure of a node or zone          brokenBy(), with workload_spread.h
//   the preferences of pods stay satisfied                   check()
//   pods keep their platform and capacity type               closedFor()
//   pods without requests and free GPUs keep their share     brokenBy()
//   node-bound pods keep room to return and to grow          brokenBy()
//   no node gets more memory usage than it can hold          brokenBy()
//
// Spare capacity concerns the whole plan, and is checked in headroom.h.
// Belongs to one thread. Ownership: the layout and the scope outlive it.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "planning/search/layout.h"

namespace stowage::planning {

SpreadRules spreadRulesOf(const scheduling::Profile& profile, const config::Relaxed& relax,
                          bool of_rebalancer);
// Returns a hint such as "; --allow zones allows that", or nothing if no setting helps.
std::string howToRelax(Cause cause, bool of_rebalancer);

struct Refusal {
  Cause cause = Cause::kNoRoom;
  NodeId target = kNoNode;  // kNoNode: no node passes the filters
  std::string why = {};     // empty: PlanConstraints::why() words it
};

// The pod in each call must have been taken off its node with Layout::lift().
class PlanConstraints {
 public:
  PlanConstraints(Layout& layout, const SavingScope& scope, const scheduling::Profile& profile);

  // Sets whether pods may move to a node that would otherwise become empty when its Jobs end.
  void setFillsJobNodes(bool fills) { fills_job_nodes_ = fills; }

  // Returns why the plan must keep the pod off the node, for reasons that no scheduler knows.
  [[nodiscard]] std::optional<Cause> closedFor(PodId pod, NodeId node) const;
  [[nodiscard]] bool limitsFullness() const { return options_.max_fullness < 1; }
  // Whether the pod would take the share of pods without requests, of free GPUs, of node-bound
  // pods, or of pods that must follow another pod.
  [[nodiscard]] bool crowds(PodId pod, NodeId node) const;
  // Whether the node would lack memory if each pod counts with its request or its higher usage.
  [[nodiscard]] bool overloadsMemory(PodId pod, NodeId node) const;
  [[nodiscard]] std::optional<Cause> brokenBy(PodId pod, NodeId node) const;
  // Runs brokenBy(), the filters and the preferences. Returns the change in other pods' affinity
  // scores, like scheduling::checkMove().
  tl::expected<std::int64_t, Refusal> check(PodId pod, NodeId node);

  [[nodiscard]] std::string why(PodId pod, const Refusal& refusal) const;

 private:
  [[nodiscard]] std::string whyNotBeside(PodId pod, NodeId node);
  [[nodiscard]] std::string whyRoomIsNeeded(const Layout::Pod& pod, NodeId node) const;
  [[nodiscard]] bool exceedsFullness(const Layout::Pod& pod, NodeId node) const;
  [[nodiscard]] bool overcommits(const Layout::Pod& pod, NodeId node) const;
  [[nodiscard]] bool strandsAccelerators(const Layout::Pod& pod, NodeId node) const;
  [[nodiscard]] bool crowdsFollowers(const Layout::Pod& pod, NodeId node) const;

  Layout& layout_;
  const SavingOptions& options_;
  const SpreadRules spread_rules_;
  std::vector<placement::ResourceId> accelerators_;
  std::vector<bool> has_followed_pod_;  // Indexed by node. It is empty if no node has one.
  bool any_without_requests_ = false;
  bool fills_job_nodes_ = false;
  const bool starts_first_;
};

}  // namespace stowage::planning
