// Tests PackingScore in isolation. scheduling/packing_plugin_test.cc tests it inside a scheduler.
#include "placement/packing/packing.h"

#include <gtest/gtest.h>
#include <rapidcheck.h>
#include <rapidcheck/gtest.h>

#include <cmath>
#include <cstdint>
#include <limits>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/rng.h"
#include "placement/resource_fit.h"
#include "placement/shape_cache.h"

namespace stowage::placement {
namespace {

Requests pod(std::int64_t cpu, std::int64_t memory) {
  return Requests{{{kCpu, cpu}, {kMemory, memory}}, cpu, memory};
}

// A minimal ClusterFacts that counts every pod as a workload pod. It lists no running pods, so the
// score learns the typical pods only from arrived(). A core and a GiB are each 1,000 units.
class BareFacts final : public ClusterFacts {
 public:
  BareFacts(const ClusterState& state, ResourceId gpu) : state_(state), gpu_(gpu) {}
  void occupancyOf(NodeIndex node, Occupancy& out) const override {
    out.workload_pods = state_.requested(kPods, node);
  }
  void visitWorkloadPods(const VisitPod& /*visit*/) const override {}
  [[nodiscard]] const std::vector<PoolLabel>& poolLabels() const override { return labels_; }
  [[nodiscard]] double weightOf(ResourceId resource) const override {
    if (resource == gpu_) return 32'000;
    if (resource == kMemory) return 0.125;
    return resource == kCpu ? 1 : 0;
  }
  [[nodiscard]] double priceOf(NodeIndex node) const override {
    double price = 0;
    for (const ResourceId resource : {kCpu, kMemory, gpu_})
      price += weightOf(resource) * static_cast<double>(state_.allocatable(resource, node));
    return price;
  }

