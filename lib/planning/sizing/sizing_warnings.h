// SizingWarnings says what a user must know before replacing a pool. Belongs to one thread. Its
// arguments outlive it.
#pragma once

#include <string>
#include <vector>

#include "planning/sizing/size_search.h"

namespace stowage::planning {

class SizingWarnings {
 public:
  SizingWarnings(const SizingCluster& cluster, const PodRelations& relations)
      : cluster_(cluster), relations_(relations) {}

  // Returns whole sentences. It expects a trial on which accept() was called.
  [[nodiscard]] std::vector<std::string> about(const NodePool& pool, const PoolTrial& trial,
                                               const NodeType& today, const SizeChoice& choice,
                                               const Risks& risks) const;

 private:
  const SizingCluster& cluster_;
  const PodRelations& relations_;
};

}  // namespace stowage::planning
