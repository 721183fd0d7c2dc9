#include "testing/rebalancing/promises.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "base/text.h"

namespace stowage::testing {
namespace {

using kubeapi::WorkloadController;
using rebalancing::Phase;
using rebalancing::Plan;
using std::chrono::minutes;
using std::chrono::seconds;

// This is longer than any legitimate wait of a move in the random scenarios.
constexpr base::Duration kLongestWait = minutes(10);
// An alert may be delayed by this time plus one rebalancing interval.
constexpr base::Duration kAlertDelay = minutes(3);

constexpr const char* kAtBound = "maxUnavailable pods are missing";
constexpr const char* kAfterFailure = "an eviction after a failed move";
constexpr const char* kWithoutPermissions = "an eviction with too few permissions";
constexpr const char* kStopForNodes = "the stop for nodes that are not ready";
constexpr const char* kStopForBound = "the stop for maxUnavailable";
constexpr const char* kWithMinReady = "an eviction with minReadySeconds";
constexpr const char* kFromJob = "an eviction from a Job";
constexpr const char* kLargerTemplate = "an eviction of a pod that is smaller than its template";
constexpr const char* kNewLeader = "a new leader while a pod is missing";

const kubeapi::Condition* readiness(const kubeapi::Pod& pod) {
  static const Symbol type("Ready");
  const kubeapi::Condition* ready = kubeapi::findCondition(pod.status.conditions, type);
  const bool serves = ready != nullptr && ready->status.view() == "True" && !pod.meta.deletion_time;
  return serves ? ready : nullptr;
}

bool hasUnreadyPod(const ModelWorkload& workload) {
  return std::ranges::any_of(workload.members, [](const ModelPod* pod) {
    return !pod->terminates() && readiness(*pod->object) == nullptr;
  });
}

bool isOptedIn(const ModelCluster& cluster, const ModelWorkload& workload) {
  const kubeapi::Labels& ns = cluster.namespaces.at(workload.pod.meta.ns)->meta.labels;
  return ns.find("stowage.dev/rebalance") != nullptr &&
         (workload.pod.spec.scheduler_name.view() == "stowage-scheduler" ||
          ns.find("stowage.dev/schedule") != nullptr);
}

std::size_t wantedBy(const WorkloadController& controller) {
  if (controller.job.inactive) return 0;
  return static_cast<std::size_t>(
      controller.replicas.value_or(controller.job.parallelism.value_or(1)));
}

// An evicted pod gets the condition DisruptionTarget, and ends with this exit code.
bool matchesEviction(const kubeapi::PodFailureRule& rule, std::int32_t exit_code) {
  if (!rule.exit_codes.empty())
    return (std::ranges::count(rule.exit_codes, exit_code) > 0) != rule.not_in;
  return std::ranges::count(rule.conditions,
                            std::pair<Symbol, Symbol>("DisruptionTarget", "True")) > 0;
}

const Plan::Move* moveOf(const Plan& plan, const kubeapi::Pod& pod) {
  for (const Plan::Step& step : plan.steps) {
    for (const Plan::Move& move : step.moves) {
      if (move.pod->meta.uid == pod.meta.uid) return &move;
    }
  }
  return nullptr;
}

}  // namespace

std::vector<std::string> Promises::situations() {
  return {kAtBound,      kAfterFailure, kWithoutPermissions, kStopForNodes, kStopForBound,
          kWithMinReady, kFromJob,      kLargerTemplate,     kNewLeader};
}

void Promises::require(bool holds, const std::string& promise, const Symbol& about) {
  if (holds) return;
  violations.push_back(fmt::format("{} promise {} {}", base::formatTime(cluster_.clock.wallNow()),
                                   promise, about.view()));
}

double Promises::metric(const std::string& name, const std::string& labels) const {
  return cluster_.metrics.value("stowage_rebalancer_" + name, labels);
}

std::size_t Promises::readyFor(const ModelWorkload& workload, base::Duration time,
                               const std::set<Symbol>& except) const {
  return static_cast<std::size_t>(std::ranges::count_if(workload.members, [&](const ModelPod* pod) {
    const kubeapi::Condition* ready = readiness(*pod->object);
    return ready != nullptr && cluster_.clock.wallNow() - *ready->last_transition_time >= time &&
           !except.contains(pod->object->meta.uid);
  }));
}

std::vector<ModelWorkload*> Promises::movingWorkloads() const {
  std::vector<ModelWorkload*> all;
  all.reserve(losses_.size());
  for (const Loss& loss : losses_) all.push_back(loss.workload);
  return all;
}

bool Promises::drains() const {
  return std::ranges::count(cluster_.plan().steps, Phase::kRunning, &Plan::Step::phase) > 0;
}

// ---- Guarantee 1: The number of missing pods is bounded. ----

std::size_t Promises::missingPods() const {
  return static_cast<std::size_t>(std::ranges::count_if(losses_, &Loss::missing));
}

bool Promises::isOverdue(const Loss& loss) const {
  return loss.missing && cluster_.clock.wallNow() - loss.evicted >
                             cluster_.config.rebalancing.move_timeout + loss.workload->min_ready;
}

bool Promises::tooManyNodesAreDown() const {
  const auto down = std::ranges::count_if(cluster_.nodes, [&](const auto& each) {
    const kubeapi::Node& node = *each.second;
    const bool unwanted =
        std::ranges::count(node.taints, "karpenter.sh/disrupted", &kubeapi::Taint::key) > 0 &&
        std::ranges::all_of(cluster_.podsOn(each.first), &ModelPod::terminates);
    return node.conditions.at(0).status.view() != "True" && !unwanted;
  });
  return down > 3 && down * 10 > std::ssize(cluster_.nodes);
}

bool Promises::isMadeUp(Loss& loss) {
  const ModelWorkload& workload = *loss.workload;
  const auto controller = cluster_.controllerOf(*loss.workload);
  if (controller == nullptr || controller->meta.uid != loss.controller) return true;
  loss.by_pods |= !cluster_.mayRead(workload) || workload.unreadable;
  loss.unrecorded |= !cluster_.may_store_history;
  // If a new leader can read neither the history nor the controller, it cannot know that a pod is
  // missing.
  if (loss.inherited && loss.unrecorded && loss.by_pods && !hasUnreadyPod(workload)) return true;
  // Without a record, it looks for such a pod only while it cannot store its history either, and
  // only in workloads that it may move.
  if (loss.inherited && loss.unrecorded &&
      (cluster_.may_store_history || !isOptedIn(cluster_, workload)))
    return true;
  // If the leader cannot read the controller, a workload that has lost all its pods looks the same
  // as a deleted workload.
  if (!cluster_.mayRead(workload) && loss.before > 1 &&
      std::ranges::all_of(workload.members, &ModelPod::terminates))
    return true;
  const seconds min_ready(loss.by_pods ? 0 : controller->min_ready_seconds);
  const std::size_t wanted = wantedBy(*controller);
  loss.missing = readyFor(workload, min_ready) < std::min(loss.before, wanted);
  if (!loss.missing && (wanted < loss.before || cluster_.watches_frozen)) return true;
  const base::Duration proof =
      std::min<base::Duration>(seconds(30), cluster_.config.rebalancing.min_pod_age);
  return readyFor(workload, std::max<base::Duration>(proof, min_ready), loss.siblings) > 0;
}

void Promises::checkBound() {
  const int most = cluster_.config.rebalancing.max_unavailable;
  if (std::cmp_equal(missingPods(), most)) reached.insert(kAtBound);
  if (std::cmp_less_equal(missingPods(), most)) return;
  std::string names;
  for (const Loss& loss : losses_) names += loss.missing ? " " + loss.pod->meta.name.str() : "";
  require(false, fmt::format("1: maxUnavailable is {}, but these are missing:{}", most, names));
}

void Promises::readProgress() {
  const double failures = metric("moves_total", "result=failed");
  const double successes =
      metric("moves_total", "result=on_target") + metric("moves_total", "result=elsewhere");
  if (std::exchange(failures_, failures) < failures && !std::exchange(after_failure_, true))
    turns_to_store_ = 2;
  if (std::exchange(successes_, successes) < successes) {
    after_failure_ = false;
    last_success_ = cluster_.clock.wallNow();
  }
  for (Loss& loss : losses_) {
    const Plan::Move* move = moveOf(cluster_.plan(), *loss.pod);
    loss.ended |= move != nullptr && rebalancing::hasEnded(move->phase);
  }
}

// Checks, before an eviction, that no condition requires the rebalancer to stop.
void Promises::checkStops() {
  require(!tooManyNodesAreDown() || cluster_.watches_frozen, "1: too many nodes are not ready");
  const base::Duration timeout = cluster_.config.rebalancing.move_timeout;
  bool failed = after_failure_;
  Symbol running;
  for (const Loss& loss : losses_) {
    if (loss.inherited && loss.unrecorded) continue;
    failed |= isOverdue(loss) && !loss.ended && last_success_ < loss.evicted;
    if (loss.missing && !loss.ended && !loss.inherited &&
        cluster_.clock.wallNow() - loss.requested < timeout)
      running = loss.pod->meta.name;
  }
  if (failed) {
    reached.insert(kAfterFailure);
    require(running.empty(), "1: a move has failed, and another one runs beside", running);
  }
  if (!cluster_.may_store_history || !cluster_.may_read_controllers) {
    reached.insert(kWithoutPermissions);
    require(running.empty(), "1: a permission is missing, and another move runs beside", running);
  }
}

void Promises::checkAlerts(base::Duration time) {
  const config::RebalancingConfig& settings = cluster_.config.rebalancing;
  const bool for_nodes = metric("paused", "reason=nodes_not_ready") > 0;
  const bool for_bound = metric("paused", "reason=max_unavailable") > 0;
  if (for_nodes) reached.insert(kStopForNodes);
  if (for_bound) reached.insert(kStopForBound);
  const bool informed = !cluster_.watches_frozen && !cluster_.api_down && !cluster_.answers_lost;
  const bool enabled = informed && settings.mode == config::RebalancingMode::kEnabled;
  const auto lasts = [&](Watch& watch, bool holds) {
    return watch.count(holds, time) > kAlertDelay + settings.interval;
  };
  const auto overdue =
      std::ranges::count_if(losses_, [&](const Loss& loss) { return isOverdue(loss); });
  const bool silent = enabled && !for_nodes && !for_bound;
  require(!lasts(at_bound_, silent && overdue >= settings.max_unavailable),
          "1: no alert for maxUnavailable; the state is: " + cluster_.plan().state);
  require(!lasts(nodes_down_, silent && tooManyNodesAreDown()),
          "1: no alert for the nodes; the state is: " + cluster_.plan().state);
  require(!lasts(false_node_alert_, informed && for_nodes && !tooManyNodesAreDown()),
          "1: the stop for nodes outlasts its cause");
  // maxUnavailable counts pods, and one workload can lack several if its replacements crash later.
  const auto short_of_pods = [&] {
    std::int64_t pods = 0;
    for (ModelWorkload& workload : cluster_.workloads) {
      const auto controller = cluster_.controllerOf(workload);
      const auto lacking = [&](std::size_t wanted) {
        return static_cast<std::int64_t>(wanted - std::min(wanted, readyFor(workload, minutes(2))));
      };
      if (workload.is("DaemonSet")) continue;
      if (!cluster_.mayRead(workload) || workload.unreadable) {
        pods += std::max<std::int64_t>(lacking(workload.replicas), 1);
      } else if (controller != nullptr) {
        pods += lacking(wantedBy(*controller));
      }
    }
    return pods;
  };
  require(!lasts(false_bound_alert_,
                 informed && for_bound && short_of_pods() < settings.max_unavailable),
          "1: the stop for maxUnavailable outlasts its cause");
}

// ---- Guarantee 2: No pod is evicted from a workload that already lacks one. ----
// ---- Guarantee 3: A move never rolls out a revision or fails a Job. ----

void Promises::checkWorkload(const ModelPod& pod, const WorkloadController& controller) {
  const ModelWorkload& workload = *pod.workload;
  const Symbol& name = pod.object->meta.name;
  const std::size_t available = readyFor(workload, seconds(controller.min_ready_seconds));
  require(available >= wantedBy(controller), "2: its workload lacks a pod:", name);
  if (controller.min_ready_seconds > 0) reached.insert(kWithMinReady);
  if (controller.containers.empty()) return;
  const auto is_outdated = [&](const ModelPod* each) {
    return !each->terminates() &&
           each->object->spec.containers[0].image != controller.containers[0].image;
  };
  require(!is_outdated(&pod), "3: its replacement has another revision:", name);
  require(workload.is("ReplicaSet") || std::ranges::none_of(workload.members, is_outdated),
          "2: a rollout runs or is held:", name);
}

void Promises::checkJob(const ModelPod& pod, const kubeapi::JobFacts& job) {
  const Symbol& name = pod.object->meta.name;
  reached.insert(kFromJob);
  require(!job.has_deadline, "3: its Job has a deadline:", name);
  // These are the exit codes after SIGTERM and SIGKILL.
  for (const std::int32_t exit_code : {143, 137}) {
    const auto rule = std::ranges::find_if(
        job.failure_rules, [&](const auto& each) { return matchesEviction(each, exit_code); });
    const std::string_view action = rule == job.failure_rules.end() ? "Count" : rule->action.view();
    require(!action.starts_with("Fail"), "3: a rule fails its Job:", name);
    require(action != "Count" || job.failed + 1 < job.backoff_limit,
            "3: it uses the last retry of its Job:", name);
  }
}

void Promises::checkRoom(const ModelPod& pod, const WorkloadController& controller) {
  const Plan::Move* move = moveOf(cluster_.plan(), *pod.object);
  require(move != nullptr, "3: the plan does not show the move of", pod.object->meta.name);
  if (move == nullptr || controller.containers.empty()) return;
  const std::int64_t of_template = ModelPod::milliCpuOf(controller.containers[0]);
  if (of_template <= pod.cpu()) return;
  reached.insert(kLargerTemplate);
  require(cluster_.nodes.contains(move->to) && cluster_.freeCpu(move->to) >= of_template,
          "3: the target is too small for the template of", pod.object->meta.name);
}

// ---- Guarantee 4: The rebalancer never gets stuck. ----

void Promises::checkDeadlines(base::Duration time) {
  const Plan& plan = cluster_.plan();
  std::string progress = std::to_string(plan.planned.time_since_epoch().count());
  bool explained = plan.state != "pods are moving";
  for (const Plan::Step& step : plan.steps) {
    progress += rebalancing::phaseName(step.phase);
    for (const Plan::Move& move : step.moves) progress += static_cast<char>(move.phase);
    explained |= step.phase == Phase::kRunning && !step.message.empty();
  }
  bool may_wait = cluster_.config.rebalancing.mode == config::RebalancingMode::kDisabled;
  // Waiting because of maxMovesPerHour ("budget") is allowed here. finishPlans() in story.cc checks
  // that the plans still finish.
  for (const char* reason :
       {"window", "budget", "empty_nodes", "max_unavailable", "nodes_not_ready"})
    may_wait |= metric("paused", std::string("reason=") + reason) > 0;
  // The rebalancer may wait indefinitely for the API server, but a running step must still end.
  may_wait |= (cluster_.api_down || cluster_.answers_lost) &&
              plan.state.find("the API server does not answer") != std::string::npos;
  const bool same = std::exchange(progress_, progress) == progress;
  const base::Duration waited = no_progress_.count(same && (drains() || !may_wait), time);
  require(waited <= kLongestWait, "4: it sticks; the state is: " + plan.state);
  require(waited <= minutes(1) || (explained && !plan.state.empty()),
          "4: it does not say what it waits for");
}

std::string Promises::whatIsLeft() const {
  const Plan& plan = cluster_.plan();
  if (drains()) return "a step is Running: " + plan.state;
  if (!losses_.empty()) return "pod " + losses_[0].pod->meta.name.str() + " is not replaced";
  if (!plan.missing.empty()) return "a pod is reported as missing: " + plan.missing[0].message;
  for (const char* name : {"missing_pods", "open_moves"}) {
    if (metric(name) > 0) return fmt::format("{} is {}", name, metric(name));
  }
  for (const char* reason : {"reason=max_unavailable", "reason=nodes_not_ready"}) {
    if (metric("paused", reason) > 0) return fmt::format("it is paused with {}", reason);
  }
  return plan.state.starts_with("stopped") ? plan.state : "";
}

// ---- events that the model reports ----

void Promises::leaderChanged() {
  if (missingPods() > 0) reached.insert(kNewLeader);
  for (Loss& loss : losses_) loss.inherited = true;
  for (auto& [uid, loss] : requested_) loss.inherited = true;
  const bool was_stored = turns_to_store_ == 0 && cluster_.may_store_history;
  const bool knew_of_failure = after_failure_;
  readProgress();
  after_failure_ &= knew_of_failure && was_stored;
  at_bound_ = nodes_down_ = false_node_alert_ = false_bound_alert_ = throwing_ = {};
}

void Promises::evicting(const ModelPod& pod) {
  const ModelWorkload& workload = *pod.workload;
  const Symbol& name = pod.object->meta.name;
  settled();
  checkStops();
  const auto controller = cluster_.controllerOf(*pod.workload);
  const bool readable = cluster_.mayRead(workload);
  if (!readable) {
    require(!workload.is("Job") && !workload.is("StatefulSet"),
            "3: the scheduler cannot know what the eviction does to", name);
    require(!hasUnreadyPod(workload) || cluster_.watches_frozen,
            "2: a pod of its workload is not ready:", name);
  } else if (controller != nullptr) {
    checkWorkload(pod, *controller);
    if (workload.is("Job")) checkJob(pod, controller->job);
    checkRoom(pod, *controller);
  }
  if (controller == nullptr) return;
  std::set<Symbol> siblings;
  for (const ModelPod* each : workload.members) siblings.insert(each->object->meta.uid);
  Loss loss{pod.object,           pod.workload,
            controller->meta.uid, std::min(readyFor(workload, {}), wantedBy(*controller)),
            std::move(siblings),  cluster_.clock.wallNow()};
  loss.by_pods = !readable;
  loss.unrecorded = !cluster_.may_store_history;
  requested_.insert_or_assign(pod.object->meta.uid, std::move(loss));
}

void Promises::evicted(const ModelPod& pod) {
  auto request = requested_.extract(pod.object->meta.uid);
  if (request.empty()) return;
  request.mapped().evicted = cluster_.clock.wallNow();
  losses_.push_back(std::move(request.mapped()));
}

void Promises::settled() {
  std::erase_if(losses_, [&](Loss& loss) { return isMadeUp(loss); });
  readProgress();
  checkBound();
}

void Promises::stepped(base::Duration time) {
  settled();
  if (cluster_.rebalancer_hangs) return;
  // A scenario skips idle periods, so one step counts as at most a minute.
  time = std::min<base::Duration>(time, minutes(1));
  const bool unreported = cluster_.plan().state.find("exception") == std::string::npos;
  require(throwing_.count(cluster_.throws && drains() && unreported, time) <= minutes(2),
          "4: the state does not name an exception");
  if (cluster_.throws || cluster_.lists_missing) return;
  if (!cluster_.may_store_history) turns_to_store_ = 2;
  if (turns_to_store_ > 0 && !cluster_.api_down && !cluster_.answers_lost) --turns_to_store_;
  checkAlerts(time);
  checkDeadlines(time);
}

}  // namespace stowage::testing
