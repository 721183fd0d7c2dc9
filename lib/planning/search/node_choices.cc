#include "planning/search/node_choices.h"

#include <algorithm>
#include <cmath>
#include <map>
#include <string>
#include <tuple>
#include <utility>

#include "base/rng.h"
#include "conventions/node_labels.h"

namespace stowage::planning {
namespace {

constexpr std::size_t kChoices = 4;
// A draw is one randomized choice of nodes to remove. Each looks at every node, so a large cluster
// gets fewer.
constexpr std::size_t kNodesInAllDraws = 40'000;
constexpr std::size_t kFewestDraws = 8;
constexpr std::size_t kDrawsPerType = 60;
// Limits the exchanges between node types to a few milliseconds.
constexpr std::size_t kMaxSteps = 500'000;
constexpr double kLeastGain = 1e-9;

using Amounts = std::vector<double>;  // as RoomIndex::resources()

// Returns the key of the node's part of the cluster: the nodes with the same platform, taints and
// accelerators. Pods are assumed to stay within their part.
std::string partOf(const Layout& layout, NodeId id) {
  const Layout::Node& node = layout.nodes()[id];
  std::string part = node.kind.str();
  for (const kubeapi::Taint& taint : node.object->taints)
    part += " " + taint.key.str() + "=" + taint.value.str();
  for (const placement::ResourceId resource : layout.room().resources())
    part += layout.state().allocatable(resource, id) > 0 ? '1' : '0';
  return part;
}

class Chooser {
 public:
  Chooser(const Layout& layout, std::span<const NodeId> removable, double slack, bool spare)
      : layout_(layout), width_(layout.room().resources().size()), spare_(spare) {
    std::map<std::string, std::size_t> parts;
    std::vector<std::size_t> part_of;
    for (NodeId id = 0; id < layout.nodes().size(); ++id) {
      part_of.push_back(parts.emplace(partOf(layout, id), parts.size()).first->second);
      surplus_.resize(parts.size(), Amounts(width_));
      demand_.resize(parts.size(), Amounts(width_));
      addNode(id, part_of.back(), slack);
    }
    std::map<std::tuple<std::size_t, std::string, double, std::int64_t>, std::size_t> types;
    for (const NodeId id : removable) {
      const Layout::Node& node = layout.nodes()[id];
      const std::tuple key(part_of[id], conventions::poolOf(*node.object), node.cost,
                           layout.state().allocatable(placement::kCpu, id));
      const auto [type, is_new] = types.emplace(key, types_.size());
      if (is_new) types_.push_back({part_of[id]});
      types_[type->second].nodes.push_back(id);
    }
  }

  std::vector<NodeChoice> choose() {
    std::map<std::vector<std::size_t>, double> drawn;
    const std::size_t draws = std::min(std::max(kNodesInAllDraws / room_.size(), kFewestDraws),
                                       types_.size() == 1 ? 1 : kDrawsPerType * types_.size());
    Draw best = draw(true);
    drawn.emplace(best.counts, best.freed);
    for (std::size_t i = 1; i < draws; ++i) {
      Draw next = draw(false);
      drawn.emplace(next.counts, next.freed);
      if (next.freed > best.freed) best = std::move(next);
    }
    best = improved(std::move(best));
    drawn.emplace(best.counts, best.freed);
    std::vector<std::pair<double, const std::vector<std::size_t>*>> ranked;
    for (const auto& [counts, freed] : drawn) ranked.emplace_back(-freed, &counts);
    std::ranges::stable_sort(ranked, {}, [](const auto& each) { return each.first; });
    ranked.resize(std::min(ranked.size(), kChoices));
    std::vector<NodeChoice> choices;
    for (const auto& [kept, counts] : ranked) {
      NodeChoice& choice = choices.emplace_back(NodeChoice{{}, -kept});
      for (std::size_t type = 0; type < types_.size(); ++type) {
        const auto going = std::span(types_[type].nodes).first((*counts)[type]);
        choice.going.insert(choice.going.end(), going.begin(), going.end());
      }
    }
    return choices;
  }

 private:
  struct Type {
    std::size_t part = 0;
    std::vector<NodeId> nodes = {};
  };

  struct Draw {
    std::vector<std::size_t> counts;  // of the nodes that go, by type
    std::vector<Amounts> surplus;     // by part
    double freed = 0;
  };

  void addNode(NodeId id, std::size_t part, double slack) {
    const Layout::Node& node = layout_.nodes()[id];
    Amounts& room = room_.emplace_back(width_);
    for (std::size_t r = 0; r < width_ && node.is_usable; ++r) {
      double used = 0;
      for (const PodId pod : node.pods) used += static_cast<double>(layout_.pods()[pod].amounts[r]);
      const bool is_open = node.takes_pods && !node.has_only_jobs;
      room[r] = used + (is_open ? static_cast<double>(layout_.room().freeOn(id)[r]) : 0);
      demand_[part][r] += used;
      surplus_[part][r] += room[r] - used * (1 + slack);
    }
  }

