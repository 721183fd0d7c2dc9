// ScoreIndex holds the raw scores of the feasible nodes for one shape, and finds the best node
// without reading them all. It summarises nodes in blocks, and blocks in groups. A search skips the
// groups and blocks that cannot win, and a change updates only one block and group. A search among
// 15,000 nodes therefore costs little more than one among 1,000. Single-threaded.
#pragma once

#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "placement/cluster_state.h"
#include "placement/score_columns.h"
#include "placement/selection/best_few.h"
#include "placement/selection/first.h"

namespace stowage::placement {

class ScoreIndex {
 public:
  // `columns` outlive the index.
  explicit ScoreIndex(std::span<const ScoreColumn> columns)
      : columns_(columns), tie_column_(tieColumn(columns)) {}

  // New slots start as not feasible.
  void resize(std::size_t slots);
  [[nodiscard]] std::size_t slots() const { return feasible_.size(); }

  [[nodiscard]] bool feasible(NodeIndex node) const { return feasible_[node] != 0; }
  // The raw values of a feasible node, one for each column.
  [[nodiscard]] std::span<const std::int64_t> raw(NodeIndex node) const {
    return {raw_.data() + node * columns_.size(), columns_.size()};
  }

  // After setFeasible() or change(), call summarise() before reading the index.
  void setFeasible(NodeIndex node, bool feasible);
  std::span<std::int64_t> change(NodeIndex node);
  void summarise();

  // Returns the node that selectFirst() would select. `except` counts for the normalisation, but is
  // never selected.
  [[nodiscard]] Choice best(NodeIndex except = kNoNode) const;
  // Returns the best of the nodes whose sum is `score`.
  [[nodiscard]] BestFew bestFew(std::int64_t score) const;
  // Sets `out` to the total scores of `candidates`, which must be feasible and sorted. `extra` is
  // empty, or has points to add for each candidate.
  void totals(std::span<const NodeIndex> candidates, std::span<const std::int64_t> extra,
              std::vector<ScoredNode>& out) const;
  // Like totals(), but normalises the scores over all feasible nodes, as best() does.
  void totalsOfSome(std::span<const NodeIndex> nodes, std::vector<ScoredNode>& out) const;
  // Replaces `out` by the feasible nodes in the order of slots.
  void list(std::vector<NodeIndex>& out) const;
  // Return the number of feasible nodes, and the one at a position, without reading all nodes.
  [[nodiscard]] std::size_t count() const;
  [[nodiscard]] NodeIndex at(std::size_t position) const;
  // Returns whether the feasible nodes differ in any score.
  [[nodiscard]] bool distinguishes() const;

 private:
  // The summaries of all blocks, or of all groups. Each block or group is one part.
  struct Level {
    std::vector<std::uint32_t> counts;  // The number of feasible nodes in each part.
    std::vector<ScoreRange> ranges;     // The range of each column in each part.
    std::vector<std::uint8_t> stale;
    std::vector<std::size_t> stale_list;
    void resize(std::size_t parts, std::size_t width);
    void touch(std::size_t part);
    void clear(std::size_t part, std::size_t width);
  };
  [[nodiscard]] ScoreSums sumsOverAll() const;
  void summariseBlock(std::size_t block);
  void summariseGroup(std::size_t group);
  [[nodiscard]] bool mayWin(const Level& level, std::size_t part, const ScoreSums& sums,
                            const FirstOfBest& best) const;
  void searchGroup(std::size_t group, const ScoreSums& sums, NodeIndex except,
                   FirstOfBest& best) const;
  void searchBlock(std::size_t block, const ScoreSums& sums, NodeIndex except,
                   FirstOfBest& best) const;
  [[nodiscard]] std::int64_t tieValue(const std::int64_t* raw) const {
    return tie_column_ < columns_.size() ? raw[tie_column_] : 0;
  }

  std::span<const ScoreColumn> columns_;
  std::size_t tie_column_;
  std::vector<std::int64_t> raw_;       // [slot][column]; meaningful for feasible nodes
  std::vector<std::uint8_t> feasible_;  // [slot]
  Level blocks_;
  Level groups_;
};

}  // namespace stowage::placement
