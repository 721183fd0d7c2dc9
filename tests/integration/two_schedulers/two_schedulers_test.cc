// Runs Stowage and the real kube-scheduler in one cluster while pods are created, preempted and
// deleted. Two concurrent bindings can overcommit a node, because neither scheduler has seen the
// other's binding yet. But Stowage must never overcommit a node by ignoring a binding that it had
// time to see. The test replays the API server's audit log to check this. STOWAGE_SOAK_SECONDS sets
// the duration (default 20).
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <deque>
#include <iostream>
#include <limits>
#include <map>
#include <random>
#include <set>

#include "integration/scheduler/cluster_objects.h"
#include "integration/scheduler/scheduler_process.h"
#include "kubeapi/quantity.h"

namespace stowage::testing {
namespace {

using namespace std::chrono_literals;

constexpr const char* kOurs = "stowage-scheduler";
constexpr const char* kTheirs = "default-scheduler";
constexpr std::int64_t kNodeMilli = 4000;
constexpr int kNodes = 6;
// Stowage must have seen every binding that completed this long before its own request. That is far
// more than the delay of a watch on two busy cores.
constexpr std::int64_t kMustHaveSeenUs = 1'000'000;

std::chrono::seconds soakTime() {
  const char* text = std::getenv("STOWAGE_SOAK_SECONDS");
  return std::chrono::seconds(text == nullptr || *text == 0 ? 20 : std::atoi(text));
}

// Replays the bindings and deletions. Whenever a binding by Stowage overcommits a node, it checks
// whether the cause was a race with kube-scheduler.
class Playback {
 public:
  explicit Playback(std::map<std::string, std::int64_t> milli) : milli_(std::move(milli)) {}

  void play(std::vector<Placement> history) {
    // A pod counts as deleted from the time of the request, so the replay never overestimates
    // usage.
    std::stable_sort(history.begin(), history.end(),
                     [](const Placement& a, const Placement& b) { return timeOf(a) < timeOf(b); });
    for (const Placement& one : history) {
      if (!milli_.contains(one.pod)) continue;
      if (one.node.empty()) {
        leaving_.insert(one.pod);
        leave(one.pod);
      } else {
        arrive(one);
      }
    }
  }

  std::map<std::string, int> bound;        // The number of bindings by each user.
  std::map<std::string, int> times_bound;  // The number of bindings of each pod.
  int crossed = 0;  // The number of Stowage's bindings that raced with one of kube-scheduler's.
  // The greatest age of a binding by kube-scheduler that Stowage missed in such a race.
  std::int64_t oldest_unseen_us = 0;
  std::vector<std::string> ours_to_blame;
  int theirs_over = 0;  // The number of kube-scheduler's bindings that overcommitted a node.

 private:
  struct Held {
    std::int64_t milli = 0;
    std::string user;
    std::int64_t answered_us = 0;
  };
  static std::int64_t timeOf(const Placement& one) {
    return one.node.empty() ? one.asked_us : one.answered_us;
  }
  void leave(const std::string& pod) {
    for (auto& [node, pods] : nodes_) pods.erase(pod);
  }
  void arrive(const Placement& one) {
    ++bound[one.user];
    ++times_bound[one.pod];
    auto& pods = nodes_[one.node];
    std::int64_t sum = milli_[one.pod];
    std::vector<Held> foreign;
    for (const auto& [pod, held] : pods) {
      sum += held.milli;
      if (held.user != kOurs) foreign.push_back(held);
    }
    // If the pod's deletion was requested before the binding completed, the pod never occupies the
    // node.
    if (!leaving_.contains(one.pod)) pods[one.pod] = {milli_[one.pod], one.user, one.answered_us};
    if (sum <= kNodeMilli) return;
    if (one.user != kOurs) {
      ++theirs_over;
      return;
    }
    // Subtract kube-scheduler's bindings from the node's usage, newest first, until the pod fits.
    // The last binding subtracted is the oldest that Stowage must have missed.
    std::sort(foreign.begin(), foreign.end(),
              [](const Held& a, const Held& b) { return a.answered_us > b.answered_us; });
    std::int64_t without = sum;
    std::int64_t age_us = std::numeric_limits<std::int64_t>::max();
    for (const Held& held : foreign) {
      without -= held.milli;
      if (without > kNodeMilli) continue;
      age_us = one.asked_us - held.answered_us;
      break;
    }
    if (age_us <= kMustHaveSeenUs) {
      ++crossed;
      oldest_unseen_us = std::max(oldest_unseen_us, age_us);
    } else {
      ours_to_blame.push_back(one.pod + " on " + one.node + ": " + std::to_string(sum) + "m of " +
                              std::to_string(kNodeMilli) + "m; theirs stood for " +
                              std::to_string(age_us / 1000) + " ms");
    }
  }

  std::map<std::string, std::int64_t> milli_;  // The CPU request of each pod, in millicores.
  std::map<std::string, std::map<std::string, Held>> nodes_;
  std::set<std::string> leaving_;
};

class TwoSchedulers : public ::testing::Test {
 protected:
  void SetUp() override {
    ns_ = cluster_.namespaceForTest();
    mark_ = auditMark(cluster_);
    std::vector<Json> nodes;
    for (int i = 0; i < kNodes; ++i) {
      nodes.push_back(
          nodeManifest("n" + std::to_string(i), std::to_string(kNodeMilli) + "m", "64Gi"));
    }
    createAll(cluster_, nodes);
    for (const auto& [name, value] : {std::pair{"soak-high", 1000}, {"soak-mid", 500}}) {
      const Json made = {{"apiVersion", "scheduling.k8s.io/v1"},
                         {"kind", "PriorityClass"},
                         {"metadata", {{"name", name}}},
                         {"value", value}};
      ASSERT_EQ(cluster_.kubectlWithInput({"apply", "-f", "-"}, made.dump()).exit_code, 0);
    }
    cluster_.startKubeScheduler();
  }
  void TearDown() override {
    cluster_.stopKubeScheduler();
    deleteNodes(cluster_);
  }

