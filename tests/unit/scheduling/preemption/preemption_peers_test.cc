// Tests preemption to satisfy inter-pod affinity and spread rules. The dry run evaluates these
// rules on the real cache.
#include "unit/scheduling/preemption/preemption_fixture.h"

namespace stowage::testing {
namespace {

constexpr std::string_view kHost = "kubernetes.io/hostname";

NodeBuilder host(std::string_view name) { return node(name).label(kHost, name); }

TEST_F(PreemptionTest, APodThatMatchesThePreemptorsAntiAffinityIsEvicted) {
  h.add(host("n"));
  h.add(running("foe", "n", "1").label("app", "db"));
  h.add(running("bystander", "n", "1"));
  h.add(wanting("high", "1", 100).antiAffinity("app=db", kHost));
  h.settle();
  nominationDone();
  expectVictims({"foe"});
  evictionDone(0);
  h.remove(h.seen("foe"));
  h.settle();
  EXPECT_EQ(h.boundTo("high"), "n");
}

TEST_F(PreemptionTest, APodWhoseAntiAffinityMatchesThePreemptorIsEvicted) {
  h.add(host("n"));
  h.add(running("keeper", "n", "1").antiAffinity("app=web", kHost));
  h.add(wanting("high", "1", 100).label("app", "web"));
  h.settle();
  nominationDone();
  expectVictims({"keeper"});
}

TEST_F(PreemptionTest, NoPodIsEvictedIfARequiredAffinityMatchesNoPod) {
  h.add(host("n"));
  h.add(running("low", "n", "1"));
  h.add(wanting("high", "1", 100).affinity("app=db", kHost));
  h.settle();
  EXPECT_THAT(h.evictor.nominations, IsEmpty());
}

TEST_F(PreemptionTest, ThePodThatExceedsTheSkewIsEvictedAndNoOther) {
  h.add(host("a"));
  h.add(host("b").unschedulable());
  h.add(running("other", "a", "1"));
  h.add(running("mate", "a", "1").label("app", "web"));
  h.add(wanting("high", "1", 100).label("app", "web").spread(1, kHost, "app=web"));
  h.settle();
  nominationDone();
  expectVictims({"mate"});
}

// Spread constraints ignore a terminating pod, so the preemptor fits as soon as the victim starts
// to terminate. kube-scheduler would wait until the victim is gone. No watch event follows in this
// test, so the response to the eviction must requeue the preemptor.
TEST_F(PreemptionTest, ASpreadConstraintIsSatisfiedOnceTheVictimIsTerminating) {
  h.add(host("a"));
  h.add(host("b").unschedulable());
  h.add(running("mate", "a", "1").label("app", "web"));
  h.add(wanting("high", "1", 100).label("app", "web").spread(1, kHost, "app=web"));
  h.settle();
  nominationDone();
  expectVictims({"mate"});
  h.update(running("mate", "a", "1").label("app", "web").terminating());
  evictionDone(0);
  h.settle();
  EXPECT_EQ(h.boundTo("high"), "a");
}

// kube-scheduler considers a host port free once one of the pods that use it is removed. It would
// evict that pod, although the second pod still blocks the port.
TEST_F(PreemptionTest, AHostPortThatTwoPodsUseIsFreedOnlyByEvictingBoth) {
  h.add(node("n"));
  h.add(running("low", "n", "1").hostPort(80));
  h.add(running("equal", "n", "1", 100).hostPort(80));
  h.add(wanting("high", "1", 100).hostPort(80));
  h.settle();
  EXPECT_THAT(h.evictor.nominations, IsEmpty());
  h.add(wanting("higher", "1", 200).hostPort(80));
  h.settle();
  nominationDone();
  expectVictims({"equal", "low"});
}

TEST_F(PreemptionTest, ATerminatingPodIsNotEvictedForSpreadingAsItDoesNotCount) {
  h.add(host("a"));
  h.add(host("b").unschedulable());
  h.add(running("going", "a", "1", 50).label("app", "web").terminating());
  h.add(running("big", "a", "3"));
  h.add(wanting("high", "1", 100).label("app", "web").spread(1, kHost, "app=web"));
  h.settle();
  nominationDone();
  expectVictims({"big"});
}

}  // namespace
}  // namespace stowage::testing
