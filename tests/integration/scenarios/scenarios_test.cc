// Runs each scenario of cases/*.yaml with the real kube-scheduler and with stowage-scheduler. Each
// has its own API server, and both have the same configuration. Both must reach the expected state,
// and must agree on nodes, conditions and their messages, nominations, events, victims, claims and
// volumes. A scenario lists each intended difference, and quotes its entry in
// docs/reference/deviations.md.
//
// Between two steps, one scheduler may try a pod while one of its watches lags behind, which leaves
// an extra event. So if only the events differ, the scenario runs again, and fails only if the
// second run differs too.
#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>
#include <future>
#include <memory>
#include <sstream>
#include <tuple>

#include "integration/scenarios/side.h"
#include "integration/scenarios/snapshot.h"
#include "integration/scheduler/scheduler_process.h"
#include "kubeapi/scheduler_features.h"
#include "testing/controlplane/kubernetes_version.h"
#include "testing/paths/checkout.h"

namespace stowage::testing {
namespace {

using namespace std::chrono_literals;

constexpr const char* kControllers =
    "persistentvolume-binder-controller,ephemeral-volume-controller,disruption-controller";
constexpr const char* kLostPreemptor =
    "The event `Preempted` names the preemptor";  // This text must appear in deviations.md.
constexpr int kMostPlayedAgain = 4;
// The first profile is kube-scheduler's default. Scenarios select the others by name. The backoff
// is as short as the configuration allows.
constexpr const char* kConfig = R"(apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
leaderElection: {leaderElect: false}
podInitialBackoffSeconds: 1
podMaxBackoffSeconds: 1
clientConnection: {kubeconfig: "KUBECONFIG", qps: 5000, burst: 10000}
profiles:
- schedulerName: stowage-scheduler
  plugins: {}
- schedulerName: fills-nodes
  plugins: {score: {disabled: [{name: NodeResourcesBalancedAllocation}]}}
  pluginConfig:
  - name: NodeResourcesFit
    args: {scoringStrategy: {type: MostAllocated, resources: [{name: cpu, weight: 1}, {name: memory, weight: 1}]}}
- schedulerName: half-full
  plugins: {score: {disabled: [{name: NodeResourcesBalancedAllocation}]}}
  pluginConfig:
  - name: NodeResourcesFit
    args:
      scoringStrategy:
        type: RequestedToCapacityRatio
        resources: [{name: cpu, weight: 1}]
        requestedToCapacityRatio: {shape: [{utilization: 0, score: 0}, {utilization: 50, score: 10}, {utilization: 100, score: 0}]}
- schedulerName: pool-a-only
  plugins: {}
  pluginConfig:
  - name: NodeAffinity
    args:
      addedAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          nodeSelectorTerms: [{matchExpressions: [{key: pool, operator: In, values: [a]}]}]
)";

std::string configWith(const std::string& kubeconfig) {
  std::string config = kConfig;
  const std::string place = "KUBECONFIG";
  return config.replace(config.find(place), place.size(), kubeconfig);
}

// Returns the Kubernetes minor version of kube-scheduler and both API servers, from the environment
// variable K8S. Stowage cannot emulate a kube-scheduler older than 1.35, so an older K8S is
// replaced with the default version.
int minorOfScenarios() {
  static const int minor = [] {
    const int wanted = minorOf(kubernetesVersion());
    if (wanted >= kubeapi::kOldestSchedulerMinor) return wanted;
    unsetenv("K8S");
    return minorOf(defaultKubernetesVersion());
  }();
  return minor;
}

const std::vector<Scenario>& scenarios() {
  static const std::vector<Scenario> all =
      loadScenarios(sourcePath("tests/integration/scenarios/cases"), minorOfScenarios());
  return all;
}

std::string deviationsDocument() {
  std::ifstream file(sourcePath("docs/reference/deviations.md"));
  std::stringstream text;
  text << file.rdbuf();
  return text.str();
}

class Scenarios : public ::testing::TestWithParam<Scenario> {
 protected:
  static void SetUpTestSuite() {
    ControlPlane& upstream = ControlPlane::beside();
    ControlPlane& ours = ControlPlane::instance();
    upstream.startControllers(kControllers);
    ours.startControllers(kControllers);
    kube_ = std::make_unique<Side>(upstream, true);
    stowage_ = std::make_unique<Side>(ours, false);
    const ControlPlane::TempFile kube_config(configWith(upstream.kubeSchedulerKubeconfig()));
    upstream.startKubeScheduler(kube_config.path());
    const ControlPlane::TempFile config(configWith(ours.identity("stowage-scheduler")));
    SchedulerFlags flags;
    flags.name.clear();
    flags.extra = {"--config", config.path()};
    process_ = std::make_unique<SchedulerProcess>(ours, flags);
    ASSERT_TRUE(process_->waitReady()) << process_->process().log();
  }
  static void TearDownTestSuite() {
    process_.reset();
    stowage_.reset();
    kube_.reset();
    std::printf("Known deviations that were seen: %d\n", deviations_seen_);
    // Lagging watches explain a few repeated runs. More would mean that the schedulers really
    // differ.
    EXPECT_LE(played_again_, kMostPlayedAgain);
  }

  template <typename Act>
  static std::pair<std::string, std::string> onBoth(Act act) {
    auto upstream = std::async(std::launch::async, [&] { return act(*kube_); });
    std::string ours = act(*stowage_);
    return {upstream.get(), ours};
  }

