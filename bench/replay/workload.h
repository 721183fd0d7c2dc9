// Workload: a cluster, and the pods that come and go, as plain numbers. A trace, a generator or a
// snapshot of a real cluster makes one; replay() places its pods by a policy.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

namespace stowage::replay {

// Shares of one device, where a resource consists of devices.
inline constexpr std::int64_t kDeviceShares = 1000;
inline constexpr std::int64_t kMiB = 1024 * 1024;
// The default weights of Packing: cores + GiB / 8 + 32 for each GPU.
inline constexpr double kMilliCoreWeight = 0.001;
inline constexpr double kByteWeight = 1.0 / (8 * 1024 * kMiB);
inline constexpr double kGpuWeight = 32;
inline constexpr std::size_t kNoResource = ~std::size_t{0};

struct Workload {
  using Amounts = std::vector<std::int64_t>;  // [resource], in the units of ClusterState
  using Kind = std::uint32_t;                 // the value of a label, such as the GPU model
  struct Node {
    Amounts amounts;
    Kind kind = 0;
  };
  // What one pod asks for.
  struct Shape {
    Amounts amounts;
    std::vector<Kind> kinds;          // nodes that it accepts; empty: all
    std::uint32_t limited_group = 0;  // of these pods ...
    std::uint32_t most_on_node = 0;   // ... one node may have so many; 0: no limit
  };
  struct Pod {
    std::uint32_t shape = 0;
    std::uint32_t key = 0;  // equal for the pods of one controller
  };
  struct Event {
    double time = 0;  // seconds
    bool departure = false;
    std::uint32_t pod = 0;
  };

  // The price of a node.
  [[nodiscard]] double costOf(const Amounts& amounts) const {
    double cost = 0;
    for (std::size_t r = 0; r < weights.size(); ++r)
      cost += weights[r] * static_cast<double>(amounts[r]);
    return cost;
  }

  std::string name;
  std::vector<std::string> resources;  // "cpu" and "memory" come first
  std::size_t devices = kNoResource;   // the resource that consists of devices
  std::vector<double> weights;         // [resource]: the price of one unit
  std::vector<Node> nodes;             // in slot order, which decides between equal nodes
  std::vector<Shape> shapes;
  std::vector<Pod> pods;
  std::vector<Event> events;
};

}  // namespace stowage::replay
