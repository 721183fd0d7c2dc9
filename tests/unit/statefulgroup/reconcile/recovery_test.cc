// A failure must never block the change with which a user fixes it.
#include <gmock/gmock.h>

#include <utility>

#include "testing/statefulgroup/simulated_objects.h"
#include "unit/statefulgroup/reconcile/hooks_fixture.h"

namespace stowage::testing {
namespace {

using statefulgroup::Answer;
using statefulgroup::HookAnswer;
using statefulgroup::HookRequest;
using statefulgroup::HookVerb;
using statefulgroup::Resource;
using std::chrono::minutes;
using std::chrono::seconds;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::SizeIs;
using ::testing::StartsWith;

class GroupRecovery : public MemberHooksTest {
 protected:
  std::string imageOf(const std::string& pod) {
    const Json* found = cluster.find(Resource::kPods, pod);
    return found == nullptr ? "" : (*found)["spec"]["containers"][0]["image"].get<std::string>();
  }
  // Makes the agents in pods with `image` answer `verb` with `how`.
  void breakAgents(const std::string& image, HookVerb verb, HookAnswer::Kind how) {
    hooks.answer = [=, this](const HookRequest& request) -> HookAnswer {
      const bool broken = request.verb == verb && imageOf(request.agent.meta.name.str()) == image;
      return broken ? HookAnswer{how, "it does not work"} : HookAnswer{};
    };
  }
  // Fails db-0-0 and rejects its new pod with a quota error. Then waits until the operator may
  // remove scaled-in members to free quota.
  void loseOneThatCannotBeMade(int replicas, const Json& more) {
    put(1, replicas, more);
    cluster.admission = [](const Json& pod) {
      return pod["metadata"].contains("uid") ? std::string() : std::string("exceeded quota");
    };
    cluster.end("db-0-0", "Failed");
    settle();
    clock.advance(minutes(2));
  }
  static Answer answers(base::Code code, std::string message) {
    Answer answer;
    answer.code = code;
    answer.message = std::move(message);
    return answer;
  }
};

TEST_F(GroupRecovery, AFailedTemplateCheckDelaysNothingElse) {
  put(1, 3);
  for (const base::Code code : {base::Code::kUnavailable, base::Code::kNotFound}) {
    cluster.trial = answers(code, "the webhook is down");
    cluster.putGroup("db", groupSpec(1, 3, withImage("example.test/db:2")));
    cluster.end("db-0-1", "Failed");
    for (int i = 0; i < 20; ++i) {
      pass();
      kubelet();
    }
    EXPECT_TRUE(cluster.isReady("db-0-1"));
    EXPECT_EQ(imageOf("db-0-1"), "example.test/db:1");
    EXPECT_EQ(condition("TemplateValid"), "Unknown/NotTried");
  }
  cluster.trial.reset();
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  EXPECT_EQ(imageOf("db-0-1"), "example.test/db:2");
}

TEST_F(GroupRecovery, ANewGroupReportsThatItsTemplateCannotBeChecked) {
  cluster.trial = answers(base::Code::kUnavailable, "failed calling webhook");
  cluster.putGroup("db", groupSpec(1, 3));
  for (int i = 0; i < 5; ++i) pass();
  EXPECT_EQ(condition("Ready"), "False/TemplateNotTried");
  cluster.trial.reset();
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

// Readiness needs a quorum, so the first updated member cannot become ready on its own. The update
// must continue anyway.
TEST_F(GroupRecovery, AnUpdateEndsAnOutageAlthoughReadinessNeedsAQuorum) {
  put(1, 3);
  unready = {"db-0-0", "db-0-1", "db-0-2"};
  settle();
  clock.advance(seconds(601));
  put(1, 3, withImage("example.test/db:2"));
  for (const std::string& pod : pods()) EXPECT_EQ(imageOf(pod), "example.test/db:2");
  unready.clear();
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(GroupRecovery, AnInPlaceUpdateEndsAnOutage) {
  put(1, 3, withImage("example.test/db:1", "InPlaceOnly"));
  clock.advance(minutes(5));  // the pods are older than the outage
  unready = {"db-0-0", "db-0-1", "db-0-2"};
  settle();
  clock.advance(seconds(601));
  put(1, 3, withImage("example.test/db:2", "InPlaceOnly"));
  for (const std::string& pod : pods()) EXPECT_EQ(imageOf(pod), "example.test/db:2");
  unready.clear();
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(GroupRecovery, TheStatusExplainsHowToUpdateAMemberThatKeptItsRevisionInAnOutage) {
  put(1, 3);
  clock.advance(minutes(5));
  unready = {"db-0-2"};
  settle();
  clock.advance(minutes(2));
  put(1, 3, withImage("example.test/db:2"));
  clock.advance(minutes(1));
  unready = {"db-0-0", "db-0-1", "db-0-2"};
  settle();
  clock.advance(seconds(601));
  settle();
  EXPECT_THAT(reason(), HasSubstr("change the template again"));
  Json next = withImage("example.test/db:2");
  next["template"]["metadata"]["annotations"]["again"] = "1";
  put(1, 3, next);
  for (const std::string& pod : pods()) EXPECT_EQ(imageOf(pod), "example.test/db:2");
}

TEST_F(GroupRecovery, PeersRemoveMembersWhoseOwnAgentsHangInTwoShards) {
  put(2, 5, members());
  hooks.answer = [](const HookRequest& request) -> HookAnswer {
    const bool own = request.agent.meta.name == request.subject.meta.name;
    if (request.verb != HookVerb::kLeave || !own) return {};
    return {HookAnswer::Kind::kFailed, "no answer", seconds(60)};
  };
  cluster.putGroup("db", groupSpec(2, 3, members()));
  for (int i = 0; i < 300; ++i) {
    pass();
    kubelet();
    clock.advance(seconds(10));
  }
  EXPECT_THAT(pods(), SizeIs(6)) << reason();
}

// The dry run exceeds the quota only because it counts the new pod in addition to the old one.
TEST_F(GroupRecovery, AFullQuotaDoesNotRejectTheTemplate) {
  put(1, 3);
  cluster.trial = answers(base::Code::kForbidden,
                          R"(pods "db-0-0" is forbidden: exceeded quota: q, requested: pods=1)");
  put(1, 3, withImage("example.test/db:2"));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  EXPECT_EQ(imageOf("db-0-0"), "example.test/db:2");
}

TEST_F(GroupRecovery, AnUpdateFixesAMemberThatNeverCatchesUp) {
  const auto spec = [](const char* image) {
    return hook(withImage(image, "InPlaceIfPossible"), "healthGates", "HTTP");
  };
  put(1, 3, spec("example.test/db:1"));
  breakAgents("example.test/db:2", HookVerb::kPostRestart, HookAnswer::Kind::kWorking);
  put(1, 3, spec("example.test/db:2"));
  EXPECT_EQ(imageOf("db-0-1"), "example.test/db:1");
  put(1, 3, spec("example.test/db:1"));
  EXPECT_EQ(condition("Ready"), "True/AllReady") << reason();
}

// The updated member has joined the consensus, but its post-restart hook never finishes.
TEST_F(GroupRecovery, AnUpdateFixesAJoinedMemberThatNeverCatchesUp) {
  const auto spec = [](const char* image) {
    return hook(members(withImage(image)), "healthGates", "HTTP");
  };
  put(1, 3, spec("example.test/db:1"));
  breakAgents("example.test/db:2", HookVerb::kPostRestart, HookAnswer::Kind::kWorking);
  put(1, 3, spec("example.test/db:2"));
  put(1, 3, spec("example.test/db:3"));
  EXPECT_EQ(condition("Ready"), "True/AllReady") << reason();
}

TEST_F(GroupRecovery, MembersRemovedBeforeMembershipWasConfiguredDelayNothing) {
  put(1, 5, withClaims());
  put(1, 3, withClaims());
  breakAgents("example.test/db:1", HookVerb::kLeave, HookAnswer::Kind::kFailed);
  put(1, 3, members(withImage("example.test/db:2")));
  EXPECT_EQ(condition("Ready"), "True/AllReady") << reason();
  // No member had to leave the consensus, so new replicas may reuse the retained claims.
  put(1, 3, withClaims(withImage("example.test/db:2")));
  put(1, 5, withClaims(withImage("example.test/db:2")));
  EXPECT_THAT(pods(), SizeIs(5));
  EXPECT_EQ(condition("Ready"), "True/AllReady") << reason();
}

TEST_F(GroupRecovery, AnUpdateFixesAgentsThatDoNotLetMembersLeave) {
  put(1, 5, members());
  breakAgents("example.test/db:1", HookVerb::kLeave, HookAnswer::Kind::kFailed);
  put(1, 3, members());
  EXPECT_THAT(pods(), SizeIs(5));
  clock.advance(seconds(301));
  put(1, 3, members(withImage("example.test/db:2")));
  EXPECT_THAT(pods(), SizeIs(4));
  // For the second leaving member too, the operator calls the member's own agent until it times
  // out, and only then calls a peer.
  clock.advance(seconds(301));
  settle();
  EXPECT_THAT(pods(), SizeIs(3));
  EXPECT_EQ(condition("Ready"), "True/AllReady") << reason();
}

// A drain has deleted the pod of the leaving member.
TEST_F(GroupRecovery, AnUpdateFixesAgentsThatDoNotRemoveADrainedMember) {
  put(1, 7, members());
  breakAgents("example.test/db:1", HookVerb::kLeave, HookAnswer::Kind::kFailed);
  cluster.drain("db-0-6");
  put(1, 5, members());
  EXPECT_THAT(reason(), HasSubstr("leave of db-0-6"));
  clock.advance(seconds(301));
  put(1, 5, members(withImage("example.test/db:2")));
  clock.advance(seconds(301));
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady") << reason();
}

TEST_F(GroupRecovery, ALeavingMemberFreesQuotaForAWantedOne) {
  put(1, 5);
  cluster.admission = [this](const Json& pod) {
    const bool fits = cluster.names(Resource::kPods).size() < 4;
    return fits || pod["metadata"].contains("uid") ? std::string() : std::string("exceeded quota");
  };
  cluster.end("db-0-1", "Failed");
  unready.clear();
  settle();
  EXPECT_THAT(pods(), SizeIs(4));
  put(1, 3);
  clock.advance(minutes(2));
  settle();
  EXPECT_THAT(pods(), ElementsAre("db-0-0", "db-0-1", "db-0-2")) << reason();
}

// The quota no longer rejects the pod of db-0-0. No other member may leave while that pod starts.
TEST_F(GroupRecovery, NoMemberLeavesToFreeQuotaOnceTheWantedOneIsCreated) {
  const Json no_budget = {{"disruption", {{"budget", "None"}}}};
  loseOneThatCannotBeMade(3, no_budget);
  cluster.admission = nullptr;
  put(1, 1, no_budget);
  EXPECT_THAT(pods(), ElementsAre("db-0-0")) << reason();
}

// If another member left, the shard would needlessly be missing two members, even though it would
// keep its quorum.
TEST_F(GroupRecovery, NoMemberLeavesWhileARecreatedOneStarts) {
  const Json no_budget = {{"disruption", {{"budget", "None"}}}};
  loseOneThatCannotBeMade(5, no_budget);
  takeRemovals();
  cluster.admission = nullptr;
  cluster.putGroup("db", groupSpec(1, 3, no_budget));
  for (int i = 0; i < 10 && pods().size() < 5; ++i) pass();
  EXPECT_THAT(pods(), SizeIs(5));
  EXPECT_THAT(takeRemovals(), IsEmpty());
  settle();
  EXPECT_THAT(pods(), ElementsAre("db-0-0", "db-0-1", "db-0-2")) << reason();
}

// The remaining member has no quorum on its own, so it cannot remove the two failed members.
TEST_F(GroupRecovery, EndedMembersAreRecreatedToLeaveIfTheOthersHaveNoQuorum) {
  for (const Json& more : {hook({}, "membership", "HTTP"), members()}) {
    put(1, 3, more);
    cluster.end("db-0-1", "Failed");
    cluster.end("db-0-2", "Failed");
    put(1, 1, more);
    EXPECT_THAT(pods(), ElementsAre("db-0-0")) << reason();
    EXPECT_EQ(condition("Ready"), "True/AllReady");
  }
}

// The operator crashed after it had annotated only one of the member's two claims.
TEST_F(GroupRecovery, AMemberWithOnlyOneOfItsClaimsQuarantinedIsRecreated) {
  Json more = members({{"persistentVolumeClaimRetentionPolicy", {{"whenScaled", "Delete"}}}});
  Json wal = more["volumeClaimTemplates"][0];
  wal["name"] = "wal";
  more["volumeClaimTemplates"].push_back(wal);
  put(1, 5, more);
  const std::string old_data = uidOfClaim("data-db-0-4");
  const std::string old_wal = uidOfClaim("wal-db-0-4");
  asAnotherClient([&] {
    cluster.patch(
        {Resource::kClaims, "ns", "data-db-0-4"}, "",
        R"({"metadata":{"annotations":{"stowage.dev/quarantined":"leaving u1/ScaleIn/1"}}})");
    cluster.remove({Resource::kPods, "ns", "db-0-4"}, {});
    cluster.finish("db-0-4");
  });
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady") << reason();
  EXPECT_THAT(hooks.asked, Contains("leave db-0-4"));
  EXPECT_NE(uidOfClaim("data-db-0-4"), old_data);
  EXPECT_NE(uidOfClaim("wal-db-0-4"), old_wal);
}

TEST_F(GroupRecovery, AMemberThatCannotBeCreatedDelaysNoOther) {
  put(1, 3);
  cluster.admission = [](const Json& pod) {
    return pod["metadata"]["name"] == "db-0-0" && !pod["metadata"].contains("uid")
               ? std::string("exceeded quota")
               : std::string();
  };
  cluster.end("db-0-0", "Failed");
  settle();
  cluster.end("db-0-1", "Failed");
  settle();
  EXPECT_TRUE(cluster.isReady("db-0-1"));
}

// One of three members is listed in offlineReplicas, and the leave hook fails until the update.
TEST_F(GroupRecovery, AnUpdateFixesAgentsThatDoNotLetAnOfflineReplicaLeave) {
  const Json move = {{"offlineReplicas", {"0/1"}}};
  put(1, 3, members());
  breakAgents("example.test/db:1", HookVerb::kLeave, HookAnswer::Kind::kFailed);
  put(1, 3, members(move));
  clock.advance(seconds(301));
  Json next = members(withImage("example.test/db:2"));
  next.update(move);
  put(1, 3, next);
  clock.advance(seconds(301));
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady") << reason();
}

// One ready member of three is not a quorum.
TEST_F(GroupRecovery, AMemberNeededForTheQuorumIsRecreatedAlthoughOneIsReady) {
  const Json one = members(
      {{"disruption", {{"singleReplica", "Allow"}}}, {"startup", {{"policy", "OrderedReady"}}}});
  put(1, 3, members());
  put(1, 3, members({{"runPolicy", "Hibernated"}}));
  hooks.answer = [this](const HookRequest& request) -> HookAnswer {
    int up = 0;
    for (const std::string& pod : pods()) up += cluster.isReady(pod) ? 1 : 0;
    if (request.verb != HookVerb::kLeave || up >= 2) return {};
    return {HookAnswer::Kind::kRefused, "no quorum"};
  };
  put(1, 1, one);
  EXPECT_THAT(pods(), ElementsAre("db-0-0")) << reason();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

// An admission webhook may reject a request with any status code.
TEST_F(GroupRecovery, ACreationRefusedAsNotFoundIsRetriedWithBackoff) {
  put(1, 3);
  cluster.no_pods = answers(base::Code::kNotFound, "no such registry");
  cluster.end("db-0-1", "Failed");
  settle();
  settle();
  EXPECT_THAT(reason(), HasSubstr("no such registry"));
  // The control loop backs off only after an error. A stale cache would be a plain requeue.
  EXPECT_EQ(pass().kind, controlloop::ReconcileResult::Kind::kError);
  cluster.no_pods.reset();
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(GroupRecovery, AnUnschedulableMemberDoesNotKeepOtherShardsFromRollingBack) {
  put(3, 3);
  const std::string old = revisionOf("db-1-0");
  clock.advance(minutes(5));
  put(3, 3, withImage("example.test/db:2"));
  loseForGood("db-0-1");
  put(3, 3);
  clock.advance(seconds(601));
  settle();
  for (const char* pod : {"db-1-0", "db-2-2"}) EXPECT_EQ(revisionOf(pod), old) << pod;
}

// One member was never scheduled, so the group has never had all its members available.
TEST_F(GroupRecovery, AnIncompleteGroupCanBeUpdated) {
  unschedulable = {"db-0-1"};
  put(2, 3);
  clock.advance(seconds(661));
  settle();
  put(2, 3, withImage("example.test/db:2"));
  clock.advance(seconds(601));
  settle();
  for (const char* pod : {"db-1-0", "db-1-2"})
    EXPECT_EQ(status()["updateRevision"], revisionOf(pod)) << pod;
}

TEST_F(GroupRecovery, APodThatCannotBePatchedDelaysNoOtherMember) {
  put(1, 3, withImage("example.test/db:1", "InPlaceOnly"));
  unschedulable = {"db-0-2"};
  cluster.end("db-0-2", "Failed");
  settle();
  cluster.admission = [](const Json& pod) {
    return pod["metadata"].contains("uid") ? std::string("no updates") : std::string();
  };
  cluster.putGroup("db", groupSpec(1, 3, withImage("example.test/db:2", "InPlaceOnly")));
  for (int i = 0; i < 5; ++i) pass();
  cluster.end("db-0-1", "Failed");
  for (int i = 0; i < 20; ++i) {
    pass();
    kubelet();
  }
  EXPECT_TRUE(cluster.isReady("db-0-1"));
}

TEST_F(GroupRecovery, DrainsWorkWhileAHealthGateRefusesARestart) {
  const auto spec = [](const char* image) {
    return hook(withImage(image, "InPlaceIfPossible"), "healthGates", "HTTP");
  };
  put(1, 3, spec("example.test/db:1"));
  breakAgents("example.test/db:1", HookVerb::kPreDisruption, HookAnswer::Kind::kRefused);
  put(1, 3, spec("example.test/db:2"));
  cluster.drain("db-0-0");
  EXPECT_TRUE(cluster.isTerminating("db-0-0"));
}

TEST_F(GroupRecovery, AnAgentThatHangsDoesNotDelayTheOthersOfItsShard) {
  hooks.answer = [](const HookRequest& request) -> HookAnswer {
    if (request.verb != HookVerb::kJoin || request.agent.meta.name.view() != "db-0-0") return {};
    return {HookAnswer::Kind::kFailed, "no answer", seconds(5)};
  };
  cluster.putGroup("db", groupSpec(1, 3, members()));
  for (int i = 0; i < 20; ++i) {
    pass();
    kubelet();
  }
  EXPECT_THAT(hooks.asked, Contains("join db-0-1"));
  EXPECT_THAT(hooks.asked, Contains("join db-0-2"));
}

TEST_F(GroupRecovery, AnUnschedulableMemberDoesNotKeepOtherShardsFromUpdatingTwice) {
  put(3, 3);
  clock.advance(minutes(5));
  put(3, 3, withImage("example.test/db:2"));
  const std::string second = revisionOf("db-1-0");
  clock.advance(minutes(5));
  loseForGood("db-0-1");
  put(3, 3);
  clock.advance(seconds(601));
  settle();
  put(3, 3, withImage("example.test/db:2"));
  clock.advance(seconds(601));
  settle();
  EXPECT_EQ(revisionOf("db-1-0"), second);
}

TEST_F(GroupRecovery, AnotherPeerIsAskedIfOneCannotRemoveAMember) {
  put(1, 7, members());
  hooks.answer = [](const HookRequest& request) -> HookAnswer {
    const bool broken =
        request.verb == HookVerb::kLeave && request.agent.meta.name.view() == "db-0-0";
    return broken ? HookAnswer{HookAnswer::Kind::kFailed, "no answer", seconds(5)} : HookAnswer{};
  };
  cluster.drain("db-0-6");
  put(1, 5, members());
  for (int i = 0; i < 5; ++i) {
    clock.advance(seconds(301));
    settle();
  }
  const Json& claim = (*cluster.find(Resource::kClaims, "data-db-0-6"))["metadata"];
  EXPECT_THAT(claim["annotations"]["stowage.dev/quarantined"].get<std::string>(),
              Not(StartsWith("leaving")));
}

TEST_F(GroupRecovery, AnotherPeerIsAskedAfterAllHaveFailedOnce) {
  put(1, 7, members());
  bool all = true;
  hooks.answer = [&](const HookRequest& request) -> HookAnswer {
    const bool broken =
        request.verb == HookVerb::kLeave && (all || request.agent.meta.name.view() == "db-0-0");
    return broken ? HookAnswer{HookAnswer::Kind::kFailed, "no answer"} : HookAnswer{};
  };
  cluster.drain("db-0-6");
  cluster.putGroup("db", groupSpec(1, 5, members()));
  const auto go = [&] {
    for (int i = 0; i < 20; ++i) {
      pass();
      kubelet();
      clock.advance(seconds(10));
    }
  };
  go();
  all = false;
  go();
  const Json& claim = (*cluster.find(Resource::kClaims, "data-db-0-6"))["metadata"];
  EXPECT_THAT(claim["annotations"]["stowage.dev/quarantined"].get<std::string>(),
              Not(StartsWith("leaving")));
}

}  // namespace
}  // namespace stowage::testing
