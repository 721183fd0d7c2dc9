// Tests how a profile's default constraints spread pods that have no spread constraints of their
// own. A pod is spread apart from its siblings: the pods that its Services and its controller
// select.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <set>

#include "scheduling/cache/peers/workload_selectors.h"
#include "scheduling/plugins/pod_topology_spread/pod_topology_spread_args.h"
#include "testing/scheduling/scheduler_harness.h"

namespace stowage::testing {
namespace {

using kubeapi::LabelSelector;
using scheduling::ObjectChange;
using scheduling::WorkloadSelectors;

constexpr std::string_view kZone = "topology.kubernetes.io/zone";
constexpr std::string_view kHost = "kubernetes.io/hostname";

using Pairs = std::vector<std::pair<std::string, std::string>>;

kubeapi::Labels labelsOf(const Pairs& pairs) {
  kubeapi::Labels labels;
  for (const auto& [key, value] : pairs) labels.set(base::Symbol(key), base::Symbol(value));
  return labels;
}

LabelSelector selecting(const Pairs& pairs) {
  LabelSelector selector;
  for (const auto& [key, value] : pairs) {
    selector.requirements.push_back(
        {base::Symbol(key), kubeapi::SelectorOperator::kIn, {base::Symbol(value)}});
  }
  return selector;
}

template <typename T>
ObjectChange<T> comes(T object, std::string_view name, std::string_view ns = "default") {
  object.meta.ns = base::Symbol(ns);
  object.meta.name = base::Symbol(name);
  return {nullptr, std::make_shared<const T>(std::move(object))};
}
template <typename T>
ObjectChange<T> goes(const ObjectChange<T>& came) {
  return {came.after, nullptr};
}
ObjectChange<kubeapi::Service> service(std::string_view name, const Pairs& selector) {
  kubeapi::Service object;
  object.selector = labelsOf(selector);
  return comes(std::move(object), name);
}
ObjectChange<kubeapi::ReplicaSet> replicaSet(std::string_view name, const Pairs& selector) {
  kubeapi::ReplicaSet object;
  object.selector = selecting(selector);
  return comes(std::move(object), name);
}

TEST(WorkloadSelectors, MergesTheSelectorsOfMatchingServicesOnly) {
  WorkloadSelectors workloads;
  EXPECT_TRUE(workloads.apply(service("a", {{"app", "web"}})));
  workloads.apply(service("b", {{"app", "web"}, {"tier", "front"}}));
  workloads.apply(service("c", {{"app", "db"}}));
  workloads.apply(service("all", {}));
  workloads.apply(comes(kubeapi::Service{}, "by-hand"));
  kubeapi::Service elsewhere;
  elsewhere.selector = labelsOf({{"rev", "1"}});
  workloads.apply(comes(elsewhere, "a", "other"));
  const kubeapi::PodPtr pod =
      makePod("p").label("app", "web").label("tier", "front").label("rev", "1");
  EXPECT_EQ(workloads.siblingsOf(*pod), selecting({{"app", "web"}, {"tier", "front"}}));
  const kubeapi::PodPtr lonely = makePod("q").label("rev", "1");
  EXPECT_TRUE(workloads.siblingsOf(*lonely).requirements.empty());
}

TEST(WorkloadSelectors, SiblingsAreUpdatedWhenAServiceChanges) {
  WorkloadSelectors workloads;
  const kubeapi::PodPtr pod = makePod("p").label("app", "web").label("tier", "front");
  const auto first = service("a", {{"app", "web"}});
  workloads.apply(first);
  EXPECT_EQ(workloads.siblingsOf(*pod), selecting({{"app", "web"}}));
  EXPECT_FALSE(workloads.apply(service("a", {{"app", "web"}}))) << "nothing else is selected";
  EXPECT_TRUE(workloads.apply(service("a", {{"tier", "front"}})));
  EXPECT_EQ(workloads.siblingsOf(*pod), selecting({{"tier", "front"}}));
  EXPECT_TRUE(workloads.apply(goes(first)));
  EXPECT_TRUE(workloads.siblingsOf(*pod).requirements.empty());
  EXPECT_FALSE(workloads.apply(goes(first)));
  EXPECT_EQ(workloads.size(), 0U);
}

TEST(WorkloadSelectors, AControllersSelectorIsAddedOnlyIfItOwnsThePod) {
  WorkloadSelectors workloads;
  workloads.apply(service("a", {{"app", "web"}}));
  workloads.apply(replicaSet("rs", {{"hash", "6b9f"}}));
  const kubeapi::PodPtr owned = makePod("p").label("app", "web").owner("ReplicaSet", "rs");
  EXPECT_EQ(workloads.siblingsOf(*owned), selecting({{"app", "web"}, {"hash", "6b9f"}}));
  const kubeapi::PodPtr other = makePod("q").label("app", "web").owner("ReplicaSet", "gone");
  EXPECT_EQ(workloads.siblingsOf(*other), selecting({{"app", "web"}}));
  const kubeapi::PodPtr job = makePod("r").label("app", "web").owner("Job", "rs");
  EXPECT_EQ(workloads.siblingsOf(*job), selecting({{"app", "web"}}));
}

TEST(WorkloadSelectors, AReplicationControllersSelectorOverridesThatOfAService) {
  WorkloadSelectors workloads;
  workloads.apply(service("a", {{"app", "web"}}));
  kubeapi::ReplicationController rc;
  rc.selector = labelsOf({{"app", "old"}});
  workloads.apply(comes(rc, "rc"));
  kubeapi::Pod pod = *static_cast<kubeapi::PodPtr>(makePod("p").label("app", "web"));
  pod.meta.owners.push_back({base::Symbol("v1"), base::Symbol("ReplicationController"),
                             base::Symbol("rc"), base::Symbol("u"), true});
  EXPECT_EQ(workloads.siblingsOf(pod), selecting({{"app", "old"}}));
}

// The test looks up more distinct pods than the cache of results can hold.
TEST(WorkloadSelectors, ResultsStayCorrectWhenTheCacheOverflows) {
  WorkloadSelectors workloads;
  workloads.apply(service("a", {{"app", "web"}}));
  for (int i = 0; i < 10000; ++i) {
    const kubeapi::PodPtr pod = makePod("p").label("app", "web").label("n", std::to_string(i));
    ASSERT_EQ(workloads.siblingsOf(*pod), selecting({{"app", "web"}}));
  }
}

HarnessOptions spreading(bool system, std::vector<kubeapi::TopologySpreadConstraint> constraints) {
  HarnessOptions options;
  options.profile.at(scheduling::ExtensionPoint::kScore) = {{"PodTopologySpread", 2}};
  options.profile.args.edit<scheduling::PodTopologySpreadArgs>() = {system, std::move(constraints)};
  return options;
}

TEST(DefaultSpreading, UpstreamsDefaultConstraintsSpreadTheSiblings) {
  SchedulerHarness h(spreading(true, {}));
  h.scheduler->handle(service("web", {{"app", "web"}}));
  h.add(makeNode("na").zone("a").label(kHost, "na"));
  h.add(makeNode("nb").zone("b").label(kHost, "nb"));
  h.add(makePod("old").label("app", "web").node("na"));
  h.add(makePod("sibling").label("app", "web"));
  h.add(makePod("stranger").label("app", "db"));
  h.settle();
  EXPECT_EQ(h.boundTo("sibling"), "nb");
  EXPECT_EQ(h.boundTo("stranger"), "na") << "nodes are alike for it: the first wins";
}

TEST(DefaultSpreading, ANodeWithoutAZoneIsStillUsedForSpreadingByHost) {
  SchedulerHarness h(spreading(true, {}));
  h.scheduler->handle(service("web", {{"app", "web"}}));
  h.add(makeNode("na").zone("a").label(kHost, "na"));
  h.add(makeNode("nowhere").label(kHost, "nowhere"));
  h.add(makePod("old").label("app", "web").node("na"));
  h.add(makePod("p").label("app", "web"));
  h.settle();
  EXPECT_EQ(h.boundTo("p"), "nowhere");
}

TEST(DefaultSpreading, AProfilesHardDefaultConstraintFiltersNodes) {
  kubeapi::TopologySpreadConstraint hard;
  hard.topology_key = base::Symbol(kZone);
  hard.max_skew = 1;
  hard.do_not_schedule = true;
  SchedulerHarness h(spreading(false, {hard}));
  const auto selecting_service = service("web", {{"app", "web"}});
  h.scheduler->handle(selecting_service);
  h.add(makeNode("na").zone("a"));
  h.add(makeNode("nb").zone("b").unschedulable());
  h.add(makePod("old").label("app", "web").node("na"));
  h.add(makePod("p").label("app", "web"));
  h.settle();
  EXPECT_EQ(h.boundTo("p"), "");
  EXPECT_THAT(h.lastCondition(),
              ::testing::HasSubstr("1 node(s) didn't match pod topology spread constraints"));
  // A pod's own constraints replace the defaults.
  h.add(makePod("own").label("app", "web").spread(5, kZone, "app=web"));
  h.settle();
  EXPECT_EQ(h.boundTo("own"), "na");
  // Once no Service selects pod p, the scheduler retries it and it fits.
  h.scheduler->handle(goes(selecting_service));
  h.advance(std::chrono::seconds(11));
  h.settle();
  EXPECT_EQ(h.boundTo("p"), "na");
}

// Schedules the replicas of several Deployments in turn, at a quarter core each, on twenty nodes
// with four cores. Returns the number of nodes in use.
std::size_t nodesUsed(bool system, int services, int replicas) {
  HarnessOptions options;
  options.profile.args.edit<scheduling::PodTopologySpreadArgs>().system_defaults = system;
  SchedulerHarness h(options);
  for (int i = 0; i < 20; ++i) {
    const std::string name = "n" + std::to_string(i);
    h.add(makeNode(name).cpu("4").memory("16Gi").label(kHost, name).zone(i % 2 == 0 ? "a" : "b"));
  }
  std::set<std::string> used;
  for (int app = 0; app < services; ++app) {
    const std::string label = "app" + std::to_string(app);
    h.scheduler->handle(service(label, {{"app", label}}));
    for (int i = 0; i < replicas; ++i) {
      const std::string pod = label + "-" + std::to_string(i);
      h.add(makePod(pod).owner("ReplicaSet", label).label("app", label).cpu("250m").memory("1Gi"));
      h.settle();
      used.insert(h.boundTo(pod));
    }
  }
  EXPECT_FALSE(used.contains("")) << "there is room for all";
  return used.size();
}

// The default constraints of kube-scheduler use more nodes, which is why Stowage's default profile
// has none. See docs/decisions/0007-default-spreading.md.
TEST(DefaultSpreading, UpstreamsDefaultConstraintsWouldUseMoreNodes) {
  struct Row {
    int services, replicas;
    std::size_t without, with_upstreams;
  };
  // Without default constraints, Packing uses at most one more node than the pods need. It does so
  // to run each Service on two nodes.
  for (const Row& row : {Row{1, 12, 2, 3},
                         {1, 20, 2, 4},
                         {10, 3, 3, 3},
                         {4, 5, 2, 2},
                         {5, 16, 6, 7},
                         {10, 12, 8, 9}}) {
    EXPECT_EQ(nodesUsed(false, row.services, row.replicas), row.without);
    EXPECT_EQ(nodesUsed(true, row.services, row.replicas), row.with_upstreams);
  }
}

TEST(DefaultSpreading, ServicesAreWatchedOnlyIfDefaultConstraintsTakeEffect) {
  scheduling::Profile profile = scheduling::defaultProfile("s");
  EXPECT_FALSE(scheduling::spreadsByDefault(profile)) << "Stowage packs";
  auto& args = profile.args.edit<scheduling::PodTopologySpreadArgs>();
  args.system_defaults = true;
  EXPECT_TRUE(scheduling::spreadsByDefault(profile));
  profile.at(scheduling::ExtensionPoint::kScore) = {{"Packing", 1}};
  EXPECT_FALSE(scheduling::spreadsByDefault(profile)) << "upstream's own are soft";
  args = {false, {kubeapi::TopologySpreadConstraint{}}};
  EXPECT_TRUE(scheduling::spreadsByDefault(profile)) << "the filter uses them";
  profile.at(scheduling::ExtensionPoint::kFilter) = {{"NodeName", 0}};
  EXPECT_FALSE(scheduling::spreadsByDefault(profile));
}

}  // namespace
}  // namespace stowage::testing
