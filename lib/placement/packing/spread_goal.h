// Says why a pod would pass over its best node. The later goals justify a higher cost.
#pragma once

#include <cstdint>

namespace stowage::placement {

enum class SpreadGoal : std::uint8_t {
  kBetterNodeInUse,  // Another node is a little safer, but that justifies no empty node.
  kFewerOnNode,      // The best node has most of the replicas.
  kSecondZone,       // Its zone has all of them.
  kSecondNode,       // It has all of them, or it or its zone would get a quorum's majority.
};

}  // namespace stowage::placement