  // Orders the types by the cost of the capacity that pods need, the most expensive first. Which
  // resource is short depends on the nodes that stay, so each draw weighs them differently.
  std::vector<std::size_t> drawOrder(bool plain) {
    constexpr double kNoise = 0.15;
    Amounts weights(width_, 1);
    if (!plain) std::ranges::generate(weights, [&] { return std::pow(rng_.uniform(), 2); });
    const double noise = plain ? 0 : kNoise * rng_.uniform();
    std::vector<std::pair<double, std::size_t>> keys;
    for (const Type& type : types_) {
      const NodeId node = type.nodes.back();
      double worth = 0;
      for (std::size_t r = 0; r < width_; ++r) {
        const double demand = demand_[type.part][r];
        const bool is_count = layout_.room().resources()[r] == placement::kPods;
        if (demand > 0 && !is_count) worth += weights[r] * room_[node][r] / demand;
      }
      const double cost = std::max(layout_.nodes()[node].cost, 1e-9);
      keys.emplace_back(worth / cost * (1 + noise * rng_.uniform()), keys.size());
    }
    std::ranges::sort(keys);
    std::vector<std::size_t> order;
    for (const auto& [key, type] : keys) order.push_back(type);
    return order;
  }

  // The capacity of the largest node of the part that would be left.
  [[nodiscard]] Amounts spareOf(std::size_t part, const std::vector<std::size_t>& counts) const {
    Amounts spare(width_);
    for (std::size_t i = 0; spare_ && i < types_.size(); ++i) {
      if (types_[i].part != part || counts[i] == types_[i].nodes.size()) continue;
      for (std::size_t r = 0; r < width_; ++r) {
        const double held = std::min(room_[types_[i].nodes.back()][r], demand_[part][r]);
        spare[r] = std::max(spare[r], held);
      }
    }
    return spare;
  }

  // Removes the next node of the type or, if `sign` is -1, puts the last one back.
  void remove(Draw& draw, std::size_t type, int sign) {
    const NodeId node = types_[type].nodes[sign > 0 ? draw.counts[type]++ : --draw.counts[type]];
    for (std::size_t r = 0; r < width_; ++r)
      draw.surplus[types_[type].part][r] -= sign * room_[node][r];
    draw.freed += sign * layout_.nodes()[node].cost;
    ++steps_;
  }

  void removeWhilePodsFit(Draw& draw, std::size_t type) {
    const std::size_t part = types_[type].part;
    const Amounts spare = spareOf(part, draw.counts);
    while (draw.counts[type] < types_[type].nodes.size()) {
      remove(draw, type, 1);
      if (std::ranges::equal(spare, draw.surplus[part], std::less_equal())) continue;
      remove(draw, type, -1);
      break;
    }
  }

  // The first round leaves some nodes by chance, so that other types fill the last gap.
  Draw draw(bool plain) {
    Draw draw{std::vector<std::size_t>(types_.size()), surplus_};
    const std::vector<std::size_t> order = drawOrder(plain);
    for (const bool leaves_some : {!plain, false}) {
      for (const std::size_t type : order) {
        removeWhilePodsFit(draw, type);
        const std::size_t left = leaves_some && rng_.below(2) == 0 ? 1 + rng_.below(4) : 0;
        for (std::size_t i = 0; i < left && draw.counts[type] > 0; ++i) remove(draw, type, -1);
      }
    }
    return draw;
  }

  // Puts nodes of type `back` back if the nodes of type `other` that can then be removed cost more.
  bool exchange(Draw& best, std::size_t back, std::size_t other) {
    for (std::size_t nodes = 1; nodes <= best.counts[back]; nodes *= 2) {
      Draw next = best;
      steps_ += types_.size();
      for (std::size_t i = 0; i < nodes; ++i) remove(next, back, -1);
      removeWhilePodsFit(next, other);
      if (next.freed <= best.freed * (1 + kLeastGain)) continue;
      best = std::move(next);
      return true;
    }
    return false;
  }

  // A draw ends when one resource runs out. Another mix of types may use up the others, too.
  Draw improved(Draw best) {
    steps_ = 0;
    for (bool has_gained = true; std::exchange(has_gained, false);) {
      for (std::size_t pair = 0; pair < types_.size() * types_.size(); ++pair) {
        if (++steps_ > kMaxSteps) return best;
        const std::size_t back = pair / types_.size();
        const std::size_t other = pair % types_.size();
        if (back != other && types_[back].part == types_[other].part)
          has_gained |= exchange(best, back, other);
      }
    }
    return best;
  }

  const Layout& layout_;
  const std::size_t width_;
  const bool spare_;
  std::vector<Amounts> room_;  // Each node's capacity for its own and other pods.
  // These are indexed by the part of the cluster (see partOf()).
  std::vector<Amounts> demand_;
  std::vector<Amounts> surplus_;
  std::vector<Type> types_;
  base::Rng rng_{1};
  std::size_t steps_ = 0;
};

}  // namespace

std::vector<NodeChoice> chooseNodes(const Layout& layout, std::span<const NodeId> removable,
                                    double slack, bool spare) {
  if (removable.empty()) return {};
  return Chooser(layout, removable, slack, spare).choose();
}

}  // namespace stowage::planning
