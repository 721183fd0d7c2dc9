// Measures the operator with many StatefulGroups: the time until all are ready, the time to act on
// a change, the API calls, and the memory. While nothing changes, the operator must write nothing
// and read only through its watches, even after a restart. STOWAGE_GROUPS (default 20) sets the
// number of groups, each with three shards of three members. The times are printed, not checked.
#include <gmock/gmock.h>

#include <algorithm>
#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <fstream>

#include "base/text.h"
#include "integration/operator/operator_world.h"

namespace stowage::testing {
namespace {

using ::testing::IsEmpty;
using namespace std::chrono_literals;
using Clock = std::chrono::steady_clock;

constexpr const char* kPasses =
    R"(controller_runtime_reconcile_total{controller="statefulgroup",result="success"})";

double secondsSince(Clock::time_point start) {
  return std::chrono::duration<double>(Clock::now() - start).count();
}

class ManyGroupsIt : public OperatorWorld {
 protected:
  static int count() {
    const char* given = std::getenv("STOWAGE_GROUPS");
    return given == nullptr ? 20 : std::max(1, std::atoi(given));
  }
  // Counts the groups that are Ready and BudgetsSynced at their current generation.
  std::size_t ready() {
    const auto all = get(pathOf(kGroups));
    if (!all) return 0;
    std::size_t ready = 0;
    for (const Json& group : (*all)["items"]) {
      const Json status = group.value("status", Json::object());
      if (status.value("observedGeneration", 0) != group["metadata"]["generation"]) continue;
      int good = 0;
      for (const Json& one : status.value("conditions", Json::array())) {
        const bool wanted = one["type"] == "Ready" || one["type"] == "BudgetsSynced";
        good += wanted && one["status"] == "True" ? 1 : 0;
      }
      ready += good == 2 ? 1 : 0;
    }
    return ready;
  }
  void awaitAll() {
    const auto all = static_cast<std::size_t>(count());
    // Polling also loads the API server, so poll less often when there are many groups.
    EXPECT_TRUE(waitFor([&] { return ready() == all; }, std::chrono::seconds(60 + 4 * count()),
                        std::chrono::milliseconds(500 + 10 * count())))
        << ready() << " of " << all << " are ready";
  }
  void form() {
    constexpr std::size_t kAtOnce = 50;  // one call of kubectl has a time limit
    const auto start = Clock::now();
    std::vector<Json> groups;
    for (int i = 0; i < count(); ++i) {
      Json spec = imagePatch("example.test/db:1");
      spec["shards"] = 3;
      spec["template"]["spec"]["terminationGracePeriodSeconds"] = 0;
      spec["template"]["spec"]["automountServiceAccountToken"] = false;
      groups.push_back(group("g" + std::to_string(i), spec));
      if (groups.size() < kAtOnce && i + 1 < count()) continue;
      ASSERT_NO_FATAL_FAILURE(createAll(cluster_, groups));
      groups.clear();
    }
    awaitAll();
    std::printf("  %d groups of 3 x 3 ready after %.1f s\n", count(), secondsSince(start));
  }
  // Scales some of the groups out, one after another.
  void change() {
    std::vector<double> first_writes;
    std::vector<double> times;
    for (int i = 0; i < std::min(count(), std::max(5, count() / 5)); ++i) {
      const std::string name = "g" + std::to_string(i);
      const std::size_t mark = auditMark(cluster_);
      const auto start = Clock::now();
      const base::WallTime asked = clock_.wallNow();
      changeGroup(name, {{"replicas", 5}});
      await(name, "Ready", "True/AllReady");
      times.push_back(secondsSince(start));
      first_writes.push_back(std::chrono::duration<double>(firstWrite(mark) - asked).count());
      awaitRest(name);
    }
    std::printf("  %zu of them scaled from 3 to 5 one by one: ", times.size());
    print("first write after", first_writes, ", ");
    print("ready after", times, ", as seen by a client that asks every 50 ms\n");
  }
  static void print(const char* what, std::vector<double>& times, const char* end) {
    std::sort(times.begin(), times.end());
    std::printf("%s p50 %.3f s, p99 %.3f s%s", what, times[times.size() / 2],
                times[(times.size() - 1) * 99 / 100], end);
  }
  static bool reads(const Json& request) {
    const std::string verb = request["verb"];
    return verb == "get" || verb == "list" || verb == "watch";
  }
  base::WallTime firstWrite(std::size_t mark) {
    for (const Json& request : requests(mark)) {
      if (reads(request)) continue;
      if (const auto time = base::parseTime(request.value("requestReceivedTimestamp", "")))
        return *time;
    }
    ADD_FAILURE() << "the operator wrote nothing";
    return {};
  }
  // Restarts the operator with a short resync period and counts its API calls. The printed rate is
  // scaled to the default period of about ten minutes.
  void rest() {
    const std::string token = metricsToken(cluster_, ns_);
    const double period = defaultResync(token);
    const long busy = kilobytes("VmHWM:");
    operator_.reset();
    const std::size_t restart = auditMark(cluster_);
    operator_ = startOperator({"--leader-elect=false", "--resync-period-seconds=2"});
    ASSERT_TRUE(operator_->waitReady());
    awaitPasses(1.0 * count(), token);
    const std::size_t mark = auditMark(cluster_);
    const double before = operator_->metric(kPasses, token).value_or(0);
    awaitPasses(before + 3.0 * count(), token);
    const double passes = operator_->metric(kPasses, token).value_or(0) - before;
    EXPECT_THAT(operatorWrites(restart), IsEmpty());
    std::vector<std::string> calls;
    for (const Json& request : requests(mark)) {
      // Ignore watches, because they are renewed only every few minutes, regardless of the number
      // of groups.
      if (request["verb"] != "watch") calls.push_back(request.value("requestURI", ""));
    }
    EXPECT_THAT(calls, IsEmpty());
    std::printf(
        "  at rest: nothing written since a restart; %.0f passes made %zu calls of the API server, "
        "or %.3f a group and minute with a look every %.0f s\n"
        "  memory of the operator: at most %ld kB until then, %ld kB at rest\n",
        passes, calls.size(), static_cast<double>(calls.size()) / passes * 60 / period, period,
        busy, kilobytes("VmRSS:"));
  }
  double defaultResync(const std::string& token) {
    const std::string flag = "\nresync-period-seconds=";
    const std::string flags = operator_->get("/flagz", token).body;
    const std::size_t at = flags.find(flag);
    EXPECT_NE(at, std::string::npos) << flags;
    return at == std::string::npos ? 1 : std::stod(flags.substr(at + flag.size()));
  }
  void awaitPasses(double wanted, const std::string& token) {
    EXPECT_TRUE(
        waitFor([&] { return operator_->metric(kPasses, token).value_or(0) >= wanted; }, 120s));
  }
  long kilobytes(const std::string& what) {
    std::ifstream file("/proc/" + std::to_string(operator_->process().pid()) + "/status");
    for (std::string line; std::getline(file, line);) {
      if (line.starts_with(what)) return std::stol(line.substr(what.size()));
    }
    return 0;
  }
};

TEST_F(ManyGroupsIt, ManyGroupsBecomeReadyScaleAndStayUnchanged) {
  ASSERT_NO_FATAL_FAILURE(form());
  change();
  rest();
}

}  // namespace
}  // namespace stowage::testing
