// Tests what `kubectl stowage rebalance` prints for a plan.
#include "cmd/kubectl-stowage/rebalance/plan_text.h"

#include <gmock/gmock.h>

#include "testing/builders/pod_builder.h"

namespace stowage::kubectl {
namespace {

using ::testing::ContainsRegex;
using ::testing::HasSubstr;
using ::testing::Not;

class PlanTextTest : public ::testing::Test {
 protected:
  using Phase = rebalancing::Phase;

  PlanTextTest() {
    plan_.mode = "Enabled";
    plan_.state = "at work";
    plan_.planned = base::WallTime(std::chrono::hours(1));
  }
  static rebalancing::Plan::Step step(const std::string& node, Phase phase) {
    return {node, 6, {{testing::makePod("on-" + node).build(), "target", phase}}, phase};
  }
  [[nodiscard]] std::string text(bool wide = false) const {
    return planText(plan_, events_, {.wide = wide, .now = plan_.planned + std::chrono::minutes(5)});
  }

  rebalancing::Plan plan_;
  std::vector<NodeProgress> events_;
};

TEST_F(PlanTextTest, DistinguishesAnEmptyPlanFromNoPlan) {
  EXPECT_EQ(text(), "Mode Enabled: at work.\nNo node can be emptied.\n");
  plan_.planned = {};
  EXPECT_EQ(text(), "Mode Enabled: at work.\n");
}

TEST_F(PlanTextTest, NamesThePodsThatAreMissing) {
  plan_.missing = {{"shop/web-1", "Deployment shop/web", plan_.planned, "it was not ready"}};
  EXPECT_THAT(text(), ContainsRegex("5m +Deployment shop/web +shop/web-1 +it was not ready"));
}

TEST_F(PlanTextTest, ShowsUnfinishedNodesFirstAndOnlyTheMovesUnderWay) {
  plan_.worker_cost = 24;
  plan_.freed_cost = 12;
  plan_.steps = {step("a", Phase::kSucceeded), step("b", Phase::kRunning)};
  plan_.kept = {{"target", "NoRoom", "", ""}};
  EXPECT_THAT(text(),
              HasSubstr("2 of 3 nodes with 2 moves: 50 % of the workers' cost. Empty so far: 1."));
  EXPECT_THAT(text(), ContainsRegex("b +6 +0/1 +Running\n +a +6 +1/1 +Succeeded"));
  EXPECT_THAT(text(), ContainsRegex("default/on-b +b +target +Running"));
  EXPECT_THAT(text(), Not(HasSubstr("on-a")));
  EXPECT_THAT(text(true), HasSubstr("on-a"));
}

TEST_F(PlanTextTest, ShowsWhatEarlierPlansHaveDone) {
  plan_.steps = {{"a", 6, {}, Phase::kSucceeded}};
  plan_.earlier = {{plan_.planned, step("a", Phase::kSucceeded)}};
  events_ = {{plan_.planned, "a", "NodeEmptied", "done"}};
  EXPECT_THAT(text(), HasSubstr("No more nodes can be emptied. Empty so far: 1."));
  EXPECT_THAT(text(), ContainsRegex("5m +a +6 +1/1 +Succeeded"));
  EXPECT_THAT(text(), ContainsRegex("5m +a +NodeEmptied +done"));
  EXPECT_THAT(text(true), ContainsRegex("Moves of earlier plans:.*default/on-a +a +target"));
}

TEST_F(PlanTextTest, ManyFullNodesDoNotHideACauseThatUsersCanFix) {
  plan_.kept.assign(21, {"full", "NoRoom", "", ""});
  EXPECT_THAT(text(), Not(HasSubstr("stowage.dev/movable")));
  plan_.kept.push_back({"a", "LocalData", "shop/web", "why"});
  EXPECT_THAT(text(),
              ContainsRegex("1 LocalData, 21 NoRoom.*shop/web.*and 2 more.*stowage.dev/movable"));
  EXPECT_THAT(text(true), Not(HasSubstr("more: -o wide")));
}

TEST_F(PlanTextTest, StripsControlCharactersFromThePlan) {
  const std::string clear = "\x1b[2J";
  plan_.mode = plan_.state = clear;
  plan_.kept = {{clear, clear, clear, clear}};
  EXPECT_THAT(text(), Not(HasSubstr("\x1b")));
}

}  // namespace
}  // namespace stowage::kubectl
