#include "testing/rebalancing/story.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>

#include "base/text.h"
#include "kubeapi/node_rules.h"
#include "testing/rebalancing/invariants.h"
#include "testing/rebalancing/troubles.h"

namespace stowage::testing {
namespace {

using rebalancing::Phase;
using std::chrono::minutes;
using std::chrono::seconds;

// This is longer than any backoff.
constexpr base::Duration kLongTime = std::chrono::days(8);
constexpr std::array kCauses = {"Rollout", "JobMayFail", "UnknownController"};

std::string keptBy(std::string_view cause) { return fmt::format("a node is kept by {}", cause); }

class Story final : public Invariants {
 public:
  Story(ModelCluster& cluster, std::uint64_t seed, std::size_t die_at)
      : Invariants(cluster),
        world_(cluster),
        random_(cluster, seed),
        plot_(seed % 4 == 0    ? Plot::kCalm
              : seed % 16 == 2 ? Plot::kScaleDowns
                               : Plot::kTrouble),
        die_at_(die_at) {}

  StoryResult play() {
    const Troubles::Kind& main = troubles_.anyKind();
    const bool troubled = plot_ == Plot::kTrouble;
    random_.build(troubled && random_.oneIn(3), troubled && main.needs_many_nodes);
    removes_nodes_ = !troubled || random_.oneIn(2);
    if (plot_ != Plot::kScaleDowns && random_.oneIn(12))
      world_.may_store_history = world_.may_read_controllers = false;
    if (!troubled) random_.removeEmptyNodes();
    // Each move of a Job's pod can use up a retry, and a plan does not check the total. So give
    // Jobs a high backoffLimit.
    for (ModelWorkload& workload : world_.workloads) {
      if (!troubled && workload.job.backoff_limit > 1) workload.job.backoff_limit = 100;
    }
    if (troubled && random_.oneIn(4)) troubles_.exceedQuota();
    turn(seconds(1));
    const rebalancing::Plan first = world_.plan();
    world_.clock.advance(world_.config.rebalancing.interval - seconds(10));
    troubled ? playTrouble(main) : playCalm();
    if (troubled && random_.oneIn(8)) {
      turnOff();
    } else {
      recover();
      finishPlans();
    }
    if (plot_ == Plot::kCalm && die_at_ == 0) expectCarriedOut(first);
    if (plot_ == Plot::kScaleDowns && die_at_ == 0)
      require(promises_.metric("moves_total", "result=failed") == 0,
              "promise 2: a scale-down is a failure");
    if (!hasFailed()) expectNothingHeld();
    return result();
  }

 private:
  enum class Plot : std::uint8_t { kCalm, kScaleDowns, kTrouble };

  // ---- events that the model reports ----

  bool interrupt() override {
    if (++calls_ == die_at_) return true;
    if (noise_ == 0 || !random_.oneIn(20 * noise_)) return false;
    const Troubles::Kind& kind = troubles_.anyKind();
    if (kind.between_calls) troubles_.begin(kind);
    return random_.oneIn(5);
  }
  void leaderChanged() override {
    Invariants::leaderChanged();
    promises_.leaderChanged();
    tell("  the leader is new");
  }
  void evicting(const ModelPod& pod) override {
    tell(fmt::format("  evicting {} of a {} from {}", pod.object->meta.name.view(),
                     pod.workload->owner().kind.view(), pod.node().view()));
    promises_.evicting(pod);
    Invariants::evicting(pod);
  }
  void evicted(const ModelPod& pod) override { promises_.evicted(pod); }
  void settled() override {
    Invariants::settled();
    promises_.settled();
  }

  void tell(const std::string& what) {
    troubles_.told.push_back(base::formatTime(world_.clock.wallNow()) + " " + what);
  }
  [[nodiscard]] bool hasFailed() const {
    return !violations.empty() || !promises_.violations.empty();
  }

  void turn(base::Duration time) {
    if (hasFailed()) return;
    if (removes_nodes_) random_.removeEmptyNodes();
    world_.tick(time);
    promises_.stepped(time);
    const rebalancing::Plan& plan = world_.plan();
    if (plan.state != state_) tell("  state: " + (state_ = plan.state));
    for (; told_events_ < world_.events.node_events.size(); ++told_events_) {
      const auto& event = world_.events.node_events[told_events_];
      tell("  " + event.node.str() + ": " + event.note);
    }
    for (const auto& kept : plan.kept) {
      if (std::ranges::count(kCauses, kept.cause) > 0) troubles_.hit.insert(keptBy(kept.cause));
    }
  }

