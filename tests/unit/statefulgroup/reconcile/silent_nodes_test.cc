// A pod on an unreachable node may never finish terminating, so it must not block other removals.
#include <gmock/gmock.h>

#include "testing/statefulgroup/group_harness.h"

namespace stowage::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

class SilentNodes : public GroupTest {
 protected:
  void silence(const std::string& pod) {
    view.nodes["node-of-" + pod].state = statefulgroup::ObservedNode::State::kUnreachable;
    hanging = unready = {pod};
    kubelet();
  }
};

TEST_F(SilentNodes, TheLeaderOfAHibernatedGroupStops) {
  putWithRoles({"leader", "follower", "follower"});
  silence("db-0-2");
  put(1, 3, {{"runPolicy", "Hibernated"}});
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-1", "db-0-2", "db-0-0"));
  EXPECT_THAT(reason(), HasSubstr("db-0-2 is stopping on node"));
}

TEST_F(SilentNodes, AScaleInContinuesWhileARemovedPodHangs) {
  put(1, 5);
  silence("db-0-4");
  put(1, 3);
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-4", "db-0-3"));
  EXPECT_THAT(reason(), HasSubstr("which does not answer"));
}

}  // namespace
}  // namespace stowage::testing
