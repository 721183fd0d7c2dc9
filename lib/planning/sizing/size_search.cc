#include "planning/sizing/size_search.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <optional>
#include <vector>

#include "conventions/capacity_labels.h"

namespace stowage::planning {
namespace {

// A smaller gain is not worth replacing a pool.
constexpr double kMinSizingGain = 0.05;
// Neither is a gain below 10 dollars a month at approximate list prices.
constexpr double kMinListPriceGain = 10.0 / 730;
// The search does not look for improvements below this share of the cost.
constexpr double kSizingPrecision = 0.01;
// What burstable types can use all the time grows with their memory: a t3.large has 600m for 8 GiB.
constexpr double kBaselineMilliCpuPerGib = 75;
constexpr double kRoundingSlack = 1e-9;

// Unless the user has offered the type, a smaller node must leave this share of its size to the
// workloads, and the node count may grow only by a limited factor. Each node also costs a disk,
// addresses and licences, which no price here includes.
constexpr double kMinUsableShare = 0.5;
constexpr std::size_t kMaxNodeGrowth = 2;
// One larger node could hold the pods of a pool, but its failure would stop all of them.
constexpr double kMinNodesForFailover = 2;

// Pods do not fill a node exactly. This estimate of the gap, as a share of the largest pod, only
// decides the order in which types are tried.
constexpr double kGapPerNode = 0.25;
// Giving up without a result loses the whole saving, so the first result may take more effort.
constexpr std::size_t kFirstResultEffortFactor = 2;
// The lower bound is usually too small, because pods do not fill nodes exactly. The first trial
// therefore adds one node for every 25 nodes.
constexpr std::size_t kFirstGuessDivisor = 25;
// The smallest number of nodes that works is usually close to the lower bound. The search therefore
// tries the number that is one third of the way from the lower bound to the upper bound.
constexpr std::size_t kRangeDivisor = 3;

struct SizeCandidate {
  const NodeType* type;
  std::size_t min_count;
  double likely_cost;  // includes the gaps that pods leave on each node
};

class SizeSearch {
 public:
  using Method = PoolTrial::Method;

  SizeSearch(PoolTrial& trial, const SizingCluster& cluster, const SpareCapacity& spare,
             const NodePool& pool, const SizeLimits& limits)
      : trial_(trial),
        cluster_(cluster),
        pool_(pool),
        limits_(limits),
        max_cost_((1 - kMinSizingGain) * pool.capacity.cost) {
    for (const SizingCluster::Id id : trial.pods()) {
      const PodDemand& demand = cluster.pods()[id].demand;
      total_ = total_ + demand.expected;
      used_cpu_ += demand.used_cpu;
      largest_ = largest_.max(demand.expected);
      if (spare.of(id).reach == SpareCapacity::Reach::kPool)
        protected_ = protected_ + (spare.of(id).covers_usage ? demand.expected : demand.requested);
    }
  }

  SizeChoice run(const NodeTypes& types) && {
    for (const kubeapi::PodPtr& pod : pool_.finished) {
      const Demand requested = cluster_.demands().of(*pod).requested;
      if (requested.fitsIn(trial_.usableOn(types.current)))
        largest_finished_ = largest_finished_.max(requested);
    }
    std::vector<SizeCandidate> candidates;
    for (const NodeType& type : types.candidates) {
      if (const auto candidate = candidateOf(type, types.current)) candidates.push_back(*candidate);
    }
    std::ranges::stable_sort(candidates, {}, &SizeCandidate::likely_cost);
    for (const SizeCandidate& candidate : candidates) searchCount(candidate);
    tryNodeForNode(types);
    for (const SizeCandidate& candidate : candidates) {
      if (candidate.type->origin == NodeType::Origin::kToday) tryShrinking(candidate);
    }
    if (best_.type == nullptr) explain(types, !candidates.empty());
    return std::move(best_);
  }

 private:
  [[nodiscard]] bool isSensible(const NodeType& type, const NodeType& current) const {
    if (type.origin == NodeType::Origin::kToday || type.origin == NodeType::Origin::kUser)
      return true;
    // A pool that already exceeds its baseline needs ordinary cores, and no other burstable type.
    const double gib_today = static_cast<double>(pool_.nodes.size()) * current.size.memory_gib;
    if (type.is_burstable && used_cpu_ > kBaselineMilliCpuPerGib * gib_today) return false;
    // With less memory for each core, the baseline of a core falls. Only usage can justify that.
    if (type.is_burstable && !cluster_.demands().hasUsage() &&
        type.size.memory_gib / type.size.cpu < current.size.memory_gib / current.size.cpu)
      return false;
    const Demand usable = trial_.usableOn(type);
    const double share = kMinUsableShare * cluster_.scope().options().max_fullness;
    return (type.size.cpu >= current.size.cpu || usable.cpu >= share * 1000 * type.size.cpu) &&
           (type.size.memory_gib >= current.size.memory_gib ||
            usable.memory >= share * kBytesPerGib * type.size.memory_gib);
  }

