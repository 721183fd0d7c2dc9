// Runs each scenario once per write, and crashes the operator just before that write. The restarted
// operator has lost its in-memory state, and its caches may not show the last writes. Every run
// must end with the same result, without violating an invariant.
#include <gmock/gmock.h>

#include <functional>
#include <utility>

#include "testing/statefulgroup/group_harness.h"

namespace stowage::testing {
namespace {

using statefulgroup::Resource;

struct Story {
  const char* name;
  std::function<void(GroupHarness&)> tell;
};

Json claims(const char* when_scaled) {
  return {{"persistentVolumeClaimRetentionPolicy", {{"whenScaled", when_scaled}}},
          {"volumeClaimTemplates",
           {{{"name", "data"},
             {"spec",
              {{"accessModes", {"ReadWriteOnce"}},
               {"resources", {{"requests", {{"storage", "1Gi"}}}}}}}}}}};
}

Json image(Json more, const char* name, const char* policy = "Recreate") {
  more.merge_patch(withImage(name, policy));
  return more;
}

const std::vector<Story>& stories() {
  static const std::vector<Story> kStories = {
      {"Forming",
       [](GroupHarness& h) { h.cluster.putGroup("db", groupSpec(2, 3, claims("Retain"))); }},
      {"Update",
       [](GroupHarness& h) {
         h.put(groupSpec(1, 3, claims("Retain")));
         h.cluster.putGroup("db", groupSpec(1, 3, image(claims("Retain"), "example.test/db:2")));
       }},
      {"UpdateInPlace",
       [](GroupHarness& h) {
         h.put(groupSpec(1, 3));
         h.cluster.putGroup("db",
                            groupSpec(1, 3, image({}, "example.test/db:2", "InPlaceIfPossible")));
       }},
      {"ScaleIn",
       [](GroupHarness& h) {
         h.put(groupSpec(1, 5, claims("Delete")));
         h.cluster.putGroup("db", groupSpec(1, 3, claims("Delete")));
       }},
      {"Move",
       [](GroupHarness& h) {
         Json more = claims("Retain");
         h.put(groupSpec(1, 3, more));
         more["offlineReplicas"] = {"0/0"};
         h.cluster.putGroup("db", groupSpec(1, 3, more));
       }},
      {"LostVolume",
       [](GroupHarness& h) {
         Json more = claims("Retain");
         more["persistentVolumeClaimRetentionPolicy"]["whenReplaced"] = "Delete";
         more["recovery"] = {{"volumeLoss", "Replace"}};
         h.put(groupSpec(1, 3, more));
         h.cluster.bindClaim("data-db-0-1", "gone");
         h.cluster.setClaimStatus("data-db-0-1", {{"phase", "Lost"}});
         h.cluster.end("db-0-1", "Failed");
       }},
      {"Deletion",
       [](GroupHarness& h) {
         h.put(groupSpec(1, 3));
         h.cluster.deleteGroup("db");
       }},
  };
  return kStories;
}

// Returns the end state that the test compares: the pods with their revisions and container
// statuses, the claims, and the Ready condition.
std::string endOf(const GroupHarness& h) {
  std::string end;
  for (const std::string& pod : h.pods()) {
    const Json& status = (*h.cluster.find(Resource::kPods, pod))["status"];
    end += pod + " " + h.revisionOf(pod) + " " + status["containerStatuses"].dump() + "\n";
  }
  for (const std::string& claim : h.claims()) end += claim + "\n";
  return end + h.condition("Ready");
}

class CrashTest : public ::testing::TestWithParam<std::size_t> {};

TEST_P(CrashTest, ACrashBeforeAnyWriteDoesNotChangeTheResult) {
  const Story& story = stories()[GetParam()];
  GroupHarness undisturbed;
  story.tell(undisturbed);
  const int first = undisturbed.cluster.writes();
  undisturbed.settle();
  const int writes = undisturbed.cluster.writes() - first;
  ASSERT_GT(writes, 0);
  const std::size_t removals = undisturbed.takeRemovals().size();
  for (int dies = 0; dies < writes; ++dies) {
    GroupHarness h;
    story.tell(h);
    h.cluster.crashAfter(dies);
    bool died = false;
    for (int round = 0; round < 400 && !died; ++round) {
      try {
        h.pass();
      } catch (const OperatorCrash&) {
        died = true;
      }
      // After a crash, skip the kubelet, so that the next operator starts before it has acted.
      if (!died) h.kubelet();
    }
    ASSERT_TRUE(died) << story.name << ", write " << dies;
    h.cluster.crashAfter(std::nullopt);
    h.restart();
    h.settle();
    EXPECT_EQ(endOf(h), endOf(undisturbed)) << story.name << ", write " << dies;
    EXPECT_THAT(h.checker.violations(), ::testing::IsEmpty()) << story.name << ", write " << dies;
    // A crash must not cause any additional pod deletion or eviction.
    EXPECT_EQ(h.takeRemovals().size(), removals) << story.name << ", write " << dies;
    if (HasFailure()) break;
  }
}

// Tests an operator whose caches show an earlier state of the cluster.
class StaleCaches : public GroupTest {
 protected:
  // Restarts the operator and reconciles with caches that show `group` as being deleted. All other
  // cached objects are current.
  void passThatSees(Json group) {
    group["metadata"]["deletionTimestamp"] = "2026-01-01T00:00:00Z";
    SimulatedCluster::Objects seen = cluster.objects();
    seen[{Resource::kGroups, "db"}] = std::move(group);
    view.show(std::move(seen));
    restart();
    passOnOldCaches();
  }
};

TEST_F(StaleCaches, ADeletionThatTheApiServerDoesNotConfirmStopsNoPod) {
  put(1, 3);
  takeRemovals();
  passThatSees(*cluster.find(Resource::kGroups, "db"));
  EXPECT_THAT(takeRemovals(), ::testing::IsEmpty());
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(StaleCaches, AGroupThatWasCreatedAgainIsNotStoppedAsTheOldOne) {
  put(1, 3);
  const Json old = *cluster.find(Resource::kGroups, "db");
  cluster.deleteGroup("db");
  settle();
  put(1, 3);
  takeRemovals();
  const SimulatedCluster::Objects before = cluster.objects();
  passThatSees(old);
  EXPECT_THAT(takeRemovals(), ::testing::IsEmpty());
  EXPECT_EQ(cluster.objects(), before);  // the new group also keeps its finalizer
}

INSTANTIATE_TEST_SUITE_P(Stories, CrashTest, ::testing::Range<std::size_t>(0, stories().size()),
                         [](const auto& info) { return stories()[info.param].name; });

}  // namespace
}  // namespace stowage::testing
