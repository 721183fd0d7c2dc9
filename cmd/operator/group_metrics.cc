#include "cmd/operator/group_metrics.h"

#include <algorithm>
#include <array>
#include <limits>
#include <optional>
#include <string_view>
#include <tuple>
#include <utility>

#include "kubeapi/pod.h"
#include "statefulgroup/plan/desired.h"
#include "statefulgroup/quorum.h"
#include "statefulgroup/status/group_status.h"

namespace stowage::operator_cmd {

using kubeapi::StatefulGroup;
using serving::SeriesFamily;
using statefulgroup::MinAvailableTimes;

namespace {

constexpr std::array<const char*, 7> kConditions = {
    "Ready", "Available", "Progressing", "Degraded", "TemplateValid", "Spread", "StorageResizing"};
// These reasons of the Progressing condition mean that a rollout is stuck. The status False is not
// enough, because an idle group has it too.
constexpr std::array<std::string_view, 2> kStuck = {"ProgressDeadlineExceeded", "RolledBack"};

enum Family : std::size_t {
  kShards,
  kQuorate,
  kReplicas,
  kHeadroom,
  kLeaderless,
  kCondition,
  kRolloutStuck,
  kBudgetsOff,
  kSkewed,
  kUnhealthy,
  kQuarantined,
  kTimeAtFloor,
  kTimeBelowFloor,
};

const std::vector<base::MetricFamily>& families() {
  using base::MetricType;
  static const std::vector<base::MetricFamily> kFamilies = {
      {MetricType::kGauge,
       "stowage_group_shards",
       "Desired shards of the group.",
       {"group", "namespace"},
       {}},
      {MetricType::kGauge,
       "stowage_group_quorate_shards",
       "Shards that have their quorum.",
       {"group", "namespace"},
       {}},
      {MetricType::kGauge,
       "stowage_group_replicas",
       "Replicas of all shards of the group, by state: desired, ready, available, updated.",
       {"group", "namespace", "state"},
       {}},
      {MetricType::kGauge,
       "stowage_shard_headroom_min",
       "Available voters above the minimum, in the shard with the fewest. Below zero, a shard has "
       "lost its quorum. Absent while the group is hibernated, deleted or started for the first "
       "time.",
       {"group", "namespace"},
       {}},
      {MetricType::kGauge,
       "stowage_group_no_leader",
       "1 if a shard of the group has enough available members, and no ready leader.",
       {"group", "namespace"},
       {}},
      {MetricType::kGauge,
       "stowage_group_condition",
       "1 if the condition of the group is True, 0 if it is False, absent if it is Unknown. Type: "
       "Ready, Available, Progressing, Degraded, TemplateValid, Spread or StorageResizing. For "
       "BudgetsSynced see stowage_group_budgets_off.",
       {"group", "namespace", "type"},
       {}},
      {MetricType::kGauge,
       "stowage_group_rollout_stuck",
       "1 if the rollout of the group is past its deadline or was rolled back automatically.",
       {"group", "namespace"},
       {}},
      {MetricType::kGauge,
       "stowage_group_budgets_off",
       "1 if the group's PodDisruptionBudgets are not in force, or another one selects its pods.",
       {"group", "namespace"},
       {}},
      {MetricType::kGauge,
       "stowage_group_skewed",
       "1 if one node or zone has too many of the group's voters or leaders, although their pods "
       "could be spread.",
       {"group", "namespace"},
       {}},
      {MetricType::kGauge,
       "stowage_group_unhealthy_replicas",
       "Unhealthy replicas of the group.",
       {"group", "namespace"},
       {}},
      {MetricType::kGauge,
       "stowage_claims_quarantined",
       "Claims of former members of a consensus. The operator does not use them again until you "
       "allow it.",
       {"group", "namespace"},
       {}},
      {MetricType::kCounter,
       "stowage_time_at_floor_seconds_total",
       "Seconds in which a shard lacked a member and could spare no other. Cause: voluntary (an "
       "operation of the operator) or involuntary. Only the leader counts.",
       {"cause", "group", "namespace"},
       {}},
      {MetricType::kCounter,
       "stowage_time_below_floor_seconds_total",
       "Seconds in which a shard had fewer available members than its minimum, after it had "
       "reached the minimum once. Cause: voluntary (must stay 0) or involuntary. Only the leader "
       "counts.",
       {"cause", "group", "namespace"},
       {}},
  };
  return kFamilies;
}

base::MetricLabels labelsOf(const StatefulGroup& group) {
  return {{"namespace", group.meta.ns.str()}, {"group", group.meta.name.str()}};
}

base::MetricLabels with(base::MetricLabels labels, const char* name, const char* value) {
  labels.emplace_back(name, value);
  return labels;
}

// Returns the smallest number of spare voters in any shard of the group. Returns nullopt, so that
// no alert fires, if the group is hibernated, being deleted or starting for the first time. It also
// returns nullopt if the spec is unreadable: the status is then stale, and the Degraded condition
// reports the problem.
std::optional<int> headroom(const StatefulGroup& group) {
  if (group.spec.run_policy == kubeapi::group::RunPolicy::kHibernated || group.meta.deletion_time ||
      !group.unreadable.empty())
    return std::nullopt;
  const kubeapi::Condition* available =
      kubeapi::findCondition(group.status.conditions, "Available");
  if (available != nullptr && available->reason == "Forming") return std::nullopt;
  const bool lacks_members =
      available != nullptr &&
      (available->reason == "QuorumLost" || available->reason == statefulgroup::kNotServing);
  std::optional<int> least;
  for (const auto& shard : group.status.shards) {
    if (!shard.available_voters) continue;
    const int needed = std::max(shard.min_healthy, statefulgroup::servingVoters(group.spec));
    const int spare = *shard.available_voters - needed;
    // A newly added shard starts below its minimum. Ignore it, unless the Available condition
    // reports that members are missing.
    const int established = group.status.established_shards;
    const bool is_added =
        established > 0 && shard.index >= established && shard.index < group.spec.shards;
    if (is_added && spare < 0 && !lacks_members) continue;
    least = std::min(least.value_or(spare), spare);
  }
  return least;
}

bool conditionIs(const StatefulGroup& group, const char* type, const char* status) {
  const kubeapi::Condition* condition = kubeapi::findCondition(group.status.conditions, type);
  return condition != nullptr && condition->status == status;
}

bool rolloutStuck(const StatefulGroup& group) {
  const kubeapi::Condition* progressing =
      kubeapi::findCondition(group.status.conditions, "Progressing");
  return progressing != nullptr &&
         std::find(kStuck.begin(), kStuck.end(), progressing->reason) != kStuck.end();
}

// Check the reason and not the status. Spread is also False if the cluster has too few zones, which
// moving pods cannot fix.
bool isSkewed(const StatefulGroup& group) {
  const kubeapi::Condition* spread = kubeapi::findCondition(group.status.conditions, "Spread");
  return spread != nullptr &&
         (spread->reason == "Skewed" || spread->reason == "LeadersConcentrated");
}

// Check all conditions, because a group that has never had a leader reports NoLeader only in the
// Ready condition.
bool hasNoLeader(const StatefulGroup& group) {
  return std::any_of(group.status.conditions.begin(), group.status.conditions.end(),
                     [](const auto& one) { return one.reason == statefulgroup::kNoLeader; });
}

// Returns whether one of the chart's alerts applies to this group
// (charts/stowage/files/rules/operator.yaml).
bool alerts(const StatefulGroup& group) {
  return headroom(group).value_or(0) < 0 || hasNoLeader(group) ||
         conditionIs(group, "Degraded", "True") || conditionIs(group, "TemplateValid", "False") ||
         rolloutStuck(group) || conditionIs(group, "BudgetsSynced", "False") || isSkewed(group);
}

std::vector<kubeapi::StatefulGroupPtr> shownGroups(
    const std::vector<kubeapi::StatefulGroupPtr>& groups) {
  if (groups.size() <= kMaxShownGroups) return groups;
  // Every namespace's first group ranks before any namespace's second group.
  using Rank = std::tuple<bool, std::size_t, std::string_view, std::size_t>;
  std::map<std::pair<bool, std::string_view>, std::size_t> turns;
  std::vector<Rank> ranks;
  ranks.reserve(groups.size());
  for (std::size_t i = 0; i < groups.size(); ++i) {
    const bool quiet = !alerts(*groups[i]);
    const std::string_view ns = groups[i]->meta.ns.view();
    ranks.emplace_back(quiet, turns[{quiet, ns}]++, ns, i);
  }
  std::nth_element(ranks.begin(), ranks.begin() + kMaxShownGroups, ranks.end());
  std::vector<kubeapi::StatefulGroupPtr> shown;
  shown.reserve(kMaxShownGroups);
  for (std::size_t i = 0; i < kMaxShownGroups; ++i) shown.push_back(groups[std::get<3>(ranks[i])]);
  return shown;
}

void addMinAvailableTimes(const base::MetricLabels& labels,
                          const MinAvailableTimes::Seconds& seconds,
                          std::vector<SeriesFamily>& out) {
  const auto add = [&](Family family, const char* cause, MinAvailableTimes::State state) {
    out[family].series.emplace_back(with(labels, "cause", cause), seconds.at(state));
  };
  add(kTimeAtFloor, "voluntary", MinAvailableTimes::kAtVoluntary);
  add(kTimeAtFloor, "involuntary", MinAvailableTimes::kAtInvoluntary);
  add(kTimeBelowFloor, "voluntary", MinAvailableTimes::kBelowVoluntary);
  add(kTimeBelowFloor, "involuntary", MinAvailableTimes::kBelowInvoluntary);
}

}  // namespace

const std::vector<base::MetricFamily>& groupMetricFamilies() { return families(); }

std::vector<SeriesFamily> groupMetrics(const GroupFacts& facts) {
  std::vector<SeriesFamily> out;
  const std::vector<kubeapi::StatefulGroupPtr> shown = shownGroups(facts.groups);
  for (const auto& family : families())
    out.push_back({family.name, family.help, {}, family.type, facts.groups.size() - shown.size()});
  for (const auto& group : shown) {
    const base::MetricLabels labels = labelsOf(*group);
    const auto& status = group->status;
    out[kShards].series.emplace_back(labels, group->spec.shards);
    out[kQuorate].series.emplace_back(labels, status.quorate_shards);
    const int desired = group->spec.shards * group->spec.replicas;
    for (const auto& [state, count] : std::initializer_list<std::pair<const char*, int>>{
             {"desired", desired},
             {"ready", status.ready_replicas},
             {"available", status.available_replicas},
             {"updated", status.updated_replicas}})
      out[kReplicas].series.emplace_back(with(labels, "state", state), count);
    if (const auto least = headroom(*group)) out[kHeadroom].series.emplace_back(labels, *least);
    for (const char* type : kConditions) {
      const kubeapi::Condition* condition = kubeapi::findCondition(status.conditions, type);
      if (condition != nullptr && condition->status != "Unknown")
        out[kCondition].series.emplace_back(with(labels, "type", type),
                                            condition->status == "True" ? 1 : 0);
    }
    out[kLeaderless].series.emplace_back(labels, hasNoLeader(*group) ? 1 : 0);
    out[kRolloutStuck].series.emplace_back(labels, rolloutStuck(*group) ? 1 : 0);
    out[kBudgetsOff].series.emplace_back(labels, conditionIs(*group, "BudgetsSynced", "False"));
    out[kSkewed].series.emplace_back(labels, isSkewed(*group) ? 1 : 0);
    out[kUnhealthy].series.emplace_back(labels, static_cast<int>(status.unhealthy_replicas.size()) +
                                                    status.unhealthy_replicas_omitted);
    const std::string key = kubeapi::objectKey(group->meta);
    const auto quarantined = facts.quarantined.find(key);
    // If the group reuses claims automatically, report 0, because its quarantined claims need no
    // action by a user.
    const bool waits =
        quarantined != facts.quarantined.end() && !statefulgroup::reusesClaims(group->spec);
    out[kQuarantined].series.emplace_back(labels, waits ? quarantined->second : 0);
    if (const auto times = facts.min_available_times.find(key);
        times != facts.min_available_times.end())
      addMinAvailableTimes(labels, times->second, out);
  }
  return out;
}

}  // namespace stowage::operator_cmd
