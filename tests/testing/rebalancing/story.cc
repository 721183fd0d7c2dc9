#include "testing/rebalancing/story.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <iterator>

#include "base/rng.h"
#include "testing/builders/node_builder.h"
#include "testing/builders/pod_builder.h"
#include "testing/rebalancing/invariants.h"

namespace stowage::testing {
namespace {

using kubeapi::TaintEffect;
using std::chrono::seconds;

constexpr const char* kZone = "topology.kubernetes.io/zone";
constexpr const char* kHost = "kubernetes.io/hostname";

class Story final : public Invariants {
 public:
  Story(ModelCluster& cluster, std::uint64_t seed, std::size_t die_at)
      : Invariants(cluster), world_(cluster), rng_(seed), calm_(seed % 4 == 0), die_at_(die_at) {}

  bool interrupt() override { return ++calls_ == die_at_ || (troubled_ && oneIn(150)); }

  StoryResult play() {
    build();
    if (calm_) removeEmptyNodes();
    world_.tick(seconds(1));
    const rebalancing::Plan first = world_.plan();
    world_.clock.advance(seconds(110));
    troubled_ = !calm_;
    for (int turn = 0; turn < 50; ++turn) {
      if (troubled_ && oneIn(3)) disturb();
      if (removes_nodes_) removeEmptyNodes();
      world_.tick(seconds(5));
      for (const auto& step : world_.plan().steps) {
        const bool given_up = step.phase > rebalancing::Phase::kSucceeded;
        if (calm_ && die_at_ == 0 && violations.empty())
          require(!given_up, "R6: a step failed: " + step.message, step.node);
      }
    }
    troubled_ = false;
    if (calm_) {
      comeToRest();
      if (die_at_ == 0) expectCarriedOut(first);
    } else {
      world_.rebalancer_hangs = oneIn(2);
      configure("Disabled");
      world_.run(seconds(330), seconds(30));
    }
    expectNothingHeld();
    return {violations, world_.evictions, calls_};
  }

 private:
  bool oneIn(std::uint64_t n) { return rng_.below(n) == 0; }
  template <typename Items>
  auto& anyOf(Items& items) {
    return *std::next(items.begin(), static_cast<std::ptrdiff_t>(rng_.below(items.size())));
  }

  void configure(const char* mode) {
    world_.configure(
        fmt::format("rebalancing: {{mode: {}, interval: 2m, moveTimeout: 90s, {}"
                    "routing: {{schedulerName: stowage-scheduler}}}}",
                    mode, limits_));
  }

  void build() {
    limits_ = fmt::format("maxConcurrentNodes: {}, ", 1 + rng_.below(3));
    limits_ += oneIn(2) ? "minPodAge: 0s, " : "minPodAge: 3m, ";
    if (!calm_) {
      if (oneIn(4)) limits_ += "maxMovesPerHour: 4, ";
      if (oneIn(4)) limits_ += "maxMovesPerNode: 2, ";
      if (oneIn(3)) limits_ += "maxEmptyNodes: 1, ";
      // The clock starts at 22:13:20.
      if (oneIn(5)) limits_ += R"(windows: [{start: "22:16", end: "22:17"}], )";
      removes_nodes_ = oneIn(2);
    }
    configure(!calm_ && oneIn(10) ? "DryRun" : "Enabled");
    world_.setNamespace("unrouted", labels({{"stowage.dev/rebalance", "true"}}));
    world_.setNamespace("closed", {});
    std::vector<Symbol> all;
    for (std::uint64_t i = 5 + rng_.below(4); i > 0; --i) {
      world_.setNode(makeNode(fmt::format("n{}", i))
                         .cpu(oneIn(3) ? "8" : "4")
                         .memory("64Gi")
                         .zone(fmt::format("z{}", i % 3)));
      all.emplace_back(fmt::format("n{}", i));
    }
    world_.add(makePod("agent").owner("DaemonSet", "agent").cpu("100m").edit(), all);
    for (std::uint64_t i = 4 + rng_.below(4); i > 0; --i) spread(newWorkload());
  }

  ModelWorkload& newWorkload() {
    const std::string name = fmt::format("w{}", world_.workloads.size());
    PodBuilder pod = makePod(name);
    constexpr std::array kKinds = {"ReplicaSet", "ReplicaSet", "StatefulSet", "StatefulGroup"};
    pod.owner(oneIn(25) ? "Job" : anyOf(kKinds), name);
    if (!oneIn(10)) pod.cpu(fmt::format("{}m", 250 * (1 + rng_.below(troubled_ ? 14 : 6))));
    if (oneIn(3)) pod.priority(10);
    if (oneIn(3)) pod.scheduler("default-scheduler");
    if (oneIn(troubled_ ? 3 : 15)) pod.ns(oneIn(2) ? "unrouted" : "closed");
    const std::uint64_t rule = rng_.below(10);
    if (rule < 2) pod.antiAffinity("app=" + name, rule == 0 ? kZone : kHost);
    if (rule == 2 || rule == 3) pod.spread(1, rule == 2 ? kZone : kHost, "app=" + name, false);
    if (rule == 4) pod.preferNode(10, kZone, kubeapi::SelectorOperator::kIn, {"z1"});
    if (rule == 5) pod.nodeSelector(kZone, "z1");
    ModelWorkload& workload = world_.add(pod.edit());
    workload.startup = seconds(rng_.below(20));
    workload.grace = seconds(rng_.below(30));
    if (oneIn(2)) workload.max_unavailable = oneIn(12) ? 0 : 1;
    return workload;
  }

