#include "cmd/kubectl-stowage/simulate/saving_sentences.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "cmd/kubectl-stowage/simulate/outline.h"
#include "cmd/kubectl-stowage/simulate/saving_actions.h"

namespace stowage::kubectl {
namespace {

using planning::Capacity;
using planning::Cause;
using planning::Saving;
using planning::SavingObstacle;

constexpr std::size_t kMostObstacles = 3;

struct ObstacleText {
  std::string what;    // follows "3 workloads"
  std::string remedy;  // what the user can do, and what it costs
};

// Each remedy lifts one rule alone, or else says what more it gives up.
ObstacleText obstacleTextOf(const SavingObstacle& obstacle) {
  if (obstacle.yields_to_start_first)
    return {"whose replacement pod must start first", "Use --start-first"};
  switch (obstacle.cause) {
    case Cause::kOnlyReplica:
      return {"with a single ready replica",
              "Add a replica, or use --allow-brief-outage NAMESPACE"};
    case Cause::kLocalData:
      return {"with emptyDir or hostPath data",
              "If the data may be lost, list the volumes in the annotation "
              "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes. Data in a claim must "
              "be migrated"};
    case Cause::kOtherController:
      return {"of Jobs or operators",
              "The annotation stowage.dev/movable=true accepts a restart, an outage and the loss "
              "of emptyDir and hostPath data"};
    case Cause::kCritical:
      return {"with a critical priority", "If they may be evicted, add a PodDisruptionBudget"};
    case Cause::kZones:
      return {"spread over zones", "--relax zones gives up their safety from the loss of a zone"};
    case Cause::kPreference:
      return {"with soft affinity or spreading", "--relax preferences gives these up"};
    case Cause::kHeadroom:
      return {"Spare capacity for a node failure",
              "If an autoscaler replaces nodes quickly, use --relax headroom"};
    case Cause::kBudget:
      return {"whose PodDisruptionBudget allows no eviction", "Let it allow one, or add a replica"};
    case Cause::kOptOut:
      return {"with an annotation against evictions", "Remove it, or keep such pods on few nodes"};
    case Cause::kNodeOptOut:
      return {"An annotation against scale-down", "Remove it where it is no longer needed"};
    case Cause::kLocalVolume:
      return {"A local PersistentVolume", "Only a move of its data frees such a node"};
    case Cause::kNoController:
      return {"without a controller", "Run such pods in a Deployment"};
    case Cause::kNotSimulated:
      return {"whose move cannot be simulated",
              "They are tied to their nodes, use an unsupported feature, or have volumes that the "
              "input lacks"};
    case Cause::kNotReady:
      return {"with a pod that is not ready", "Repair the pods, or ask again later"};
    default:
      return {fmt::format("that may not move ({})", causeText(obstacle.cause).summary),
              "Keep such pods on few nodes"};
  }
}

std::string whyNothingIsSaved(const Saving& saving, const SavingAdvice& advice) {
  const std::size_t undrainable = advice.next_steps.undrainable_workers;
  if (saving.workers.nodes == 0) {
    std::set<std::string> kinds;
    for (const planning::PricedNode& node : saving.nodes)
      kinds.insert(causeText(*node.stays).summary);
    return fmt::format("there is no worker node (all are {})", fmt::join(kinds, " or "));
  }
  if (saving.workers.nodes == 1) return "the cluster has only one worker node";
  if (isWellPacked(saving, advice)) return "the cluster is well packed";
  if (undrainable == 0) return "the cluster is as well packed as its rules allow";
  if (undrainable == saving.workers.nodes)
    return "each worker has a pod or a setting that forbids a drain";
  return fmt::format("{} may not be drained, and the rest is well packed",
                     counted(undrainable, "node"));
}

}  // namespace

std::string roundedAmount(double amount) {
  const std::string text = fmt::format("{:.{}f}", amount, amount < 10 ? 1 : 0);
  return text.ends_with(".0") ? text.substr(0, text.size() - 2) : text;
}

std::string moneyText(double cost, const Saving& saving, const PriceUnit& unit) {
  const std::string share = shareText(cost, saving.workers.cost);
  return saving.priced ? fmt::format("{} ({})", unit.text(cost), share) : share + " of the cost";
}

bool isWellPacked(const Saving& saving, const SavingAdvice& advice) {
  return advice.next_steps.undrainable_workers < saving.workers.nodes &&
         std::ranges::none_of(
             advice.utilization.pools,
             [](const auto& pool) { return pool.limiting_resource.empty(); });
}

std::vector<SavingObstacle> relevantObstacles(const Answer& answer) {
  const Saving& saving = *savingOf(answer);
  const planning::NextSteps& steps = answer.advice.next_steps;
  if (saving.freed.nodes > 0 || !steps.smallest.empty()) return saving.obstacles;
  return isWellPacked(saving, answer.advice) ? std::vector<SavingObstacle>()
                                             : steps.remaining_obstacles;
}

std::string savingHeadline(const Answer& answer) {
  const Saving& saving = *savingOf(answer);
  if (saving.freed.nodes > 0)
    return fmt::format("You can save {} by removing {} of {}{}.",
                       moneyText(saving.freed.cost, saving, answer.unit), saving.freed.nodes,
                       counted(saving.workers.nodes, "worker node"),
                       saving.overloads_cpu ? ", but that overloads the CPU of others" : "");
  const std::vector<SavingAction> actions = savingActionsOf(answer);
  if (!actions.empty())
    return fmt::format("You can save {}, but only with the changes below.",
                       moneyText(actions.front().saves, saving, answer.unit));
  return fmt::format("No node can be removed: {}.", whyNothingIsSaved(saving, answer.advice));
}

std::string rebalancerSentence(const Answer& answer) {
  const Saving& saving = *savingOf(answer);
  const auto& [freed, obstacle, overloads_cpu, autoscaler] = answer.advice.rebalancer;
  if (freed.nodes == 0 && saving.freed.nodes == 0) return {};
  std::string text =
      fmt::format("Without manual drains, the rebalancer saves {}",
                  freed.nodes == 0 ? "nothing" : moneyText(freed.cost, saving, answer.unit));
  if (freed.nodes > 0 && answer.invocation.has_own_prices)
    text += " if you give it the same prices (--price-values)";
  if (overloads_cpu) text += ", but overloads the CPU of nodes";
  if (!autoscaler.empty())
    return fmt::format("{}. Leave it off, and let {} consolidate (docs/guides/savings.md).", text,
                       autoscaler);
  if (!obstacle || !planning::savesMore(saving.freed, freed)) return text + ".";
  return fmt::format(
      "{}. It does not empty {}{}: {}.", text, obstacle->node.view(),
      obstacle->pod == nullptr ? "" : " because of pod " + kubeapi::objectKey(obstacle->pod->meta),
      obstacle->why);
}

std::string placementSentence(const planning::Comparison& comparison, const PriceUnit& unit) {
  const Saving& saving = comparison.saving;
  const planning::Occupation& row = comparison.occupations[comparison.of_stowage];
  const Capacity empty = capacityOf(saving.nodes, row.loads, false);
  std::string text = "As pods are recreated, placement ";
  if (empty.nodes == 0) {
    text += "empties no node";
  } else {
    text += fmt::format("saves {}: {} empty", moneyText(empty.cost, saving, unit),
                        empty.nodes == 1 ? "1 node is" : counted(empty.nodes, "node") + " are");
  }
  if (row.waiting > 0)
    text += fmt::format(", but {} no node",
                        row.waiting == 1 ? "1 pod finds" : counted(row.waiting, "pod") + " find");
  return text + (empty.nodes > 0 && saving.freed.nodes > 0 ? ". It overlaps with the plan." : ".");
}

std::vector<std::string> obstacleSentences(const std::vector<SavingObstacle>& obstacles) {
  std::vector<std::string> lines;
  for (const SavingObstacle& obstacle : obstacles) {
    if (lines.size() == kMostObstacles) break;
    const auto [what, remedy] = obstacleTextOf(obstacle);
    const std::string nodes = counted(obstacle.kept.nodes, "node");
    std::string line = "- ";
    if (obstacle.workloads == 0) {
      line += fmt::format("{} keeps {}.", what, nodes);
    } else {
      line += fmt::format("{} {} keep{} {}{} {}.", counted(obstacle.workloads, "workload"), what,
                          obstacle.workloads == 1 ? "s" : "", nodes,
                          obstacle.workloads == 1 ? ":" : ", such as", obstacle.example);
    }
    lines.push_back(line + " " + remedy + ".");
  }
  return lines;
}

}  // namespace stowage::kubectl
