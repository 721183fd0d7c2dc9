// Tests in-place updates, and checks every write against the invariants. Restarting a container
// counts as a disruption, but resizing it does not. Neither change is complete until the kubelet
// has applied it.
#include <gmock/gmock.h>

#include <set>
#include <string>

#include "testing/statefulgroup/group_harness.h"
#include "unit/statefulgroup/reconcile/hooks_fixture.h"

namespace stowage::testing {
namespace {

using statefulgroup::HookAnswer;
using statefulgroup::HookRequest;
using statefulgroup::HookVerb;
using statefulgroup::Resource;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

Json inPlace(const char* image, const char* policy = "InPlaceIfPossible") {
  return withImage(image, policy);
}

// Returns a spec that requests `cpu` CPUs. If `restarts` is true, the resizePolicy restarts the
// container.
Json withCpu(int cpu, bool restarts = false, const char* policy = "InPlaceIfPossible") {
  Json more = withImage("example.test/db:1", policy);
  Json& container = more["template"]["spec"]["containers"][0];
  container["resources"] = {{"requests", {{"cpu", std::to_string(cpu)}}}};
  if (restarts)
    container["resizePolicy"] =
        Json::array({{{"resourceName", "cpu"}, {"restartPolicy", "RestartContainer"}}});
  return more;
}

class GroupInPlace : public GroupTest {
 protected:
  std::map<std::string, std::string> uids() const {
    std::map<std::string, std::string> uids;
    for (const std::string& pod : pods()) uids[pod] = uidOf(pod);
    return uids;
  }
  Json pod(const std::string& name) const { return *cluster.find(Resource::kPods, name); }
  // Reconciles repeatedly while the kubelets do nothing.
  void passes() {
    for (int i = 0; i < 20; ++i) {
      pass();
      cluster.countHealthy();
    }
  }
};

TEST_F(GroupInPlace, ImagesAreChangedInOnePodAtATimeWithTheLeaderLast) {
  putWithRoles({"follower", "follower", "leader"});
  const auto before = uids();
  put(1, 3, inPlace("example.test/db:2"));
  EXPECT_THAT(takeChanges(), ElementsAre("db-0-1", "db-0-0", "db-0-2"));
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_EQ(uids(), before);
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  EXPECT_EQ(status()["currentRevision"], status()["updateRevision"]);
  for (const std::string& name : pods()) {
    const Json found = pod(name);
    EXPECT_EQ(found["status"]["containerStatuses"][0]["image"], "example.test/db:2") << name;
    EXPECT_EQ(found["status"]["containerStatuses"][0]["restartCount"], 1) << name;
    EXPECT_FALSE(found["metadata"]["annotations"].contains("stowage.dev/operation")) << name;
  }
  EXPECT_EQ(minAvailable(), 2);
}

// The API server has accepted the change and the pod is still ready, but its containers have not
// restarted yet.
TEST_F(GroupInPlace, NoOtherMemberIsUpdatedBeforeTheNodeHasRestartedTheContainers) {
  put(1, 3);
  cluster.putGroup("db", groupSpec(1, 3, inPlace("example.test/db:2")));
  passes();
  EXPECT_THAT(takeChanges(), ElementsAre("db-0-2"));
  EXPECT_TRUE(cluster.isReady("db-0-2"));
  EXPECT_EQ(status()["updatedReplicas"], 0);
  EXPECT_EQ(status()["shards"][0]["inFlight"]["operation"], "InPlace");
  EXPECT_EQ(condition("Ready"), "False/Progressing");
  EXPECT_THAT(reason(), HasSubstr("db-0-2: container main has not been restarted yet"));
  // The operator has raised minAvailable, so no drain can evict a member in the meantime.
  EXPECT_EQ(minAvailable(), 3);
  cluster.drain("db-0-0");
  EXPECT_FALSE(cluster.isTerminating("db-0-0"));
  // A restarted operator also waits.
  restart();
  passes();
  EXPECT_THAT(takeChanges(), IsEmpty());
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(GroupInPlace, NoContainerIsRestartedIfThatViolatesTheBudgetOrTheMinimum) {
  put(1, 3);
  // A member that has been available gets time to recover, so db-0-0 keeps its pod.
  clock.advance(std::chrono::minutes(1));
  unready = {"db-0-0"};
  kubelet();
  put(1, 3, inPlace("example.test/db:2"));
  EXPECT_THAT(takeChanges(), IsEmpty());
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_THAT(reason(), HasSubstr("db-0-0 is not ready"));
  unready.clear();
  // A single replica is restarted only with singleReplica: Allow.
  put(1, 1);
  takeChanges();
  put(1, 1, inPlace("example.test/db:2"));
  EXPECT_THAT(takeChanges(), IsEmpty());
  EXPECT_EQ(condition("Progressing"), "False/WaitingForBudget");
  Json more = inPlace("example.test/db:2");
  more["disruption"] = {{"singleReplica", "Allow"}};
  put(1, 1, more);
  EXPECT_THAT(takeChanges(), ElementsAre("db-0-0"));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(GroupInPlace, ARestartWaitsForAnEarlierDrain) {
  put(1, 3);
  cluster.putGroup("db", groupSpec(1, 3, inPlace("example.test/db:2")));
  pass();  // creates the revision
  pass();  // records the operation on the pod
  ASSERT_TRUE(pod("db-0-2")["metadata"]["annotations"].contains("stowage.dev/operation"));
  cluster.drain("db-0-0");
  cluster.countHealthy();
  passes();
  EXPECT_THAT(takeChanges(), IsEmpty());
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

// A container restart does not go through the Eviction API, so no budget protects the shard. The
// caches may be stale, so the operator reads the other pods from the API server.
TEST_F(GroupInPlace, TheOtherMembersAreReadLiveBeforeARestart) {
  put(1, 3);
  cluster.putGroup("db", groupSpec(1, 3, inPlace("example.test/db:2")));
  for (int i = 0; i < 10 && minAvailable() != 3; ++i) pass();
  ASSERT_EQ(minAvailable(), 3);
  cluster.countHealthy();
  view.sync(cluster);
  cluster.setReady("db-0-0", false);
  passOnOldCaches();
  EXPECT_THAT(takeChanges(), IsEmpty());
  cluster.setReady("db-0-0", true);
  pass();
  EXPECT_THAT(takeChanges(), ElementsAre("db-0-2"));
}

// Another member can fail while the operator waits for a hook.
TEST_F(GroupInPlace, AMemberThatFailsWhileAgentsAreAskedStopsTheRestart) {
  const Json gates = {{"mode", "HTTP"}, {"http", {{"port", 7000}}}};
  put(1, 3, {{"healthGates", gates}});
  hooks.asked.clear();
  hooks.answer = [&](const statefulgroup::HookRequest& request) {
    if (request.verb == statefulgroup::HookVerb::kPreDisruption) cluster.setReady("db-0-0", false);
    return statefulgroup::HookAnswer{};
  };
  Json more = inPlace("example.test/db:2");
  more["healthGates"] = gates;
  cluster.putGroup("db", groupSpec(1, 3, more));
  for (int i = 0; i < 10 && hooks.asked.empty(); ++i) {
    cluster.countHealthy();
    pass();
  }
  EXPECT_THAT(hooks.asked,
              ElementsAre("pre-disruption db-0-2", "post-restart db-0-0", "post-restart db-0-1"));
  EXPECT_THAT(takeChanges(), IsEmpty());
  hooks.answer = nullptr;
  cluster.setReady("db-0-0", true);
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(GroupInPlace, HooksAreCalledAroundARestart) {
  const auto hooked = [](Json more) {
    more["switchover"] = {{"mode", "HTTP"}, {"http", {{"port", 7000}}}};
    more["healthGates"] = {{"mode", "HTTP"}, {"http", {{"port", 7000}}}};
    return more;
  };
  put(1, 3, hooked({}));
  cluster.setRole("db-0-0", "follower");
  cluster.setRole("db-0-1", "leader");
  cluster.setRole("db-0-2", "follower");
  settle();
  hooks.asked.clear();
  bool caught_up = false;
  hooks.answer = [&](const HookRequest& request) -> HookAnswer {
    if (isAfterUpdate(request) && !caught_up)
      return {HookAnswer::Kind::kWorking, "12 entries behind"};
    return {};
  };
  put(1, 3, hooked(inPlace("example.test/db:2")));
  EXPECT_THAT(takeChanges(), ElementsAre("db-0-2"));
  EXPECT_EQ(hooks.asked.front(), "pre-disruption db-0-2");
  EXPECT_THAT(reason(), HasSubstr("12 entries behind"));
  caught_up = true;
  settle();
  EXPECT_THAT(takeChanges(), ElementsAre("db-0-0"));
  EXPECT_THAT(hooks.asked, Contains("switchover db-0-1"));
  EXPECT_THAT(reason(), HasSubstr("switchover of db-0-1"));
  cluster.setRole("db-0-1", "follower");
  cluster.setRole("db-0-0", "leader");
  settle();
  EXPECT_THAT(takeChanges(), ElementsAre("db-0-1"));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

// If two restarts had the same ID, an agent that deduplicates requests would report success for the
// second one at once.
TEST_F(GroupInPlace, EachRestartHasAnOperationIdOfItsOwn) {
  const auto hooked = [](const char* image) {
    Json more = inPlace(image);
    more["healthGates"] = {{"mode", "HTTP"}, {"http", {{"port", 7000}}}};
    return more;
  };
  put(1, 3, hooked("example.test/db:1"));
  std::set<std::string> known;
  for (const char* image : {"example.test/db:2", "example.test/db:1", "example.test/db:2"}) {
    std::set<std::string> asked;
    hooks.answer = [&](const HookRequest& request) -> HookAnswer {
      if (request.subject.meta.name == "db-0-2")
        asked.insert(std::string(text(request.verb)) + " " + request.operation_id);
      return {};
    };
    clock.advance(std::chrono::seconds(1));
    put(1, 3, hooked(image));
    ASSERT_THAT(takeChanges(), ElementsAre("db-0-2", "db-0-1", "db-0-0"));
    EXPECT_EQ(asked.size(), 3U) << "pre-disruption, and post-restart for itself and for the others";
    for (const std::string& request : asked)
      EXPECT_TRUE(known.insert(request).second) << request << " was made before";
  }
}

TEST_F(GroupInPlace, ABadImageHaltsTheRolloutAndAFixedOneContinuesIt) {
  for (const char* policy : {"InPlaceIfPossible", "InPlaceOnly"}) {
    put(1, 3, inPlace("example.test/db:1", policy));
    const std::string uid = uidOf("db-0-2");
    takeChanges();
    bad_images.insert("example.test/db:bad");
    put(1, 3, inPlace("example.test/db:bad", policy));
    EXPECT_THAT(takeChanges(), ElementsAre("db-0-2"));
    EXPECT_EQ(condition("Available"), "True/QuorumHeld");
    clock.advance(std::chrono::seconds(601));
    settle();
    EXPECT_EQ(condition("Progressing"), "False/ProgressDeadlineExceeded");
    put(1, 3, inPlace("example.test/db:1", policy));
    EXPECT_EQ(condition("Ready"), "True/AllReady") << policy;
    // With InPlaceOnly, the operator does not recreate the pod even while it is unavailable.
    EXPECT_EQ(uidOf("db-0-2") == uid, std::string(policy) == "InPlaceOnly");
  }
}

TEST_F(GroupInPlace, AMemberIsRecreatedIfTheApiServerRefusesThePatch) {
  put(1, 3);
  cluster.admission = [](const Json& wanted) {
    return wanted["metadata"].contains("uid") ? std::string("no updates here") : std::string();
  };
  put(1, 3, inPlace("example.test/db:2", "InPlaceOnly"));
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_THAT(reason(), HasSubstr("no updates here"));
  put(1, 3, inPlace("example.test/db:2"));
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-2", "db-0-1", "db-0-0"));
  EXPECT_THAT(takeChanges(), IsEmpty());
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(GroupInPlace, AResizeDisruptsNothingAndIsDoneInOnePodAfterAnother) {
  put(1, 3, withCpu(1));
  const auto before = uids();
  cluster.putGroup("db", groupSpec(1, 3, withCpu(2)));
  passes();
  EXPECT_THAT(takeChanges(), ElementsAre("db-0-2"));
  EXPECT_THAT(reason(), HasSubstr("db-0-2: its node has not changed it yet"));
  EXPECT_EQ(minAvailable(), 2);
  settle();
  EXPECT_THAT(takeChanges(), ElementsAre("db-0-1", "db-0-0"));
  EXPECT_EQ(uids(), before);
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  for (const std::string& name : pods())
    EXPECT_EQ(pod(name)["status"]["containerStatuses"][0]["restartCount"], 0) << name;
  // A resize is not a disruption, so even a single replica needs no singleReplica: Allow.
  put(1, 1, withCpu(2));
  put(1, 1, withCpu(3));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(GroupInPlace, AResizeThatRestartsContainersIsADisruption) {
  put(1, 3, withCpu(1, true));
  cluster.putGroup("db", groupSpec(1, 3, withCpu(2, true)));
  passes();
  EXPECT_THAT(takeChanges(), ElementsAre("db-0-2"));
  EXPECT_EQ(status()["shards"][0]["inFlight"]["operation"], "InPlace");
  EXPECT_EQ(minAvailable(), 3);
  settle();
  EXPECT_THAT(takeChanges(), ElementsAre("db-0-1", "db-0-0"));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(GroupInPlace, AnInfeasibleResizeRecreatesThePod) {
  put(1, 3, withCpu(1));
  infeasible = {"db-0-2"};
  cluster.putGroup("db", groupSpec(1, 3, withCpu(64)));
  passes();
  kubelet();
  passes();
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-2"));
  infeasible.clear();
  settle();
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(GroupInPlace, ADeferredResizeIsWaitedForUntilTheDeadline) {
  put(1, 3, withCpu(1));
  deferred = {"db-0-2"};
  put(1, 3, withCpu(8));
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_THAT(takeChanges(), ElementsAre("db-0-2"));
  EXPECT_THAT(reason(), HasSubstr("cannot provide the resources now"));
  clock.advance(std::chrono::seconds(601));
  pass();
  pass();
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-2"));
  deferred.clear();
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(GroupInPlace, ADeferredResizeDelaysNoOtherChange) {
  for (const char* policy : {"InPlaceIfPossible", "InPlaceOnly"}) {
    deferred = {"db-0-2"};
    put(1, 3, withCpu(1, false, policy));
    takeChanges();
    put(1, 3, withCpu(8, false, policy));
    EXPECT_THAT(takeChanges(), ElementsAre("db-0-2"));
    put(1, 3, withCpu(1, false, policy));
    EXPECT_EQ(condition("Ready"), "True/AllReady") << policy;
    EXPECT_THAT(takeRemovals(), IsEmpty());
    deferred.clear();
  }
}

TEST_F(GroupInPlace, InPlaceOnlyRecreatesNoPodForAResize) {
  put(1, 3, withCpu(1, false, "InPlaceOnly"));
  infeasible = {"db-0-2"};
  put(1, 3, withCpu(64, false, "InPlaceOnly"));
  EXPECT_THAT(reason(), HasSubstr("can never provide the resources"));
  clock.advance(std::chrono::seconds(601));
  settle();
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_EQ(condition("Progressing"), "False/ProgressDeadlineExceeded");
}

// The spec changes again while a container is about to restart. The operator must finish that pod
// first.
TEST_F(GroupInPlace, AnotherChangeDuringARestartRestartsNoOtherMember) {
  put(1, 5);
  cluster.putGroup("db", groupSpec(1, 5, inPlace("example.test/db:2")));
  passes();
  EXPECT_THAT(takeChanges(), ElementsAre("db-0-4"));
  cluster.putGroup("db", groupSpec(1, 5, inPlace("example.test/db:3")));
  passes();
  EXPECT_THAT(takeChanges(), IsEmpty());
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

// The change is reverted before the kubelet has seen it. No container restarts, so the operator
// must not wait for a restart.
TEST_F(GroupInPlace, AChangeThatIsWithdrawnAtOnceIsComplete) {
  put(1, 3);
  unready = {"db-0-2"};
  kubelet();
  cluster.putGroup("db", groupSpec(1, 3, inPlace("example.test/db:2", "InPlaceOnly")));
  passes();
  ASSERT_THAT(takeChanges(), ElementsAre("db-0-2"));
  cluster.putGroup("db", groupSpec(1, 3, inPlace("example.test/db:1", "InPlaceOnly")));
  passes();
  ASSERT_THAT(takeChanges(), ElementsAre("db-0-2"));
  unready.clear();
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  EXPECT_EQ(pod("db-0-2")["status"]["containerStatuses"][0]["restartCount"], 0);
}

// The operator recorded a second change in the pod's operation annotation and crashed. A user then
// reverted that change. The annotation must be kept, because it also lists the containers that have
// yet to restart for the first change.
TEST_F(GroupInPlace, APendingRestartIsRememberedWhenALaterChangeIsWithdrawn) {
  put(1, 5);
  cluster.putGroup("db", groupSpec(1, 5, inPlace("example.test/db:2")));
  passes();
  ASSERT_THAT(takeChanges(), ElementsAre("db-0-4"));
  const auto annotations = [&] { return pod("db-0-4")["metadata"]["annotations"]; };
  Json record = Json::parse(annotations()["stowage.dev/operation"].get<std::string>());
  record["id"] = "next";
  record["revision"] = "db-next";
  const Json patch = {{"metadata", {{"annotations", {{"stowage.dev/operation", record.dump()}}}}}};
  ASSERT_TRUE(cluster.patch({Resource::kPods, "ns", "db-0-4"}, "", patch.dump()).ok());
  passes();
  EXPECT_THAT(takeChanges(), IsEmpty());
  EXPECT_TRUE(annotations().contains("stowage.dev/operation"));
  EXPECT_THAT(reason(), HasSubstr("db-0-4: container main has not been restarted yet"));
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

// Removing another member first would make two members unavailable at once.
TEST_F(GroupInPlace, AMemberThatRestartsLeavesBeforeTheOthers) {
  put(1, 5);
  for (const std::string& name : pods())
    cluster.setRole(name, name == "db-0-4" ? "leader" : "follower");
  bad_images = {"example.test/db:2"};
  put(1, 5, inPlace("example.test/db:2"));
  ASSERT_THAT(takeChanges(), ElementsAre("db-0-3"));
  put(1, 1, inPlace("example.test/db:2"));
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-3", "db-0-4", "db-0-2", "db-0-1"));
}

TEST_F(GroupInPlace, NoMoreShardsThanAllowedAreUpdatedAtOnce) {
  put(3, 3);
  cluster.putGroup("db", groupSpec(3, 3, inPlace("example.test/db:2")));
  passes();
  EXPECT_THAT(takeChanges(), ElementsAre("db-0-2"));
  Json two = inPlace("example.test/db:2");
  two["updateStrategy"]["rollingUpdate"]["maxUnavailableShards"] = 2;
  cluster.putGroup("db", groupSpec(3, 3, two));
  passes();
  EXPECT_THAT(takeChanges(), ElementsAre("db-1-2"));
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

// The resize is deferred, and the kubelet restarts the containers as soon as the node has the
// resources. No other member may be restarting at that time.
TEST_F(GroupInPlace, ADelayedRestartIsRememberedWhenTheRolloutHalts) {
  put(1, 3, withCpu(1, true, "InPlaceOnly"));
  deferred = {"db-0-0", "db-0-1", "db-0-2"};
  put(1, 3, withCpu(8, true, "InPlaceOnly"));
  EXPECT_THAT(takeChanges(), ElementsAre("db-0-2"));
  clock.advance(std::chrono::seconds(601));
  settle();
  EXPECT_THAT(takeChanges(), IsEmpty());
  EXPECT_EQ(condition("Progressing"), "False/ProgressDeadlineExceeded");
}

}  // namespace
}  // namespace stowage::testing
