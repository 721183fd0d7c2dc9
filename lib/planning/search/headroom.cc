#include "planning/search/headroom.h"

#include <fmt/format.h>

#include <algorithm>
#include <tuple>

namespace stowage::planning {

Headroom::Headroom(Layout& layout, bool promised, const HeadroomBaseline& earlier)
    : layout_(layout), taken_(layout.nodes().size() * layout.room().resources().size()) {
  const std::vector<Layout::Node>& nodes = layout.nodes();
  if (!promised) return;
  const bool is_mixed = std::ranges::any_of(
      nodes, [&](const Layout::Node& node) { return node.platform != nodes.front().platform; });
  for (NodeId node = 0; node < nodes.size(); ++node) {
    const auto free = layout.room().freeOn(node);
    free_before_.emplace_back(free.begin(), free.end());
  }
  for (const FailureTest test : {FailureTest{},
                                 {.keeps_platform = true},
                                 {.counts_usage = true},
                                 {.keeps_platform = true, .counts_usage = true}}) {
    if ((test.keeps_platform && !is_mixed) || (test.counts_usage && !layout.room().countsUsage()))
      continue;
    const auto exempt = earlier.unprotected.find(test);
    // A running plan makes no guarantee that it did not make at its start.
    if (exempt == earlier.unprotected.end() && !earlier.unprotected.empty()) continue;
    for (NodeId node = 0; node < nodes.size(); ++node) {
      const bool is_exempt =
          exempt != earlier.unprotected.end() && exempt->second.contains(nodes[node].place.node);
      passed_before_[test].push_back(nodes[node].is_usable && !is_exempt && !lose(node, test));
    }
  }
}

HeadroomBaseline Headroom::baseline() const {
  HeadroomBaseline baseline;
  for (const auto& [test, passed] : passed_before_) {
    auto& names = baseline.unprotected[test];
    for (NodeId id = 0; id < passed.size(); ++id) {
      const Layout::Node& node = layout_.nodes()[id];
      if (node.is_usable && !passed[id]) names.insert(node.place.node);
    }
  }
  return baseline;
}

NodeId Headroom::firstFit(PodId id, FailureTest test) {
  const Layout::Pod& pod = layout_.pods()[id];
  std::span<const std::int64_t> amounts = pod.amounts;
  if (layout_.room().countsUsage() && !test.counts_usage)
    amounts = amounts.first(amounts.size() - 1);
  if (!layout_.prepare(id)) return kNoNode;
  const Symbol& platform = layout_.nodes()[pod.home].platform;
  const auto has_room = [&](NodeId node) {
    const std::span<const std::int64_t> free = layout_.room().freeOn(node);
    for (std::size_t r = 0; r < amounts.size(); ++r) {
      if (amounts[r] > free[r] - taken_[node * free.size() + r]) return false;
    }
    return true;
  };
  NodeId node = layout_.room().next(amounts, 0);
  while (node != kNoNode && (node == pod.node || !has_room(node) ||
                             (test.keeps_platform && layout_.nodes()[node].platform != platform) ||
                             layout_.filter(id, node) != placement::Fit::kFits))
    node = layout_.room().next(amounts, node + 1);
  return node;
}

void Headroom::take(PodId pod, NodeId node, std::int64_t sign) {
  const std::vector<std::int64_t>& amounts = layout_.pods()[pod].amounts;
  for (std::size_t r = 0; r < amounts.size(); ++r)
    taken_[node * amounts.size() + r] += sign * amounts[r];
}

// Moving a pod in the scheduler's cache is slow. Most pods need no such move, because no filter
// depends on where they run.
std::vector<bool> Headroom::seenByFilters(const std::vector<PodId>& pods) const {
  std::vector<const kubeapi::Pod*> with_rules;
  for (const PodId id : pods) {
    const Layout::Pod& pod = layout_.pods()[id];
    if (!pod.needs_only_room) with_rules.push_back(pod.replacement.get());
  }
  std::vector<bool> seen;
  for (const PodId id : pods) {
    const Layout::Pod& pod = layout_.pods()[id];
    seen.push_back(!pod.needs_only_room || std::ranges::any_of(with_rules, [&](const auto* other) {
      return snapshot::hasRuleAbout(*other, *pod.read);
    }));
  }
  return seen;
}

std::optional<Headroom::Shortage> Headroom::lose(NodeId lost, FailureTest test) {
  const std::vector<PodId> pods = layout_.largestFirst(layout_.nodes()[lost].pods);
  const std::vector<bool> seen = seenByFilters(pods);
  layout_.spend(pods.size());
  for (std::size_t i = 0; i < pods.size(); ++i) {
    if (seen[i]) layout_.lift(pods[i]);
  }
  std::vector<NodeId> targets;
  for (const PodId pod : pods) {
    const NodeId target = firstFit(pod, test);
    if (target == kNoNode) break;
    seen[targets.size()] ? layout_.drop(pod, target) : take(pod, target, 1);
    targets.push_back(target);
  }
  for (std::size_t i = 0; i < pods.size(); ++i) {
    if (i < targets.size())
      seen[i] ? layout_.liftFrom(pods[i], targets[i]) : take(pods[i], targets[i], -1);
    if (seen[i]) layout_.drop(pods[i], lost);
  }
  if (targets.size() == pods.size()) return std::nullopt;
  return Shortage{lost, pods[targets.size()], pods.size() - targets.size()};
}

std::optional<Headroom::Shortage> Headroom::shortageOf(NodeId lost) {
  if (layout_.nodes()[lost].is_closed) return std::nullopt;
  for (const auto& [test, passed] : passed_before_) {
    if (auto shortage = passed[lost] ? lose(lost, test) : std::nullopt) return shortage;
  }
  return std::nullopt;
}

std::optional<Headroom::Shortage> Headroom::firstShortage(std::span<const NodeId> nodes) {
  for (const NodeId node : nodes) {
    if (auto shortage = shortageOf(node)) return shortage;
  }
  return std::nullopt;
}

// Of the open nodes that had capacity for the pod, the one to which the fewest pods have moved.
NodeId Headroom::leastFilledPlaceOf(const Shortage& shortage) {
  NodeId best = kNoNode;
  std::size_t fewest = SIZE_MAX;
  layout_.lift(shortage.pod);
  const bool is_placeable = layout_.prepare(shortage.pod);
  for (NodeId id = 0; is_placeable && id < layout_.nodes().size(); ++id) {
    const Layout::Node& node = layout_.nodes()[id];
    if (node.is_closed || id == shortage.lost || node.pods.size() <= node.own_pods ||
        node.pods.size() - node.own_pods >= fewest ||
        !std::ranges::equal(layout_.pods()[shortage.pod].amounts, free_before_[id],
                            std::less_equal()) ||
        layout_.filter(shortage.pod, id) == placement::Fit::kUnresolvable)
      continue;
    best = id;
    fewest = node.pods.size() - node.own_pods;
  }
  layout_.drop(shortage.pod, shortage.lost);
  return best;
}

// Prefers a node with capacity for the pod, then one whose pods have moved to the failed node, then
// one whose pods have taken the capacity that the pod needs. An autoscaler would remove a node that
// stays empty.
NodeId Headroom::bestToKeep(const Shortage& shortage, std::span<const NodeId> gone, bool is_large) {
  const Layout::Pod& pod = layout_.pods()[shortage.pod];
  const std::vector<Layout::Node>& nodes = layout_.nodes();
  const auto copies_on = [&](NodeId node) {
    auto copies = static_cast<std::int64_t>(shortage.pods_left);
    for (std::size_t r = 0; r < pod.amounts.size(); ++r) {
      if (pod.amounts[r] > 0) copies = std::min(copies, free_before_[node][r] / pod.amounts[r]);
    }
    return copies;
  };
  std::vector<bool> has_filled(nodes.size());
  for (const PodId each : nodes[shortage.lost].pods) has_filled[layout_.pods()[each].home] = true;
  if (const NodeId place = is_large ? leastFilledPlaceOf(shortage) : kNoNode; place != kNoNode) {
    for (const PodId each : nodes[place].pods) has_filled[layout_.pods()[each].home] = true;
  }
  const auto& required = pod.shapeOf().required_nodes;
  const auto rank = [&](NodeId id) {
    const Layout::Node& node = nodes[id];
    const bool suits = node.platform == nodes[pod.home].platform && !node.object->unschedulable &&
                       required.matches(node.object->meta.labels, node.place.node) &&
                       std::ranges::none_of(node.object->taints, [&](const auto& taint) {
                         return scheduling::keepsAway(taint, pod.shapeOf().spec.tolerations);
                       });
    const std::int64_t copies = suits ? copies_on(id) : 0;
    const bool is_related = suits || has_filled[id];
    // A zonal volume accepts no other zone, and most other pods accept any.
    const bool in_other_zone =
        pod.shapeOf().spec.volumes && node.place.zone != nodes[pod.home].place.zone;
    return std::tuple(!is_related, in_other_zone, node.object->unschedulable,
                      node.own_pods == 0 && !is_large, copies == 0, !has_filled[id] && copies == 0,
                      node.cost / static_cast<double>(std::max<std::int64_t>(copies, 1)));
  };
  return *std::ranges::min_element(gone, {}, rank);
}

std::string Headroom::why(const Shortage& shortage) const {
  return fmt::format("if {} then failed, its pod {} would fit nowhere",
                     layout_.nodes()[shortage.lost].place.node.view(),
                     kubeapi::objectKey(layout_.pods()[shortage.pod].read->meta));
}

}  // namespace stowage::planning
