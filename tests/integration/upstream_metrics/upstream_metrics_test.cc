// Compares the metrics of kube-scheduler and stowage-scheduler after each has bound, rejected and
// preempted pods. Families with the same name must have the same type, labels and buckets. Families
// that only kube-scheduler has must be listed in docs/reference/metrics.md.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdlib>
#include <fstream>
#include <map>
#include <set>
#include <sstream>

#include "integration/scheduler/cluster_objects.h"
#include "integration/scheduler/scheduler_process.h"
#include "testing/paths/checkout.h"

namespace stowage::testing {
namespace {

using ::testing::UnorderedElementsAre;
using namespace std::chrono_literals;

class KubeScheduler final : public ServerProcess {
 public:
  explicit KubeScheduler(ControlPlane& cluster)
      : process_({binary(), "--bind-address=127.0.0.1", "--secure-port=" + std::to_string(port()),
                  "--kubeconfig=" + cluster.kubeSchedulerKubeconfig(),
                  "--authentication-kubeconfig=" + cluster.kubeSchedulerKubeconfig(),
                  "--authorization-kubeconfig=" + cluster.kubeSchedulerKubeconfig(),
                  // In 1.36 this gate is off by default, which hides its metrics.
                  "--feature-gates=SchedulerAsyncAPICalls=true"},
                 cluster.logDir() + "/kube-scheduler.log") {}
  [[nodiscard]] std::string log() const { return process_.log(); }

 private:
  static std::string binary() {
    const std::string script = sourcePath("tests/controlplane/controlplane.sh");
    const CommandResult built = runCommand({"bash", script, "build", "kube-scheduler"}, {}, 600s);
    EXPECT_EQ(built.exit_code, 0) << built.output;
    std::string path = runCommand({"bash", script, "path", "kube-scheduler"}).output;
    path.erase(path.find_last_not_of('\n') + 1);
    return path;
  }

  ChildProcess process_;
};

struct Family {
  std::string type;
  std::set<std::string> labels;
  // Bucket bounds are compared as text, because queries match the label `le` as text.
  std::set<std::string> bounds;
  friend bool operator==(const Family&, const Family&) = default;
  friend void PrintTo(const Family& family, std::ostream* out) {
    *out << family.type << ", labels " << ::testing::PrintToString(family.labels) << ", le "
         << ::testing::PrintToString(family.bounds);
  }
};
using Families = std::map<std::string, Family>;

// Reads the labels of a line such as `name{a="1",b="2"} 3`. Values must not contain quotation
// marks.
void readLabels(const std::string& series, Family& family) {
  std::size_t at = series.find('{');
  while (at != std::string::npos && series[at] != '}') {
    const std::size_t equals = series.find("=\"", ++at);
    const std::size_t end = series.find('"', equals + 2);
    const std::string label = series.substr(at, equals - at);
    if (label == "le") {
      family.bounds.insert(series.substr(equals + 2, end - equals - 2));
    } else {
      family.labels.insert(label);
    }
    at = end + 1;
  }
}

Families familiesIn(const std::string& page) {
  Families families;
  Family* family = nullptr;
  std::istringstream lines(page);
  for (std::string line; std::getline(lines, line);) {
    if (line.starts_with("# TYPE ")) {
      std::istringstream words(line.substr(7));
      std::string name;
      words >> name;
      family = &families[name];
      words >> family->type;
    } else if (family != nullptr && !line.starts_with("#")) {
      readLabels(line, *family);
    }
  }
  return families;
}

// Returns whether docs/reference/metrics.md lists the family as one that only kube-scheduler has,
// either by its name or by a prefix that ends in "*".
bool isToldToBeMissing(const std::string& family) {
  std::ifstream file(sourcePath("docs/reference/metrics.md"));
  const std::string page{std::istreambuf_iterator<char>(file), {}};
  const std::size_t begin = page.find("These metrics of kube-scheduler do not exist:");
  EXPECT_NE(begin, std::string::npos);
  const std::string told = page.substr(begin, page.find("\n## ", begin) - begin);
  if (told.find("`" + family + "`") != std::string::npos) return true;
  for (std::size_t star = told.find("*`"); star != std::string::npos;
       star = told.find("*`", star + 1)) {
    const std::size_t name = told.rfind('`', star) + 1;
    if (family.starts_with(told.substr(name, star - name))) return true;
  }
  return false;
}

class UpstreamMetrics : public ::testing::Test {
 protected:
  // Use the default Kubernetes version, because metric families differ between versions.
  static void SetUpTestSuite() { unsetenv("K8S"); }
  void SetUp() override {
    ns_ = cluster_.namespaceForTest();
    createAll(cluster_, {nodeManifest("default-scheduler", "1", "4Gi"),
                         nodeManifest("stowage-scheduler", "1", "4Gi"),
                         {{"apiVersion", "scheduling.k8s.io/v1"},
                          {"kind", "PriorityClass"},
                          {"metadata", {{"name", ns_}}},
                          {"value", 1000}}});
  }
  void TearDown() override {
    deleteNodes(cluster_);
    (void)cluster_.kubectl({"delete", "priorityclass", ns_});
  }

