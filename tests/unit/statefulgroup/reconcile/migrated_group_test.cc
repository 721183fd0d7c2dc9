// Tests what can happen after a StatefulSet was migrated to a group: hooks are added to the group,
// or the StatefulSet is created again.
#include <gmock/gmock.h>

#include "testing/statefulgroup/simulated_statefulsets.h"
#include "unit/statefulgroup/reconcile/hooks_fixture.h"

namespace stowage::testing {
namespace {

using statefulgroup::HookAnswer;
using statefulgroup::HookRequest;
using statefulgroup::Resource;
using ::testing::Contains;
using ::testing::Each;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;

// Each bit of the parameter enables one hook in addition to `role`.
class AddedHooks : public MemberHooksTest, public ::testing::WithParamInterface<int> {};

TEST_P(AddedHooks, PodsWithoutAnAgentAreUpdatedAndNeverAsked) {
  put(1, 3);
  Json more;
  more["agent"]["role"]["command"] = {"true"};
  int bit = 1;
  for (const char* name : {"switchover", "join", "leave", "preDisruption", "postRestart"}) {
    if ((GetParam() & bit) != 0) more["agent"][name]["command"] = {"true"};
    bit *= 2;
  }
  hooks.answer = [](const HookRequest& request) {
    EXPECT_FALSE(request.agent.init_containers.empty()) << text(request.verb);
    return HookAnswer();
  };
  put(1, 3, more);
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-2", "db-0-1", "db-0-0")) << reason();
}

INSTANTIATE_TEST_SUITE_P(AllCombinations, AddedHooks, ::testing::Range(0, 32));

class MigratedGroup : public MemberHooksTest {};

TEST_F(MigratedGroup, ACustomAgentWithOnlyARoleAndASwitchoverCanBeAdded) {
  put(1, 3);
  for (const std::string& pod : pods())
    view.roles[uidOf(pod)] = {{}, 0, true, "connection refused", true};
  Json more = hook(withImage("example.test/db:2"), "switchover", "HTTP");
  more["roleProbe"] = {{"source", "HTTP"}, {"http", {{"port", 7000}}}};
  put(1, 3, more);
  EXPECT_THAT(takeRemovals(), SizeIs(3)) << reason();
}

TEST_F(MigratedGroup, PodsKeepTheManagedByLabelThatTheServicesOfAChartSelect) {
  constexpr const char* kLabel = "app.kubernetes.io/managed-by";
  Json more = withImage("example.test/db:2");
  more["naming"] = "StatefulSet";
  more["template"]["metadata"]["labels"][kLabel] = "Helm";
  put(1, 3, more);
  const Json* created = cluster.find(statefulgroup::Resource::kPods, "db-0");
  ASSERT_NE(created, nullptr);
  EXPECT_EQ(created->at("metadata").at("labels").at(kLabel), "Helm");
}

TEST_F(MigratedGroup, AStatefulSetThatComesBackIsReported) {
  put(1, 3, {{"naming", "StatefulSet"}});
  SimulatedStatefulSets statefulsets(cluster);
  asAnotherClient([&] { statefulsets.put("db", 3); });
  EXPECT_EQ(pass().kind, controlloop::ReconcileResult::Kind::kRequeueAfter);
  EXPECT_EQ(condition("Degraded"), "True/StatefulSetConflict");
  EXPECT_THAT(events.lines, Contains(HasSubstr("delete statefulset db -n ns --cascade=orphan")));
  asAnotherClient([&] { statefulsets.remove("db", SimulatedStatefulSets::Cascade::kOrphan); });
  settle();
  EXPECT_EQ(condition("Degraded"), "False/AsWanted");
}

// In a foreground deletion, the garbage collector does not wait for the operator.
TEST_F(MigratedGroup, DoesNotOwnItsClaimsWhileTheStatefulSetIsBack) {
  put(1, 3,
      withClaims({{"naming", "StatefulSet"},
                  {"persistentVolumeClaimRetentionPolicy", {{"whenDeleted", "Delete"}}}}));
  const auto owner = [&] {
    return textAt(*cluster.find(Resource::kClaims, "data-db-1"),
                  "/metadata/ownerReferences/0/kind");
  };
  SimulatedStatefulSets statefulsets(cluster);
  statefulsets.put("db", 3);
  settle();
  EXPECT_EQ(owner(), "");
  statefulsets.remove("db", SimulatedStatefulSets::Cascade::kOrphan);
  settle();
  EXPECT_EQ(owner(), "StatefulGroup");
}

// The group of a migration is deleted after its StatefulSet has come back, as in `helm rollback`.
class RolledBackGroup : public GroupTest {
 protected:
  void rollBack(Json more, const char* selected = "db") {
    more["naming"] = "StatefulSet";
    more["template"]["metadata"]["labels"]["app"] = "db";
    put(1, 3, withClaims(std::move(more)));
    statefulsets_.put("db", 3);
    Json patch;
    patch["spec"]["selector"]["matchLabels"]["app"] = selected;
    asAnotherClient(
        [&] { cluster.patch({Resource::kStatefulSets, "ns", "db"}, "", patch.dump()); });
    cluster.deleteGroup("db");
  }
  void expectRelease() {
    settle();
    statefulsets_.reconcile();
    EXPECT_EQ(cluster.find(Resource::kGroups, "db"), nullptr);
    EXPECT_THAT(takeRemovals(), IsEmpty());
    ASSERT_THAT(pods(), SizeIs(3));
    for (const std::string& pod : pods()) {
      EXPECT_TRUE(cluster.serves(pod)) << pod;
      EXPECT_EQ(textAt(*cluster.find(Resource::kPods, pod), "/metadata/ownerReferences/0/kind"),
                "StatefulSet");
    }
  }

  SimulatedStatefulSets statefulsets_{cluster};
};

TEST_F(RolledBackGroup, ReleasesItsPodsAndTheirClaims) {
  rollBack({{"persistentVolumeClaimRetentionPolicy", {{"whenDeleted", "Delete"}}}});
  expectRelease();
  EXPECT_THAT(claims(), SizeIs(3));
}

TEST_F(RolledBackGroup, ReleasesItsPodsWithAnyTerminationOrder) {
  rollBack({{"terminationOrder", "Unordered"}});
  expectRelease();
}

TEST_F(RolledBackGroup, StopsNoPodWhileTheStatefulSetCannotBeRead) {
  rollBack(Json::object());
  cluster.no_reads[Resource::kStatefulSets] = failedWith(base::Code::kUnavailable, "timeout");
  pass();
  cluster.no_reads.clear();
  expectRelease();
}

TEST_F(RolledBackGroup, StopsThePodsThatTheStatefulSetWouldNotAdopt) {
  rollBack(Json::object(), "other");
  settle();
  EXPECT_THAT(pods(), IsEmpty());
}

}  // namespace
}  // namespace stowage::testing