 private:
  const ClusterState& state_;
  ResourceId gpu_;
  std::vector<PoolLabel> labels_;
};

class PackingTest : public testing::Test {
 protected:
  NodeIndex addNode(std::int64_t cpu, std::int64_t memory, std::int64_t gpus = 0) {
    const NodeIndex node = state_.addNode("node-" + std::to_string(state_.slots()));
    state_.setAllocatable(
        node, std::vector<Amount>{{kCpu, cpu}, {kMemory, memory}, {kPods, 100}, {gpu_, gpus}});
    return node;
  }
  // Returns a score that treats the given pods as the cluster's typical pods.
  std::unique_ptr<PackingScore> scoreFor(const std::vector<Requests>& typical,
                                         PackingMode mode = PackingMode::kConsolidate,
                                         const Devices* devices = nullptr) {
    auto score = std::make_unique<PackingScore>(state_, facts_, packingWeights(mode), devices);
    for (const Requests& requests : typical) score->arrived(requests);
    score->renewIfStale();
    return score;
  }
  [[nodiscard]] Requests gpuPod(std::int64_t cpu, std::int64_t gpus) const {
    return Requests{{{kCpu, cpu}, {kMemory, 4 * cpu}, {gpu_, gpus}}, cpu, 4 * cpu};
  }
  ClusterState state_;
  const ResourceId gpu_ = state_.acquireResource("nvidia.com/gpu");
  BareFacts facts_{state_, gpu_};
};

TEST_F(PackingTest, MatchesTheExampleInTheManual) {
  const NodeIndex a = addNode(16000, 64000);
  const NodeIndex b = addNode(16000, 64000);
  state_.place(a, pod(12000, 16000));
  state_.place(b, pod(4000, 32000));
  const auto score = scoreFor({pod(1000, 4000)});
  const PackingTerms on_a = score->terms(a, pod(2000, 2000));
  const PackingTerms on_b = score->terms(b, pod(2000, 2000));
  EXPECT_NEAR(on_a.stranding, 1167, 1);
  EXPECT_NEAR(on_a.fullness, -117, 1);
  EXPECT_NEAR(on_b.stranding, 0, 1);
  EXPECT_NEAR(on_b.fullness, -67, 1);
}

TEST_F(PackingTest, FragmentationIsTheCapacityThatTypicalPodsCannotFill) {
  const NodeIndex node = addNode(4000, 16000);  // terms are in thousandths of this node
  const auto score = scoreFor({pod(1000, 4000)}, PackingMode::kPack);
  EXPECT_NEAR(score->terms(node, pod(1000, 4000)).fragmentation, 0, 0.1);
  EXPECT_NEAR(score->terms(node, pod(500, 2000)).fragmentation, 125, 0.1) << "half a pod is left";
}

TEST_F(PackingTest, PrefersUsedNodesToEmptyOnesAndFullerNodesToEmptierOnes) {
  const NodeIndex empty = addNode(16000, 64000);
  const NodeIndex used = addNode(16000, 64000);
  const NodeIndex fuller = addNode(16000, 64000);
  const Requests requests = pod(1000, 4000);
  for (int i = 0; i < 4; ++i) state_.place(used, requests);
  for (int i = 0; i < 12; ++i) state_.place(fuller, requests);
  const auto score = scoreFor({requests});
  EXPECT_GT(score->score(used, requests), score->score(empty, requests) + kNearMaxRange);
  EXPECT_GT(score->score(fuller, requests), score->score(used, requests));
}

TEST_F(PackingTest, PrefersTheNodeThatThePodFillsExactly) {
  const NodeIndex emptier = addNode(16000, 64000);
  const NodeIndex exact = addNode(16000, 64000);
  const Requests requests = pod(4000, 15000);
  for (const NodeIndex node : {emptier, emptier, exact, exact, exact}) state_.place(node, requests);
  const auto score = scoreFor({requests});
  EXPECT_GT(score->score(exact, requests), score->score(emptier, requests));
}

TEST_F(PackingTest, PrefersASmallEmptyNodeUntilDemandWouldFillALargeOne) {
  const Requests requests = pod(1000, 4000);
  for (int i = 0; i < 40; ++i) addNode(16000, 64000);
  const NodeIndex large = 20;
  const NodeIndex small = addNode(2000, 8000);
  auto score = scoreFor({requests});
  EXPECT_GT(score->score(small, requests), score->score(large, requests));
  for (NodeIndex node = 0; node < large; ++node) state_.place(node, pod(16000, 64000));
  score = scoreFor({requests});
  EXPECT_GT(score->score(large, requests), score->score(small, requests));
}

TEST_F(PackingTest, PenalisesTakingTheCpuThatFreeGpusNeed) {
  const NodeIndex used = addNode(96000, 384000, 8);
  const NodeIndex empty = addNode(192000, 768000, 8);
  for (int i = 0; i < 4; ++i) state_.place(used, gpuPod(10000, 1));
  const auto score = scoreFor({gpuPod(10000, 1)});
  const auto joins = [&](const Requests& requests) {
    return score->score(used, requests) > score->score(empty, requests);
  };
  EXPECT_TRUE(joins(pod(10000, 40000))) << "46 cores remain for 4 GPUs";
  EXPECT_GT(score->terms(used, pod(50000, 200000)).stranding, 2000) << "6 cores would remain";
  EXPECT_EQ(score->terms(empty, pod(50000, 200000)).stranding, 0);
}

TEST_F(PackingTest, ScoresLessThanAQuantumApartAreEqual) {
  const NodeIndex a = addNode(100000, 400000);
  const NodeIndex b = addNode(100000, 400000);
  const Requests requests = pod(1000, 4000);
  state_.place(a, pod(50000, 200000));
  state_.place(b, pod(51000, 204000));
  PackingWeights weights = packingWeights(PackingMode::kConsolidate);
  weights.quantum = 1;
  PackingScore fine(state_, facts_, weights);
  EXPECT_GT(fine.score(b, requests), fine.score(a, requests));
  weights.quantum = 500;
  PackingScore coarse(state_, facts_, weights);
  EXPECT_EQ(coarse.score(b, requests), coarse.score(a, requests));
}

TEST_F(PackingTest, AGpuShareGoesWhereTheRemainderFitsTypicalPods) {
  Devices devices(gpu_, 1000);
  const NodeIndex half_free = addNode(64000, 256000, 4000);
  const NodeIndex barely = addNode(64000, 256000, 4000);
  for (const auto& [node, shares] : {std::pair(half_free, 500), {barely, 400}}) {
    devices.setCount(node, 4);
    devices.take(node, shares);
    state_.place(node, gpuPod(1000, shares));
  }
  const Requests half = gpuPod(1000, 500);
  const Requests most = gpuPod(1000, 600);
  const auto score = scoreFor({half, half, half, half, most}, PackingMode::kPack, &devices);
  EXPECT_GT(score->score(half_free, half), score->score(barely, half));
  EXPECT_GT(score->score(barely, most), score->score(half_free, most));
}

TEST_F(PackingTest, KeepsScarceNodesFreeForThePodsThatNeedThem) {
  // Only one of the ten nodes can run a pod of 90 cores, and more such pods are expected than fit
  // on it.
  for (int i = 0; i < 10; ++i) addNode(i == 0 ? 96000 : 64000, 384000, 8);
  std::vector<Requests> typical(13, gpuPod(6000, 1));
  typical.push_back(gpuPod(90000, 8));
  for (const PackingMode mode : {PackingMode::kConsolidate, PackingMode::kPack}) {
    const auto score = scoreFor(typical, mode);
    EXPECT_GT(score->score(1, typical[0]), score->score(0, typical[0]));
  }
}

TEST_F(PackingTest, CachedScoresOfEmptyNodesAreCorrectWithManyNodeSizes) {
  for (int i = 0; i < 200; ++i) addNode(4000 + 500 * (i / 2), 16000, i % 4);
  const std::vector<Requests> pods = {pod(1000, 4000), pod(3000, 1000)};
  const auto all = scoreFor(pods);
  for (const Requests& requests : pods) {
    for (NodeIndex node = 0; node < state_.slots(); ++node)
      ASSERT_EQ(all->score(node, requests), scoreFor(pods)->score(node, requests)) << node;
  }
}

TEST_F(PackingTest, SnapshotIsRenewedAsPodsArriveAndWhenTheClusterChanges) {
  for (int i = 0; i < 128; ++i) addNode(4000, 8000);
  PackingScore score(state_, facts_, {.window = 128});
  EXPECT_TRUE(score.renewIfStale()) << "there is none yet";
  std::vector<int> renewed;
  for (int arrivals = 1; arrivals <= 400; ++arrivals) {
    score.arrived(pod(1000, 2000));
    if (score.renewIfStale()) renewed.push_back(arrivals);
  }
  EXPECT_EQ(renewed, (std::vector<int>{1, 4, 16, 64, 192, 320}));
  state_.place(0, pod(1, 1));
  EXPECT_FALSE(score.renewIfStale());
  for (const NodeIndex node : {1, 2}) state_.place(node, pod(1, 1));
  EXPECT_TRUE(score.renewIfStale()) << "more than a 64th has been opened";
  addNode(4000, 8000);
  EXPECT_FALSE(score.renewIfStale());
  addNode(4000, 8000, 1);
  EXPECT_TRUE(score.renewIfStale()) << "the first GPU";
}

// Amounts range from zero to the largest int64, so that the sanitizers can detect overflows. A
// score with cached terms must give the same result as one without them.
RC_GTEST_PROP(PackingProperty, CachedTermsNeverChangeTheScore, ()) {
  constexpr std::int64_t kLargest = std::numeric_limits<std::int64_t>::max();
  const auto amount = rc::gen::weightedOneOf<std::int64_t>(
      {{6, rc::gen::inRange<std::int64_t>(0, 1000)},
       {1, rc::gen::element<std::int64_t>(1, kLargest, kLargest - 1, kLargest / 2)},
       {1, rc::gen::inRange<std::int64_t>(0, kLargest)}});
  ClusterState state;
  const ResourceId gpu = state.acquireResource("nvidia.com/gpu");
  BareFacts facts(state, gpu);
  PackingWeights weights =
      packingWeights(*rc::gen::element(PackingMode::kConsolidate, PackingMode::kPack));
  weights.quantum = *rc::gen::element<std::int64_t>(0, 1, 100, 1'000'000);
  weights.window = *rc::gen::element<std::size_t>(0, 1, 8, 1024);
  PackingScore warm(state, facts, weights);
  // `cold` sees the same pods as `warm`, but has no cached terms because it scores only at the end.
  PackingScore cold(state, facts, weights);
  const int nodes = *rc::gen::inRange(1, 6);
  for (int i = 0; i < nodes; ++i) {
    state.setAllocatable(
        state.addNode("n" + std::to_string(i)),
        std::vector<Amount>{{kCpu, *amount}, {kMemory, *amount}, {kPods, *amount}, {gpu, *amount}});
  }
  Requests requests;
  for (int step = 0; step < 20; ++step) {
    requests = {};
    for (const ResourceId resource : {kCpu, kMemory, gpu}) {
      const std::int64_t value = *amount;
      if (value > 0 && *rc::gen::arbitrary<bool>()) requests.amounts.push_back({resource, value});
    }
    for (PackingScore* score : {&warm, &cold}) {
      score->arrived(requests);
      score->renewIfStale();
    }
    const auto node = static_cast<NodeIndex>(*rc::gen::inRange(0, nodes));
    RC_ASSERT(std::isfinite(warm.terms(node, requests).sum()));
    if (*rc::gen::arbitrary<bool>()) state.place(node, requests);
  }
  for (NodeIndex node = 0; node < state.slots(); ++node)
    RC_ASSERT(warm.score(node, requests) == cold.score(node, requests));
}

class PackingRules : public NodeRules {
 public:
  PackingRules(const ClusterState& state, PackingScore& score, const std::vector<Requests>& demands)
      : state_(state), score_(score), demands_(demands) {}
  FilterResult check(ShapeId shape, NodeIndex node) override {
    return resourceFit(state_, node, demands_[shape], 0);
  }
  void score(ShapeId shape, NodeIndex node, std::span<std::int64_t> raw) override {
    raw[0] = score_.score(node, demands_[shape]);
  }

