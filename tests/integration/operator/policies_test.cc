// Tests the policies that allow or forbid the operator's actions, on a real API server: those in
// the StatefulGroup's spec, admission policies and quotas.
#include <gmock/gmock.h>

#include "integration/operator/operator_world.h"

namespace stowage::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

class PoliciesIt : public OperatorWorld {
 protected:
  std::string reason() { return getGroup("db")["status"]["shards"][0].value("reason", ""); }
  // Creates a quota and writes its status, because the quota controller does not run here.
  void setQuota(const char* name, const char* resource, const char* hard, const char* used) {
    createAll(cluster_, {{{"apiVersion", "v1"},
                          {"kind", "ResourceQuota"},
                          {"metadata", {{"name", name}, {"namespace", ns_}}},
                          {"spec", {{"hard", {{resource, hard}}}}}}});
    const Json status = {{"status", {{"hard", {{resource, hard}}}, {"used", {{resource, used}}}}}};
    const CommandResult patched =
        cluster_.kubectl({"patch", "resourcequota", name, "-n", ns_, "--subresource=status",
                          "--type=merge", "-p", status.dump()});
    ASSERT_EQ(patched.exit_code, 0) << patched.output;
  }
};

TEST_F(PoliciesIt, WithInPlaceOnlyAChangeThatNeedsANewPodWaits) {
  createGroup("db",
              {{"updateStrategy", {{"rollingUpdate", {{"podUpdatePolicy", "InPlaceOnly"}}}}}});
  awaitRest("db");
  const std::size_t mark = auditMark(cluster_);
  changeGroup("db", {{"template", {{"spec", {{"terminationGracePeriodSeconds", 7}}}}}});
  EXPECT_TRUE(
      waitFor([&] { return reason().find("podUpdatePolicy is InPlaceOnly") != std::string::npos; },
              kPatience))
      << sightOf("db");
  EXPECT_THAT(removals(mark), IsEmpty());
  changeGroup("db", {{"updateStrategy", {{"rollingUpdate", {{"podUpdatePolicy", "Recreate"}}}}}});
  awaitRest("db");
  EXPECT_THAT(removals(mark), ElementsAre("db-0-2", "db-0-1", "db-0-0"));
}

// Two of three pods are unready. By default the PodDisruptionBudget blocks the eviction of unready
// pods too. With AlwaysAllow it protects only the ready pod.
TEST_F(PoliciesIt, WithAlwaysAllowUnreadyPodsCanBeEvicted) {
  createGroup("db", Json::object());
  awaitRest("db");
  setReady("db-0-0", false);
  setReady("db-0-1", false);
  const auto healthy = [&] {
    const Json budget = getObject(cluster_, {"pdb", "db-0", "-n", ns_});
    return budget["status"].value("currentHealthy", 0) == 1 &&
           budget["status"].value("observedGeneration", 0) == budget["metadata"]["generation"];
  };
  EXPECT_TRUE(waitFor(healthy, kPatience)) << sightOf("db");
  EXPECT_THAT(evict("db-0-0").output, HasSubstr("disruption budget"));
  changeGroup("db", {{"disruption", {{"unhealthyPodEvictionPolicy", "AlwaysAllow"}}}});
  EXPECT_TRUE(waitFor(
      [&] {
        const Json budget = getObject(cluster_, {"pdb", "db-0", "-n", ns_});
        return budget["spec"].value("unhealthyPodEvictionPolicy", "") == "AlwaysAllow";
      },
      kPatience));
  const CommandResult granted = evict("db-0-0");
  EXPECT_EQ(granted.exit_code, 0) << granted.output;
  EXPECT_THAT(evict("db-0-2").output, HasSubstr("disruption budget"));
}

TEST_F(PoliciesIt, RolesAreUpdatedInTheOrderOfTheSpec) {
  createGroup("db", {{"roles", Json::array({{{"name", "writer"}, {"updatePriority", 0}},
                                            {{"name", "reader"}, {"updatePriority", 7}}})}});
  awaitRest("db");
  setLabel("db-0-1", "stowage.dev/role", "writer");
  setLabel("db-0-0", "stowage.dev/role", "reader");
  setLabel("db-0-2", "stowage.dev/role", "reader");
  const std::size_t mark = auditMark(cluster_);
  changeGroup("db", imagePatch("example.test/db:2"));
  awaitRest("db");
  EXPECT_THAT(removals(mark), ElementsAre("db-0-1", "db-0-2", "db-0-0"));
}

