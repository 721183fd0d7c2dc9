// Tests which pods the leader's Service selects during a switchover.
#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "unit/statefulgroup/reconcile/elections_fixture.h"

namespace stowage::testing {
namespace {

using statefulgroup::Resource;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::Not;

class PinnedService : public ElectedGroupTest {
 protected:
  PinnedService() {
    put(1, 3, withService());
    cluster.on_write = [this, judge = cluster.on_write](
                           const std::string& verb, const SimulatedCluster::Key& object,
                           const Json& body, const SimulatedCluster& before) {
      judge(verb, object, body, before);
      noteEndpoints();
    };
  }
  static Json withService(Json more = Json::object()) {
    more["services"] = {{"ports", {{{"name", "db"}, {"port", 5432}}}},
                        {"client", {{"policy", "Create"}, {"roles", {"leader"}}}}};
    return withHooks(std::move(more));
  }
  [[nodiscard]] Json selector() const {
    return (*cluster.find(Resource::kServices, "db-0-leader"))["spec"]["selector"];
  }
  [[nodiscard]] bool selectsByRole() const {
    return selector().contains("stowage.dev/role") && !selector().contains("stowage.dev/ordinal");
  }
  void noteEndpoints() {
    std::vector<std::string> selected = pods();
    std::erase_if(selected, [&](const std::string& pod) {
      const Json& labels = (*cluster.find(Resource::kPods, pod))["metadata"]["labels"];
      Json merged = labels;
      merged.update(selector());
      return merged != labels;
    });
    const std::string now = fmt::format("{}", fmt::join(selected, " "));
    if (endpoints_.empty() || endpoints_.back() != now) endpoints_.push_back(now);
  }
  // Returns every set of pods that the Service has selected, in order.
  const std::vector<std::string>& endpoints() {
    noteEndpoints();
    return endpoints_;
  }
  // Updates the followers. The leader is then asked to switch over, and steps down.
  void stepDownForUpdate(const std::string& role = "follower") {
    put(1, 3, withService(withImage("example.test/db:2")));
    for (int follower = 0; follower < 2; ++follower) elect("db-0-0", 1);
    ASSERT_THAT(hooks.asked, Contains("switchover db-0-0"));
    takeRemovals();
    cluster.reportRole("db-0-0", role, 1);
    pass();
  }
  void electSuccessorAfter(int milliseconds) {
    clock.advance(std::chrono::milliseconds(milliseconds));
    pass();
    cluster.reportRole("db-0-1", "leader", 2);
    settle();
  }

 private:
  std::vector<std::string> endpoints_;
};

TEST_F(PinnedService, GoesToAQuickSuccessorInOneStep) {
  stepDownForUpdate();
  electSuccessorAfter(400);
  EXPECT_THAT(endpoints(), ElementsAre("db-0-0", "db-0-1"));
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-0"));
  EXPECT_TRUE(selectsByRole());
}

TEST_F(PinnedService, GoesInOneStepIfTheSuccessorReportsFirstInADrain) {
  view.nodes["node-of-db-0-0"].unschedulable = true;
  settle();
  cluster.reportRole("db-0-2", "leader", 2);
  settle();
  EXPECT_THAT(endpoints(), ElementsAre("db-0-0", "db-0-2"));
  EXPECT_TRUE(selectsByRole());
}

// Valkey's new primary learns its term up to a second after its role.
TEST_F(PinnedService, FollowsTheLabelToASuccessorThatDoesNotKnowItsTermYet) {
  stepDownForUpdate();
  cluster.reportRole("db-0-1", "leader", 1);
  pass();
  EXPECT_THAT(endpoints(), ElementsAre("db-0-0", "db-0-1"));
  settle();
  EXPECT_THAT(takeRemovals(), IsEmpty());
}

TEST_F(PinnedService, IsEmptyWhileASlowSuccessorIsAwaited) {
  stepDownForUpdate();
  EXPECT_EQ(pass().requeue_after, std::chrono::milliseconds(500));
  electSuccessorAfter(500);
  EXPECT_THAT(endpoints(), ElementsAre("db-0-0", "", "db-0-1"));
  EXPECT_TRUE(selectsByRole());
}

TEST_F(PinnedService, LosesALeaderThatStopsItsDatabaseAtOnce) {
  stepDownForUpdate("");
  EXPECT_THAT(endpoints(), ElementsAre("db-0-0", ""));
}

TEST_F(PinnedService, LosesALeaderThatStepsDownUnaskedAtOnce) {
  cluster.reportRole("db-0-0", "follower", 1);
  pass();
  EXPECT_THAT(endpoints(), ElementsAre("db-0-0", ""));
}

TEST_F(PinnedService, SelectsByRoleWhenAnOperatorStarts) {
  stepDownForUpdate();
  ASSERT_FALSE(selectsByRole());
  restart();
  pass();
  EXPECT_TRUE(selectsByRole());
}

TEST_F(PinnedService, SelectsByRoleBeforeAnOrphaningDeletionEnds) {
  stepDownForUpdate();
  asAnotherClient([&] {
    cluster.patch({Resource::kGroups, "ns", "db"}, "",
                  R"({"metadata":{"finalizers":["stowage.dev/orderly-shutdown","orphan"]}})");
  });
  cluster.deleteGroup("db");
  pass();
  EXPECT_TRUE(selectsByRole());
}

TEST_F(PinnedService, SelectsByRoleIfANewOperatorFindsTheGroupPaused) {
  stepDownForUpdate();
  restart();
  Json paused = withImage("example.test/db:2");
  paused["managementPolicy"] = "Paused";
  put(1, 3, withService(paused));
  EXPECT_TRUE(selectsByRole());
}

TEST_F(PinnedService, DelaysANewPodOfTheSameNameUntilItSelectsByRole) {
  stepDownForUpdate();
  cluster.no_services =
      statefulgroup::Answer{base::Code::kUnavailable, {}, "a webhook is down", {}};
  asAnotherClient([&] {
    cluster.remove({Resource::kPods, "ns", "db-0-0"}, {});
    cluster.finish("db-0-0");
  });
  restart();
  runFor(10);
  EXPECT_THAT(pods(), Not(Contains("db-0-0")));
  EXPECT_THAT(messageOf("Progressing"), ::testing::HasSubstr("a webhook is down"));
  cluster.no_services.reset();
  runFor(10);
  EXPECT_THAT(pods(), Contains("db-0-0"));
  EXPECT_THAT(endpoints(), ElementsAre("db-0-0", ""));
}

TEST_F(PinnedService, FollowsTheLabelsIfAPolicyRefusesItsChange) {
  cluster.no_services = statefulgroup::Answer{base::Code::kForbidden, {}, "denied", {}};
  stepDownForUpdate();
  electSuccessorAfter(100);
  EXPECT_THAT(endpoints(), ElementsAre("db-0-0", "", "db-0-1"));
  EXPECT_THAT(takeRemovals(), Not(IsEmpty()));
}

}  // namespace
}  // namespace stowage::testing