  // Returns a pod for `scheduler` that selects the node with the same name as that scheduler.
  Json pod(const std::string& scheduler, const std::string& name, const char* cpu) {
    Json pod = podManifest(ns_, name + "-" + scheduler, scheduler, cpu, "1Mi");
    pod["spec"]["nodeSelector"] = {{"kubernetes.io/hostname", scheduler}};
    pod["spec"]["terminationGracePeriodSeconds"] = 0;
    return pod;
  }
  void awaitBound(const std::string& pod) {
    EXPECT_TRUE(waitFor(
        [&] { return getObject(cluster_, {"pod", pod, "-n", ns_})["spec"].contains("nodeName"); },
        30s))
        << pod;
  }
  // Makes the scheduler bind one pod, preempt it for a second pod, and reject a third.
  void letPlace(const std::string& scheduler) {
    createAll(cluster_, {pod(scheduler, "low", "800m")});
    awaitBound("low-" + scheduler);
    Json high = pod(scheduler, "high", "800m");
    high["spec"]["priorityClassName"] = ns_;
    createAll(cluster_, {high, pod(scheduler, "giant", "100")});
    awaitBound("high-" + scheduler);
    EXPECT_TRUE(waitFor(
        [&] { return scheduledCondition(cluster_, ns_, "giant-" + scheduler).is_object(); }, 30s));
  }
  // Creates and deletes ten more pods. Both schedulers record the durations of plugins and queueing
  // hints for only a sample of calls, so those metrics appear only after many pods.
  void letPassBy(const std::string& scheduler, int turn) {
    std::vector<Json> pods;
    std::vector<std::string> leaving = {"delete", "pods", "-n", ns_, "--grace-period=0", "--force"};
    for (int i = 0; i < 10; ++i) {
      pods.push_back(pod(scheduler, "p" + std::to_string(10 * turn + i), "1m"));
      leaving.push_back(pods.back()["metadata"]["name"]);
    }
    createAll(cluster_, pods);
    for (const Json& one : pods) awaitBound(one["metadata"]["name"]);
    const CommandResult gone = cluster_.kubectl(leaving);
    EXPECT_EQ(gone.exit_code, 0) << gone.output;
  }

  ControlPlane& cluster_ = ControlPlane::instance();
  std::string ns_;
};

TEST_F(UpstreamMetrics, TypesLabelsAndBucketsMatchKubeScheduler) {
  const KubeScheduler theirs(cluster_);
  SchedulerFlags flags;
  flags.leader_elect = true;
  SchedulerProcess ours(cluster_, flags);
  ASSERT_TRUE(ours.waitReady()) << ours.process().log();
  ASSERT_TRUE(waitFor([&] { return theirs.get("/readyz").status == 200; }, 30s)) << theirs.log();
  const std::string token = metricsToken(cluster_, ns_);
  for (const char* scheduler : {"default-scheduler", "stowage-scheduler"}) letPlace(scheduler);
  Families upstream;
  Families stowage;
  const auto sampled = [&](const Families& families) {
    return families.contains("scheduler_plugin_execution_duration_seconds") &&
           families.contains("scheduler_queueing_hint_execution_duration_seconds");
  };
  for (int turn = 0; turn < 30 && !(sampled(upstream) && sampled(stowage)); ++turn) {
    for (const char* scheduler : {"default-scheduler", "stowage-scheduler"})
      letPassBy(scheduler, turn);
    upstream = familiesIn(theirs.get("/metrics", token).body);
    stowage = familiesIn(ours.get("/metrics", token).body);
  }

  for (const auto& [name, family] : upstream) {
    if (const auto same = stowage.find(name); same != stowage.end()) {
      EXPECT_EQ(same->second, family) << name;
    } else if (name == "rest_client_rate_limiter_duration_seconds") {
      continue;  // Stowage exports this family only if a rate limit is set.
    } else if (name.starts_with("scheduler_") || name.starts_with("rest_client_")) {
      EXPECT_TRUE(isToldToBeMissing(name))
          << name << " is neither here nor on docs/reference/metrics.md";
    }
  }
  std::vector<std::string> not_compared;
  for (const auto& [name, family] : stowage) {
    if (name.starts_with("scheduler_") && !upstream.contains(name)) not_compared.push_back(name);
  }
  // kube-scheduler exports this family only after it has failed to bind a volume.
  EXPECT_THAT(not_compared, UnorderedElementsAre("scheduler_volume_scheduling_stage_error_total"));
}

// Verifies the table of feature gates in lib/config/feature_gates.def.
TEST_F(UpstreamMetrics, FeatureGatesMatchKubeScheduler) {
  const KubeScheduler theirs(cluster_);
  SchedulerFlags flags;
  flags.extra = {"--feature-gates=SchedulerAsyncAPICalls=true"};
  SchedulerProcess ours(cluster_, flags);
  ASSERT_TRUE(ours.waitReady()) << ours.process().log();
  ASSERT_TRUE(waitFor([&] { return theirs.get("/readyz").status == 200; }, 30s)) << theirs.log();
  const std::string token = metricsToken(cluster_, ns_);
  const auto gates = [](const std::string& page) {
    std::set<std::string> series;
    std::istringstream lines(page);
    for (std::string line; std::getline(lines, line);) {
      if (line.starts_with("kubernetes_feature_enabled{")) series.insert(line);
    }
    return series;
  };
  const auto upstream = gates(theirs.get("/metrics", token).body);
  EXPECT_GT(upstream.size(), 200U);
  EXPECT_EQ(gates(ours.get("/metrics", token).body), upstream);
}

}  // namespace
}  // namespace stowage::testing
