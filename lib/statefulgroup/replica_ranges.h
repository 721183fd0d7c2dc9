// ReplicaRanges: a set of replicas as a short text, small also for large groups. "0-24/0-2 25/1"
// are ordinals 0 to 2 of shards 0 to 24, and ordinal 1 of shard 25. Value type; immutable.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "statefulgroup/names.h"

namespace stowage::statefulgroup {

class ReplicaRanges {
 public:
  // Ignores entries that cannot be parsed.
  explicit ReplicaRanges(std::string_view text);

  [[nodiscard]] bool contains(Replica replica) const;

 private:
  struct Range {
    int first = 0;
    int last = 0;
    [[nodiscard]] bool contains(int number) const { return first <= number && number <= last; }
  };
  struct Entry {
    Range shards;
    std::vector<Range> ordinals;
  };
  static std::vector<Range> rangesIn(std::string_view list);

  std::vector<Entry> entries_;
};

// Encodes `replicas`, which must be sorted by shard and then by ordinal.
std::string replicaRanges(const std::vector<Replica>& replicas);

}  // namespace stowage::statefulgroup
