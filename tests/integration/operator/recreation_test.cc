// Tests that the operator does not delete a healthy member's pod if it could not create the
// replacement. The API server, claim protection, quotas and admission are real.
#include <gmock/gmock.h>

#include "integration/operator/volume_world.h"

namespace stowage::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::IsEmpty;
using namespace std::chrono_literals;

class RecreationIt : public VolumeWorld {
 protected:
  void TearDown() override {
    for (const char* kind : {"validatingadmissionpolicybinding", "validatingadmissionpolicy"})
      (void)cluster_.kubectl({"delete", kind, ns_, "--ignore-not-found"});
    VolumeWorld::TearDown();
  }
  void run(std::vector<std::string> arguments) {
    arguments.insert(arguments.end(), {"-n", ns_});
    const CommandResult done = cluster_.kubectl(arguments);
    ASSERT_EQ(done.exit_code, 0) << done.output;
  }
  void awaitMessage(const char* type, const std::string& part) {
    EXPECT_TRUE(waitFor(
        [&] {
          for (const Json& one : getGroup("db")["status"].value("conditions", Json::array())) {
            if (one["type"] == type && one.value("message", "").find(part) != std::string::npos)
              return true;
          }
          return false;
        },
        kPatience))
        << part << "\n"
        << sightOf("db");
  }
  // Installs a policy that rejects every new pod in the namespace.
  void refusePods() {
    const Json rules = Json::array({{{"apiGroups", {""}},
                                     {"apiVersions", {"v1"}},
                                     {"operations", {"CREATE"}},
                                     {"resources", {"pods"}}}});
    const Json here = {{"matchLabels", {{"kubernetes.io/metadata.name", ns_}}}};
    createAll(cluster_,
              {{{"apiVersion", "admissionregistration.k8s.io/v1"},
                {"kind", "ValidatingAdmissionPolicy"},
                {"metadata", {{"name", ns_}}},
                {"spec",
                 {{"failurePolicy", "Fail"},
                  {"matchConstraints", {{"resourceRules", rules}}},
                  {"validations",
                   Json::array({{{"expression", "false"}, {"message", "no pods today"}}})}}}},
               {{"apiVersion", "admissionregistration.k8s.io/v1"},
                {"kind", "ValidatingAdmissionPolicyBinding"},
                {"metadata", {{"name", ns_}}},
                {"spec",
                 {{"policyName", ns_},
                  {"validationActions", {"Deny"}},
                  {"matchResources", {{"namespaceSelector", here}}}}}}});
    EXPECT_TRUE(waitFor(
        [&] {
          const CommandResult tried = cluster_.kubectl(
              {"run", "trial", "--image=example.test/x:1", "--dry-run=server", "-n", ns_});
          return tried.output.find("no pods today") != std::string::npos;
        },
        kPatience));
  }
};

// A terminating claim is deleted as soon as its pod is gone, so a StatefulSet loses the data at the
// next pod restart (kubernetes#89910).
TEST_F(RecreationIt, AnUpdateWaitsForClaimsThatAreBeingDeleted) {
  makeVolumes(4);
  createGroup("db", withVolume("1Gi", "slow"));
  awaitRest("db");
  const std::string before = claimUid(1);
  const std::size_t mark = auditMark(cluster_);
  run({"delete", "pvc", "--all", "--wait=false"});
  await("db", "Degraded", "True/ClaimTerminating");
  changeGroup("db", imagePatch("example.test/db:2"));
  await("db", "Progressing", "False/RecreationBlocked");
  awaitMessage("Progressing", "claim data-db-0-2 is being deleted");
  EXPECT_THAT(removals(mark), IsEmpty());
  // With this annotation, the user explicitly replaces the pod, which then gets an empty volume.
  run({"annotate", "pod", "db-0-1", "stowage.dev/replace=now"});
  EXPECT_TRUE(waitFor(
      [&] {
        const std::string now = claimUid(1);
        return !now.empty() && now != before && claim(1)["status"]["phase"] == "Bound";
      },
      kPatience))
      << sightOf("db");
  await("db", "Available", "True/QuorumHeld");
  EXPECT_THAT(removals(mark), ElementsAre("db-0-1"));
}

TEST_F(RecreationIt, NoPodIsDeletedWhileItsNextClaimCannotBeCreated) {
  makeVolumes(3);
  Json spec = withVolume("1Gi", "slow");
  createGroup("db", spec);
  awaitRest("db");
  const std::size_t mark = auditMark(cluster_);
  run({"create", "quota", "few", "--hard=persistentvolumeclaims=3"});
  // The quota controller does not run here, so the test writes the status.
  run({"patch", "quota", "few", "--subresource=status", "--type=merge", "-p",
       R"({"status": {"hard": {"persistentvolumeclaims": "3"},
                      "used": {"persistentvolumeclaims": "3"}}})"});
  Json more = spec;
  more["volumeClaimTemplates"].push_back({{"name", "wal"},
                                          {"spec",
                                           {{"accessModes", {"ReadWriteOnce"}},
                                            {"storageClassName", "missing"},
                                            {"resources", {{"requests", {{"storage", "1Gi"}}}}}}}});
  changeGroup("db", more);
  awaitMessage("Progressing", "claim wal-db-0-2 cannot be created");
  run({"delete", "quota", "few"});
  awaitMessage("Progressing",
               "claim wal-db-0-2 is not bound, and there is no storage class missing");
  await("db", "Progressing", "False/RecreationBlocked");
  EXPECT_THAT(removals(mark), IsEmpty());
  // Remove the new claim template again.
  spec["volumeExpansionPolicy"] = "Manual";
  changeGroup("db", spec);
  awaitRest("db");
  EXPECT_THAT(removals(mark), IsEmpty());
  forgetRefusals();  // the quota refused these requests, not RBAC
}

TEST_F(RecreationIt, NoPodIsDeletedWhileAdmissionRefusesTheNextOne) {
  createGroup("db", Json::object());
  awaitRest("db");
  refusePods();
  const std::size_t mark = auditMark(cluster_);
  run({"annotate", "pod", "db-0-1", "stowage.dev/replace=now"});
  awaitMessage("Progressing", "no pods today");
  EXPECT_THAT(removals(mark), IsEmpty());
  run({"delete", "validatingadmissionpolicybinding", ns_});
  EXPECT_TRUE(waitFor([&] { return !removals(mark).empty(); }, kPatience)) << sightOf("db");
  awaitRest("db");
  EXPECT_THAT(removals(mark), ElementsAre("db-0-1"));
  forgetRefusals();  // the policy refused these requests, not RBAC
}

}  // namespace
}  // namespace stowage::testing
