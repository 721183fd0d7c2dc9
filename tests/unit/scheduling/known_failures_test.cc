// The scheduler skips the attempt for a pod if an equivalent pod has just failed. The skipped pod
// must get the same condition, event and position in the queue as after a real attempt, and all
// placements must stay the same.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>

#include "base/rng.h"
#include "testing/scheduling/random_objects.h"
#include "testing/scheduling/scheduler_harness.h"

namespace stowage::testing {
namespace {

using namespace std::chrono_literals;
using ::testing::HasSubstr;
using ::testing::SizeIs;

constexpr const char* kHost = "kubernetes.io/hostname";

NodeBuilder host(const std::string& name) {
  return makeNode(name).cpu("4").memory("8Gi").label(kHost, name);
}

// Returns the number of attempts that evaluated nodes and found none that fits.
double tried(const SchedulerHarness& h) {
  return h.metrics.value("scheduler_schedule_attempts_total",
                         "result=unschedulable,profile=stowage-scheduler");
}

// Returns a replica of a Deployment whose anti-affinity allows one replica per node.
PodBuilder replica(int number) {
  auto pod = makePod("replica-" + std::to_string(number)).ns("busy").label("app", "one");
  pod.edit().meta.generation = 1;
  return pod.cpu("100m").owner("ReplicaSet", "one").antiAffinity("app=one", kHost);
}

class KnownFailuresTest : public ::testing::Test {
 protected:
  double attempts() const { return tried(h_); }
  std::map<std::string, std::string> conditions() const {
    std::map<std::string, std::string> last;
    for (const auto& patch : h_.status.patches) last[patch.pod.name.str()] = patch.message;
    return last;
  }
  SchedulerHarness h_;
};

TEST_F(KnownFailuresTest, OnlyOneOfTenUnschedulableReplicasIsTriedButAllGetAMessage) {
  h_.add(host("n"));
  h_.add(replica(0));
  h_.settle();
  for (int i = 1; i <= 10; ++i) h_.add(replica(i));
  h_.settle();
  EXPECT_EQ(attempts(), 1);
  EXPECT_THAT(h_.notes("FailedScheduling"), SizeIs(10));
  const auto told = conditions();
  ASSERT_THAT(told, SizeIs(10));
  for (const auto& [pod, message] : told) {
    EXPECT_THAT(message, HasSubstr("1 node(s) didn't match pod anti-affinity rules")) << pod;
  }
  EXPECT_EQ(h_.scheduler->queueCounts().unschedulable, 10U);
}

TEST_F(KnownFailuresTest, TheOldestPendingReplicaTakesTheNodeOfADeletedOne) {
  h_.add(host("n"));
  h_.add(replica(0));
  h_.settle();
  h_.confirmAll();
  for (int i = 1; i <= 5; ++i) h_.add(replica(i));
  h_.settle();
  h_.advance(30s);
  const double before = attempts();
  h_.remove(replica(0));
  h_.add(makePod("plain").ns("other").cpu("1"));
  h_.settle();
  EXPECT_EQ(h_.boundTo("replica-1"), "n");
  EXPECT_EQ(h_.boundTo("plain"), "n");
  EXPECT_EQ(attempts(), before + 1) << "replica-2; the others wait with it";
}

TEST_F(KnownFailuresTest, AnUnchangedMessageIsRepeatedAsAnEventOnlyAfterHalfAnHour) {
  h_.add(host("n"));
  h_.add(replica(0));
  h_.settle();
  h_.confirmAll();
  for (int i = 1; i <= 3; ++i) h_.add(replica(i));
  h_.settle();
  for (int i = 1; i <= 3; ++i) {
    const std::string name = "replica-" + std::to_string(i);
    auto pod = replica(i).condition("PodScheduled", "False", "Unschedulable", conditions()[name]);
    pod.edit().status.conditions.back().observed_generation = 1;
    h_.update(pod);
  }
  h_.events.events.clear();
  h_.status.patches.clear();
  h_.advance(20min);
  h_.settle();
  EXPECT_THAT(h_.notes("FailedScheduling"), SizeIs(1)) << "of the one that was tried";
  h_.advance(15min);
  h_.settle();
  EXPECT_THAT(h_.notes("FailedScheduling"), SizeIs(4)) << "the API server keeps events for an hour";
}

TEST_F(KnownFailuresTest, ASkippedLargerPodGetsItsOwnAttemptOnceTheQueueIsIdle) {
  h_.add(host("n"));
  const auto big = [](const std::string& name, const char* cpu, const char* memory) {
    auto pod = makePod(name).cpu(cpu).memory(memory);
    pod.edit().meta.generation = 1;
    return pod;
  };
  h_.add(big("first", "5", "1Gi"));
  h_.add(big("larger", "6", "9Gi"));
  h_.add(makePod("small").cpu("1"));
  ASSERT_TRUE(h_.scheduler->scheduleOne());
  ASSERT_TRUE(h_.scheduler->scheduleOne());
  EXPECT_EQ(attempts(), 1);
  ASSERT_TRUE(h_.scheduler->scheduleOne());
  EXPECT_EQ(h_.boundTo("small"), "n") << "before the larger one is tried";
  h_.settle();
  EXPECT_EQ(attempts(), 2);
  EXPECT_THAT(conditions()["first"], Not(HasSubstr("Insufficient memory")));
  EXPECT_THAT(conditions()["larger"], HasSubstr("Insufficient memory"));
}

TEST_F(KnownFailuresTest, ConditionsAreWrittenEvenIfTheQueueIsNeverIdle) {
  h_.add(host("n"));
  h_.add(replica(0));
  h_.settle();
  for (int i = 1; i <= 3; ++i) h_.add(replica(i));
  for (int i = 0; i < 100; ++i) h_.add(makePod("plain-" + std::to_string(i)).ns("other").cpu("1m"));
  for (int i = 0; i < 80; ++i) ASSERT_TRUE(h_.scheduler->scheduleOne());
  EXPECT_THAT(h_.status.patches, SizeIs(3));
  EXPECT_GT(h_.scheduler->queueCounts().active, 0U) << "pods are still due";
}

TEST_F(KnownFailuresTest, ANewPodIsBoundBeforeSkippedPodsGetTheirConditions) {
  h_.add(host("n"));
  h_.add(replica(0));
  h_.settle();
  for (int i = 1; i <= 500; ++i) h_.add(replica(i));
  h_.scheduler->scheduleOne();
  h_.add(makePod("late").ns("other").cpu("1m"));
  while (h_.boundTo("late").empty()) ASSERT_TRUE(h_.scheduler->scheduleOne());
  EXPECT_THAT(h_.status.patches, SizeIs(1));
}

TEST_F(KnownFailuresTest, ConditionsAreDeferredWhileStatusWritesAreBacklogged) {
  h_.add(host("n"));
  h_.add(replica(0));
  h_.settle();
  h_.status.behind = true;
  for (int i = 1; i <= 3; ++i) h_.add(replica(i));
  h_.settle();
  EXPECT_THAT(h_.status.patches, SizeIs(1)) << "of the one that was tried";
  EXPECT_GT(h_.scheduler->nextTimer(), h_.clock.now());
  EXPECT_LT(h_.scheduler->nextTimer(), h_.clock.now() + 1s);
  h_.status.behind = false;
  h_.settle();
  EXPECT_THAT(h_.status.patches, SizeIs(3));
}

TEST_F(KnownFailuresTest, ReplicasWithDifferentIndexLabelsAreEquivalentUntilARuleUsesThem) {
  constexpr const char* kIndex = "batch.kubernetes.io/job-completion-index";
  const auto numbered = [&](int i) { return replica(i).label(kIndex, std::to_string(i)); };
  h_.add(host("n"));
  h_.add(replica(0));
  h_.settle();
  h_.confirmAll();
  for (int i = 1; i <= 5; ++i) h_.add(numbered(i));
  h_.settle();
  EXPECT_EQ(tried(h_), 1);
  h_.advance(30s);
  // This pod's anti-affinity matches only the replica with index 1.
  h_.add(makePod("keeper").ns("busy").antiAffinity(std::string(kIndex) + "=1", kHost).node("n"));
  h_.remove(replica(0));
  h_.settle();
  EXPECT_EQ(h_.boundTo("replica-1"), "");
  EXPECT_EQ(h_.boundTo("replica-2"), "n");
}

TEST_F(KnownFailuresTest, ANominatedPodsAntiAffinityAlsoDistinguishesReplicas) {
  constexpr const char* kIndex = "batch.kubernetes.io/job-completion-index";
  h_.add(host("n"));
  auto nominated = makePod("nominated").ns("busy").scheduler("other").nominated("n");
  h_.add(nominated.antiAffinity(std::string(kIndex) + "=1", kHost));
  for (const char* i : {"1", "2"}) h_.add(replica(*i - '0').label(kIndex, i));
  h_.settle();
  EXPECT_EQ(h_.boundTo("replica-1"), "");
  EXPECT_EQ(h_.boundTo("replica-2"), "n");
}

TEST(KnownFailuresAndPreemption, EachEquivalentPreemptorIsTriedUntilOneFindsNoVictims) {
  HarnessOptions options;
  options.preemption = true;
  SchedulerHarness h(options);
  for (const char* node : {"a", "b"}) {
    h.add(host(node));
    h.add(makePod("low-" + std::string(node)).cpu("4").node(node));
  }
  for (int i = 0; i < 5; ++i) {
    auto pod = makePod("high-" + std::to_string(i)).cpu("4").priority(10);
    pod.edit().meta.generation = 1;
    h.add(pod);
  }
  h.settle();
  EXPECT_THAT(h.evictor.nominations, SizeIs(2));
  EXPECT_EQ(tried(h), 3) << "two make room, one finds none, and two are like that one";
}

// ---- differences that make pods not equivalent ----

struct Case {
  const char* what;
  std::function<void(PodBuilder&)> change;
};
void PrintTo(const Case& c, std::ostream* out) { *out << c.what; }

class AnotherPod : public ::testing::TestWithParam<Case> {};

// The changed pod needs its own attempt, whether or not it fits. The scheduler must not reuse the
// failed result of replica 1 for it.
TEST_P(AnotherPod, IsTriedIfItDiffersFromThePodThatFailed) {
  SchedulerHarness h;
  h.add(host("n"));
  h.add(replica(0).hostPort(80));
  h.settle();
  h.add(replica(1).hostPort(80));
  auto other = replica(2).hostPort(80);
  GetParam().change(other);
  h.add(other);
  h.settle();
  EXPECT_EQ(tried(h), 2);
}

INSTANTIATE_TEST_SUITE_P(
    Changes, AnotherPod,
    ::testing::Values(
        Case{"priority", [](PodBuilder& pod) { pod.priority(-1); }},
        Case{"labels", [](PodBuilder& pod) { pod.label("tier", "x"); }},
        Case{"fewer cores", [](PodBuilder& pod) { pod.cpu("50m"); }},
        Case{"controller",
             [](PodBuilder& pod) {
               pod.edit().meta.owners.clear();
               pod.owner("ReplicaSet", "two");
             }},
        Case{"another term", [](PodBuilder& pod) { pod.antiAffinity("app=two", kHost); }},
        Case{"a constraint", [](PodBuilder& pod) { pod.spread(1, kHost, "app=one"); }},
        Case{"toleration", [](PodBuilder& pod) { pod.tolerate("a", "b"); }},
        Case{"host port", [](PodBuilder& pod) { pod.hostPort(81); }},
        Case{"node selector", [](PodBuilder& pod) { pod.nodeSelector(kHost, "n"); }},
        Case{"nominated node", [](PodBuilder& pod) { pod.nominated("n"); }}));

// ---- placements are the same with and without skipping ----

// Sends the same random changes to two schedulers. Only one of them skips the attempt for a pod
// after an equivalent pod has failed. Pods that are not replicas of each other get distinct labels.
// Without these labels, the failure of a smaller pod could postpone a pod's attempt, and the two
// schedulers would requeue that pod at different times. soak_test.cc covers that case.
class Twins {
 public:
  explicit Twins(std::uint64_t seed)
      : rng_(seed), settling_(options(true)), trying_(options(false)) {}

