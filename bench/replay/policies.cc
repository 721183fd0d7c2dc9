#include <algorithm>
#include <array>
#include <memory>
#include <vector>

#include "placement/balanced_allocation/balanced_allocation.h"
#include "placement/least_allocated/least_allocated.h"
#include "placement/most_allocated/most_allocated.h"
#include "placement/packing/packing.h"
#include "replay/policies/best_score.h"
#include "replay/policies/fgd.h"
#include "replay/policies/packing.h"
#include "replay/policies/random_choice.h"
#include "replay/policy.h"

namespace stowage::replay {
namespace {

using placement::PackingMode;
using placement::PackingWeights;

// All nodes are equal: the first one that fits is selected.
class FirstFit final : public Score {
 public:
  explicit FirstFit(Cluster& /*cluster*/) {}
  std::int64_t score(std::uint32_t /*shape*/, NodeIndex /*node*/) override { return 0; }
};

// The node that has least left, as a mean of its resources, as integers of 0 to 100. Amounts are
// compared with the largest node's.
class BestFit final : public Score {
 public:
  explicit BestFit(Cluster& cluster) : cluster_(cluster) {
    const Workload& workload = cluster.workload();
    largest_.assign(workload.resources.size(), 0);
    for (const Workload::Node& node : workload.nodes) {
      for (std::size_t r = 0; r < largest_.size(); ++r) {
        largest_[r] = std::max(largest_[r], node.amounts[r]);
      }
    }
    // With devices, the published policy compares cpu and GPUs alone.
    if (workload.devices != kNoResource) largest_[1] = 0;
  }
  std::int64_t score(std::uint32_t shape, NodeIndex node) override {
    double left = 0;
    double counted = 0;
    for (std::size_t r = 0; r < largest_.size(); ++r) {
      if (largest_[r] == 0) continue;
      const std::int64_t free = cluster_.state().free(cluster_.resource(r), node) -
                                cluster_.workload().shapes[shape].amounts[r];
      left += static_cast<double>(free) / static_cast<double>(largest_[r]);
      counted += 1;
    }
    return counted == 0 ? 0 : static_cast<std::int64_t>(100 * (1 - left / counted));
  }

 private:
  const Cluster& cluster_;
  Workload::Amounts largest_;
};

// kube-scheduler's NodeResourcesFit with MostAllocated, for cpu, memory and the third resource.
class MostAllocated final : public Score {
 public:
  explicit MostAllocated(Cluster& cluster) : cluster_(cluster) {
    for (std::size_t r = 0; r < std::min<std::size_t>(cluster.workload().resources.size(), 3);
         ++r) {
      resources_.push_back({cluster.resource(r), 1});
    }
  }
  std::int64_t score(std::uint32_t shape, NodeIndex node) override {
    return placement::mostAllocated(cluster_.state(), node, cluster_.requests(shape), resources_);
  }

 private:
  const Cluster& cluster_;
  std::vector<placement::WeightedResource> resources_;
};

// The scores of kube-scheduler's default profile that look at resources.
class KubeDefault final : public Score {
 public:
  explicit KubeDefault(Cluster& cluster) : cluster_(cluster) {}
  std::int64_t score(std::uint32_t shape, NodeIndex node) override {
    constexpr std::array<placement::WeightedResource, 2> kWeighted = {
        {{placement::kCpu, 1}, {placement::kMemory, 1}}};
    constexpr std::array<placement::ResourceId, 2> kResources = {placement::kCpu,
                                                                 placement::kMemory};
    const placement::Requests& requests = cluster_.requests(shape);
    return placement::leastAllocated(cluster_.state(), node, requests, kWeighted) +
           placement::balancedAllocation(cluster_.state(), node, requests, kResources);
  }

 private:
  const Cluster& cluster_;
};

template <typename Compared>
PolicyEntry byScore(const char* name) {
  return {name, [](Cluster& cluster, std::uint64_t /*seed*/) -> std::unique_ptr<Policy> {
            return std::make_unique<BestScore>(cluster, std::make_unique<Compared>(cluster));
          }};
}

PolicyEntry packing(const char* name, const PackingWeights& weights) {
  return {name, [weights](Cluster& cluster, std::uint64_t /*seed*/) -> std::unique_ptr<Policy> {
            return std::make_unique<BestScore>(cluster,
                                               std::make_unique<Packing>(cluster, weights));
          }};
}

}  // namespace

std::span<const PolicyEntry> policies() {
  static const std::vector<PolicyEntry> kAll = {
      packing("Packing/Consolidate", packingWeights(PackingMode::kConsolidate)),
      packing("Packing/Pack", packingWeights(PackingMode::kPack)),
      byScore<FirstFit>("FirstFit"),
      byScore<BestFit>("BestFit"),
      byScore<Fgd>("FGD"),
      byScore<MostAllocated>("MostAllocated"),
      byScore<KubeDefault>("kube-scheduler default"),
      {"Random/2/FewestPods",
       [](Cluster& cluster, std::uint64_t seed) -> std::unique_ptr<Policy> {
         return std::make_unique<RandomChoice>(cluster, seed, 2, nullptr);
       }},
      {"Random/16/Pack",
       [](Cluster& cluster, std::uint64_t seed) -> std::unique_ptr<Policy> {
         return std::make_unique<RandomChoice>(cluster, seed, 16, packScore(cluster));
       }},
  };
  return kAll;
}

const PolicyEntry* findPolicy(const std::string& name) {
  const std::span<const PolicyEntry> all = policies();
  const auto found = std::ranges::find(all, name, &PolicyEntry::name);
  return found == all.end() ? nullptr : &*found;
}

std::unique_ptr<Score> packScore(Cluster& cluster) {
  return std::make_unique<Packing>(cluster, packingWeights(PackingMode::kPack));
}

}  // namespace stowage::replay
