// Fgd: fragmentation gradient descent, the best published policy for shared GPUs (Weng et al.,
// "Beware of Fragmentation: Scheduling GPU-Sharing Workloads with Fragmentation Gradient Descent",
// USENIX ATC'23). A pod goes where the GPUs that typical pods cannot use grow least. As published,
// it knows the whole workload's distribution beforehand, and scores are integers, so that the first
// of about equal nodes wins.
#pragma once

#include <cstdint>
#include <vector>

#include "replay/policy.h"

namespace stowage::replay {

class Fgd final : public Score {
 public:
  explicit Fgd(Cluster& cluster);
  std::int64_t score(std::uint32_t shape, NodeIndex node) override;
  std::uint32_t device(std::uint32_t shape, NodeIndex node) override;

 private:
  struct Target {
    std::int64_t cpu = 0;
    std::int64_t gpu = 0;
    std::vector<Workload::Kind> kinds;
    double probability = 0;
  };
  struct Node {
    std::int64_t cpu = 0;
    Workload::Kind kind = 0;
    std::vector<std::int32_t> devices;
  };
  struct Placement {
    std::int64_t score = 0;
    std::uint32_t device = placement::kTightestDevice;
  };

  [[nodiscard]] Node nodeAt(NodeIndex node) const;
  [[nodiscard]] double fragmentation(const Node& node) const;
  [[nodiscard]] Placement best(std::uint32_t shape, NodeIndex node) const;

  const Cluster& cluster_;
  std::vector<Target> targets_;
};

}  // namespace stowage::replay
