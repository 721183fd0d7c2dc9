// Tests the behaviour that differs between kube-scheduler versions 1.35 to 1.38, such as default
// feature gates and the counting of requests.
#include "kubeapi/scheduler_features.h"

#include <gtest/gtest.h>

#include "kubeapi/declared_features.h"
#include "kubeapi/decode.h"
#include "kubeapi/encode.h"
#include "kubeapi/resources.h"
#include "testing/builders/container_status.h"
#include "testing/builders/pod_builder.h"

namespace stowage::kubeapi {
namespace {

using testing::containerStatus;
using testing::makePod;
using testing::PodBuilder;
using testing::resources;

TEST(SchedulerFeatures, AreThoseOfTheNearestKnownVersion) {
  EXPECT_EQ(schedulerFeatures(34), schedulerFeatures(35));
  EXPECT_EQ(schedulerFeatures(39), schedulerFeatures(38));
  EXPECT_EQ(schedulerFeatures(39).minor, 38);
  EXPECT_EQ(schedulerFeatures(36), SchedulerFeatures()) << "the default";
  EXPECT_FALSE(schedulerFeatures(35) == schedulerFeatures(36));
  EXPECT_FALSE(schedulerFeatures(36) == schedulerFeatures(37));
}

TEST(SchedulerFeatures, GatesHaveTheDefaultsOfTheVersion) {
  EXPECT_FALSE(schedulerFeatures(35).node_declared_features);
  EXPECT_TRUE(schedulerFeatures(36).node_declared_features);
  EXPECT_FALSE(schedulerFeatures(36).storage_capacity_scoring);
  EXPECT_TRUE(schedulerFeatures(37).storage_capacity_scoring);
  EXPECT_TRUE(schedulerFeatures(37).volume_limit_scaling);
  EXPECT_FALSE(schedulerFeatures(37).taint_toleration_comparison_operators);
}

std::int64_t cpuOf(const Pod& pod, int minor) {
  const PodRequests requests =
      podRequests(pod, RequestSource::kSpecOrStatus, schedulerFeatures(minor));
  return requests.amounts.empty() ? 0 : requests.amounts.front().second;
}

// One container grows while the other one shrinks. Up to 1.36, kube-scheduler adds up the larger of
// spec and status for each container. Since 1.37, it adds up the specs and the statuses separately,
// and uses the larger total.
TEST(ResizedRequests, Since137TheLargestSumCountsAndNotTheSumOfTheLargest) {
  PodBuilder pod = makePod("a").cpu("3").container("b").cpu("1").node("n1");
  pod.edit().status.container_statuses = {containerStatus("main", "1", "1"),
                                          containerStatus("b", "3", "3")};
  EXPECT_EQ(cpuOf(*pod.build(), 35), 6000);
  EXPECT_EQ(cpuOf(*pod.build(), 36), 6000);
  EXPECT_EQ(cpuOf(*pod.build(), 37), 4000);
}

TEST(ResizedRequests, Since137AContainerWithoutStatusCountsWithItsSpecInEachSum) {
  PodBuilder pod = makePod("a").cpu("1").container("b").cpu("2").node("n1");
  pod.edit().status.container_statuses = {containerStatus("main", "4", nullptr)};
  EXPECT_EQ(cpuOf(*pod.build(), 37), 6000);
  pod.edit().status.container_statuses = {containerStatus("main", nullptr, "4")};
  EXPECT_EQ(cpuOf(*pod.build(), 36), 3000) << "only statuses with resources count";
  EXPECT_EQ(cpuOf(*pod.build(), 37), 6000);
}

TEST(ResizedRequests, Since137TheStatusOfPlainInitContainersCounts) {
  PodBuilder pod = makePod("a").cpu("1").initContainer("once").cpu("1").node("n1");
  pod.edit().status.init_container_statuses = {containerStatus("once", "9", "9")};
  EXPECT_EQ(cpuOf(*pod.build(), 36), 1000);
  EXPECT_EQ(cpuOf(*pod.build(), 37), 9000);
}

TEST(ResizedRequests, TheSpecIsIgnoredIfTheResizeIsInfeasible) {
  PodBuilder pod = makePod("a").cpu("9").container("b").cpu("1").node("n1");
  pod.condition("PodResizePending", "True", "Infeasible");
  pod.edit().status.container_statuses = {containerStatus("main", "1", "2"),
                                          containerStatus("b", "2", "1")};
  EXPECT_EQ(cpuOf(*pod.build(), 36), 4000);
  EXPECT_EQ(cpuOf(*pod.build(), 37), 3000);
}

TEST(ResizedRequests, Since137PodLevelStatusOverridesContainerStatuses) {
  PodBuilder pod = makePod("a").cpu("1").node("n1");
  pod.edit().status.container_statuses = {containerStatus("main", "5", "5")};
  pod.edit().status.pod_requests = resources({{"cpu", "2"}});
  EXPECT_EQ(cpuOf(*pod.build(), 37), 5000) << "both are needed";
  pod.edit().status.pod_allocated_resources = resources({{"cpu", "3"}});
  EXPECT_EQ(cpuOf(*pod.build(), 36), 5000);
  EXPECT_EQ(cpuOf(*pod.build(), 37), 3000);
}

TEST(ResizedRequests, PodLevelRequestsAreResizedSince136) {
  PodBuilder pod = makePod("a").cpu("1").podLevel("cpu", "2").node("n1");
  pod.edit().status.pod_requests = resources({{"cpu", "3"}, {"memory", "1Gi"}});
  EXPECT_EQ(cpuOf(*pod.build(), 35), 2000);
  EXPECT_EQ(cpuOf(*pod.build(), 36), 3000);
  EXPECT_EQ(cpuOf(*pod.build(), 37), 3000);
  const auto memory = [&](int minor) {
    return podRequests(*pod.build(), RequestSource::kSpecOrStatus, schedulerFeatures(minor))
        .amounts.size();
  };
  EXPECT_EQ(memory(36), 1U) << "the spec names the resources";
  EXPECT_EQ(memory(37), 2U);
}

TEST(ResizedRequests, ContainerRequestsCountIfPodLevelResourcesAreDisabled) {
  SchedulerFeatures features;
  features.pod_level_resources = false;
  const PodPtr pod = makePod("a").cpu("1").podLevel("cpu", "2");
  EXPECT_EQ(podRequests(*pod, RequestSource::kSpec, features).amounts.front().second, 1000);
}

TEST(RequiredFeatures, NewerVersionsRequireMoreFeatures) {
  PodBuilder pod = makePod("a");
  pod.edit().spec.containers[0].restarts_all = true;
  pod.edit().spec.containers[0].has_bind_mount_options = true;
  pod.edit().spec.host_network = true;
  pod.edit().spec.own_users = true;
  const PodPtr built = pod.build();
  SchedulerFeatures oldest = schedulerFeatures(35);
  EXPECT_EQ(requiredFeatures(*built, oldest), 0U) << "the gate is off";
  oldest.node_declared_features = true;
  EXPECT_EQ(featureNames(requiredFeatures(*built, oldest)), "RestartAllContainersOnContainerExits");
  EXPECT_EQ(featureNames(requiredFeatures(*built, schedulerFeatures(36))),
            "RestartAllContainersOnContainerExits, UserNamespacesHostNetworkSupport");
  EXPECT_EQ(featureNames(requiredFeatures(*built, schedulerFeatures(37))),
            "RestartAllContainersOnContainerExits, UserNamespacesHostNetworkSupport, "
            "VolumeBindMountOptions");
}

// Returns the object as `kubectl stowage` reads it from the scheduler's snapshot.
template <typename T>
T throughSnapshot(const std::string& members) {
  const auto object = Decoder<T>().object(R"({"metadata":{"name":"a"},)" + members + "}").value();
  std::string text;
  JsonOut out(text);
  out.element([&] { encode(*object, out); });
  return *Decoder<T>().object(text).value();
}

TEST(ResizedRequests, Since138TheOverheadInTheStatusCountsOnce) {
  const auto pod = throughSnapshot<Pod>(R"("spec":{"overhead":{"cpu":"1"}},
      "status":{"allocatedResources":{"cpu":"3"},"resources":{"requests":{"cpu":"3"}}})");
  EXPECT_EQ(cpuOf(pod, 37), 4000);
  EXPECT_EQ(cpuOf(pod, 38), 3000);
}

TEST(ResizedRequests, Since138AllocatedPodLevelResourcesCountWithoutActuatedOnes) {
  const auto pod = throughSnapshot<Pod>(R"("spec":{"resources":{"requests":{"cpu":"1"}}},
      "status":{"allocatedResources":{"cpu":"3"}})");
  EXPECT_EQ(cpuOf(pod, 37), 1000);
  EXPECT_EQ(cpuOf(pod, 38), 3000);
}

TEST(ResizedRequests, Since138ARemovedContainerCountsWhileItRuns) {
  const auto pod = throughSnapshot<Pod>(R"("status":{"containerStatuses":[
      {"name":"a","allocatedResources":{"cpu":"1"},"state":{"running":{}}},
      {"name":"b","allocatedResources":{"cpu":"2"},"state":{"terminated":{}}}]})");
  EXPECT_EQ(cpuOf(pod, 37), 0);
  EXPECT_EQ(cpuOf(pod, 38), 1000);
}