  // Not always by the workload's rules: they may be younger than its pods.
  void spread(ModelWorkload& workload) {
    const std::int64_t cpu = ModelPod{std::make_shared<kubeapi::Pod>(workload.pod)}.cpu();
    for (std::uint64_t i = 2 + rng_.below(3); i > 0; --i) {
      const Symbol node = anyOf(world_.nodes).first;
      if (world_.freeCpu(node) < cpu) continue;
      world_.createPod(workload, node);
      ++workload.replicas;
    }
  }

  void disturbNode() {
    auto node = std::make_shared<kubeapi::Node>(*anyOf(world_.nodes).second);
    const std::uint64_t what = rng_.below(7);
    if (what == 0) return world_.setHotNodes({node->meta.name});
    if (what == 1 && world_.nodes.size() > 3) return world_.removeNode(node->meta.name);
    node->taints.clear();
    node->unschedulable = what == 2;
    node->conditions[0].status = what == 3 ? "False" : "True";
    constexpr std::array kKeys = {"node.kubernetes.io/unschedulable",
                                  "node.kubernetes.io/not-ready", "karpenter.sh/disrupted",
                                  "DeletionCandidateOfClusterAutoscaler"};
    if (what >= 2 && what <= 5)
      node->taints.push_back(
          {kKeys[what - 2], "",
           what == 5 ? TaintEffect::kPreferNoSchedule : TaintEffect::kNoSchedule});
    world_.setNode(node);
  }

  void disturbWorkload() {
    ModelPod& pod = anyOf(world_.pods).second;
    ModelWorkload& workload = *pod.workload;
    const std::uint64_t what = rng_.below(9);
    if (what == 0) workload.never_ready = true;
    if (what == 1) workload.over_quota = !workload.over_quota;
    if (what == 2) workload.denies_evictions = true;
    if (what == 3) workload.max_unavailable = 0;
    if (what == 4) ++workload.replicas;
    if (pod.terminates() || pod.node().empty()) return;
    if (what == 5) --workload.replicas;
    if (what == 5 || what == 6) world_.terminate(pod);
    if (what == 7) world_.setReady(pod, !pod.ready);
    if (what == 8)
      world_.edit(pod, [](kubeapi::Pod& object) {
        object.meta.annotations.set("karpenter.sh/do-not-disrupt", "true");
      });
  }

  void disturbControlPlane() {
    using Outcome = rebalancing::EvictionResult::Outcome;
    const std::uint64_t what = rng_.below(7);
    if (what == 0) configure(oneIn(2) ? "DryRun" : "Enabled");
    if (what == 1) world_.operator_runs = !world_.operator_runs;
    if (what == 2) world_.policy_routes = false;
    if (what == 3) world_.setNamespace("default", labels({{"stowage.dev/rebalance", "true"}}));
    if (what >= 4) world_.api_fault = what == 4 ? Outcome::kTryLater : Outcome::kUnknown;
  }

  void disturb() {
    world_.api_fault.reset();
    const std::uint64_t what = rng_.below(8);
    if (what == 0) return disturbNode();
    if (what == 1) return disturbControlPlane();
    if (what > 3 && !world_.pods.empty()) return disturbWorkload();
    ModelWorkload& arriving = newWorkload();
    arriving.replicas = 1 + rng_.below(2);
  }

  void removeEmptyNodes() {
    for (const auto& [name, node] : std::map(world_.nodes)) {
      if (world_.nodes.size() > 1 && world_.podsOn(name).empty()) world_.removeNode(name);
    }
  }

  void comeToRest() {
    std::size_t before = 0;
    for (int round = 0; round < 8 && before != world_.evictions + 1; ++round) {
      before = world_.evictions + 1;
      removeEmptyNodes();
      world_.run(seconds(200), seconds(10));
    }
    require(before == world_.evictions + 1, "R6: the cluster does not come to rest");
    for (const auto& [name, pod] : world_.pods)
      require(pod.ready || die_at_ != 0, "R10: a pod is not ready", name);
  }

  void expectCarriedOut(const rebalancing::Plan& plan) {
    for (const auto& step : plan.steps)
      require(world_.podsOn(step.node).empty(), "R6: the plan did not free", step.node);
    require(elsewhere == 0, "R1: a replacement missed its target");
    require(unschedulable_pods == 0, "R5: a pod was Unschedulable");
  }

  ModelCluster& world_;
  base::Rng rng_;
  const bool calm_;
  const std::size_t die_at_;
  bool troubled_ = false;
  bool removes_nodes_ = true;
  std::string limits_;
  std::size_t calls_ = 0;
};

}  // namespace

StoryResult playStory(std::uint64_t seed, std::size_t die_at) {
  ModelCluster cluster("");
  StoryResult result = Story(cluster, seed, die_at).play();
  if (result.violations.empty()) return result;
  for (const auto& event : cluster.events.node_events)
    result.violations.push_back("  " + event.node.str() + ": " + event.note);
  for (const auto& event : cluster.events.events)
    result.violations.push_back("  " + event.pod.name.str() + ": " + event.note);
  return result;
}

}  // namespace stowage::testing