 private:
  const ClusterState& state_;
  PackingScore& score_;
  const std::vector<Requests>& demands_;
};

TEST_F(PackingTest, CachedChoicesEqualNaiveOnesWhileTheMixOfPodsChanges) {
  for (int i = 0; i < 100; ++i) addNode(4000 << (i % 3), 16000 << (i % 3), i % 5 == 0 ? 4 : 0);
  std::vector<Requests> demands = {gpuPod(500, 1)};
  for (int i = 0; i < 10; ++i) demands.push_back(pod(100 << (i % 5), 300 << (i % 6)));
  const auto score = scoreFor({});
  PackingRules rules(state_, *score, demands);
  ShapeCache cache(state_, rules, {{Normalise::kNearMax, 1, true}}, 16);
  cache.setVerify(true);
  base::Rng rng(3);
  std::vector<std::pair<NodeIndex, ShapeId>> placed;
  for (int i = 0; i < 600; ++i) {
    const std::uint64_t from = i < 300 ? 0 : 5;
    const auto shape = static_cast<ShapeId>(from + rng.below(demands.size() - from));
    score->arrived(demands[shape]);
    if (score->renewIfStale()) cache.forgetScores();
    const Choice choice = cache.choose(shape);  // aborts if the naive choice differs
    if (choice.node == kNoNode) continue;
    state_.place(choice.node, demands[shape]);
    placed.emplace_back(choice.node, shape);
    if (rng.below(3) == 0) {
      std::swap(placed[rng.below(placed.size())], placed.back());
      state_.remove(placed.back().first, demands[placed.back().second]);
      placed.pop_back();
    }
  }
  EXPECT_FALSE(placed.empty());
}

}  // namespace
}  // namespace stowage::placement
