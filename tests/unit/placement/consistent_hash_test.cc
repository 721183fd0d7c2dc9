// Tests how many keys selectByHash moves and how evenly it spreads the load.
#include "placement/consistent_hash/consistent_hash.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <numeric>
#include <string>
#include <vector>

#include "base/rng.h"
#include "placement/selection/text_hash.h"

namespace stowage::placement {
namespace {

// A set of nodes on which a test places one pod for each of many keys.
class Ring {
 public:
  Ring(std::size_t nodes, double epsilon) : epsilon_(epsilon) {
    for (std::size_t i = 0; i < nodes; ++i) {
      nodes_.push_back({.node = static_cast<NodeIndex>(i),
                        .name_hash = hashOfText("node-" + std::to_string(i))});
    }
  }
  void setCapacity(std::size_t node, double capacity) { nodes_[node].capacity = capacity; }
  void remove(NodeIndex name) {
    std::erase_if(nodes_, [&](const HashedNode& node) { return node.node == name; });
  }

  // Empties all nodes, places the keys 0, 1, ... and returns the node of each key.
  std::vector<NodeIndex> place(std::size_t keys) {
    for (HashedNode& node : nodes_) node.load = 0;
    mean_ = static_cast<double>(keys) / capacity();
    std::vector<NodeIndex> places;
    for (std::size_t key = 0; key < keys; ++key) places.push_back(placeOne(key));
    return places;
  }
  NodeIndex placeOne(std::uint64_t key) {
    const HashedPod pod{.key_hash = hashOfText("key-" + std::to_string(key)), .size = 1};
    const NodeIndex selected = selectByHash(nodes_, pod, {.epsilon = epsilon_, .mean_load = mean_});
    nodeOf(selected).load += 1;
    return selected;
  }
  // Returns the highest load per unit of capacity on any node, as a multiple of the mean.
  [[nodiscard]] double largestLoad() const {
    double largest = 0;
    for (const HashedNode& node : nodes_) largest = std::max(largest, node.load / node.capacity);
    return largest / mean_;
  }
  HashedNode& nodeOf(NodeIndex index) {
    return *std::find_if(nodes_.begin(), nodes_.end(),
                         [&](const HashedNode& node) { return node.node == index; });
  }

 private:
  [[nodiscard]] double capacity() const {
    return std::accumulate(nodes_.begin(), nodes_.end(), 0.0,
                           [](double sum, const HashedNode& node) { return sum + node.capacity; });
  }

  const double epsilon_;
  double mean_ = 0;
  std::vector<HashedNode> nodes_;
};

constexpr std::size_t kNodes = 100;
constexpr std::size_t kKeys = 200 * kNodes;

// Removes a node. Returns the number of keys that move, divided by the number of keys that were on
// that node.
double movedWithout(NodeIndex lost, double epsilon) {
  Ring ring(kNodes, epsilon);
  const std::vector<NodeIndex> before = ring.place(kKeys);
  EXPECT_LE(ring.largestLoad(), 1 + epsilon);
  ring.remove(lost);
  const std::vector<NodeIndex> after = ring.place(kKeys);
  EXPECT_LE(ring.largestLoad(), 1 + epsilon);
  std::size_t moved = 0;
  for (std::size_t key = 0; key < kKeys; ++key) moved += before[key] != after[key] ? 1 : 0;
  return static_cast<double>(moved) /
         static_cast<double>(std::count(before.begin(), before.end(), lost));
}

TEST(ConsistentHash, RemovingANodeMovesItsOwnKeysAndHardlyAnyOther) {
  double sum = 0;
  for (const NodeIndex lost : {0, 17, 42, 63, 99}) sum += movedWithout(lost, 0.10);
  EXPECT_LE(sum / 5, 1.06);
  EXPECT_EQ(movedWithout(5, 100), 1);  // this epsilon disables the load cap
}

TEST(ConsistentHash, KeysAreDistributedInProportionToCapacity) {
  Ring ring(kNodes, 100);
  for (std::size_t node = 0; node < kNodes; node += 2) ring.setCapacity(node, 3);
  const std::vector<NodeIndex> places = ring.place(kKeys);
  const auto large =
      std::count_if(places.begin(), places.end(), [](NodeIndex node) { return node % 2 == 0; });
  EXPECT_NEAR(static_cast<double>(large) / kKeys, 0.75, 0.01);
}

TEST(ConsistentHash, TheLoadCapIsProportionalToCapacity) {
  Ring ring(kNodes, 0.05);
  for (std::size_t node = 0; node < kNodes; ++node) {
    ring.setCapacity(node, 1 + static_cast<double>(node % 4));
  }
  ring.place(kKeys);
  EXPECT_LE(ring.largestLoad(), 1.05);
}

// Each key ranks the nodes in its own order. Ten replicas share a key, so they fill the nodes in
// that order, each node up to the load cap.
TEST(ConsistentHash, PodsWithOneKeyFillNodesInRankOrder) {
  Ring ring(10, 0.5);
  ring.place(40);  // the mean is 4 pods per node, so the cap is 6
  std::vector<HashedNode> order;
  for (NodeIndex node = 0; node < 10; ++node) order.push_back(ring.nodeOf(node));
  const std::uint64_t key = hashOfText("key-1000");
  std::sort(order.begin(), order.end(), [&](const HashedNode& a, const HashedNode& b) {
    return rankInOrder(key, a) > rankInOrder(key, b);
  });
  std::size_t at = 0;
  for (int replica = 0; replica < 10; ++replica) {
    while (ring.nodeOf(order[at].node).load >= 6) ++at;
    EXPECT_EQ(ring.placeOne(1000), order[at].node);
  }
}

TEST(ConsistentHash, TheReplacedPodsNodeIsSelectedOnlyIfItIsBelowTheLoadCap) {
  const HashedPod pod{.key_hash = 7, .size = 1};
  const HashLimits limits{.epsilon = 0.1, .mean_load = 100};
  std::vector<HashedNode> nodes(20);
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    nodes[i] = {.node = static_cast<NodeIndex>(i), .name_hash = hashOfText(std::to_string(i))};
  }
  for (HashedNode& node : nodes) {
    node.goes_first = true;
    node.load = 109;
    EXPECT_EQ(selectByHash(nodes, pod, limits), node.node);
    node.load = 110;
    EXPECT_NE(selectByHash(nodes, pod, limits), node.node);
    node.goes_first = false;
    node.load = 0;
  }
}

TEST(ConsistentHash, SelectsTheLeastLoadedNodeIfAllExceedTheLoadCap) {
  const std::vector<HashedNode> nodes = {{.node = 1, .name_hash = 1, .capacity = 4, .load = 40},
                                         {.node = 2, .name_hash = 2, .capacity = 1, .load = 9}};
  EXPECT_EQ(selectByHash(nodes, {.key_hash = 1, .size = 1}, {.epsilon = 0, .mean_load = 1}), 2U);
  EXPECT_EQ(selectByHash({}, {}, {}), kNoNode);
}

// If the hash changed, an upgrade of Stowage would send every pod to a different node.
TEST(TextHash, IsTheSameInEveryVersion) {
  EXPECT_EQ(hashOfText(""), 0x2d06800538d394c2ULL);
  EXPECT_EQ(hashOfText("node-1"), 986463002654245765ULL);
  EXPECT_EQ(hashOfBoth(1, 2), 13608149317741381227ULL);
  EXPECT_NE(hashOfBoth(1, 2), hashOfBoth(2, 1));
}

}  // namespace
}  // namespace stowage::placement
