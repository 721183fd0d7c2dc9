// Tests how members recover from lost volumes. The simulated cluster checks the invariants at every
// write.
#include <gmock/gmock.h>

#include <algorithm>

#include "unit/statefulgroup/reconcile/volumes_fixture.h"

namespace stowage::testing {
namespace {

using statefulgroup::HookAnswer;
using statefulgroup::HookRequest;
using statefulgroup::HookVerb;
using statefulgroup::Resource;
using std::chrono::seconds;
using ::testing::HasSubstr;

class GroupLostVolumes : public GroupVolumes {
 protected:
  static Json replacing(const char* when_replaced = "Delete", const char* loss = "Replace") {
    Json more = claimsOf("1Gi");
    more["recovery"] = {{"volumeLoss", loss}};
    more["persistentVolumeClaimRetentionPolicy"] = {{"whenReplaced", when_replaced}};
    return more;
  }
  static Json withMembers(Json more) {
    more["membership"] = {{"mode", "HTTP"}, {"http", {{"port", 7000}}}};
    return more;
  }
  static Json volume() { return {{"metadata", Json::object()}, {"spec", Json::object()}}; }
  static Json volumeOf(const char* host) {
    Json local = volume();
    local["spec"]["nodeAffinity"]["required"]["nodeSelectorTerms"] = Json::array(
        {{{"matchExpressions",
           {{{"key", "kubernetes.io/hostname"}, {"operator", "In"}, {"values", {host}}}}}}});
    return local;
  }
  void form(const Json& more, int replicas = 3) {
    put(1, replicas, more);
    for (const std::string& name : claims()) {
      cluster.bindClaim(name, "pv-" + name);
      cluster.setVolume("pv-" + name, volume());
    }
    settle();
    takeRemovals();
  }
  // Creates a group whose pre-disruption hook always refuses, so that no pod may be deleted.
  Json formWithClosedGate(int replicas) {
    Json more = replacing();
    more["healthGates"] = {{"mode", "HTTP"}, {"http", {{"port", 7000}}}};
    form(more, replicas);
    hooks.answer = [](const HookRequest& request) -> HookAnswer {
      return request.verb == HookVerb::kPreDisruption
                 ? HookAnswer{HookAnswer::Kind::kRefused, "a backup is on"}
                 : HookAnswer{};
    };
    return more;
  }
  // Deletes the pod's node, which holds the pod's local volume.
  void loseNodeOf(const std::string& pod) {
    cluster.setVolume("pv-data-" + pod, volumeOf("n1"));
    unschedulable = {pod};
    cluster.setNode("n1", false);
    cluster.end(pod, "Failed");
  }
  // Deletes the pod's volume and fails the pod.
  void lose(const std::string& pod) {
    cluster.setVolume("pv-data-" + pod, nullptr);
    cluster.setClaimStatus("data-" + pod, {{"phase", "Lost"}});
    cluster.end(pod, "Failed");
  }
  std::string claimUid(const std::string& pod) {
    const Json* found = cluster.find(Resource::kClaims, "data-" + pod);
    return found == nullptr ? "" : (*found)["metadata"]["uid"].get<std::string>();
  }
};

TEST_F(GroupLostVolumes, AMemberGetsANewVolumeForALostOne) {
  form(replacing());
  const std::string before = claimUid("db-0-1");
  const std::string other = claimUid("db-0-0");
  lose("db-0-1");
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  EXPECT_NE(claimUid("db-0-1"), before);
  EXPECT_EQ(claimUid("db-0-0"), other);
  EXPECT_THAT(events.lines, ::testing::Contains(HasSubstr("ReplacementStarted")));
}

TEST_F(GroupLostVolumes, WithVolumeLossWaitAMemberKeepsItsLostClaim) {
  form(replacing("Retain", "Wait"));
  const std::string before = claimUid("db-0-1");
  lose("db-0-1");
  settle();
  EXPECT_EQ(claimUid("db-0-1"), before);
  EXPECT_THAT(reason(), HasSubstr("has lost its volume"));
}

TEST_F(GroupLostVolumes, AnExistingVolumeIsNotReplacedAlthoughItsPodIsUnavailable) {
  form(replacing());
  const std::string before = claimUid("db-0-1");
  unschedulable = {"db-0-1"};
  cluster.end("db-0-1", "Failed");
  settle();
  EXPECT_EQ(claimUid("db-0-1"), before);
  // The volume is local, and its node still exists.
  cluster.setVolume("pv-data-db-0-1", volumeOf("n1"));
  cluster.setNode("n1", true);
  settle();
  EXPECT_EQ(claimUid("db-0-1"), before);
  // A deleted node may register again with its disk, so the operator waits.
  cluster.setNode("n1", false);
  settle();
  EXPECT_EQ(claimUid("db-0-1"), before);
  // A node with another name may have the hostname label that the volume requires.
  view.hosts = {"n1"};
  clock.advance(seconds(601));
  settle();
  EXPECT_EQ(claimUid("db-0-1"), before);
  view.hosts.clear();
  unschedulable.clear();
  pass();
  settle();
  EXPECT_NE(claimUid("db-0-1"), before);
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(GroupLostVolumes, ADeletedVolumeIsReplacedOnceItsMemberIsUnavailable) {
  form(replacing());
  const std::string before = claimUid("db-0-1");
  Json going = volume();
  going["metadata"]["deletionTimestamp"] = "2026-01-01T00:00:00Z";
  cluster.setVolume("pv-data-db-0-1", going);
  settle();
  EXPECT_EQ(claimUid("db-0-1"), before);
  unschedulable = {"db-0-1"};
  cluster.end("db-0-1", "Failed");
  settle();
  EXPECT_NE(claimUid("db-0-1"), before);
}

// Without a quorum, the other members may still need whatever data remains on the volumes.
TEST_F(GroupLostVolumes, NoVolumeIsReplacedWhileTheOthersHaveNoQuorum) {
  form(replacing());
  const std::string first = claimUid("db-0-0");
  const std::string second = claimUid("db-0-1");
  lose("db-0-0");
  lose("db-0-1");
  settle();
  EXPECT_EQ(claimUid("db-0-0"), first);
  EXPECT_EQ(claimUid("db-0-1"), second);
  EXPECT_THAT(reason(),
              HasSubstr("has lost a volume, and the other members of its shard must be available"));
}

// The operator reads the other pods from the API server, because the caches may be stale.
TEST_F(GroupLostVolumes, TheOtherMembersAreReadLiveBeforeAVolumeIsReplaced) {
  form(replacing());
  const std::string before = claimUid("db-0-1");
  lose("db-0-1");
  pass();  // deletes the failed pod
  cluster.finish("db-0-1");
  view.sync(cluster);
  cluster.setReady("db-0-0", false);
  passOnOldCaches();
  EXPECT_EQ(claimUid("db-0-1"), before);
  cluster.setReady("db-0-0", true);
  pass();
  EXPECT_NE(claimUid("db-0-1"), before);
}

TEST_F(GroupLostVolumes, NoVolumeIsReplacedWhileMoreAreLostThanMaxReplacementsPerShard) {
  form(replacing(), 5);
  lose("db-0-0");
  lose("db-0-1");
  settle();
  EXPECT_EQ(status()["totalReplicas"], 3);
  Json more = replacing();
  more["recovery"]["maxReplacementsPerShard"] = 2;
  put(1, 5, more);
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(GroupLostVolumes, TheLastVolumeOfAShardIsNeverReplaced) {
  Json more = replacing();
  more["disruption"] = {{"singleReplica", "Allow"}};
  form(more, 1);
  const std::string before = claimUid("db-0-0");
  lose("db-0-0");
  settle();
  EXPECT_EQ(claimUid("db-0-0"), before);
}

TEST_F(GroupLostVolumes, AMemberLeavesBeforeItGetsAnEmptyVolume) {
  Json more = withMembers(replacing());
  form(more);
  hooks.asked.clear();
  bool lets_go = false;
  hooks.answer = [&](const statefulgroup::HookRequest& request) -> statefulgroup::HookAnswer {
    if (request.verb == statefulgroup::HookVerb::kLeave && !lets_go)
      return {statefulgroup::HookAnswer::Kind::kRefused, "an election is on"};
    return {};
  };
  const std::string before = claimUid("db-0-1");
  lose("db-0-1");
  settle();
  EXPECT_EQ(claimUid("db-0-1"), before);
  EXPECT_THAT(reason(), HasSubstr("an election is on"));
  lets_go = true;
  settle();
  EXPECT_THAT(hooks.asked, ::testing::IsSupersetOf({"leave db-0-1", "join db-0-1"}));
  EXPECT_NE(claimUid("db-0-1"), before);
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

// The member was unavailable long before its node was deleted.
TEST_F(GroupLostVolumes, ADeletedNodeHasTimeToRegisterAgainEvenIfItsMemberWasAlreadyUnavailable) {
  form(replacing());
  const std::string before = claimUid("db-0-1");
  cluster.setVolume("pv-data-db-0-1", volumeOf("n1"));
  unready = {"db-0-1"};
  settle();
  clock.advance(seconds(601));
  settle();
  unschedulable = {"db-0-1"};
  cluster.setNode("n1", false);
  cluster.end("db-0-1", "Failed");
  settle();
  EXPECT_EQ(claimUid("db-0-1"), before);
  clock.advance(seconds(601));
  settle();
  EXPECT_NE(claimUid("db-0-1"), before);
}

TEST_F(GroupLostVolumes, AWaitingReplacementDelaysNoOtherMember) {
  Json more = replacing();
  more["recovery"]["maxReplacementsPerShard"] = 2;
  more = withMembers(more);
  form(more, 5);
  hooks.answer = [](const HookRequest& request) -> HookAnswer {
    if (request.verb != HookVerb::kLeave) return {};
    return {HookAnswer::Kind::kRefused, "an election is on"};
  };
  lose("db-0-1");
  cluster.end("db-0-3", "Failed");
  settle();
  EXPECT_TRUE(cluster.isReady("db-0-3")) << reason();
  EXPECT_THAT(reason(), HasSubstr("an election is on"));
}

// The member has two claims and loses the volume of one. Its replacement must not start with only a
// part of the old data, so the other claim is marked as unusable (quarantined).
TEST_F(GroupLostVolumes, TheRemainingClaimsOfAFormerMemberAreQuarantined) {
  Json more = withMembers(replacing());
  Json wal = more["volumeClaimTemplates"][0];
  wal["name"] = "wal";
  more["volumeClaimTemplates"].push_back(wal);
  form(more);
  lose("db-0-1");
  settle();
  EXPECT_THAT(reason(), HasSubstr("claim wal-db-0-1 belongs to a former member"));
}

// A pod on an unreachable node may stay terminating for a long time. The operator must not
// reconcile in a tight loop meanwhile.
TEST_F(GroupLostVolumes, AReplacementWaitsForATerminatingPod) {
  Json more = replacing();
  more["recovery"]["maxReplacementsPerShard"] = 2;
  form(more, 5);
  const std::string before = claimUid("db-0-1");
  lose("db-0-1");
  asAnotherClient([&] { cluster.remove({Resource::kPods, "ns", "db-0-3"}, {}); });
  controlloop::ReconcileResult outcome;
  for (int i = 0; i < 20; ++i) {
    outcome = pass();
    cluster.finish("db-0-1");
  }
  EXPECT_TRUE(outcome.kind != controlloop::ReconcileResult::Kind::kRequeueAfter ||
              outcome.requeue_after >= seconds(1));
  EXPECT_EQ(claimUid("db-0-1"), before);
  EXPECT_THAT(reason(), HasSubstr("db-0-3 is terminating"));
  settle();
  EXPECT_NE(claimUid("db-0-1"), before);
}

TEST_F(GroupLostVolumes, AnUpdateThatWaitsForItsHealthGateDelaysNoReplacement) {
  Json more = formWithClosedGate(3);
  more.update(withImage("example.test/db:2"));
  put(1, 3, more);
  const std::string before = claimUid("db-0-0");
  lose("db-0-0");
  settle();
  EXPECT_NE(claimUid("db-0-0"), before) << reason();
}

// In PodAnnotation mode, only the member's own pod can answer the leave hook.
TEST_F(GroupLostVolumes, AMemberAskedByAnnotationIsAskedBeforeItsPodIsDeleted) {
  Json more = replacing();
  more["membership"] = {{"mode", "PodAnnotation"}};
  const auto passes = [&] {
    for (int i = 0; i < 40; ++i) {
      pass();
      answerByAnnotation();
      kubelet();
    }
  };
  form(more);
  passes();
  const std::string before = claimUid("db-0-1");
  loseNodeOf("db-0-1");
  passes();
  clock.advance(seconds(601));
  passes();
  EXPECT_NE(claimUid("db-0-1"), before) << reason();
}

TEST_F(GroupLostVolumes, AMemberWhoseVolumeIsBackIsRecreatedIfTheQuorumNeedsIt) {
  form(withMembers(replacing()));
  hooks.answer = [](const HookRequest& request) -> HookAnswer {
    return request.verb == HookVerb::kLeave ? HookAnswer{HookAnswer::Kind::kRefused, "no"}
                                            : HookAnswer{};
  };
  loseNodeOf("db-0-1");
  settle();
  clock.advance(seconds(601));
  settle();
  cluster.setNode("n1", true);
  unschedulable = {"db-0-2"};
  cluster.end("db-0-2", "Failed");
  settle();
  clock.advance(seconds(61));
  settle();
  EXPECT_TRUE(cluster.isReady("db-0-1")) << reason();
}

TEST_F(GroupLostVolumes, AnUpdateFixesAgentsWhileAVolumeReplacementIsPending) {
  Json more = withMembers(replacing());
  form(more, 5);
  hooks.answer = [this](const HookRequest& request) -> HookAnswer {
    const Json* pod = cluster.find(Resource::kPods, request.agent.meta.name.str());
    const bool good =
        pod != nullptr && (*pod)["spec"]["containers"][0]["image"] == "example.test/db:2";
    return request.verb != HookVerb::kLeave || good
               ? HookAnswer{}
               : HookAnswer{HookAnswer::Kind::kFailed, "connection refused"};
  };
  lose("db-0-4");
  settle();
  more.update(withImage("example.test/db:2"));
  put(1, 3, more);
  for (int i = 0; i < 8; ++i) {
    clock.advance(seconds(301));
    settle();
  }
  EXPECT_EQ(condition("Ready"), "True/AllReady") << reason();
}

TEST_F(GroupLostVolumes, AWaitingUpdateDelaysNoReplacementAfterTheLossOfANode) {
  Json more = formWithClosedGate(3);
  more.update(withImage("example.test/db:2"));
  put(1, 3, more);
  const std::string before = claimUid("db-0-0");
  loseNodeOf("db-0-0");
  settle();
  clock.advance(seconds(601));
  settle();
  EXPECT_NE(claimUid("db-0-0"), before) << reason();
}

TEST_F(GroupLostVolumes, AScaleInSettlesWhileAnUnschedulableMemberStillHasItsVolume) {
  const Json more = formWithClosedGate(5);
  const std::string before = claimUid("db-0-1");
  unschedulable = {"db-0-1"};
  cluster.end("db-0-1", "Failed");
  settle();
  clock.advance(seconds(601));
  settle();
  put(1, 3, more);  // fails the test if the operator never stops writing
  EXPECT_THAT(reason(), HasSubstr("pre-disruption of db-0-4: a backup is on"));
  EXPECT_EQ(pods().size(), 5U);
  EXPECT_EQ(claimUid("db-0-1"), before);
}

TEST_F(GroupLostVolumes, ABriefLossOfQuorumDoesNotCancelAReplacement) {
  form(withMembers(replacing()));
  const std::string before = claimUid("db-0-1");
  // The agent has removed the member from the consensus, but the operator never gets the answer.
  hooks.answer = [](const HookRequest& request) -> HookAnswer {
    return request.verb == HookVerb::kLeave ? HookAnswer{HookAnswer::Kind::kWorking, "timeout"}
                                            : HookAnswer{};
  };
  loseNodeOf("db-0-1");
  settle();
  clock.advance(seconds(601));
  settle();
  unready = {"db-0-2"};
  settle();
  unready.clear();
  unschedulable.clear();
  cluster.setNode("n1", true);
  hooks.answer = nullptr;
  settle();
  EXPECT_NE(claimUid("db-0-1"), before);
}

// The operator crashes while it replaces a volume, and then the volume's node returns. The
// parameter is the number of writes before the crash.
class LostVolumeAndOperator : public GroupLostVolumes, public ::testing::WithParamInterface<int> {};

TEST_P(LostVolumeAndOperator, AFormerMemberDoesNotReturnWithItsOldData) {
  Json more = withMembers(replacing());
  form(more);
  const std::string before = claimUid("db-0-1");
  loseNodeOf("db-0-1");
  settle();
  clock.advance(seconds(601));
  hooks.asked.clear();
  const auto passes = [&] {
    for (int i = 0; i < 20; ++i) pass();
  };
  cluster.crashAfter(GetParam());
  EXPECT_THROW(passes(), OperatorCrash);
  cluster.crashAfter(std::nullopt);
  const bool left = std::count(hooks.asked.begin(), hooks.asked.end(), "leave db-0-1") > 0;
  cluster.setNode("n1", true);
  unschedulable.clear();
  restart();
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady") << reason();
  EXPECT_TRUE(!left || claimUid("db-0-1") != before);
}

INSTANTIATE_TEST_SUITE_P(Writes, LostVolumeAndOperator, ::testing::Range(0, 3));

}  // namespace
}  // namespace stowage::testing
