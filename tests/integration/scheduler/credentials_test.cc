// Invalidates the token of a running scheduler on a real kube-apiserver. The scheduler must log the
// problem once, and use a new token without a restart.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <cstdio>
#include <filesystem>
#include <initializer_list>

#include "integration/scheduler/cluster_objects.h"
#include "integration/scheduler/scheduler_process.h"

namespace stowage::testing {
namespace {

using ::testing::HasSubstr;
using namespace std::chrono_literals;

constexpr const char* kHome = "stowage-system";

class CredentialsIt : public ::testing::Test {
 protected:
  void SetUp() override {
    // This creates the namespace kHome and the service account.
    cluster_.identity("stowage-scheduler");
    ns_ = cluster_.namespaceForTest();
    createAll(cluster_, {nodeManifest("n1", "16", "64Gi")});
  }
  void TearDown() override {
    deleteNodes(cluster_);
    std::remove(kubeconfig_.c_str());
  }

  std::string kubectl(const std::vector<std::string>& words) {
    const CommandResult done = cluster_.kubectl(words);
    EXPECT_EQ(done.exit_code, 0) << done.output;
    return done.output;
  }
  // Writes a new token for the scheduler's service account into the kubeconfig. The token is bound
  // to `secret`, so deleting that Secret invalidates it.
  void giveToken(const std::string& secret) {
    kubectl({"create", "secret", "generic", secret, "-n", kHome});
    std::string token = kubectl({"create", "token", "stowage-scheduler", "-n", kHome,
                                 "--bound-object-kind=Secret", "--bound-object-name=" + secret});
    while (!token.empty() && token.back() == '\n') token.pop_back();
    for (const std::vector<std::string>& words : std::initializer_list<std::vector<std::string>>{
             {"set-credentials", "robot", "--token=" + token},
             {"set-context", "--current", "--user=robot"}}) {
      std::vector<std::string> command = {cluster_.kubectlPath(), "--kubeconfig", kubeconfig_,
                                          "config"};
      command.insert(command.end(), words.begin(), words.end());
      EXPECT_EQ(runCommand(command).exit_code, 0) << words[0];
    }
  }
  void createPod(int number) {
    createAll(cluster_, {podManifest(ns_, "p-" + std::to_string(number), "stowage-scheduler", "10m",
                                     "16Mi")});
  }
  static std::size_t count(const std::string& text, const std::string& word) {
    std::size_t found = 0;
    for (std::size_t at = text.find(word); at != std::string::npos; at = text.find(word, at + 1))
      ++found;
    return found;
  }

  ControlPlane& cluster_ = ControlPlane::instance();
  std::string ns_;
  std::string kubeconfig_ =
      ::testing::TempDir() + "stowage-token." + std::to_string(::getpid()) + ".kubeconfig";
};

TEST_F(CredentialsIt, AnExpiredTokenIsReportedOnceAndReplacedFromTheKubeconfig) {
  constexpr const char* kTold = "the API server does not accept the credentials";
  std::filesystem::copy_file(cluster_.adminKubeconfig(), kubeconfig_,
                             std::filesystem::copy_options::overwrite_existing);
  giveToken("first-anchor");
  SchedulerFlags flags;
  flags.kubeconfig = kubeconfig_;
  SchedulerProcess scheduler(cluster_, flags);
  ASSERT_TRUE(scheduler.waitReady()) << scheduler.process().log();
  int pods = 0;
  createPod(pods++);
  ASSERT_TRUE(waitFor([&] { return boundPods(cluster_, ns_) == 1; }, 20s));

  kubectl({"delete", "secret", "first-anchor", "-n", kHome});
  // The API server caches a valid token for a while, so keep creating pods until a call is refused.
  ASSERT_TRUE(waitFor(
      [&] {
        createPod(pods++);
        return count(scheduler.process().log(), kTold) > 0;
      },
      60s, 500ms))
      << scheduler.process().log();
  const std::string ended = scheduler.process().log();
  EXPECT_THAT(ended, HasSubstr("replace it, and the program reads it again"));

  giveToken("second-anchor");
  // The refused request may have been for an event, which the scheduler does not retry. So create
  // another pod to cause a new request.
  createPod(pods++);
  EXPECT_TRUE(waitFor([&] { return boundPods(cluster_, ns_) == static_cast<std::size_t>(pods); },
                      60s, 200ms))
      << scheduler.process().log();
  EXPECT_TRUE(scheduler.process().running());
  const std::string log = scheduler.process().log();
  EXPECT_EQ(count(log, kTold), 1) << log;
  EXPECT_EQ(count(log, "the API server answers again"), 1) << log;
  kubectl({"delete", "secret", "second-anchor", "-n", kHome});
}

}  // namespace
}  // namespace stowage::testing
