// If nothing else changes in a cluster, the rebalancer carries out its first plan to the end.
// STOWAGE_CLUSTERS sets the number of random clusters.
#include <fmt/format.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <array>
#include <cstdlib>
#include <map>
#include <string>

#include "base/rng.h"
#include "testing/builders/node_builder.h"
#include "testing/builders/pod_builder.h"
#include "testing/rebalancing/model_cluster.h"

namespace stowage::testing {
namespace {

using rebalancing::Phase;
using rebalancing::Plan;

constexpr const char* kZone = "topology.kubernetes.io/zone";
constexpr const char* kHost = "kubernetes.io/hostname";

// A cluster with nodes of three sizes and randomly placed pods. Some pods are large or select a
// zone, so that there is little spare capacity for a node failure.
class ScatteredCluster {
 public:
  explicit ScatteredCluster(std::uint64_t seed) : rng_(seed) {
    cluster_.configure(fmt::format(
        "rebalancing: {{mode: Enabled, interval: 10s, minPodAge: 0s, maxMovesPerHour: 300, "
        "maxEmptyNodes: 20, maxConcurrentNodes: {}}}",
        1 + rng_.below(3)));
    for (std::uint64_t i = 8 + rng_.below(7); i > 0; --i) {
      const std::uint64_t cores = 4U << rng_.below(3);
      const std::string name = fmt::format("n{}", i);
      cluster_.setNode(makeNode(name)
                           .cpu(std::to_string(cores))
                           .memory(fmt::format("{}Gi", 4 * cores))
                           .zone(fmt::format("z{}", i % 3)));
      free_gib_[name] = 4 * cores;
    }
    for (std::uint64_t i = 6 + rng_.below(6); i > 0; --i) addWorkload(fmt::format("w{}", i));
  }

  // Returns what went wrong, or an empty string.
  std::string carryOutFirstPlan() {
    for (int turn = 0; turn < 1000; ++turn) {
      cluster_.tick(std::chrono::seconds(5));
      const std::vector<Plan::Step>& steps = cluster_.plan().steps;
      if (turn == 0) first_ = steps;
      if (!std::ranges::equal(steps, first_, {}, &Plan::Step::node, &Plan::Step::node))
        return "another plan has replaced the first one";
      for (const Plan::Step& step : steps) {
        if (step.phase > Phase::kSucceeded) return step.node.str() + " stays: " + step.message;
      }
      if (std::ranges::all_of(steps, [&](const Plan::Step& step) { return isDone(step); }))
        return {};
    }
    return "the plan does not end: " + cluster_.plan().state;
  }

  [[nodiscard]] std::size_t plannedNodes() const { return first_.size(); }

 private:
  [[nodiscard]] bool isDone(const Plan::Step& step) const {
    return step.phase == Phase::kSucceeded && cluster_.podsOn(step.node).empty();
  }

  void addWorkload(const std::string& name) {
    constexpr std::array kMilliCpus = {250, 500, 750, 1000, 2000, 3000};
    const int cpu = kMilliCpus.at(rng_.below(kMilliCpus.size()));
    const std::uint64_t gib = 1U << rng_.below(4);
    PodBuilder pod = makePod(name);
    pod.owner(rng_.below(4) == 0 ? "StatefulSet" : "Deployment", name);
    pod.cpu(fmt::format("{}m", cpu)).memory(fmt::format("{}Gi", gib));
    const std::uint64_t rule = rng_.below(12);
    const bool selects_zone = rule < 3;
    if (selects_zone) pod.nodeSelector(kZone, "z0");
    if (rule == 3) pod.antiAffinity("app=" + name, kHost);
    if (rule == 4) pod.spread(1, kZone, "app=" + name, false);
    if (rule == 5) pod.spread(2, kHost, "app=" + name, false);
    if (rule == 6) pod.preferNode(10, kZone, kubeapi::SelectorOperator::kIn, {"z1"});
    ModelWorkload& workload = cluster_.add(pod.edit());
    workload.max_unavailable = 1;
    workload.grace = std::chrono::seconds(rng_.below(10));
    for (std::uint64_t i = 3 + rng_.below(5); i > 0; --i) {
      const std::uint64_t stride = selects_zone ? 3 : 1;
      const std::string node =
          fmt::format("n{}", stride * (1 + rng_.below(free_gib_.size() / stride)));
      if (cluster_.freeCpu(node) < cpu || free_gib_[node] < gib) continue;
      free_gib_[node] -= gib;
      cluster_.createPod(workload, node);
      ++workload.replicas;
    }
  }

  base::Rng rng_;
  ModelCluster cluster_{""};
  std::map<std::string, std::uint64_t> free_gib_;
  std::vector<Plan::Step> first_;
};

TEST(PlanCompletion, APlanRunsToItsEndOnAnUnchangedCluster) {
  const char* wanted = std::getenv("STOWAGE_CLUSTERS");
  const std::uint64_t clusters = wanted == nullptr ? 80 : std::stoull(wanted);
  std::size_t nodes = 0;
  for (std::uint64_t seed = 1; seed <= clusters; ++seed) {
    ScatteredCluster cluster(seed);
    EXPECT_EQ(cluster.carryOutFirstPlan(), "") << "seed " << seed;
    nodes += cluster.plannedNodes();
  }
  EXPECT_GT(nodes, 2 * clusters) << "the plans are too short to show anything";
}

}  // namespace
}  // namespace stowage::testing
