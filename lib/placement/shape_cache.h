// ShapeCache keeps the filter results (verdicts) and raw scores of each shape on each node, until
// that node changes. Pods with the same scheduling requirements share a shape, so the next pod of a
// Deployment evaluates only a few nodes. Beyond `max_shapes`, the least recently used shape is
// dropped. With setVerify(true), the cache also evaluates all nodes, and ends the process if a
// result differs. Single-threaded.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <unordered_map>
#include <vector>

#include "placement/cluster_state.h"
#include "placement/filter_result.h"
#include "placement/score_columns.h"
#include "placement/selection/selection.h"

namespace stowage::placement {

using ShapeId = std::uint32_t;

// The interface through which the cache runs the scheduler's plugins on one node.
class NodeRules {
 public:
  virtual ~NodeRules() = default;
  // The full verdict of all filters. Must depend on nothing but the shape and that node's state.
  virtual FilterResult check(ShapeId shape, NodeIndex node) = 0;
  // The cache calls this after the filters and before the scores, so that each can be timed.
  virtual void checked() {}
  // Raw value for each column; called for feasible nodes only.
  virtual void score(ShapeId shape, NodeIndex node, std::span<std::int64_t> raw) = 0;
};

// Filters and scores every node without a cache. ShapeCache::choose() must give the same result.
Choice chooseNaively(const ClusterState& state, NodeRules& rules,
                     std::span<const ScoreColumn> columns, ShapeId shape);

class ScoreIndex;

class ShapeCache {
 public:
  // `state` and `rules` outlive the cache. `max_shapes` below 1 counts as 1.
  ShapeCache(const ClusterState& state, NodeRules& rules, std::vector<ScoreColumn> columns,
             std::size_t max_shapes);
  ~ShapeCache();
  ShapeCache(const ShapeCache&) = delete;
  ShapeCache& operator=(const ShapeCache&) = delete;

  // Forgets everything cached for a shape (its rules changed, or it is gone).
  void forget(ShapeId shape);
  // Forgets the scores of all shapes, but keeps their verdicts.
  void forgetScores() { ++score_epoch_; }
  // Forgets the scores of one shape; its verdicts stay.
  void forgetScores(ShapeId shape);

  // Returns the best feasible node. Only the nodes that have changed since the shape's last use are
  // evaluated.
  Choice choose(ShapeId shape);
  // Replaces `out` by the nodes that are feasible by the cached verdicts, in the order of slots.
  void feasible(ShapeId shape, std::vector<NodeIndex>& out);
  // Sets `out` to the total scores of `candidates`, which must be feasible and sorted. `extra` is
  // empty, or has each candidate's points from scores that cannot be cached by node.
  void totals(ShapeId shape, std::span<const NodeIndex> candidates,
              std::span<const std::int64_t> extra, std::vector<ScoredNode>& out);
  // The scores of the shape's feasible nodes, up to date. Valid until the next call.
  const ScoreIndex& index(ShapeId shape);
  // Returns the current verdict of every slot, valid until the next call. A slot without a node has
  // kFits, so check ClusterState::present().
  std::span<const FilterResult> verdicts(ShapeId shape);
  // Brings up to date and returns one node's verdict.
  FilterResult verdict(ShapeId shape, NodeIndex node);

  void setVerify(bool verify) { verify_ = verify; }
  // Returns the number of cached shapes.
  [[nodiscard]] std::size_t size() const { return entries_.size(); }

 private:
  struct Entry;

  Entry& entryOf(ShapeId shape);
  void evictLeastRecentlyUsed();
  // Updates the shape's verdicts and scores, and sets `evaluated` to the number of nodes it read.
  Entry& refresh(ShapeId shape, std::size_t& evaluated);
  void check(ShapeId shape, Entry& entry, NodeIndex node);
  void score(ShapeId shape, Entry& entry, NodeIndex node);
  void rescoreOthers(ShapeId shape, Entry& entry, std::size_t& evaluated);
  void collectChanged(Entry& entry);
  void verifyEntry(ShapeId shape, const Entry& entry);

  const ClusterState& state_;
  NodeRules& rules_;
  const std::vector<ScoreColumn> columns_;
  const std::size_t max_shapes_;
  bool verify_ = false;
  std::uint64_t score_epoch_ = 0;
  std::uint64_t uses_ = 0;
  std::unordered_map<ShapeId, std::unique_ptr<Entry>> entries_;
  std::vector<NodeIndex> changed_;        // A reused buffer of refresh().
  std::vector<std::int64_t> raw_;         // A reused buffer of verifyEntry().
  std::vector<std::uint64_t> node_mark_;  // The value of mark_ when each node was last refreshed.
  std::uint64_t mark_ = 0;
};

}  // namespace stowage::placement
