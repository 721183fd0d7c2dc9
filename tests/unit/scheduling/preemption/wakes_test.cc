// Tests which changes requeue a pod that could preempt, and which do not.
#include "unit/scheduling/preemption/preemption_fixture.h"

namespace stowage::testing {
namespace {

TEST_F(PreemptionTest, APodIsRetriedWhenItsNominatedNodeIsDeleted) {
  h.add(node("n"));
  h.add(node("m"));
  h.add(running("low", "n", "3"));
  h.add(running("mid", "m", "3", 50));
  h.add(wanting("high", "2", 100));
  h.settle();
  nominationDone();
  evictionDone(0);
  echoNomination("high");
  leaving("low");
  h.scheduler->handle(scheduling::NodeChange{node("n"), nullptr});
  h.settle();
  EXPECT_EQ(h.evictor.nominations.back().nominated_node, "m");
}

TEST_F(PreemptionTest, APodIsRetriedIfItsNominatedNodeIsDeletedDuringAnEviction) {
  h.add(node("n"));
  h.add(node("m"));
  h.add(running("low", "n", "3"));
  h.add(running("mid", "m", "3", 50));
  h.add(wanting("high", "2", 100));
  h.settle();
  nominationDone();
  h.scheduler->handle(scheduling::NodeChange{node("n"), nullptr});
  evictionDone(0);
  h.settle();
  EXPECT_EQ(h.evictor.nominations.back().nominated_node, "m");
}

// The pending pod still does not fit, but evicting the remaining pod would now free enough
// capacity.
TEST_F(PreemptionTest, APodIsRetriedWhenADeletionMakesPreemptionPossible) {
  h.add(node("n"));
  h.add(running("top", "n", "2", 200));
  h.add(running("low", "n", "2"));
  h.add(wanting("mid", "3", 100));
  h.settle();
  EXPECT_THAT(h.evictor.nominations, IsEmpty());
  h.remove(h.seen("top"));
  h.advance(20s);
  h.settle();
  EXPECT_EQ(h.evictor.nominations.size(), 1U);
}

// Retrying after every pod deletion would cost one victim search for each pending pod.
TEST_F(PreemptionTest, APodIsNotRetriedIfADeletionLeavesPreemptionImpossible) {
  h.add(node("n"));
  h.add(running("low", "n", "1"));
  h.add(running("one", "n", "1", 100));
  h.add(running("two", "n", "2", 100));
  h.add(wanting("high", "3", 100));
  h.settle();
  const double before = metric("scheduler_preemption_attempts_total");
  h.remove(h.seen("one"));
  h.advance(20s);
  h.settle();
  EXPECT_EQ(metric("scheduler_preemption_attempts_total"), before);
}

}  // namespace
}  // namespace stowage::testing
