// Applies random changes to a cluster. ShapeCache must always choose the same node as a search
// without a cache, and each node's requested amounts must equal the sum over its pods. A shape
// stands for all pods with the same scheduling requirements.
#include <gtest/gtest.h>
#include <rapidcheck.h>
#include <rapidcheck/gtest.h>

#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "placement/cluster_state.h"
#include "placement/resource_fit.h"
#include "placement/shape_cache.h"

namespace stowage::placement {
namespace {

constexpr int kShapes = 5;
constexpr int kNames = 4;  // the number of scalar resources

// Filters by resources and by a node label. The first score depends on the node's fullness, the
// second on the label and a per-shape value, and the third on a value that all nodes share.
class ModelRules : public NodeRules {
 public:
  explicit ModelRules(const ClusterState& state) : state_(state) {}
  FilterResult check(ShapeId shape, NodeIndex node) override {
    if (label(node) == shape) return FilterResult{.rule = 0, .fit = Fit::kUnresolvable};
    return resourceFit(state_, node, demands[shape], 1);
  }
  void score(ShapeId shape, NodeIndex node, std::span<std::int64_t> raw) override {
    raw[0] = state_.requested(kCpu, node) - state_.allocatable(kCpu, node) / 2;
    raw[1] = (label(node) + own[shape]) % kShapes;
    raw[2] = (state_.free(kMemory, node) + shape) % (shared + 1);
  }
  [[nodiscard]] std::uint32_t label(NodeIndex node) const {
    return labels.at(state_.nodeName(node).str());
  }
  std::vector<Requests> demands{kShapes};
  std::map<std::string, std::uint32_t> labels;
  std::int64_t shared = 3;
  std::vector<std::uint32_t> own = std::vector<std::uint32_t>(kShapes);

 private:
  const ClusterState& state_;
};

struct Placed {
  std::string node;
  Requests requests;
};

// Changes a cluster at random, and keeps a plain list of its nodes and pods for comparison.
class History {
 public:
  explicit History(std::vector<ScoreColumn> columns)
      : columns_(std::move(columns)), cache_(state_, rules_, columns_, 3) {
    for (int i = 0; i < kNames; ++i) {
      dims_.push_back(state_.acquireResource("example.com/" + std::to_string(i)));
    }
  }
  void step() {
    switch (*rc::gen::inRange(0, 13)) {
      case 0:
      case 1:
        return addNode();
      case 2:
        return removeNode();
      case 3:
        return setAllocatable();
      case 4:
        return touch();
      case 5:
        return place();
      case 6:
        return remove();
      case 7:
        return changeShape();
      case 8:
        rules_.shared = *rc::gen::inRange(0, 50);
        return cache_.forgetScores();
      case 9: {
        const ShapeId shape = *rc::gen::inRange(0, kShapes);
        rules_.own[shape] = *rc::gen::inRange(0, kShapes);
        return cache_.forgetScores(shape);
      }
      default:
        return choose();
    }
  }
  void addNode() {
    const std::string name = "n" + std::to_string(*rc::gen::inRange(0, 150));
    if (state_.findNode(name) == kNoNode) names_.push_back(name);
    rules_.labels.emplace(name, *rc::gen::inRange(0, kShapes));
    const NodeIndex node = state_.addNode(name);
    state_.setAllocatable(node, std::vector<Amount>{{kCpu, amount()}, {kPods, amount()}});
  }
  void checkSums() {
    for (NodeIndex node = 0; node < state_.slots(); ++node) {
      std::map<ResourceId, double> expected;
      for (const Placed& placed : placed_) {
        if (!state_.present(node) || placed.node != state_.nodeName(node).str()) continue;
        ++expected[kPods];
        for (const Amount& amount : placed.requests.amounts) {
          expected[amount.resource] += static_cast<double>(amount.value);
        }
      }
      for (ResourceId resource = 0; resource < state_.resources(); ++resource) {
        const double most = 9223372036854775807.0;
        RC_ASSERT(static_cast<double>(state_.requested(resource, node)) ==
                  std::min(expected[resource], most));
      }
    }
  }