  void TearDown() override { cleanUpBoth(); }

  static void cleanUpBoth() {
    const auto [upstream, ours] = onBoth([](Side& side) { return side.cleanUp(); });
    EXPECT_EQ(upstream, "") << "kube-scheduler's side cannot be cleaned up";
    EXPECT_EQ(ours, "") << "Stowage's side cannot be cleaned up";
  }

  struct Played;
  static Played playOnBoth(const Scenario& scenario);

  static std::unique_ptr<Side> kube_, stowage_;
  static std::unique_ptr<SchedulerProcess> process_;
  static int played_again_;

 public:
  static int deviations_seen_;
};

std::unique_ptr<Side> Scenarios::kube_, Scenarios::stowage_;
std::unique_ptr<SchedulerProcess> Scenarios::process_;
int Scenarios::played_again_ = 0;
int Scenarios::deviations_seen_ = 0;

// Describes the differences between two snapshots, one per line.
std::string differences(const Json& upstream, const Json& ours) {
  std::string text;
  for (const Json& each : Json::diff(upstream, ours)) {
    const std::string path = each["path"];
    const Json::json_pointer at(path);
    const bool appended = path.back() == '-';
    text += "\n  " + each["path"].get<std::string>() + ": kube-scheduler " +
            (!appended && upstream.contains(at) ? upstream.at(at).dump() : "nothing") +
            ", Stowage " + (each.contains("value") ? each["value"].dump() : "nothing");
  }
  return text;
}

// Checks that each known deviation is documented and still occurs, so that obsolete ones are
// removed from the documentation.
void checkDeviations(const Scenario& scenario, const Side::Seen& upstream) {
  const std::string document = deviationsDocument();
  int& seen = Scenarios::deviations_seen_;
  for (std::size_t i = 0; i < scenario.deviations.size(); ++i) {
    const Deviation& known = scenario.deviations[i];
    EXPECT_NE(document.find(known.line), std::string::npos)
        << "docs/reference/deviations.md does not say: " << known.line;
    EXPECT_TRUE(upstream.deviations[i] > 0 || known.kube.empty())
        << "kube-scheduler no longer says: " << known.kube;
    seen += upstream.deviations[i] > 0 ? 1 : 0;
  }
  int preemptions = 0;
  for (const Json& event : upstream.snapshot["events"]) {
    preemptions += event["reason"] == "Preempted" ? 1 : 0;
  }
  const bool loses_preemptors = minorOfScenarios() >= 36;
  EXPECT_EQ(upstream.lost_preemptors, loses_preemptors ? preemptions : 0);
  if (upstream.lost_preemptors > 0) {
    EXPECT_NE(document.find(kLostPreemptor), std::string::npos) << kLostPreemptor;
    ++seen;
  }
}

// The result of one run of a scenario. `upstream` and `ours` describe the first failure with
// kube-scheduler and with Stowage, and are empty if all expectations were met.
struct Scenarios::Played {
  std::string upstream, ours;
  bool equal = false;
  Side::Seen upstream_seen, ours_seen;

  [[nodiscard]] std::string differs() const {
    return upstream + ours + (equal ? "" : differences(upstream_seen.snapshot, ours_seen.snapshot));
  }
  [[nodiscard]] bool differsInEventsOnly() const {
    const auto rest = [](Json snapshot) {
      snapshot.erase("events");
      return snapshot;
    };
    const auto expected = [](const std::string& wrong) {
      return wrong.empty() || wrong.find(kWrongEvents) != std::string::npos;
    };
    return !differs().empty() && expected(upstream) && expected(ours) &&
           rest(upstream_seen.snapshot) == rest(ours_seen.snapshot);
  }
};

Scenarios::Played Scenarios::playOnBoth(const Scenario& scenario) {
  Played played;
  std::tie(played.upstream, played.ours) = onBoth([&](Side& side) { return side.play(scenario); });
  played.equal = waitFor(
      [&] {
        played.upstream_seen = kube_->look(scenario);
        played.ours_seen = stowage_->look(scenario);
        return played.upstream_seen.snapshot == played.ours_seen.snapshot;
      },
      10s);
  return played;
}

TEST_P(Scenarios, BothSchedulersReachTheExpectedState) {
  Scenario scenario = GetParam();
  SCOPED_TRACE(scenario.shows);
  Played played = playOnBoth(scenario);
  if (played.differsInEventsOnly()) {
    std::printf("Played again, for its events differ: %s\n", played.differs().c_str());
    ++played_again_;
    cleanUpBoth();
    scenario.name += "-again";
    played = playOnBoth(scenario);
  }
  EXPECT_EQ(played.upstream, "") << "kube-scheduler does other than the scenario expects";
  EXPECT_EQ(played.ours, "") << "Stowage does other than the scenario expects";
  EXPECT_TRUE(played.equal) << played.differs();
  checkDeviations(scenario, played.upstream_seen);
}

INSTANTIATE_TEST_SUITE_P(All, Scenarios, ::testing::ValuesIn(scenarios()), [](const auto& info) {
  std::string name;
  for (const char c : info.param.name) name += c == '-' ? '_' : c;
  return name;
});

TEST(ScenarioSet, HasAtLeastSixtyScenariosWithUniqueNames) {
  std::set<std::string> names;
  for (const Scenario& each : scenarios()) EXPECT_TRUE(names.insert(each.name).second) << each.name;
  EXPECT_GE(names.size(), 60U);
}

}  // namespace
}  // namespace stowage::testing