  [[nodiscard]] std::optional<SizeCandidate> candidateOf(const NodeType& type,
                                                         const NodeType& current) {
    const Demand usable = trial_.usableOn(type);
    if (!largest_.max({1, 1, 1}).fitsIn(usable) || !isSensible(type, current)) return std::nullopt;
    double count = total_.shareOf(usable);
    // After a node failure, pods may also use the capacity above --max-fullness.
    if (protected_.pods > 0)
      count = std::max(count, 1 + protected_.shareOf(cluster_.scope().options().max_fullness < 1
                                                         ? type.allocatable
                                                         : usable));
    if (type.is_burstable) {
      const double gib_today = static_cast<double>(pool_.nodes.size()) * current.size.memory_gib;
      count = std::max(
          count, std::min(gib_today, used_cpu_ / kBaselineMilliCpuPerGib) / type.size.memory_gib);
    }
    const double with_gaps = count * (1 + kGapPerNode * largest_.shareOf(usable));
    if (limits_.keeps_memory) {
      if (type.size.memory_gib < current.size.memory_gib) return std::nullopt;
      count = std::max(count, static_cast<double>(pool_.nodes.size()) * current.size.memory_gib /
                                  type.size.memory_gib);
    }
    if (type.origin != NodeType::Origin::kUser && pool_.nodes.size() > 1 && total_.pods > 1 &&
        !cluster_.scope().options().relax.headroom)
      count = std::max(count, kMinNodesForFailover);
    const std::size_t min_count = std::max(
        {static_cast<std::size_t>(std::ceil(count - kRoundingSlack)), trial_.zones(),
         std::min(pool_.nodes.size(), conventions::minimumPoolSizeOf(*pool_.nodes.front()))});
    if (!largest_finished_.fitsIn(usable)) {
      if (min_count <= maxCount(type)) too_small_for_finished_ = usable;
      return std::nullopt;
    }
    return SizeCandidate{
        &type, min_count,
        type.comparedPrice() * std::max(with_gaps, static_cast<double>(min_count))};
  }

  bool passes(const NodeType& type, std::size_t count) {
    gave_up_ = cluster_.effort() - effort_at_start_ >=
               (best_.type == nullptr ? kFirstResultEffortFactor : 1) * limits_.max_effort;
    return !gave_up_ && passes(type, count, Method::kReplace);
  }

  bool passes(const NodeType& type, std::size_t count, Method method) {
    if (const auto failure = trial_.run(type, count, method)) {
      if (!furthest_ || failure->kind > furthest_->kind) furthest_ = failure;
      return false;
    }
    best_.type = &type;
    best_.count = count;
    best_.method = method;
    max_cost_ = (1 - kSizingPrecision) * type.comparedPrice() * static_cast<double>(count);
    return true;
  }

  [[nodiscard]] double minBuiltInGain() const {
    return pool_.hasListPrice() ? std::min(1.0, kMinListPriceGain / pool_.capacity.list_price) : 0;
  }

  // Returns the highest count that would improve on the best result.
  [[nodiscard]] std::size_t maxCount(const NodeType& type) const {
    double max_cost = max_cost_;
    if (type.origin == NodeType::Origin::kBuiltIn)
      max_cost = std::min(max_cost, (1 - minBuiltInGain()) * pool_.capacity.cost);
    const auto enough =
        static_cast<double>(kMaxNodeGrowth * pool_.nodes.size() +
                            (type.origin == NodeType::Origin::kUser ? trial_.pods().size() : 0));
    return static_cast<std::size_t>(
        std::min(enough, max_cost / type.comparedPrice() + kRoundingSlack));
  }

  void searchCount(const SizeCandidate& candidate) {
    const NodeType& type = *candidate.type;
    std::size_t low = candidate.min_count;
    if (low > maxCount(type)) return;
    // The first type usually passes near its lower bound. One trial rules out most of the others.
    if (best_.type == nullptr) {
      const std::size_t guess = std::min(maxCount(type), low + low / kFirstGuessDivisor);
      if (!passes(type, guess)) low = guess + 1;
    }
    if (best_.type != &type && (low > maxCount(type) || !passes(type, maxCount(type)))) return;
    while (low <= maxCount(type)) {
      const std::size_t count = low + (maxCount(type) - low) / kRangeDivisor;
      const auto too_close =
          static_cast<std::size_t>(kSizingPrecision * static_cast<double>(count));
      if (!passes(type, count)) low = count + 1 + too_close;
    }
  }

  // A type that offers as much of everything holds today's placement, however full the nodes look.
  void tryNodeForNode(const NodeTypes& types) {
    const auto cheapest = std::ranges::find_if(types.candidates, [&](const NodeType& type) {
      return types.current.allocatable.fitsIn(type.allocatable) && isSensible(type, types.current);
    });
    if (cheapest != types.candidates.end() && pool_.nodes.size() <= maxCount(*cheapest))
      passes(*cheapest, pool_.nodes.size(), Method::kNodeForNode);
  }