  Json randomPod() {
    const std::string name = "p-" + std::to_string(next_++);
    const std::int64_t milli = 100 * (1 + static_cast<std::int64_t>(random_() % 12));
    milli_[ns_ + "/" + name] = milli;
    Json pod = podManifest(ns_, name, random_() % 2 == 0 ? kOurs : kTheirs,
                           std::to_string(milli) + "m", "64Mi");
    pod["spec"]["terminationGracePeriodSeconds"] = 0;
    pod["metadata"]["labels"] = {{"app", "a" + std::to_string(random_() % 3)}};
    const auto kind = random_() % 10;
    if (kind == 0) pod["spec"]["priorityClassName"] = "soak-high";
    if (kind == 1 || kind == 2) pod["spec"]["priorityClassName"] = "soak-mid";
    if (kind == 3) {
      pod["spec"]["topologySpreadConstraints"] = {
          {{"maxSkew", 2},
           {"topologyKey", "kubernetes.io/hostname"},
           {"whenUnsatisfiable", "DoNotSchedule"},
           {"labelSelector", {{"matchLabels", pod["metadata"]["labels"]}}}}};
    }
    live_.push_back(name);
    return pod;
  }
  void churn() {
    std::vector<Json> pods;
    for (int i = 0; i < 12; ++i) pods.push_back(randomPod());
    createAll(cluster_, pods);
    std::vector<std::string> leaving = {
        "delete",           "pods",   "-n", ns_, "--ignore-not-found", "--wait=false",
        "--grace-period=0", "--force"};
    while (live_.size() > 50) {
      // Usually delete the oldest pod, but sometimes a random one, which may be very new.
      const std::size_t at = random_() % 4 == 0 ? random_() % live_.size() : 0;
      leaving.push_back(live_[at]);
      live_.erase(live_.begin() + static_cast<std::ptrdiff_t>(at));
    }
    if (leaving.size() == 8) return;
    const CommandResult done = cluster_.kubectl(leaving);
    ASSERT_EQ(done.exit_code, 0) << done.output;
  }
  // Returns whether the scheduler's cache holds as many bound pods as the API server, and no
  // assumed pods.
  bool viewIsRepaired(SchedulerProcess& scheduler, const std::string& token) {
    const auto counted = scheduler.metric("scheduler_cache_size{type=\"pods\"}", token);
    const auto assumed = scheduler.metric("scheduler_cache_size{type=\"assumed_pods\"}", token);
    std::size_t placed = 0;
    for (const Json& pod : listObjects(cluster_, {"pods", "-A"})) {
      placed += pod["spec"].contains("nodeName") ? 1 : 0;
    }
    return counted && assumed && *assumed == 0 && *counted == static_cast<double>(placed);
  }

  ControlPlane& cluster_ = ControlPlane::instance();
  std::string ns_;
  std::size_t mark_ = 0;
  std::mt19937 random_{20261126};
  int next_ = 0;
  std::deque<std::string> live_;
  // The CPU request of each pod in millicores, keyed by "namespace/name".
  std::map<std::string, std::int64_t> milli_;
};

TEST_F(TwoSchedulers, StowageDoesNotOvercommitANodeThatAnotherSchedulerFills) {
  SchedulerProcess scheduler(cluster_, {});
  ASSERT_TRUE(scheduler.waitReady()) << scheduler.process().log();
  const std::string token = metricsToken(cluster_, ns_);
  const auto end = std::chrono::steady_clock::now() + soakTime();
  int rounds = 0;
  while (std::chrono::steady_clock::now() < end) {
    churn();
    ASSERT_TRUE(scheduler.process().running()) << scheduler.process().log();
    ++rounds;
  }
  EXPECT_TRUE(waitFor([&] { return viewIsRepaired(scheduler, token); }, 20s, 500ms))
      << "what ours counts is not what stands on nodes\n"
      << scheduler.process().log();

  Playback playback(milli_);
  playback.play(placements(cluster_, mark_));
  const int theirs = playback.bound["system:kube-scheduler"];
  std::cout << rounds << " rounds, " << milli_.size() << " pods; bound by ours "
            << playback.bound[kOurs] << ", by kube-scheduler " << theirs
            << "; ours that crossed one of theirs " << playback.crossed << " (bound at most "
            << playback.oldest_unseen_us / 1000 << " ms before)" << "; theirs onto a full node "
            << playback.theirs_over << "\n";
  EXPECT_GE(playback.bound[kOurs], 5 * rounds / 2) << "ours hardly placed anything";
  EXPECT_GE(theirs, 5 * rounds / 2) << "kube-scheduler hardly placed anything";
  EXPECT_THAT(playback.ours_to_blame, ::testing::IsEmpty());
  for (const auto& [pod, times] : playback.times_bound) EXPECT_EQ(times, 1) << pod;
}

}  // namespace
}  // namespace stowage::testing
