// Tests how pod failures on a node make a controller, a namespace or all pods avoid that node.
// node_outcomes.h describes the rules.
#include "scheduling/outcomes/node_outcomes.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <rapidcheck.h>
#include <rapidcheck/gtest.h>

#include <set>

#include "base/rng.h"

namespace stowage::scheduling {
namespace {

using namespace std::chrono_literals;
using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::SizeIs;
using Failure = NodeOutcomes::Failure;
using Scope = NodeOutcomes::Scope;

class NodeOutcomesTest : public ::testing::Test {
 protected:
  static Workload workload(const std::string& ns, const std::string& name) {
    return {Symbol(ns), Symbol(ns + "-" + name)};
  }
  void fail(const Workload& of, const std::string& node, Failure failure = Failure::kPod) {
    outcomes_.failed(of, "Job " + of.controller.str(), Symbol(node), failure, now_);
  }
  // Records that a pod of the workload failed on `node`, and that another is ready on `runs_on`.
  void accuse(const Workload& of, const std::string& node, const std::string& runs_on) {
    fail(of, node);
    outcomes_.seen(of, Symbol(runs_on), true, now_);
  }
  std::set<std::string> avoidedBy(const Workload& of) {
    std::set<std::string> names;
    for (const Symbol& node : outcomes_.avoidedBy(of, now_)) names.insert(node.str());
    return names;
  }

