// RandomCluster fills a ModelCluster with random settings, nodes and workloads. Its Rng makes all
// random choices of a scenario, so that a seed reproduces it. Not thread safe.
#pragma once

#include <iterator>
#include <string>
#include <utility>

#include "base/rng.h"
#include "testing/rebalancing/model_cluster.h"

namespace stowage::testing {

class RandomCluster {
 public:
  RandomCluster(ModelCluster& cluster, std::uint64_t seed) : cluster_(cluster), rng_(seed) {}

  std::uint64_t below(std::uint64_t bound) { return rng_.below(bound); }
  bool oneIn(std::uint64_t n) { return below(n) == 0; }
  template <typename Items>
  auto& anyOf(Items& items) {
    return *std::next(items.begin(), static_cast<std::ptrdiff_t>(below(items.size())));
  }

  // `limited` allows time windows and low limits on moves. `with_full_nodes` adds nodes whose pods
  // cannot move, so that each zone has at least four nodes.
  void build(bool limited, bool with_full_nodes);
  void configure(const char* mode);
  // If this is called before build(), many workloads become Deployments with a single replica.
  void setStartFirst(std::string settings) { start_first_ = std::move(settings); }
  void openWindows();
  // Adds a random workload that has no pods yet.
  ModelWorkload& newWorkload(bool arrives);
  // Gives the workload a new revision, but prevents its rollout.
  void holdRollout(ModelWorkload& workload);
  // Lowers the pod's CPU request, as an in-place resize would.
  void shrink(ModelPod& pod);
  Symbol addNode(const char* cpu);
  void removeEmptyNodes();

 private:
  void chooseSettings(bool limited);
  void chooseJobRules(ModelWorkload& workload);
  void spread(ModelWorkload& workload);

  ModelCluster& cluster_;
  base::Rng rng_;
  std::string settings_;
  std::string windows_;
  std::string start_first_;  // If this is empty, the configuration has no startFirst field.
  std::size_t last_node_ = 0;
};

}  // namespace stowage::testing
