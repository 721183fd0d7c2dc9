// Tests the Random plugin in a whole scheduler.
#include "scheduling/plugins/random/random_plugin.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <string>
#include <vector>

#include "testing/scheduling/scheduler_harness.h"

namespace stowage::testing {
namespace {

using ::testing::StartsWith;

HarnessOptions withRandom(const scheduling::RandomArgs& args = {}) {
  HarnessOptions options;
  options.profile.at(scheduling::ExtensionPoint::kScore) = {
      {"NodeAffinity", 2}, {"PodTopologySpread", 2}, {"NodeResourcesFit", 1}, {"Random", 1}};
  options.profile.args.edit<scheduling::RandomArgs>() = args;
  return options;
}

std::string nodeName(int i) { return "n" + std::to_string(i); }

void addNodes(SchedulerHarness& h, int count) {
  for (int i = 0; i < count; ++i) {
    h.add(makeNode(nodeName(i))
              .cpu("64")
              .memory("256Gi")
              .label("parity", i % 2 == 0 ? "even" : "odd"));
  }
}

std::map<std::string, int> podsByNode(const SchedulerHarness& h) {
  std::map<std::string, int> pods;
  for (const auto& request : h.binder.requests) ++pods[request.node.str()];
  return pods;
}

int mostOf(const std::map<std::string, int>& pods) {
  return std::max_element(pods.begin(), pods.end(),
                          [](const auto& a, const auto& b) { return a.second < b.second; })
      ->second;
}

// By default the plugin balances the number of pods, not their requests.
TEST(Random, KeepsTheNumberOfPodsEven) {
  constexpr int kNodes = 50;
  constexpr int kPodsPerNode = 20;
  SchedulerHarness h(withRandom());
  addNodes(h, kNodes);
  for (int i = 0; i < kNodes * kPodsPerNode; ++i) {
    h.add(makePod("p" + std::to_string(i)).cpu(i % 2 == 0 ? "1" : "100m"));
  }
  h.settle();
  EXPECT_EQ(h.binder.requests.size(), std::size_t{kNodes * kPodsPerNode});
  EXPECT_LE(mostOf(podsByNode(h)), kPodsPerNode + 3);
}

// Schedules pods without requests, and returns how many go to the large nodes, which have 16 times
// as many cores as the small ones.
int podsOnLargeNodes(const scheduling::RandomArgs& args, int small, int large, int pods) {
  SchedulerHarness h(withRandom(args));
  for (int i = 0; i < small; ++i)
    h.add(makeNode("small" + std::to_string(i)).cpu("2").memory("4Gi"));
  for (int i = 0; i < large; ++i)
    h.add(makeNode("large" + std::to_string(i)).cpu("32").memory("128Gi"));
  for (int i = 0; i < pods; ++i) h.add(makePod("p" + std::to_string(i)));
  h.settle();
  return static_cast<int>(
      std::count_if(h.binder.requests.begin(), h.binder.requests.end(),
                    [](const auto& request) { return request.node.view().starts_with("large"); }));
}

TEST(Random, CountsPodsPerCapacity) {
  EXPECT_EQ(podsOnLargeNodes({}, 1, 1, 68), 64);
  EXPECT_EQ(podsOnLargeNodes({.best = "FewestPods"}, 1, 1, 68), 34);
}

// The plugin draws nodes in proportion to their capacity. If it drew two nodes uniformly for each
// pod, only about 95 of the 500 pods would draw a large node.
TEST(Random, FindsAFewLargeNodesAmongManySmallOnes) {
  EXPECT_NEAR(podsOnLargeNodes({}, 90, 10, 500), 320, 50);
}

TEST(Random, TheSeedDeterminesTheSelectedNodes) {
  const auto nodesWith = [](std::int64_t seed) {
    SchedulerHarness h(withRandom({.seed = seed}));
    addNodes(h, 100);
    std::vector<std::string> nodes;
    for (int i = 0; i < 50; ++i) h.add(makePod("p" + std::to_string(i)));
    h.settle();
    for (const auto& request : h.binder.requests) nodes.push_back(request.node.str());
    return nodes;
  };
  EXPECT_EQ(nodesWith(1), nodesWith(1));
  EXPECT_NE(nodesWith(1), nodesWith(2));
}

TEST(Random, DrawsAmongTheNodesThatThePodPrefers) {
  SchedulerHarness h(withRandom());
  addNodes(h, 20);
  for (int i = 0; i < 100; ++i) {
    h.add(makePod("p" + std::to_string(i))
              .preferNode(1, "parity", kubeapi::SelectorOperator::kIn, {"odd"}));
  }
  h.settle();
  const auto pods = podsByNode(h);
  EXPECT_EQ(pods.size(), 10U);
  for (const auto& [node, count] : pods) EXPECT_EQ(std::stoi(node.substr(1)) % 2, 1) << node;
}

TEST(Random, HonoursScheduleAnywaySpreadConstraints) {
  SchedulerHarness h(withRandom());
  addNodes(h, 20);
  for (int i = 0; i < 40; ++i) {
    h.add(makePod("p" + std::to_string(i))
              .label("app", "web")
              .spread(1, "kubernetes.io/hostname", "app=web", false));
  }
  h.settle();
  for (const auto& [node, count] : podsByNode(h)) EXPECT_EQ(count, 2) << node;
}

TEST(Random, SelectsTheBestDrawnNodeByAnotherScorePlugin) {
  // With more draws than nodes, the plugin always selects the best node.
  SchedulerHarness h(withRandom({.d = 1000, .best = "NodeResourcesFit"}));
  addNodes(h, 10);
  for (int i = 0; i < 10; ++i) {
    if (i == 6) continue;
    h.add(makePod("there-" + std::to_string(i)).cpu("8").memory("32Gi").node(nodeName(i)));
  }
  h.add(makePod("crowd").cpu("1").memory("1Gi").node("n6"));
  h.add(makePod("crowd-2").cpu("1").memory("1Gi").node("n6"));
  h.add(makePod("p").cpu("1").memory("1Gi"));
  h.settle();
  EXPECT_EQ(h.boundTo("p"), "n6");
}

TEST(Random, ExplainsWhyItSelectedTheNode) {
  SchedulerHarness h(withRandom({.d = 3}));
  addNodes(h, 10);
  const kubeapi::PodPtr pod = makePod("p");
  const auto found = h.scheduler->inspect(pod);
  EXPECT_THAT(found.selection,
              StartsWith("Random: best of 3 random nodes of 10 by FewestPodsPerCapacity: " +
                         found.chosen.str() + " (0 of 640)"));
  ASSERT_EQ(found.scores.back().plugin, "Random");
  const auto& raw = found.scores.back().raw;
  EXPECT_EQ(std::count(raw.begin(), raw.end(), 0), 7);
  const auto first = std::find(raw.begin(), raw.end(), 1) - raw.begin();
  EXPECT_EQ(found.nodes[static_cast<std::size_t>(first)].node, found.chosen);
  EXPECT_EQ(found.scores.back().normalised[static_cast<std::size_t>(first)], 100);
  h.add(pod);
  h.settle();
  EXPECT_EQ(h.boundTo("p"), found.chosen.str());
  EXPECT_EQ(h.metrics.value("scheduler_plugin_evaluation_total",
                            "plugin=Random,extension_point=Score,profile=stowage-scheduler"),
            12);  // three nodes for the decision, and three times as many for the inspection
}

}  // namespace
}  // namespace stowage::testing
