// Tests for simulating the removal of nodes with kubectl drain.
#include "planning/questions/removal.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "unit/simulation/small_cluster.h"

namespace stowage::planning {
namespace {

using simulation::SmallCluster;

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

// Formats each move as "pod>node", or as "pod: reason" if the pod fits nowhere.
std::vector<std::string> texts(const std::vector<Move>& moves) {
  std::vector<std::string> all;
  for (const Move& move : moves) {
    const std::string name = move.pod->meta.name.str();
    all.push_back(move.to.empty() ? name + ": " + move.why : name + ">" + move.to.str());
  }
  return all;
}

TEST(RemoveNodes, ShowsWherePodsGoAndWhatStopsADrain) {
  SmallCluster cluster;
  cluster.node("n1").node("n2", "2");
  cluster.pod("a", "n1").pod("large", "n1", "3").pod("daemon", "n1", "100m", "DaemonSet");
  const auto removal = removeNodes(cluster.snapshot, {"n1"}, nullptr);
  ASSERT_TRUE(removal.has_value());
  EXPECT_THAT(texts(removal->moves),
              ElementsAre("a>n2", HasSubstr("large: 0/2 nodes are available: 1 Insufficient cpu, 1 "
                                            "node(s) were unschedulable")));
  EXPECT_EQ(removal->unplaced, 1U);
  EXPECT_THAT(removal->obstacles, IsEmpty());
  EXPECT_THAT(removeNodes(cluster.snapshot, {"n9"}, nullptr).error().message(),
              HasSubstr("there is no node n9"));

  cluster.pod("bare", "n2", "100m", "").budget("a", 0);
  const auto both = removeNodes(cluster.snapshot, {"n1", "n2"}, nullptr);
  ASSERT_EQ(both->obstacles.size(), 2U);
  EXPECT_EQ(both->obstacles.front().why, "PodDisruptionBudget budget-a allows no disruption");
  EXPECT_EQ(both->obstacles.back().why, "no controller creates it again (needs --force)");
}

TEST(RemoveNodes, FollowsTheFlagsOfKubectlDrainAndIgnoresAnnotations) {
  SmallCluster cluster;
  cluster.node("n1").node("n2").pod("bare", "n1", "1", "");
  testing::PodBuilder cache = testing::makePod("cache").owner("Job", "cache").node("n1");
  cache.annotation("karpenter.sh/do-not-disrupt", "true");
  cache.edit().spec.local_volumes = {{"logs", true}, {"tmp", false}};
  cluster.snapshot.objects.put(cache.build());
  const auto stops = [&](const DrainOptions& options) {
    const auto removal = removeNodes(cluster.snapshot, {"n1"}, nullptr, options);
    EXPECT_EQ(removal->obstacles.size() + removal->losses.size(), 2U);
    std::vector<std::string> all;
    for (const Obstacle& each : removal->obstacles) all.push_back(each.why);
    return all;
  };
  EXPECT_THAT(stops({.force = true}),
              ElementsAre("it loses the data of emptyDir tmp (needs --delete-emptydir-data)"));
  EXPECT_THAT(stops({.delete_emptydir_data = true}), ElementsAre(HasSubstr("--force")));
  EXPECT_THAT(stops({.force = true, .delete_emptydir_data = true}), IsEmpty());
}

TEST(RemoveNodes, ABudgetRecoversOnlyIfEvictedPodsAreRecreated) {
  for (const std::string owner : {"ReplicaSet", ""}) {
    SmallCluster cluster;
    cluster.node("n1").node("n2").pod("a1", "n1", "1", owner).pod("a2", "n1", "1", owner);
    cluster.budget("a", 1);
    EXPECT_EQ(removeNodes(cluster.snapshot, {"n1"}, nullptr, {.force = true})->obstacles.size(),
              owner.empty() ? 1U : 0U);
  }
}

TEST(RemoveNodes, PendingPodsAreScheduledBeforeEvictedOnes) {
  SmallCluster cluster;
  cluster.node("n1").node("n2").pod("a", "n1", "3").pod("waits", "", "3");
  EXPECT_EQ(removeNodes(cluster.snapshot, {"n1"}, nullptr)->unplaced, 1U);
}

}  // namespace
}  // namespace stowage::planning
