// Tests volume expansion and other changes to claims. The test acts as the storage driver, and the
// simulated cluster checks the invariants at every write.
#include <gmock/gmock.h>

#include <utility>

#include "unit/statefulgroup/reconcile/volumes_fixture.h"

namespace stowage::testing {
namespace {

using std::chrono::seconds;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

TEST_F(GroupVolumes, GrowOneMemberAfterAnother) {
  put(1, 3, claimsOf("1Gi"));
  have("1Gi");
  put(1, 3, claimsOf("2Gi"));
  EXPECT_EQ(claim("data-db-0-0")["resources"]["requests"]["storage"], "2Gi");
  EXPECT_EQ(claim("data-db-0-1")["resources"]["requests"]["storage"], "1Gi");
  EXPECT_THAT(reason(), HasSubstr("claim data-db-0-0 is changing"));
  EXPECT_EQ(condition("StorageResizing"), "True/Resizing");
  EXPECT_EQ(expansions("success"), 0);
  for (const std::string& name : claims()) {
    cluster.setClaimStatus(name, {{"capacity", {{"storage", "2Gi"}}}});
    settle();
  }
  EXPECT_EQ(expansions("success"), 3);
  EXPECT_EQ(claim("data-db-0-2")["resources"]["requests"]["storage"], "2Gi");
  EXPECT_EQ(condition("StorageResizing"), "False/Idle");
}

TEST_F(GroupVolumes, AnInfeasibleExpansionCanBeReverted) {
  put(1, 3, claimsOf("1Gi"));
  have("1Gi");
  put(1, 3, claimsOf("9Ti"));
  const Json infeasible = {
      {"allocatedResourceStatuses", {{"storage", "ControllerResizeInfeasible"}}}};
  cluster.setClaimStatus("data-db-0-0", infeasible);
  settle();
  EXPECT_EQ(condition("StorageResizing"), "False/Infeasible");
  put(1, 3, claimsOf("2Gi"));
  EXPECT_EQ(claim("data-db-0-0")["resources"]["requests"]["storage"], "2Gi");
  // The template returns to its old size. The claim cannot go back to that size, so the operator
  // leaves it unchanged.
  cluster.setClaimStatus("data-db-0-0", infeasible);
  put(1, 3, claimsOf("1Gi"));
  EXPECT_EQ(claim("data-db-0-0")["resources"]["requests"]["storage"], "2Gi");
  EXPECT_NE(condition("StorageResizing"), "False/Infeasible");
}

TEST_F(GroupVolumes, ARefusedExpansionIsReportedAndDelaysNothingElse) {
  put(1, 3, claimsOf("1Gi"));
  have("1Gi");
  cluster.claims_are_fixed = "the storageclass must support resize";
  put(1, 3, claimsOf("2Gi"));
  EXPECT_EQ(condition("StorageResizing"), "False/NotSupported");
  EXPECT_THAT(reason(), HasSubstr("cannot grow to 2Gi: the storageclass must support resize"));
  takeRemovals();
  // The template's size cannot be reduced again, but an update must still complete.
  Json next = claimsOf("2Gi");
  next.update(withImage("example.test/db:2"));
  put(1, 3, next);
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-2", "db-0-1", "db-0-0"));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  EXPECT_EQ(condition("StorageResizing"), "False/NotSupported");
  EXPECT_EQ(claim("data-db-0-0")["resources"]["requests"]["storage"], "1Gi");
  // The operator retries the expansion.
  cluster.claims_are_fixed.clear();
  clock.advance(seconds(31));
  settle();
  EXPECT_EQ(condition("StorageResizing"), "True/Resizing");
  for (int i = 0; i < 3; ++i) {
    EXPECT_EQ(claim("data-db-0-" + std::to_string(i))["resources"]["requests"]["storage"], "2Gi");
    have("2Gi");
    settle();
  }
  EXPECT_EQ(condition("StorageResizing"), "False/Idle");
}

TEST_F(GroupVolumes, AMemberIsRecreatedAlthoughItsClaimCannotGrow) {
  Json more = claimsOf("1Gi");
  more["volumeExpansionPolicy"] = "OnRecreate";
  put(1, 3, more);
  have("1Gi");
  cluster.claims_are_fixed = "the storageclass must support resize";
  more["volumeClaimTemplates"][0]["spec"]["resources"]["requests"]["storage"] = "2Gi";
  put(1, 3, more);
  cluster.end("db-0-1", "Failed");
  settle();
  EXPECT_THAT(pods(), ElementsAre("db-0-0", "db-0-1", "db-0-2"));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  EXPECT_EQ(condition("StorageResizing"), "False/NotSupported");
}

// The claims have 1Gi, the template requests 2Gi, and the pod db-0-1 has just been deleted.
class ExpansionOnRecreate : public GroupVolumes {
 protected:
  void SetUp() override {
    GroupVolumes::SetUp();
    put(1, 3, claimsOf("1Gi"));
    have("1Gi");
    Json more = claimsOf("2Gi");
    more["volumeExpansionPolicy"] = "OnRecreate";
    put(1, 3, more);
    cluster.drain("db-0-1");
    cluster.finish("db-0-1");
    ASSERT_THAT(pods(), ElementsAre("db-0-0", "db-0-2"));
  }
  // Another client changes the claim just before each of the operator's next `writes` writes.
  void changeClaimBefore(int writes, const Json& status) {
    cluster.on_arrival = [this, writes, status]() mutable {
      if (writes-- > 0) cluster.setClaimStatus("data-db-0-1", status);
    };
  }
  Json request() { return claim("data-db-0-1")["resources"]["requests"]["storage"]; }
};

TEST_F(ExpansionOnRecreate, AClaimThatChangedSinceItWasObservedStillGrows) {
  changeClaimBefore(1, {{"phase", "Bound"}});
  pass();
  EXPECT_EQ(request(), "2Gi");
  EXPECT_THAT(pods(), ElementsAre("db-0-0", "db-0-1", "db-0-2"));
}

TEST_F(ExpansionOnRecreate, AClaimThatLostItsVolumeMeanwhileIsNotChanged) {
  changeClaimBefore(1, {{"phase", "Lost"}});
  pass();
  EXPECT_EQ(request(), "1Gi");
}

TEST_F(ExpansionOnRecreate, AClaimThatKeepsChangingDoesNotDelayThePod) {
  changeClaimBefore(1000, {{"phase", "Bound"}});
  pass();
  EXPECT_EQ(request(), "1Gi");
  EXPECT_THAT(pods(), ElementsAre("db-0-0", "db-0-1", "db-0-2"));
}

TEST_F(GroupVolumes, ChangeTheirAttributesClassOneMemberAfterAnother) {
  put(1, 3, claimsOf("1Gi", "slow"));
  have("1Gi", "slow");
  put(1, 3, claimsOf("1Gi", "fast"));
  EXPECT_EQ(claim("data-db-0-0")["volumeAttributesClassName"], "fast");
  EXPECT_EQ(claim("data-db-0-1")["volumeAttributesClassName"], "slow");
  EXPECT_THAT(reason(), HasSubstr("claim data-db-0-0 is changing"));
  for (int i = 0; i < 3; ++i) {
    have("1Gi", "fast");
    settle();
  }
  EXPECT_EQ(claim("data-db-0-2")["volumeAttributesClassName"], "fast");
  EXPECT_EQ(status()["volumeClaims"][0]["updated"], 3);
  EXPECT_THAT(takeRemovals(), IsEmpty());
  // An attributes class that the driver cannot apply is reported as infeasible.
  put(1, 3, claimsOf("1Gi", "none"));
  cluster.setClaimStatus("data-db-0-0", {{"modifyVolumeStatus", {{"status", "Infeasible"}}}});
  settle();
  EXPECT_EQ(condition("StorageResizing"), "False/Infeasible");
  EXPECT_EQ(status()["volumeClaims"][0]["failed"], 1);
  EXPECT_EQ(expansions("abandoned"), 1);
}

TEST_F(GroupVolumes, AFileSystemThatGrowsOfflineGetsANewPod) {
  put(1, 3, claimsOf("1Gi"));
  have("1Gi");
  takeRemovals();
  put(1, 3, claimsOf("2Gi"));
  clock.advance(seconds(1));
  cluster.setClaimStatus("data-db-0-0", fileSystemPending());
  settle();
  // The kubelet first gets time to grow the file system online.
  EXPECT_EQ(condition("StorageResizing"), "True/FileSystemResizePending");
  EXPECT_THAT(takeRemovals(), IsEmpty());
  clock.advance(seconds(121));
  settle();
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-0"));
  // The waiting time starts again for the new pod, so that pod is not deleted as well.
  clock.advance(seconds(121));
  settle();
  EXPECT_THAT(takeRemovals(), IsEmpty());
  for (int i = 0; i < 3; ++i) {
    have("2Gi");
    settle();
  }
  EXPECT_EQ(claim("data-db-0-2")["resources"]["requests"]["storage"], "2Gi");
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  EXPECT_THAT(takeRemovals(), IsEmpty());
}

TEST_F(GroupVolumes, NoPodIsReplacedToGrowItsFileSystemWhileAnotherMemberIsUnready) {
  put(1, 3, claimsOf("1Gi"));
  have("1Gi");
  put(1, 3, claimsOf("2Gi"));
  clock.advance(seconds(1));
  cluster.setClaimStatus("data-db-0-0", fileSystemPending());
  unready = {"db-0-2"};
  kubelet();
  takeRemovals();
  clock.advance(seconds(121));
  settle();
  EXPECT_THAT(takeRemovals(), IsEmpty());
  unready.clear();
  settle();
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-0"));
}

// A full volume may be the reason why the member is unavailable.
TEST_F(GroupVolumes, TheVolumeOfAnUnavailableMemberGrows) {
  put(1, 3, claimsOf("1Gi"));
  have("1Gi");
  unready = {"db-0-1"};
  kubelet();
  put(1, 3, claimsOf("2Gi"));
  EXPECT_EQ(claim("data-db-0-1")["resources"]["requests"]["storage"], "2Gi");
  EXPECT_EQ(claim("data-db-0-0")["resources"]["requests"]["storage"], "1Gi");
}

// The claim never changes, because the storage driver lacks the attributes class or has no resizer.
// An update must still proceed, because it may fix the problem.
TEST_F(GroupVolumes, AChangeThatNeverCompletesDelaysNoUpdate) {
  put(1, 3, claimsOf("1Gi", "slow"));
  have("1Gi", "slow");
  put(1, 3, claimsOf("2Gi", "typo"));
  takeRemovals();
  Json next = claimsOf("2Gi", "typo");
  next.update(withImage("example.test/db:2"));
  put(1, 3, next);
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-2", "db-0-1", "db-0-0"));
  EXPECT_EQ(claim("data-db-0-1")["resources"]["requests"]["storage"], "1Gi");
  EXPECT_EQ(condition("StorageResizing"), "True/Resizing");
}

// With `whenDeleted: Delete`, the group owns its claims. After a change to Retain, the claims must
// be kept, even if their owner references have not been removed yet.
TEST_F(GroupVolumes, AreKeptIfTheRetentionPolicyChangesDuringHibernation) {
  // With `terminationOrder: Unordered`, the group has no finalizer, so its deletion does not wait
  // for the operator.
  for (const auto& [rest, order] : {std::pair("Hibernated", "RoleAware"),
                                    {"Paused", "RoleAware"},
                                    {"Hibernated", "Unordered"},
                                    {"Paused", "Unordered"}}) {
    Json more = withClaims({{"persistentVolumeClaimRetentionPolicy", {{"whenDeleted", "Delete"}}},
                            {"terminationOrder", order}});
    put(1, 3, more);
    more[rest == std::string("Paused") ? "managementPolicy" : "runPolicy"] = rest;
    put(1, 3, more);
    more["persistentVolumeClaimRetentionPolicy"]["whenDeleted"] = "Retain";
    put(1, 3, more);
    cluster.deleteGroup("db");
    settle();
    EXPECT_EQ(claims().size(), 3) << rest << ", " << order;
  }
}

TEST_F(GroupVolumes, ClaimsOfFormerMembersFollowTheRetentionPolicy) {
  Json more = withClaims({{"persistentVolumeClaimRetentionPolicy", {{"whenDeleted", "Delete"}}},
                          {"shardScaleInPolicy", "Allow"}});
  put(2, 3, more);
  put(1, 1, more);
  more["persistentVolumeClaimRetentionPolicy"]["whenDeleted"] = "Retain";
  put(1, 1, more);
  cluster.deleteGroup("db");
  settle();
  EXPECT_EQ(claims().size(), 6);
}

}  // namespace
}  // namespace stowage::testing
