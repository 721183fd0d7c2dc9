// The weights of Packing's terms (packing.h), and those of its two modes. Plain values.
// docs/decisions/0003-packing.md shows what each term is worth.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

namespace stowage::placement {

enum class PackingMode : std::uint8_t {
  kConsolidate,  // the least cost of the nodes in use
  kPack,         // as many pods as possible before the cluster is full
};

// Each is the points for what its comment names. Capacity is in thousandths of the mean node.
struct PackingWeights {
  struct Stranding {
    double points = 0;     // Consolidate: as much stranded as the pod requests. Pack: a unit
    double tolerance = 1;  // stranding.h
    bool forgives_remainder = false;  // likewise
  };

  PackingMode mode = PackingMode::kConsolidate;
  std::array<Stranding, 2> stranding{};  // on a plain node, and on one with accelerators
  double fragmentation = 0;              // a unit of capacity that typical pods can no longer use
  double device_shares = 0;              // a unit of capacity that a share spoils on its device
  double partitions = 0;                 // a thousandth of a device in DeviceChoice::blocked
  double fullness = 0;                   // a full node, in its favour
  double many_pods = 0;                  // a plain node with very many pods, in its favour
  double opening = 0;  // the empty node that is cheapest for what pods will use of it
  double price = 0;    // each doubling of that price
  double demand = 0;   // Scarcity::Node
  double last_of_size = 0;
  double last_of_pool = 0;
  double pinning = 0;         // a pinned pod among only others, or the reverse
  double spare = 0;           // not points, but the share of cpu and memory to leave free
  std::int64_t quantum = 1;   // costs within one such step are equal
  std::size_t window = 1024;  // the arrivals that count beside the running pods
};

PackingWeights packingWeights(PackingMode mode);

}  // namespace stowage::placement
