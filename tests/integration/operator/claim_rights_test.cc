// Tests PersistentVolumeClaims that have the names a StatefulGroup would use, but belong to another
// owner. The API server, StatefulSet controller and garbage collector are real.
#include <gmock/gmock.h>

#include <algorithm>

#include "integration/operator/volume_world.h"

namespace stowage::testing {
namespace {

using ::testing::HasSubstr;
using ::testing::SizeIs;
using namespace std::chrono_literals;

class ClaimRightsIt : public VolumeWorld {
 protected:
  void createStatefulSet(int replicas) {
    Json claim_template = withVolume("1Gi", "slow")["volumeClaimTemplates"][0];
    claim_template["metadata"] = {{"name", "data"}};
    claim_template.erase("name");
    const Json volume = {{"name", "data"}, {"mountPath", "/data"}};
    const Json container = {
        {"name", "main"}, {"image", "example.test/db:1"}, {"volumeMounts", Json::array({volume})}};
    createAll(cluster_, {{{"apiVersion", "apps/v1"},
                          {"kind", "StatefulSet"},
                          {"metadata", {{"name", "db"}, {"namespace", ns_}}},
                          {"spec",
                           {{"serviceName", "db"},
                            {"replicas", replicas},
                            {"podManagementPolicy", "Parallel"},
                            {"selector", {{"matchLabels", {{"app", "db"}}}}},
                            {"template",
                             {{"metadata", {{"labels", {{"app", "db"}}}}},
                              {"spec",
                               {{"schedulerName", "stowage-scheduler"},
                                {"containers", Json::array({container})}}}}},
                            {"volumeClaimTemplates", Json::array({claim_template})}}}}});
  }
  void deleteObject(const std::vector<std::string>& what) {
    std::vector<std::string> command = {"delete", "-n", ns_, "--timeout=60s"};
    command.insert(command.end(), what.begin(), what.end());
    const CommandResult done = cluster_.kubectl(command);
    ASSERT_EQ(done.exit_code, 0) << done.output;
  }
  static Json likeTheStatefulSet() {
    Json spec = withVolume("1Gi", "slow");
    spec["naming"] = "StatefulSet";
    spec["persistentVolumeClaimRetentionPolicy"] = {{"whenDeleted", "Delete"}};
    return spec;
  }
  // Also has the labels and mounts of the StatefulSet's template.
  static Json withItsTemplate(const char* claim_template = "data") {
    Json spec = likeTheStatefulSet();
    spec["volumeClaimTemplates"][0]["name"] = claim_template;
    spec["template"]["metadata"]["labels"]["app"] = "db";
    spec["template"]["spec"]["containers"][0] = {
        {"name", "main"},
        {"image", "example.test/db:1"},
        {"volumeMounts", Json::array({{{"name", claim_template}, {"mountPath", "/data"}}})}};
    return spec;
  }
  // Counts the pods that are ready, not being deleted, and controlled by an object of this kind.
  int servingFor(const std::string& kind) {
    int count = 0;
    for (const Json& pod : listObjects(cluster_, {"pods", "-n", ns_})) {
      const bool is_ready = pod.value("/status/containerStatuses/0/ready"_json_pointer, false);
      const bool is_owned = pod.value("/metadata/ownerReferences/0/kind"_json_pointer, "") == kind;
      count += is_ready && is_owned && !pod["metadata"].contains("deletionTimestamp") ? 1 : 0;
    }
    return count;
  }
  std::vector<Json> claimsOfTheNamespace() { return listObjects(cluster_, {"pvc", "-n", ns_}); }
};

TEST_F(ClaimRightsIt, AGroupTakesNoClaimsFromARunningStatefulSet) {
  makeVolumes(3);
  createStatefulSet(3);
  ASSERT_TRUE(waitFor([&] { return claimsOfTheNamespace().size() == 3; }, kPatience));
  createGroup("db", withItsTemplate());
  awaitEvent("NameConflict", "pod db-0 already exists and belongs to StatefulSet/db");
  // A StatefulSet that is scaled to zero keeps its claims, because it would use them again.
  ASSERT_EQ(cluster_.kubectl({"scale", "sts", "db", "-n", ns_, "--replicas=0"}).exit_code, 0);
  awaitEvent("NameConflict", "claim data-db-0 already exists and belongs to StatefulSet/db");
  for (const Json& claim : claimsOfTheNamespace()) {
    EXPECT_FALSE(claim["metadata"]["labels"].contains("stowage.dev/group")) << claim;
    EXPECT_THAT(claim["metadata"].value("ownerReferences", Json::array()).dump(),
                ::testing::Not(HasSubstr("StatefulGroup")));
  }
  deleteObject({"sfg", "db"});
  for (const Json& claim : claimsOfTheNamespace())
    EXPECT_FALSE(claim["metadata"].contains("deletionTimestamp")) << claim;
  EXPECT_THAT(claimsOfTheNamespace(), SizeIs(3));
  // The supported migration is to delete the StatefulSet with --cascade=orphan. The group then
  // adopts the claims.
  deleteObject({"sts", "db", "--cascade=orphan"});
  createGroup("db", likeTheStatefulSet());
  awaitRest("db");
  const std::string group = getGroup("db")["metadata"]["uid"];
  for (const Json& claim : claimsOfTheNamespace())
    EXPECT_EQ(claim["metadata"]["ownerReferences"][0]["uid"], group) << claim;
}

TEST_F(ClaimRightsIt, AMigrationKeepsTheMountsAndItsRollbackKeepsPodsAndClaims) {
  makeVolumes(3);
  createStatefulSet(3);
  ASSERT_TRUE(waitFor([&] { return servingFor("StatefulSet") == 3; }, kPatience));
  deleteObject({"sts", "db", "--cascade=orphan"});
  createGroup("db", withItsTemplate("store"));
  await("db", "TemplateValid", "False/Rejected");
  awaitEvent("TemplateRejected", "would not mount its claim data-db-0");
  EXPECT_THAT(claimsOfTheNamespace(), SizeIs(3));
  deleteObject({"sfg", "db"});
  EXPECT_EQ(servingFor(""), 3);

  createGroup("db", withItsTemplate());
  awaitRest("db");
  changeGroup("db", imagePatch("example.test/db:2"));
  await("db", "TemplateValid", "False/Rejected");

  const std::size_t mark = auditMark(cluster_);
  createStatefulSet(3);
  deleteObject({"sfg", "db"});
  EXPECT_TRUE(waitFor([&] { return servingFor("StatefulSet") == 3; }, kPatience));
  EXPECT_THAT(removals(mark), ::testing::IsEmpty());
  ASSERT_THAT(claimsOfTheNamespace(), SizeIs(3));
  for (const Json& claim : claimsOfTheNamespace()) {
    EXPECT_FALSE(claim["metadata"].contains("deletionTimestamp")) << claim;
    EXPECT_FALSE(claim["metadata"].contains("ownerReferences")) << claim;
  }
}

// The group is deleted with `kubectl delete --cascade=orphan` and then created again.
TEST_F(ClaimRightsIt, ClaimsOfAnEarlierGroupAreAdoptedWithoutARestart) {
  makeVolumes(3);
  Json spec = withVolume("1Gi", "slow");
  spec["persistentVolumeClaimRetentionPolicy"] = {{"whenDeleted", "Delete"}};
  createGroup("db", spec);
  awaitRest("db");
  const auto before = uids("db");
  deleteObject({"sfg", "db", "--cascade=orphan"});
  createGroup("db", spec);
  awaitRest("db");
  EXPECT_EQ(uids("db"), before);
  const std::string group = getGroup("db")["metadata"]["uid"];
  EXPECT_TRUE(waitFor(
      [&] {
        const auto all = claimsOfTheNamespace();
        return std::all_of(all.begin(), all.end(), [&](const Json& claim) {
          const Json owners = claim["metadata"].value("ownerReferences", Json::array());
          return owners.size() == 1 && owners[0]["uid"] == group;
        });
      },
      kPatience));
  deleteObject({"sfg", "db"});
  EXPECT_TRUE(waitFor([&] { return claimsOfTheNamespace().empty(); }, kPatience));
}

}  // namespace
}  // namespace stowage::testing
