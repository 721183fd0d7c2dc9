#include "rebalancing/plan_usage.h"

#include <algorithm>

#include "input/read/autoscaler_status.h"
#include "planning/cost/memory_loads.h"
#include "planning/rules/node_autoscaler.h"
#include "rebalancing/move_rules.h"
#include "snapshot/pod_moves.h"

namespace stowage::rebalancing {
namespace {

// Cluster Autoscaler reports no groups while it restarts, but their minimum sizes still hold.
std::shared_ptr<const snapshot::AutoscalerStatus> autoscalerStatusFor(Cluster& cluster,
                                                                      const Plan& last) {
  auto status = input::readAutoscalerStatus(cluster.autoscalerStatus());
  if (status == nullptr || status->error.empty() || last.autoscaler_status == nullptr)
    return status;
  auto earlier = std::make_shared<snapshot::AutoscalerStatus>(*last.autoscaler_status);
  earlier->error = status->error;
  return earlier;
}

}  // namespace

Plan makePlanWithUsage(const MoveRules& rules, Cluster& cluster, const Plan& last,
                       const std::stop_token& stop) {
  const auto status = autoscalerStatusFor(cluster, last);
  // A node autoscaler adds a node for the next run of a Job, so the list is not needed beside one.
  const bool has_autoscaler =
      (status != nullptr && !status->groups.empty()) ||
      planning::nodeAutoscalerOf(rules.snapshot()) != planning::NodeAutoscaler::kNone;
  const auto succeeded = has_autoscaler ? std::vector<kubeapi::PodPtr>() : cluster.succeededPods();
  const auto usage = cluster.podUsage();
  auto sample = usage.value_or(nullptr);
  if (!usage && usage.error().code() != base::Code::kNotFound &&
      usage.error().code() != base::Code::kForbidden)
    sample = usageAfterMoves(rules, last);
  Plan plan =
      makePlan(rules, {}, stop, sample, status, succeeded.value_or(std::vector<kubeapi::PodPtr>()));
  if (!succeeded)
    plan.notes.push_back("finished Jobs were not considered: " + succeeded.error().message());
  if (!usage) {
    plan.notes.push_back((plan.usage == nullptr ? "only requests were counted: "
                                                : "the usage is that of an earlier plan: ") +
                         usage.error().message());
  }
  return plan;
}

std::shared_ptr<const snapshot::UsageSample> usageAfterMoves(const MoveRules& rules,
                                                             const Plan& plan) {
  if (plan.usage == nullptr) return nullptr;
  auto sample = std::make_shared<snapshot::UsageSample>(*plan.usage);
  for (const Plan::Step& step : plan.steps) {
    for (const Plan::Move& move : step.moves) {
      const snapshot::PodUsage* used = plan.usage->find(*move.pod);
      if (used == nullptr || move.phase == Phase::kPending) continue;
      const auto pods = rules.workloadOf(*move.pod);
      const auto replacement = std::ranges::find_if(pods, [&](const kubeapi::PodPtr& pod) {
        return pod->spec.node_name == move.to && sample->find(*pod) == nullptr;
      });
      if (replacement != pods.end()) sample->pods[kubeapi::objectKey((*replacement)->meta)] = *used;
    }
  }
  return sample;
}

std::string whyMemoryIsShort(const MoveRules& rules, const Plan& plan, const Plan::Step& next) {
  if (plan.usage == nullptr) return {};
  snapshot::Snapshot snapshot = rules.snapshot();
  snapshot.usage = usageAfterMoves(rules, plan);
  planning::MemoryLoads memory(snapshot);
  for (const Plan::Step& step : plan.steps) {
    if (&step != &next && step.phase != Phase::kRunning) continue;
    for (const Plan::Move& move : step.moves) {
      if (move.phase == Phase::kPending && rules.current(*move.pod) != nullptr)
        memory.add(*rules.workloads().replacementOf(move.pod), move.to);
    }
  }
  for (const Plan::Move& move : next.moves) {
    if (move.phase == Phase::kPending && memory.isOverloaded(move.to))
      return "the memory usage of its pods would overload " + move.to.str();
  }
  return {};
}

}  // namespace stowage::rebalancing