  // Removing nodes restarts fewer pods, so a replacement must be clearly cheaper than that.
  void tryShrinking(const SizeCandidate& today) {
    const NodeType& type = *today.type;
    double max_cost = (1 - kMinSizingGain) * pool_.capacity.cost;
    if (best_.type != nullptr) {
      // Nobody replaces a pool by one of the same type to save a single node more.
      const double best_cost = best_.type->comparedPrice() * static_cast<double>(best_.count);
      max_cost = std::min(
          max_cost, best_cost / (1 - kMinSizingGain) + (best_.type == &type ? type.price : 0));
    }
    std::size_t low = best_.type == &type ? best_.count : today.min_count;
    auto high = static_cast<std::size_t>(max_cost / type.price + kRoundingSlack);
    for (std::size_t count = high; low <= high; count = (low + high) / 2) {
      if (trial_.costOf(type, count, Method::kShrink) > max_cost * (1 + kRoundingSlack) ||
          passes(type, count, Method::kShrink)) {
        high = count - 1;
      } else {
        low = count + 1;
      }
    }
  }

  void explain(const NodeTypes& types, bool has_candidates) {
    const std::string gain =
        minBuiltInGain() > kMinSizingGain ? "enough to be worth it" : "5 % or more";
    if (furthest_) {
      best_.reason = (gave_up_ ? "on the cheaper nodes that were tried, " : "on cheaper nodes, ") +
                     failureText();
    } else if (too_small_for_finished_) {
      const auto pod = std::ranges::find_if(pool_.finished, [&](const kubeapi::PodPtr& each) {
        return !cluster_.demands().of(*each).requested.fitsIn(*too_small_for_finished_);
      });
      best_.reason =
          "on cheaper nodes, " + snapshot::workloadNameOf(**pod) + " could not run again";
    } else if (limits_.keeps_memory && !types.candidates.empty()) {
      best_.reason =
          "many of its pods have no memory requests and their usage is unknown, so its memory is "
          "not reduced";
    } else if (types.candidates.empty()) {
      best_.reason =
          "none of the allowed types can be compared with today's type. A type needs a price on "
          "the same terms and the same architecture, and may share its cores only if today's type "
          "does";
    } else if (!has_candidates) {
      best_.reason = "no comparable type that was allowed is large enough for its pods";
    } else if (!types.cheaper_but_worse.empty()) {
      best_.reason = types.cheaper_but_worse + " (--instance-types compares it)";
    } else if (!types.notes.empty()) {
      best_.reason = "none of the types that could be compared saves " + gain;
    } else if (trial_.zones() > 1 && trial_.zones() == pool_.nodes.size()) {
      best_.reason = "it keeps a node in each of its zones, and no other type saves " + gain;
    } else {
      best_.reason = "it is well sized: no other type or count saves " + gain;
      best_.is_well_sized = true;
    }
  }

  [[nodiscard]] std::string failureText() const {
    const std::string workload = snapshot::workloadNameOf(*cluster_.pods()[furthest_->pod].object);
    switch (furthest_->kind) {
      case PoolTrial::Failure::Kind::kNoNode:
        return workload + " would not fit";
      case PoolTrial::Failure::Kind::kReplicas:
        return "too many replicas of " + workload + " would share a node or a zone";
      case PoolTrial::Failure::Kind::kPreference:
        return workload + " would lose its preferred placement (--allow preferences allows that)";
      case PoolTrial::Failure::Kind::kSpareCapacity:
        return workload +
               " would have no spare capacity after a node failure (--allow headroom allows that)";
      case PoolTrial::Failure::Kind::kScheduler:
        return "the scheduler would leave a pod of " + workload + " pending";
    }
    return {};
  }

  PoolTrial& trial_;
  const SizingCluster& cluster_;
  const NodePool& pool_;
  const SizeLimits& limits_;
  const std::size_t effort_at_start_ = cluster_.effort();
  Demand total_;
  Demand largest_;
  Demand largest_finished_;
  std::optional<Demand> too_small_for_finished_;  // what a cheaper type leaves to pods
  Demand protected_;  // of the pods that have spare capacity within the pool
  double used_cpu_ = 0;
  double max_cost_;
  SizeChoice best_;
  std::optional<PoolTrial::Failure> furthest_;
  bool gave_up_ = false;
};

}  // namespace

SizeChoice searchSize(PoolTrial& trial, const SizingCluster& cluster, const SpareCapacity& spare,
                      const NodePool& pool, const NodeTypes& types, const SizeLimits& limits) {
  return SizeSearch(trial, cluster, spare, pool, limits).run(types);
}

}  // namespace stowage::planning
