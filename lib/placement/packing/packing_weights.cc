#include "placement/packing/packing_weights.h"

namespace stowage::placement {

PackingWeights packingWeights(PackingMode mode) {
  if (mode == PackingMode::kConsolidate) {
    return {.mode = mode,
            .stranding = {{{.points = 1000, .tolerance = 2, .forgives_remainder = true},
                           {.points = 2000, .tolerance = 1.5}}},
            .device_shares = 6,
            .partitions = 0.15,
            .fullness = 200,
            .many_pods = 200,
            .opening = 200,
            .price = 2000,
            .demand = 20'000,
            .last_of_size = 4000,
            .last_of_pool = 2000,
            .pinning = 650,  // This is just above opening, fullness and many_pods together.
            .share_of_demand_in_use = 0.1,
            .quantum = 20};
  }
  return {.mode = mode,
          .stranding = {{{.points = 0.7}, {.points = 0.7}}},
          .fragmentation = 1,
          .device_shares = 9,
          .partitions = 0.5,
          .demand = 500,
          .last_of_size = 1000,
          .last_of_pool = 500,
          .quantum = 50};
}

}  // namespace stowage::placement
