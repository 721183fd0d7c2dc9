// Tests when a StatefulGroup may reuse the PersistentVolumeClaims of removed members, on a real API
// server. life_test.cc tests how the retention policy deletes claims.
#include <gmock/gmock.h>

#include "integration/operator/volume_world.h"

namespace stowage::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::SizeIs;

class RetainedClaimsIt : public VolumeWorld {
 protected:
  void create(int replicas, const Json& more = Json::object()) {
    Json spec = withAgents(withVolume("1Gi", "slow"));
    spec["replicas"] = replicas;
    spec.merge_patch(more);
    createGroup("db", spec);
    awaitRest("db");
  }
  [[nodiscard]] Json membership() const {
    return {{"membership", {{"mode", "HTTP"}, {"http", http()}}}};
  }
  void scale(int replicas) {
    changeGroup("db", {{"replicas", replicas}});
    awaitRest("db");
  }
  void patchClaim(int ordinal, const Json& metadata) {
    const CommandResult done =
        cluster_.kubectl({"patch", "pvc", "data-db-0-" + std::to_string(ordinal), "-n", ns_,
                          "--type=merge", "-p", Json{{"metadata", metadata}}.dump()});
    ASSERT_EQ(done.exit_code, 0) << done.output;
  }
  void awaitPod(const std::string& name) {
    EXPECT_TRUE(waitFor([&] { return pods("db").contains(name); }, kPatience)) << reason();
  }
  bool isQuarantined(int ordinal) {
    return claim(ordinal)["metadata"]
        .value("annotations", Json::object())
        .contains("stowage.dev/quarantined");
  }
};

// Without membership hooks, scaling in does not remove a member from the application's own member
// list, so its data can be reused.
TEST_F(RetainedClaimsIt, AMemberGetsItsVolumeBackAfterScalingAndInARecreatedGroup) {
  makeVolumes(5);
  create(5);
  std::vector<std::string> before;
  for (int i = 0; i < 5; ++i) before.push_back(claimUid(i));
  scale(3);
  EXPECT_THAT(namesOf("persistentvolumeclaims", "db"), SizeIs(5));
  scale(5);
  deletePods({0});
  ASSERT_EQ(cluster_.kubectl({"delete", "sfg", "db", "-n", ns_, "--timeout=60s"}).exit_code, 0);
  for (int i = 0; i < 5; ++i) EXPECT_FALSE(claim(i)["metadata"].contains("ownerReferences")) << i;
  create(5);
  const std::string group = getGroup("db")["metadata"]["uid"];
  for (int i = 0; i < 5; ++i) {
    EXPECT_EQ(claimUid(i), before[static_cast<std::size_t>(i)]) << i;
    EXPECT_EQ(claim(i)["metadata"]["labels"]["stowage.dev/group-uid"], group) << i;
  }
}

// A member that was removed through the leave hook gets a quarantine annotation on its claim. Its
// data is not reused until a user removes that annotation.
TEST_F(RetainedClaimsIt, TheVolumeOfAFormerMemberIsNotReusedUntilItsQuarantineIsLifted) {
  makeVolumes(6);
  create(5, membership());
  const std::string fourth = claimUid(3);
  const std::string fifth = claimUid(4);
  scale(3);
  EXPECT_TRUE(isQuarantined(3) && isQuarantined(4));
  EXPECT_FALSE(isQuarantined(2));
  EXPECT_THAT(eventsOf("db", "ClaimQuarantined"), SizeIs(2));
  changeGroup("db", {{"replicas", 5}});
  EXPECT_TRUE(waitFor(
      [&] {
        return reason().find("claim data-db-0-3 belongs to a former member") != std::string::npos;
      },
      kPatience))
      << reason();
  await("db", "Available", "True/QuorumHeld");
  EXPECT_THAT(pods("db"), SizeIs(3));
  // The user lifts the quarantine of one claim and deletes the other claim.
  patchClaim(3, {{"annotations", {{"stowage.dev/quarantined", nullptr}}}});
  awaitPod("db-0-3");
  EXPECT_EQ(claimUid(3), fourth);
  deleteByUid(cluster_, ns_, "pvc", {"data-db-0-4"});
  awaitRest("db");
  EXPECT_NE(claimUid(4), fifth);
  EXPECT_NE(claimUid(4), "");
}

TEST_F(RetainedClaimsIt, WithReuseTheVolumeOfAFormerMemberIsUsedAgain) {
  makeVolumes(5);
  Json more = membership();
  more["retainedClaimPolicy"] = "Reuse";
  create(5, more);
  const std::string fifth = claimUid(4);
  scale(3);
  takeAsked();
  scale(5);
  EXPECT_EQ(claimUid(4), fifth);
  // The members must join again although they have their old data.
  EXPECT_THAT(takeAsked(), ElementsAre("join db-0-3", "join db-0-4"));
}

// A user has created one claim in advance, and another object owns a second one.
TEST_F(RetainedClaimsIt, AnExistingClaimIsAdoptedUnlessItHasAnOwner) {
  makeVolumes(3);
  createAll(cluster_, {{{"apiVersion", "v1"},
                        {"kind", "ConfigMap"},
                        {"metadata", {{"name", "owner"}, {"namespace", ns_}}}}});
  const Json owner = getObject(cluster_, {"configmap", "owner", "-n", ns_});
  std::vector<Json> claims;
  for (int i = 0; i < 2; ++i) {
    Json spec = withVolume("1Gi", "slow")["volumeClaimTemplates"][0]["spec"];
    claims.push_back(
        {{"apiVersion", "v1"},
         {"kind", "PersistentVolumeClaim"},
         {"metadata", {{"name", "data-db-0-" + std::to_string(i)}, {"namespace", ns_}}},
         {"spec", spec}});
  }
  claims[1]["metadata"]["ownerReferences"] = Json::array({{{"apiVersion", "v1"},
                                                           {"kind", "ConfigMap"},
                                                           {"name", "owner"},
                                                           {"uid", owner["metadata"]["uid"]},
                                                           {"controller", true}}});
  createAll(cluster_, claims);
  const std::string mine = claimUid(0);
  const Json theirs = claim(1)["metadata"];
  createGroup("db", withVolume("1Gi", "slow"));
  await("db", "Available", "True/QuorumHeld");
  awaitEvent("NameConflict", "claim data-db-0-1 already exists and belongs to ConfigMap/owner");
  EXPECT_THAT(namesOf("pods", "db"), ElementsAre("db-0-0", "db-0-2"));
  EXPECT_EQ(claimUid(0), mine);
  EXPECT_EQ(claim(1)["metadata"].value("labels", Json()), theirs.value("labels", Json()));
  // Once the claim has no owner, the member adopts it with its data.
  patchClaim(1, {{"ownerReferences", nullptr}});
  awaitRest("db");
  EXPECT_EQ(theirs["uid"], claimUid(1));
}

}  // namespace
}  // namespace stowage::testing
