#include "placement/packing/packing.h"

#include <algorithm>

#include "placement/packing/counted_requests.h"

namespace stowage::placement {
namespace {

constexpr std::int64_t kUnit = TargetWorkload::kUnit;

// Price of a node that the pod overcommits by the count of scores, above any other cost; with a
// factor for how much, so that the least overcommitted such node is the first of them.
constexpr std::int64_t kOvercommitted = 100'000;
constexpr std::int64_t kOvercommitment = 10;
constexpr double kMostOvercommitment = 10'000;  // thousandths of the node

std::int64_t scaled(std::int64_t room, std::int64_t thousandths) {
  return room * thousandths / 1000;
}

std::int64_t floorDiv(std::int64_t a, std::int64_t b) {
  return a / b - ((a % b != 0 && a < 0) ? 1 : 0);
}

PackingWeights clamped(PackingWeights weights) {
  constexpr std::int64_t kMost = 1'000'000;
  for (std::int64_t* value :
       {&weights.imbalance_permille, &weights.opening, &weights.opening_size, &weights.fullness,
        &weights.scarcity, &weights.devices, &weights.stranding}) {
    *value = std::clamp<std::int64_t>(*value, 0, kMost);
  }
  weights.quantum = std::clamp<std::int64_t>(weights.quantum, 1, kMost);
  weights.window = std::clamp<std::uint32_t>(weights.window, 1, kMost);
  return weights;
}

}  // namespace

PackingWeights packingWeights(PackingMode mode) {
  if (mode == PackingMode::kConsolidate) return {};
  return {.quantum = 50,
          .opening = 0,
          .opening_size = 0,
          .fullness = 0,
          .scarcity = 0,
          .devices = 6000,
          .stranding = 0,
          .large_first = false,
          .mode = PackingMode::kPack};
}

PackingScore::PackingScore(ClusterState& state, const PackingWeights& weights,
                           const Devices* devices)
    : state_(state),
      weights_(clamped(weights)),
      mix_(state, weights_.window),
      target_(state, devices, weights_.mode) {}

void PackingScore::arrived(const Requests& requests, std::uint64_t nodes_key,
                           const ArrivalMix::MakeNodes& nodes) {
  Requests counted;
  for (const ResourceId resource : {kCpu, kMemory}) {
    if (const std::int64_t value = countedFor(resource, requests); value > 0)
      counted.amounts.push_back({resource, value});
  }
  for (const Amount& amount : requests.amounts) {
    if (amount.resource > kMemory) counted.amounts.push_back(amount);
  }
  mix_.add(counted, nodes_key, nodes);
}

bool PackingScore::renewIfStale() {
  constexpr std::uint64_t kMaxArrivals = 8192;
  const std::size_t nodes = state_.nodeCount();
  const std::size_t node_drift = nodes > nodes_at_ ? nodes - nodes_at_ : nodes_at_ - nodes;
  const bool filling = mix_.size() > window_at_;
  const bool stale = snapshot_ == 0 || node_drift > nodes_at_ / 16 ||
                     mix_.arrivals() - renewed_at_ >= kMaxArrivals ||
                     (filling ? mix_.size() >= 2 * window_at_ || mix_.size() == weights_.window
                              : mix_.drift() > mix_.noise() + 2 * mix_.size() / 7);
  if (stale) renew();
  return stale;
}

void PackingScore::renew() {
  target_.renew(mix_.byPopularity(), mix_.size());
  mix_.mark();
  renewed_at_ = mix_.arrivals();
  window_at_ = mix_.size();
  nodes_at_ = state_.nodeCount();
  empty_kinds_.clear();
  ++snapshot_;
}

// Zero where the pod fits by its count. Pods that request cpu and memory always do, on a node
// where all others do so, too: the filter has let them in.
std::int64_t PackingScore::overcommitment(NodeIndex node, const Requests& requests) const {
  double most = 0;
  for (const ResourceId resource : {kCpu, kMemory}) {
    const std::int64_t asked = countedFor(resource, requests);
    const std::int64_t whole = state_.allocatable(resource, node);
    if (asked <= 0 || whole <= 0) continue;
    const double lacking =
        static_cast<double>(asked) - static_cast<double>(countedFree(state_, resource, node));
    most = std::max(most, 1000 * lacking / static_cast<double>(whole));
  }
  if (most <= 0) return 0;
  return kOvercommitted +
         kOvercommitment * static_cast<std::int64_t>(std::min(most, kMostOvercommitment));
}

std::int64_t PackingScore::costOf(const TargetWorkload::Free& free, std::int64_t size) const {
  return target_.wasteOf(free) +
         scaled(target_.imbalanceOf(free, size), weights_.imbalance_permille);
}

std::size_t PackingScore::emptyKindOf(NodeIndex node) {
  if (state_.requested(kPods, node) > 0) return kMostKinds;
  const TargetWorkload::Kind kind = target_.kindOf(node);
  const auto known = std::ranges::find(empty_kinds_, kind, &EmptyKind::kind);
  const auto index = static_cast<std::size_t>(known - empty_kinds_.begin());
  if (known == empty_kinds_.end() && index < kMostKinds) {
    const TargetWorkload::Free free = target_.freeOn(node);
    const std::int64_t size = target_.sizeOf(free);
    empty_kinds_.push_back({.kind = kind, .cost = costOf(free, size), .size = size, .scored = {}});
  }
  return index;
}

const PackingScore::NodeTerms& PackingScore::termsOf(NodeIndex node) {
  if (terms_.size() < state_.slots()) terms_.resize(state_.slots());
  NodeTerms& terms = terms_[node];
  if (terms.snapshot == snapshot_ && terms.version == state_.nodeVersion(node)) return terms;
  terms.snapshot = snapshot_;
  terms.version = state_.nodeVersion(node);
  terms.empty_kind = emptyKindOf(node);
  if (terms.empty_kind < kMostKinds) {
    terms.size = empty_kinds_[terms.empty_kind].size;
    terms.cost = empty_kinds_[terms.empty_kind].cost;
  } else {
    const TargetWorkload::Free free = target_.freeOn(node);
    terms.size = target_.sizeOf(free);
    terms.cost = costOf(free, terms.size);
  }
  return terms;
}

std::int64_t PackingScore::score(NodeIndex node, const Requests& requests) {
  const NodeTerms& terms = termsOf(node);
  if (terms.empty_kind == kMostKinds) return scoreWith(terms, node, requests);
  EmptyKind& empty = empty_kinds_[terms.empty_kind];
  if (empty.scored != requests) {
    empty.scored = requests;
    empty.score = scoreWith(terms, node, requests);
  }
  return empty.score;
}

std::int64_t PackingScore::scoreWith(const NodeTerms& before, NodeIndex node,
                                     const Requests& requests) const {
  TargetWorkload::Free free = target_.freeOn(node);
  const TargetWorkload::Amounts had = free.amounts;
  const bool empty = state_.requested(kPods, node) == 0;
  std::int64_t spoiled = 0;
  const std::uint32_t asked = target_.take(free, requests, spoiled);
  std::int64_t cost = costOf(free, before.size) - before.cost + scaled(spoiled, weights_.devices);
  if (weights_.scarcity > 0) cost += scaled(target_.scarceRoom(free, asked), weights_.scarcity);
  if (weights_.stranding > 0) {
    // A pod that opens a node for its GPUs leaves the others to pods that need less beside them.
    // If it paid for these, it would open the nodes that have the fewest GPUs.
    const std::uint32_t exempt = empty ? asked : 0;
    cost += scaled(target_.strandedOf(free.amounts, exempt) - target_.strandedOf(had, exempt),
                   weights_.stranding);
  }
  if (weights_.opening > 0 && empty) {
    cost += weights_.opening * kUnit - scaled(target_.sizeFor(free, asked), weights_.opening_size);
  }
  const std::int64_t used = std::max<std::int64_t>(before.size - target_.roomOf(free), 0);
  cost -= scaled(used, weights_.fullness);
  cost += overcommitment(node, requests) * kUnit;
  const std::int64_t quantum = weights_.quantum * kUnit;
  // A pod that wastes nothing costs zero in mode Pack: that is no border between two steps.
  if (weights_.mode == PackingMode::kPack) cost += quantum / 4;
  const bool ranked = weights_.large_first && !(empty && target_.isSpare(node));
  const std::int64_t front = ranked ? target_.rankOf(node, kTies - 1) : 0;
  return -floorDiv(cost, quantum) * kTies + front;
}

double PackingScore::waste(NodeIndex node) const {
  return static_cast<double>(target_.wasteOf(target_.freeOn(node))) / kUnit;
}

double PackingScore::imbalance(NodeIndex node) const {
  const TargetWorkload::Free free = target_.freeOn(node);
  return static_cast<double>(target_.imbalanceOf(free, target_.sizeOf(free))) / kUnit;
}

}  // namespace stowage::placement
