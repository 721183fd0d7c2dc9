// Upgrades the API server from Kubernetes 1.36 to 1.37 while the scheduler runs. The scheduler must
// switch to the behaviour of kube-scheduler 1.37 without restarting or losing a pod.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>

#include "integration/scheduler/cluster_objects.h"
#include "integration/scheduler/scheduler_process.h"
#include "testing/paths/checkout.h"

namespace stowage::testing {
namespace {

using ::testing::HasSubstr;
using ::testing::StartsWith;
using namespace std::chrono_literals;

constexpr const char* kOld = "1.36.3";
constexpr const char* kNew = "1.37.3";

// Returns the path of that version's kube-apiserver, and builds it if necessary.
std::string apiServer(const char* version) {
  const std::string script = sourcePath("tests/controlplane/controlplane.sh");
  const std::string k8s = std::string("K8S=") + version;
  const CommandResult built =
      runCommand({"env", k8s, "bash", script, "build", "kube-apiserver"}, {}, 1200s);
  EXPECT_EQ(built.exit_code, 0) << built.output;
  std::string path = runCommand({"env", k8s, "bash", script, "path", "kube-apiserver"}).output;
  path.erase(path.find_last_not_of('\n') + 1);
  return path;
}

class VersionChange : public ::testing::Test {
 protected:
  static void SetUpTestSuite() { setenv("K8S", kOld, 1); }
  void SetUp() override {
    new_server_ = apiServer(kNew);
    ns_ = cluster_.namespaceForTest();
    SchedulerFlags flags;
    flags.extra = {"--emulated-version-delay=10s"};
    scheduler_ = std::make_unique<SchedulerProcess>(cluster_, flags);
    ASSERT_TRUE(scheduler_->waitReady()) << scheduler_->process().log();
    token_ = metricsToken(cluster_, ns_);
  }

  // Restarts the API server with the new binary, on the same etcd and port.
  void upgradeApiServer() {
    std::ofstream(cluster_.logDir() + "/../apiserver.path") << new_server_ << "\n";
    cluster_.restartApiServer();
  }
  void createPods(int count, const std::string& name, const std::string& cpu) {
    std::vector<Json> pods;
    for (int i = 0; i < count; ++i) {
      pods.push_back(
          podManifest(ns_, name + "-" + std::to_string(i), "stowage-scheduler", cpu, "1Mi"));
    }
    createAll(cluster_, pods);
  }
  std::string message(const std::string& pod) {
    const Json condition = scheduledCondition(cluster_, ns_, pod);
    return condition.is_object() ? condition.value("message", "") : "";
  }
  bool emulates(int minor) {
    return scheduler_->metric("stowage_emulated_minor_version", token_) == minor;
  }

  ControlPlane& cluster_ = ControlPlane::instance();
  std::string new_server_;
  std::string ns_;
  std::string token_;
  std::unique_ptr<SchedulerProcess> scheduler_;
};

TEST_F(VersionChange, TheSchedulerFollowsAnApiServerUpgradeWithoutARestart) {
  createAll(cluster_, {nodeManifest("n1", "1", "8Gi")});
  createPods(3, "big", "2");
  createPods(3, "before", "100m");
  ASSERT_TRUE(waitFor([&] { return boundPods(cluster_, ns_) == 3; }, 30s));
  ASSERT_TRUE(waitFor([&] { return !message("big-0").empty(); }, 30s));
  EXPECT_THAT(message("big-0"), StartsWith("0/1 nodes are available: 1 Insufficient cpu."));
  EXPECT_THAT(message("big-0"), HasSubstr("no new claims to deallocate, preemption: "));
  EXPECT_TRUE(emulates(36));

  upgradeApiServer();
  createPods(3, "after", "100m");
  ASSERT_TRUE(waitFor([&] { return boundPods(cluster_, ns_) == 6; }, 60s))
      << scheduler_->process().log();
  ASSERT_TRUE(waitFor([&] { return emulates(37); }, 60s)) << scheduler_->process().log();
  EXPECT_THAT(scheduler_->get("/statusz", token_).body, HasSubstr("Emulation version: 1.37\n"));

  // The scheduler retries pending pods with the new version's behaviour.
  EXPECT_TRUE(waitFor(
      [&] { return message("big-0").find("no new claims to deallocate") == std::string::npos; },
      30s))
      << message("big-0");
  EXPECT_THAT(message("big-0"), StartsWith("0/1 nodes are available: 1 Insufficient cpu. "));
  createAll(cluster_, {nodeManifest("n2", "8", "8Gi")});
  EXPECT_TRUE(waitFor([&] { return boundPods(cluster_, ns_) == 9; }, 30s)) << "no pod is lost";
  for (const auto& [pod, record] : bindingRecords(cluster_)) EXPECT_EQ(record.succeeded, 1) << pod;
  EXPECT_TRUE(scheduler_->process().running());

  std::string notes;
  EXPECT_TRUE(waitFor(
      [&] {
        notes = cluster_
                    .kubectl({"get", "events.events.k8s.io", "-A", "--field-selector",
                              "reason=KubernetesVersionChanged", "-o", "jsonpath={.items[*].note}"})
                    .output;
        return !notes.empty();
      },
      20s));
  EXPECT_EQ(notes,
            "the API server is v1.37.3; the scheduler emulates kube-scheduler 1.37 from now "
            "on");
}

}  // namespace
}  // namespace stowage::testing
