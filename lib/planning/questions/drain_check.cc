#include "planning/questions/drain_check.h"

#include <map>
#include <utility>

#include "planning/cost/memory_loads.h"
#include "planning/search/plan_constraints.h"

namespace stowage::planning {
namespace {

// A real scheduler knows neither the selector of a plan nor its limit on fullness.
snapshot::ClusterObjects withRealNodes(const SavingScope& scope, const Layout& layout) {
  snapshot::ClusterObjects objects = scope.objects();
  for (const Layout::Node& node : layout.nodes()) {
    if (node.is_usable) objects.put(node.object);
  }
  return objects;
}

class DrainReplay {
 public:
  DrainReplay(const SavingScope& scope, const simulation::Policy* policy, const Layout& layout)
      : scope_(scope),
        layout_(layout),
        objects_(withRealNodes(scope, layout)),
        spread_rules_(spreadRulesOf(scope.profile(policy), scope.options().relax, false)),
        evacuation_(objects_, simulation::optionsFor(scope.snapshot(), policy)),
        memory_(scope.snapshot()) {
    for (const Layout::Pod& pod : layout.pods()) {
      const Place& home = layout.nodes()[pod.home].place;
      if (pod.read->spec.node_name == home.node)
        by_uid_[pod.read->meta.uid] = spreads_.add(*pod.read, home);
    }
    spreads_.addServices(objects_);
    spreads_.remember();
  }

  DrainCheck run(const RemovalPlan& plan) {
    std::map<Symbol, std::vector<Symbol>> by_kind;
    for (const RemovalPlan::Step& step : plan.steps) {
      evacuation_.cordon(step.node);
      if (!step.starts_first) by_kind[step.kind].push_back(step.node);
    }
    placeHomelessPods();
    for (const auto& [kind, nodes] : by_kind) {
      for (const RemovalPlan::Cordon& cordon : plan.cordons) {
        if (!layout_.nodes()[layout_.state().findNode(cordon.node)].is_usable) continue;
        cordon.unless_kind == kind ? evacuation_.uncordon(cordon.node)
                                   : evacuation_.cordon(cordon.node);
      }
      for (const Symbol& node : nodes) drain(node);
    }
    return std::move(result_);
  }

 private:
  void placeHomelessPods() {
    for (const Move& move : evacuation_.placeWaitingPods()) memory_.add(*move.pod, move.to);
    for (const PricedNode& node : scope_.today().nodes) {
      if (!node.stays || !losesPods(*node.stays)) continue;
      for (const Move& move : evacuation_.drain(node.name)) memory_.add(*move.pod, move.to);
    }
  }

  void drain(const Symbol& node) {
    const Layout::Node& from = layout_.nodes()[layout_.state().findNode(node)];
    std::optional<Blocker> failure;
    for (const Move& move : evacuation_.drain(node)) {
      if (move.to.empty()) {
        failure = {Cause::kNoRoom, node, move.pod,
                   "after a drain, its scheduler would find no node: " + move.why};
        continue;
      }
      memory_.add(*move.pod, move.to);
      if (memory_.isOverloaded(move.to))
        failure = {Cause::kMemoryUsage, node, move.pod,
                   "it fits on " + move.to.str() + " by requests, but not by memory usage"};
      const NodeId target = layout_.state().findNode(move.to);
      const Layout::Node& to = layout_.nodes()[target];
      if (to.kind != from.kind) result_.other_kind = target;
      // Real replicas have labels. Without them, the simulated scheduler cannot spread the pods.
      if (move.pod->meta.labels.empty()) continue;
      PodSpread* spread = by_uid_[move.pod->meta.uid];
      if (spread == nullptr) continue;
      result_.breaks_spread |= spread->brokenBy(from.place, to.place, spread_rules_).has_value();
      spread->move(from.place, to.place);
    }
    if (failure) result_.failures.push_back(std::move(*failure));
  }

  const SavingScope& scope_;
  const Layout& layout_;
  const snapshot::ClusterObjects objects_;
  const SpreadRules spread_rules_;
  Evacuation evacuation_;
  MemoryLoads memory_;
  ReplicaSpreads spreads_;
  std::unordered_map<Symbol, PodSpread*> by_uid_;
  DrainCheck result_;
};

}  // namespace

DrainCheck checkDrains(const SavingScope& scope, const simulation::Policy* policy,
                       const Layout& layout, const RemovalPlan& plan) {
  return DrainReplay(scope, policy, layout).run(plan);
}

}  // namespace stowage::planning