 private:
  // Returns a small amount in most cases, and occasionally a huge one.
  static std::int64_t amount() {
    return *rc::gen::weightedOneOf<std::int64_t>(
        {{9, rc::gen::inRange<std::int64_t>(0, 40)},
         {1, rc::gen::just<std::int64_t>(std::int64_t{1} << 62)}});
  }
  Requests requests() {
    Requests requests{.amounts = {}, .non_zero_cpu = amount(), .non_zero_memory = amount()};
    for (ResourceId resource = 0; resource < kFirstScalar + dims_.size(); ++resource) {
      if (resource == kPods || !*rc::gen::weightedElement<bool>({{1, true}, {2, false}})) continue;
      requests.amounts.push_back({resource, amount() + 1});
    }
    return requests;
  }
  std::string anyNode() { return *rc::gen::elementOf(names_); }
  void removeNode() {
    if (names_.empty()) return;
    const std::string name = anyNode();
    state_.removeNode(state_.findNode(name));
    std::erase(names_, name);
    std::erase_if(placed_, [&](const Placed& p) { return p.node == name; });
    rules_.labels.erase(name);
  }
  void setAllocatable() {
    if (names_.empty()) return;
    std::vector<Amount> amounts;
    for (ResourceId resource = 0; resource < kFirstScalar + dims_.size(); ++resource) {
      if (*rc::gen::arbitrary<bool>()) amounts.push_back({resource, amount()});
    }
    state_.setAllocatable(state_.findNode(anyNode()), amounts);
  }
  void touch() {
    if (names_.empty()) return;
    const std::string name = anyNode();
    rules_.labels[name] = *rc::gen::inRange(0, kShapes + 1);
    state_.touch(state_.findNode(name));
  }
  void place() {
    if (names_.empty()) return;
    placed_.push_back({anyNode(), requests()});
    state_.place(state_.findNode(placed_.back().node), placed_.back().requests);
  }
  void remove() {
    if (placed_.empty()) return;
    const auto index = *rc::gen::inRange<std::size_t>(0, placed_.size());
    state_.remove(state_.findNode(placed_[index].node), placed_[index].requests);
    placed_.erase(placed_.begin() + static_cast<std::ptrdiff_t>(index));
  }
  void changeShape() {
    const ShapeId shape = *rc::gen::inRange(0, kShapes);
    rules_.demands[shape] = requests();
    cache_.forget(shape);
  }
  void choose() {
    const ShapeId shape = *rc::gen::inRange(0, kShapes);
    const Choice naive = chooseNaively(state_, rules_, columns_, shape);
    const Choice cached = cache_.choose(shape);
    RC_ASSERT(cached.node == naive.node);
    RC_ASSERT(cached.score == naive.score);
    RC_ASSERT(cached.feasible == naive.feasible);
    const auto verdicts = cache_.verdicts(shape);
    RC_ASSERT(verdicts.size() == state_.slots());
    for (NodeIndex node = 0; node < verdicts.size(); ++node) {
      RC_ASSERT(verdicts[node] ==
                (state_.present(node) ? rules_.check(shape, node) : FilterResult{}));
    }
    if (cached.node == kNoNode || !*rc::gen::arbitrary<bool>()) return;
    placed_.push_back({state_.nodeName(cached.node).str(), rules_.demands[shape]});
    state_.place(cached.node, rules_.demands[shape]);
  }

  ClusterState state_;
  ModelRules rules_{state_};
  std::vector<ScoreColumn> columns_;
  ShapeCache cache_;
  std::vector<ResourceId> dims_;
  std::vector<std::string> names_;
  std::vector<Placed> placed_;
};

RC_GTEST_PROP(ShapeCacheProperty, CachedChoicesAndSumsEqualNaiveOnesAfterAnyChanges, ()) {
  const auto how = rc::gen::element(Normalise::kNone, Normalise::kMax, Normalise::kMaxReversed,
                                    Normalise::kMinMax);
  std::vector<ScoreColumn> columns(3);
  for (ScoreColumn& column : columns) {
    column = {*how, *rc::gen::inRange<std::int64_t>(0, 4), *rc::gen::arbitrary<bool>()};
  }
  History history(columns);
  const int nodes = *rc::gen::inRange(0, 150);  // can exceed one block of the cache
  for (int i = 0; i < nodes; ++i) history.addNode();
  const int steps = *rc::gen::inRange(0, 400);
  for (int i = 0; i < steps; ++i) history.step();
  history.checkSums();
}

// Acquires and releases resource names at random. A name must keep its ID while it is in use, two
// names must never share an ID, and freed IDs must be reused.
RC_GTEST_PROP(ClusterStateProperty, ResourceIdsAreUniqueWhileInUseAndReusedAfterwards, ()) {
  ClusterState state;
  std::map<std::string, std::pair<ResourceId, int>> held;
  std::size_t most_held = 0;
  const int steps = *rc::gen::inRange(0, 300);
  for (int i = 0; i < steps; ++i) {
    const std::string name = "example.com/" + std::to_string(*rc::gen::inRange(0, 30));
    const auto found = held.find(name);
    if (found != held.end() && *rc::gen::arbitrary<bool>()) {
      state.releaseResource(found->second.first);
      if (--found->second.second == 0) held.erase(found);
      continue;
    }
    const ResourceId resource = state.acquireResource(name);
    if (found != held.end()) RC_ASSERT(resource == found->second.first);
    held[name].first = resource;
    ++held[name].second;
    most_held = std::max(most_held, held.size());
  }
  std::map<ResourceId, std::string> owner;
  for (const auto& [name, hold] : held) {
    RC_ASSERT(owner.emplace(hold.first, name).second);
    RC_ASSERT(state.resourceName(hold.first).str() == name);
  }
  RC_ASSERT(state.resources() == kFirstScalar + most_held);
}

}  // namespace
}  // namespace stowage::placement