// An admission policy validates the whole pod on every write, even if the pod is older than the
// policy.
TEST_F(PoliciesIt, AnUpdateAddsTheLabelThatANewerPolicyRequires) {
  createGroup("db", Json::object());
  awaitRest("db");
  const std::string name = ns_ + "-team";
  const Json rule = {{"apiGroups", {""}},
                     {"apiVersions", {"v1"}},
                     {"operations", {"CREATE", "UPDATE"}},
                     {"resources", {"pods"}}};
  const Json here = {
      {"namespaceSelector", {{"matchLabels", {{"kubernetes.io/metadata.name", ns_}}}}}};
  createAll(cluster_,
            {{{"apiVersion", "admissionregistration.k8s.io/v1"},
              {"kind", "ValidatingAdmissionPolicy"},
              {"metadata", {{"name", name}}},
              {"spec",
               {{"matchConstraints", {{"resourceRules", Json::array({rule})}}},
                {"validations", Json::array({{{"expression", "'team' in object.metadata.labels"},
                                              {"message", "pods need label team"}}})}}}},
             {{"apiVersion", "admissionregistration.k8s.io/v1"},
              {"kind", "ValidatingAdmissionPolicyBinding"},
              {"metadata", {{"name", name}}},
              {"spec",
               {{"policyName", name},
                {"validationActions", Json::array({"Deny"})},
                {"matchResources", here}}}}});
  EXPECT_TRUE(waitFor(
      [&] {
        return cluster_.kubectl({"annotate", "pod", "db-0-0", "-n", ns_, "--dry-run=server", "a=b"})
                   .output.find("pods need label team") != std::string::npos;
      },
      kPatience));
  Json change = imagePatch("example.test/db:2");
  change["template"]["metadata"]["labels"]["team"] = "a";
  changeGroup("db", change);
  awaitRest("db");
  for (const auto& [pod, object] : pods("db"))
    EXPECT_EQ(object["spec"]["containers"][0]["image"], "example.test/db:2") << pod;
  for (const char* kind : {"validatingadmissionpolicybinding", "validatingadmissionpolicy"})
    EXPECT_EQ(cluster_.kubectl({"delete", kind, name}).exit_code, 0);
}

// The quota would also reject a new pod, so the operator evicts no member.
TEST_F(PoliciesIt, AMemberWhoseResizeExceedsTheQuotaKeepsItsPod) {
  const auto withCpu = [](const char* cpu) {
    Json patch = imagePatch("example.test/db:1");
    patch["template"]["spec"]["containers"][0]["resources"] = {{"requests", {{"cpu", cpu}}}};
    patch["updateStrategy"]["rollingUpdate"]["podUpdatePolicy"] = "InPlaceIfPossible";
    return patch;
  };
  createGroup("db", withCpu("100m"));
  awaitRest("db");
  setQuota("few", "requests.cpu", "350m", "300m");
  const auto before = uids("db");
  changeGroup("db", withCpu("200m"));
  EXPECT_TRUE(
      waitFor([&] { return reason().find("exceeded quota: few") != std::string::npos; }, kPatience))
      << sightOf("db");
  ASSERT_EQ(cluster_.kubectl({"delete", "resourcequota", "few", "-n", ns_}).exit_code, 0);
  awaitRest("db");
  forgetRefusals();
  EXPECT_EQ(uids("db"), before);
}

// Each of the three quotas would refuse an additional pod, but the API server's error names only
// one quota. So the operator must check the other quotas itself.
TEST_F(PoliciesIt, AMemberIsRecreatedOnlyIfAllQuotasAllowItsNextPod) {
  const auto withCpu = [](const char* cpu) {
    Json patch = imagePatch("example.test/db:1");
    patch["template"]["spec"]["containers"][0]["resources"] = {{"requests", {{"cpu", cpu}}}};
    return patch;
  };
  createGroup("db", withCpu("100m"));
  awaitRest("db");
  setQuota("a-pods", "pods", "3", "3");
  setQuota("cpu", "requests.cpu", "350m", "300m");
  setQuota("z-pods", "count/pods", "3", "3");
  const auto before = uids("db");
  changeGroup("db", withCpu("200m"));
  EXPECT_TRUE(
      waitFor([&] { return reason().find("exceeded quota: cpu") != std::string::npos; }, kPatience))
      << sightOf("db");
  EXPECT_EQ(uids("db"), before);
  // The new pod fits the quotas in place of the old one, though not in addition to it.
  ASSERT_EQ(cluster_.kubectl({"delete", "resourcequota", "cpu", "-n", ns_}).exit_code, 0);
  changeGroup("db", withCpu("150m"));
  EXPECT_TRUE(waitFor([&] { return uids("db") != before; }, kPatience)) << sightOf("db");
  ASSERT_EQ(cluster_.kubectl({"delete", "resourcequota", "--all", "-n", ns_}).exit_code, 0);
  awaitRest("db");
  forgetRefusals();
}

}  // namespace
}  // namespace stowage::testing
