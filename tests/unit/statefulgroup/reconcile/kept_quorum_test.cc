// Tests rare sequences of events during which a shard must keep its quorum.
#include <gmock/gmock.h>

#include <set>
#include <string>
#include <utility>

#include "testing/statefulgroup/simulated_objects.h"
#include "unit/statefulgroup/reconcile/hooks_fixture.h"

namespace stowage::testing {
namespace {

using statefulgroup::HookAnswer;
using statefulgroup::HookRequest;
using statefulgroup::HookVerb;
using statefulgroup::Resource;
using std::chrono::minutes;
using ::testing::ElementsAre;
using ::testing::IsEmpty;

class KeptQuorum : public MemberHooksTest {};

TEST_F(KeptQuorum, ABrieflyUnreadyMemberIsNotReplacedDuringAStuckUpdate) {
  put(1, 3);
  bad_images = {"example.test/db:bad"};
  put(1, 3, withImage("example.test/db:bad"));
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-2"));
  clock.advance(minutes(5));
  cluster.setReady("db-0-1", false);
  pass();
  EXPECT_THAT(takeRemovals(), IsEmpty());
  cluster.setReady("db-0-1", true);
  settle();
  EXPECT_THAT(takeRemovals(), IsEmpty());
  // The member also keeps its pod for three minutes, because a node reboot may take that long.
  unready = {"db-0-1"};
  settle();
  clock.advance(minutes(3));
  settle();
  EXPECT_THAT(takeRemovals(), IsEmpty());
}

// Without a PodDisruptionBudget, the Eviction API allows every eviction.
TEST_F(KeptQuorum, WithoutABudgetAMemberThatFailsWhileAgentsAreAskedStopsTheEviction) {
  Json more = hook({{"disruption", {{"budget", "None"}}}}, "healthGates", "HTTP");
  put(1, 3, more);
  hooks.answer = [&](const HookRequest& request) {
    if (request.verb == HookVerb::kPreDisruption) cluster.setReady("db-0-0", false);
    return HookAnswer{};
  };
  more.update(withImage("example.test/db:2"));
  hooks.asked.clear();
  cluster.putGroup("db", groupSpec(1, 3, more));
  for (int i = 0; i < 10 && hooks.asked.empty(); ++i) pass();
  EXPECT_THAT(hooks.asked,
              ElementsAre("pre-disruption db-0-2", "post-restart db-0-0", "post-restart db-0-1"));
  EXPECT_THAT(takeRemovals(), IsEmpty());
  hooks.answer = nullptr;
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

// While one member does not become available at a revision, no other member moves to that revision.
TEST_F(KeptQuorum, AMemberThatFailsDuringAStuckUpdateKeepsItsRevision) {
  put(1, 3);
  bad_images = {"example.test/db:bad"};
  put(1, 3, withImage("example.test/db:bad"));
  clock.advance(std::chrono::seconds(601));
  settle();
  cluster.end("db-0-1", "Failed");
  settle();
  EXPECT_EQ(condition("Available"), "True/QuorumHeld");
  put(1, 3, withImage("example.test/db:3"));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(KeptQuorum, AMemberRecreatedAtItsOldRevisionHasTimeToStart) {
  put(1, 3);
  bad_images = {"example.test/db:bad"};
  put(1, 3, withImage("example.test/db:bad"));
  clock.advance(minutes(5));
  unschedulable = {"db-0-1"};
  cluster.end("db-0-1", "Failed");
  settle();
  const std::string uid = uidOf("db-0-1");
  EXPECT_NE(uid, "");
  unschedulable.clear();
  settle();
  EXPECT_EQ(uidOf("db-0-1"), uid);
  EXPECT_EQ(condition("Available"), "True/QuorumHeld");
}

TEST_F(KeptQuorum, AMemberRecreatedAtItsOldRevisionKeepsItWhenTheStuckOneIsRecreated) {
  put(1, 3);
  const std::string good = revisionOf("db-0-0");
  bad_images = {"example.test/db:bad"};
  clock.advance(minutes(5));
  put(1, 3, withImage("example.test/db:bad"));
  clock.advance(minutes(5));
  unschedulable = {"db-0-1"};
  cluster.end("db-0-1", "Failed");
  settle();
  clock.advance(minutes(3));
  cluster.end("db-0-2", "Failed");
  settle();
  unschedulable.clear();
  settle();
  EXPECT_EQ(revisionOf("db-0-1"), good);
  EXPECT_EQ(condition("Available"), "True/QuorumHeld");
}

// The spec no longer names the canary's revision. The member still keeps that revision, because the
// application may not support a downgrade.
TEST_F(KeptQuorum, AMemberAtAWithdrawnRevisionIsRecreatedAtThatRevision) {
  put(1, 3);
  Json canary = withImage("example.test/db:2");
  canary["updateStrategy"]["rollingUpdate"]["partition"] = 2;
  put(1, 3, canary);
  const std::string at = revisionOf("db-0-2");
  statefulgroup::Answer down;
  down.code = base::Code::kUnavailable;
  cluster.trial = down;
  put(1, 3, withImage("example.test/db:3"));
  cluster.end("db-0-2", "Failed");
  settle();
  EXPECT_EQ(revisionOf("db-0-2"), at);
}

// The spec has moved on from the canary's revision to a third one, whose dry run currently fails.
TEST_F(KeptQuorum, AWithdrawnRevisionIsNotRolledOut) {
  put(1, 3);
  Json canary = withImage("example.test/db:2");
  canary["updateStrategy"]["rollingUpdate"]["partition"] = 2;
  put(1, 3, canary);
  takeRemovals();
  statefulgroup::Answer down;
  down.code = base::Code::kUnavailable;
  cluster.trial = down;
  put(1, 3, withImage("example.test/db:3"));
  EXPECT_THAT(takeRemovals(), IsEmpty());
  cluster.trial.reset();
  settle();
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-2", "db-0-1", "db-0-0"));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(KeptQuorum, TheNextShardWaitsUntilAMemberHasCaughtUp) {
  put(2, 3, hook({}, "healthGates", "HTTP"));
  takeRemovals();
  hooks.answer = [](const HookRequest& request) -> HookAnswer {
    if (!isAfterUpdate(request)) return {};
    return {HookAnswer::Kind::kWorking, "behind"};
  };
  put(2, 3, hook(withImage("example.test/db:2"), "healthGates", "HTTP"));
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-2"));
}

// The operator could ask a peer to remove the member. But the member may still be handing over data
// that its peers do not know about.
TEST_F(KeptQuorum, NoPeerIsAskedWhileTheLeavingMemberReportsProgress) {
  const Json more = hook(members(), "healthGates", "HTTP");
  put(1, 5, more);
  bool may = false;
  std::set<std::string> agents;
  hooks.answer = [&](const HookRequest& request) -> HookAnswer {
    if (request.verb == HookVerb::kPreDisruption && !may)
      return {HookAnswer::Kind::kRefused, "lag"};
    if (request.verb != HookVerb::kLeave) return {};
    agents.insert(request.agent.meta.name.str());
    return {HookAnswer::Kind::kWorking, "moving data"};
  };
  put(1, 3, more);
  clock.advance(std::chrono::seconds(301));
  may = true;
  settle();
  clock.advance(std::chrono::seconds(301));
  settle();
  EXPECT_THAT(agents, ElementsAre("db-0-4"));
}

TEST_F(KeptQuorum, NoPeerIsAskedAfterOneFailureOfTheLeavingMember) {
  put(1, 5, members());
  bool fails = false;
  std::set<std::string> agents;
  hooks.answer = [&](const HookRequest& request) -> HookAnswer {
    if (request.verb != HookVerb::kLeave) return {};
    agents.insert(request.agent.meta.name.str());
    return {fails ? HookAnswer::Kind::kFailed : HookAnswer::Kind::kWorking, "moving data"};
  };
  put(1, 3, members());
  clock.advance(std::chrono::seconds(301));
  settle();
  fails = true;
  pass();
  EXPECT_THAT(agents, ElementsAre("db-0-4"));
}

// The pods may already have agents when the health gates are enabled.
TEST_F(KeptQuorum, ALeaderSwitchesOverBeforeItsHealthGateHasEverAnswered) {
  form(hook({}, "switchover", "HTTP"));
  Json next = hook(withImage("example.test/db:2"), "switchover", "HTTP");
  put(1, 3, hook(std::move(next), "healthGates", "HTTP"));
  EXPECT_THAT(hooks.asked, ::testing::Contains("switchover db-0-1"));
}

TEST_F(KeptQuorum, ARemovedShardThatIsAddedBackKeepsItsVolumes) {
  for (const char* kept : {"Delete", "Retain"}) {
    const Json more = members({{"shardScaleInPolicy", "Allow"},
                               {"persistentVolumeClaimRetentionPolicy", {{"whenScaled", kept}}}});
    put(2, 3, more);
    const std::string before = uidOfClaim("data-db-1-2");
    cluster.putGroup("db", groupSpec(1, 3, more));
    for (int i = 0; i < 50 && cluster.find(Resource::kPods, "db-1-2") != nullptr; ++i) {
      pass();
      kubelet();
    }
    ASSERT_EQ(cluster.find(Resource::kPods, "db-1-2"), nullptr);
    put(2, 3, more);
    EXPECT_EQ(uidOfClaim("data-db-1-2"), before);
    EXPECT_EQ(condition("Ready"), "True/AllReady") << kept;
  }
}

// Two members have lost their volumes and have no pods, but still belong to the consensus. A shard
// of five can lose only two, so no other member may be removed.
TEST_F(KeptQuorum, AbsentWantedMembersCountForTheBudget) {
  put(1, 5, members());
  for (const char* pod : {"db-0-0", "db-0-1"}) {
    cluster.setClaimStatus(std::string("data-") + pod, {{"phase", "Lost"}});
    cluster.end(pod, "Failed");
  }
  settle();
  takeRemovals();
  put(1, 3, members());
  EXPECT_GE(minAvailable(), 3);
  EXPECT_THAT(takeRemovals(), IsEmpty());
}

// A registry policy rewrites images, so the pod's image never equals the one in the template.
TEST_F(KeptQuorum, AnImageThatAdmissionRewritesIsPatchedOnce) {
  cluster.mutation = [](Json& pod) {
    std::string image = pod["spec"]["containers"][0]["image"];
    if (!image.starts_with("mirror/")) pod["spec"]["containers"][0]["image"] = "mirror/" + image;
  };
  put(1, 3);
  takeChanges();
  cluster.putGroup("db", groupSpec(1, 3, withImage("example.test/db:2", "InPlaceIfPossible")));
  // Reconcile while the kubelets do nothing.
  for (int i = 0; i < 20; ++i) {
    pass();
    cluster.countHealthy();
  }
  EXPECT_THAT(takeChanges(), ElementsAre("db-0-2"));
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

// `kubectl debug --copy-to --keep-labels` creates such a copy. The budget selects the copy too, so
// minAvailable must rise by one.
TEST_F(KeptQuorum, ACopyOfAMembersPodRaisesTheBudget) {
  put(1, 3);
  EXPECT_EQ(minAvailable(), 2);
  Json copy = *cluster.find(Resource::kPods, "db-0-1");
  copy["metadata"].erase("ownerReferences");
  asAnotherClient([&] {
    cluster.create({Resource::kPods, "ns", "db-0-1-7"}, copy.dump(), statefulgroup::DryRun::kNo);
  });
  settle();
  EXPECT_EQ(minAvailable(), 3);
  // An unready copy does not count.
  unready = {"db-0-1-7"};
  put(1, 3, withImage("example.test/db:2"));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

// A pod that was created from a member's YAML also has the member's owner reference.
TEST_F(KeptQuorum, AnOwnedCopyOfAMemberDoesNotBlockTheDeletionOfTheGroup) {
  put(1, 3);
  const Json copy = *cluster.find(Resource::kPods, "db-0-1");
  asAnotherClient([&] {
    cluster.create({Resource::kPods, "ns", "copy"}, copy.dump(), statefulgroup::DryRun::kNo);
  });
  cluster.deleteGroup("db");
  settle();
  EXPECT_EQ(cluster.find(Resource::kGroups, "db"), nullptr);
}

}  // namespace
}  // namespace stowage::testing
