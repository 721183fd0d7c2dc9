#include "simulation/virtual_cluster.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "testing/builders/node_builder.h"
#include "testing/builders/pod_builder.h"
#include "testing/builders/storage_builder.h"

namespace stowage::simulation {
namespace {

using kubeapi::PodPtr;
using stowage::testing::makeClaim;
using stowage::testing::makeClass;
using stowage::testing::makeNode;
using stowage::testing::makePod;
using stowage::testing::makeVolume;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

VirtualClusterOptions options() {
  return {.profiles = {scheduling::defaultProfile("stowage-scheduler")}};
}

// Formats each result as "pod@node", or as "pod: reason" if the pod stays pending.
std::vector<std::string> texts(const std::vector<PodResult>& results) {
  std::vector<std::string> all;
  for (const PodResult& result : results) {
    const std::string name = result.pod->meta.name.str();
    all.push_back(result.node.empty() ? name + ": " + result.message
                                      : name + "@" + result.node.str());
  }
  return all;
}

class VirtualClusterTest : public ::testing::Test {
 protected:
  void node(const std::string& name, const std::string& cpu) {
    objects_.put(makeNode(name).cpu(cpu).memory("64Gi").build());
  }
  void put(const PodPtr& pod) { objects_.put(pod); }

  snapshot::ClusterObjects objects_;
};

TEST_F(VirtualClusterTest, PlacesWaitingPodsAndSaysWhyOthersWait) {
  node("n1", "2");
  put(makePod("running").cpu("1").node("n1"));
  put(makePod("fits").cpu("1"));
  put(makePod("too-large").cpu("2"));
  put(makePod("gated").gate("wait"));
  put(makePod("of-others").scheduler("other"));
  VirtualCluster cluster(objects_, options());
  EXPECT_THAT(
      texts(cluster.schedule()),
      ElementsAre("fits@n1",
                  "too-large: 0/1 nodes are available: 1 Insufficient cpu. no new claims to "
                  "deallocate, preemption: 0/1 nodes are available: 1 No preemption victims "
                  "found for incoming pod.",
                  "gated: the pod has scheduling gates"));
  EXPECT_EQ(cluster.nodeOf(*makePod("fits").build()), "n1");
  EXPECT_EQ(cluster.nodeOf(*makePod("running").build()), "n1");
  EXPECT_EQ(cluster.nodeOf(*makePod("too-large").build()), "");
}

TEST_F(VirtualClusterTest, ReportsScheduledPodsOnceAndPendingPodsInEveryRun) {
  node("n1", "1");
  put(makePod("a").cpu("1"));
  put(makePod("b").cpu("1"));
  VirtualCluster cluster(objects_, options());
  EXPECT_THAT(texts(cluster.schedule()), ElementsAre("a@n1", HasSubstr("b: 0/1 nodes")));
  EXPECT_THAT(texts(cluster.schedule()), ElementsAre(HasSubstr("b: 0/1 nodes")));
  cluster.apply(kubeapi::ObjectChange<kubeapi::Node>{nullptr, makeNode("n2").cpu("1").build()});
  EXPECT_THAT(texts(cluster.schedule()), ElementsAre("b@n2"));
  EXPECT_THAT(texts(cluster.schedule()), IsEmpty());
}

TEST_F(VirtualClusterTest, RetriesAPodOnceThePodThatItsAffinityRequiresIsScheduled) {
  node("n1", "4");
  // The follower has the higher priority, so it is tried before the leader has a node.
  put(makePod("follower").cpu("1").priority(10).affinity("app=leader", "kubernetes.io/hostname"));
  put(makePod("leader").cpu("1").label("app", "leader"));
  VirtualCluster cluster(objects_, options());
  EXPECT_THAT(texts(cluster.schedule()), ElementsAre("leader@n1", "follower@n1"));
}

TEST_F(VirtualClusterTest, PreemptsUnlessPreemptionIsDisabled) {
  node("n1", "1");
  put(makePod("low").cpu("1").node("n1"));
  put(makePod("high").cpu("1").priority(100));
  VirtualCluster cluster(objects_, options());
  EXPECT_THAT(texts(cluster.schedule()), ElementsAre("high@n1"));
  ASSERT_EQ(cluster.preempted().size(), 1U);
  EXPECT_EQ(cluster.preempted().front()->meta.name, "low");

  VirtualClusterOptions without = options();
  without.preemption = false;
  VirtualCluster patient(objects_, without);
  EXPECT_THAT(texts(patient.schedule()), ElementsAre(HasSubstr("high: 0/1 nodes")));
  EXPECT_THAT(patient.preempted(), IsEmpty());
}

TEST_F(VirtualClusterTest, BindsAndProvisionsVolumes) {
  node("n1", "4");
  objects_.put(makeNode("n2").cpu("4").memory("64Gi").label("zone", "b").build());
  objects_.put(makeClass("local").waits().noProvisioner().build());
  objects_.put(makeClass("made").waits().build());
  objects_.put(makeVolume("pv").cls("local").usableFrom("zone", {"b"}).build());
  objects_.put(makeClaim("data").cls("local").build());
  objects_.put(makeClaim("new").cls("made").build());
  put(makePod("with-disk").cpu("1").claim("data"));
  put(makePod("with-new").cpu("1").claim("new"));
  VirtualCluster cluster(objects_, options());
  const std::vector<PodResult> results = cluster.schedule();
  ASSERT_EQ(results.size(), 2U);
  EXPECT_EQ(texts(results).front(), "with-disk@n2");
  EXPECT_NE(results.back().node, "") << results.back().message;
  // The only local volume is now bound, so another claim cannot get it.
  cluster.apply(kubeapi::ObjectChange<kubeapi::PersistentVolumeClaim>{
      nullptr, makeClaim("late").cls("local").build()});
  cluster.apply(
      kubeapi::ObjectChange<kubeapi::Pod>{nullptr, makePod("late").claim("late").build()});
  EXPECT_THAT(texts(cluster.schedule()), ElementsAre(HasSubstr("persistent volumes to bind")));
}

TEST_F(VirtualClusterTest, AVolumeThatIsBeingProvisionedBecomesUsable) {
  node("n1", "4");
  node("n2", "4");
  objects_.put(makeClass("made").waits().build());
  objects_.put(makeClaim("data").cls("made").selectedNode("n2").build());
  put(makePod("db").cpu("1").claim("data"));
  EXPECT_THAT(texts(VirtualCluster(objects_, options()).schedule()), ElementsAre("db@n2"));
}

TEST_F(VirtualClusterTest, InspectingAPodDoesNotScheduleIt) {
  node("n1", "1");
  node("n2", "4");
  VirtualCluster cluster(objects_, options());
  const PodPtr pod = makePod("p").cpu("2");
  for (int i = 0; i < 2; ++i) {
    const scheduling::PodInspection found = cluster.inspect(pod);
    EXPECT_EQ(found.chosen, "n2");
    EXPECT_EQ(found.nodes.size(), 2U);
  }
  EXPECT_EQ(cluster.nodeOf(*pod), "");
}

}  // namespace
}  // namespace stowage::simulation
