// SizingWarnings says what a user must know before replacing a pool. Belongs to one thread. Its
// arguments outlive it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <set>
#include <string>
#include <unordered_map>
#include <vector>

#include "planning/sizing/size_search.h"

namespace stowage::planning {

class SizingWarnings {
 public:
  SizingWarnings(const SizingCluster& cluster, const PodRelations& relations);

  // Both functions expect a trial on which accept() was called.
  void addLosses(const PoolTrial& trial, Recommendation& recommendation) const;
  // Returns whole sentences.
  [[nodiscard]] std::vector<std::string> about(const NodePool& pool, const PoolTrial& trial,
                                               const NodeType& today,
                                               const SizeChoice& choice) const;

 private:
  [[nodiscard]] std::vector<const char*> restartRisksOf(SizingCluster::Id id) const;
  // Returns how many more such pods the new nodes could take.
  [[nodiscard]] double freeSlotsFor(const Demand& requested, const PoolTrial& trial) const;
  [[nodiscard]] std::set<std::string> autoscaledBeyond(const PoolTrial& trial) const;

  const SizingCluster& cluster_;
  const PodRelations& relations_;
  const simulation::EvictionApi evictions_;
  // How many more pods the HorizontalPodAutoscaler of each workload may add.
  std::unordered_map<std::string, std::int64_t> growth_;
};

}  // namespace stowage::planning
