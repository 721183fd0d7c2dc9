#include "placement/packing/packing.h"

#include <algorithm>
#include <cmath>

#include "placement/packing/stranding.h"
#include "placement/score_columns.h"

namespace stowage::placement {
namespace {

// In mode Consolidate, how well a pod fits a node counts between these. All nodes in use thus get
// the same points beside the pod's preferences (Normalise::kNearMax).
constexpr double kBestFit = -600;
constexpr double kWorstFit = 1400;
static_assert(kWorstFit - kBestFit <= kNearMaxRange);
// More than the other terms can add up to, in this order.
constexpr double kTakesSpare = 50'000;
constexpr double kTakesAllSpare = 75'000;
constexpr double kOvercommitted = 100'000;
constexpr double kStrandsScarceResource = 300'000;
constexpr double kFallback = 10'000'000;
// Demand counts from the first value to the second. Below it, the nodes will have room to spare
// even if twice as many pods come for them.
constexpr double kLeastDemand = 0.4;
constexpr double kMostDemand = 2;
// From this demand on, the nodes will be full before the rest of the cluster is.
constexpr double kShortDemand = 1;
// The share of the lower demand that counts on a node in use.
constexpr double kDemandInUse = 0.1;
// Between these values of Opening::slack(), stranding on plain nodes counts less and less.
constexpr double kLittleSlack = 0.03;
constexpr double kMuchSlack = 0.1;

}  // namespace

PackingScore::PackingScore(ClusterState& state, ClusterFacts& facts, const PackingWeights& weights,
                           const Devices* devices)
    : state_(state),
      facts_(facts),
      weights_(weights),
      typical_pods_(state, std::max<std::size_t>(weights.window, 1)),
      scale_(state),
      usage_(state, facts, scale_),
      fragmentation_(scale_, devices),
      scarcity_(scale_),
      opening_(scale_) {}

void PackingScore::arrived(const Requests& requests, const NodeSelection& selection) {
  typical_pods_.arrived(requests, selection);
  ++arrivals_;
}

bool PackingScore::renewIfStale() {
  const bool stale = snapshot_ == 0 || !usage_.update() || isStale();
  if (stale) renew();
  return stale;
}

void PackingScore::setDevices(const Devices* devices) {
  fragmentation_.setDevices(devices);
  renew();
}

bool PackingScore::isStale() const {
  constexpr std::int64_t kParts = 64;
  const auto has_moved = [&](NodeClass of) {
    const NodeUsage::Sums& then = sums_then_[of];
    const NodeUsage::Sums& now = usage_.sums()[of];
    return std::max({std::abs(now.capacity - then.capacity), std::abs(now.in_use - then.in_use),
                     std::abs(now.requested - then.requested)}) > then.capacity / kParts;
  };
  return arrivals_ >= renewal_due_ || has_moved(kPlain) || has_moved(kAccelerated);
}

void PackingScore::renew() {
  facts_.renew();
  const std::vector<TypicalPod> pods = typical_pods_.estimate(facts_);
  scale_.renew(facts_, pods);
  usage_.renew();
  fragmentation_.renew(pods);
  scarcity_.renew(facts_, usage_.all(), pods);
  if (weights_.price > 0) opening_.renew(usage_.all());
  ++snapshot_;
  sums_then_ = usage_.sums();
  // A snapshot reads all nodes and pods: so many arrivals share that work.
  const auto running = static_cast<std::uint64_t>(usage_.workloadPods());
  const auto longest =
      std::max<std::uint64_t>({weights_.window, running / 8, state_.nodeCount(), 1});
  renewal_due_ =
      arrivals_ + std::clamp<std::uint64_t>(3 * std::max(arrivals_, running), 1, longest);
}

void PackingScore::setPod(const Requests& requests) {
  if (pod_.snapshot == snapshot_ && pod_.requests == requests) return;
  pod_.requests = requests;
  ++pod_.number;
  pod_.snapshot = snapshot_;
  pod_.amounts = scale_.requested(requests.amounts);
  pod_.pod_class = scale_.classOf(pod_.amounts);
  pod_.best_effort = requests.amounts.empty() || requests.amounts.front().resource > kMemory;
}

PackingTerms PackingScore::terms(NodeIndex index, const Requests& requests, bool pinned,
                                 DeviceChoice choice) {
  if (snapshot_ == 0) renew();
  setPod(requests);
  const NodeUsage::Node& node = usage_.at(index);
  const Scarcity::Node& scarce = scarcity_.at(index);
  PackingTerms terms;
  // Only fragmentation depends on the labels that typical pods ask for.
  const std::uint64_t refusing = weights_.fragmentation > 0 ? scarce.refusing : 0;
  if (node.empty_kind < by_kind_.size() && fragmentation_.isWhole(index)) {
    // Kinds with the same labels get different places, and those with other labels mostly do.
    KindTerms& known = by_kind_[(node.empty_kind + refusing % 61) % by_kind_.size()];
    if (known.pod != pod_.number || known.refusing != refusing)
      known = {pod_.number, refusing, fitOf(index, node, refusing)};
    terms = known.terms;
  } else {
    terms = fitOf(index, node, refusing);
  }
  terms.scarcity += demandOf(node, scarce) + lastOf(node, scarce);
  // Spare capacity is used up before a pool that runs short.
  if (weights_.spare > 0 && demandAbove(kShortDemand, node, scarce) > 0)
    terms.scarcity += kTakesAllSpare;
  terms.partitions = weights_.partitions * static_cast<double>(choice.blocked);
  terms.fallback = kFallback * static_cast<double>(choice.skipped);
  if (pod_.best_effort) terms.overcommitment = overcommitmentOf(index);
  if (pinned || node.pinned_share > 0) {
    const double left = std::max(kWorstFit - terms.stranding - terms.fullness, 0.0);
    terms.pinning = std::min(pinningOf(node, pinned), left);
  }
  return terms;
}

// The terms that follow from the node's resources.
PackingTerms PackingScore::fitOf(NodeIndex index, const NodeUsage::Node& node,
                                 std::uint64_t refusing) {
  PackingTerms terms;
  terms.fragmentation = fragmentationOf(index, node, refusing);
  terms.stranding = strandingOf(node);
  if (scarcity_.strands(node, pod_.amounts)) terms.scarcity = kStrandsScarceResource;
  if (weights_.spare > 0) terms.spare = spareOf(node);
  if (weights_.mode == PackingMode::kPack) return terms;
  const double whole = scale_.worth(node.allocatable);
  if (!node.in_use) {
    const double doublings = std::log2(opening_.relativePrice(node, pod_.amounts));
    terms.opening = weights_.opening + weights_.price * doublings;
  } else if (whole > 0 && pod_.pod_class == node.node_class) {
    terms.fullness = -weights_.fullness * (1 - scale_.worth(node.free) / whole);
    // The more pods a node has, the less likely it is to become empty.
    if (node.node_class == kPlain) {
      const auto pods = static_cast<double>(node.workload_pods);
      terms.fullness -= weights_.many_pods * (1 - 1 / std::sqrt(pods));
    }
  }
  // Stranded accelerators are worth opening a node.
  if (node.node_class == kPlain) {
    terms.stranding =
        std::clamp(terms.stranding, kBestFit - terms.fullness, kWorstFit - terms.fullness);
  }
  return terms;
}

double PackingScore::fragmentationOf(NodeIndex index, const NodeUsage::Node& node,
                                     std::uint64_t refusing) {
  if (weights_.fragmentation == 0 && !fragmentation_.hasDevices()) return 0;
  Fragmentation::Free free = fragmentation_.freeOn(index, node.node_class, node.free, refusing);
  if (weights_.fragmentation == 0)
    return weights_.device_shares * fragmentation_.take(free, pod_.amounts);
  if (index >= fragmentation_of_.size()) fragmentation_of_.resize(state_.slots());
  KnownFragmentation& before = fragmentation_of_[index];
  if (before.snapshot != snapshot_ || before.version != node.version)
    before = {node.version, snapshot_, fragmentation_.of(free)};
  const double spoiled = fragmentation_.take(free, pod_.amounts);
  return weights_.fragmentation * (fragmentation_.of(free) - before.value) +
         weights_.device_shares * spoiled;
}

// Consolidate weighs it against opening a node, which must not depend on the size of the pod.
double PackingScore::strandingOf(const NodeUsage::Node& node) const {
  constexpr double kSmallestPod = 0.1;  // of the mean pod
  const PackingWeights::Stranding& weights = weights_.stranding[node.node_class];
  const double pods = strandedBy(scale_, node, pod_.amounts, weights);
  if (pods == 0) return 0;
  const ResourceScale::Amounts& mean = scale_.meanPod(node.node_class);
  if (weights_.mode == PackingMode::kPack)
    return weights.points * pods * scale_.capacity(mean, node.node_class);
  const double worth = scale_.worth(mean);
  if (worth <= 0) return 0;
  // Where pods leave gaps faster than others fill them, it is better to let nodes become empty.
  const double urgency =
      node.node_class == kPlain
          ? std::clamp((kMuchSlack - opening_.slack()) / (kMuchSlack - kLittleSlack), 0.0, 1.0)
          : 1;
  return urgency * weights.points * pods /
         std::max(scale_.worth(pod_.amounts) / worth, kSmallestPod);
}

double PackingScore::demandAbove(double least, const NodeUsage::Node& node,
                                 const Scarcity::Node& scarce) const {
  // A pod without accelerators takes none of a node's.
  if (scarce.demand <= least || pod_.pod_class != node.node_class) return 0;
  return weights_.demand * (std::min(scarce.demand, kMostDemand) - least);
}

// A node in use is already paid for. Unless its pool runs short, filling it is better than opening
// a large node of which little is needed.
double PackingScore::demandOf(const NodeUsage::Node& node, const Scarcity::Node& scarce) const {
  const double points = demandAbove(kLeastDemand, node, scarce);
  if (points == 0 || !node.in_use || node.node_class != kPlain ||
      weights_.mode == PackingMode::kPack)
    return points;
  return kDemandInUse * points + (1 - kDemandInUse) * demandAbove(kShortDemand, node, scarce);
}

double PackingScore::lastOf(const NodeUsage::Node& node, const Scarcity::Node& scarce) const {
  if (node.in_use) return 0;
  // A GPU cluster fills best when nodes of all kinds are left until the end.
  if (weights_.mode == PackingMode::kPack && node.node_class == kAccelerated)
    return scarce.rare_size ? weights_.last_of_size * scarce.last_of_size : 0;
  return weights_.last_of_size * scarce.last_of_size + weights_.last_of_pool * scarce.last_of_pool;
}

// Pods that may move pay too: they would else fill each node that a pinned pod has just opened.
double PackingScore::pinningOf(const NodeUsage::Node& node, bool pinned) const {
  if (!node.in_use) return 0;
  return weights_.pinning * (pinned ? 1 - node.pinned_share : node.pinned_share);
}

// If the pod takes spare capacity on every node, the node that keeps most of it is best.
double PackingScore::spareOf(const NodeUsage::Node& node) const {
  // It would leave accelerators idle, or give a large pod a far larger node.
  if (pod_.pod_class == kAccelerated || !node.in_use) return 0;
  double taken = 0;  // the share of the spare capacity
  for (const std::size_t r : {ResourceScale::kCpuAt, ResourceScale::kMemoryAt}) {
    const double spare = std::floor(weights_.spare * node.allocatable[r]);
    if (pod_.amounts[r] > 0 && spare > 0)
      taken = std::max(taken, 1 - (node.free[r] - pod_.amounts[r]) / spare);
  }
  return taken > 0 ? kTakesSpare + (kTakesAllSpare - kTakesSpare) * std::min(taken, 1.0) : 0;
}

// By the count of kube-scheduler's scores: 100m and 200Mi for a container without requests. Of
// nodes that are full by it, the least overcommitted one is best.
double PackingScore::overcommitmentOf(NodeIndex node) const {
  constexpr double kMost = 10;  // times the node
  const auto beyond = [&](ResourceId resource, std::int64_t counted, std::int64_t asked) {
    const auto whole = static_cast<double>(state_.allocatable(resource, node));
    return whole > 0 ? (static_cast<double>(counted) + static_cast<double>(asked)) / whole - 1 : 0;
  };
  const double most =
      std::max(beyond(kCpu, state_.nonZeroCpu(node), pod_.requests.non_zero_cpu),
               beyond(kMemory, state_.nonZeroMemory(node), pod_.requests.non_zero_memory));
  return most <= 0 ? 0 : kOvercommitted * (1 + std::min(most / kMost, 1.0));
}

std::int64_t PackingScore::score(NodeIndex node, const Requests& requests, bool pinned,
                                 DeviceChoice choice) {
  constexpr double kMostCost = 1e15;
  // Many pods cost nothing on many nodes: 0 must not be the border between two steps.
  constexpr double kOffset = 0.25;
  const std::int64_t quantum = std::max<std::int64_t>(weights_.quantum, 1);
  const double cost =
      std::clamp(terms(node, requests, pinned, choice).sum(), -kMostCost, kMostCost);
  return -quantum *
         static_cast<std::int64_t>(std::floor(cost / static_cast<double>(quantum) + kOffset));
}

bool PackingScore::isAlternative(const Requests& requests, NodeIndex best, NodeIndex other,
                                 bool may_open) {
  PackingTerms here = terms(best, requests);
  const PackingTerms there = terms(other, requests);
  const NodeUsage::Node& chosen = usage_.at(best);
  const NodeUsage::Node& node = usage_.at(other);
  // An empty node of the same pool is no scarcer than the one in use.
  if (!node.in_use) {
    const Scarcity::Node& scarce = scarcity_.at(best);
    here.scarcity += demandAbove(kLeastDemand, chosen, scarce) - demandOf(chosen, scarce);
  }
  const double last = lastOf(node, scarcity_.at(other));
  const bool consolidates = weights_.mode == PackingMode::kConsolidate;
  // Demand that the pod itself is part of, since it has no other nodes, is on both.
  const double tolerated = weights_.demand / 10 + (consolidates ? last : 0);
  if (there.scarcity > here.scarcity + tolerated) return false;
  if (there.overcommitment > 0 && here.overcommitment == 0) return false;
  if (there.spare > 0 && here.spare == 0 && !may_open) return false;
  if (node.in_use) return true;
  if (scarcity_.hasScarceResource(node) || (!consolidates && node.node_class == kAccelerated))
    return false;
  return may_open || there.sum() - here.scarcity <= kWorstFit;
}

bool PackingScore::isFullerAndAlike(NodeIndex node, NodeIndex other) {
  const NodeUsage::Node here = usage_.at(node);
  const NodeUsage::Node& there = usage_.at(other);
  return here.node_class == there.node_class &&
         scale_.worth(here.free) * scale_.worth(there.allocatable) <
             scale_.worth(there.free) * scale_.worth(here.allocatable);
}

std::int64_t PackingScore::meanPodsThatFit(const NodeUsage::Node& node) const {
  constexpr double kMostPods = 1e6;
  const ResourceScale::Amounts& mean = scale_.meanPod(node.node_class);
  double pods = std::min(node.free[ResourceScale::kPodsAt], kMostPods);
  for (std::size_t r = 0; r < scale_.resources().size(); ++r) {
    if (mean[r] > 0 && node.allocatable[r] > 0) pods = std::min(pods, node.free[r] / mean[r]);
  }
  return static_cast<std::int64_t>(pods);
}

}  // namespace stowage::placement
