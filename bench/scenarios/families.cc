#include "scenarios/families.h"

#include <algorithm>

namespace stowage::scenarios {
namespace {

using Pools = std::vector<NodePool>;

std::vector<Family> allFamilies() {
  const Pools one_size = {{200, 16, 64}};
  const Pools four_sizes = {{50, 4, 16}, {50, 8, 32}, {50, 16, 64}, {50, 32, 128}};
  const Pools few_large = {{90, 4, 16}, {70, 8, 32}, {40, 16, 64}, {20, 64, 256}};
  const Pools ratios = {{70, 16, 32}, {70, 8, 32}, {70, 8, 64}};
  const Pools small = {{240, 2, 8, 0, false, 29}};
  const Pools with_gpus = {{90, 8, 32}, {90, 16, 64}, {20, 48, 192, 4}};
  const Pools with_pool = {{60, 16, 64, 0, true}, {80, 8, 32}, {60, 16, 64}};
  const Pools with_small_pool = {{40, 16, 64, 0, true}, {100, 8, 32}, {80, 16, 64}};
  const Pools sizes_with_pool = {{34, 4, 16},           {34, 8, 32},           {34, 16, 64},
                                 {34, 32, 128},         {16, 4, 16, 0, true},  {16, 8, 32, 0, true},
                                 {16, 16, 64, 0, true}, {16, 32, 128, 0, true}};
  const Pools with_expensive = {{60, 4, 16},
                                {70, 8, 32},
                                {70, 16, 64, 0, true, 110, "large"},
                                {18, 32, 256, 0, true, 110, "memory"}};
  Pools everything = four_sizes;
  everything.push_back({30, 16, 128, 0, true});
  everything.push_back({10, 96, 768, 8});
  return {
      {.name = "one-size", .pools = one_size},
      {.name = "one-size-churn", .pools = one_size, .course = Course::kChurn},
      {.name = "sizes-half-full", .pools = four_sizes},
      {.name = "sizes-quarter-full", .pools = four_sizes, .load = 0.25},
      {.name = "sizes-nearly-full", .pools = four_sizes, .load = 0.85, .restart = true},
      {.name = "sizes-churn", .pools = four_sizes, .course = Course::kChurn, .restart = true},
      {.name = "sizes-waves", .pools = four_sizes, .course = Course::kWaves},
      {.name = "sizes-shrink", .pools = four_sizes, .course = Course::kShrink},
      {.name = "small-pods", .pools = few_large, .load = 0.3, .pod_size = 0.25},
      {.name = "memory-ratios", .pools = ratios},
      {.name = "without-requests", .pools = four_sizes, .without_requests = 0.2},
      {.name = "agents-without-requests",
       .pools = small,
       .pod_size = 0.5,
       .agents_without_requests = true},
      {.name = "soft-spreading", .pools = four_sizes, .soft_spreading = 0.5},
      {.name = "anti-affinity", .pools = four_sizes, .anti_affinity = 0.25},
      {.name = "gpu-pool", .pools = with_gpus, .gpu_load = 0.6},
      {.name = "gpu-pods-last",
       .pools = with_gpus,
       .gpu_load = 0.8,
       .special_last = true,
       .restart = true},
      {.name = "selected-pool", .pools = with_pool, .selecting = 0.3, .restart = true},
      {.name = "selected-pool-last",
       .pools = with_small_pool,
       .selecting = 0.2,
       .special_last = true},
      {.name = "large-pods-last", .pools = few_large, .load = 0.45, .large_pods_last = 12},
      {.name = "other-scheduler", .pools = four_sizes, .other_scheduler = 0.02},
      {.name = "everything",
       .pools = everything,
       .gpu_load = 0.5,
       .course = Course::kChurn,
       .without_requests = 0.1,
       .soft_spreading = 0.2,
       .anti_affinity = 0.05,
       .selecting = 0.1,
       .restart = true},
      {.name = "sizes-selected-pool", .pools = sizes_with_pool, .selecting = 0.3},
      {.name = "expensive-pool", .pools = with_expensive, .selecting = 0.3, .cpu_bound = true},
  };
}

}  // namespace

std::span<const Family> families() {
  static const std::vector<Family> all = allFamilies();
  return all;
}

const Family* findFamily(std::string_view name) {
  const auto found = std::ranges::find(families(), name, &Family::name);
  return found == families().end() ? nullptr : &*found;
}

bool hasMixedSizes(const Family& family) {
  return std::ranges::any_of(family.pools, [&](const NodePool& pool) {
    return pool.gpus == 0 && pool.cores != family.pools.front().cores;
  });
}

}  // namespace stowage::scenarios
