// Tests the fields `rebalancing`, `startFirst`, `gangs` and `hotNodes` of the configuration.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/text.h"
#include "config/scheduler_config.h"
#include "scheduling/framework/registry.h"
#include "unit/config/config_text.h"

namespace stowage::config {
namespace {

base::Result<SchedulerConfig> load(const std::string& text) {
  return loadSchedulerConfig(withHeader(text), "s.yaml");
}

constexpr const char* kFull = R"(rebalancing:
  mode: DryRun
  nodeSelector: {pool: batch, spot: true}
  removableNodes: pool in (batch)
  spotNodes: {lifecycle: cheap}
  relax: [zones, Preference]
  minPodAge: 0s
  maxMovesPerHour: 7
  maxUnavailable: 9
  routing: {schedulerName: stowage-scheduler, excludedNamespaces: [kube-system]}
  windows:
  - days: [friday, SAT]
    start: 22:00
    end: "6:30"
    timeZone: Europe/Berlin
startFirst: {enabled: true, drainTimeout: 30m, maxStartingPods: 2}
hotNodes: {enabled: true, cpuPercent: 70}
)";

TEST(GangsConfigTest, SurvivesARoundTripAndRefusesInvalidSettings) {
  const auto config = load("gangs: {holdForFirstAfter: 5m, evictBelowMinimumAfter: 1h}");
  const GangsConfig again =
      loadSchedulerConfig(schedulerConfigYaml(config.value()), "s.yaml").value().gangs;
  EXPECT_EQ(again.hold_timeout, std::chrono::minutes(10));
  EXPECT_EQ(again.hold_for_first_after, std::chrono::minutes(5));
  EXPECT_EQ(again.evict_below_minimum_after, std::chrono::hours(1));
  for (const char* wrong :
       {"holdTimeout: 0s, holdForFirstAfter: 1m", "holdTimeout: 1ms", "hold: 1m"})
    EXPECT_FALSE(load(std::string("gangs: {") + wrong + "}")) << wrong;
}

TEST(RebalancingConfigTest, IsWrittenAsItIsRead) {
  const auto config = load(kFull);
  ASSERT_TRUE(config) << config.error().message();
  EXPECT_EQ(config->rebalancing.node_selector, "pool=batch,spot=true");
  EXPECT_EQ(config->rebalancing.max_unavailable, 9);
  EXPECT_EQ(config->rebalancing.removable_nodes, "pool in (batch)");
  EXPECT_EQ(config->rebalancing.relax, (Relaxed{.zones = true, .preferences = true}));
  const auto again =
      loadSchedulerConfig(schedulerConfigYaml(*config, scheduling::pluginCatalogue()), "s.yaml");
  ASSERT_TRUE(again) << again.error().message();
  EXPECT_TRUE(again->rebalancing == config->rebalancing);
  EXPECT_TRUE((again->start_first == StartFirstConfig{true, std::chrono::minutes(30), 2}));
  EXPECT_TRUE(again->hot_nodes == config->hot_nodes);
}

TEST(RebalancingConfigTest, AWindowGoesPastMidnightAndFollowsSummerTime) {
  const RebalancingConfig settings = load(kFull).value().rebalancing;
  // Summer time begins early on Sunday, 30 March.
  for (const auto& [time, open] : {std::pair("2025-03-28T03:00:00Z", false),
                                   {"2025-03-28T20:59:59Z", false},
                                   {"2025-03-28T21:00:00Z", true},
                                   {"2025-03-29T05:29:00Z", true},
                                   {"2025-03-30T04:29:00Z", true},
                                   {"2025-03-30T04:30:00Z", false},
                                   {"2025-03-30T21:30:00Z", false}})
    EXPECT_EQ(settings.inWindow(base::parseTime(time).value_or(base::WallTime())), open) << time;
}

TEST(RebalancingConfigTest, InvalidSettingsAreRefusedWithAdvice) {
  for (const auto& [field, advice] :
       {std::pair("mode: enabled", "give Disabled, DryRun or Enabled"),
        {"interval: 0s", "give 1s to 8760h"},
        {"maxMovesPerHour: 0", "maxMovesPerHour"},
        {"nodeSelector: {matchLabels: {a: b}}", "is not a valid label"},
        {"nodeSelector: 'a in b'", "kubectl -l"},
        {"removableNodes: 'a in b'", "kubectl -l"},
        {"spotNodes: 'a in b'", "kubectl -l"},
        {"relax: [Zonal]", "give Zones, Headroom or Preferences"},
        {"windows: [{days: [Mon-Fri]}]", "list single days"},
        {"windows: [{start: 10pm}]", "give a time"},
        {"windows: [{end: '24:01'}]", "give a time"},
        {"windows: [{timeZone: Berlin}]", "Europe/Berlin"},
        {"windows: [{timeZone: /usr/share/zoneinfo/UTC}]", "Europe/Berlin"},
        {"maxUnavailable: 0", "200"},
        {"routing: {schedulerName: other}", "name a profile"}}) {
    const auto config = load(std::string("rebalancing: {") + field + "}");
    ASSERT_FALSE(config) << field;
    EXPECT_THAT(config.error().message(), ::testing::HasSubstr(advice));
  }
}

}  // namespace
}  // namespace stowage::config
