// Tests the fields of the spec that no other file covers.
#include <gmock/gmock.h>

#include "testing/statefulgroup/group_harness.h"

namespace stowage::testing {
namespace {

using statefulgroup::ObservedNode;
using statefulgroup::Resource;
using std::chrono::seconds;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;

class GroupFields : public GroupTest {
 protected:
  std::string nodeOf(const std::string& pod) {
    return (*cluster.find(Resource::kPods, pod))["spec"].value("nodeName", "");
  }
  void becomes(const std::string& pod, ObservedNode::State state) {
    view.nodes[base::Symbol(nodeOf(pod))] = {state, clock.wallNow(), {}};
    unready.insert(pod);
    cluster.setReady(pod, false);
  }
};

// An unreachable node may still be running its pods. A fenced node is known to be shut down, so
// recovery.nodeLoss allows deleting its pods.
TEST_F(GroupFields, APodIsDeletedAfterTheGracePeriodIfItsNodeIsFencedButNotIfUnreachable) {
  const Json spec = {
      {"recovery", {{"nodeLoss", "ReplaceWhenFenced"}, {"nodeLossGraceSeconds", 60}}}};
  put(1, 3, spec);
  takeRemovals();
  becomes("db-0-1", ObservedNode::State::kUnreachable);
  clock.advance(seconds(3600));
  settle();
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_EQ(condition("Degraded"), "True/NodeLost");
  EXPECT_THAT(reason(), HasSubstr("which does not answer"));
  becomes("db-0-1", ObservedNode::State::kFenced);
  settle();
  EXPECT_THAT(takeRemovals(), IsEmpty());
  clock.advance(seconds(61));
  pass();
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-1"));
  view.nodes.clear();
  unready.clear();
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

// The pod garbage collector takes a minute to remove the pod. The member must not count as
// available in the meantime.
TEST_F(GroupFields, AMemberOnADeletedNodeIsUnavailable) {
  put(1, 3);
  takeRemovals();
  view.nodes[base::Symbol(nodeOf("db-0-1"))] = {ObservedNode::State::kGone, {}, {}};
  put(1, 3, withImage("example.test/db:2"));
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_EQ(condition("Degraded"), "True/NodeLost");
  EXPECT_EQ(status()["shards"][0]["availableVoters"], 2);
  EXPECT_THAT(reason(), HasSubstr("on a node that is gone"));
  EXPECT_THAT(events.lines, Contains(HasSubstr("ReplicaLost")));
  cluster.end("db-0-1", "Failed");  // the pod garbage collector does this
  view.nodes.clear();
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(GroupFields, WithoutReplaceWhenFencedNoPodOfAFencedNodeIsDeleted) {
  put(1, 3, {{"recovery", {{"nodeLossGraceSeconds", 0}}}});
  takeRemovals();
  becomes("db-0-1", ObservedNode::State::kFenced);
  clock.advance(seconds(3600));
  settle();
  EXPECT_THAT(takeRemovals(), IsEmpty());
}

TEST_F(GroupFields, AMemberThatIsUnreadyForTooLongGetsANewPod) {
  put(1, 3, {{"recovery", {{"memberReadyTimeoutSeconds", 120}}}});
  takeRemovals();
  const std::string before = uidOf("db-0-2");
  unready = {"db-0-2"};
  kubelet();
  clock.advance(seconds(110));
  settle();
  EXPECT_EQ(uidOf("db-0-2"), before);
  clock.advance(seconds(11));
  pass();
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-2"));
  EXPECT_THAT(events.lines, Contains(HasSubstr("longer than memberReadyTimeoutSeconds")));
  unready.clear();
  settle();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(GroupFields, OrdinalDescendingIgnoresRoles) {
  putWithRoles({"follower", "follower", "leader"});
  takeRemovals();
  Json more = withImage("example.test/db:2");
  more["updateStrategy"]["rollingUpdate"]["order"] = "OrdinalDescending";
  put(1, 3, more);
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-2", "db-0-1", "db-0-0"));
}

TEST_F(GroupFields, UpdatePrioritiesOfCustomRolesApply) {
  const Json roles = Json::array({{{"name", "arbiter"}, {"updatePriority", 9}},
                                  {{"name", "secondary"}, {"updatePriority", 3}},
                                  {{"name", "hidden"}, {"updatePriority", 1}}});
  putWithRoles({"secondary", "hidden", "arbiter"}, {{"roles", roles}});
  takeRemovals();
  Json more = withImage("example.test/db:2");
  more["roles"] = roles;
  put(1, 3, more);
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-1", "db-0-0", "db-0-2"));
}

TEST_F(GroupFields, WithUnorderedTheGarbageCollectorDeletesThePods) {
  put(1, 3, {{"terminationOrder", "Unordered"}});
  EXPECT_EQ((*cluster.find(Resource::kGroups, "db"))["metadata"].value("finalizers", Json::array()),
            Json::array());
  takeRemovals();
  cluster.deleteGroup("db");
  settle();
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_THAT(cluster.objects(), IsEmpty());
}

TEST_F(GroupFields, RetainedClaimsAreReusedWithRetainedClaimPolicyReuse) {
  Json more = withClaims({{"membership", {{"mode", "HTTP"}, {"http", {{"port", 7000}}}}},
                          {"retainedClaimPolicy", "Reuse"}});
  put(1, 5, more);
  put(1, 3, more);
  EXPECT_THAT(claims(), SizeIs(5));
  put(1, 5, more);
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  EXPECT_EQ(status()["totalReplicas"], 5);
}

TEST_F(GroupFields, MinHealthyAndMinAvailableRaiseTheMinimum) {
  for (const Json& spec :
       {Json{{"consensus", {{"minHealthy", 4}}}},
        Json{{"disruption", {{"budget", "MinAvailable"}, {"minAvailable", 4}}}}}) {
    put(1, 5, spec);
    EXPECT_EQ(status()["shards"][0]["minHealthy"], 4);
    EXPECT_EQ(minAvailable(), 4);
    unready = {"db-0-4"};
    kubelet();
    settle();
    takeRemovals();
    Json next = withImage("example.test/db:2");
    next.update(spec);
    put(1, 5, next);
    // The unready member is updated first. No other member may be disrupted until it is ready.
    EXPECT_THAT(takeRemovals(), ElementsAre("db-0-4"));
    unready.clear();
    settle();
    EXPECT_EQ(condition("Ready"), "True/AllReady");
    put(1, 5, spec);
  }
}

}  // namespace
}  // namespace stowage::testing
