// Tests the patch that `rollback` writes, and whether `replace` may replace a member.
#include "cmd/kubectl-stowage/group/replacement.h"
#include "cmd/kubectl-stowage/group/rollback.h"
#include "kubeapi/decode.h"
#include "statefulgroup/revision.h"
#include "unit/kubectl/kubectl_harness.h"

namespace stowage::kubectl {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::UnorderedElementsAre;

class RollbackTest : public KubectlTest {
 protected:
  Rollback plan(std::optional<std::int64_t> to = {}) {
    auto planned = planRollback(groupJson(), observed(), to);
    EXPECT_TRUE(planned.has_value()) << (planned ? "" : planned.error().message());
    return planned ? *planned : Rollback{};
  }
  // Returns the group's spec with the rollback's patch applied.
  Json patched(const Rollback& rollback) {
    return Json::parse(groupJson()).patch(Json::parse(rollback.patch))["spec"];
  }
  static std::vector<std::string> paths(const Rollback& rollback) {
    std::vector<std::string> paths;
    for (const Json& operation : Json::parse(rollback.patch))
      paths.push_back(operation["op"].get<std::string>() + " " +
                      operation["path"].get<std::string>());
    return paths;
  }
};

TEST_F(RollbackTest, PatchesOnlyRevisionFieldsThatDiffer) {
  harness_.put(1, 3);
  Json more = testing::withImage("x:2");
  more["minReadySeconds"] = 7;
  harness_.put(1, 5, more);
  const Rollback rollback = plan();
  EXPECT_EQ(rollback.number, 1);
  EXPECT_THAT(paths(rollback),
              ElementsAre("test /metadata/uid", "test /metadata/generation", "add /spec/template"));
  EXPECT_THAT(rollback.changes,
              ElementsAre("template.spec.containers[main].image: x:2 -> example.test/db:1"));
  EXPECT_THAT(rollback.remarks, IsEmpty());
  const Json spec = patched(rollback);
  EXPECT_EQ(spec["replicas"], 5);
  EXPECT_EQ(spec["minReadySeconds"], 7);
  EXPECT_EQ(spec["template"]["spec"]["containers"][0]["image"], "example.test/db:1");
  // Applying the patch creates no revision. The old revision gets a new number instead.
  harness_.put(spec);
  EXPECT_EQ(harness_.cluster.names(statefulgroup::Resource::kRevisions).size(), 2U);
  EXPECT_EQ(plan(3).patch, "");
}

TEST_F(RollbackTest, RestoresTheAgentsCommandsAndThePreStopHook) {
  harness_.put(1, 3, Json::parse(R"({"agent": {"role": {"command": ["old"]}}})"));
  harness_.put(1, 3, Json::parse(R"({"agent": {"role": {"command": ["new"]}},
                                     "switchover": {"preStop": "None"}})"));
  const Rollback rollback = plan();
  EXPECT_THAT(rollback.remarks, IsEmpty());
  const Json spec = patched(rollback);
  EXPECT_EQ(spec["agent"]["role"]["command"][0], "old");
  EXPECT_FALSE(spec["switchover"].contains("preStop"));
}

TEST_F(RollbackTest, KeepsTheClaimTemplatesAndSaysSo) {
  harness_.put(1, 3);
  harness_.put(1, 3, testing::withClaims());
  const Rollback rollback = plan();
  EXPECT_EQ(rollback.patch, "");
  EXPECT_THAT(rollback.remarks, ElementsAre(HasSubstr("volumeClaimTemplates")));
}

TEST_F(RollbackTest, RestoresTheExactFormerValuesInsteadOfDefaults) {
  const Json off = {{"topology",
                     {{"failureDomains", Json::array({{{"topologyKey", "kubernetes.io/hostname"},
                                                       {"maxPerDomain", 1},
                                                       {"whenUnsatisfiable", "DoNotSchedule"},
                                                       {"quorumSafe", "Off"}}})}}}};
  harness_.put(1, 3, off);
  Json more = {{"topology", {{"failureDomains", Json::array()}}}};
  more["shardOverrides"] = Json::array({{{"shards", "0"}, {"labels", {{"a", "b"}}}}});
  more["restartTime"] = "2026-01-01T00:00:00Z";
  harness_.put(1, 3, more);
  const Rollback first = plan(1);
  EXPECT_THAT(paths(first), UnorderedElementsAre("test /metadata/uid", "test /metadata/generation",
                                                 "remove /spec/shardOverrides",
                                                 "add /spec/topology", "remove /spec/restartTime"));
  EXPECT_THAT(first.remarks, IsEmpty());
  harness_.put(patched(first));
  // When rolling forward again, an empty list must be restored as an empty list.
  const Rollback second = plan(2);
  EXPECT_EQ(patched(second)["topology"]["failureDomains"], Json::array());
  EXPECT_THAT(second.remarks, IsEmpty());
}

TEST_F(RollbackTest, ReturnsToTheNewestRevisionIfTheSpecWasRejected) {
  harness_.put(1, 3);
  harness_.put(1, 3, testing::withImage("x:2"));
  harness_.cluster.admission = [](const Json& pod) {
    return pod["spec"]["containers"][0]["image"] == "bad" ? "no such image" : "";
  };
  harness_.put(1, 3, testing::withImage("bad"));
  EXPECT_EQ(plan().number, 2);
}

TEST_F(RollbackTest, WarnsOfANewRevisionIfClaimTemplatesWereAdded) {
  harness_.put(1, 3);
  Json more = testing::withImage("x:2");
  more["volumeClaimTemplates"] =
      Json::array({{{"name", "data"},
                    {"spec",
                     {{"accessModes", Json::array({"ReadWriteOnce"})},
                      {"resources", {{"requests", {{"storage", "1Gi"}}}}}}}}});
  harness_.put(1, 3, more);
  EXPECT_THAT(plan(1).remarks, Contains(HasSubstr("creates a new revision")));
}

TEST_F(RollbackTest, WarnsThatOnDeleteLeavesRunningPodsUnchanged) {
  harness_.put(1, 3);
  Json more = testing::withImage("x:2");
  more["managementPolicy"] = "Managed";
  more["updateStrategy"] = {{"type", "OnDelete"}, {"rollingUpdate", nullptr}};
  harness_.put(1, 3, more);
  EXPECT_THAT(plan().remarks, ElementsAre(HasSubstr("OnDelete")));
}

TEST_F(RollbackTest, DoesNotDropTheHookOfAShardThatIsBeingRemoved) {
  harness_.put(1, 3);
  harness_.put(1, 3, testing::withImage("x:2"));
  auto seen = observed();
  seen.unreleased_shards = 1;
  const auto refused = planRollback(groupJson(), seen, {});
  ASSERT_FALSE(refused.has_value());
  EXPECT_THAT(refused.error().message(), HasSubstr("has no agent.removeShard"));
}

TEST_F(RollbackTest, FailsIfTheRevisionDoesNotExist) {
  harness_.put(1, 3);
  const auto none = planRollback(groupJson(), observed(), 7);
  ASSERT_FALSE(none.has_value());
  EXPECT_EQ(none.error().message(), "there is no revision 7; there is 1");
  const auto before = planRollback(groupJson(), observed(), {});
  ASSERT_FALSE(before.has_value());
  EXPECT_EQ(before.error().message(), "there is no earlier revision");
}

class ReplacementTest : public KubectlTest {
 protected:
  Replacement judge(const std::string& name, bool deletes_claims = false) {
    const auto seen = observed();
    for (const auto& pod : seen.pods) {
      if (pod->meta.name.view() == name) return judgeReplacement(seen, *pod, now(), deletes_claims);
    }
    ADD_FAILURE() << "no pod " << name;
    return {};
  }
};

TEST_F(ReplacementTest, IsRefusedIfTheShardWouldLoseItsQuorum) {
  harness_.put(1, 3);
  EXPECT_EQ(judge("db-0-0").refusal, "");
  harness_.cluster.setReady("db-0-1", false);
  EXPECT_EQ(judge("db-0-0").refusal,
            "shard 0 cannot spare it: 2 voters must stay available, and only 1 would");
  // The unready member itself may be replaced, because it is unavailable already.
  EXPECT_EQ(judge("db-0-1").refusal, "");
}

TEST_F(ReplacementTest, OnlyUnavailableMembersAreReplacedWhileOthersAreDown) {
  harness_.put(1, 5);
  harness_.cluster.setReady("db-0-1", false);
  EXPECT_EQ(judge("db-0-0").refusal,
            "shard 0 cannot spare it: db-0-1 must be available and in sync first");
  harness_.cluster.setReady("db-0-2", false);
  EXPECT_EQ(judge("db-0-1").refusal, "");
}

TEST_F(ReplacementTest, ASingleReplicaNeedsSingleReplicaAllow) {
  harness_.put(1, 1);
  EXPECT_THAT(judge("db-0-0").refusal, HasSubstr("disruption.singleReplica Allow"));
  harness_.put(1, 1, {{"disruption", {{"singleReplica", "Allow"}}}});
  EXPECT_EQ(judge("db-0-0").refusal, "");
}

TEST_F(ReplacementTest, DeletesOnlyTheMembersOwnClaimsAndOnlyOnRequest) {
  harness_.put(1, 3);
  EXPECT_EQ(judge("db-0-1", true).refusal, "it has no claim of its own");
  harness_.asAnotherClient([&] {
    harness_.cluster.create({statefulgroup::Resource::kClaims, "ns", "dumps"},
                            R"({"metadata": {}})", statefulgroup::DryRun::kNo);
  });
  Json more = testing::withClaims();
  more["template"]["spec"]["volumes"][0] = {{"name", "dumps"},
                                            {"persistentVolumeClaim", {{"claimName", "dumps"}}}};
  harness_.put(1, 3, more);
  EXPECT_THAT(judge("db-0-1").claims, IsEmpty());
  const Replacement verdict = judge("db-0-1", true);
  EXPECT_EQ(verdict.refusal, "");
  ASSERT_EQ(verdict.claims.size(), 1U);
  EXPECT_EQ(verdict.claims[0]->meta.name.view(), "data-db-0-1");
  EXPECT_THAT(verdict.remarks, ElementsAre(HasSubstr("no postRestart hook")));
}

TEST_F(ReplacementTest, KeepsClaimsThatTheShardMayNeedUnlessTheirVolumesAreLost) {
  harness_.put(1, 3, testing::withClaims());
  harness_.cluster.end("db-0-1", "Failed");
  EXPECT_EQ(judge("db-0-1", true).refusal, "");
  harness_.cluster.setReady("db-0-2", false);
  EXPECT_THAT(judge("db-0-1", true).refusal, HasSubstr("shard 0 may need its data"));
  harness_.cluster.setClaimStatus("data-db-0-1", {{"phase", "Lost"}});
  EXPECT_EQ(judge("db-0-1", true).refusal, "");
}

TEST_F(ReplacementTest, KeepsTheOnlyCopyOfTheData) {
  harness_.put(1, 1, testing::withClaims({{"disruption", {{"singleReplica", "Allow"}}}}));
  EXPECT_THAT(judge("db-0-0", true).refusal, HasSubstr("shard 0 may need its data"));
}

TEST_F(ReplacementTest, KeepsClaimsWhileAnotherMemberWaitsForItsReplacement) {
  harness_.put(1, 3, testing::withClaims());
  harness_.cluster.patch({statefulgroup::Resource::kPods, "ns", "db-0-0"}, "",
                         R"({"metadata": {"annotations": {"stowage.dev/replace": "now"}}})");
  EXPECT_THAT(judge("db-0-1", true).refusal, HasSubstr("db-0-0 is being replaced"));
}

TEST_F(ReplacementTest, IsRefusedWhileTheGroupIsPaused) {
  harness_.put(1, 3);
  harness_.put(1, 3, {{"managementPolicy", "Paused"}});
  EXPECT_THAT(judge("db-0-0").refusal, HasSubstr("paused"));
}

TEST_F(ReplacementTest, WarnsIfTheMemberIsTheLeader) {
  harness_.put(1, 3);
  harness_.cluster.setRole("db-0-1", "leader");
  EXPECT_THAT(judge("db-0-1").remarks, ElementsAre(HasSubstr("the leader of shard 0")));
  EXPECT_THAT(judge("db-0-0").remarks, IsEmpty());
}

// An admission policy may require one of the template's labels on every write to the pod.
TEST_F(ReplacementTest, TheRequestCanIncludeTheTemplatesMetadata) {
  harness_.put(1, 3,
               {{"template",
                 {{"metadata", {{"labels", {{"team", "a"}, {"stowage.dev/group", "other"}}}}}}}});
  const auto seen = observed();
  const Json plain = Json::parse(replacementRequest(*seen.group, *seen.pods.at(0), now(), false));
  EXPECT_TRUE(plain["metadata"]["annotations"].contains("stowage.dev/replace"));
  EXPECT_FALSE(plain["metadata"].contains("labels"));
  const Json whole = Json::parse(replacementRequest(*seen.group, *seen.pods.at(0), now(), true));
  EXPECT_EQ(whole["metadata"]["labels"], (Json{{"team", "a"}}));
  EXPECT_TRUE(whole["metadata"]["annotations"].contains("stowage.dev/replace"));
}

}  // namespace
}  // namespace stowage::kubectl
