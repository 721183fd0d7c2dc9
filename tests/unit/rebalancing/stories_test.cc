// These tests run random scenarios ("stories"), and check the rebalancer's guarantees with
// promises.h and invariants.h in testing/rebalancing. STOWAGE_STORIES sets the number of scenarios,
// and STOWAGE_FIRST_STORY the first seed.
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <map>
#include <string>

#include "kubeapi/kept_annotations.h"
#include "testing/builders/node_builder.h"
#include "testing/builders/pod_builder.h"
#include "testing/builders/print.h"
#include "testing/rebalancing/invariants.h"
#include "testing/rebalancing/start_first_story.h"
#include "testing/rebalancing/story.h"

namespace stowage::testing {
namespace {

using namespace std::chrono_literals;

constexpr std::uint64_t kStories = 400;

std::uint64_t fromEnvironment(const char* name, std::uint64_t otherwise) {
  const char* text = std::getenv(name);
  return text == nullptr ? otherwise : std::stoull(text);
}

using Play = StoryResult (*)(std::uint64_t seed, std::size_t die_at);

void playMany(Play play, const std::vector<std::string>& situations,
              std::uint64_t stories_per_eviction) {
  const std::uint64_t first = fromEnvironment("STOWAGE_FIRST_STORY", 1);
  const std::uint64_t stories = fromEnvironment("STOWAGE_STORIES", kStories);
  std::size_t evictions = 0;
  std::map<std::string, std::size_t> reached;
  for (std::uint64_t seed = first; seed < first + stories; ++seed) {
    const StoryResult result = play(seed, 0);
    EXPECT_TRUE(result.violations.empty())
        << fmt::format("story {}: {}", seed, fmt::join(result.violations, "\n"));
    evictions += result.evictions;
    for (const std::string& situation : result.reached) ++reached[situation];
  }
  fmt::print("{} stories, {} evictions\n", stories, evictions);
  if (stories < kStories) return;
  EXPECT_GT(evictions * stories_per_eviction, stories) << "too few pods move to show anything";
  for (const std::string& situation : situations) {
    fmt::print("{:7} stories: {}\n", reached[situation], situation);
    EXPECT_GT(reached[situation], 0U) << "no story shows this during a move: " << situation;
  }
}

TEST(RebalancerStories, KeepThePromises) { playMany(playStory, storySituations(), 1); }

// In half of these scenarios, other tools drain the nodes.
TEST(StartFirstStories, KeepThePromises) {
  playMany(playStartFirstStory, startFirstSituations(), 4);
}

// These seeds have found bugs in the rebalancer or in the checks, and lie outside the range of the
// default run.
TEST(RebalancerStories, KeepTheGuaranteesWithSeedsThatOnceFailed) {
  for (const std::uint64_t seed : {737U, 1832U, 2630U, 5473U, 5690U, 12653U, 13326U, 14461U, 14767U,
                                   15930U, 16155U, 16782U, 18861U})
    EXPECT_EQ(playStory(seed).violations, std::vector<std::string>()) << seed;
}

TEST(StartFirstStories, KeepTheGuaranteesWithSeedsThatOnceFailed) {
  for (const std::uint64_t seed : {1679U, 3781U, 5578U})
    EXPECT_EQ(playStartFirstStory(seed).violations, std::vector<std::string>()) << seed;
}

void dieAtEachCall(Play play) {
  const std::uint64_t stories = 3 + fromEnvironment("STOWAGE_STORIES", 0) / 2000;
  std::size_t deaths = 0;
  for (std::uint64_t seed = 1; seed <= stories; ++seed) {
    for (std::size_t call = play(seed, 0).calls; call > 0; --call, ++deaths) {
      const StoryResult result = play(seed, call);
      ASSERT_TRUE(result.violations.empty())
          << fmt::format("story {}, call {}: {}", seed, call, fmt::join(result.violations, "\n"));
    }
  }
  fmt::print("{} stories, {} deaths\n", stories, deaths);
  EXPECT_GT(deaths, 20U);
}

TEST(RebalancerStories, KeepTheGuaranteesIfTheLeaderDiesAtAnyCall) { dieAtEachCall(playStory); }

TEST(StartFirstStories, KeepTheGuaranteesIfTheLeaderDiesAtAnyCall) {
  dieAtEachCall(playStartFirstStory);
}

// Regression tests for bugs that random scenarios have found. Only node a can be removed, and c is
// fuller than b.
class FoundByStories : public ::testing::Test {
 protected:
  FoundByStories() {
    for (const std::string name : {"a", "b", "c"}) {
      NodeBuilder node = makeNode(name).cpu("4").memory("16Gi");
      cluster.setNode(name == "a" ? node : node.label(kubeapi::kScaleDownDisabled, "true"));
    }
    cluster.add(makePod("job").owner("Job", "job").cpu("1").edit(), {"b", "c", "c"});
  }
  ModelWorkload& web(PodBuilder pod = makePod("web")) {
    return cluster.add(pod.cpu("1").edit(), {"a", "c"});
  }
  void runUntilEviction() {
    for (int i = 0; i < 100 && cluster.evictions == 0; ++i) cluster.tick(5s);
    ASSERT_EQ(cluster.evictions, 1U);
  }
  double metric(const std::string& name, const std::string& labels = "") const {
    return cluster.metrics.value("stowage_rebalancer_" + name, labels);
  }

