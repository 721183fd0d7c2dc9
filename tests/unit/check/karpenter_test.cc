// Tests what `check` reports about NodePools whose nodes Karpenter cannot upgrade.
#include "unit/check/check_harness.h"

namespace stowage::check {

namespace {

TEST_F(CheckTest, AdvisesAGracePeriodOnlyForPoolsInWhichABudgetAlwaysBlocksAPod) {
  input_.pools_without_grace = {"a", "b;c"};
  objects_.put(makeNode("n1").label("karpenter.sh/nodepool", "b;c").build());
  auto web = makePod("web").node("n1");
  kubeapi::Condition& ready = web.edit().status.conditions.emplace_back();
  ready.type = "Ready";
  ready.status = "True";
  objects_.put(web.build());
  EXPECT_THAT(checkText(run()), ::testing::Not(HasSubstr("terminationGracePeriod")));
  auto budget = std::make_shared<kubeapi::PodDisruptionBudget>();
  budget->meta.ns = "default";
  budget->meta.name = budget->meta.uid = "all";
  budget->selector = kubeapi::LabelSelector{};
  budget->expected_pods = 3;
  budget->current_healthy = budget->desired_healthy = 2;
  objects_.put(std::make_shared<const kubeapi::PodDisruptionBudget>(*budget));
  EXPECT_THAT(checkText(run()), ::testing::Not(HasSubstr("terminationGracePeriod")))
      << "one of its pods is starting";
  budget->current_healthy = budget->desired_healthy = 3;
  objects_.put(std::shared_ptr<const kubeapi::PodDisruptionBudget>(budget));
  EXPECT_THAT(checkText(run()), HasSubstr("nodepool 'b;c' --type=merge -p '{"));
  EXPECT_THAT(checkText(run()), ::testing::Not(HasSubstr("nodepool a")));
}

TEST_F(CheckTest, IgnoresADriftedNodeOnWhichNoBudgetBlocksAPod) {
  input_.drifted_without_grace = {"n1"};
  objects_.put(makePod("web").node("n1").build());
  EXPECT_THAT(checkText(run()), ::testing::Not(HasSubstr("drifted")));
}

TEST_F(CheckTest, WarnsThatAGracePeriodOverridesDoNotDisrupt) {
  input_.nodes_with_grace = {"n1"};
  objects_.put(makePod("db").node("n1").annotation("karpenter.sh/do-not-disrupt", "true").build());
  objects_.put(
      makePod("safe").node("n2").annotation("karpenter.sh/do-not-disrupt", "true").build());
  objects_.put(makePod("web").node("n1").build());
  EXPECT_THAT(textsOf(run()), ::testing::Contains(::testing::EndsWith("for them: default/db")));
}

}  // namespace

}  // namespace stowage::check
