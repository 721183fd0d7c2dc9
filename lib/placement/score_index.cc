#include "placement/score_index.h"

#include <algorithm>
#include <limits>
#include <numeric>
#include <utility>

namespace stowage::placement {
namespace {

constexpr std::size_t kBlock = 16;  // slots in a block
constexpr std::size_t kGroup = 24;  // blocks in a group

std::size_t partsOf(std::size_t whole, std::size_t part) { return (whole + part - 1) / part; }

}  // namespace

void ScoreIndex::Level::resize(std::size_t parts, std::size_t width) {
  counts.resize(parts, 0);
  ranges.resize(parts * width);
  stale.resize(parts, 0);
}

void ScoreIndex::Level::touch(std::size_t part) {
  if (stale[part] != 0) return;
  stale[part] = 1;
  stale_list.push_back(part);
}

void ScoreIndex::Level::clear(std::size_t part, std::size_t width) {
  stale[part] = 0;
  counts[part] = 0;
  std::fill_n(ranges.begin() + static_cast<std::ptrdiff_t>(part * width), width, ScoreRange());
}

void ScoreIndex::resize(std::size_t slots) {
  const std::size_t blocks = partsOf(slots, kBlock);
  feasible_.resize(slots, 0);
  raw_.resize(slots * columns_.size());
  blocks_.resize(blocks, columns_.size());
  groups_.resize(partsOf(blocks, kGroup), columns_.size());
}

void ScoreIndex::setFeasible(NodeIndex node, bool feasible) {
  if (feasible == this->feasible(node)) return;
  feasible_[node] = feasible ? 1 : 0;
  blocks_.touch(node / kBlock);
}

std::span<std::int64_t> ScoreIndex::change(NodeIndex node) {
  blocks_.touch(node / kBlock);
  return {raw_.data() + node * columns_.size(), columns_.size()};
}

void ScoreIndex::summarise() {
  for (const std::size_t block : blocks_.stale_list) {
    summariseBlock(block);
    groups_.touch(block / kGroup);
  }
  blocks_.stale_list.clear();
  for (const std::size_t group : groups_.stale_list) summariseGroup(group);
  groups_.stale_list.clear();
}

void ScoreIndex::summariseBlock(std::size_t block) {
  const std::size_t width = columns_.size();
  const std::size_t end = std::min((block + 1) * kBlock, feasible_.size());
  blocks_.clear(block, width);
  ScoreRange* ranges = blocks_.ranges.data() + block * width;
  for (std::size_t node = block * kBlock; node < end; ++node) {
    if (feasible_[node] == 0) continue;
    ++blocks_.counts[block];
    for (std::size_t c = 0; c < width; ++c) ranges[c].add(raw_[node * width + c]);
  }
}

void ScoreIndex::summariseGroup(std::size_t group) {
  const std::size_t width = columns_.size();
  const std::size_t end = std::min((group + 1) * kGroup, blocks_.counts.size());
  groups_.clear(group, width);
  ScoreRange* ranges = groups_.ranges.data() + group * width;
  for (std::size_t block = group * kGroup; block < end; ++block) {
    groups_.counts[group] += blocks_.counts[block];
    for (std::size_t c = 0; c < width; ++c) ranges[c].add(blocks_.ranges[block * width + c]);
  }
}

ScoreSums ScoreIndex::sumsOverAll() const {
  const std::size_t width = columns_.size();
  std::vector<ScoreRange> total(width);
  for (std::size_t group = 0; group < groups_.counts.size(); ++group) {
    for (std::size_t c = 0; c < width; ++c) total[c].add(groups_.ranges[group * width + c]);
  }
  return {columns_, std::move(total)};
}

void ScoreIndex::totalsOfSome(std::span<const NodeIndex> nodes,
                              std::vector<ScoredNode>& out) const {
  const ScoreSums sums = sumsOverAll();
  out.clear();
  for (const NodeIndex node : nodes)
    out.push_back({node, sums.of(raw(node).data()), tieValue(raw(node).data())});
}

Choice ScoreIndex::best(NodeIndex except) const {
  Choice choice;
  choice.feasible = count();
  if (choice.feasible == 0) return choice;
  const ScoreSums sums = sumsOverAll();
  FirstOfBest best;
  for (std::size_t group = 0; group < groups_.counts.size(); ++group) {
    if (mayWin(groups_, group, sums, best)) searchGroup(group, sums, except, best);
  }
  choice.node = best.selected().node;
  choice.score = best.selected().score;
  return choice;
}

BestFew ScoreIndex::bestFew(std::int64_t score) const {
  const ScoreSums sums = sumsOverAll();
  const std::size_t width = columns_.size();
  const std::uint8_t* feasible = feasible_.data();
  BestFew best;
  for (std::size_t block = 0; block < blocks_.counts.size() && tie_column_ < width; ++block) {
    if (!best.wouldKeep(blocks_.ranges[block * width + tie_column_].highest)) continue;
    const std::size_t end = std::min((block + 1) * kBlock, feasible_.size());
    for (std::size_t node = block * kBlock; node < end; ++node) {
      if (feasible[node] == 0) continue;
      const std::int64_t* raw = raw_.data() + node * width;
      if (best.wouldKeep(raw[tie_column_]) && sums.of(raw) == score)
        best.offer({static_cast<NodeIndex>(node), score, raw[tie_column_]});
    }
  }
  return best;
}

bool ScoreIndex::mayWin(const Level& level, std::size_t part, const ScoreSums& sums,
                        const FirstOfBest& best) const {
  if (level.counts[part] == 0) return false;
  const ScoreRange* ranges = level.ranges.data() + part * columns_.size();
  const std::int64_t tie = tie_column_ < columns_.size() ? ranges[tie_column_].highest : 0;
  return best.beatenBy(sums.bound(ranges), tie);
}

void ScoreIndex::searchGroup(std::size_t group, const ScoreSums& sums, NodeIndex except,
                             FirstOfBest& best) const {
  const std::size_t end = std::min((group + 1) * kGroup, blocks_.counts.size());
  for (std::size_t block = group * kGroup; block < end; ++block) {
    if (mayWin(blocks_, block, sums, best)) searchBlock(block, sums, except, best);
  }
}

void ScoreIndex::searchBlock(std::size_t block, const ScoreSums& sums, NodeIndex except,
                             FirstOfBest& best) const {
  const std::size_t end = std::min((block + 1) * kBlock, feasible_.size());
  for (std::size_t node = block * kBlock; node < end; ++node) {
    if (feasible_[node] == 0 || node == except) continue;
    const std::int64_t* raw = raw_.data() + node * columns_.size();
    best.offer({static_cast<NodeIndex>(node), sums.of(raw), tieValue(raw)});
  }
}

void ScoreIndex::totals(std::span<const NodeIndex> candidates, std::span<const std::int64_t> extra,
                        std::vector<ScoredNode>& out) const {
  const std::size_t width = columns_.size();
  out.resize(candidates.size());
  if (candidates.empty()) return;
  std::vector<ScoreRange> ranges(width);
  // Column by column, so that the range stays in registers.
  for (std::size_t c = 0; c < width; ++c) {
    ScoreRange range;
    for (const NodeIndex node : candidates) range.add(raw_[node * width + c]);
    ranges[c] = range;
  }
  const ScoreSums sums(columns_, std::move(ranges));
  for (std::size_t i = 0; i < candidates.size(); ++i) {
    const std::int64_t* raw = raw_.data() + candidates[i] * width;
    std::int64_t sum = sums.of(raw);
    if (!extra.empty() && __builtin_add_overflow(sum, extra[i], &sum)) {
      using Limits = std::numeric_limits<std::int64_t>;
      sum = extra[i] > 0 ? Limits::max() : Limits::min();
    }
    out[i] = {candidates[i], sum, tieValue(raw)};
  }
}

void ScoreIndex::list(std::vector<NodeIndex>& out) const {
  out.clear();
  for (std::size_t block = 0; block < blocks_.counts.size(); ++block) {
    if (blocks_.counts[block] == 0) continue;
    const std::size_t end = std::min((block + 1) * kBlock, feasible_.size());
    for (std::size_t node = block * kBlock; node < end; ++node) {
      if (feasible_[node] != 0) out.push_back(static_cast<NodeIndex>(node));
    }
  }
}

std::size_t ScoreIndex::count() const {
  return std::accumulate(groups_.counts.begin(), groups_.counts.end(), std::size_t{0});
}

NodeIndex ScoreIndex::at(std::size_t position) const {
  std::size_t group = 0;
  while (position >= groups_.counts[group]) position -= groups_.counts[group++];
  std::size_t block = group * kGroup;
  while (position >= blocks_.counts[block]) position -= blocks_.counts[block++];
  std::size_t node = block * kBlock;
  while (feasible_[node] == 0 || position > 0) position -= feasible_[node++];
  return static_cast<NodeIndex>(node);
}

bool ScoreIndex::distinguishes() const {
  const std::size_t width = columns_.size();
  for (std::size_t c = 0; c < width; ++c) {
    ScoreRange range;
    for (std::size_t at = c; at < groups_.ranges.size(); at += width) range.add(groups_.ranges[at]);
    if (range.lowest < range.highest) return true;
  }
  return false;
}

}  // namespace stowage::placement
