// Tests a configuration reload between two decisions: which settings take effect, and which state
// is kept.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>

#include "base/rng.h"
#include "scheduling/plugins/pod_topology_spread/pod_topology_spread_args.h"
#include "testing/scheduling/scheduler_harness.h"

namespace stowage::testing {
namespace {

using namespace std::chrono_literals;
using base::Symbol;
using scheduling::BindOutcome;
using scheduling::Profile;
using scheduling::SchedulerOptions;
using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::SizeIs;

Profile profile(std::string name = "stowage-scheduler") {
  return scheduling::defaultProfile(std::move(name));
}
Profile without(std::string_view plugin) {
  Profile out = profile();
  disable(out, plugin);
  return out;
}
Profile scoredBy(const std::string& score) {
  Profile out = profile();
  out.at(scheduling::ExtensionPoint::kScore) = {{score, 1}};
  return out;
}
SchedulerOptions with(std::vector<Profile> profiles) {
  SchedulerOptions options;
  options.profiles = std::move(profiles);
  return options;
}

TEST(Reconfigure, PendingPodsAreRetriedWithTheNewRulesAndKeepTheirAttempts) {
  SchedulerHarness h;
  h.add(makeNode("n1").cpu("1").memory("8Gi"));
  h.add(makePod("a").cpu("2"));
  h.settle();
  EXPECT_EQ(h.metrics.value("scheduler_unschedulable_pods",
                            "plugin=NodeResourcesFit,profile=stowage-scheduler"),
            1);
  h.scheduler->reconfigure(with({without("NodeResourcesFit")}));
  EXPECT_EQ(h.settle(), 1) << "an idle scheduler does not wait for the backoff";
  EXPECT_EQ(h.boundTo("a"), "n1");
  EXPECT_EQ(h.metrics.value("scheduler_unschedulable_pods",
                            "plugin=NodeResourcesFit,profile=stowage-scheduler"),
            0);
  EXPECT_EQ(h.metrics.value("scheduler_queue_incoming_pods_total",
                            "queue=backoff,event=ConfigurationReload"),
            1);
  h.confirmAll();
  EXPECT_EQ(h.metrics.value("scheduler_pod_scheduling_sli_duration_seconds", "attempts=2"), 1);
}

// The two containers of pod "r" are being resized in opposite directions. Kubernetes 1.36 takes the
// larger of each container's old and new request, and sums them (4 cores). Kubernetes 1.37 sums the
// old and the new requests separately, and takes the larger sum (3 cores).
TEST(Reconfigure, AKubernetesUpgradeRecountsPlacedPodsAndRetriesPendingOnes) {
  SchedulerHarness h;  // emulates 1.36
  h.add(makeNode("n").cpu("4").memory("8Gi"));
  PodBuilder resized = makePod("r").cpu("2").container("b").cpu("1").node("n");
  for (const auto& [name, cpu] : {std::pair("main", "1"), std::pair("b", "2")}) {
    kubeapi::ContainerStatus status;
    status.name = name;
    status.has_resources = true;
    status.resource_requests = resources({{"cpu", cpu}});
    status.allocated_resources = status.resource_requests;
    resized.edit().status.container_statuses.push_back(status);
  }
  h.add(resized);
  h.add(makePod("p").cpu("1"));
  h.settle();
  EXPECT_EQ(h.boundTo("p"), "");
  SchedulerOptions options = with({profile()});
  options.features = kubeapi::schedulerFeatures(37);
  h.scheduler->reconfigure(options);
  h.settle();
  EXPECT_EQ(h.boundTo("p"), "n");
  h.confirmAll();
  // After a downgrade the node counts as overcommitted. That blocks new pods, but evicts none.
  h.scheduler->reconfigure(with({profile()}));
  h.add(makePod("q").cpu("1m"));
  h.settle();
  EXPECT_EQ(h.boundTo("q"), "");
}

// A Service selects only web-0, so the new default constraints apply to web-0 but not to web-1.
TEST(Reconfigure, ReplicasThatOnlyTheNewProfileDistinguishesAreAllRetried) {
  constexpr const char* kHost = "kubernetes.io/hostname";
  constexpr const char* kPodName = "statefulset.kubernetes.io/pod-name";
  SchedulerHarness h;
  h.add(makeNode("a").cpu("1").label(kHost, "a"));
  h.add(makeNode("b").cpu("1").label(kHost, "b").taint("reserved", "yes"));
  kubeapi::Service service;
  service.meta.ns = "default";
  service.meta.name = "web-0";
  service.selector.emplace().set(Symbol(kPodName), Symbol("web-0"));
  h.scheduler->handle(scheduling::ObjectChange<kubeapi::Service>{
      nullptr, std::make_shared<const kubeapi::Service>(service)});
  h.add(makePod("like-web-0").label(kPodName, "web-0").node("a"));
  for (const char* name : {"web-0", "web-1"}) h.add(makePod(name).label(kPodName, name).cpu("2"));
  h.settle();

  Profile spreading = without("NodeResourcesFit");
  kubeapi::TopologySpreadConstraint constraint;
  constraint.max_skew = 1;
  constraint.topology_key = kHost;
  constraint.do_not_schedule = true;
  spreading.args.edit<scheduling::PodTopologySpreadArgs>() = {false, {constraint}};
  h.scheduler->reconfigure(with({spreading}));
  h.settle();
  EXPECT_EQ(h.boundTo("web-0"), "");
  EXPECT_EQ(h.boundTo("web-1"), "a");
}

TEST(Reconfigure, NewScoresApplyToLaterPods) {
  SchedulerHarness h;
  h.add(makeNode("n1").cpu("8").memory("8Gi"));
  h.add(makeNode("n2").cpu("8").memory("8Gi"));
  h.add(makePod("a").cpu("1").memory("1Gi"));
  h.settle();
  const std::string first = h.boundTo("a");
  h.add(makePod("b").cpu("1").memory("1Gi"));
  h.settle();
  EXPECT_EQ(h.boundTo("b"), first) << "packed";
  // The default strategy of NodeResourcesFit is LeastAllocated.
  h.scheduler->reconfigure(with({scoredBy("NodeResourcesFit")}));
  h.add(makePod("c").cpu("1").memory("1Gi"));
  h.settle();
  EXPECT_NE(h.boundTo("c"), first) << "spread";
}

TEST(Reconfigure, NewlyEnabledImageLocalitySeesTheImagesOfExistingNodes) {
  SchedulerHarness h;
  h.add(makeNode("n1").cpu("8").memory("8Gi"));
  h.add(makeNode("n2").cpu("8").memory("8Gi").image("big:1", 900'000'000));
  h.add(makeNode("n3").cpu("8").memory("8Gi"));
  h.settle();
  h.scheduler->reconfigure(with({scoredBy("ImageLocality")}));
  h.add(makePod("a").image("big:1"));
  h.settle();
  EXPECT_EQ(h.boundTo("a"), "n2");
}

TEST(Reconfigure, PodsOfARemovedProfileAreIgnoredUntilItIsRestored) {
  SchedulerHarness h;
  h.add(makeNode("n1").cpu("2").memory("8Gi"));
  h.add(makePod("bound").cpu("1"));
  h.settle();  // the pod's bind is now in flight
  h.add(makePod("big").cpu("4"));
  h.settle();
  h.scheduler->reconfigure(with({profile("other")}));
  EXPECT_EQ(h.scheduler->queueCounts().unschedulable, 0U);
  EXPECT_EQ(h.metrics.value("scheduler_unschedulable_pods",
                            "plugin=NodeResourcesFit,profile=stowage-scheduler"),
            0);
  h.add(makePod("late").cpu("1"));
  EXPECT_EQ(h.settle(), 0);
  h.answerBind(0, BindOutcome::kRejected, "no");
  h.advance(20s);
  h.settle();
  EXPECT_THAT(h.binder.requests, SizeIs(1)) << "not tried again";
  EXPECT_EQ(h.scheduler->podCount(), 0U) << "its room is free";

  h.scheduler->reconfigure(with({profile("other"), without("NodeResourcesFit")}));
  h.settle();
  for (const char* name : {"bound", "big", "late"}) EXPECT_EQ(h.boundTo(name), "n1") << name;
}

TEST(Reconfigure, ABindInFlightIsConfirmedAfterItsProfileIsRemoved) {
  SchedulerHarness h;
  h.add(makeNode("n1").cpu("2").memory("8Gi"));
  h.add(makePod("a").cpu("1"));
  h.settle();
  h.scheduler->reconfigure(with({profile("other")}));
  h.confirmAll();
  EXPECT_THAT(h.notes("Scheduled"), ElementsAre("Successfully assigned default/a to n1"));
  EXPECT_EQ(h.scheduler->podCount(), 1U);
}

TEST(Reconfigure, PendingPodsAreScheduledOnceTheirProfileIsAdded) {
  SchedulerHarness h;
  h.add(makeNode("n1").cpu("8").memory("8Gi"));
  h.add(makePod("a").scheduler("new"));
  h.add(makePod("gone").scheduler("new"));
  h.add(makePod("placed").scheduler("new"));
  h.add(makePod("deleting").scheduler("new"));
  h.add(makePod("else").scheduler("foreign"));
  h.remove(h.seen("gone"));
  h.update(boundCopy(h.seen("placed"), "n1"));
  h.update(makePod("deleting").scheduler("new").terminating());
  EXPECT_EQ(h.settle(), 0);
  h.scheduler->reconfigure(with({profile(), profile("new")}));
  h.settle();
  ASSERT_THAT(h.binder.requests, SizeIs(1));
  EXPECT_EQ(h.boundTo("a"), "n1");
  EXPECT_EQ(h.events.events.size(), 0U);
  h.confirmAll();
  EXPECT_EQ(h.events.events.at(0).reporting_controller, "new");
}

TEST(Reconfigure, NewBackoffSettingsTakeEffect) {
  SchedulerHarness h;
  h.add(makeNode("n1").cpu("1").memory("8Gi"));
  SchedulerOptions options = with({profile()});
  options.pod_initial_backoff = 100s;
  options.pod_max_backoff = 100s;
  h.scheduler->reconfigure(options);
  h.binder.fault = [](const auto&) { return true; };
  h.add(makePod("a").cpu("1"));
  h.settle();
  h.binder.fault = {};
  h.advance(99s);
  EXPECT_EQ(h.settle(), 0);
  h.advance(1s);
  EXPECT_EQ(h.settle(), 1);
  EXPECT_EQ(h.boundTo("a"), "n1");
}

TEST(Reconfigure, AResponseFromARemovedExtenderIsIgnored) {
  HarnessOptions harness_options;
  scheduling::ExtenderSpec old;
  old.name = "http://old";
  old.filters = true;
  harness_options.extenders = {old};
  SchedulerHarness h(harness_options);
  h.add(makeNode("n1").cpu("8").memory("8Gi"));
  h.add(makePod("asked").cpu("1"));
  h.add(makePod("parked").cpu("1"));
  h.settle();
  ASSERT_THAT(h.extenders.questions, SizeIs(1));
  const scheduling::ExtenderQuestion question = h.extenders.questions[0];
  SchedulerOptions options = with({profile()});
  options.extenders = {};
  h.scheduler->reconfigure(options);
  EXPECT_EQ(h.settle(), 0) << "the port is busy until it has answered";
  scheduling::ExtenderAnswer answer;
  answer.pod = question.pod;
  answer.number = question.number;
  answer.rejected.push_back({Symbol("n1"), "no", true});
  h.scheduler->handle(answer);
  h.settle();
  EXPECT_EQ(h.boundTo("asked"), "n1");
  EXPECT_EQ(h.boundTo("parked"), "n1");
  EXPECT_THAT(h.notes("FailedScheduling"), IsEmpty());
}

TEST(Reconfigure, AnUnsentBindDoesNotGoToARemovedExtender) {
  HarnessOptions harness_options;
  scheduling::ExtenderSpec binds;
  binds.name = "http://binder";
  binds.binds = true;
  harness_options.extenders = {binds};
  SchedulerHarness h(harness_options);
  h.add(makeNode("n1").cpu("8").memory("8Gi"));
  h.binder.full = true;
  h.add(makePod("a").cpu("1"));
  h.settle();
  h.scheduler->reconfigure(with({profile()}));
  h.binder.full = false;
  h.advance(1s);
  h.settle();
  ASSERT_THAT(h.binder.requests, SizeIs(1));
  EXPECT_FALSE(h.binder.requests[0].extender.has_value());
}

// Reloads a hundred times during a stream of pods, and checks that each pod is bound exactly once.
// The harness also verifies the caches at every decision.
TEST(Reconfigure, AHundredReloadsUnderLoadLoseNoPod) {
  HarnessOptions harness_options;
  harness_options.preemption = true;
  SchedulerHarness h(harness_options);
  base::Rng rng(7);
  for (int i = 0; i < 12; ++i)
    h.add(makeNode("n" + std::to_string(i)).cpu("64").memory("256Gi").image("img:1", 900'000'000));
  const std::vector<SchedulerOptions> choices = {
      with({profile(), profile("second")}),
      with({scoredBy("ImageLocality"), profile("second")}),
      with({scoredBy("NodeResourcesFit")}),
      with({without("TaintToleration"), profile("third")}),
      with({profile("second")}),
      with({profile("third"), profile()})};
  const char* const names[] = {"stowage-scheduler", "second", "third"};
  int pods = 0;
  for (int flip = 0; flip < 100; ++flip) {
    for (std::uint64_t i = rng.below(6); i-- > 0; ++pods) {
      PodBuilder pod = makePod("p" + std::to_string(pods));
      pod.scheduler(names[rng.below(3)]).cpu("500m").memory("1Gi").image("img:1");
      pod.label("app", std::to_string(rng.below(4)));
      if (rng.below(4) == 0) pod.antiAffinity("app=9", "kubernetes.io/hostname");
      h.add(pod);
    }
    for (std::uint64_t i = rng.below(8); i-- > 0;) h.scheduler->scheduleOne();
    if (rng.below(3) == 0) h.confirmAll();
    h.scheduler->reconfigure(choices[rng.below(choices.size())]);
    h.advance(std::chrono::milliseconds(rng.below(3000)));
  }
  h.scheduler->reconfigure(with({profile(), profile("second"), profile("third")}));
  for (int i = 0; i < 20; ++i) {
    h.settle();
    h.confirmAll();
    h.advance(20s);
  }
  std::map<std::string, int> bound;
  for (const auto& request : h.binder.requests) ++bound[request.pod.name.str()];
  ASSERT_GT(pods, 200);
  EXPECT_EQ(bound.size(), static_cast<std::size_t>(pods));
  for (const auto& [name, times] : bound) EXPECT_EQ(times, 1) << name;
  const scheduling::QueueCounts left = h.scheduler->queueCounts();
  EXPECT_EQ(left.active + left.backoff + left.unschedulable + left.gated, 0U);
}

SchedulerOptions releaseWithProfile(const std::string& name) {
  SchedulerOptions options = with({profile(name)});
  options.release = "home/ours";
  return options;
}
PodBuilder routedPod(const std::string& name, const std::string& scheduler,
                     const std::string& mark) {
  return makePod(name).cpu("1").scheduler(scheduler).annotation("stowage.dev/routed-to", mark);
}

// The annotation stowage.dev/routed-to records which release routed a pod, and to which scheduler
// name.
TEST(Reconfigure, AnUnknownSchedulerNameIsServedOnlyIfThisReleaseRoutedThePod) {
  SchedulerHarness h;
  h.scheduler->reconfigure(releaseWithProfile("former"));
  h.add(routedPod("waiting", "former", "home/ours/former"));
  h.add(makePod("opted-in").scheduler("former"));
  h.settle();
  h.scheduler->reconfigure(releaseWithProfile("current"));
  h.add(routedPod("rolled-back", "later", "home/ours/later"));
  h.add(routedPod("of-another-release", "former", "home/theirs/former"));
  h.add(routedPod("taken-by-a-webhook", "volcano", "home/ours/former"));
  h.add(routedPod("restored", "default-scheduler", "home/ours/default-scheduler"));
  h.add(makeNode("n").cpu("8").memory("8Gi"));
  h.settle();
  for (const char* name : {"waiting", "rolled-back"}) EXPECT_EQ(h.boundTo(name), "n") << name;
  for (const char* name : {"opted-in", "of-another-release", "taken-by-a-webhook", "restored"})
    EXPECT_EQ(h.boundTo(name), "") << name;
}

}  // namespace
}  // namespace stowage::testing