// Right after an upgrade of Kubernetes, the scheduler still emulates the previous version. It must
// therefore count extraNodeAllocatableResources whichever version it emulates.
TEST(ExtraRequests, CountForABoundPodInEveryVersion) {
  auto pod = throughSnapshot<Pod>(R"(
      "spec":{"nodeName":"n","containers":[{"name":"a","resources":{"requests":{"cpu":"1"}}}]},
      "status":{"extraNodeAllocatableResources":[{"containerName":"","requests":{"cpu":"4"}},
                                                 {"containerName":"a","requests":{"cpu":"3"}}]})");
  for (const int minor : {36, 37, 38}) EXPECT_EQ(cpuOf(pod, minor), 5000);
  pod.spec.node_name = {};
  EXPECT_EQ(cpuOf(pod, 38), 1000);
}

TEST(SchedulerFeatures, SnapshotsKeepRequiredFeaturesAndThePreemptionPolicy) {
  const auto pod = throughSnapshot<Pod>(R"("spec":{"podNetwork":"Isolated",
      "resources":{"limits":{"pids":"2048"}},"securityContext":{"seccompProfile":{"type":"OCI"}},
      "volumes":[{"projected":{"sources":[{"podCertificate":{"keyType":"MLDSA44"}}]}}],
      "initContainers":[{"hostCgroupNamespace":false}],
      "containers":[{"securityContext":{"cgroupOptions":{"mountMode":"ReadWrite"}}}]})");
  EXPECT_EQ(featureNames(requiredFeatures(pod)),
            "CgroupNamespacesSupport, CgroupOptions, NetworkIsolatedPods, PerPodPIDLimit, "
            "PodCertificateMLDSA, SecurityProfileOCI");
  const std::string policy = R"("spec":{"podPreemptionPolicy":{"disableResizePreemption":)";
  EXPECT_TRUE(throughSnapshot<Node>(policy + R"(["autoscaler"]}})").disables_resize_preemption);
  EXPECT_FALSE(throughSnapshot<Node>(policy + "[]}}").disables_resize_preemption);
}

}  // namespace
}  // namespace stowage::kubeapi
