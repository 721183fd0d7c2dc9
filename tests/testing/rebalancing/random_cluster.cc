#include "testing/rebalancing/random_cluster.h"

#include <fmt/format.h>

#include <array>

#include "testing/builders/node_builder.h"
#include "testing/builders/pod_builder.h"

namespace stowage::testing {
namespace {

constexpr const char* kZone = "topology.kubernetes.io/zone";
constexpr const char* kHost = "kubernetes.io/hostname";

}  // namespace

void RandomCluster::configure(const char* mode) {
  cluster_.configure(fmt::format(
      "rebalancing: {{mode: {}, moveTimeout: 90s, {}{}"
      "routing: {{schedulerName: stowage-scheduler}}}}\n{}",
      mode, settings_, windows_, start_first_.empty() ? "" : "startFirst: " + start_first_));
}

void RandomCluster::openWindows() {
  const bool enabled = cluster_.config.rebalancing.mode == config::RebalancingMode::kEnabled;
  if (enabled && windows_.empty()) return;
  windows_.clear();
  configure("Enabled");
}

void RandomCluster::chooseSettings(bool limited) {
  settings_ = fmt::format("maxConcurrentNodes: {}, ", 1 + below(3));
  // With the shorter interval, a new leader moves pods while the former leader's moves still run.
  settings_ += oneIn(10) ? "interval: 40s, " : "interval: 2m, ";
  settings_ += oneIn(2) ? "minPodAge: 0s, " : "minPodAge: 3m, ";
  if (!oneIn(3)) settings_ += fmt::format("maxUnavailable: {}, ", 1 + below(3));
  if (!oneIn(3)) settings_ += "relax: [Headroom], ";
  if (limited) {
    if (oneIn(3)) settings_ += "maxMovesPerHour: 4, ";
    if (oneIn(3)) settings_ += "maxMovesPerNode: 2, ";
    if (oneIn(2)) settings_ += "maxEmptyNodes: 1, ";
    // The clock starts at 22:13:20.
    if (oneIn(3)) windows_ = R"(windows: [{start: "22:16", end: "22:17"}], )";
  }
  configure(limited && oneIn(6) ? "DryRun" : "Enabled");
}

Symbol RandomCluster::addNode(const char* cpu) {
  const std::string name = fmt::format("n{}", ++last_node_);
  cluster_.setNode(makeNode(name).cpu(cpu).memory("64Gi").zone(fmt::format("z{}", last_node_ % 3)));
  return name;
}

void RandomCluster::removeEmptyNodes() {
  std::set<Symbol> used;
  for (const auto& [name, pod] : cluster_.pods) {
    if (!pod.workload->is("DaemonSet")) used.insert(pod.node());
  }
  for (const auto& [name, node] : std::map(cluster_.nodes)) {
    if (cluster_.nodes.size() > 1 && !used.contains(name)) cluster_.removeNode(name);
  }
}

void RandomCluster::build(bool limited, bool with_full_nodes) {
  chooseSettings(limited);
  cluster_.setNamespace("unrouted", labels({{"stowage.dev/rebalance", "true"}}));
  cluster_.setNamespace("closed", {});
  std::vector<Symbol> all;
  for (std::uint64_t i = 5 + below(2); i > 0; --i) all.push_back(addNode(oneIn(3) ? "8" : "4"));
  cluster_.add(makePod("agent").owner("DaemonSet", "agent").cpu("100m").edit(), all);
  for (std::uint64_t i = 4 + below(3); i > 0; --i) spread(newWorkload(false));
  if (!with_full_nodes) return;
  // With 42 nodes, four failed nodes stay below the 10 % at which the rebalancer stops.
  std::vector<Symbol> full;
  for (const std::size_t nodes = oneIn(8) ? 42 : 13; cluster_.nodes.size() < nodes;)
    full.push_back(addNode("100m"));
  PodBuilder pod = makePod("batch").owner("Job", "batch").cpu("100m");
  cluster_.add(pod.edit(), full).job.backoff_limit = 1000;
}

void RandomCluster::chooseJobRules(ModelWorkload& workload) {
  kubeapi::JobFacts& job = workload.job;
  job.backoff_limit = static_cast<std::int32_t>(oneIn(2) ? 6 : below(4));
  job.has_deadline = oneIn(8);
  constexpr std::array kActions = {"Ignore", "Ignore", "Count", "FailJob"};
  for (std::uint64_t i = oneIn(2) ? 0 : 1 + below(2); i > 0; --i) {
    kubeapi::PodFailureRule& rule = job.failure_rules.emplace_back();
    rule.action = anyOf(kActions);
    if (oneIn(2)) {
      rule.conditions.emplace_back("DisruptionTarget", "True");
    } else {
      constexpr std::array kExitCodes = {42, 137, 143};
      rule.exit_codes = {anyOf(kExitCodes)};
      rule.not_in = oneIn(4);
    }
  }
}

ModelWorkload& RandomCluster::newWorkload(bool arrives) {
  const std::string name = fmt::format("w{}", cluster_.workloads.size());
  PodBuilder pod = makePod(name);
  // CloneSet (from OpenKruise) stands for a kind of controller that the scheduler does not know.
  constexpr std::array kKinds = {"Deployment",  "Deployment",    "Deployment",    "Deployment",
                                 "ReplicaSet",  "ReplicaSet",    "StatefulSet",   "StatefulSet",
                                 "StatefulSet", "StatefulGroup", "StatefulGroup", "Job",
                                 "CloneSet"};
  const std::string_view kind = !start_first_.empty() && !oneIn(3) ? "Deployment" : anyOf(kKinds);
  pod.owner(kind, name);
  if (kind == "Job" || kind == "CloneSet" ? !oneIn(5) : oneIn(10))
    pod.annotation("stowage.dev/movable", "true");
  if (!oneIn(10)) pod.cpu(fmt::format("{}m", 250 * (1 + below(arrives ? 14 : 6))));
  if (oneIn(3)) pod.priority(10);
  if (oneIn(3)) pod.scheduler("default-scheduler");
  if (oneIn(arrives ? 3 : 20)) pod.ns(oneIn(2) ? "unrouted" : "closed");
  const std::uint64_t rule = below(12);
  if (rule < 2) pod.antiAffinity("app=" + name, rule == 0 ? kZone : kHost);
  if (rule == 2 || rule == 3) pod.spread(1, rule == 2 ? kZone : kHost, "app=" + name, false);
  if (rule == 4) pod.preferNode(10, kZone, kubeapi::SelectorOperator::kIn, {"z1"});
  if (rule == 5) pod.nodeSelector(kZone, "z1");
  ModelWorkload& workload = cluster_.add(pod.edit());
  workload.startup = std::chrono::seconds(below(20));
  workload.grace = std::chrono::seconds(below(30));
  if (kind == "Job") {
    chooseJobRules(workload);
  } else if (kind != "CloneSet" && oneIn(5)) {
    workload.min_ready = std::chrono::seconds(oneIn(2) ? 40 : 120);
  }
  if (oneIn(2)) workload.max_unavailable = oneIn(15) ? 0 : 1;
  return workload;
}

void RandomCluster::holdRollout(ModelWorkload& workload) {
  if (workload.is("Job") || workload.is("CloneSet") || workload.is("DaemonSet")) return;
  ++workload.revision;
  if (workload.is("Deployment") || (workload.is("StatefulGroup") && oneIn(3))) {
    workload.paused = true;
  } else if (workload.hasStableNames() && oneIn(2)) {
    workload.on_delete = true;
  } else if (workload.hasStableNames()) {
    workload.partition = 1 + below(2);
  }
}

void RandomCluster::shrink(ModelPod& pod) {
  // Skip CloneSets. The scheduler cannot read their template, so it could not know that the
  // replacement will be larger.
  if (pod.cpu() <= 100 || pod.workload->is("CloneSet")) return;
  cluster_.edit(pod, [](kubeapi::Pod& object) {
    object.spec.containers[0].requests = {{"cpu", kubeapi::Quantity::fromMilli(100)}};
  });
}

// Places the pods at random. They may violate the workload's constraints, as if those had been
// added later.
void RandomCluster::spread(ModelWorkload& workload) {
  const std::int64_t cpu = ModelPod::milliCpuOf(workload.pod.spec.containers[0]);
  const bool resized = oneIn(8);
  const bool is_single = !start_first_.empty() && workload.is("Deployment") && oneIn(2);
  for (std::uint64_t i = is_single ? 1 : 2 + below(3); i > 0; --i) {
    const Symbol node = anyOf(cluster_.nodes).first;
    if (cluster_.freeCpu(node) < cpu) continue;
    ModelPod& pod = cluster_.createPod(workload, node);
    if (resized) shrink(pod);
    ++workload.replicas;
  }
  // Raise the partition to the number of replicas, or the rollout would still replace some pods.
  if (oneIn(15)) holdRollout(workload);
  if (workload.partition > 0) workload.partition = workload.replicas;
}

}  // namespace stowage::testing
