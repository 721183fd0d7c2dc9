// Tests that the plugin args in the configuration file reach the scheduling profiles.
#include "cmd/scheduler/config/profiles.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "scheduling/framework/registry.h"
#include "scheduling/plugins/balanced_allocation/balanced_allocation.h"
#include "scheduling/plugins/inter_pod_affinity/inter_pod_affinity.h"
#include "scheduling/plugins/node_affinity/node_affinity_args.h"
#include "scheduling/plugins/node_resources_fit/node_resources_fit_args.h"
#include "scheduling/plugins/packing/packing_plugin.h"
#include "scheduling/plugins/pod_topology_spread/pod_topology_spread_args.h"
#include "scheduling/plugins/volume_binding/volume_binding_args.h"

namespace stowage::scheduler_cmd {
namespace {

using scheduling::BalancedAllocationArgs;
using scheduling::InterPodAffinityArgs;
using scheduling::NodeAffinityArgs;
using scheduling::NodeResourcesFitArgs;
using scheduling::PackingArgs;
using scheduling::PodTopologySpreadArgs;
using scheduling::ResourceSpec;
using scheduling::UtilizationShapePoint;
using scheduling::VolumeBindingArgs;
using ::testing::ElementsAre;

constexpr const char* kConfig = R"(
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles:
- schedulerName: all
  plugins: {}
  pluginConfig:
  - name: NodeResourcesFit
    args:
      ignoredResources: [a.b/c]
      ignoredResourceGroups: [d.e]
      scoringStrategy:
        type: RequestedToCapacityRatio
        resources: [{name: cpu, weight: 3}, {name: memory}]
        requestedToCapacityRatio: {shape: [{utilization: 0, score: 2}, {utilization: 50, score: 9}]}
  - name: NodeResourcesBalancedAllocation
    args: {resources: [{name: memory}, {name: example.com/gpu}]}
  - name: NodeAffinity
    args:
      addedAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          nodeSelectorTerms: [{matchExpressions: [{key: pool, operator: Exists}]}]
        preferredDuringSchedulingIgnoredDuringExecution:
        - {weight: 7, preference: {matchExpressions: [{key: disk, operator: In, values: [ssd]}]}}
  - name: InterPodAffinity
    args: {hardPodAffinityWeight: 3, ignorePreferredTermsOfExistingPods: true}
  - name: PodTopologySpread
    args:
      defaultingType: List
      defaultConstraints: [{maxSkew: 2, topologyKey: zone, whenUnsatisfiable: ScheduleAnyway}]
  - name: VolumeBinding
    args: {bindTimeoutSeconds: 30}
  - name: Packing
    args: {quantum: 10, imbalanceWeight: 0.5, window: 99}
- schedulerName: plain
)";

scheduling::Profile profile(std::size_t index) {
  const auto config = config::loadSchedulerConfig(kConfig, "s.yaml", scheduling::pluginCatalogue());
  EXPECT_TRUE(config.has_value()) << config.error().message();
  return config.has_value() ? schedulingProfiles(*config).at(index) : scheduling::Profile();
}

TEST(SchedulingProfiles, ContainTheConfiguredArgsOfScorePlugins) {
  const scheduling::Profile all = profile(0);
  EXPECT_EQ(all.scheduler_name, "all");
  const auto& fit = all.args.get<NodeResourcesFitArgs>();
  EXPECT_EQ(fit.strategy, NodeResourcesFitArgs::Strategy::kRequestedToCapacityRatio);
  ASSERT_EQ(fit.resources.size(), 2U);
  EXPECT_EQ(fit.resources[0].name, "cpu");
  EXPECT_EQ(fit.resources[0].weight, 3);
  EXPECT_THAT(fit.shape, ElementsAre(UtilizationShapePoint{0, 2}, UtilizationShapePoint{50, 9}));
  EXPECT_THAT(fit.ignored_resources, ElementsAre("a.b/c"));
  EXPECT_THAT(fit.ignored_resource_groups, ElementsAre("d.e"));
  EXPECT_THAT(all.args.get<BalancedAllocationArgs>().resources,
              ElementsAre(ResourceSpec{"memory", 1}, ResourceSpec{"example.com/gpu", 1}));
  const auto& packing = all.args.get<PackingArgs>();
  EXPECT_EQ(packing.quantum, 10);
  EXPECT_EQ(packing.imbalance_weight, 0.5);
  EXPECT_EQ(packing.window, 99);
}

TEST(SchedulingProfiles, ContainTheConfiguredArgsOfAffinityAndSpreading) {
  const scheduling::Profile all = profile(0);
  const auto& added = all.args.get<NodeAffinityArgs>();
  ASSERT_TRUE(added.required.has_value());
  EXPECT_EQ(added.required->terms.at(0).match_expressions.at(0).key.view(), "pool");
  ASSERT_EQ(added.preferred.size(), 1U);
  EXPECT_EQ(added.preferred[0].weight, 7);
  EXPECT_EQ(all.args.get<InterPodAffinityArgs>().hard_pod_affinity_weight, 3);
  EXPECT_TRUE(all.args.get<InterPodAffinityArgs>().ignore_preferred_terms_of_existing_pods);
  const auto& spread = all.args.get<PodTopologySpreadArgs>();
  EXPECT_FALSE(spread.system_defaults);
  ASSERT_EQ(spread.default_constraints.size(), 1U);
  EXPECT_EQ(spread.default_constraints[0].max_skew, 2);
  EXPECT_FALSE(spread.default_constraints[0].do_not_schedule);
  EXPECT_EQ(all.args.get<VolumeBindingArgs>().bindTimeout(), std::chrono::seconds(30));
}

TEST(SchedulingProfiles, HaveUpstreamsArgsByDefault) {
  const scheduling::Profile plain = profile(1);
  const auto& fit = plain.args.get<NodeResourcesFitArgs>();
  EXPECT_EQ(fit.strategy, NodeResourcesFitArgs::Strategy::kLeastAllocated);
  EXPECT_TRUE(fit.shape.empty());
  EXPECT_THAT(plain.args.get<BalancedAllocationArgs>().resources,
              ElementsAre(ResourceSpec{"cpu", 1}, ResourceSpec{"memory", 1}));
  EXPECT_FALSE(plain.args.get<NodeAffinityArgs>().required.has_value());
  EXPECT_EQ(plain.args.get<InterPodAffinityArgs>().hard_pod_affinity_weight, 1);
  EXPECT_FALSE(plain.args.get<PodTopologySpreadArgs>().system_defaults)
      << "a profile without plugins packs";
  EXPECT_EQ(plain.args.get<VolumeBindingArgs>().bindTimeout(), std::chrono::seconds(600));
}

TEST(Extenders, IgnorableExtendersAreCalledLast) {
  const auto config = config::loadSchedulerConfig(R"(
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
extenders:
- {urlPrefix: http://a, filterVerb: f, ignorable: true}
- {urlPrefix: http://b, bindVerb: b, managedResources: [{name: e.com/g}]}
- {urlPrefix: http://c, ignorable: true}
- {urlPrefix: http://d, preemptVerb: p}
)",
                                                  "s.yaml", scheduling::pluginCatalogue());
  ASSERT_TRUE(config.has_value()) << config.error().message();
  EXPECT_THAT(extenderOrder(*config), ElementsAre(1U, 3U, 0U, 2U));
  const auto specs = extenderSpecs(*config);
  ASSERT_EQ(specs.size(), 4U);
  EXPECT_EQ(specs[0].name, "http://b");
  EXPECT_TRUE(specs[0].binds);
  EXPECT_THAT(specs[0].managed_resources, ElementsAre("e.com/g"));
  EXPECT_TRUE(specs[1].preempts);
  EXPECT_TRUE(specs[2].filters);
}

TEST(Extenders, IgnoredManagedResourcesAreAddedToTheProfilesIgnoredResources) {
  const auto config = config::loadSchedulerConfig(R"(
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
profiles:
- schedulerName: one
  pluginConfig:
  - {name: NodeResourcesFit, args: {ignoredResources: [a.b/c]}}
extenders:
- urlPrefix: http://a
  managedResources: [{name: e.com/g, ignoredByScheduler: true}, {name: e.com/h}]
)",
                                                  "s.yaml", scheduling::pluginCatalogue());
  ASSERT_TRUE(config.has_value()) << config.error().message();
  EXPECT_THAT(schedulingProfiles(*config).at(0).args.get<NodeResourcesFitArgs>().ignored_resources,
              ElementsAre("a.b/c", "e.com/g"));
}

}  // namespace
}  // namespace stowage::scheduler_cmd
