#include "testing/rebalancing/troubles.h"

#include <algorithm>
#include <array>

#include "base/text.h"
#include "testing/builders/pod_builder.h"

namespace stowage::testing {
namespace {

constexpr const char* kFormerLeaderWrites = "the former leader writes the history";

template <typename Entry>
const Entry& byWeight(RandomCluster& random, const std::vector<Entry>& table) {
  std::uint64_t sum = 0;
  for (const Entry& entry : table) sum += entry.weight;
  auto entry = table.begin();
  for (std::uint64_t left = random.below(sum); left >= entry->weight; ++entry)
    left -= entry->weight;
  return *entry;
}

}  // namespace

std::vector<std::string> Troubles::names() {
  std::vector<std::string> all = {kFormerLeaderWrites};
  for (const Kind& kind : kinds()) all.emplace_back(kind.name);
  for (const Incident& incident : incidents()) all.emplace_back(incident.name);
  return all;
}

void Troubles::tell(const std::string& what) {
  told.push_back(base::formatTime(cluster_.clock.wallNow()) + " " + what);
}

void Troubles::met(const std::string& name) {
  const auto is_released = [](const auto& entry) { return entry.second.released; };
  if (promises_.drains() || !promises_.movingWorkloads().empty() ||
      std::ranges::any_of(cluster_.pods, is_released))
    hit.insert(name);
}

// ---- starting and ending faults ----

const Troubles::Kind& Troubles::anyKind() { return byWeight(random_, kinds()); }

void Troubles::begin(const Kind& kind, bool lasting) {
  if (active_.contains(kind.name)) return;
  const std::chrono::seconds time(random_.oneIn(2) ? 1 + random_.below(20) : random_.below(200));
  tell(std::string("from now on ") + kind.name);
  if (auto end = kind.begin(*this))
    active_[kind.name] = {lasting ? base::WallTime::max() : cluster_.clock.wallNow() + time, end};
}

void Troubles::causeIncident() {
  const Incident& incident = byWeight(random_, incidents());
  tell(incident.name);
  met(incident.name);
  incident.cause(*this);
}

void Troubles::proceed() {
  for (auto next = active_.begin(); next != active_.end();) {
    const auto& [name, trouble] = *next;
    met(name);
    if (cluster_.clock.wallNow() < trouble.until) {
      ++next;
      continue;
    }
    tell("no longer: " + name);
    trouble.end();
    next = active_.erase(next);
  }
  if (random_.oneIn(4) && cluster_.writeAsFormerLeader()) {
    tell(kFormerLeaderWrites);
    met(kFormerLeaderWrites);
  }
  if (lag_ == 0) return;
  past_.push_back(cluster_.objects());
  if (past_.size() > lag_) past_.pop_front();
  if (pods_lag_) cluster_.watches_frozen.objects = past_.front().objects;
  if (controllers_lag_) cluster_.watches_frozen.controllers = past_.front().controllers;
}

void Troubles::endAll() {
  tell("all trouble ends");
  for (const auto& [name, trouble] : std::exchange(active_, {})) trouble.end();
  for (ModelWorkload& workload : cluster_.workloads) {
    workload.over_quota = false;
    if (workload.hasStableNames()) workload.paused = false;
  }
  for (const auto& [name, node] : std::map(cluster_.nodes)) {
    auto repaired = std::make_shared<kubeapi::Node>(*node);
    repaired->conditions[0].status = "True";
    repaired->taints.clear();
    repaired->unschedulable = false;
    if (!node->taints.empty()) cluster_.setNode(repaired);
  }
  cluster_.setHotNodes({});
  cluster_.setNamespace(
      "default", labels({{"stowage.dev/rebalance", "true"}, {"stowage.dev/schedule", "true"}}));
  for (auto& [name, pod] : cluster_.pods) {
    pod.crashes_at.reset();
    if (!pod.ready && !pod.starts_at && !pod.terminates() && !pod.node().empty())
      cluster_.setReady(pod, true);
  }
}

// ---- helpers for the tables in trouble_kinds.cc ----

// Picks a workload, usually one whose pod is moving or about to move.
ModelWorkload& Troubles::victim() {
  std::vector<ModelWorkload*> likely = promises_.movingWorkloads();
  for (const auto& [name, pod] : cluster_.pods) {
    if (pod.released) likely.push_back(pod.workload);
  }
  if (likely.empty() || random_.oneIn(2)) {
    for (const auto& step : cluster_.plan().steps) {
      for (const auto& move : step.moves) {
        const auto pod = cluster_.pods.find(move.pod->meta.name);
        if (move.phase == rebalancing::Phase::kPending && pod != cluster_.pods.end())
          likely.push_back(pod->second.workload);
      }
    }
  }
  // Skip the first workload, which is the DaemonSet.
  ModelWorkload& chosen = likely.empty() || random_.oneIn(5)
                              ? cluster_.workloads[1 + random_.below(cluster_.workloads.size() - 1)]
                              : *random_.anyOf(likely);
  told.back() += ": " + chosen.owner().kind.str() + " " + chosen.owner().name.str();
  return chosen;
}

// CloneSets are skipped, because the scheduler cannot see that a controller of an unknown kind was
// scaled down.
void Troubles::scaleDown() {
  tell("fewer replicas");
  ModelWorkload& workload = victim();
  if (workload.replicas == 0 || workload.is("CloneSet")) return;
  --workload.replicas;
  if (!workload.is("Job")) return;
  std::size_t active = 0;
  for (ModelPod* pod : workload.members) {
    if (pod->terminates() || ++active <= workload.replicas) continue;
    pod->counted = true;
    cluster_.terminate(*pod);
  }
}

void Troubles::exceedQuota() {
  tell("a scale-up beyond a quota");
  ModelWorkload& workload = victim();
  workload.over_quota = true;
  ++workload.replicas;
}

void Troubles::changeLeader() {
  tell("a new leader");
  cluster_.killLeader();
}

std::function<void()> Troubles::cutOff(const std::vector<Symbol>& nodes) {
  const auto set = [this, nodes](bool reachable) {
    for (const Symbol& name : nodes) {
      if (cluster_.nodes.contains(name)) cluster_.setReachable(name, reachable);
    }
  };
  for (const Symbol& name : nodes) told.back() += " " + name.str();
  set(false);
  return [set] { set(true); };
}

// Makes the watches stale. Sometimes it also starts a new leader, which then sees older objects
// than the former leader did.
std::function<void()> Troubles::delayWatches() {
  if (!cluster_.controllers_run) return {};
  lag_ = 1 + random_.below(6);
  const std::uint64_t which = random_.below(4);
  pods_lag_ = which != 0;
  controllers_lag_ = which != 1;
  if (random_.oneIn(3)) {
    past_.push_back(cluster_.objects());
    cluster_.tick({});
    changeLeader();
  }
  return [this] {
    lag_ = 0;
    past_.clear();
    cluster_.watches_frozen = false;
  };
}

void Troubles::disturbNode() {
  using kubeapi::TaintEffect;
  auto node = std::make_shared<kubeapi::Node>(*random_.anyOf(cluster_.nodes).second);
  const std::uint64_t what = random_.below(7);
  told.back() += ": " + node->meta.name.str() + ", case " + std::to_string(what);
  if (what == 0) return cluster_.setHotNodes({node->meta.name});
  if (what == 1 && cluster_.nodes.size() > 3) return cluster_.removeNode(node->meta.name);
  if (node->conditions[0].status.view() == "Unknown") return;
  node->taints.clear();
  node->unschedulable = what == 2;
  node->conditions[0].status = what == 3 ? "False" : "True";
  constexpr std::array kKeys = {"node.kubernetes.io/unschedulable", "node.kubernetes.io/not-ready",
                                "karpenter.sh/disrupted", "DeletionCandidateOfClusterAutoscaler"};
  if (what >= 2 && what <= 5)
    node->taints.push_back({kKeys[what - 2], "",
                            what == 5 ? TaintEffect::kPreferNoSchedule : TaintEffect::kNoSchedule});
  cluster_.setNode(node);
}

void Troubles::disturbPod() {
  ModelWorkload& workload = victim();
  if (workload.members.empty()) return;
  ModelPod& pod = *random_.anyOf(workload.members);
  if (pod.terminates() || pod.node().empty() || pod.starts_at) return;
  const std::uint64_t what = random_.below(4);
  told.back() += ", pod " + pod.object->meta.name.str() + ", case " + std::to_string(what);
  if (what == 0) cluster_.terminate(pod);
  if (what == 1) cluster_.setReady(pod, !pod.ready);
  if (what == 2) random_.shrink(pod);
  if (what == 3)
    cluster_.edit(pod, [](kubeapi::Pod& object) {
      object.meta.annotations.set("karpenter.sh/do-not-disrupt", "true");
    });
}

}  // namespace stowage::testing