  StoryResult result() {
    StoryResult all{promises_.violations, promises_.reached, world_.evictions, calls_};
    all.reached.merge(troubles_.hit);
    all.violations.insert(all.violations.end(), violations.begin(), violations.end());
    if (all.violations.empty()) return all;
    for (const std::string& line : troubles_.told) all.violations.push_back("  " + line);
    all.violations.push_back("  " + rebalancing::planJson(world_.plan()));
    all.violations.push_back("  " + world_.stored_history.json);
    return all;
  }

  // ---- scenarios with and without faults ----

  // The planner does not foresee that removing a node can leave a nodeSelector with only one node.
  // The rebalancer then keeps room there, which can cost it a later step.
  [[nodiscard]] bool bindsPodsSince(const decltype(ModelCluster::nodes)& former_nodes) const {
    return std::ranges::any_of(world_.workloads, [&](const ModelWorkload& workload) {
      const auto is_selected = [&](const auto& node) {
        return kubeapi::selectsNode(workload.pod.spec.node_selector, {}, node.second->meta.labels,
                                    node.first);
      };
      return std::ranges::count_if(former_nodes, is_selected) > 1 &&
             std::ranges::count_if(world_.nodes, is_selected) == 1;
    });
  }

  void playCalm() {
    const auto nodes = world_.nodes;
    for (int i = 0; i < 40 && !hasFailed(); ++i) {
      if (plot_ == Plot::kScaleDowns && promises_.drains() && random_.oneIn(4))
        troubles_.scaleDown();
      turn(seconds(5));
      for (const auto& step : world_.plan().steps) {
        is_outdated_ |=
            step.message.ends_with("pods that can run only there") && bindsPodsSince(nodes);
        if (plot_ == Plot::kCalm && die_at_ == 0 && world_.may_read_controllers && !is_outdated_ &&
            !hasFailed())
          require(step.phase <= Phase::kSucceeded, "R6: a step failed: " + step.message, step.node);
      }
    }
  }

  void disturb() {
    if (random_.oneIn(noise_)) troubles_.causeIncident();
    if (random_.oneIn(2 * noise_)) troubles_.begin(troubles_.anyKind(), random_.oneIn(10));
    troubles_.proceed();
  }

  // Injects the fault `main` and other random disturbances. Frequent disturbances end most plans
  // early, so some scenarios have only a few.
  void playTrouble(const Troubles::Kind& main) {
    constexpr std::array<std::uint64_t, 3> kNoise = {4, 10, 40};
    noise_ = random_.anyOf(kNoise);
    const bool lasting = random_.oneIn(2);
    const std::uint64_t begins_at = random_.below(random_.oneIn(2) ? 4 : 12);
    for (std::uint64_t i = 0; i < 40 && !hasFailed(); ++i) {
      if (i == begins_at) troubles_.begin(main, lasting);
      disturb();
      turn(seconds(5));
    }
    // This phase is long enough for many timeouts and backoffs, under several leaders.
    const bool changes_leaders = random_.oneIn(2);
    noise_ *= 2;
    for (int left = lasting && random_.oneIn(2) ? 24 : 0; left > 0 && !hasFailed(); --left) {
      const bool busy = promises_.drains();
      if (changes_leaders && random_.oneIn(8)) troubles_.changeLeader();
      if (!busy && !world_.watches_frozen && random_.oneIn(8))
        skip(std::chrono::hours(1 + random_.below(200)));
      disturb();
      turn(world_.watches_frozen ? seconds(5) : busy ? seconds(20) : seconds(60));
    }
    noise_ = 0;
  }

  // Jumps ahead in time, after letting requests in flight arrive and pods start or terminate.
  void skip(base::Duration time) {
    for (int i = 0; i < 4; ++i) {
      world_.clock.advance(seconds(10));
      world_.settle();
      settled();
    }
    world_.clock.advance(time);
  }

  // ---- recovery and final checks ----

  // Disables the rebalancer. No reservation may remain, even if the rebalancer hangs.
  void turnOff() {
    troubles_.endAll();
    world_.rebalancer_hangs = random_.oneIn(2);
    random_.configure("Disabled");
    for (int i = 0; i < 16; ++i) turn(seconds(30));
    require(world_.rebalancer_hangs || !promises_.drains(), "promise 4: a step is Running");
  }

  // Scales down or deletes workloads with unschedulable pods, as their owner would.
  void giveUpPendingPods() {
    for (const auto& [name, pod] : world_.pods) {
      ModelWorkload& workload = *pod.workload;
      if (!pod.node().empty() || pod.terminates() || workload.deleted ||
          world_.clock.wallNow() - *pod.object->meta.creation_time < minutes(2))
        continue;
      tell("its owner gives up " + name.str());
      if (workload.is("CloneSet") || workload.is("Job") || workload.replicas == 0) {
        workload.deleted = true;
      } else {
        --workload.replicas;
      }
    }
  }

