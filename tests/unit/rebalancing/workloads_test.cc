// Tests whether a pod may move, depending on the state of its controller in a cluster snapshot.
#include "rebalancing/workloads.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/text.h"
#include "input/read_cluster.h"
#include "kubeapi/resources.h"

namespace stowage::rebalancing {
namespace {

using snapshot::ControllerKind;
using ::testing::HasSubstr;
using ::testing::StartsWith;

class WorkloadsTest : public ::testing::Test {
 protected:
  // Adds two pods of the controller `name`, which have been ready for a minute.
  void pods(const std::string& kind, const std::string& name, const std::string& meta = "",
            const std::string& api_version = "apps/v1") {
    for (int i = 0; i < 2; ++i) {
      text_ += fmt::format(R"(---
{{apiVersion: v1, kind: Pod,
  metadata: {{name: {1}-{3}, ownerReferences: [{{apiVersion: {4}, kind: {0}, name: {1}, controller: true}}], {2}}},
  spec: {{nodeName: a, containers: [{{name: main, image: "mirror.test/app:1", resources: {{requests: {{cpu: 1}}}}}}]}},
  status: {{conditions: [{{type: Ready, status: "True", lastTransitionTime: "2030-01-01T00:00:00Z"}}]}}}}
)",
                           kind, name, meta, i, api_version);
    }
  }
  // Adds a controller, which replaces any earlier one with that name.
  void controller(const std::string& kind, const std::string& name, const std::string& fields,
                  const std::string& meta = "") {
    const char* api_version = kind == "Job"             ? "batch/v1"
                              : kind == "StatefulGroup" ? "stowage.dev/v1alpha1"
                                                        : "apps/v1";
    text_ += fmt::format("---\n{{apiVersion: {}, kind: {}, metadata: {{name: {}, {}}}, {}}}\n",
                         api_version, kind, name, meta, fields);
  }
  void replicaSet(const std::string& name, int replicas, const char* parent = "Deployment") {
    controller("ReplicaSet", name, fmt::format("spec: {{replicas: {}}}", replicas),
               fmt::format("ownerReferences: [{{kind: {}, name: web, controller: true}}]", parent));
  }
  void deploymentPods() { pods("ReplicaSet", "web-1", "labels: {pod-template-hash: '1'}"); }
  void jobPods(const std::string& more = "") {
    pods("Job", "job", "annotations: {stowage.dev/movable: 'true', " + more + "}", "batch/v1");
  }
  std::string job(const std::string& spec, const std::string& status = "") {
    controller("Job", "job",
               "spec: {parallelism: 2, completions: 9, " + spec + "}, status: {" + status + "}");
    return whyStays();
  }

  const kubeapi::PodPtr& read() {
    snapshot_.taken = *base::parseTime("2030-01-01T00:01:00Z");
    input::ClusterReader reader(snapshot_.objects);
    reader.readControllers(snapshot_.controllers);
    EXPECT_EQ(reader.readText(text_, "text").message(), "");
    EXPECT_EQ(reader.report().problems, std::vector<std::string>());
    return snapshot_.objects.all<kubeapi::Pod>().at(0);
  }
  std::string whyStays() {
    const kubeapi::PodPtr pod = read();
    const auto reason = Workloads(snapshot_).whyStays(*pod);
    return reason ? planning::causeText(reason->cause).name + (": " + reason->why) : "";
  }

