// Tests on which nodes the operator and the scheduler together place a StatefulGroup's members, on
// a real API server.
#include <gmock/gmock.h>

#include "integration/operator/operator_world.h"

namespace stowage::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::SizeIs;
using namespace std::chrono_literals;

class MemberPlacementIt : public OperatorWorld {
 protected:
  void TearDown() override {
    OperatorWorld::TearDown();
    for (const std::string& node : nodes_)
      (void)cluster_.kubectl({"delete", "node", node, "--ignore-not-found"});
  }
  std::set<std::string> nodesOf(const std::string& group) {
    std::set<std::string> nodes;
    for (const auto& [name, pod] : pods(group)) nodes.insert(pod["spec"].value("nodeName", ""));
    return nodes;
  }
  // Adds nodes with four cores, which pods select with onSmallNodes().
  void addSmallNodes(int count) {
    std::vector<Json> nodes;
    for (int i = 0; i < count; ++i) {
      nodes_.push_back("small-" + std::to_string(i));
      nodes.push_back(nodeManifest(nodes_.back(), "4", "64Gi"));
      nodes.back()["metadata"]["labels"]["example.test/small"] = "yes";
    }
    createAll(cluster_, nodes);
  }
  static Json onSmallNodes() { return {{"example.test/small", "yes"}}; }

 private:
  std::vector<std::string> nodes_;
};

// Without failure domains and leaderSpread, the scheduler's Packing plugin puts all members on one
// node.
TEST_F(MemberPlacementIt, WithLeaderSpreadTheFirstMembersRunOnDifferentNodes) {
  const Json spec = {
      {"shards", 3}, {"replicas", 1}, {"topology", {{"failureDomains", Json::array()}}}};
  createGroup("together", spec);
  awaitRest("together");
  EXPECT_THAT(nodesOf("together"), SizeIs(1));
  ASSERT_EQ(cluster_.kubectl({"delete", "sfg", "together", "-n", ns_, "--timeout=60s"}).exit_code,
            0);
  Json apart = spec;
  apart["topology"]["leaderSpread"] = "Preferred";
  createGroup("apart", apart);
  awaitRest("apart");
  EXPECT_THAT(nodesOf("apart"), SizeIs(3));
}

TEST_F(MemberPlacementIt, ByDefaultShardsDoNotShareNodes) {
  addSmallNodes(6);
  Json spec = imagePatch("example.test/db:1");
  spec["shards"] = 2;
  spec["template"]["spec"]["nodeSelector"] = onSmallNodes();
  createGroup("db", spec);
  awaitRest("db");
  EXPECT_THAT(nodesOf("db"), SizeIs(6));
}

// Pending pods would fit on each of the group's nodes if its member were gone. They must not take
// that capacity while the member's pod is recreated for an update (strimzi/proposals#236,
// kubernetes#49906).
TEST_F(MemberPlacementIt, AnUpdatedMemberReturnsToItsNode) {
  addSmallNodes(3);
  Json spec = imagePatch("example.test/db:1");
  spec["template"]["spec"]["nodeSelector"] = onSmallNodes();
  Json& container = spec["template"]["spec"]["containers"][0];
  container["resources"] = {{"requests", {{"cpu", "3"}, {"memory", "1Gi"}}}};
  createGroup("db", spec);
  awaitRest("db");
  std::vector<Json> rivals;
  for (int i = 0; i < 3; ++i) {
    rivals.push_back(
        podManifest(ns_, "rival-" + std::to_string(i), "stowage-scheduler", "2", "1Gi"));
    rivals.back()["spec"]["nodeSelector"] = onSmallNodes();
  }
  createAll(cluster_, rivals);
  for (int i = 0; i < 3; ++i) {
    const std::string rival = "rival-" + std::to_string(i);
    ASSERT_TRUE(waitFor(
        [&] {
          const Json said = scheduledCondition(cluster_, ns_, rival);
          return said.is_object() && said.value("reason", "") == "Unschedulable";
        },
        kPatience));
  }
  const std::size_t mark = auditMark(cluster_);
  container["image"] = "example.test/db:2";
  changeGroup("db", {{"template", spec["template"]}});
  awaitRest("db");
  EXPECT_THAT(removals(mark), ElementsAre("db-0-2", "db-0-1", "db-0-0"));
  for (int i = 0; i < 3; ++i) {
    const Json rival = getObject(cluster_, {"pod", "rival-" + std::to_string(i), "-n", ns_});
    EXPECT_EQ(rival["spec"].value("nodeName", ""), "");
  }
  // Members that are removed permanently free their capacity at once.
  changeGroup("db", {{"replicas", 1}});
  for (int i = 0; i < 3; ++i) {
    EXPECT_TRUE(waitFor(
        [&] {
          const Json rival = getObject(cluster_, {"pod", "rival-" + std::to_string(i), "-n", ns_});
          return rival["spec"].contains("nodeName");
        },
        kPatience));
  }
}

}  // namespace
}  // namespace stowage::testing
