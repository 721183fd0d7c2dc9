// Tests StatefulGroups on dedicated nodes, on a real API server: shardOverrides that select nodes
// for one shard, groups that need a topology domain for themselves, and the deletion of a node on
// which a member runs.
#include <gmock/gmock.h>

#include <algorithm>

#include "integration/operator/operator_world.h"

namespace stowage::testing {
namespace {

using ::testing::Each;
using ::testing::Eq;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::SizeIs;
using ::testing::StartsWith;

constexpr const char* kHome = "example.test/home";
constexpr const char* kCell = "example.test/cell";
// The pod garbage collector runs every 20 s, and gives a missing node 40 s to come back. Source:
// kube-controller-manager 1.36, pkg/controller/podgc.
constexpr std::chrono::seconds kCollected{150};

class OwnNodesIt : public OperatorWorld {
 protected:
  void TearDown() override {
    OperatorWorld::TearDown();
    for (const std::string& node : nodes_)
      (void)cluster_.kubectl({"delete", "node", node, "--ignore-not-found"});
  }
  // Adds tainted nodes that only pods with the spec from atHome() can use. The nodes alternate
  // between two topology domains, called cells.
  void addNodes(int count) {
    std::vector<Json> nodes;
    for (int i = 0; i < count; ++i) {
      nodes_.push_back(ns_ + "-" + std::to_string(i));
      nodes.push_back(nodeManifest(nodes_.back(), "100", "400Gi"));
      nodes.back()["metadata"]["labels"][kHome] = ns_;
      nodes.back()["metadata"]["labels"][kCell] = "cell-" + std::to_string(i % 2);
      nodes.back()["spec"]["taints"] =
          Json::array({{{"key", kHome}, {"value", ns_}, {"effect", "NoSchedule"}}});
    }
    createAll(cluster_, nodes);
  }
  [[nodiscard]] Json atHome() const {
    return {{"nodeSelector", {{kHome, ns_}}},
            {"tolerations", Json::array({{{"key", kHome}, {"operator", "Exists"}}})}};
  }
  static std::string nodeOf(const Json& pod) { return pod["spec"].value("nodeName", ""); }
  std::set<std::string> cellsOf(const std::string& group) {
    std::set<std::string> cells;
    for (const auto& [name, pod] : pods(group)) {
      const Json node = getObject(cluster_, {"node", nodeOf(pod)});
      cells.insert(node["metadata"]["labels"].value(kCell, ""));
    }
    return cells;
  }

 private:
  std::vector<std::string> nodes_;
};

TEST_F(OwnNodesIt, OverridesChangeThePodsOfTheirShardOnly) {
  addNodes(3);
  Json hot = atHome();
  hot["shards"] = "1";
  hot["labels"] = {{"tier", "hot"}};
  Json spec = {{"shards", 2}, {"shardOverrides", Json::array({hot})}};
  spec["template"]["metadata"]["labels"] = {{"tier", "cold"}};
  spec["updateStrategy"]["rollingUpdate"]["podUpdatePolicy"] = "InPlaceIfPossible";
  createGroup("db", spec);
  awaitRest("db");
  const auto before = pods("db");
  for (const auto& [name, pod] : before) {
    const bool overridden = name.starts_with("db-1-");
    EXPECT_EQ(pod["metadata"]["labels"]["tier"], overridden ? "hot" : "cold") << name;
    EXPECT_EQ(pod["spec"].contains("nodeSelector"), overridden) << name;
    EXPECT_EQ(pod["spec"]["tolerations"].dump().find(kHome) != std::string::npos, overridden)
        << name;
    EXPECT_EQ(nodeOf(pod).starts_with(ns_), overridden) << name << " is on " << nodeOf(pod);
  }
  changeGroup("db", {{"shardOverrides", nullptr}});
  awaitRest("db");
  for (const auto& [name, pod] : pods("db")) {
    const bool same = pod["metadata"]["uid"] == before.at(name)["metadata"]["uid"];
    EXPECT_EQ(same, name.starts_with("db-0-")) << name;
    EXPECT_EQ(pod["metadata"]["labels"]["tier"], "cold") << name;
    EXPECT_THAT(nodeOf(pod), Not(StartsWith(ns_))) << name;
  }
}

// Two exclusive groups occupy both cells. So a third group must wait until a cell is free, even
// though it is not exclusive itself.
TEST_F(OwnNodesIt, AnExclusiveDomainHasPodsOfOneGroup) {
  addNodes(6);
  Json modest;
  modest["template"]["spec"] = atHome();
  Json exclusive = modest;
  exclusive["shards"] = 2;
  exclusive["topology"]["exclusive"] = {{"topologyKey", kCell}, {"scope", "Group"}};
  createGroup("one", exclusive);
  createGroup("other", exclusive);
  awaitRest("one");
  awaitRest("other");
  EXPECT_THAT(cellsOf("one"), SizeIs(1));
  EXPECT_THAT(cellsOf("other"), SizeIs(1));
  EXPECT_NE(cellsOf("one"), cellsOf("other"));
  createGroup("third", modest);
  EXPECT_TRUE(waitFor(
      [&] {
        const auto waiting = pods("third");
        return waiting.size() == 3 &&
               std::all_of(waiting.begin(), waiting.end(), [&](const auto& item) {
                 const Json said = scheduledCondition(cluster_, ns_, item.first);
                 return said.is_object() && said.value("reason", "") == "Unschedulable";
               });
      },
      kPatience))
      << sightOf("third");
  const auto free = cellsOf("one");
  ASSERT_EQ(cluster_.kubectl({"delete", "sfg", "one", "-n", ns_, "--timeout=60s"}).exit_code, 0);
  awaitRest("third");
  EXPECT_EQ(cellsOf("third"), free);
}

// The pod garbage collector cleans up the pod of the deleted node, so the operator only has to
// recreate it.
TEST_F(OwnNodesIt, AMemberOfADeletedNodeIsRecreatedElsewhere) {
  addNodes(4);
  Json spec;
  spec["template"]["spec"] = atHome();
  createGroup("db", spec);
  awaitRest("db");
  const auto before = pods("db");
  const std::string node = nodeOf(before.at("db-0-1"));
  const std::size_t mark = auditMark(cluster_);
  ASSERT_EQ(cluster_.kubectl({"delete", "node", node}).exit_code, 0);
  await("db", "Degraded", "True/NodeLost");
  EXPECT_EQ(before.at("db-0-1")["metadata"]["uid"], uids("db").at("db-0-1"));
  EXPECT_TRUE(waitFor(
      [&] {
        const auto now = pods("db");
        return now.contains("db-0-1") &&
               now.at("db-0-1")["metadata"]["uid"] != before.at("db-0-1")["metadata"]["uid"];
      },
      kCollected));
  awaitRest("db");
  EXPECT_NE(nodeOf(pods("db").at("db-0-1")), node);
  EXPECT_THAT(
      podWrites(cluster_, "system:serviceaccount:kube-system:pod-garbage-collector", ns_, mark),
      Not(IsEmpty()));
  // Once the garbage collector has marked the pod as failed, either it or the operator may delete
  // the pod.
  EXPECT_THAT(removals(mark), Each(Eq("db-0-1")));
  for (const char* pod : {"db-0-0", "db-0-2"})
    EXPECT_EQ(before.at(pod)["metadata"]["uid"], uids("db").at(pod)) << pod;
}

}  // namespace
}  // namespace stowage::testing
