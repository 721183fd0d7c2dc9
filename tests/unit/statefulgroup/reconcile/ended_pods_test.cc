// Tests pods that are slow to stop, or that their kubelet rejects. Every write is checked against
// the invariants.
#include <gmock/gmock.h>

#include "unit/statefulgroup/reconcile/rollouts_fixture.h"

namespace stowage::testing {
namespace {

using statefulgroup::Resource;
using std::chrono::milliseconds;
using std::chrono::seconds;
using ::testing::Contains;
using ::testing::HasSubstr;
using ::testing::Not;

class EndedPods : public InRollouts {
 protected:
  // Makes the kubelet reject each new pod of the member at once, until `time` has passed. Returns
  // the number of rejected pods.
  int refuse(const std::string& pod, seconds time) {
    int refused = 0;
    for (milliseconds passed{0}; passed < time; passed += milliseconds(100)) {
      pass();
      const Json* found = cluster.find(Resource::kPods, pod);
      if (found != nullptr && (*found)["status"]["phase"] == "Pending") {
        cluster.schedule(pod);
        cluster.end(pod, "Failed");
        ++refused;
      }
      // The API server deletes ended pods at once.
      cluster.finish(pod);
      clock.advance(milliseconds(100));
    }
    return refused;
  }
};

// In rabbitmq/cluster-operator#805, members take 40 minutes to stop.
TEST_F(EndedPods, TheTimeThatOldPodsTakeToStopDoesNotCountAgainstTheDeadline) {
  put(1, 3, withRollout("example.test/db:1", {{"progressDeadlineSeconds", 10}}));
  hanging = {"db-0-2"};
  put(1, 3,
      withRollout("example.test/db:2",
                  {{"progressDeadlineSeconds", 10}, {"onFailure", "Rollback"}}));
  clock.advance(seconds(2400));
  settle();
  EXPECT_TRUE(cluster.isTerminating("db-0-2"));
  hanging.clear();
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  EXPECT_EQ(status()["updatedReplicas"], 3);
  EXPECT_THAT(events.lines, Not(Contains(HasSubstr("Rollout"))));
}

// The time during which the new pod cannot be created counts against the deadline.
TEST_F(EndedPods, ANewPodThatCannotBeCreatedHaltsTheRollout) {
  put(1, 3, withRollout("example.test/db:1", {{"progressDeadlineSeconds", 10}}));
  hanging = {"db-0-2"};
  put(1, 3, withRollout("example.test/db:2", {{"progressDeadlineSeconds", 10}}));
  statefulgroup::Answer no;
  no.code = base::Code::kForbidden;
  no.message = "no pods today";
  cluster.no_pods = no;
  hanging.clear();
  settle();
  EXPECT_NE(condition("Progressing"), "False/ProgressDeadlineExceeded");
  clock.advance(seconds(11));
  settle();
  EXPECT_EQ(condition("Progressing"), "False/ProgressDeadlineExceeded");
}

// The status lacks podGoneSince if an older operator wrote it, or if the CustomResourceDefinition
// is older.
TEST_F(EndedPods, ARolloutHaltsWithAStatusOfAnEarlierVersion) {
  put(1, 3, withRollout("example.test/db:1", {{"progressDeadlineSeconds", 10}}));
  statefulgroup::Answer no;
  no.code = base::Code::kForbidden;
  no.message = "no pods today";
  cluster.no_pods = no;
  put(1, 3, withRollout("example.test/db:2", {{"progressDeadlineSeconds", 10}}));
  EXPECT_NE(condition("Progressing"), "False/ProgressDeadlineExceeded");
  clock.advance(seconds(11));
  SimulatedCluster::Objects objects = cluster.objects();
  Json& replicas = objects[{Resource::kGroups, "db"}]["status"]["unhealthyReplicas"];
  ASSERT_EQ(replicas.size(), 1);
  EXPECT_EQ(replicas[0].erase("podGoneSince"), 1);
  cluster.restore(std::move(objects), cluster.version());
  pass();
  EXPECT_EQ(condition("Progressing"), "False/ProgressDeadlineExceeded");
}

// Without a backoff, the operator would recreate the pod in a tight loop (kubernetes#89067).
TEST_F(EndedPods, APodThatItsNodeRefusesIsRecreatedWithBackoff) {
  put(1, 3);
  cluster.end("db-0-1", "Failed");
  cluster.finish("db-0-1");
  // The first two pods are created at once, and the next ones after 1, 2, 4, 8 and 16 seconds.
  const int refused = refuse("db-0-1", seconds(30));
  EXPECT_GE(refused, 4);
  EXPECT_LE(refused, 7);
  EXPECT_THAT(reason(), HasSubstr("pods of db-0-1 have ended in a row, the last as Failed"));
  // The backoff survives a restart of the operator.
  restart();
  EXPECT_LE(refuse("db-0-1", seconds(10)), 1);
  clock.advance(seconds(61));
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  // After the member has recovered, the earlier failures cause no backoff.
  cluster.end("db-0-1", "Failed");
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(EndedPods, CordoningTheNodeOrChangingTheTemplateEndsTheBackoff) {
  put(1, 3);
  cluster.end("db-0-1", "Failed");
  refuse("db-0-1", seconds(30));
  pass();
  const std::string refused = uidOf("db-0-1");
  // Cordon the node that rejected the pods.
  view.nodes[base::Symbol("node-of-db-0-1")].unschedulable = true;
  settle();
  EXPECT_NE(uidOf("db-0-1"), refused);
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  view.nodes.clear();
  cluster.end("db-0-1", "Failed");
  refuse("db-0-1", seconds(30));
  put(1, 3, withImage("example.test/db:2"));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

// Pods that are rejected one after another share one progress deadline.
TEST_F(EndedPods, ARolloutWhosePodsAreRefusedHalts) {
  put(1, 3, withRollout("example.test/db:1", {{"progressDeadlineSeconds", 60}}));
  cluster.putGroup(
      "db", groupSpec(1, 3, withRollout("example.test/db:2", {{"progressDeadlineSeconds", 60}})));
  refuse("db-0-2", seconds(120));
  EXPECT_EQ(condition("Progressing"), "False/ProgressDeadlineExceeded");
}

}  // namespace
}  // namespace stowage::testing
