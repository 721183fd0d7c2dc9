// A failed step for one member does not delay the others.
#include <gmock/gmock.h>

#include <algorithm>
#include <string>

#include "testing/statefulgroup/simulated_objects.h"
#include "unit/statefulgroup/reconcile/volumes_fixture.h"

namespace stowage::testing {
namespace {

using statefulgroup::Resource;
using std::chrono::minutes;
using std::chrono::seconds;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::SizeIs;

class IndependentMembers : public GroupVolumes {
 protected:
  std::string imageOf(const std::string& pod) {
    const Json* found = cluster.find(Resource::kPods, pod);
    return found == nullptr ? "" : (*found)["spec"]["containers"][0]["image"].get<std::string>();
  }
  // Checks that a member that stays unready is replaced while admission rejects the pods of two new
  // members. The new members must not block that replacement, even if their claims already exist.
  void expectWhoHangsIsReplacedBesideRefusedOnes(const Json& more) {
    put(1, 3, more);
    cluster.admission = [](const Json& pod) {
      const std::string name = pod["metadata"].value("name", "");
      return name == "db-0-3" || name == "db-0-4" ? std::string("exceeded quota") : std::string();
    };
    put(1, 5, more);
    const std::string before = uidOf("db-0-1");
    unready = {"db-0-1"};
    settle();
    clock.advance(seconds(301));
    settle();
    EXPECT_NE(uidOf("db-0-1"), before);
  }
};

// The pod's node is unreachable, so the pod may finish terminating at any time, or never.
TEST_F(IndependentMembers, AnUpdateFixesMembersWhileAPodHangsOnAnUnreachableNode) {
  put(1, 3);
  unready = {"db-0-1"};
  cluster.setReady("db-0-1", false);
  hanging = {"db-0-2"};
  const Json* pod = cluster.find(Resource::kPods, "db-0-2");
  view.nodes[base::Symbol(textAt(*pod, "/spec/nodeName"))] = {
      statefulgroup::ObservedNode::State::kUnreachable, clock.wallNow(), {}};
  asAnotherClient([&] { cluster.remove({Resource::kPods, "ns", "db-0-2"}, {}); });
  settle();
  clock.advance(minutes(10));
  put(1, 3, withImage("example.test/db:2"));
  EXPECT_EQ(imageOf("db-0-1"), "example.test/db:2");
  EXPECT_EQ(imageOf("db-0-0"), "example.test/db:1");
  EXPECT_TRUE(cluster.isTerminating("db-0-2"));
  hanging.clear();
  unready.clear();
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(IndependentMembers, AnUpdateFixesMembersWhileAPodCannotBeCreated) {
  put(1, 3);
  bad_images = {"example.test/db:bad"};
  put(1, 3, withImage("example.test/db:bad"));
  cluster.admission = [](const Json& pod) {
    const bool refused = pod["metadata"]["name"] == "db-0-1" && !pod["metadata"].contains("uid");
    return refused ? std::string("exceeded quota") : std::string();
  };
  cluster.end("db-0-1", "Failed");
  settle();
  clock.advance(minutes(2));
  put(1, 3, withImage("example.test/db:3"));
  EXPECT_TRUE(cluster.isReady("db-0-2")) << reason();
}

// OrderedReady applies only to new members and to a group that wakes from hibernation.
TEST_F(IndependentMembers, WithOrderedReadyAnUnavailableMemberDoesNotDelayRecreatedOnes) {
  const Json in_order = {{"startup", {{"policy", "OrderedReady"}}}};
  put(1, 3, in_order);
  unschedulable = {"db-0-0"};
  cluster.end("db-0-0", "Failed");
  settle();
  clock.advance(seconds(661));
  settle();
  cluster.end("db-0-1", "Failed");
  settle();
  EXPECT_TRUE(cluster.isReady("db-0-1")) << reason();
  put(1, 4, in_order);
  EXPECT_THAT(pods(), SizeIs(3));
}

TEST_F(IndependentMembers, AClaimThatCannotGrowDoesNotDelayTheOthers) {
  put(1, 3, claimsOf("1Gi"));
  have("1Gi");
  cluster.fixed_claim = "data-db-0-0";
  put(1, 3, claimsOf("2Gi"));
  for (int i = 0; i < 10; ++i) {
    clock.advance(seconds(31));
    settle();
    have(claim("data-db-0-1")["resources"]["requests"]["storage"] == "2Gi" ? "2Gi" : "1Gi");
  }
  EXPECT_EQ(claim("data-db-0-1")["resources"]["requests"]["storage"], "2Gi");
  EXPECT_EQ(claim("data-db-0-2")["resources"]["requests"]["storage"], "2Gi");
}

// The operator recreates the pod whenever the API server refuses an in-place change.
TEST_F(IndependentMembers, MembersAreRecreatedIfTheApiServerRefusesAMetadataPatch) {
  put(1, 3);
  cluster.admission = [](const Json& pod) {
    return pod["metadata"].contains("uid") ? std::string("no updates here") : std::string();
  };
  Json more = withImage("example.test/db:1", "InPlaceIfPossible");
  more["template"]["spec"]["tolerations"] = Json::array({{{"key", "x"}, {"operator", "Exists"}}});
  put(1, 3, more);
  EXPECT_EQ(condition("Ready"), "True/AllReady") << reason();
}

// A user has removed the labels of the pod to debug it.
TEST_F(IndependentMembers, ALeavingMemberWithoutLabelsIsFoundAndRemoved) {
  const Json drop =
      withClaims({{"persistentVolumeClaimRetentionPolicy", {{"whenScaled", "Delete"}}}});
  put(1, 5, drop);
  asAnotherClient([&] {
    cluster.patch({Resource::kPods, "ns", "db-0-4"}, "",
                  R"({"metadata":{"labels":{"stowage.dev/group":null}}})");
  });
  put(1, 3, drop);
  EXPECT_THAT(pods(), SizeIs(3));
  EXPECT_THAT(claims(), SizeIs(3));
}

// An admission policy may mutate the budgets that the operator writes.
TEST_F(IndependentMembers, ABudgetThatAPolicyChangesBackIsReported) {
  cluster.budget_mutation = [](Json& budget) {
    budget["spec"]["unhealthyPodEvictionPolicy"] = "AlwaysAllow";
  };
  cluster.putGroup("db", groupSpec(1, 3, withImage("example.test/db:2")));
  for (int i = 0; i < 20; ++i) {
    pass();
    kubelet();
  }
  EXPECT_THAT(status().dump(), HasSubstr("changed back"));
  cluster.budget_mutation = nullptr;
  clock.advance(seconds(31));
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady") << reason();
}

// The cluster's CustomResourceDefinition may allow values that this operator does not know.
TEST_F(IndependentMembers, AnUnreadableGroupIsReportedAndCanBeDeleted) {
  put(1, 3);
  takeRemovals();
  put(1, 3, {{"recovery", {{"nodeLoss", "Wait"}}}});
  EXPECT_EQ(condition("Ready"), "False/SpecInvalid");
  EXPECT_THAT(status()["conditions"][0]["message"], HasSubstr("spec.recovery.nodeLoss: expected"));
  EXPECT_THAT(pods(), SizeIs(3));
  put(1, 3);
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  EXPECT_THAT(takeRemovals(), SizeIs(0));
  put(1, 3, {{"recovery", {{"nodeLoss", "Wait"}}}});
  cluster.deleteGroup("db");
  settle();
  EXPECT_THAT(pods(), SizeIs(0));
  EXPECT_EQ(cluster.find(Resource::kGroups, "db"), nullptr);
}

TEST_F(IndependentMembers, TheClaimRetentionOfAnUnreadableGroupApplies) {
  for (const char* order : {"RoleAware", "Unordered"}) {
    Json more = withClaims({{"persistentVolumeClaimRetentionPolicy", {{"whenDeleted", "Delete"}}},
                            {"terminationOrder", order}});
    put(1, 3, more);
    more["recovery"]["nodeLoss"] = "Wait";
    more["persistentVolumeClaimRetentionPolicy"]["whenDeleted"] = "Retain";
    put(1, 3, more);
    cluster.deleteGroup("db");
    settle();
    EXPECT_THAT(claims(), SizeIs(3)) << order;
  }
}

// This happens, for example, when an admission webhook for Services hangs.
TEST_F(IndependentMembers, SlowServicesDoNotUseUpTheTimeForCreations) {
  put(1, 3);
  asAnotherClient([&] {
    cluster.remove({Resource::kServices, "ns", "db-0-peers"}, {});
    cluster.remove({Resource::kPods, "ns", "db-0-1"}, {});
    cluster.finish("db-0-1");
  });
  cluster.on_arrival = [&] {
    if (cluster.find(Resource::kServices, "db-0-peers") == nullptr) clock.advance(seconds(10));
  };
  pass();
  EXPECT_THAT(pods(), SizeIs(3));
}

TEST_F(IndependentMembers, AWebhookWithoutDryRunSupportDoesNotRejectTheTemplate) {
  cluster.trial = statefulgroup::Answer();
  cluster.trial->code = base::Code::kInvalidArgument;
  cluster.trial->message = R"(admission webhook "old.test" does not support dry run)";
  put(1, 3);
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

// The reconcile must end so that the worker can reconcile other groups.
TEST_F(IndependentMembers, AReconcileEndsInTimeAlthoughAllCreationsAreRefused) {
  cluster.no_pods = statefulgroup::Answer();
  cluster.no_pods->code = base::Code::kForbidden;
  cluster.no_pods->message = "exceeded quota: few";
  int claims_made = 0;
  cluster.on_arrival = [&] {
    ++claims_made;
    clock.advance(std::chrono::milliseconds(5));
  };
  cluster.putGroup("db", groupSpec(100, 99, withClaims()));
  for (int i = 0; i < 10 && claims().empty(); ++i) pass();
  EXPECT_GT(claims_made, 10);
  EXPECT_LT(claims_made, 2000);
}

TEST_F(IndependentMembers, MembersThatRefuseAPatchAreRecreatedShardByShard) {
  Json more = withImage("example.test/db:1", "InPlaceIfPossible");
  more["disruption"]["singleReplica"] = "Allow";
  put(4, 1, more);
  cluster.admission = [](const Json& pod) {
    return pod["metadata"].contains("uid") ? std::string("no") : std::string();
  };
  more["template"]["spec"]["tolerations"] = Json::array({{{"key", "x"}, {"operator", "Exists"}}});
  cluster.putGroup("db", groupSpec(4, 1, more));
  std::ptrdiff_t least = 4;
  for (int i = 0; i < 60; ++i) {
    pass();
    const auto all = pods();
    least = std::min(least, std::count_if(all.begin(), all.end(),
                                          [&](const auto& pod) { return cluster.serves(pod); }));
    kubelet();
  }
  EXPECT_EQ(least, 3);
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

// The first member may have to bootstrap the shard for the others.
TEST_F(IndependentMembers, WithOrderedReadyTheFirstMemberStartsAloneAfterAllHaveFailed) {
  put(1, 3, {{"startup", {{"policy", "OrderedReady"}}}});
  clock.advance(minutes(5));
  for (const std::string& pod : pods()) cluster.end(pod, "Failed");
  unready = {"db-0-0"};
  settle();
  EXPECT_THAT(pods(), ElementsAre("db-0-0"));
  unready.clear();
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

// The slow member may hold the last copy of the data.
TEST_F(IndependentMembers, ASlowMemberKeepsItsPodWhileNoPodCanBeCreated) {
  put(1, 3, {{"recovery", {{"memberReadyTimeoutSeconds", 300}}}});
  cluster.no_pods = statefulgroup::Answer();
  cluster.no_pods->code = base::Code::kForbidden;
  cluster.end("db-0-1", "Failed");
  cluster.end("db-0-2", "Failed");
  unready = {"db-0-0"};
  settle();
  clock.advance(seconds(301));
  settle();
  EXPECT_THAT(pods(), ElementsAre("db-0-0"));
}

TEST_F(IndependentMembers, WithOrderedReadyALostQuorumIsRestored) {
  put(1, 3, {{"startup", {{"policy", "OrderedReady"}}}});
  clock.advance(minutes(5));
  unready = {"db-0-0"};  // it cannot be ready without a quorum
  cluster.setReady("db-0-0", false);
  cluster.end("db-0-1", "Failed");
  cluster.end("db-0-2", "Failed");
  settle();
  EXPECT_THAT(pods(), SizeIs(3));
}

TEST_F(IndependentMembers, AHangingMemberIsReplacedWhileOtherCreationsAreRefused) {
  expectWhoHangsIsReplacedBesideRefusedOnes({{"recovery", {{"memberReadyTimeoutSeconds", 300}}}});
}

TEST_F(IndependentMembers, AHangingMemberIsReplacedWhileNewMembersHaveClaimsButNoPods) {
  expectWhoHangsIsReplacedBesideRefusedOnes(
      withClaims({{"recovery", {{"memberReadyTimeoutSeconds", 300}}}}));
}

TEST_F(IndependentMembers, ASlowMemberThatTheQuorumNeedsKeepsItsPodWhileNoneCanBeCreated) {
  put(1, 3, {{"recovery", {{"memberReadyTimeoutSeconds", 300}}}});
  cluster.no_pods = statefulgroup::Answer();
  cluster.no_pods->code = base::Code::kForbidden;
  cluster.end("db-0-2", "Failed");
  unready = {"db-0-1"};
  settle();
  clock.advance(seconds(301));
  settle();
  EXPECT_THAT(pods(), ElementsAre("db-0-0", "db-0-1"));
}

TEST_F(IndependentMembers, WithOrderedReadyTheFirstMemberStartsAloneWhileTheLastTerminates) {
  put(1, 3, {{"startup", {{"policy", "OrderedReady"}}}});
  clock.advance(minutes(5));
  hanging = {"db-0-2"};
  asAnotherClient([&] {
    for (const std::string& pod : pods()) cluster.remove({Resource::kPods, "ns", pod}, {});
  });
  pass();
  kubelet();  // two of the three pods finish terminating
  pass();
  EXPECT_THAT(pods(), ElementsAre("db-0-0", "db-0-2"));
}

}  // namespace
}  // namespace stowage::testing
