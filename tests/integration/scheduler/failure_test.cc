// Tests the scheduler on a real kube-apiserver when it is killed, is stopped, loses its lease, is
// misconfigured or loses the API server. Bindings are counted in the server's audit log.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/resource.h>

#include <csignal>
#include <thread>

#include "integration/scheduler/cluster_objects.h"
#include "integration/scheduler/scheduler_process.h"
#include "testing/paths/checkout.h"

namespace stowage::testing {
namespace {

using ::testing::HasSubstr;
using namespace std::chrono_literals;

class SchedulerUnderFailure : public ::testing::Test {
 protected:
  void SetUp() override { ns_ = cluster_.namespaceForTest(); }
  void TearDown() override {
    EXPECT_TRUE(overcommittedNodes(cluster_).empty());
    deleteNodes(cluster_);
  }
  void createNodes(int count) {
    std::vector<Json> nodes;
    for (int i = 0; i < count; ++i)
      nodes.push_back(nodeManifest("n" + std::to_string(i), "16", "64Gi"));
    createAll(cluster_, nodes);
  }
  void createPods(int count) {
    std::vector<Json> pods;
    for (int i = 0; i < count; ++i) {
      pods.push_back(
          podManifest(ns_, "p-" + std::to_string(i), "stowage-scheduler", "100m", "64Mi"));
    }
    createAll(cluster_, pods);
  }
  // Checks in the audit log that every pod of the namespace was bound exactly once. A pod may have
  // no successful binding there if the scheduler was killed before the response to its request.
  void expectBoundExactlyOnce(std::size_t count) {
    ASSERT_EQ(boundPods(cluster_, ns_), count);
    std::size_t seen = 0;
    for (const auto& [pod, record] : bindingRecords(cluster_)) {
      if (pod.rfind(ns_ + "/", 0) != 0) continue;
      ++seen;
      EXPECT_LE(record.succeeded, 1) << pod;
      EXPECT_TRUE(record.succeeded == 1 || record.cut_off > 0) << pod << " was never bound";
    }
    EXPECT_EQ(seen, count);
  }
  // Returns the holder of the lease, or "" if there is none.
  std::string holder() {
    const Json lease = getObject(cluster_, {"lease", "stowage-scheduler", "-n", "kube-system"});
    return lease.is_object() ? lease["spec"].value("holderIdentity", "") : "";
  }
  // Returns whether this scheduler holds the Lease. A non-empty holder is not enough, because it
  // may be the scheduler of an earlier test.
  bool leads(SchedulerProcess& scheduler) {
    const std::string name = holder();
    return !name.empty() &&
           scheduler.process().log().find("identity=\"" + name) != std::string::npos &&
           scheduler.get("/readyz").status == 200;
  }

