// Tests how a StatefulGroup expands volumes and replaces lost ones, on a real API server. The test
// acts as the storage driver. The StorageClass, the volumes and their binding are real.
#include <gmock/gmock.h>

#include <algorithm>
#include <set>

#include "base/text.h"
#include "integration/operator/volume_world.h"

namespace stowage::testing {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::SizeIs;
using ::testing::StartsWith;
using namespace std::chrono_literals;

class GroupVolumesIt : public VolumeWorld {
 protected:
  // Keeps only the writes that patch claims or create pods.
  static std::vector<std::string> membersOnly(std::vector<std::string> writes) {
    std::erase_if(writes, [](const std::string& write) {
      return !write.starts_with("patch persistentvolumeclaims") &&
             !write.starts_with("create pods ");
    });
    return writes;
  }
  // Counts the operator's claim patches since `mark` that failed with a conflict.
  std::size_t claimConflicts(std::size_t mark) {
    std::size_t conflicts = 0;
    for (const Json& event : requests(mark)) {
      if (event.value("verb", "") == "patch" &&
          event.value("/objectRef/resource"_json_pointer, "") == "persistentvolumeclaims" &&
          event.value("/responseStatus/code"_json_pointer, 0) == 409)
        ++conflicts;
    }
    return conflicts;
  }
  // Creates three members whose volumes have the requested size.
  void create(const char* expansion_policy) {
    makeVolumes(3);
    Json spec = withVolume("1Gi", "slow");
    spec["volumeExpansionPolicy"] = expansion_policy;
    createGroup("db", spec);
    awaitRest("db");
    for (int i = 0; i < 3; ++i) setVolume(i, "1Gi", "slow");
  }
  // Expands each of the three volumes when its claim requests `storage`, in any order.
  void growTo(const char* storage) {
    std::set<int> waiting = {0, 1, 2};
    while (!waiting.empty()) {
      auto next = waiting.end();
      const auto asks = [&](int ordinal) { return requested(ordinal) == storage; };
      ASSERT_TRUE(waitFor(
          [&] {
            next = std::find_if(waiting.begin(), waiting.end(), asks);
            return next != waiting.end();
          },
          kPatience))
          << sightOf("db");
      setClaimStatus(*next, {{"conditions", nullptr},
                             {"allocatedResources", nullptr},
                             {"allocatedResourceStatuses", nullptr}});
      setVolume(*next, storage, "slow");
      waiting.erase(next);
    }
  }
};

TEST_F(GroupVolumesIt, VolumesAreExpandedOneMemberAtATime) {
  makeVolumes(3);
  createGroup("db", withVolume("1Gi", "slow"));
  awaitRest("db");
  for (int i = 0; i < 3; ++i) setVolume(i, "1Gi", "slow");
  const auto before = uids("db");
  changeGroup("db", withVolume("2Gi", "fast"));
  for (int i = 0; i < 3; ++i) {
    EXPECT_TRUE(
        waitFor([&] { return claim(i)["spec"]["resources"]["requests"]["storage"] == "2Gi"; }, 30s))
        << i << getGroup("db")["status"].dump(1);
    EXPECT_EQ(claim(i)["spec"]["volumeAttributesClassName"], "fast");
    await("db", "StorageResizing", "True/Resizing");
    if (i < 2) {
      EXPECT_EQ(claim(i + 1)["spec"]["resources"]["requests"]["storage"], "1Gi");
    }
    setVolume(i, "2Gi", "fast");
  }
  await("db", "StorageResizing", "False/Idle");
  awaitRest("db");
  EXPECT_EQ(uids("db"), before);
}

TEST_F(GroupVolumesIt, AStorageClassWithoutExpansionIsReportedUntilItIsFixed) {
  makeVolumes(3);
  createGroup("db", withVolume("1Gi", "slow"));
  awaitRest("db");
  for (int i = 0; i < 3; ++i) setVolume(i, "1Gi", "slow");
  const auto mayGrow = [&](const char* patch) {
    const CommandResult done =
        cluster_.kubectl({"patch", "storageclass", "expandable", "--type=merge", "-p", patch});
    ASSERT_EQ(done.exit_code, 0) << done.output;
  };
  mayGrow(R"({"allowVolumeExpansion":false})");
  changeGroup("db", withVolume("2Gi", "slow"));
  await("db", "StorageResizing", "False/NotSupported");
  EXPECT_TRUE(waitFor([&] { return !eventsOf("db", "ExpansionFailed").empty(); }, kPatience));
  EXPECT_EQ(claim(0)["spec"]["resources"]["requests"]["storage"], "1Gi");
  mayGrow(R"({"allowVolumeExpansion":true})");
  // The claims may grow in any order, because the first may still be waiting for its retry.
  growTo("2Gi");
  await("db", "StorageResizing", "False/Idle");
  forgetRefusals();  // the storage class refused these requests, not RBAC
}

// The API server lets a claim lower its request as long as it stays above the current capacity.
TEST_F(GroupVolumesIt, AnInfeasibleExpansionCanBeReverted) {
  create("Online");
  changeGroup("db", withVolume("9Ti", "slow"));
  // An infeasible expansion does not delay the other claims.
  for (int i = 0; i < 3; ++i) {
    ASSERT_TRUE(waitFor([&] { return requested(i) == "9Ti"; }, kPatience)) << i << sightOf("db");
    setClaimStatus(i, {{"allocatedResources", {{"storage", "9Ti"}}},
                       {"allocatedResourceStatuses", {{"storage", "ControllerResizeInfeasible"}}}});
  }
  await("db", "StorageResizing", "False/Infeasible");
  Json smaller = withVolume("2Gi", "slow");
  EXPECT_FALSE(patch(pathOf(kGroups, "db"), {{"spec", smaller}}).has_value());
  smaller["volumeExpansionPolicy"] = "Manual";
  changeGroup("db", smaller);
  changeGroup("db", {{"volumeExpansionPolicy", "Online"}});
  growTo("2Gi");
  await("db", "StorageResizing", "False/Idle");
  awaitRest("db");
}

// The operator waits two minutes for the kubelet to expand the file system online. It then
// recreates the pod, so that the volume is mounted again.
TEST_F(GroupVolumesIt, APodIsRecreatedIfItsFileSystemResizeStaysPending) {
  create("Online");
  const auto before = uids("db");
  const std::size_t mark = auditMark(cluster_);
  changeGroup("db", withVolume("2Gi", "slow"));
  ASSERT_TRUE(waitFor([&] { return requested(0) == "2Gi"; }, kPatience)) << sightOf("db");
  const base::WallTime since = clock_.wallNow();
  setClaimStatus(
      0, {{"conditions", Json::array({{{"type", "FileSystemResizePending"},
                                       {"status", "True"},
                                       {"lastTransitionTime", base::formatTime(since)}}})}});
  await("db", "StorageResizing", "True/FileSystemResizePending");
  EXPECT_TRUE(waitFor([&] { return !removals(mark).empty(); }, 120s + kPatience)) << sightOf("db");
  EXPECT_GE(clock_.wallNow() - since, 119s);  // condition times are rounded to seconds
  await("db", "Available", "True/QuorumHeld");
  growTo("2Gi");
  await("db", "StorageResizing", "False/Idle");
  awaitRest("db");
  EXPECT_THAT(removals(mark), ElementsAre("db-0-0"));
  EXPECT_NE(uids("db").at("db-0-0"), before.at("db-0-0"));
}

TEST_F(GroupVolumesIt, AMemberGetsANewVolumeForALostOne) {
  makeVolumes(4);
  Json spec = withVolume("1Gi", "slow");
  spec["recovery"] = {{"volumeLoss", "Replace"}};
  spec["persistentVolumeClaimRetentionPolicy"] = {{"whenReplaced", "Delete"}};
  createGroup("db", spec);
  awaitRest("db");
  const std::string before = claim(1)["metadata"]["uid"];
  const std::string other = claim(0)["metadata"]["uid"];
  loseVolume(1);
  EXPECT_EQ(claim(1)["metadata"]["uid"], before);  // The claim is kept while its pod is ready.
  deletePods({1});
  EXPECT_TRUE(waitFor(
      [&] {
        const Json now = claim(1);
        return now.is_object() && now["metadata"]["uid"] != before &&
               now["status"].value("phase", "") == "Bound";
      },
      60s))
      << getGroup("db")["status"].dump(1);
  awaitRest("db");
  EXPECT_EQ(claim(0)["metadata"]["uid"], other);
  EXPECT_EQ(operator_->metric("stowage_operation_duration_seconds_count{operation=\"replace\","
                              "result=\"success\"}",
                              metricsToken(cluster_, ns_)),
            1);
  EXPECT_FALSE(eventsOf("db", "ReplacementStarted").empty());
}

// Two of five members lose their volumes, which is more than maxReplacementsPerShard allows by
// default.
TEST_F(GroupVolumesIt, NoVolumeIsReplacedWhileMoreAreLostThanMaxReplacementsPerShard) {
  makeVolumes(7);
  Json spec = withVolume("1Gi", "slow");
  spec["replicas"] = 5;
  spec["recovery"] = {{"volumeLoss", "Replace"}};
  spec["persistentVolumeClaimRetentionPolicy"] = {{"whenReplaced", "Delete"}};
  createGroup("db", spec);
  awaitRest("db");
  const std::string fourth = claimUid(3);
  const std::string fifth = claimUid(4);
  loseVolume(3);
  loseVolume(4);
  deletePods({3, 4});
  await("db", "Degraded", "True/VolumeLost");
  EXPECT_TRUE(waitFor(
      [&] {
        return reason().find(
                   "has lost a volume, and the other members of its shard must be available") !=
               std::string::npos;
      },
      kPatience))
      << reason();
  EXPECT_EQ(claimUid(3), fourth);
  EXPECT_EQ(claimUid(4), fifth);
  EXPECT_THAT(eventsOf("db", "ReplacementStarted"), IsEmpty());
  changeGroup("db", {{"recovery", {{"maxReplacementsPerShard", 2}}}});
  awaitRest("db");
  EXPECT_NE(claimUid(3), fourth);
  EXPECT_NE(claimUid(4), fifth);
  EXPECT_THAT(eventsOf("db", "ReplacementStarted"), SizeIs(2));
}

// When a pod is recreated, the operator expands its claim before it creates the new pod. The other
// claims stay unchanged.
TEST_F(GroupVolumesIt, WithOnRecreateClaimsAreExpandedWithTheNextPod) {
  create("OnRecreate");
  const auto before = uids("db");
  std::size_t mark = auditMark(cluster_);
  changeGroup("db", withVolume("2Gi", "fast"));
  awaitRest("db");
  EXPECT_EQ(getGroup("db")["status"]["volumeClaims"][0]["updated"], 0);
  EXPECT_THAT(operatorWrites(mark), Not(Contains(HasSubstr("persistentvolumeclaims"))));
  EXPECT_EQ(uids("db"), before);

  mark = auditMark(cluster_);
  deletePods({1});
  EXPECT_TRUE(waitFor([&] { return requested(1) == "2Gi"; }, kPatience));
  EXPECT_EQ(claim(1)["spec"]["volumeAttributesClassName"], "fast");
  awaitRest("db");
  // The patch can conflict and be repeated, because Kubernetes 1.37 sets the claim's condition
  // Unused at the same moment.
  std::vector<std::string> expected(1 + claimConflicts(mark),
                                    "patch persistentvolumeclaims data-db-0-1");
  expected.emplace_back("create pods db-0-1");
  EXPECT_EQ(membersOnly(operatorWrites(mark)), expected);
  EXPECT_EQ(requested(0), "1Gi");
  EXPECT_EQ(requested(2), "1Gi");
  setVolume(1, "2Gi", "fast");

  changeGroup("db", imagePatch("example.test/db:2"));
  awaitRest("db");
  for (int i = 0; i < 3; ++i) {
    EXPECT_EQ(requested(i), "2Gi") << i;
    setVolume(i, "2Gi", "fast");
  }
  EXPECT_TRUE(waitFor([&] { return getGroup("db")["status"]["volumeClaims"][0]["updated"] == 3; },
                      kPatience));
}

TEST_F(GroupVolumesIt, WithManualExpansionTheOperatorChangesNoClaim) {
  create("Manual");
  const std::size_t mark = auditMark(cluster_);
  Json next = withVolume("2Gi", "slow");
  next.update(imagePatch("example.test/db:2"));
  changeGroup("db", next);
  awaitRest("db");
  EXPECT_THAT(removals(mark), ElementsAre("db-0-2", "db-0-1", "db-0-0"));
  for (int i = 0; i < 3; ++i) EXPECT_EQ(requested(i), "1Gi") << i;
  const Json grown = {{"spec", {{"resources", {{"requests", {{"storage", "3Gi"}}}}}}}};
  ASSERT_EQ(
      cluster_
          .kubectl({"patch", "pvc", "data-db-0-0", "-n", ns_, "--type=merge", "-p", grown.dump()})
          .exit_code,
      0);
  setVolume(0, "3Gi", "slow");
  EXPECT_TRUE(waitFor([&] { return getGroup("db")["status"]["volumeClaims"][0]["updated"] == 1; },
                      kPatience));
  awaitRest("db");
  EXPECT_EQ(requested(0), "3Gi");
  EXPECT_THAT(operatorWrites(mark), Not(Contains(StartsWith("patch persistentvolumeclaims"))));
}

// Five voters with maxPerDomain 1 need five zones, but there are only three.
TEST_F(GroupVolumesIt, TooFewZonesForMaxPerDomainAreReported) {
  const Json domain = {{"topologyKey", "topology.kubernetes.io/zone"},
                       {"maxPerDomain", 1},
                       {"whenUnsatisfiable", "ScheduleAnyway"}};
  createGroup("db", {{"replicas", 5}, {"topology", {{"failureDomains", Json::array({domain})}}}});
  await("db", "Spread", "False/TooFewDomains");
  std::string message;
  const Json group = getGroup("db");
  for (const Json& one : group["status"]["conditions"]) {
    if (one["type"] == "Spread") message = one["message"];
  }
  EXPECT_THAT(message, HasSubstr("need 5 of them, and the nodes have 3"));
  EXPECT_TRUE(waitFor([&] { return eventsOf("db", "TooFewDomains").size() == 1; }, 30s));
}

}  // namespace
}  // namespace stowage::testing
