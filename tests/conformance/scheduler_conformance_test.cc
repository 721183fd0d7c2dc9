// Runs generated clusters and pods through kube-scheduler's own framework and through Stowage.
// Every verdict, plugin, code, reason, score and message must be the same.
//
// `make conformance N=... SEED=... K8S=...` runs more cases or another version. It prints the
// coverage and the kinds of difference, and stores a minimal case of each kind. With TOTALS=FILE,
// it appends its counts to FILE and prints the sums of all runs of that version.
#include <gtest/gtest.h>

#include <chrono>
#include <cstdlib>
#include <filesystem>
#include <fstream>
#include <iostream>

#include "conformance/apimachinery_oracle.h"
#include "conformance/scheduler/runner.h"
#include "testing/paths/checkout.h"

namespace stowage::conformance {
namespace {

const std::filesystem::path kGoldens = stowage::testing::sourcePath("tests/golden/conformance");

std::uint64_t setting(const char* name, std::uint64_t otherwise) {
  const char* text = std::getenv(name);
  return text == nullptr || *text == 0 ? otherwise : std::strtoull(text, nullptr, 10);
}

Runner& runner() {
  static Runner one;
  return one;
}

void store(const Runner::Finding& finding, std::uint64_t seed) {
  const char* wanted = std::getenv("STOWAGE_CONFORMANCE_STORE");
  if (wanted == nullptr || std::string(wanted) != "1") return;
  std::filesystem::create_directories(kGoldens);
  const auto path =
      kGoldens / (std::to_string(seed) + "-" + std::to_string(finding.index) + ".json");
  std::ofstream(path) << finding.smallest.dump(2) << "\n";
  std::cout << "stored as " << path << "\n";
}

void report(const std::vector<Runner::Finding>& findings, std::uint64_t seed) {
  if (findings.empty()) return;
  std::cout << "differences by kind, and the pods that have them:\n";
  for (const auto& finding : findings) {
    std::cout << "  " << finding.pods << "  " << finding.difference.kind << "\n";
  }
  for (const auto& finding : findings) {
    store(finding, seed);
    ADD_FAILURE() << "case " << finding.index << " of seed " << seed << ": "
                  << finding.difference.kind << "\n"
                  << finding.difference.detail << "\n"
                  << finding.smallest.dump();
  }
}

// Each run appends one line to the file, so that parallel runs do not overwrite each other.
void addToTotals(std::chrono::duration<double> elapsed) {
  const char* file = std::getenv("STOWAGE_CONFORMANCE_TOTALS");
  if (file == nullptr || *file == 0) return;
  json run = runner().statistics().counts();
  run["version"] = oracleVersion();
  run["seconds"] = elapsed.count();
  std::ofstream(file, std::ios::app) << run.dump() + "\n";
  Statistics sums;
  std::chrono::duration<double> seconds{};
  int runs = 0;
  std::ifstream lines(file);
  for (std::string line; std::getline(lines, line);) {
    const json each = json::parse(line);
    if (each.at("version") != run["version"]) continue;
    sums.add(each);
    seconds += std::chrono::duration<double>(each.at("seconds").get<double>());
    ++runs;
  }
  std::cout << "Kubernetes " << oracleVersion() << ", all " << runs << " runs in " << file << ": "
            << sums.table(seconds);
}

TEST(SchedulerConformance, StoredCases) {
  int cases = 0;
  for (const auto& file : std::filesystem::directory_iterator(kGoldens)) {
    if (file.path().extension() != ".json") continue;
    ++cases;
    std::ifstream stream(file.path());
    const json question = json::parse(stream);
    for (std::uint64_t history = 0; history < 8; ++history) {
      for (const Difference& found : runner().compareOne(question, history)) {
        ADD_FAILURE() << file.path() << ": " << found.kind << ": " << found.detail;
      }
    }
  }
  EXPECT_GT(cases, 0);
}

TEST(SchedulerConformance, GeneratedCases) {
  const std::uint64_t seed = setting("STOWAGE_CONFORMANCE_SEED", 20261126);
  const std::uint64_t first = setting("STOWAGE_CONFORMANCE_FIRST", 0);
  const std::uint64_t cases = setting("STOWAGE_CONFORMANCE_CASES", 2000);
  const auto begin = std::chrono::steady_clock::now();
  const GeneratorOptions options = builtFeatures(runner().features());
  const auto findings = runner().run(seed, first, cases, options);
  const std::chrono::duration<double> elapsed = std::chrono::steady_clock::now() - begin;
  std::cout << "Kubernetes " << oracleVersion() << ", seed " << seed << ": "
            << runner().statistics().table(elapsed);
  addToTotals(elapsed);
  report(findings, seed);
  if (cases < 1000 || first != 0) return;
  // Every filter must reject nodes in at least 1 % of the cases, or the comparison would prove
  // little.
  for (const std::string& plugin : filtersThatMustSayNo(options)) {
    EXPECT_GE(runner().statistics().rejectedPerMille(plugin), 10U) << plugin;
  }
  for (const char* turn : {"not eligible", "nobody helps", "several candidates", "several victims",
                           "a budget is overdrawn"}) {
    EXPECT_GE(runner().statistics().preemptionPerMille(turn), 10U) << turn;
  }
}

TEST(ConformanceStatistics, CountsOfSeveralRunsAddUp) {
  Statistics one;
  one.expectRejections("NodePorts");
  one.countCase(json::parse(R"([{"nodes": {"a": {"plugin": "NodeAffinity"}}}])"));
  one.countVerdicts(3);
  Statistics both;
  both.add(one.counts());
  both.add(one.counts());
  EXPECT_EQ(both.cases(), 2U);
  EXPECT_EQ(both.rejectedPerMille("NodeAffinity"), 1000U);
  EXPECT_EQ(both.counts()["verdicts"], 6);
  EXPECT_EQ(both.counts()["rejected"]["NodePorts"], 0);
}

}  // namespace
}  // namespace stowage::conformance