  ControlPlane& cluster_ = ControlPlane::instance();
  std::string ns_;
};

TEST_F(SchedulerUnderFailure, EveryPodIsBoundExactlyOnceAfterACrashDuringABurst) {
  createNodes(6);
  auto first = std::make_unique<SchedulerProcess>(cluster_, SchedulerFlags{});
  ASSERT_TRUE(first->waitReady()) << first->process().log();
  const std::size_t before = bindingRecords(cluster_).size();
  // Kill the scheduler after about 60 bindings, while pods are still being created.
  std::jthread killer([&] {
    waitFor([&] { return bindingRecords(cluster_).size() >= before + 60; }, 60s, 20ms);
    first->process().signal(SIGKILL);
  });
  createPods(400);
  killer.join();
  first->process().waitExit(5s);
  const std::size_t at_kill = boundPods(cluster_, ns_);
  EXPECT_LT(at_kill, 400U) << "killed too late to prove anything";
  EXPECT_GE(at_kill, 60U);
  first.reset();

  SchedulerProcess second(cluster_, {});
  ASSERT_TRUE(waitFor([&] { return boundPods(cluster_, ns_) == 400; }, 60s))
      << second.process().log();
  expectBoundExactlyOnce(400);
}

TEST_F(SchedulerUnderFailure, WithTwoReplicasTheSecondTakesOverWithin20SecondsOfAKill) {
  createNodes(4);
  SchedulerFlags flags;
  flags.leader_elect = true;
  SchedulerProcess leader(cluster_, flags);
  ASSERT_TRUE(waitFor([&] { return leads(leader); }, 40s)) << leader.process().log();
  const std::string first_holder = holder();
  SchedulerProcess standby(cluster_, flags);
  ASSERT_TRUE(standby.waitReady()) << standby.process().log();
  createPods(40);
  ASSERT_TRUE(waitFor([&] { return boundPods(cluster_, ns_) == 40; }, 30s))
      << leader.process().log();

  leader.process().signal(SIGKILL);
  std::vector<Json> more;
  for (int i = 0; i < 40; ++i) {
    more.push_back(podManifest(ns_, "q-" + std::to_string(i), "stowage-scheduler", "100m", "64Mi"));
  }
  const auto killed = std::chrono::steady_clock::now();
  createAll(cluster_, more);
  ASSERT_TRUE(waitFor([&] { return boundPods(cluster_, ns_) == 80; }, 40s))
      << standby.process().log();
  const auto took = std::chrono::steady_clock::now() - killed;
  RecordProperty(
      "handover_ms",
      static_cast<int>(std::chrono::duration_cast<std::chrono::milliseconds>(took).count()));
  // The takeover needs at most 15 s for the lease to expire, 4.4 s until the standby's next
  // attempt, and another 0.2 s. The rest of the limit allows for creating and polling the 40 pods.
  EXPECT_LT(took, 23s);
  EXPECT_NE(holder(), first_holder);
  expectBoundExactlyOnce(80);
}

TEST_F(SchedulerUnderFailure, SigtermReleasesTheLeaseAndExitsWithZeroWithinThreeSeconds) {
  SchedulerFlags flags;
  flags.leader_elect = true;
  SchedulerProcess scheduler(cluster_, flags);
  ASSERT_TRUE(waitFor([&] { return leads(scheduler); }, 40s)) << scheduler.process().log();
  scheduler.process().signal(SIGTERM);
  EXPECT_EQ(scheduler.process().waitExit(3s), 0) << scheduler.process().log();
  EXPECT_EQ(holder(), "");
}

TEST_F(SchedulerUnderFailure, LeaderThatLosesItsLeaseExitsWithOne) {
  SchedulerFlags flags;
  flags.leader_elect = true;
  SchedulerProcess scheduler(cluster_, flags);
  ASSERT_TRUE(waitFor([&] { return leads(scheduler); }, 40s)) << scheduler.process().log();
  const auto taken = cluster_.kubectl(
      {"patch", "lease", "stowage-scheduler", "-n", "kube-system", "--type=merge", "-p",
       R"({"spec":{"holderIdentity":"somebody-else","leaseDurationSeconds":60}})"});
  ASSERT_EQ(taken.exit_code, 0) << taken.output;
  EXPECT_EQ(scheduler.process().waitExit(20s), 1) << scheduler.process().log();
  EXPECT_EQ(
      cluster_.kubectl({"delete", "lease", "stowage-scheduler", "-n", "kube-system"}).exit_code, 0);
}

TEST_F(SchedulerUnderFailure, SchedulingResumesAfterTheApiServerRestarts) {
  createNodes(2);
  SchedulerProcess scheduler(cluster_, {});
  ASSERT_TRUE(scheduler.waitReady()) << scheduler.process().log();
  createPods(10);
  ASSERT_TRUE(waitFor([&] { return boundPods(cluster_, ns_) == 10; }, 20s));
  cluster_.killApiServer();
  cluster_.restartApiServer();
  std::vector<Json> more;
  for (int i = 0; i < 10; ++i) {
    more.push_back(podManifest(ns_, "q-" + std::to_string(i), "stowage-scheduler", "100m", "64Mi"));
  }
  createAll(cluster_, more);
  // The reflector waits at most 60 s between attempts (30 s plus jitter).
  EXPECT_TRUE(waitFor([&] { return boundPods(cluster_, ns_) == 20; }, 70s))
      << scheduler.process().log();
  expectBoundExactlyOnce(20);
}

// The API server answers the binding with a 500, so the scheduler cannot tell from the response
// whether the pod is bound.
TEST_F(SchedulerUnderFailure, APodsConditionReportsAnUnreachableBindingWebhook) {
  createNodes(1);
  Json webhook = Json::parse(R"({"name": "down.example.test", "failurePolicy": "Fail",
    "sideEffects": "None", "admissionReviewVersions": ["v1"],
    "rules": [{"apiGroups": [""], "apiVersions": ["v1"], "operations": ["CREATE"],
               "resources": ["pods/binding", "configmaps"]}]})");
  webhook["clientConfig"]["service"] = {{"namespace", ns_}, {"name", "absent"}};
  webhook["namespaceSelector"]["matchLabels"]["kubernetes.io/metadata.name"] = ns_;
  createAll(cluster_, {Json{{"apiVersion", "admissionregistration.k8s.io/v1"},
                            {"kind", "ValidatingWebhookConfiguration"},
                            {"metadata", {{"name", ns_}}},
                            {"webhooks", Json::array({webhook})}}});
  const auto isInForce = [&] {
    return cluster_.kubectl({"create", "configmap", "probe", "-n", ns_, "--dry-run=server"})
               .exit_code != 0;
  };
  ASSERT_TRUE(waitFor(isInForce, 30s));
  SchedulerProcess scheduler(cluster_, {});
  ASSERT_TRUE(scheduler.waitReady()) << scheduler.process().log();
  createPods(1);

