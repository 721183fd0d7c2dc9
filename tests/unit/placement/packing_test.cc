#include "placement/packing/packing.h"

#include <gtest/gtest.h>
#include <rapidcheck.h>
#include <rapidcheck/gtest.h>

#include <cstdint>
#include <limits>
#include <memory>
#include <string>
#include <vector>

#include "base/rng.h"
#include "placement/resource_fit.h"
#include "placement/shape_cache.h"

namespace stowage::placement {
namespace {

constexpr std::int64_t kMost = std::numeric_limits<std::int64_t>::max();

Requests pod(std::int64_t cpu, std::int64_t memory) {
  return Requests{{{kCpu, cpu}, {kMemory, memory}}, cpu, memory};
}

class PackingTest : public testing::Test {
 protected:
  NodeIndex addNode(std::int64_t cpu, std::int64_t memory, std::int64_t gpus = 0) {
    const NodeIndex node = state_.addNode("node-" + std::to_string(state_.slots()));
    state_.setAllocatable(
        node, std::vector<Amount>{{kCpu, cpu}, {kMemory, memory}, {kPods, 100}, {gpu_, gpus}});
    return node;
  }
  ClusterState state_;
  const ResourceId gpu_ = state_.acquireResource("nvidia.com/gpu");
};

TEST_F(PackingTest, WasteIsTheRoomThatThePodsToComeLeaveOver) {
  const NodeIndex node = addNode(4000, 8000);  // the mean node: 1,000 thousandths
  PackingScore score(state_, {});
  score.arrived(pod(1000, 2000));  // four copies fill the node
  ASSERT_TRUE(score.renewIfStale());
  EXPECT_NEAR(score.waste(node), 0, 0.1);
  state_.place(node, pod(500, 0));  // 3 copies use 3,000 and 6,000 of 3,500 and 8,000
  EXPECT_NEAR(score.waste(node), (125 + 250) / 2.0, 0.1);
  state_.place(node, pod(3000, 0));  // none fits: 500 and 8,000 are of no use
  EXPECT_NEAR(score.waste(node), (125 + 1000) / 2.0, 0.1);
}

TEST_F(PackingTest, ImbalanceIsTheVarianceOfTheFreeFractionsTimesTheSizeOfTheNode) {
  const NodeIndex small = addNode(4000, 8000);
  const NodeIndex large = addNode(12000, 24000);  // mean 8,000 and 16,000
  PackingScore score(state_, {});
  score.arrived(pod(1000, 2000));
  score.renewIfStale();
  EXPECT_NEAR(score.imbalance(small), 0, 0.1);
  state_.place(small, pod(2000, 0));  // 1/2 and 1: variance 1/16
  state_.place(large, pod(6000, 0));
  EXPECT_NEAR(score.imbalance(small), 500 / 16.0, 0.1);
  EXPECT_NEAR(score.imbalance(large), 1500 / 16.0, 0.1);
}

TEST_F(PackingTest, NodesInUseComeBeforeEmptyOnesAndFullerOnesBeforeOthers) {
  const NodeIndex empty = addNode(16000, 64000);
  const NodeIndex used = addNode(16000, 64000);
  const NodeIndex fuller = addNode(16000, 64000);
  PackingScore score(state_, {});
  const Requests requests = pod(1000, 4000);
  score.arrived(requests);
  score.renewIfStale();
  for (int i = 0; i < 4; ++i) state_.place(used, requests);
  for (int i = 0; i < 12; ++i) state_.place(fuller, requests);
  EXPECT_GT(score.score(used, requests), score.score(empty, requests));
  EXPECT_GT(score.score(fuller, requests), score.score(used, requests));
}

TEST_F(PackingTest, OfEmptyNodesTheLargeOneIsOpened) {
  const NodeIndex small = addNode(4000, 16000);
  const NodeIndex large = addNode(64000, 256000);
  PackingScore score(state_, {});
  const Requests requests = pod(1000, 4000);
  score.arrived(requests);
  score.renewIfStale();
  EXPECT_GT(score.score(large, requests), score.score(small, requests));
}

TEST_F(PackingTest, PodsWithoutGpusStayOffNodesWithFreeGpus) {
  const NodeIndex with_gpus = addNode(16000, 64000, 8);
  const NodeIndex without = addNode(16000, 64000);
  PackingScore score(state_, {});
  Requests gpu_pod = pod(2000, 8000);
  gpu_pod.amounts.push_back({gpu_, 1});
  const Requests requests = pod(2000, 8000);
  for (int i = 0; i < 8; ++i) score.arrived(i % 2 == 0 ? gpu_pod : requests);
  score.renewIfStale();
  EXPECT_GT(score.score(without, requests), score.score(with_gpus, requests));
}

TEST_F(PackingTest, APodGoesWhereItCompletesTheNode) {
  const NodeIndex memory_left = addNode(16000, 64000);
  const NodeIndex balanced = addNode(16000, 64000);
  PackingScore score(state_, {});
  const Requests memory_pod = pod(1000, 32000);
  for (int i = 0; i < 8; ++i) score.arrived(i % 2 == 0 ? pod(14000, 16000) : memory_pod);
  score.renewIfStale();
  state_.place(memory_left, pod(14000, 16000));
  state_.place(balanced, pod(7500, 32000));
  EXPECT_GT(score.score(memory_left, memory_pod), score.score(balanced, memory_pod));
}

TEST_F(PackingTest, ValuesLessThanAQuantumApartAreEqual) {
  const NodeIndex a = addNode(100000, 400000);
  const NodeIndex b = addNode(100000, 400000);
  const Requests requests = pod(1000, 4000);
  state_.place(a, pod(50000, 200000));
  state_.place(b, pod(51000, 204000));
  PackingWeights weights{.quantum = 1};
  PackingScore fine(state_, weights);
  fine.arrived(requests);
  fine.renewIfStale();
  EXPECT_GT(fine.score(b, requests), fine.score(a, requests));
  weights.quantum = 500;
  PackingScore coarse(state_, weights);
  coarse.arrived(requests);
  coarse.renewIfStale();
  EXPECT_EQ(coarse.score(b, requests), coarse.score(a, requests));
}

TEST_F(PackingTest, OfNodesWithinAQuantumTheOneWithMostCpuComesFirst) {
  const NodeIndex small = addNode(30000, 120000);
  const NodeIndex large = addNode(32000, 128000);
  const Requests requests = pod(1000, 4000);
  for (const bool large_first : {true, false}) {
    PackingScore score(state_, {.quantum = 10000, .large_first = large_first});
    score.arrived(requests);
    score.renewIfStale();
    EXPECT_EQ(score.score(large, requests) > score.score(small, requests), large_first);
    EXPECT_EQ(score.score(large, requests) / PackingScore::kTies,
              score.score(small, requests) / PackingScore::kTies);
  }
}

TEST_F(PackingTest, TheLastLargeNodesStayEmptyWhileSmallerOnesWasteAsLittle) {
  for (int i = 0; i < 10; ++i) addNode(30000, 120000);
  for (int i = 0; i < 10; ++i) addNode(32000, 128000);
  PackingScore score(state_, {.quantum = 10000});
  const Requests requests = pod(1000, 4000);
  score.arrived(requests);
  score.renewIfStale();
  const NodeIndex small = 0;
  const NodeIndex large = 16;
  const NodeIndex spare = 17;
  EXPECT_GT(score.score(large, requests), score.score(small, requests));
  EXPECT_GT(score.score(small, requests), score.score(spare, requests));
  state_.place(large, requests);
  state_.place(spare, requests);
  EXPECT_EQ(score.score(spare, requests), score.score(large, requests)) << "it is in use now";
}

// Two nodes with 8 GPUs, one of them in use. The usual pod takes a GPU and 10 cores.
class StrandingTest : public PackingTest {
 protected:
  StrandingTest() { usual_.amounts.push_back({gpu_, 1}); }
  // Whether the pod goes to the node in use.
  bool joins(const Requests& requests) {
    PackingScore score(state_, {});
    for (int i = 0; i < 9; ++i) score.arrived(usual_);
    score.arrived(requests);
    score.renewIfStale();
    return score.score(used_, requests) > score.score(empty_, requests);
  }
  const NodeIndex used_ = addNode(96000, 384000, 8);
  const NodeIndex empty_ = addNode(128000, 512000, 8);
  Requests usual_ = pod(10000, 40000);
};

TEST_F(StrandingTest, APodLeavesTheCpuThatFreeGpusNeed) {
  for (int i = 0; i < 4; ++i) state_.place(used_, usual_);
  EXPECT_TRUE(joins(pod(10000, 40000))) << "46 cores remain for 4 GPUs";
  EXPECT_FALSE(joins(pod(50000, 200000))) << "6 cores would remain";
}

TEST_F(StrandingTest, NoCpuIsKeptForGpusThatWillBeLeftOverAnyway) {
  state_.place(used_, usual_);
  for (int i = 0; i < 3; ++i) state_.place(used_, pod(10000, 40000));
  EXPECT_TRUE(joins(pod(50000, 200000)));
}

TEST_F(PackingTest, PackLeavesNodesForLargePodsWhereAnExtendedResourceIsLeftOver) {
  for (int i = 0; i < 40; ++i) addNode(96000, 384000, 100);
  PackingScore score(state_, packingWeights(PackingMode::kPack));
  // Pods for 60 % of the cpu and 30 % of the extended resource, then some that need a whole node.
  for (int i = 0; i < 75; ++i) {
    const std::int64_t cpu = i >= 72 ? 96000 : i % 3 == 0 ? 48000 : 24000;
    Requests requests = pod(cpu, 4 * cpu);
    requests.amounts.push_back({gpu_, cpu / 2000});
    score.arrived(requests);
    score.renewIfStale();
    NodeIndex best = kNoNode;
    for (NodeIndex node = 0; node < state_.slots(); ++node) {
      if (resourceFit(state_, node, requests, 0).fit != Fit::kFits) continue;
      if (best == kNoNode || score.score(node, requests) > score.score(best, requests)) best = node;
    }
    ASSERT_NE(best, kNoNode) << "pod " << i;
    state_.place(best, requests);
  }
}

// Nodes with GPUs that are shared in thousandths.
class PackTest : public PackingTest {
 protected:
  NodeIndex addGpuNode(std::int64_t cpu, std::size_t gpus) {
    const NodeIndex node = addNode(cpu, 4 * cpu, static_cast<std::int64_t>(gpus) * 1000);
    devices_.setCount(node, gpus);
    return node;
  }
  [[nodiscard]] Requests gpuPod(std::int64_t cpu, std::int64_t gpu) const {
    return Requests{{{kCpu, cpu}, {kMemory, cpu}, {gpu_, gpu}}, cpu, cpu};
  }
  void place(NodeIndex node, const Requests& requests) {
    devices_.take(node, requests.amounts.back().value);
    state_.place(node, requests);
  }
  Devices devices_{gpu_, 1000};
};

TEST_F(PackTest, AShareGoesWhereTheRestOfTheDeviceStaysUseful) {
  const NodeIndex half_free = addGpuNode(64000, 4);
  const NodeIndex barely = addGpuNode(64000, 4);
  PackingScore score(state_, packingWeights(PackingMode::kPack), &devices_);
  const Requests half = gpuPod(1000, 500);
  const Requests most = gpuPod(1000, 600);
  for (int i = 0; i < 100; ++i) score.arrived(i % 5 == 0 ? most : half);
  score.renewIfStale();
  place(half_free, half);            // 500 are left: a second half fills the device
  place(barely, gpuPod(1000, 400));  // 600 are left
  EXPECT_GT(score.score(half_free, half), score.score(barely, half));
  EXPECT_GT(score.score(barely, most), score.score(half_free, most));
}

TEST_F(PackTest, NodesThatFewPodsNeedStayFreeForThem) {
  // One node in ten takes the pods of 90 cores, and more will come than it has room for.
  std::vector<NodeIndex> nodes;
  for (int i = 0; i < 10; ++i) nodes.push_back(addGpuNode(i == 0 ? 96000 : 64000, 8));
  PackingScore score(state_, packingWeights(PackingMode::kPack), &devices_);
  const Requests usual = gpuPod(6000, 1000);
  const Requests large = gpuPod(90000, 8000);
  for (int i = 0; i < 70; ++i) score.arrived(i % 14 == 0 ? large : usual);
  score.renewIfStale();
  EXPECT_GT(score.score(nodes[1], usual), score.score(nodes[0], usual));
}

TEST_F(PackTest, NodesStayFreeForPodsOfSeveralRareShapesThatFillThemTogether) {
  // Each of three shapes will need a third of the large nodes.
  std::vector<NodeIndex> nodes;
  for (int i = 0; i < 100; ++i) nodes.push_back(addGpuNode(i < 10 ? 96000 : 64000, 8));
  PackingScore score(state_, packingWeights(PackingMode::kPack), &devices_);
  const Requests usual = gpuPod(4000, 1000);
  for (int i = 0; i < 700; ++i) score.arrived(usual);
  for (int i = 1; i <= 40; ++i) score.arrived(gpuPod(4000 + i, 1000));  // the tail that is cut
  for (int i = 0; i < 9; ++i) score.arrived(gpuPod(90000 + i % 3, 8000));
  score.renewIfStale();
  EXPECT_GT(score.score(nodes.back(), usual), score.score(nodes.front(), usual));
}

class OneNode final : public AcceptedNodes {
 public:
  explicit OneNode(NodeIndex node) : node_(node) {}
  [[nodiscard]] bool accepts(NodeIndex node) const override { return node == node_; }

