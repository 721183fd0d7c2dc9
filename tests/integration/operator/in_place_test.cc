// Tests in-place updates of running pods on a real API server. The operator patches the pod or its
// resize subresource, and the PodDisruptionBudget blocks evictions meanwhile.
// tests/tools/hollow_status.py simulates the kubelet.
#include <gmock/gmock.h>

#include "integration/operator/operator_world.h"

namespace stowage::testing {
namespace {

using ::testing::Each;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using namespace std::chrono_literals;

class GroupInPlaceIt : public OperatorWorld {
 protected:
  void create(const Json& more = Json::object()) {
    Json spec = {
        {"updateStrategy", {{"rollingUpdate", {{"podUpdatePolicy", "InPlaceIfPossible"}}}}}};
    spec.merge_patch(more);
    createGroup("db", spec);
    awaitRest("db");
  }
  static Json cpu(const std::string& amount) {
    Json patch = imagePatch("example.test/db:1");
    patch["template"]["spec"]["containers"][0]["resources"] = {{"requests", {{"cpu", amount}}}};
    return patch;
  }
  Json status(const std::string& pod) { return pods("db")[pod]["status"]["containerStatuses"][0]; }
  // Returns the pods whose `subresource` the operator has patched since `mark`, in order, without
  // consecutive repeats.
  std::vector<std::string> changed(std::size_t mark, const std::string& subresource) {
    std::vector<std::string> names;
    for (const PodWrite& write : podWrites(cluster_, "stowage-operator", ns_, mark)) {
      if (write.verb == "patch" && write.subresource == subresource &&
          (names.empty() || names.back() != write.pod))
        names.push_back(write.pod);
    }
    return names;
  }
  bool isEvicted(const std::string& pod) {
    return cluster_
               .kubectlWithInput(
                   {"create", "--raw", "/api/v1/namespaces/" + ns_ + "/pods/" + pod + "/eviction",
                    "-f", "-"},
                   R"({"apiVersion":"policy/v1","kind":"Eviction","metadata":{"name":")" + pod +
                       R"(","namespace":")" + ns_ + R"("}})")
               .exit_code == 0;
  }
  void annotate(const std::string& pod, const std::string& annotation) {
    const CommandResult done = cluster_.kubectl({"annotate", "pod", pod, "-n", ns_, annotation});
    ASSERT_EQ(done.exit_code, 0) << done.output;
  }
  std::string reason() { return getGroup("db")["status"]["shards"][0].value("reason", ""); }
};

TEST_F(GroupInPlaceIt, ImagesChangeInOneRunningPodAtATimeWithTheLeaderLast) {
  create();
  setLabel("db-0-2", "stowage.dev/role", "leader");
  setLabel("db-0-1", "stowage.dev/role", "follower");
  setLabel("db-0-0", "stowage.dev/role", "follower");
  const auto before = uids("db");
  const std::size_t mark = auditMark(cluster_);
  changeGroup("db", imagePatch("example.test/db:2"));
  awaitRest("db");
  EXPECT_EQ(uids("db"), before);
  EXPECT_THAT(removals(mark), IsEmpty());
  EXPECT_THAT(changed(mark, ""), ElementsAre("db-0-1", "db-0-0", "db-0-2"));
  for (const auto& [name, pod] : pods("db")) {
    EXPECT_EQ(status(name)["image"], "example.test/db:2") << name;
    EXPECT_EQ(status(name)["restartCount"], 1) << name;
    EXPECT_FALSE(pod["metadata"]["annotations"].contains("stowage.dev/operation")) << name;
  }
}

// No other member can be evicted from the start of the operation until the restart has finished.
TEST_F(GroupInPlaceIt, EvictionsAreRefusedWhileAMemberIsRestarted) {
  create();
  annotate("db-0-2", "example.test/restart=lasts");
  changeGroup("db", imagePatch("example.test/db:2"));
  ASSERT_TRUE(waitFor(
      [&] { return pods("db")["db-0-2"]["spec"]["containers"][0]["image"] == "example.test/db:2"; },
      30s));
  EXPECT_FALSE(isEvicted("db-0-0"));
  EXPECT_FALSE(isEvicted("db-0-1"));
  annotate("db-0-2", "example.test/restart-");
  awaitRest("db");
  EXPECT_EQ(listObjects(cluster_, {"pdb", "-n", ns_})[0]["spec"]["minAvailable"], 2);
}