  ASSERT_TRUE(
      waitFor([&] { return !podEvents(cluster_, ns_, "p-0", "FailedScheduling").empty(); }, 30s))
      << scheduler.process().log();
  Json condition;
  ASSERT_TRUE(waitFor(
      [&] { return (condition = scheduledCondition(cluster_, ns_, "p-0")).is_object(); }, 30s));
  EXPECT_EQ(condition["reason"], "SchedulerError");
  EXPECT_THAT(condition.value("message", ""), HasSubstr("failed calling webhook"));

  EXPECT_EQ(cluster_.kubectl({"delete", "validatingwebhookconfiguration", ns_}).exit_code, 0);
  EXPECT_TRUE(waitFor([&] { return boundPods(cluster_, ns_) == 1; }, 60s));
}

// Without leader election, each of the two schedulers assumes that it is the only one.
TEST_F(SchedulerUnderFailure, TwoReplicasWithoutLeaderElectionBindEveryPodExactlyOnce) {
  createNodes(4);
  SchedulerProcess one(cluster_, {});
  SchedulerProcess other(cluster_, {});
  ASSERT_TRUE(one.waitReady()) << one.process().log();
  ASSERT_TRUE(other.waitReady()) << other.process().log();
  createPods(100);
  ASSERT_TRUE(waitFor([&] { return boundPods(cluster_, ns_) == 100; }, 60s)) << one.process().log();
  expectBoundExactlyOnce(100);
  int conflicts = 0;
  for (const auto& [pod, record] : bindingRecords(cluster_)) {
    if (pod.rfind(ns_ + "/", 0) == 0) conflicts += record.conflicts;
  }
  EXPECT_GT(conflicts, 0) << "they never met";
  // The scheduler that loses a race accepts the other's binding, and does not mark the pod as
  // unschedulable.
  const std::string token = metricsToken(cluster_, ns_);
  for (const SchedulerProcess* scheduler : {&one, &other}) {
    EXPECT_TRUE(waitFor(
        [&] {
          return scheduler->metric("scheduler_cache_size{type=\"pods\"}", token) == 100 &&
                 scheduler->metric("scheduler_cache_size{type=\"assumed_pods\"}", token) == 0 &&
                 scheduler->sum("scheduler_pending_pods", token) == 0;
        },
        60s));
  }
  for (const Json& pod : listObjects(cluster_, {"pods", "-n", ns_})) {
    const std::string name = pod["metadata"]["name"];
    EXPECT_EQ(scheduledCondition(cluster_, ns_, name)["status"], "True") << name;
  }
}

TEST_F(SchedulerUnderFailure, TheSchedulerRecoversAfterRunningOutOfFileDescriptors) {
  createNodes(2);
  SchedulerProcess scheduler(cluster_, {});
  ASSERT_TRUE(scheduler.waitReady()) << scheduler.process().log();
  rlimit usual{};
  ASSERT_EQ(prlimit(scheduler.process().pid(), RLIMIT_NOFILE, nullptr, &usual), 0);
  const rlimit none{0, usual.rlim_max};
  ASSERT_EQ(prlimit(scheduler.process().pid(), RLIMIT_NOFILE, &none, nullptr), 0);
  createPods(20);
  EXPECT_EQ(scheduler.get("/livez").status, 0) << "it still has descriptors";
  ASSERT_EQ(prlimit(scheduler.process().pid(), RLIMIT_NOFILE, &usual, nullptr), 0);
  EXPECT_TRUE(waitFor([&] { return scheduler.get("/readyz").status == 200; }, 20s));
  EXPECT_TRUE(waitFor([&] { return boundPods(cluster_, ns_) == 20; }, 70s))
      << scheduler.process().log();
  EXPECT_TRUE(scheduler.process().running());
  expectBoundExactlyOnce(20);
}

struct Misuse {
  const char* name;
  std::vector<std::string> arguments;
  int code;
  const char* says;
};

TEST_F(SchedulerUnderFailure, AMisconfiguredSchedulerExitsAtStartupAndNamesTheCause) {
  const std::string binary = builtPath("cmd/scheduler/stowage-scheduler");
  const std::string kubeconfig = cluster_.identity("stowage-scheduler");
  ControlPlane::TempFile broken("profiles: [}\n");
  ControlPlane::TempFile unknown(
      "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\nprofilez: "
      "[]\n");
  SchedulerProcess running(cluster_, {});
  ASSERT_TRUE(running.waitReady()) << running.process().log();
  const std::vector<Misuse> table = {
      {"no such kubeconfig", {"--kubeconfig", "/nonexistent"}, 2, "/nonexistent"},
      {"unknown flag", {"--colour"}, 2, "--help"},
      {"broken YAML", {"--config", broken.path()}, 2, ":1:"},
      {"unknown field", {"--config", unknown.path()}, 2, "profilez"},
      {"port taken",
       {"--kubeconfig", kubeconfig, "--leader-elect=false", "--bind-address", "127.0.0.1",
        "--secure-port", std::to_string(running.port())},
       1,
       "--secure-port"},
      {"address that is none",
       {"--kubeconfig", kubeconfig, "--leader-elect=false", "--bind-address", "nonsense"},
       2,
       "--bind-address nonsense"},
      {"no such certificate",
       {"--kubeconfig", kubeconfig, "--leader-elect=false", "--tls-cert-file", "/nonexistent",
        "--tls-private-key-file", "/nonexistent"},
       2,
       "--tls-cert-file /nonexistent: No such file"},
  };
  for (const Misuse& misuse : table) {
    std::vector<std::string> argv = {binary};
    argv.insert(argv.end(), misuse.arguments.begin(), misuse.arguments.end());
    const CommandResult result = runCommand(argv, {}, 20s);
    EXPECT_EQ(result.exit_code, misuse.code) << misuse.name << ": " << result.output;
    EXPECT_THAT(result.output, HasSubstr(misuse.says)) << misuse.name;
  }
}

}  // namespace
}  // namespace stowage::testing
