// Tests StatefulGroups that require more available members than their quorum. With a real API
// server and disruption controller, an eviction must be refused if it would leave fewer members
// than required.
#include <gmock/gmock.h>

#include "integration/operator/operator_world.h"

namespace stowage::testing {
namespace {

using ::testing::HasSubstr;

class RaisedFloorIt : public OperatorWorld {
 protected:
  void awaitAllowed(int min_available, int allowed) {
    Json budget;
    EXPECT_TRUE(waitFor(
        [&] {
          budget = getObject(cluster_, {"pdb", "db-0", "-n", ns_});
          const Json status = budget.value("status", Json::object());
          return budget["spec"]["minAvailable"] == min_available &&
                 status.value("observedGeneration", 0) == budget["metadata"]["generation"] &&
                 status.value("currentHealthy", 0) == 4 &&
                 status.value("disruptionsAllowed", -1) == allowed;
        },
        kPatience))
        << budget.dump(1);
  }
  // Creates five members, whose quorum is three. With the spec `raised`, four members must remain
  // available. After the patch `lowered`, three are enough.
  void expectFourOfFiveToStay(Json raised, const Json& lowered) {
    raised["replicas"] = 5;
    createGroup("db", raised);
    awaitRest("db");
    EXPECT_EQ(getGroup("db")["status"]["shards"][0]["minHealthy"], 4);
    setReady("db-0-0", false);
    awaitAllowed(4, 0);
    const CommandResult refused = evict("db-0-1");
    EXPECT_NE(refused.exit_code, 0);
    EXPECT_THAT(refused.output, HasSubstr("disruption budget"));
    changeGroup("db", lowered);
    awaitAllowed(3, 1);
    const CommandResult granted = evict("db-0-1");
    EXPECT_EQ(granted.exit_code, 0) << granted.output;
  }
};

TEST_F(RaisedFloorIt, MinAvailableLimitsEvictions) {
  expectFourOfFiveToStay({{"disruption", {{"budget", "MinAvailable"}, {"minAvailable", 4}}}},
                         {{"disruption", {{"minAvailable", 3}}}});
}

TEST_F(RaisedFloorIt, MinHealthyLimitsEvictions) {
  expectFourOfFiveToStay({{"consensus", {{"minHealthy", 4}}},
                          {"disruption", {{"budget", "MinAvailable"}, {"minAvailable", 3}}}},
                         {{"consensus", {{"minHealthy", nullptr}}}});
}

TEST_F(RaisedFloorIt, ByDefaultOnlyBrokenPodsAreEvictedWhileAMemberIsDown) {
  createGroup("db", {{"replicas", 5}});
  awaitRest("db");
  setReady("db-0-0", false);
  awaitAllowed(4, 0);
  EXPECT_THAT(evict("db-0-4").output, HasSubstr("disruption budget"));
  setReady("db-0-1", false);
  ASSERT_TRUE(waitFor(
      [&] {
        const Json budget = getObject(cluster_, {"pdb", "db-0", "-n", ns_});
        return budget["status"]["currentHealthy"] == 3 &&
               budget["spec"]["unhealthyPodEvictionPolicy"] == "AlwaysAllow";
      },
      kPatience));
  EXPECT_THAT(evict("db-0-4").output, HasSubstr("disruption budget"));
  const CommandResult granted = evict("db-0-1");
  EXPECT_EQ(granted.exit_code, 0) << granted.output;
}

}  // namespace
}  // namespace stowage::testing
