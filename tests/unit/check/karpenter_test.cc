// What `check` says about NodePools whose nodes Karpenter cannot upgrade.
#include "unit/check/check_harness.h"

namespace stowage::check {

namespace {

TEST_F(CheckTest, PatchesEachPoolWithoutAGracePeriodOnceABudgetBlocksAPod) {
  input_.pools_without_grace = {"a", "b;c"};
  objects_.put(makePod("web").node("n1").build());
  EXPECT_THAT(checkText(run()), ::testing::Not(HasSubstr("terminationGracePeriod")));
  auto budget = std::make_shared<kubeapi::PodDisruptionBudget>();
  budget->meta.ns = "default";
  budget->meta.name = budget->meta.uid = "all";
  budget->selector = kubeapi::LabelSelector{};
  objects_.put(std::shared_ptr<const kubeapi::PodDisruptionBudget>(budget));
  EXPECT_THAT(run().front().commands,
              ::testing::ElementsAre(HasSubstr("nodepool a --type=merge -p '{"),
                                     HasSubstr("nodepool 'b;c' ")));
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
