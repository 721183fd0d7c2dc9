#include "cmd/kubectl-stowage/group/report.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <array>
#include <cstdint>
#include <string_view>

#include "base/one_line.h"
#include "cmd/kubectl-stowage/cluster_messages.h"
#include "cmd/kubectl-stowage/table.h"
#include "statefulgroup/plan/budgets.h"
#include "statefulgroup/plan/desired.h"
#include "statefulgroup/plan/group_plan.h"
#include "statefulgroup/status/flights.h"
#include "statefulgroup/status/needed_voters.h"

namespace stowage::kubectl {

using statefulgroup::Member;
using statefulgroup::ShardView;

namespace {

// Returns why the pod does not run or is not ready, as far as its status shows.
std::string whyNotReady(const kubeapi::MemberPod& pod) {
  constexpr std::size_t kMaxMessageBytes = 100;
  const kubeapi::Condition* scheduled = kubeapi::findCondition(pod.conditions, "PodScheduled");
  if (scheduled != nullptr && scheduled->status == "False")
    return base::oneLine(scheduled->message, kMaxMessageBytes);
  for (const auto& container : pod.container_statuses) {
    if (!container.waiting_reason.empty())
      return fmt::format("{} waits: {}", container.name.view(), container.waiting_reason);
  }
  return base::oneLine(pod.reason, kMaxMessageBytes);
}

std::string operationText(std::optional<statefulgroup::OperationKind> kind,
                          std::optional<base::WallTime> start, base::WallTime now) {
  // The descriptions have the order of OperationKind.
  constexpr std::array<std::string_view, 5> kDoing = {"getting a new pod", "leaving",
                                                      "restarting in place", "resizing in place",
                                                      "getting a new volume"};
  const std::string_view what =
      kind ? kDoing.at(static_cast<std::size_t>(*kind)) : "being worked on";
  if (!start) return std::string(what);
  // The start time comes from the cluster and can have any value, so clamp it to avoid an overflow.
  constexpr base::Duration kMaxAge = std::chrono::hours(24 * 365);
  return fmt::format("{} for {}", what,
                     roughDuration(now - std::clamp(*start, now - kMaxAge, now)));
}

std::string describeOperation(const Member& member, base::WallTime now) {
  return operationText(member.operation->kind, member.operation->start, now);
}

// Describes an operation that is recorded only in the group's status, and not on a pod.
std::string describeOperation(const kubeapi::group::InFlight& flight, base::WallTime now) {
  return operationText(statefulgroup::kindOf(flight), flight.start_time, now);
}

// Returns the message of the hook that reports an unready member's role. The operator copies this
// message into the group's status.
std::string hookMessageOf(const Member& member, const kubeapi::StatefulGroup& group) {
  for (const auto& unhealthy : group.status.unhealthy_replicas) {
    if (unhealthy.pod == member.pod->meta.name) return fromCluster(unhealthy.message);
  }
  return {};
}

std::string noteOf(const Member& member, const statefulgroup::Observed& observed,
                   base::WallTime now) {
  const auto& group = *observed.group;
  if (!member.other_owner.empty()) return "the pod of that name belongs to " + member.other_owner;
  if (!member.hasPod()) return member.wanted ? "" : "only its claims are left";
  std::vector<std::string> parts;
  // A steered group knows from its StatefulSet which members are wanted.
  if (!member.wanted && (observed.statefulset || !group.spec.steers()))
    parts.emplace_back("not wanted any more");
  if (member.replacement_asked) parts.emplace_back("a new pod was requested");
  if (member.wanted && member.revisions.pod != group.status.update_revision &&
      statefulgroup::isHeld(group.spec, member.replica))
    parts.emplace_back("not updated, because it is below the partition");
  if (member.operation) parts.push_back(describeOperation(member, now));
  if (member.orphan) parts.emplace_back("without an owner");
  if (member.available() && member.agent.behind) parts.emplace_back("has not caught up");
  if (member.agent.problem) parts.push_back(fromCluster(member.agent.problem->text));
  if (!member.available()) {
    if (std::string message = hookMessageOf(member, group); !message.empty())
      parts.push_back(std::move(message));
    if (std::string problem = whyNotReady(*member.pod); !problem.empty())
      parts.push_back(std::move(problem));
  }
  std::int64_t restarts = 0;  // The sum over many containers could overflow 32 bits.
  for (const auto& container : member.pod->container_statuses) restarts += container.restarts;
  if (restarts > 0)
    parts.push_back(restarts == 1 ? "restarted once" : fmt::format("{} restarts", restarts));
  return fmt::format("{}", fmt::join(parts, "; "));
}

MemberReport memberReport(const Member& member, const statefulgroup::Observed& observed,
                          base::WallTime now) {
  MemberReport report;
  report.pod = statefulgroup::Names(*observed.group).pod(member.replica);
  report.ordinal = member.replica.ordinal;
  report.state = member.available() && member.agent.behind ? "behind" : text(member.phase);
  report.target = member.revisions.target.str();
  if (member.hasPod()) {
    report.role = member.agent.role.role.str();
    report.node = member.pod->node_name.str();
    report.revision = member.revisions.pod.str();
    if (member.pod->meta.creation_time) report.age = now - *member.pod->meta.creation_time;
    const auto* ready = kubeapi::findCondition(member.pod->conditions, "Ready");
    if (ready != nullptr && ready->status != "True" && ready->last_transition_time)
      report.unready = now - *ready->last_transition_time;
  }
  report.note = noteOf(member, observed, now);
  return report;
}

ShardReport shardReport(const ShardView& shard, const statefulgroup::ObservedBudget& budget,
                        const statefulgroup::Observed& observed, base::WallTime now) {
  const statefulgroup::Names names(*observed.group);
  const auto& group = *observed.group;
  ShardReport report;
  report.index = shard.index;
  report.available_voters = shard.votersInSync();
  const bool hibernated = group.spec.run_policy == kubeapi::group::RunPolicy::kHibernated;
  report.min_available = hibernated ? 0 : statefulgroup::neededVoters(shard, group).healthy;
  if (budget.budget) report.disruptions_allowed = budget.budget->disruptions_allowed;
  for (const Member& member : shard.members) {
    report.wanted += member.wanted ? 1 : 0;
    report.available += member.inSync() ? 1 : 0;
    report.voters += member.wanted && member.voter ? 1 : 0;
    report.updated +=
        member.hasPod() && member.revisions.pod == group.status.update_revision ? 1 : 0;
    if (member.hasPod() && member.operation && report.doing.empty())
      report.doing =
          fmt::format("{}: {}", names.pod(member.replica), describeOperation(member, now));
    report.members.push_back(memberReport(member, observed, now));
  }
  for (const auto& status : group.status.shards) {
    if (status.index != shard.index) continue;
    report.leader = status.leader.str();
    report.waits_for = fromCluster(status.reason);
    report.rule = status.rule;
    if (status.in_flight && report.doing.empty())
      report.doing = fmt::format("{}: {}", names.pod({shard.index, status.in_flight->ordinal}),
                                 describeOperation(*status.in_flight, now));
  }
  return report;
}

}  // namespace

GroupReport reportOf(const statefulgroup::Observed& observed, base::WallTime now) {
  const kubeapi::StatefulGroup& group = *observed.group;
  GroupReport report;
  report.ns = group.meta.ns.str();
  report.name = group.meta.name.str();
  report.replicas = group.spec.replicas;
  report.deleting = group.meta.deletion_time.has_value();
  report.steers = group.spec.steers();
  report.has_agent = group.spec.agent.has_value();
  report.paused = group.spec.management_policy == kubeapi::group::ManagementPolicy::kPaused;
  report.hibernated = group.spec.run_policy == kubeapi::group::RunPolicy::kHibernated;
  report.seen = group.status.observed_generation >= group.meta.generation;
  report.current_revision = group.status.current_revision.str();
  report.update_revision = group.status.update_revision.str();
  report.conditions = group.status.conditions;
  for (kubeapi::Condition& each : report.conditions) each.message = fromCluster(each.message);
  for (const auto& revision : observed.revisions)
    report.revisions.emplace_back(revision->meta.name.str(), revision->revision);
  const statefulgroup::Targets targets{group.status.update_revision, group.status.current_revision};
  const statefulgroup::Names names(group);
  const auto view = statefulgroup::observeGroup(observed, names, targets, now);
  report.rolled_back_from = view.rolled_back_from.str();
  for (std::size_t i = 0; i < view.shards.size(); ++i)
    report.shards.push_back(shardReport(view.shards[i], view.budgets.shards[i], observed, now));
  return report;
}

std::string revisionLabel(const GroupReport& report, const std::string& name) {
  for (const auto& [known, number] : report.revisions) {
    if (known == name) return std::to_string(number);
  }
  return name;
}

}  // namespace stowage::kubectl