  std::string text_;
  snapshot::Snapshot snapshot_;
};

TEST_F(WorkloadsTest, OnlyThePodsAreCheckedIfTheInputHasNoControllers) {
  deploymentPods();
  EXPECT_EQ(whyStays(), "");
  // In the scheduler's snapshot, a ReplicaSet has only its selector.
  controller("ReplicaSet", "web-1", "spec: {selector: {}}");
  EXPECT_EQ(whyStays(), "");
}

TEST_F(WorkloadsTest, PodsStayUntilAllReplicasOfTheDeploymentAreAvailable) {
  deploymentPods();
  controller("Deployment", "web", "spec: {replicas: 3}");
  EXPECT_EQ(whyStays(), "NotReady: Deployment default/web wants 3 pods, and has 2");
  controller("Deployment", "web", "spec: {replicas: 2, minReadySeconds: 61}");
  EXPECT_THAT(whyStays(), HasSubstr("has not been ready for its minReadySeconds of 1m1s"));
  controller("Deployment", "web", "spec: {replicas: 2, minReadySeconds: 60}");
  EXPECT_EQ(whyStays(), "");
}

TEST_F(WorkloadsTest, TheStatusShowsAnUnavailablePodThatTheWatchOfPodsHasMissed) {
  pods("ReplicaSet", "web");
  snapshot_.controllers.of(snapshot::ControllerKind::kReplicaSet).coverage =
      snapshot::Controllers::Coverage::kComplete;
  const std::string spec = "spec: {replicas: 2, minReadySeconds: 30}, ";
  controller("ReplicaSet", "web", spec + "status: {readyReplicas: 2, availableReplicas: 1}");
  EXPECT_THAT(whyStays(), HasSubstr("wants 2 pods, and its status counts 1 as available"));
  controller("ReplicaSet", "web", spec + "status: {readyReplicas: 2, availableReplicas: 2}");
  EXPECT_EQ(whyStays(), "");
}

TEST_F(WorkloadsTest, PodsOfADeploymentMayNotMoveDuringARollout) {
  deploymentPods();
  replicaSet("web-1", 2);
  replicaSet("web-0", 0);
  controller("Deployment", "web", "spec: {replicas: 2}, status: {updatedReplicas: 2}");
  EXPECT_EQ(whyStays(), "");
  controller("Deployment", "web", "spec: {replicas: 2, paused: true}");
  EXPECT_EQ(whyStays(), "Rollout: Deployment default/web is paused");
  controller("Deployment", "web", "spec: {replicas: 2}, status: {observedGeneration: 1}",
             "generation: 2");
  EXPECT_THAT(whyStays(), HasSubstr("has not seen yet"));
  controller("Deployment", "web", "spec: {replicas: 2}, status: {updatedReplicas: 0}");
  EXPECT_THAT(whyStays(), StartsWith("Rollout"));
}

TEST_F(WorkloadsTest, PodsOfAnArgoRolloutStayEvenIfItsCanaryHasNoPodsYet) {
  pods("ReplicaSet", "web-1", "labels: {rollouts-pod-template-hash: '1'}");
  replicaSet("web-1", 2, "Rollout");
  EXPECT_EQ(whyStays(), "");
  replicaSet("web-2", 1, "Rollout");
  EXPECT_THAT(whyStays(), StartsWith("Rollout"));
}

TEST_F(WorkloadsTest, AStatefulSetPodStaysIfItWouldRestartWithAnotherRevision) {
  pods("StatefulSet", "db", "labels: {controller-revision-hash: db-2}");
  const auto with = [&](const char* strategy, const char* current, const char* update) {
    controller("StatefulSet", "db",
               fmt::format("spec: {{replicas: 2, updateStrategy: {{type: {}}}}}, "
                           "status: {{currentRevision: {}, updateRevision: {}}}",
                           strategy, current, update));
    return whyStays();
  };
  EXPECT_EQ(with("RollingUpdate", "db-2", "db-2"), "");
  EXPECT_THAT(with("OnDelete", "db-2", "db-3"), StartsWith("Rollout"));
  EXPECT_EQ(with("OnDelete", "db-1", "db-2"), "") << "its owner has updated all pods";
  EXPECT_THAT(with("RollingUpdate", "db-1", "db-2"), StartsWith("Rollout")) << "a partition";
}

TEST_F(WorkloadsTest, PodsStayIfTheTemplateOfABareReplicaSetHasOtherImages) {
  pods("ReplicaSet", "web");
  const auto with = [&](const std::string& image) {
    controller("ReplicaSet", "web",
               "spec: {replicas: 2, template: {spec: {containers: [{name: main, image: '" + image +
                   "'}]}}}");
    return whyStays();
  };
  EXPECT_EQ(with("registry.test:5000/team/app:1"), "") << "admission has named a mirror";
  EXPECT_THAT(with("app:2"), HasSubstr("has other images"));
}

TEST_F(WorkloadsTest, AStatefulSetOfAnotherApiGroupCountsAsAnotherController) {
  pods("StatefulSet", "db", "", "apps.kruise.io/v1beta1");
  EXPECT_THAT(whyStays(), StartsWith("OtherController"));
}

TEST_F(WorkloadsTest, OfflineMembersOfAStatefulGroupDoNotCountAsMissing) {
  pods("StatefulGroup", "db", "", "stowage.dev/v1alpha1");
  controller("StatefulGroup", "db", "spec: {replicas: 3, shards: 2}");
  EXPECT_THAT(whyStays(), HasSubstr("wants 6 pods"));
  controller("StatefulGroup", "db",
             "spec: {replicas: 3, shards: 2, offlineReplicas: ['*/2', 0/2, 0/1, 1/0, 1/7, 5/0]}");
  EXPECT_EQ(whyStays(), "");
}

TEST_F(WorkloadsTest, AJobsPodStaysIfItsEvictionCouldFailTheJob) {
  jobPods("batch.kubernetes.io/job-index-failure-count: '1'");
  EXPECT_EQ(job(""), "");
  EXPECT_THAT(job("backoffLimit: 0"), StartsWith("JobMayFail"));
  EXPECT_THAT(job("backoffLimit: 1"), StartsWith("JobMayFail"));
  EXPECT_EQ(job("backoffLimit: 3", "failed: 1"), "");
  EXPECT_THAT(job("backoffLimit: 3", "failed: 1, uncountedTerminatedPods: {failed: [x]}"),
              HasSubstr("backoffLimit is 3, and 2 pods have failed"));
  EXPECT_THAT(job("backoffLimit: 2, backoffLimitPerIndex: 9", "terminating: 1"), StartsWith("Job"));
  EXPECT_THAT(job("backoffLimitPerIndex: 2"), HasSubstr("backoffLimitPerIndex is 2"));
  EXPECT_EQ(job("backoffLimitPerIndex: 3"), "");
  EXPECT_THAT(job("activeDeadlineSeconds: 9999"), HasSubstr("activeDeadlineSeconds"));
  EXPECT_THAT(job("suspend: true"), HasSubstr("creates no more pods"));
}

TEST_F(WorkloadsTest, TheFirstMatchingPodFailurePolicyRuleDecides) {
  jobPods();
  const auto with = [&](const std::string& rules) {
    return job("backoffLimit: 0, podFailurePolicy: {rules: [" + rules + "]}");
  };
  const std::string ignore = "{action: Ignore, onPodConditions: [{type: DisruptionTarget}]},";
  const auto fail_on = [](const std::string& codes) {
    return "{action: FailJob, onExitCodes: {" + codes + "}},";
  };
  EXPECT_EQ(with(ignore), "");
  EXPECT_EQ(with(fail_on("operator: In, values: [42]") + ignore), "");
  EXPECT_EQ(with(ignore + fail_on("operator: NotIn, values: [42]")), "");
  EXPECT_THAT(with(fail_on("operator: NotIn, values: [42]") + ignore), HasSubstr("rule FailJob"));
  EXPECT_THAT(with(fail_on("operator: In, values: [137]") + ignore), HasSubstr("rule FailJob"));
  EXPECT_THAT(with("{action: FailIndex, onPodConditions: [{type: DisruptionTarget}]}"),
              HasSubstr("rule FailIndex"));
}

TEST_F(WorkloadsTest, PodsMayNotMoveIfTheApiServerDidNotListTheirController) {
  deploymentPods();
  snapshot_.controllers.of(ControllerKind::kReplicaSet).coverage =
      snapshot::Controllers::Coverage::kComplete;
  EXPECT_EQ(whyStays(), "UnknownController: its ReplicaSet web-1 is gone or cannot be read");
}

TEST_F(WorkloadsTest, AReplacementNeedsTheLargerOfThePodsAndTemplatesRequests) {
  deploymentPods();
  const auto requests_with = [&](const std::string& resources) {
    controller(
        "Deployment", "web",
        "spec: {template: {spec: {containers: [{name: main, resources: " + resources + "}]}}}");
    const kubeapi::PodPtr pod = read();
    const kubeapi::PodPtr next = Workloads(snapshot_).replacementOf(pod);
    return kubeapi::podRequests(*next, kubeapi::RequestSource::kSpec).amounts;
  };
  using Amounts = kubeapi::ResourceAmounts;
  EXPECT_EQ(requests_with("{requests: {cpu: 100m, memory: 7}}"),
            (Amounts{{"cpu", 1000}, {"memory", 7}}));
  EXPECT_EQ(requests_with("{limits: {cpu: 6}}"), (Amounts{{"cpu", 6000}}));
}

}  // namespace
}  // namespace stowage::rebalancing
