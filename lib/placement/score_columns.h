// A ScoreColumn says how the raw values of one score plugin are normalised to 0..100, how they are
// weighted, and whether they break ties.
// Source of the semantics: kube-scheduler framework/runtime/framework.go (RunScorePlugins) and
// plugins/helper/normalize_score.go, v1.36.3.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "placement/cluster_state.h"

namespace stowage::placement {

// How raw values become 0..100 over the feasible nodes.
enum class Normalise : std::uint8_t {
  kNone,         // already 0..100
  kMax,          // 100 * raw / max; all 0 when max is 0
  kMaxReversed,  // 100 - 100 * raw / max; all 100 when max is 0
  kMinMax,       // 100 * (raw - min) / (max - min); all 100 when equal
  kNearMax,      // 100 if raw is at most kNearMaxRange below max, else 0
};
inline constexpr std::int64_t kNearMaxRange = 2000;

// Converts a raw value to 0..100, given the range of the column over the feasible nodes. It
// truncates, and never overflows. ScoreIndex relies on it being monotonic in `raw`.
std::int64_t normalised(Normalise how, std::int64_t raw, std::int64_t lowest, std::int64_t highest);

struct ScoreColumn {
  Normalise normalise = Normalise::kNone;
  std::int64_t weight = 1;
  // If nodes have equal sums, the higher raw value of this column wins. Otherwise one outlier could
  // compress the differences between all other nodes to nothing. Only the first such column counts.
  bool raw_breaks_ties = false;
};

// Returns the position of the column that breaks ties, or columns.size() if there is none.
std::size_t tieColumn(std::span<const ScoreColumn> columns);

struct Choice {
  NodeIndex node = kNoNode;   // This stays kNoNode if no node is feasible.
  std::int64_t score = 0;     // weighted sum of normalised columns
  std::size_t feasible = 0;   // number of feasible nodes
  std::size_t evaluated = 0;  // nodes that this decision had to evaluate (cache misses)
  friend bool operator==(const Choice&, const Choice&) = default;
};

// The smallest and the largest raw value of some nodes; lowest > highest when there are none.
struct ScoreRange {
  std::int64_t lowest = INT64_MAX;
  std::int64_t highest = INT64_MIN;
  void add(std::int64_t value) {
    lowest = value < lowest ? value : lowest;
    highest = value > highest ? value : highest;
  }
  void add(const ScoreRange& other) {
    lowest = other.lowest < lowest ? other.lowest : lowest;
    highest = other.highest > highest ? other.highest : highest;
  }
};

// Computes the weighted sums of nodes without overflow. Columns in which all feasible nodes are
// equal are added up only once.
class ScoreSums {
 public:
  // `columns` must outlive this object. `ranges` has each column's range over the feasible nodes.
  ScoreSums(std::span<const ScoreColumn> columns, std::vector<ScoreRange> ranges);
  // The sum of a node with these raw values, one for each column.
  [[nodiscard]] std::int64_t of(const std::int64_t* raw) const;
  // Returns an upper bound for the sum of any node whose raw values are within these ranges.
  [[nodiscard]] std::int64_t bound(const ScoreRange* group) const;

 private:
  __extension__ using Wide = __int128;

  std::span<const ScoreColumn> columns_;
  std::vector<ScoreRange> ranges_;
  std::vector<std::size_t> differing_;
  Wide common_ = 0;
};

}  // namespace stowage::placement
