// Tests that a profile's settings take effect, including its scores and ignored resources, and that
// several profiles can share a cluster.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "scheduling/framework/registry.h"
#include "scheduling/plugins/node_affinity/node_affinity_args.h"
#include "scheduling/plugins/node_resources_fit/node_resources_fit_args.h"
#include "testing/scheduling/scheduler_harness.h"

namespace stowage::testing {
namespace {

using kubeapi::SelectorOperator;
using kubeapi::TaintEffect;
using scheduling::NodeResourcesFitArgs;

NodeBuilder roomy(std::string_view name) { return makeNode(name).cpu("4").memory("8Gi"); }

HarnessOptions withScores(std::vector<config::PluginUse> scores) {
  HarnessOptions options;
  options.profile.at(scheduling::ExtensionPoint::kScore) = std::move(scores);
  return options;
}

TEST(Profiles, SelectTheFirstNodeIfNoScorePluginIsEnabled) {
  SchedulerHarness h(withScores({}));
  h.add(roomy("b"));
  h.add(roomy("a"));
  h.add(makePod("p"));
  h.settle();
  EXPECT_EQ(h.boundTo("p"), "b") << "nodes are in the order in which they came";
}

TEST(Profiles, PreferNodesByAffinityWeight) {
  SchedulerHarness h(withScores({{"NodeAffinity", 1}}));
  h.add(roomy("a").label("tier", "one"));
  h.add(roomy("b").label("tier", "two"));
  h.add(makePod("p")
            .preferNode(10, "tier", SelectorOperator::kIn, {"one"})
            .preferNode(20, "tier", SelectorOperator::kIn, {"two"}));
  h.settle();
  EXPECT_EQ(h.boundTo("p"), "b");
}

kubeapi::NodeSelector poolIs(const char* pool) {
  kubeapi::NodeSelector selector;
  selector.terms.resize(1);
  selector.terms[0].match_expressions = {{"pool", SelectorOperator::kIn, {pool}}};
  return selector;
}

TEST(Profiles, AddAnAffinityToAllOfTheirPods) {
  HarnessOptions options;
  options.profile.args.edit<scheduling::NodeAffinityArgs>().required = poolIs("batch");
  SchedulerHarness h(options);
  h.add(roomy("web").label("pool", "web"));
  h.add(roomy("batch").label("pool", "batch").label("disk", "hdd"));
  h.add(makePod("p"));
  h.add(makePod("q").nodeSelector("disk", "ssd"));
  h.settle();
  EXPECT_EQ(h.boundTo("p"), "batch");
  EXPECT_EQ(h.lastCondition(),
            "0/2 nodes are available: 1 node(s) didn't match Pod's node affinity/selector, "
            "1 node(s) didn't match scheduler-enforced node affinity.");
}

TEST(Profiles, RetryPodsWhenANodeStartsToMatchTheAddedAffinity) {
  HarnessOptions options;
  options.profile.args.edit<scheduling::NodeAffinityArgs>().required = poolIs("batch");
  SchedulerHarness h(options);
  h.add(roomy("n").label("pool", "web"));
  h.add(makePod("p"));
  h.settle();
  ASSERT_EQ(h.boundTo("p"), "");
  h.advance(std::chrono::seconds(11));
  h.scheduler->handle(scheduling::NodeChange{nullptr, roomy("n").label("pool", "batch")});
  h.settle();
  h.advance(kYieldPeriod);
  EXPECT_EQ(h.boundTo("p"), "n") << "its own affinity matched before, the profile's did not";
}

TEST(Profiles, CombineTheirAddedPreferredAffinityWithThePodsOwn) {
  HarnessOptions options = withScores({{"NodeAffinity", 1}});
  kubeapi::PreferredNodeTerm preferred;
  preferred.weight = 15;
  preferred.term = poolIs("batch").terms[0];
  options.profile.args.edit<scheduling::NodeAffinityArgs>().preferred = {preferred};
  SchedulerHarness h(options);
  h.add(roomy("web").label("pool", "web"));
  h.add(roomy("batch").label("pool", "batch"));
  h.add(makePod("p"));
  h.add(makePod("weaker").preferNode(10, "pool", SelectorOperator::kIn, {"web"}));
  h.add(makePod("stronger").preferNode(20, "pool", SelectorOperator::kIn, {"web"}));
  h.settle();
  EXPECT_EQ(h.boundTo("p"), "batch");
  EXPECT_EQ(h.boundTo("weaker"), "batch");
  EXPECT_EQ(h.boundTo("stronger"), "web");
}

TEST(Profiles, PreferNodesWithFewerSoftTaints) {
  SchedulerHarness h(withScores({{"TaintToleration", 1}}));
  h.add(roomy("a").taint("x", "1", TaintEffect::kPreferNoSchedule));
  h.add(roomy("b"));
  h.add(makePod("p"));
  h.add(makePod("q").tolerateKey("x"));
  h.settle();
  EXPECT_EQ(h.boundTo("p"), "b");
  EXPECT_EQ(h.boundTo("q"), "a") << "tolerated: no difference, the first node";
}

TEST(Profiles, MostAllocatedFillsAndLeastAllocatedSpreads) {
  using Strategy = NodeResourcesFitArgs::Strategy;
  for (const auto& [strategy, node] : {std::pair(Strategy::kMostAllocated, "busy"),
                                       std::pair(Strategy::kLeastAllocated, "idle")}) {
    HarnessOptions options = withScores({{"NodeResourcesFit", 1}});
    options.profile.args.edit<NodeResourcesFitArgs>().strategy = strategy;
    SchedulerHarness h(options);
    h.add(roomy("idle"));
    h.add(roomy("busy"));
    h.add(makePod("x").cpu("2").memory("4Gi").node("busy"));
    h.add(makePod("p").cpu("1").memory("1Gi"));
    h.settle();
    EXPECT_EQ(h.boundTo("p"), node);
  }
}

TEST(Profiles, PackingFillsANodeBeforeItUsesAnother) {
  SchedulerHarness h;
  for (int i = 0; i < 5; ++i) h.add(roomy("n" + std::to_string(i)));
  // The node in use is not the first one, which would win even without scores. Seven more pods fit.
  h.add(makePod("running").cpu("500m").memory("1Gi").node("n3"));
  for (int i = 0; i < 8; ++i) h.add(makePod("p" + std::to_string(i)).cpu("500m").memory("1Gi"));
  h.settle();
  ASSERT_EQ(h.binder.requests.size(), 8U);
  for (std::size_t i = 0; i < 7; ++i) EXPECT_EQ(h.binder.requests[i].node.str(), "n3") << i;
  EXPECT_NE(h.binder.requests[7].node.str(), "n3");
}

TEST(Profiles, IgnoreResourcesByNameAndByGroup) {
  HarnessOptions options;
  auto& args = options.profile.args.edit<NodeResourcesFitArgs>();
  args.ignored_resources = {"example.com/a"};
  args.ignored_resource_groups = {"ignored.example"};
  SchedulerHarness h(options);
  h.add(roomy("n"));
  h.add(makePod("p").request("example.com/a", "1").request("ignored.example/b", "1"));
  h.settle();
  EXPECT_EQ(h.boundTo("p"), "n");
  h.add(makePod("q").request("example.com/other", "1"));
  h.settle();
  EXPECT_EQ(h.lastCondition(), "0/1 nodes are available: 1 Insufficient example.com/other.");
}

TEST(Profiles, LeaveOutFiltersThatAreNotListed) {
  HarnessOptions options;
  options.profile.at(scheduling::ExtensionPoint::kFilter) = {{"NodeResourcesFit", 0}};
  SchedulerHarness h(options);
  h.add(roomy("n").taint("k", "v"));
  h.add(makePod("p"));
  h.settle();
  EXPECT_EQ(h.boundTo("p"), "n");
}

TEST(Profiles, EachProfileSchedulesItsOwnPodsOnASharedCluster) {
  base::ManualClock clock;
  RecordingMetricSink metrics;
  FakeBinder binder;
  RecordingEventSink events;
  scheduling::SchedulerOptions options;
  options.profiles = {scheduling::defaultProfile("one"), scheduling::defaultProfile("two")};
  options.verify_caches = true;
  scheduling::Scheduler scheduler(options, {&binder, nullptr, &events, nullptr}, clock, metrics);
  scheduler.handle(scheduling::NodeChange{nullptr, roomy("n").cpu("2")});
  scheduler.handle(scheduling::PodChange{nullptr, makePod("a").scheduler("one").cpu("1")});
  scheduler.handle(scheduling::PodChange{nullptr, makePod("b").scheduler("two").cpu("1")});
  scheduler.handle(scheduling::PodChange{nullptr, makePod("c").scheduler("two").cpu("1")});
  scheduler.handle(scheduling::PodChange{nullptr, makePod("d").scheduler("three").cpu("1")});
  while (scheduler.scheduleOne()) {
  }
  clock.advance(kYieldPeriod);
  scheduler.runTimers();
  EXPECT_EQ(binder.requests.size(), 2U);
  ASSERT_EQ(events.events.size(), 1U);
  EXPECT_EQ(events.events[0].reporting_controller, "two");
  EXPECT_EQ(metrics.value("scheduler_schedule_attempts_total", "result=unschedulable,profile=two"),
            1);
}

TEST(Registry, ContainsEveryPluginOfTheDefaultProfile) {
  using scheduling::ExtensionPoint;
  const scheduling::Profile profile = scheduling::defaultProfile("x");
  for (const ExtensionPoint point : {ExtensionPoint::kFilter, ExtensionPoint::kScore}) {
    ASSERT_FALSE(profile.at(point).empty());
    for (const config::PluginUse& use : profile.at(point)) {
      const auto id = scheduling::findPlugin(use.name);
      ASSERT_TRUE(id.has_value()) << use.name;
      EXPECT_TRUE(scheduling::knownPlugins()[*id].points.contains(point)) << use.name;
    }
  }
  EXPECT_FALSE(scheduling::findPlugin("NoSuchPlugin").has_value());
}

}  // namespace
}  // namespace stowage::testing