 private:
  NodeIndex node_;
};

TEST_F(PackTest, NodesWithLabelsThatPodsAskForStayFreeForThem) {
  std::vector<NodeIndex> nodes;
  for (int i = 0; i < 10; ++i) nodes.push_back(addGpuNode(64000, 8));
  PackingScore score(state_, packingWeights(PackingMode::kPack), &devices_);
  const Requests requests = gpuPod(6000, 1000);
  for (int i = 0; i < 80; ++i) {
    score.arrived(requests, i % 8 == 0 ? 7 : 0,
                  [&] { return std::make_unique<OneNode>(nodes.front()); });
  }
  score.renewIfStale();
  EXPECT_GT(score.score(nodes[1], requests), score.score(nodes[0], requests));
}

TEST_F(PackingTest, EmptyNodesHaveTheirOwnScoresHoweverManyKindsThereAre) {
  for (int i = 0; i < 200; ++i) addNode(4000 + 500 * (i / 2), 16000, i % 4);
  const std::vector<Requests> pods = {pod(1000, 4000), pod(3000, 1000)};
  const auto prepare = [&](PackingScore& score) {
    for (const Requests& requests : pods) score.arrived(requests);
    score.renewIfStale();
  };
  PackingScore all(state_, {.quantum = 1});
  prepare(all);
  for (const Requests& requests : pods) {
    for (NodeIndex node = 0; node < state_.slots(); ++node) {
      PackingScore alone(state_, {.quantum = 1});
      prepare(alone);
      ASSERT_EQ(all.score(node, requests), alone.score(node, requests)) << node;
    }
  }
}

// As kube-scheduler's scores count them.
Requests podWithoutRequests() { return Requests{{}, 100, 200 * 1024 * 1024}; }

TEST_F(PackingTest, PodsWithoutRequestsFillANodeByWhatTheyCountForAndThenTheNext) {
  constexpr std::int64_t kGi = std::int64_t{1} << 30;
  for (int i = 0; i < 3; ++i) addNode(4000, 16 * kGi);
  PackingScore score(state_, {});
  const Requests requests = podWithoutRequests();
  std::vector<int> pods(3);
  for (int placed = 0; placed < 240; ++placed) {
    if (placed == 100) {
      EXPECT_EQ(pods, (std::vector<int>{40, 40, 20}));
    }
    score.arrived(requests);
    score.renewIfStale();
    NodeIndex best = 0;
    for (NodeIndex node = 1; node < 3; ++node) {
      if (score.score(node, requests) > score.score(best, requests)) best = node;
    }
    state_.place(best, requests);
    ++pods[best];
  }
  // Nodes that are all full by that count are overcommitted alike.
  for (const int on_node : pods) EXPECT_NEAR(on_node, 80, 4);
}

TEST_F(PackingTest, APodWithRequestsLeavesANodeThatOthersFillWithoutAny) {
  constexpr std::int64_t kGi = std::int64_t{1} << 30;
  const NodeIndex full = addNode(4000, 16 * kGi);
  const NodeIndex empty = addNode(4000, 16 * kGi);
  PackingScore score(state_, {});
  const Requests requests = pod(500, kGi);
  score.arrived(requests);
  score.renewIfStale();
  for (int i = 0; i < 35; ++i) state_.place(full, podWithoutRequests());
  EXPECT_GT(score.score(full, requests), score.score(empty, requests)) << "it just fits";
  state_.place(full, podWithoutRequests());
  EXPECT_LT(score.score(full, requests), score.score(empty, requests));
}

TEST_F(PackingTest, SnapshotIsTakenAnewWhileTheWindowFillsAndWhenMixOrClusterChange) {
  for (int i = 0; i < 32; ++i) addNode(4000, 8000);
  PackingScore score(state_, {.window = 64});
  EXPECT_TRUE(score.renewIfStale()) << "there is none yet";
  std::vector<int> renewed;
  for (int arrivals = 1; arrivals <= 200; ++arrivals) {
    score.arrived(pod(1000, 2000));
    if (score.renewIfStale()) renewed.push_back(arrivals);
  }
  EXPECT_EQ(renewed, (std::vector<int>{1, 2, 4, 8, 16, 32, 64})) << "then the mix stays the same";
  int until = 0;
  do {
    score.arrived(pod(2000, 2000));
    ++until;
  } while (!score.renewIfStale() && until < 100);
  EXPECT_GT(until, 5);
  EXPECT_LT(until, 32);
  addNode(4000, 8000);
  addNode(4000, 8000);
  EXPECT_FALSE(score.renewIfStale()) << "a sixteenth more nodes";
  addNode(4000, 8000);
  EXPECT_TRUE(score.renewIfStale());
}

TEST_F(PackingTest, AThousandKindsOfPodsLeaveABoundedTarget) {
  addNode(64000, 256000);
  PackingScore score(state_, {});
  for (int i = 1; i <= 2000; ++i) score.arrived(pod(i, 2 * i));
  score.renewIfStale();
  EXPECT_EQ(score.targets(), PackingScore::kMaxTargets);
}

TEST_F(PackingTest, AnEmptyClusterAndACapacityOfNothingAreNoTrouble) {
  PackingScore score(state_, {});
  score.arrived(pod(1000, 2000));
  EXPECT_TRUE(score.renewIfStale());
  const NodeIndex node = addNode(0, 0);
  score.renewIfStale();
  EXPECT_NO_FATAL_FAILURE((void)score.score(node, pod(1000, 2000)));
  EXPECT_NO_FATAL_FAILURE((void)score.score(node, Requests{}));
}

// Amounts from nothing to the largest there is, and settings of every size: no undefined behaviour
// (the sanitizers watch), and the remembered terms equal those of a score that remembers nothing.
RC_GTEST_PROP(PackingProperty, AnyAmountsGiveTheSameScoreWithAndWithoutMemory, ()) {
  const auto amount = rc::gen::weightedOneOf<std::int64_t>(
      {{6, rc::gen::inRange<std::int64_t>(0, 1000)},
       {1, rc::gen::element<std::int64_t>(1, kMost, kMost - 1, kMost / 2)},
       {1, rc::gen::inRange<std::int64_t>(0, kMost)}});
  ClusterState state;
  const ResourceId gpu = state.acquireResource("nvidia.com/gpu");
  const auto anyDemand = [&] {
    Requests requests;
    for (const ResourceId resource : {kCpu, kMemory, gpu}) {
      if (*rc::gen::arbitrary<bool>()) requests.amounts.push_back({resource, *amount + 0});
    }
    std::erase_if(requests.amounts, [](const Amount& a) { return a.value == 0; });
    return requests;
  };
  const auto factor = rc::gen::element<std::int64_t>(-5, 0, 1, 100, 2000, 1'000'000, kMost);
  const PackingWeights weights{*factor,
                               *factor,
                               *factor,
                               *factor,
                               *factor,
                               *factor,
                               *rc::gen::element<std::uint32_t>(0, 1, 8, 1024)};
  PackingScore warm(state, weights);
  PackingScore cold(state, weights);  // takes the same snapshots, but scores nothing until the end
  const int nodes = *rc::gen::inRange(1, 6);
  for (int i = 0; i < nodes; ++i) {
    const NodeIndex node = state.addNode("n" + std::to_string(i));
    state.setAllocatable(
        node,
        std::vector<Amount>{{kCpu, *amount}, {kMemory, *amount}, {kPods, *amount}, {gpu, *amount}});
  }
  Requests requests;
  for (int step = 0; step < 20; ++step) {
    requests = anyDemand();
    for (PackingScore* score : {&warm, &cold}) {
      score->arrived(requests);
      score->renewIfStale();
    }
    const auto node = static_cast<NodeIndex>(*rc::gen::inRange(0, nodes));
    const std::int64_t first = warm.score(node, requests);
    RC_ASSERT(warm.score(node, requests) == first);
    if (*rc::gen::arbitrary<bool>()) state.place(node, requests);
  }
  for (NodeIndex node = 0; node < state.slots(); ++node) {
    RC_ASSERT(warm.score(node, requests) == cold.score(node, requests));
  }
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

TEST_F(PackingTest, CachedChoicesEqualNaiveOnesWhileTheMixDrifts) {
  for (int i = 0; i < 100; ++i) addNode(4000 << (i % 3), 16000 << (i % 3), i % 5 == 0 ? 4 : 0);
  std::vector<Requests> demands;
  for (int i = 0; i < 10; ++i) demands.push_back(pod(100 << (i % 5), 300 << (i % 6)));
  demands.push_back(Requests{{{kCpu, 500}, {gpu_, 1}}, 500, 0});
  PackingScore score(state_, {.window = 64});
  PackingRules rules(state_, score, demands);
  ShapeCache cache(state_, rules, {{Normalise::kSteps, 1, true}}, 16);
  cache.setVerify(true);
  base::Rng rng(3);
  std::vector<std::pair<NodeIndex, ShapeId>> placed;
  for (int i = 0; i < 600; ++i) {
    const std::uint64_t from = i < 300 ? 0 : 5;
    const auto shape = static_cast<ShapeId>(from + rng.below(demands.size() - from));
    score.arrived(demands[shape]);
    if (score.renewIfStale()) cache.forgetScores();
    const Choice choice = cache.choose(shape);  // ends the process on a difference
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