  void step() {
    switch (rng_.below(10)) {
      case 0:
        return addReplicas();
      case 1:
      case 2:
        return addSingle();
      case 3:
        return setNode();
      case 4:
      case 5:
        return removePlaced();
      case 6:
        return removeWaiting();
      case 7:
        return changePlaced();
      default:
        return rest();
    }
  }

  void rest() {
    const auto pause = std::chrono::milliseconds(rng_.below(4000));
    for (SchedulerHarness* h : {&settling_, &trying_}) {
      h->settle();
      h->confirmAll();
      h->advance(pause);
    }
    const auto& ours = settling_.binder.requests;
    const auto& theirs = trying_.binder.requests;
    ASSERT_EQ(ours.size(), theirs.size());
    for (; compared_ < ours.size(); ++compared_) {
      const std::string pod = ours[compared_].pod.name.str();
      ASSERT_EQ(pod, theirs[compared_].pod.name.str());
      ASSERT_EQ(ours[compared_].node, theirs[compared_].node) << pod;
      waiting_.erase(pod);
      placed_.push_back(pod);
    }
  }

  [[nodiscard]] std::size_t bound() const { return placed_.size(); }
  [[nodiscard]] std::size_t spared() const {
    return static_cast<std::size_t>(tried(trying_) - tried(settling_));
  }