  // If a single-replica workload is deleted while the scheduler cannot read its controller, the pod
  // counts as missing for a week (docs/reference/causes.md).
  bool isDeletedUnseen(const rebalancing::Plan::Missing& missing) const {
    return std::ranges::any_of(world_.workloads, [&](const ModelWorkload& workload) {
      return workload.deleted && workload.replicas == 1 && !world_.mayRead(workload) &&
             missing.workload.ends_with("/" + workload.owner().name.str());
    });
  }

  // Ends all faults. The rebalancer must recover without a new leader or a change of its settings.
  void recover() {
    if (plot_ == Plot::kTrouble) {
      troubles_.endAll();
      world_.may_store_history = world_.may_read_controllers = true;
      if (!world_.podsOn("").empty()) random_.addNode("8");
    }
    removes_nodes_ = plot_ != Plot::kTrouble;
    for (int i = 0; i < 200 && !hasFailed(); ++i) {
      turn(seconds(15));
      if (promises_.whatIsLeft().empty() && world_.podsOn("").empty()) return;
      if (i > 2) giveUpPendingPods();
      if (i == 100 && std::ranges::any_of(world_.plan().missing,
                                          [&](const auto& each) { return isDeletedUnseen(each); }))
        skip(kLongTime);
    }
    if (!hasFailed()) require(false, "promise 4: after the trouble, " + promises_.whatIsLeft());
  }

  // Returns why the rebalancer has not finished yet, or an empty string if it has.
  std::string workLeft(base::WallTime since) {
    const rebalancing::Plan& plan = world_.plan();
    if (std::string left = promises_.whatIsLeft(); !left.empty()) return left;
    if (plan.planned < since) return "no new plan is made: " + plan.state;
    for (const auto& step : plan.steps) {
      if (!step.moves.empty()) return step.node.str() + " is not emptied: " + plan.state;
    }
    for (const auto& kept : plan.kept) {
      const auto pod = world_.pods.find(kept.pod.substr(kept.pod.find('/') + 1));
      const ModelWorkload* of = pod == world_.pods.end() ? nullptr : pod->second.workload;
      if (kept.cause == "Backoff" || kept.cause == "NotReady" || kept.cause == "TooYoung" ||
          (kept.cause == "UnknownController" && world_.may_read_controllers) ||
          (kept.cause == "Rollout" && (of == nullptr || of->revision == 0)))
        return fmt::format("{} is kept by {}: {}", kept.node, kept.cause, kept.message);
    }
    return {};
  }

  void finishPlans() {
    random_.openWindows();
    removes_nodes_ = true;
    std::string left;
    base::WallTime since = world_.clock.wallNow();
    for (int i = 0, idle = 3; i < 400 && !hasFailed(); ++i) {
      // A plan needs a few ticks to start.
      idle = promises_.drains() ? 0 : idle + 1;
      if (idle > 3) {
        skip(kLongTime);
        since = world_.clock.wallNow();
        idle = 0;
      }
      turn(seconds(15));
      giveUpPendingPods();
      left = workLeft(since);
      if (left.empty()) return;
    }
    if (!hasFailed()) require(false, "promise 4: the cluster does not come to rest: " + left);
  }

  // Checks that the plan was carried out exactly. The check is skipped if the scheduler cannot read
  // the controllers, because a replacement may then be larger than planned.
  void expectCarriedOut(const rebalancing::Plan& plan) {
    if (hasFailed() || !world_.may_read_controllers || is_outdated_) return;
    for (const auto& step : plan.steps)
      require(world_.podsOn(step.node).empty(), "R6: the plan did not free", step.node);
    require(elsewhere == 0, "R1: a replacement missed its target");
    require(unschedulable_pods == 0, "R5: a pod was Unschedulable");
  }

  ModelCluster& world_;
  RandomCluster random_;
  Promises promises_{world_};
  Troubles troubles_{world_, random_, promises_};
  const Plot plot_;
  const std::size_t die_at_;
  std::uint64_t noise_ = 0;  // The mean number of ticks between incidents, or 0 for none.
  bool removes_nodes_ = true;
  bool is_outdated_ = false;  // The first plan no longer applies.
  std::size_t calls_ = 0;
  std::string state_;
  std::size_t told_events_ = 0;
};

}  // namespace

StoryResult playStory(std::uint64_t seed, std::size_t die_at) {
  ModelCluster cluster("");
  return Story(cluster, seed, die_at).play();
}

std::vector<std::string> storySituations() {
  std::vector<std::string> all = Troubles::names();
  for (const std::string& each : Promises::situations()) all.push_back(each);
  for (const char* cause : kCauses) all.push_back(keptBy(cause));
  return all;
}

}  // namespace stowage::testing
