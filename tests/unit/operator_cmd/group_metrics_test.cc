#include "cmd/operator/group_metrics.h"

#include <fmt/format.h>
#include <gmock/gmock.h>

#include <algorithm>

namespace stowage::operator_cmd {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

TEST(GroupMetrics, FollowCreatedAndDeletedGroups) {
  auto group = std::make_shared<kubeapi::StatefulGroup>();
  group->meta.ns = "shop";
  group->meta.name = "db";
  group->spec.shards = 2;
  group->status.quorate_shards = 1;
  group->status.ready_replicas = 4;
  group->status.shards = {{}, {}};
  group->status.shards[0].available = 5;
  group->status.shards[0].available_voters = 5;
  group->status.shards[0].min_healthy = 2;
  group->status.shards[1].available = 4;  // three of them are learners
  group->status.shards[1].available_voters = 1;
  group->status.shards[1].min_healthy = 2;
  group->status.unhealthy_replicas.resize(2);
  group->status.unhealthy_replicas_omitted = 5;
  group->status.conditions.push_back({"Available", "False", "QuorumLost", "", {}, 1});
  group->status.conditions.push_back({"BudgetsSynced", "False", "Conflict", "", {}, 1});
  group->status.conditions.push_back(
      {"Progressing", "False", "ProgressDeadlineExceeded", "", {}, 1});
  group->spec.membership.mode = kubeapi::group::HookMode::kHttp;
  GroupFacts facts{{group}, {{"shop/db", 3}, {"shop/gone", 1}}, {{"shop/db", {1, 2.5, 0, 4}}}};
  serving::MetricsRegistry registry("test");
  registry.collectSeries(groupMetricFamilies(), [&] { return groupMetrics(facts); });
  const std::string text = registry.render();
  EXPECT_THAT(text, HasSubstr("stowage_group_shards{group=\"db\",namespace=\"shop\"} 2\n"));
  EXPECT_THAT(text, HasSubstr("stowage_shard_headroom_min{group=\"db\",namespace=\"shop\"} -1\n"));
  EXPECT_THAT(text, HasSubstr("state=\"desired\"} 6\n"));
  EXPECT_THAT(text,
              HasSubstr("stowage_group_unhealthy_replicas{group=\"db\",namespace=\"shop\"} 7\n"));
  EXPECT_THAT(text, HasSubstr("type=\"Available\"} 0\n"));
  EXPECT_THAT(text, HasSubstr("stowage_group_budgets_off{group=\"db\",namespace=\"shop\"} 1\n"));
  EXPECT_THAT(text, HasSubstr("stowage_group_rollout_stuck{group=\"db\",namespace=\"shop\"} 1\n"));
  EXPECT_THAT(text, HasSubstr("stowage_claims_quarantined{group=\"db\",namespace=\"shop\"} 3\n"));
  EXPECT_THAT(text, HasSubstr("# TYPE stowage_time_at_floor_seconds_total counter\n"));
  const auto time = [&](const char* family, const char* cause, const char* seconds) {
    return std::string(family) + "{cause=\"" + cause + "\",group=\"db\",namespace=\"shop\"} " +
           seconds + "\n";
  };
  EXPECT_THAT(text, HasSubstr(time("stowage_time_at_floor_seconds_total", "voluntary", "1")));
  EXPECT_THAT(text, HasSubstr(time("stowage_time_at_floor_seconds_total", "involuntary", "2.5")));
  EXPECT_THAT(text, HasSubstr(time("stowage_time_below_floor_seconds_total", "voluntary", "0")));
  EXPECT_THAT(text, HasSubstr(time("stowage_time_below_floor_seconds_total", "involuntary", "4")));
  EXPECT_THAT(text, Not(HasSubstr("gone")));
  // Without membership hooks, retained claims are reused, so they do not count as quarantined.
  group->spec.membership.mode = kubeapi::group::HookMode::kNone;
  EXPECT_THAT(registry.render(),
              HasSubstr("stowage_claims_quarantined{group=\"db\",namespace=\"shop\"} 0\n"));
  // A status from an older operator lacks availableVoters, so the metric uses `available` instead.
  group->status.shards[1].available_voters.reset();
  EXPECT_THAT(registry.render(),
              HasSubstr("stowage_shard_headroom_min{group=\"db\",namespace=\"shop\"} 3\n"));
  EXPECT_THAT(text, HasSubstr("stowage_group_no_leader{group=\"db\",namespace=\"shop\"} 0\n"));
  group->status.conditions[0].reason = "NoLeader";
  EXPECT_THAT(registry.render(),
              HasSubstr("stowage_group_no_leader{group=\"db\",namespace=\"shop\"} 1\n"));
  group->status.conditions.push_back({"Spread", "False", "", "", {}, 1});
  for (const auto& [reason, value] :
       {std::pair("TooFewDomains", 0), {"Skewed", 1}, {"LeadersConcentrated", 1}}) {
    group->status.conditions.back().reason = reason;
    EXPECT_THAT(registry.render(),
                HasSubstr(fmt::format(
                    "stowage_group_skewed{{group=\"db\",namespace=\"shop\"}} {}\n", value)));
  }
  // Headroom is the number of available voters above the minimum. A group that is starting for the
  // first time has no headroom series.
  group->status.conditions[0].reason = "Forming";
  EXPECT_THAT(registry.render(), Not(HasSubstr("stowage_shard_headroom_min{")));
  group->status.conditions[0].reason = "QuorumLost";
  // A hibernated or deleted group has no headroom series either, because its pods are stopped on
  // purpose.
  group->spec.run_policy = kubeapi::group::RunPolicy::kHibernated;
  EXPECT_THAT(registry.render(), Not(HasSubstr("stowage_shard_headroom_min{")));
  group->spec.run_policy = kubeapi::group::RunPolicy::kRunning;
  group->meta.deletion_time = base::WallTime{};
  EXPECT_THAT(registry.render(), Not(HasSubstr("stowage_shard_headroom_min{")));
  facts.groups.clear();
  EXPECT_THAT(registry.render(), Not(HasSubstr("shop")));
}

TEST(GroupMetrics, AnAddedShardLacksHeadroomOnlyAfterALoss) {
  auto group = std::make_shared<kubeapi::StatefulGroup>();
  group->meta.ns = "shop";
  group->meta.name = "db";
  group->spec.shards = 2;
  group->status.established_shards = 1;
  group->status.shards = {{}, {}};
  group->status.shards[0].available_voters = 3;
  group->status.shards[1].available_voters = 0;
  group->status.shards[1].index = 1;
  for (auto& shard : group->status.shards) shard.min_healthy = 2;
  serving::MetricsRegistry registry("test");
  registry.collectSeries(groupMetricFamilies(), [&] { return groupMetrics({{group}, {}, {}}); });
  const std::string headroom = R"(stowage_shard_headroom_min{group="db",namespace="shop"} )";
  group->status.conditions = {{"Available", "True", "QuorumHeld", "", {}, 1}};
  EXPECT_THAT(registry.render(), HasSubstr(headroom + "1\n"));
  group->status.conditions = {{"Available", "False", "QuorumLost", "", {}, 1}};
  EXPECT_THAT(registry.render(), HasSubstr(headroom + "-2\n"));
}

// A condition with status Unknown has no series, so it cannot fire an alert. For example,
// TemplateValid is Unknown for a paused group.
TEST(GroupMetrics, UnknownValuesAreAbsent) {
  auto group = std::make_shared<kubeapi::StatefulGroup>();
  group->status.conditions = {{"TemplateValid", "False", "Rejected", "", {}, 1},
                              {"Spread", "Unknown", "NoDomains", "", {}, 1},
                              {"StorageResizing", "True", "Resizing", "", {}, 1}};
  serving::MetricsRegistry registry("test");
  registry.collectSeries(groupMetricFamilies(), [&] { return groupMetrics({{group}, {}, {}}); });
  EXPECT_THAT(registry.render(), HasSubstr("type=\"TemplateValid\"} 0\n"));
  EXPECT_THAT(registry.render(), HasSubstr("type=\"StorageResizing\"} 1\n"));
  EXPECT_THAT(registry.render(), Not(HasSubstr("type=\"Spread\"")));
  group->status.conditions[0].status = "Unknown";
  EXPECT_THAT(registry.render(), Not(HasSubstr("type=\"TemplateValid\"")));
}

kubeapi::StatefulGroupPtr degradedIs(const std::string& ns, const std::string& name,
                                     const char* degraded) {
  auto group = std::make_shared<kubeapi::StatefulGroup>();
  group->meta.ns = ns;
  group->meta.name = name;
  for (const char* type : {"Ready", "Available", "Progressing", "TemplateValid", "Spread"})
    group->status.conditions.push_back({type, "True", "Fine", "", {}, 1});
  group->status.conditions.push_back({"Degraded", degraded, "MembersMissing", "", {}, 1});
  return group;
}

std::string degradedSeries(const std::string& ns, const std::string& name, int value) {
  return fmt::format(
      "stowage_group_condition{{group=\"{}\",namespace=\"{}\",type=\"Degraded\"}} {}\n", name, ns,
      value);
}

// The limit counts groups and not series, although each group has several condition series.
TEST(GroupMetrics, EveryGroupHasAllItsSeriesUpToTheLimitOfGroups) {
  GroupFacts facts;
  for (std::size_t i = 0; i < kMaxShownGroups; ++i) {
    const std::string name = fmt::format("g{}", i);
    facts.groups.push_back(degradedIs("shop", name, "True"));
    facts.min_available_times["shop/" + name] = {1, 2, 3, 4};
  }
  serving::MetricsRegistry registry("test");
  registry.collectSeries(groupMetricFamilies(), [&] { return groupMetrics(facts); });
  const std::string text = registry.render();
  for (std::size_t i = 0; i < kMaxShownGroups; ++i)
    EXPECT_THAT(text, HasSubstr(degradedSeries("shop", fmt::format("g{}", i), 1)));
  EXPECT_THAT(registry.render(), HasSubstr("stowage_metrics_dropped_total{reason=\"series\"} 0\n"));
}

// Namespace "a" alone has more groups than the limit, and its groups come first in sort order.
TEST(GroupMetrics, ALargeNamespaceDoesNotHideAlertingGroupsOfAnother) {
  GroupFacts facts;
  for (std::size_t i = 0; i < kMaxShownGroups + 5; ++i)
    facts.groups.push_back(degradedIs("a", fmt::format("a{}", i), "True"));
  for (const char* name : {"x", "y"}) facts.groups.push_back(degradedIs("z", name, "True"));
  facts.groups.push_back(degradedIs("z", "well", "False"));
  serving::MetricsRegistry registry("test");
  registry.collectSeries(groupMetricFamilies(), [&] { return groupMetrics(facts); });
  const std::string text = registry.render();
  EXPECT_THAT(text, HasSubstr(degradedSeries("z", "x", 1)));
  EXPECT_THAT(text, HasSubstr(degradedSeries("z", "y", 1)));
  EXPECT_THAT(text, Not(HasSubstr("group=\"well\"")));
  const std::vector<serving::SeriesFamily> families = groupMetrics(facts);
  const auto shards = std::find_if(families.begin(), families.end(), [](const auto& family) {
    return family.name == "stowage_group_shards";
  });
  EXPECT_EQ(shards->series.size(), kMaxShownGroups);
  EXPECT_EQ(shards->left_out, 8U);
  EXPECT_THAT(registry.render(), Not(HasSubstr("dropped_total{reason=\"series\"} 0\n")));
}

// The chart's alerts depend on these states. A group in any of them is exported before healthy
// groups.
TEST(GroupMetrics, GroupsWithAnAlertAreShownBeforeOthers) {
  GroupFacts facts;
  for (std::size_t i = 0; i < kMaxShownGroups; ++i)
    facts.groups.push_back(degradedIs("shop", fmt::format("a{}", i), "False"));
  const auto alerting = std::make_shared<kubeapi::StatefulGroup>();
  alerting->meta.ns = "shop";
  alerting->meta.name = "z";
  facts.groups.push_back(alerting);
  const auto isShown = [&] {
    const auto families = groupMetrics(facts);
    const auto& series = families.front().series;
    return std::any_of(series.begin(), series.end(),
                       [](const auto& one) { return one.first.at(1).second == "z"; });
  };
  EXPECT_FALSE(isShown());
  for (const kubeapi::Condition& condition : std::vector<kubeapi::Condition>{
           {"Degraded", "True", "MembersMissing", "", {}, 1},
           {"TemplateValid", "False", "Rejected", "", {}, 1},
           {"Progressing", "False", "ProgressDeadlineExceeded", "", {}, 1},
           {"Progressing", "True", "RolledBack", "", {}, 1},
           {"BudgetsSynced", "False", "Conflict", "", {}, 1}}) {
    alerting->status.conditions = {condition};
    EXPECT_TRUE(isShown()) << condition.type.view();
  }
  alerting->status.conditions.clear();
  alerting->status.shards = {{}};
  alerting->status.shards[0].available_voters = 1;
  alerting->status.shards[0].min_healthy = 2;
  EXPECT_TRUE(isShown()) << "a shard without its quorum";
}

}  // namespace
}  // namespace stowage::operator_cmd