  ModelCluster cluster{
      "rebalancing: {mode: Enabled, interval: 1m, relax: [Headroom], routing: {schedulerName: "
      "stowage-scheduler}}"};
};

TEST_F(FoundByStories, APodWaitsForTheEvictedPodOfAFailedMove) {
  web(makePod("web").scheduler("default-scheduler")).grace = 5min;
  cluster.policy_routes = false;
  const Invariants seen(cluster);
  runUntilEviction();
  cluster.run(10s);
  ASSERT_EQ(metric("moves_total", "result=failed"), 1);
  const ModelPod& large =
      cluster.createPod(cluster.add(makePod("large").owner("Job", "large").cpu("4").edit()));
  cluster.run(10s);
  EXPECT_EQ(large.object->status.nominated_node, "a");
  EXPECT_EQ(seen.unschedulable_pods, 0U);
}

TEST_F(FoundByStories, AMoveDoesNotFailIfAScaleDownDeletesTheReplacement) {
  ModelWorkload& db =
      cluster.add(makePod("db").owner("StatefulSet", "db").cpu("1").edit(), {"c", "a"});
  db.min_ready = 1h;
  runUntilEviction();
  cluster.run(11min);
  db.grace = 30s;
  db.replicas = 1;
  cluster.run(2min);
  EXPECT_EQ(metric("moves_total", "result=failed"), 0);
  EXPECT_EQ(metric("open_moves"), 0);
}

TEST_F(FoundByStories, APodFromAScaleUpDoesNotCountAsTheReplacement) {
  ModelWorkload& db =
      cluster.add(makePod("db").owner("StatefulSet", "db").cpu("500m").edit(), {"c", "a"});
  db.grace = 1min;
  runUntilEviction();
  ++db.replicas;
  cluster.run(30s);
  ASSERT_EQ(std::ranges::count_if(db.members, &ModelPod::ready), 2);
  EXPECT_EQ(metric("open_moves"), 1);
}

TEST_F(FoundByStories, AMoveThatFailsAfterTheModeHasChangedIsStored) {
  web();
  cluster.registry_down = true;
  runUntilEviction();
  cluster.configure("rebalancing: {mode: Disabled}");
  cluster.run(11min);
  ASSERT_EQ(metric("moves_total", "result=failed"), 1);
  EXPECT_NE(cluster.stored_history.json.find("was not ready"), std::string::npos);
}

TEST_F(FoundByStories, APodStaysIfItsTemplateGrowsBeyondTheReservedCapacity) {
  ModelWorkload& workload = web();
  for (int i = 0; i < 100 && cluster.nominatedOn("b").empty(); ++i) cluster.tick(5s);
  ASSERT_EQ(cluster.evictions, 0U);
  workload.pod.spec.containers[0].requests = {{"cpu", kubeapi::Quantity::fromInteger(4)}};
  cluster.run(10min);
  EXPECT_EQ(cluster.evictions, 0U);
}

TEST_F(FoundByStories, AnUnreplacedPodOfAnUnknownControllerStillCountsAsMissingAfterWeeks) {
  PodBuilder pod = makePod("web").owner("CloneSet", "web").cpu("500m");
  pod.annotation("stowage.dev/movable", "true");
  cluster.add(pod.edit(), {"a", "b", "c"}).over_quota = true;
  runUntilEviction();
  cluster.run(20 * 24h, 24h);
  EXPECT_EQ(metric("missing_pods"), 1);
  EXPECT_EQ(cluster.evictions, 1U);
}

TEST_F(FoundByStories, ANodeDoesNotTimeOutWhileItWaitsForMovesFromAnotherNode) {
  cluster.configure(
      "rebalancing: {mode: Enabled, interval: 1m, relax: [Headroom], maxUnavailable: 1, "
      "maxConcurrentNodes: 2}");
  web().min_ready = 1h;
  cluster.setNode(makeNode("d").cpu("4").memory("16Gi"));
  for (const char* name : {"one", "two"})
    cluster.add(makePod(name).annotation("stowage.dev/movable", "true").cpu("750m").edit(), {"d"});
  runUntilEviction();
  cluster.run(70min, 30s);
  EXPECT_EQ(metric("nodes_total", "result=failed"), 0);
  EXPECT_EQ(metric("nodes_total", "result=emptied"), 2);
}

}  // namespace
}  // namespace stowage::testing