 private:
  static HarnessOptions options(bool reject) {
    HarnessOptions options;
    options.reject_known_failures = reject;
    return options;
  }
  std::string nextName() { return "p" + std::to_string(next_++); }
  template <typename Do>
  void both(const Do& act) {
    act(settling_);
    act(trying_);
  }
  void addPod(PodBuilder builder) {
    builder.edit().meta.generation = 1;
    builder.edit().spec.volumes.clear();
    const kubeapi::PodPtr pod = builder;
    waiting_[pod->meta.name.str()] = pod;
    both([&](SchedulerHarness& h) { h.add(pod); });
  }
  void addSingle() {
    const std::string name = nextName();
    addPod(make_.pod(name).label("single", name));
  }
  void addReplicas() {
    PodBuilder like = make_.pod("like");
    like.label("replica-of", std::to_string(next_));
    for (std::uint64_t i = 3 + rng_.below(10); i > 0; --i) {
      PodBuilder one = like;
      const std::string name = nextName();
      one.edit().meta.name = name;
      one.uid("uid-" + name);
      addPod(one);
    }
  }
  void setNode() {
    const kubeapi::NodePtr node = make_.node(make_.nodeName());
    both([&](SchedulerHarness& h) { h.scheduler->handle(scheduling::NodeChange{nullptr, node}); });
  }
  void removePlaced() {
    if (placed_.empty()) return;
    const std::size_t at = rng_.below(placed_.size());
    const std::string name = placed_[at];
    placed_.erase(placed_.begin() + static_cast<long>(at));
    both([&](SchedulerHarness& h) { h.remove(h.seen(name)); });
  }
  void removeWaiting() {
    if (waiting_.empty()) return;
    auto at = waiting_.begin();
    std::advance(at, static_cast<long>(rng_.below(waiting_.size())));
    const kubeapi::PodPtr pod = at->second;
    waiting_.erase(at);
    both([&](SchedulerHarness& h) { h.remove(pod); });
  }
  void changePlaced() {
    if (placed_.empty()) return;
    const std::string name = placed_[rng_.below(placed_.size())];
    auto after = std::make_shared<kubeapi::Pod>(*settling_.seen(name));
    if (rng_.below(2) == 0) {
      after->meta.labels.set("app", make_.pick({"x", "y", "z"}));
    } else {
      after->meta.deletion_time = base::WallTime(1h);
    }
    both([&](SchedulerHarness& h) { h.update(after); });
  }

  base::Rng rng_;
  RandomObjects make_{rng_};
  SchedulerHarness settling_;
  SchedulerHarness trying_;
  std::map<std::string, kubeapi::PodPtr> waiting_;
  std::vector<std::string> placed_;
  std::size_t compared_ = 0;
  std::size_t next_ = 0;
};

TEST(KnownFailuresProperty, AllPlacementsAreTheSameAsWithAnAttemptForEachPod) {
  std::size_t spared = 0;
  for (std::uint64_t seed = 1; seed <= 40; ++seed) {
    Twins twins(seed);
    for (int i = 0; i < 300; ++i) {
      twins.step();
      if (::testing::Test::HasFailure()) FAIL() << "seed " << seed << ", step " << i;
    }
    EXPECT_GT(twins.bound(), 5U) << "seed " << seed;
    spared += twins.spared();
  }
  EXPECT_GT(spared, 1000U);
}

}  // namespace
}  // namespace stowage::testing
