// Tests which of kube-scheduler's feature gates Stowage knows, what they change, and which values
// it refuses.
#include "config/feature_gates.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>

namespace stowage::config {
namespace {

using kubeapi::kNewestSchedulerMinor;
using kubeapi::kOldestSchedulerMinor;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

FeatureGates gates(std::string_view text) {
  auto parsed = FeatureGates::parse(text);
  EXPECT_TRUE(parsed) << parsed.error().message();
  return parsed.value_or(FeatureGates());
}
std::string error(std::string_view text) {
  const auto parsed = FeatureGates::parse(text);
  return parsed ? "" : parsed.error().message();
}
const FeatureGate& gate(std::string_view name) {
  const auto all = knownFeatureGates();
  return *std::find_if(all.begin(), all.end(), [&](const auto& each) { return each.name == name; });
}

TEST(FeatureGates, AreSortedAndHaveASpecInSomeVersion) {
  const auto all = knownFeatureGates();
  EXPECT_TRUE(std::is_sorted(all.begin(), all.end(),
                             [](const auto& a, const auto& b) { return a.name < b.name; }));
  for (const FeatureGate& each : all) {
    int versions = 0;
    for (int minor = kOldestSchedulerMinor; minor <= kNewestSchedulerMinor; ++minor)
      versions += each.at(minor) ? 1 : 0;
    EXPECT_GT(versions, 0) << each.name;
  }
  for (const FeatureGate& each : all) {
    for (int minor = kOldestSchedulerMinor; minor <= kNewestSchedulerMinor; ++minor) {
      for (const std::string_view needed : each.dependencies(minor))
        EXPECT_TRUE(gate(needed).at(minor)) << each.name << " needs " << needed;
    }
  }
  EXPECT_FALSE(gate("AllAlpha").at(kOldestSchedulerMinor - 1));
  EXPECT_FALSE(gate("AllAlpha").at(kNewestSchedulerMinor + 1));
}

TEST(FeatureGates, DefaultToThoseOfTheKubernetesVersion) {
  for (int minor = kOldestSchedulerMinor; minor <= kNewestSchedulerMinor; ++minor)
    EXPECT_EQ(gates("").features(minor), kubeapi::schedulerFeatures(minor)) << minor;
}

TEST(FeatureGates, HaveTheSameEffectAsInKubeScheduler) {
  const FeatureGates typed = gates(
      "StorageCapacityScoring=true, VolumeLimitScaling=T,TaintTolerationComparisonOperators=1");
  const auto features = typed.features(36);
  EXPECT_TRUE(features.storage_capacity_scoring);
  EXPECT_TRUE(features.volume_limit_scaling);
  EXPECT_TRUE(features.taint_toleration_comparison_operators);
  EXPECT_FALSE(gates("StorageCapacityScoring=false").features(37).storage_capacity_scoring);
  EXPECT_FALSE(gates("NodeDeclaredFeatures=false").features(36).node_declared_features);
  EXPECT_TRUE(gates("NodeDeclaredFeatures=true").features(35).node_declared_features);
  EXPECT_FALSE(gates("SchedulerPopFromBackoffQ=0").features(37).scheduler_pop_from_backoff_q);
  EXPECT_FALSE(gates("NominatedNodeNameForExpectation=false")
                   .features(37)
                   .nominated_node_name_for_expectation);
  EXPECT_FALSE(gates("MatchLabelKeysInPodTopologySpread=false")
                   .features(37)
                   .match_label_keys_in_pod_topology_spread);
}

TEST(FeatureGates, TheLastValueOfAGateCounts) {
  const auto features =
      gates("kube:VolumeLimitScaling=true,,VolumeLimitScaling=false").features(37);
  EXPECT_FALSE(features.volume_limit_scaling);
}

TEST(FeatureGates, NamedGatesOverrideAllAlphaAndAllBeta) {
  EXPECT_TRUE(gates("AllAlpha=true").features(36).storage_capacity_scoring);
  EXPECT_FALSE(gates("AllAlpha=true").enabled(gate("SchedulerAsyncAPICalls"), 36)) << "beta, off";
  EXPECT_TRUE(gates("AllBeta=true").enabled(gate("SchedulerAsyncAPICalls"), 36));
  EXPECT_FALSE(gates("AllBeta=false").features(37).volume_limit_scaling);
  EXPECT_TRUE(gates("VolumeLimitScaling=true,AllBeta=false").features(37).volume_limit_scaling);
  EXPECT_TRUE(gates("AllBeta=false").features(37).node_declared_features) << "GA and locked";
  EXPECT_TRUE(gates("AllAlpha=true").enabled(gate("AllAlpha"), 36));
  EXPECT_FALSE(gates("AllAlpha=true").enabled(gate("AllBeta"), 36));
}

TEST(FeatureGates, AnUnknownGateIsAnErrorThatSuggestsTheClosestName) {
  EXPECT_EQ(error("StorageCapcityScoring=true"),
            "no kube-scheduler of Kubernetes 1.35 to 1.38 has the feature gate "
            "\"StorageCapcityScoring\"; did you mean StorageCapacityScoring?");
  EXPECT_THAT(error("tainttolerationcomparisonoperators=true"),
              HasSubstr("did you mean TaintTolerationComparisonOperators?"));
  EXPECT_THAT(error("Nonsense=true"), ::testing::EndsWith("has the feature gate \"Nonsense\""));
  EXPECT_THAT(error("=true"), HasSubstr("feature gate \"\""));
  EXPECT_THAT(error("wardle:AllAlpha=true"), HasSubstr("wardle:AllAlpha"));
  EXPECT_THAT(error(std::string(100'000, 'x')), ::testing::SizeIs(::testing::Lt(300)));
}

TEST(FeatureGates, AValueIsTrueOrFalse) {
  EXPECT_EQ(error("AllAlpha"), "AllAlpha has no value: give AllAlpha=true or AllAlpha=false");
  EXPECT_EQ(error("AllAlpha=yes"), "AllAlpha=\"yes\": give true or false");
  EXPECT_EQ(error("AllAlpha="), "AllAlpha=\"\": give true or false");
}

// Kubernetes 1.36 allows turning this gate off, and 1.37 does not. The API server's version can
// change while the scheduler runs, so the scheduler must be able to ignore the value.
TEST(FeatureGates, AValueIsIgnoredInVersionsThatLockTheGate) {
  const FeatureGates typed = gates("HostnameOverride=false");
  EXPECT_TRUE(typed.check(36).ok());
  EXPECT_EQ(typed.check(37).message(),
            "HostnameOverride cannot be false: Kubernetes 1.37 locks it to true");
  EXPECT_THAT(typed.ignored(36), IsEmpty());
  EXPECT_THAT(typed.ignored(37), ElementsAre(HasSubstr("HostnameOverride cannot be false")));
  EXPECT_TRUE(typed.enabled(gate("HostnameOverride"), 37));
}

// The expected messages come from kube-scheduler 1.36.3 and 1.37.3, which refuse to start with
// these gates.
TEST(FeatureGates, AnEnabledGateIsRefusedIfItsDependencyIsDisabled) {
  const FeatureGates typed = gates("PodLevelResources=false");
  EXPECT_TRUE(typed.check(35).ok());
  EXPECT_EQ(typed.check(36).message(),
            "InPlacePodLevelResourcesVerticalScaling is enabled, but depends on features that are "
            "disabled: [PodLevelResources]");
  EXPECT_THAT(typed.ignored(36), ElementsAre(typed.check(36).message()));
  EXPECT_FALSE(typed.features(36).in_place_pod_level_resources_vertical_scaling);
  EXPECT_THAT(typed.ignored(37), ::testing::SizeIs(3));
  EXPECT_TRUE(gates("PodLevelResources=false,InPlacePodLevelResourcesVerticalScaling=false")
                  .check(36)
                  .ok());
}

TEST(FeatureGates, AnAlphaGateMayNeedABetaGate) {
  const FeatureGates typed = gates("AllAlpha=true");
  EXPECT_TRUE(typed.check(36).ok()) << typed.check(36).message();
  EXPECT_THAT(typed.check(37).message(),
              ::testing::StartsWith("CompositePodGroup is enabled, but depends on features that "
                                    "are disabled: [GenericWorkload]; "));
  EXPECT_FALSE(typed.enabled(gate("CompositePodGroup"), 37));
}

TEST(FeatureGates, AGateIsAnErrorIfItsDependencyIsOffInEveryVersion) {
  EXPECT_EQ(gates("TopologyAwareWorkloadScheduling=true").check(std::nullopt).message(),
            "TopologyAwareWorkloadScheduling is enabled, but depends on features that are "
            "disabled: [GenericWorkload]");
  for (const char* text : {"TopologyAwareWorkloadScheduling=true,GenericWorkload=true",
                           "PodLevelResources=false", "AllAlpha=true", "AllBeta=false"})
    EXPECT_TRUE(gates(text).check(std::nullopt).ok()) << text;
}

TEST(FeatureGates, GatesOfUnimplementedFeaturesHaveNoEffect) {
  EXPECT_THAT(
      gates("GenericWorkload=true,DRAAdminAccess=true,DRADerivedAttributes=true").ignored(37),
      ElementsAre(
          "DRADerivedAttributes=true has no effect: a claim with derived attributes is refused"));
  EXPECT_THAT(gates("GenericWorkload=false,SchedulerAsyncPreemption=false").ignored(37), IsEmpty());
  EXPECT_THAT(gates("VolumeAttributesClass=false").ignored(35), ::testing::SizeIs(1));
}

TEST(FeatureGates, AGateIsIgnoredInVersionsThatDoNotHaveIt) {
  const FeatureGates typed = gates("SchedulerQueueingHints=true");
  EXPECT_THAT(typed.ignored(36), IsEmpty());
  EXPECT_THAT(typed.ignored(37),
              ElementsAre("Kubernetes 1.37 has no feature gate SchedulerQueueingHints"));
  EXPECT_TRUE(typed.check(37).ok());
}

TEST(FeatureGates, AValueThatNoVersionAllowsIsAnError) {
  EXPECT_EQ(error("SchedulerQueueingHints=false"),
            "SchedulerQueueingHints cannot be false: every supported version of Kubernetes locks "
            "it to true");
}

}  // namespace
}  // namespace stowage::config
