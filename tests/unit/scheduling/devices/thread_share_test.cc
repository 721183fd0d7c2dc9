// Tests that pods and gangs with expensive claims are eventually scheduled without delaying other
// pods. The scheduler counts its work in steps, and throttles the pod's namespace for 50 ns per
// step. The tests measure the work through the metric for that throttled time.
#include "unit/scheduling/devices/device_fixture.h"

namespace stowage::testing::devices {
namespace {

using ::testing::StartsWith;

class ThreadShare : public Claims {
 protected:
  static constexpr double kLongestAttempt = 0.35;  // in seconds, which equals 7 million steps

  void addNodes(int count, int devices) {
    for (int i = 0; i < count; ++i) addNode(fmt::format("n{}", i), devices);
  }
  // Adds `racks` racks with `size` nodes each.
  void addRacks(int racks, int size, const std::string& prefix = "r") {
    for (int i = 0; i < racks * size; ++i) {
      const std::string name = fmt::format("{}-{}", prefix, i);
      publish(node(name)
                  .label("kubernetes.io/hostname", name)
                  .label("rack", fmt::format("{}{}", prefix, i / size))
                  .edit());
    }
  }
  // Adds a gang whose members need separate nodes in one rack.
  void addGang(int size) {
    for (int i = 0; i < size; ++i) {
      add(inGang(makePod(fmt::format("g-{}", i)), "g", size)
              .annotation("stowage.dev/topology-key", "rack")
              .label("app", "g")
              .antiAffinity("app=g", "kubernetes.io/hostname"));
    }
  }
  static std::string loopOver(int numbers) {
    return fmt::format("cel.bind(l, lists.range({}), l.all(a, l.all(b, l.all(c, a + b + c >= 0))))",
                       numbers);
  }
  double waited() {
    return h().metrics.value("stowage_scheduler_namespace_throttled_seconds_total",
                             "pod_namespace=default");
  }
  // Advances the clock, and checks every 400 ms that a new pod without claims is bound immediately.
  void runBesidePlainPods(base::Duration time) {
    for (double before = 0; time > 0s; time -= 400ms, before = waited()) {
      const std::string name = fmt::format("plain-{}", pods.log.size());
      settle();
      add(makePod(name));
      ASSERT_NE(nodeOf(name), "");
      ASSERT_LT(waited() - before, kLongestAttempt);
      pods.erase(name);
      advance(400ms);
    }
  }
};

TEST_F(ThreadShare, AnExpensiveSharedClaimIsEvaluatedOnlyOnce) {
  addNodes(20, 8);
  claims.put(newClaim("c", gpus(1, loopOver(40))));
  for (int i = 1; i <= 100; ++i)
    add(withClaim(makePod(fmt::format("p{}", i)).cpu(fmt::format("{}m", i)), "c"));
  runBesidePlainPods(8s);
  EXPECT_LT(waited(), 1);
  EXPECT_THAT(told("p100"), HasSubstr("timed out trying to allocate devices"));
}

TEST_F(ThreadShare, AGangWithExpensiveClaimsThrottlesOnlyItsOwnNamespace) {
  addNodes(12, 8);
  for (int i = 0; i < 50; ++i)
    add(inGang(makePod(fmt::format("p{}", i)), "g", 2), gpus(1, loopOver(40 + i)));
  runBesidePlainPods(3s);
  EXPECT_THAT(told("p0"), StartsWith("SchedulerError: namespace default has used up its share"));
  ResourceClaim claim = newClaim("other", gpus());
  claim.meta.ns = "other";
  claims.put(claim);
  add(withClaim(makePod("other").ns("other"), "other"));
  EXPECT_NE(nodeOf("other"), "");
}

// The claim needs 13 GPUs. On a node with 12 GPUs, the allocator reaches its step limit before it
// finds out that the claim does not fit.
TEST_F(ThreadShare, ASuitableNodeIsFoundAfterManyNodesRunOutOfSteps) {
  for (int i = 0; i <= 24; ++i) {
    addNode(fmt::format("n{}", i), 0);
    publish(exampleGpus(fmt::format("n{}", i), i < 24 ? 12 : 2000, true));
  }
  std::vector<kubeapi::DeviceSubRequest> shares(26, exampleShare(1));
  for (int i = 0; i < 13; ++i) shares[i] = exampleShare(51 + i);
  add(makePod("p"), deviceClaim(shares));
  run(4s);
  EXPECT_EQ(nodeOf("p"), "n24");
}

TEST_F(ThreadShare, AClaimThatNeedsSeveralAttemptsIsAllocatedWithoutPreemption) {
  addNodes(60, 4);
  addNode("z", 5);
  addNode("full", 5);
  add(makePod("victim").cpu("4").priority(-1).node("full"));
  add(makePod("p").cpu("1"), gpus(5, loopOver(14)));
  EXPECT_EQ(nodeOf("p"), "");
  runBesidePlainPods(4s);
  EXPECT_EQ(nodeOf("p"), "z");
  EXPECT_THAT(h().evictor.nominations, IsEmpty());
}

TEST_F(ThreadShare, AGangSearchesRacksOverSeveralAttemptsUntilOneFits) {
  addRacks(90, 4);
  addRacks(1, 8, "z");
  addGang(8);
  EXPECT_EQ(nodeOf("g-0"), "");
  runBesidePlainPods(3s);
  for (int i = 0; i < 8; ++i) EXPECT_THAT(nodeOf(fmt::format("g-{}", i)), StartsWith("z-"));
}

TEST_F(ThreadShare, AGangNoticesNewCapacityInARackThatItAlreadyTried) {
  addRacks(90, 4);
  addGang(5);
  settle();
  ASSERT_GT(waited(), 0);
  ASSERT_EQ(told("g-0"), "");
  publish(node("late").label("kubernetes.io/hostname", "late").label("rack", "r0").edit());
  run(10s);
  EXPECT_NE(nodeOf("g-0"), "");
}

TEST_F(ThreadShare, AGangStartsEvenIfOnePlacementTakesSeveralAttempts) {
  addNodes(20, 4);
  for (int i = 0; i < 20; ++i)
    add(inGang(makePod(fmt::format("p{}", i)), "g", 20),
        gpus(4, fmt::format("{} && {} >= 0", loopOver(12), i)));
  EXPECT_EQ(nodeOf("p0"), "");
  runBesidePlainPods(8s);
  for (int i = 0; i < 20; ++i) EXPECT_NE(nodeOf(fmt::format("p{}", i)), "") << i;
}

}  // namespace
}  // namespace stowage::testing::devices
