// What `check` says about NodePools whose nodes Karpenter cannot upgrade.
#include "unit/check/check_harness.h"

namespace stowage::check {

namespace {

TEST_F(CheckTest, PatchesEachPoolWithoutAGracePeriod) {
  input_.pools_without_grace = {"a", "b;c"};
  EXPECT_THAT(run().front().commands,
              ::testing::ElementsAre(HasSubstr("nodepool a --type=merge -p '{"),
                                     HasSubstr("nodepool 'b;c' ")));
}

TEST_F(CheckTest, IgnoresADriftedNodeOnWhichNoBudgetBlocksAPod) {
  input_.drifted_without_grace = {"n1"};
  objects_.put(makePod("web").node("n1").build());
  EXPECT_THAT(checkText(run()), ::testing::Not(HasSubstr("drifted")));
}

}  // namespace

}  // namespace stowage::check