  base::SteadyTime now_ = base::SteadyTime(1h);
  NodeOutcomes outcomes_;
};

TEST_F(NodeOutcomesTest, AControllerAvoidsANodeForTenMinutesAfterAFailure) {
  const Workload web = workload("shop", "web");
  fail(web, "bad");
  EXPECT_THAT(avoidedBy(web), ElementsAre("bad"));
  EXPECT_THAT(avoidedBy(workload("shop", "other")), IsEmpty());
  now_ += 10min - 1s;
  EXPECT_THAT(avoidedBy(web), ElementsAre("bad"));
  now_ += 1s;
  EXPECT_THAT(avoidedBy(web), IsEmpty());
  EXPECT_TRUE(outcomes_.empty());
}

TEST_F(NodeOutcomesTest, AvoidedNodesAreOrderedFromLeastToMostBad) {
  const Workload web = workload("shop", "web");
  fail(web, "a");
  fail(web, "b", Failure::kBinding);
  fail(web, "a", Failure::kUnready);
  EXPECT_THAT(outcomes_.avoidedBy(web, now_), ElementsAre(Symbol("b"), Symbol("a")));
  // Many pods failed on node "a" a minute ago, but the latest failures are on node "b".
  for (int i = 0; i < 20; ++i) fail(web, "a");
  now_ += 1min;
  for (int i = 0; i < 3; ++i) fail(web, "b");
  EXPECT_THAT(outcomes_.avoidedBy(web, now_), ElementsAre(Symbol("a"), Symbol("b")));
}

TEST_F(NodeOutcomesTest, ANamespaceAvoidsANodeAfterThreeOfItsControllersFailThere) {
  for (const char* name : {"a", "b", "c"}) {
    EXPECT_THAT(avoidedBy(workload("shop", "new")), IsEmpty());
    accuse(workload("shop", name), "bad", "good");
    now_ += 1min;
  }
  EXPECT_THAT(avoidedBy(workload("shop", "new")), ElementsAre("bad"));
  EXPECT_THAT(avoidedBy(workload("bank", "new")), IsEmpty());
}

TEST_F(NodeOutcomesTest, AllPodsAvoidANodeAfterControllersOfThreeNamespacesFailThere) {
  for (const char* ns : {"shop", "bank", "post"}) {
    EXPECT_THAT(avoidedBy(workload("mill", "new")), IsEmpty());
    accuse(workload(ns, "a"), "bad", "good");
    now_ += 1min;
  }
  EXPECT_THAT(avoidedBy(workload("mill", "new")), ElementsAre("bad"));
  const auto bad = outcomes_.badNodes(now_);
  ASSERT_THAT(bad, SizeIs(1));
  EXPECT_EQ(bad[0].avoided_by, Scope::kAll);
  EXPECT_EQ(bad[0].pods, 3U);
  EXPECT_EQ(bad[0].controllers, 3U);
}

// A tenant could make pods in its own namespace fail on purpose.
TEST_F(NodeOutcomesTest, OneTenantCannotMakeOtherNamespacesAvoidANode) {
  for (int i = 0; i < 2000; ++i) {
    accuse(workload("evil", std::to_string(i)), "good", "other");
    now_ += 100ms;
  }
  now_ += 1min;
  EXPECT_THAT(avoidedBy(workload("evil", "new")), ElementsAre("good"));
  EXPECT_THAT(avoidedBy(workload("shop", "web")), IsEmpty());
}

TEST_F(NodeOutcomesTest, AWorkloadThatFailsOnSeveralNodesAffectsNoOtherWorkload) {
  for (const char* ns : {"shop", "bank", "post", "mill"}) {
    fail(workload(ns, "broken"), "a");
    accuse(workload(ns, "broken"), "b", "c");
  }
  now_ += 1min;
  EXPECT_THAT(avoidedBy(workload("park", "new")), IsEmpty());
  EXPECT_THAT(outcomes_.badNodes(now_), IsEmpty());
  EXPECT_THAT(avoidedBy(workload("shop", "broken")), ElementsAre("a", "b"));
}

// A workload may crash after a few seconds on every node. Brief readiness elsewhere therefore does
// not show that the first node is at fault.
TEST_F(NodeOutcomesTest, BriefReadinessElsewhereDoesNotMarkANodeAsBad) {
  for (const char* ns : {"shop", "bank", "post"}) accuse(workload(ns, "a"), "first", "next");
  now_ += 59s;
  EXPECT_THAT(avoidedBy(workload("mill", "new")), IsEmpty());
  for (const char* ns : {"shop", "bank", "post"}) {
    outcomes_.seen(workload(ns, "a"), Symbol("next"), false, now_);
  }
  now_ += 1min;
  EXPECT_THAT(avoidedBy(workload("mill", "new")), IsEmpty());
}

TEST_F(NodeOutcomesTest, ACompletionElsewhereMarksANodeAsBad) {
  for (const char* ns : {"shop", "bank", "post"}) {
    accuse(workload(ns, "a"), "bad", "good");
    outcomes_.completed(workload(ns, "a"), Symbol("good"), now_);
  }
  EXPECT_THAT(avoidedBy(workload("mill", "new")), ElementsAre("bad"));
}

TEST_F(NodeOutcomesTest, RefusedBindingsAndDeletedUnreadyPodsAffectNoOtherWorkload) {
  for (const char* ns : {"shop", "bank", "post"}) {
    for (const Failure failure : {Failure::kBinding, Failure::kUnready})
      fail(workload(ns, "a"), "node", failure);
    outcomes_.seen(workload(ns, "a"), Symbol("good"), true, now_);
  }
  now_ += 1min;
  EXPECT_THAT(avoidedBy(workload("mill", "new")), IsEmpty());
}

TEST_F(NodeOutcomesTest, ANodeWithRefusedBindingsIsReportedAsBad) {
  for (const char* ns : {"shop", "bank", "post"}) {
    fail(workload(ns, "a"), "node", Failure::kBinding);
    outcomes_.seen(workload(ns, "a"), Symbol("good"), true, now_);
  }
  now_ += 1min;
  const auto bad = outcomes_.badNodes(now_);
  ASSERT_EQ(bad.size(), 1U);
  EXPECT_EQ(bad[0].pods, 3U);
  EXPECT_EQ(bad[0].avoided_by, NodeOutcomes::Scope::kControllers);
}

TEST_F(NodeOutcomesTest, ARestoredTableAvoidsTheSameNodes) {
  for (const char* ns : {"shop", "bank", "post"}) accuse(workload(ns, "a"), "bad", "good");
  fail(workload("shop", "web"), "other");
  now_ += 2min;
  NodeOutcomes restored;
  const base::SteadyTime later = now_ + 1h;
  restored.restore(outcomes_.save(now_), later);
  EXPECT_THAT(restored.avoidedBy(workload("shop", "web"), later),
              ElementsAre(Symbol("bad"), Symbol("other")));
  EXPECT_THAT(restored.avoidedBy(workload("shop", "web"), later + 8min), IsEmpty());
}

TEST_F(NodeOutcomesTest, AStuckPodIsForgottenWithItsNode) {
  const Workload web = workload("shop", "web");
  outcomes_.waits(Symbol("uid"), {web, "Job web", Symbol("bad"), now_ - 1min});
  EXPECT_THAT(avoidedBy(web), ElementsAre("bad"));
  outcomes_.forgetNode(Symbol("bad"));
  EXPECT_TRUE(outcomes_.empty());
}

TEST_F(NodeOutcomesTest, StuckPodsEvictNoEntriesFromAFullTable) {
  const Workload web = workload("shop", "web");
  fail(web, "bad");
  for (int i = 0; i < 2000; ++i) {
    const std::string name = std::to_string(i);
    outcomes_.waits(Symbol(name), {workload("shop", name), name, Symbol("node"), now_});
  }
  now_ += 1min;
  EXPECT_THAT(avoidedBy(web), ElementsAre("bad", "node"));
  EXPECT_EQ(outcomes_.workloads(), OutcomeLimits().max_workloads);
}

TEST_F(NodeOutcomesTest, ARecreatedNodeIsNotAvoided) {
  const Workload web = workload("shop", "web");
  fail(web, "bad");
  outcomes_.forgetNode(Symbol("bad"));
  EXPECT_THAT(avoidedBy(web), IsEmpty());
  EXPECT_TRUE(outcomes_.empty());
}

TEST_F(NodeOutcomesTest, ANamespaceThatFloodsTheTableEvictsOnlyItsOwnEntries) {
  const Workload web = workload("shop", "web");
  fail(web, "bad");
  for (int i = 0; i < 5000; ++i) fail(workload("flood", std::to_string(i)), "node");
  EXPECT_EQ(outcomes_.workloads(), OutcomeLimits().max_workloads);
  EXPECT_THAT(avoidedBy(web), ElementsAre("bad"));
}

// Whatever happens in two namespaces, a third namespace must not start to avoid a node. The table
// of failures must stay within its limits, and must be empty once all entries have expired.
RC_GTEST_PROP(NodeOutcomesProperty, TwoNamespacesCannotMakeAThirdAvoidANode, (std::uint64_t seed)) {
  const OutcomeLimits limits{.max_workloads = 8, .max_nodes = 4};
  NodeOutcomes outcomes(limits);
  base::Rng rng(seed);
  base::SteadyTime now(1h);
  for (int step = 0; step < 400; ++step) {
    const std::string ns = rng.below(2) == 0 ? "a" : "b";
    const Workload workload{Symbol(ns), Symbol(ns + std::to_string(rng.below(8)))};
    const Symbol node("n" + std::to_string(rng.below(6)));
    switch (rng.below(4)) {
      case 0:
        outcomes.failed(workload, "Job", node, static_cast<Failure>(rng.below(4)), now);
        break;
      case 1:
        outcomes.completed(workload, node, now);
        break;
      default:
        outcomes.seen(workload, node, rng.below(3) > 0, now);
    }
    now += std::chrono::seconds(rng.below(60));
    RC_ASSERT(outcomes.workloads() <= limits.max_workloads);
    RC_ASSERT(outcomes.avoidedBy({Symbol("c"), Symbol("c")}, now).empty());
    // Pods fail on six nodes, but at most four are remembered for a workload or a namespace.
    for (const NodeOutcomes::Saved& saved : outcomes.save(now)) {
      RC_ASSERT(saved.nodes.size() <= limits.max_nodes);
    }
  }
  now += limits.memory;
  RC_ASSERT(outcomes.badNodes(now).empty());
  RC_ASSERT(outcomes.empty());
}

}  // namespace
}  // namespace stowage::scheduling