TEST_F(GroupInPlaceIt, AnnotationsChangeWithoutARestart) {
  create();
  const std::string key = "cluster-autoscaler.kubernetes.io/safe-to-evict";
  const auto before = uids("db");
  const std::size_t mark = auditMark(cluster_);
  for (const Json& value : {Json("true"), Json()}) {
    changeGroup("db", {{"template", {{"metadata", {{"annotations", {{key, value}}}}}}}});
    awaitRest("db");
    for (const auto& [name, pod] : pods("db"))
      EXPECT_EQ(pod["metadata"]["annotations"].value(key, Json()), value) << name;
  }
  EXPECT_EQ(uids("db"), before);
  EXPECT_THAT(removals(mark), IsEmpty());
  for (const auto& [name, pod] : pods("db")) EXPECT_EQ(status(name)["restartCount"], 0) << name;
}

TEST_F(GroupInPlaceIt, ResourcesChangeThroughTheResizeSubresource) {
  create(cpu("100m"));
  const auto before = uids("db");
  const std::size_t mark = auditMark(cluster_);
  changeGroup("db", cpu("200m"));
  awaitRest("db");
  EXPECT_EQ(uids("db"), before);
  EXPECT_THAT(changed(mark, "resize"), ElementsAre("db-0-2", "db-0-1", "db-0-0"));
  for (const auto& [name, pod] : pods("db")) {
    EXPECT_EQ(status(name)["resources"]["requests"]["cpu"], "200m") << name;
    EXPECT_EQ(status(name)["restartCount"], 0) << name;
  }
}

TEST_F(GroupInPlaceIt, AnInfeasibleResizeRecreatesThePod) {
  create(cpu("100m"));
  const auto before = uids("db");
  annotate("db-0-2", "example.test/resize=Infeasible");
  const std::size_t mark = auditMark(cluster_);
  changeGroup("db", cpu("200m"));
  awaitRest("db");
  EXPECT_THAT(removals(mark), ElementsAre("db-0-2"));
  EXPECT_NE(uids("db")["db-0-2"], before.at("db-0-2"));
  EXPECT_EQ(uids("db")["db-0-1"], before.at("db-0-1"));
  EXPECT_EQ(pods("db")["db-0-2"]["spec"]["containers"][0]["resources"]["requests"]["cpu"], "200m");
}

TEST_F(GroupInPlaceIt, ADeferredResizeIsReported) {
  create(cpu("100m"));
  annotate("db-0-2", "example.test/resize=Deferred");
  const std::size_t mark = auditMark(cluster_);
  changeGroup("db", cpu("200m"));
  ASSERT_TRUE(waitFor(
      [&] {
        return reason().find("cannot provide the resources now: the node is full") !=
               std::string::npos;
      },
      30s))
      << reason();
  EXPECT_THAT(changed(mark, "resize"), ElementsAre("db-0-2"));
  annotate("db-0-2", "example.test/resize-");
  awaitRest("db");
  EXPECT_THAT(removals(mark), IsEmpty());
}

// A running BestEffort pod cannot get resource requests, so it must be recreated.
TEST_F(GroupInPlaceIt, ChangesThatAreImpossibleInPlaceRecreateThePods) {
  create();
  const std::size_t mark = auditMark(cluster_);
  changeGroup("db", cpu("100m"));
  awaitRest("db");
  EXPECT_THAT(removals(mark), ElementsAre("db-0-2", "db-0-1", "db-0-0"));
  EXPECT_THAT(changed(mark, "resize"), IsEmpty());
}

}  // namespace
}  // namespace stowage::testing
