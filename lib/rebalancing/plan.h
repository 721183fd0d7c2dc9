// Plan: the nodes that the rebalancer empties, how far it has come, and why the other nodes stay.
// Plain values and pure functions.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <stop_token>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.h"
#include "base/status.h"
#include "kubeapi/pod.h"
#include "planning/search/headroom_baseline.h"
#include "snapshot/progress.h"

namespace stowage::snapshot {
struct AutoscalerStatus;
struct UsageSample;
}  // namespace stowage::snapshot

namespace stowage::rebalancing {

class MoveRules;
struct History;

enum class Phase : std::uint8_t { kPending, kRunning, kSucceeded, kFailed, kSkipped };
const char* phaseName(Phase phase);
inline bool hasEnded(Phase phase) { return phase > Phase::kRunning; }

struct Plan {
  struct Move {
    kubeapi::PodPtr pod;  // as it was planned; from JSON, only with namespace and name
    base::Symbol to;
    Phase phase = Phase::kPending;
    bool to_empty_node = false;  // The plan uses an empty target, to remove a more expensive node.
    bool starts_first = false;   // as planned, and then as carried out
  };
  struct Step {
    base::Symbol node;
    double cost = 0;
    std::vector<Move> moves = {};  // It is empty if the node has no pods to move.
    Phase phase = Phase::kPending;
    std::string message = {};  // what it waits for, or why it has ended early
  };
  struct EarlierStep {
    base::WallTime planned;
    Step step;
  };
  struct Kept {
    std::string node;
    std::string cause;  // planning::CauseText::name
    std::string pod;    // "namespace/name"; empty: the cause is the node's own
    std::string message;
  };
  struct Missing {
    std::string pod;  // The evicted pod, as "namespace/name".
    std::string workload;
    base::WallTime since;
    std::string message;
  };
  struct Released {
    std::string pod;  // "namespace/name"
    std::string node;
    std::string purpose;  // snapshot::purposeName()
    base::WallTime since;
    std::string message;
  };

  std::string mode;
  std::string state;  // what the rebalancer does or waits for
  base::WallTime planned{};
  double worker_cost = 0;
  double freed_cost = 0;  // by all steps
  std::vector<Step> steps;
  std::vector<Kept> kept;
  std::vector<EarlierStep> earlier;  // the last ones that were carried out, the newest first
  // The pods missing after failed moves, also of other plans and leaders.
  std::vector<Missing> missing;
  std::vector<std::string> notes;  // planning::Saving::notes
  std::vector<Released> released;
  std::vector<Kept> blocking;           // pods that hold up a drain by others, and are not released
  planning::HeadroomBaseline headroom;  // not part of the JSON
  // A running plan keeps this sample, so that fluctuating usage does not interrupt it.
  std::shared_ptr<const snapshot::UsageSample> usage;
  std::shared_ptr<const snapshot::AutoscalerStatus> autoscaler_status;  // not part of the JSON
};

// Returns whether the node stays for the minimum size of its pool. Even if such a node is empty, no
// autoscaler removes it.
bool staysForPoolMinimum(const Plan& plan, const base::Symbol& node);

std::vector<Plan::Missing> missingPods(const History& history);

// Uses planning::planRemovals(). Equal clusters give equal plans, in whatever order they were read.
// Without `usage` or `autoscaler_status`, that of the snapshot counts.
Plan makePlan(const MoveRules& rules, const snapshot::Progress& progress = {},
              const std::stop_token& stop = {},
              std::shared_ptr<const snapshot::UsageSample> usage = {},
              std::shared_ptr<const snapshot::AutoscalerStatus> autoscaler_status = {},
              std::span<const kubeapi::PodPtr> succeeded_pods = {});

// Returns why the steps so far and `next` would take away the cluster's spare capacity for a node
// failure, or "".
std::string whyHeadroomIsLost(const MoveRules& rules, const Plan& plan, const Plan::Step& next);

// docs/reference/rebalancer.md has the format.
std::string planJson(const Plan& plan);
base::Result<Plan> planFromJson(std::string_view json);

}  // namespace stowage::rebalancing
