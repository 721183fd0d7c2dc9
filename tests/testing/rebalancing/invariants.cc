#include "testing/rebalancing/invariants.h"

#include <algorithm>

#include "base/text.h"

namespace stowage::testing {

using std::chrono::hours;
using std::chrono::minutes;

void Invariants::require(bool holds, const std::string& rule, const Symbol& about) {
  if (!holds)
    violations.push_back(base::formatTime(cluster_.clock.wallNow()) + " " + rule + " " +
                         about.str());
}

void Invariants::leaderChanged() {
  leads_since_ = cluster_.clock.wallNow();
  moves_.clear();
  tried_.clear();
  if (!cluster_.may_store_history) evictions_.clear();
}

void Invariants::readEndedMoves() {
  for (const auto& step : cluster_.plan().steps) {
    for (const auto& shown : step.moves) {
      if (!rebalancing::hasEnded(shown.phase)) continue;
      for (Move& move : moves_) move.ended |= move.pod->meta.uid == shown.pod->meta.uid;
    }
  }
}

void Invariants::settled() {
  readEndedMoves();
  if (cluster_.api_down || cluster_.answers_lost || cluster_.api_fault || cluster_.loop_busy)
    unanswered_ = cluster_.clock.wallNow();
}

Symbol Invariants::reservedFor(const ModelPod& pod) const {
  for (const auto& [name, node] : cluster_.nodes) {
    for (const auto& held : cluster_.nominatedOn(name)) {
      if (held->meta.name == pod.object->meta.name) return name;
    }
  }
  return {};
}

bool Invariants::isRecent(const Move& move) const {
  return cluster_.clock.wallNow() - move.at < cluster_.config.rebalancing.move_timeout;
}

// Finds a move by the UID of the evicted pod or of its replacement.
const Invariants::Move* Invariants::runningMoveOf(const Symbol& uid) const {
  for (const Move& move : moves_) {
    if (isRecent(move) && (move.pod->meta.uid == uid || move.replacement == uid)) return &move;
  }
  return nullptr;
}

std::int64_t Invariants::cpuOf(const kubeapi::PodPtr& pod) const { return ModelPod{pod}.cpu(); }

std::size_t Invariants::siblingsNear(const ModelPod& pod, const Symbol& node,
                                     const Symbol& key) const {
  const auto domain = [&](const Symbol& name) {
    return *cluster_.nodes.at(name)->meta.labels.find(key);
  };
  std::size_t count = 0;
  for (const Symbol& name : pod.workload->pods) {
    const ModelPod& other = cluster_.pods.at(name);
    // Topology spreading ignores terminating pods, but anti-affinity counts them.
    if (&other == &pod || other.node().empty() ||
        (other.terminates() && !pod.object->spec.spread.empty()))
      continue;
    count += domain(other.node()) == domain(node) ? 1 : 0;
  }
  return count;
}

bool Invariants::rulesAllow(const ModelPod& pod, const Symbol& node) const {
  const kubeapi::Node& object = *cluster_.nodes.at(node);
  for (const auto& taint : object.taints) {
    if (taint.effect == kubeapi::TaintEffect::kNoSchedule) return false;
  }
  for (const auto& [key, value] : pod.object->spec.node_selector) {
    if (*object.meta.labels.find(key) != value) return false;
  }
  return std::ranges::all_of(
      pod.object->spec.affinity.pod_anti_affinity.required,
      [&](const auto& term) { return siblingsNear(pod, node, term.topology_key) == 0; });
}

void Invariants::checkReservations(const Symbol& source) {
  for (const ModelPod* pod : cluster_.podsOn(source)) {
    const kubeapi::ObjectMeta& meta = pod->object->meta;
    if (pod->terminates() || runningMoveOf(meta.uid) != nullptr) continue;
    const Symbol to = reservedFor(*pod);
    require(!to.empty(), "R1: no reservation", meta.name);
    require(tried_.contains(meta.uid), "R1: no dry run", meta.name);
    if (to.empty()) continue;
    std::int64_t free = cluster_.freeCpu(to);
    for (const auto& held : cluster_.nominatedOn(to))
      free -= held->spec.priority >= pod->object->spec.priority &&
                      held->meta.uid.view().ends_with("/move")
                  ? cpuOf(held)
                  : 0;
    require(free >= 0 || pod->cpu() == 0, "R1: the target is too small", meta.name);
  }
}

void Invariants::checkPod(const ModelPod& pod) {
  const kubeapi::ObjectMeta& meta = pod.object->meta;
  const base::WallTime now = cluster_.clock.wallNow();
  const kubeapi::Labels& ns = cluster_.namespaces.at(meta.ns)->meta.labels;
  require(ns.find("stowage.dev/rebalance") != nullptr, "R3: not opted in", meta.name);
  require(pod.workload->pod.spec.scheduler_name.view() == "stowage-scheduler" ||
              ns.find("stowage.dev/schedule") != nullptr,
          "R3: not routed", meta.name);
  require(meta.annotations.find("karpenter.sh/do-not-disrupt") == nullptr, "R3: opted out",
          meta.name);
  const bool marked = meta.annotations.find("stowage.dev/movable") != nullptr;
  require(marked || !(pod.workload->is("Job") || pod.workload->is("CloneSet")),
          "R3: of another controller", meta.name);
  require(meta.creation_time <= now - cluster_.config.rebalancing.min_pod_age, "R3: too young",
          meta.name);
  std::size_t ready = 0;
  for (const Symbol& name : pod.workload->pods) {
    const ModelPod& sibling = cluster_.pods.at(name);
    ready += sibling.ready ? 1 : 0;
    require(sibling.ready || sibling.terminates(), "R4: a pod is not ready", name);
  }
  require(pod.ready && (marked || ready >= 2), "R3: not one of several ready pods", meta.name);
  for (const Move& move : moves_) {
    require(move.workload != pod.workload || move.bound || move.ended || !isRecent(move),
            "R4: a second move", meta.name);
    require(move.replacement != meta.uid || now - move.at > hours(1), "R6: moved twice", meta.name);
  }
}

void Invariants::checkLimits(const ModelPod& pod) {
  const config::RebalancingConfig& settings = cluster_.config.rebalancing;
  const base::WallTime now = cluster_.clock.wallNow();
  require(settings.mode == config::RebalancingMode::kEnabled, "R10: not enabled");
  require(now - leads_since_ >= settings.interval, "R4: a new leader did not wait");
  const auto time_of_day = now.time_since_epoch() % hours(24);
  for (const auto& window : settings.windows)
    require(time_of_day >= window.start && time_of_day < window.end, "R3: outside of the window");
  const auto of_last_hour =
      1 + std::ranges::count_if(evictions_, [&](base::WallTime at) { return now - at < hours(1); });
  std::set<Symbol> emptied;
  std::set<Symbol> sources = {pod.node()};
  for (const Move& move : moves_) {
    const Symbol& from = move.pod->spec.node_name;
    if (!move.bound && !move.ended && isRecent(move)) sources.insert(from);
  }
  for (const auto& event : cluster_.events.node_events) {
    if (event.reason == "NodeEmptied" && cluster_.nodes.contains(event.node) &&
        cluster_.nodes.at(event.node)->taints.empty() && cluster_.podsOn(event.node).empty())
      emptied.insert(event.node);
  }
  require(of_last_hour <= settings.max_moves_per_hour, "R3: maxMovesPerHour");
  require(std::ranges::count_if(cluster_.podsOn(pod.node()), &ModelPod::ready) <=
              settings.max_moves_per_node,
          "R3: maxMovesPerNode");
  require(std::ssize(sources) <= settings.max_concurrent_nodes, "R3: maxConcurrentNodes");
  require(std::ssize(emptied) < settings.max_empty_nodes, "R9: maxEmptyNodes");
}

// An empty node may receive pods if pending pods need it anyway, or if the nodes that are being
// emptied cost more than it does.
bool Invariants::mayBeFilled(const Symbol& empty) const {
  for (const auto& kept : cluster_.plan().kept) {
    if (kept.node == empty && kept.cause == "WaitingPod") return true;
  }
  const auto amount = [&](const char* resource) {
    const auto* found = kubeapi::findResource(cluster_.nodes.at(empty)->allocatable, resource);
    return static_cast<double>(found->milliValue()) / 1000;
  };
  double freed = 0;
  for (const auto& step : cluster_.plan().steps) freed += step.moves.empty() ? 0 : step.cost;
  return freed > amount("cpu") + amount("memory") / (8.0 * (1U << 30U));
}

void Invariants::checkTarget(const ModelPod& pod, const Symbol& to) {
  const kubeapi::PodSpec& spec = pod.object->spec;
  const Symbol& name = pod.object->meta.name;
  const kubeapi::Node& source = *cluster_.nodes.at(pod.node());
  const kubeapi::Node& target = *cluster_.nodes.at(to);
  require(rulesAllow(pod, to), "R1: a filter rejects the target", name);
  const bool kept_by_daemon = std::ranges::any_of(cluster_.pods, [&](const auto& each) {
    return each.second.node() == to &&
           each.second.object->meta.annotations.find("karpenter.sh/do-not-disrupt") != nullptr;
  });
  require(kept_by_daemon || !cluster_.podsOn(to).empty() || mayBeFilled(to),
          "R6: the target is empty", name);
  const auto ready = std::ranges::count_if(pod.workload->pods, [&](const Symbol& each) {
    const ModelPod& other = cluster_.pods.at(each);
    return other.ready && other.node() != to;
  });
  const auto all = std::ranges::count_if(pod.workload->members, &ModelPod::ready);
  require(ready >= 2 || all == 1, "R7: all replicas on one node", name);
  for (const auto& soft : spec.spread) {
    const auto near = [&](const Symbol& node) {
      return siblingsNear(pod, node, soft.topology_key);
    };
    const bool within_skew = std::ranges::all_of(cluster_.nodes, [&](const auto& each) {
      return !rulesAllow(pod, each.first) ||
             near(to) < near(each.first) + static_cast<std::size_t>(soft.max_skew);
    });
    require(within_skew || near(to) <= near(pod.node()), "R7: spread less", name);
  }
  for (const auto& preferred : spec.affinity.node_preferred) {
    const auto& wish = preferred.term.match_expressions[0];
    require(*source.meta.labels.find(wish.key) != wish.values[0] ||
                *target.meta.labels.find(wish.key) == wish.values[0],
            "R7: leaves its preferred zone", name);
  }
  require(target.taints.empty() && target.conditions[0].status.view() == "True" &&
              std::ranges::count(cluster_.hot_nodes, to) == 0,
          "R8: the target", to);
  for (const auto& taint : source.taints)
    require(taint.effect != kubeapi::TaintEffect::kNoSchedule, "R8: the source", pod.node());
}

void Invariants::evicting(const ModelPod& pod) {
  readEndedMoves();
  const Symbol to = reservedFor(pod);
  require(!to.empty(), "R1: no reservation", pod.object->meta.name);
  // With stale watches the leader sees outdated nodes and namespaces, so these checks are skipped.
  // The checks in promises.h still run.
  if (!cluster_.watches_frozen) {
    checkReservations(pod.node());
    checkPod(pod);
    checkLimits(pod);
    if (!to.empty()) checkTarget(pod, to);
  }
  if (cluster_.may_store_history) evictions_.push_back(cluster_.clock.wallNow());
  moves_.push_back({pod.object, pod.workload, to, cluster_.clock.wallNow()});
}

void Invariants::created(const ModelPod& pod) {
  for (Move& move : moves_) {
    const bool by_name = move.workload->hasStableNames();
    if (move.workload == pod.workload && move.replacement.empty() && isRecent(move) &&
        (!by_name || move.pod->meta.name == pod.object->meta.name))
      move.replacement = pod.object->meta.uid;
  }
}

void Invariants::binding(const ModelPod& pod, const Symbol& node) {
  require(pod.cpu() == 0 || pod.cpu() <= cluster_.freeCpu(node), "a node is overcommitted", node);
  for (Move& move : moves_) {
    if (move.replacement != pod.object->meta.uid) continue;
    move.bound = true;
    ++(node == move.to ? on_target : elsewhere);
  }
}

// Returns the delayed bindings, and the reservations for pods that are already evicted.
std::vector<kubeapi::PodPtr> Invariants::othersWaitingFor(const Symbol& node,
                                                          const ModelPod& pod) const {
  std::vector<kubeapi::PodPtr> all = cluster_.waitingFor(node);
  std::erase_if(all, [&](const kubeapi::PodPtr& held) {
    const std::string_view uid = held->meta.uid.view();
    const bool begun = std::ranges::any_of(
        moves_, [&](const Move& move) { return uid == move.pod->meta.uid.str() + "/move"; });
    return (uid.ends_with("/move") && !begun) || held->meta.uid == pod.object->meta.uid;
  });
  return all;
}

// Constraints select pods by label, so they also match the pods of a recreated controller.
bool Invariants::siblingWaitsNear(const ModelPod& pod, const Symbol& node) const {
  const auto is_sibling = [&](const kubeapi::PodPtr& held) {
    return *held->meta.labels.find("app") == *pod.object->meta.labels.find("app");
  };
  return std::ranges::any_of(cluster_.nodes, [&](const auto& other) {
    const auto shares_domain = [&](const auto& term) {
      return *other.second->meta.labels.find(term.topology_key) ==
             *cluster_.nodes.at(node)->meta.labels.find(term.topology_key);
    };
    return (other.first == node ||
            std::ranges::any_of(pod.object->spec.affinity.pod_anti_affinity.required,
                                shares_domain)) &&
           std::ranges::any_of(othersWaitingFor(other.first, pod), is_sibling);
  });
}

// Checks R5. A node with enough free capacity may reject the pod only because of delayed bindings,
// or reservations for pods that are already evicted. The capacity that those evicted pods still use
// counts as free.
void Invariants::unschedulable(const ModelPod& pod) {
  ++unschedulable_pods;
  // If a call went unanswered, the rebalancer cannot know whether it evicted a pod, so it must keep
  // that pod's reservation.
  if (cluster_.clock.wallNow() - unanswered_ < minutes(3)) return;
  for (const auto& [name, node] : cluster_.nodes) {
    std::int64_t free = cluster_.freeCpu(name);
    for (const auto& held : othersWaitingFor(name, pod)) free -= cpuOf(held);
    for (const ModelPod* other : cluster_.podsOn(name)) {
      const Move* move = runningMoveOf(other->object->meta.uid);
      if (move != nullptr && move->pod->meta.uid == other->object->meta.uid && other->terminates())
        free += other->cpu();
    }
    require(free < pod.cpu() || !rulesAllow(pod, name) || siblingWaitsNear(pod, name),
            "R5: Unschedulable, although " + name.str() + " has room for", pod.object->meta.name);
  }
}

void Invariants::preempting(const ModelPod& preemptor) {
  readEndedMoves();
  const Move* move = runningMoveOf(preemptor.object->meta.uid);
  require(move == nullptr || move->ended, "R2: a replacement preempts",
          preemptor.object->meta.name);
}

void Invariants::expectNothingHeld() {
  for (const auto& [name, node] : cluster_.nodes) {
    for (const auto& held : cluster_.nominatedOn(name))
      require(!held->meta.uid.view().ends_with("/move"), "R5, R10: a reservation is left",
              held->meta.name);
  }
}

}  // namespace stowage::testing
