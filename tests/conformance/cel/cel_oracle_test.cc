// Compares lib/cel with k8s.io/dynamic-resource-allocation/cel. Every selector that upstream
// compiles must compile here, and give the same result or the same error text. STOWAGE_CEL_CASES
// and STOWAGE_CEL_SEED set the number of cases and the seed.
#include <gtest/gtest.h>

#include <algorithm>
#include <cstdlib>
#include <iostream>
#include <map>
#include <sstream>

#include "cel/device_selector.h"
#include "conformance/apimachinery_oracle.h"
#include "conformance/cel/selector_cases.h"
#include "testing/controlplane/kubernetes_version.h"
#include "testing/process/child_process.h"

namespace stowage::conformance {
namespace {

std::uint64_t celSetting(const char* name, std::uint64_t otherwise) {
  const char* text = std::getenv(name);
  return text != nullptr ? std::stoull(text) : otherwise;
}

std::string ourAnswer(const SelectorCase& given) {
  const auto selector = cel::DeviceSelector::compile(given.expression);
  if (!selector) return "refused: " + selector.error().message();
  std::int64_t steps = 200000;
  const auto matches = selector->matches(given.driver, given.device, steps);
  if (!matches) return "error: " + matches.error().message();
  return *matches ? "true" : "false";
}

TEST(CelOracle, GeneratedSelectorsGiveTheSameValuesAndErrors) {
  if (testing::minorOf(oracleVersion()) < 37) GTEST_SKIP() << "lib/cel follows Kubernetes 1.37";
  const std::string oracle = buildOracle("cel");
  const std::uint64_t wanted = celSetting("STOWAGE_CEL_CASES", 3000);
  std::uint64_t seed = celSetting("STOWAGE_CEL_SEED", 1) << 32;
  const int minor = testing::minorOf(oracleVersion());
  std::map<std::string, std::uint64_t> counts;
  for (std::uint64_t compared = 0; compared < wanted;) {
    std::vector<SelectorCase> cases;
    std::string questions;
    while (cases.size() < std::min<std::uint64_t>(wanted - compared, 2000)) {
      questions += cases.emplace_back(selectorCase(seed++, minor)).question + "\n";
    }
    const auto result = testing::runCommand({oracle}, questions);
    ASSERT_EQ(result.exit_code, 0) << result.output.substr(0, 2000);
    std::istringstream answers(result.output);
    for (const SelectorCase& given : cases) {
      std::string theirs;
      ASSERT_TRUE(std::getline(answers, theirs));
      std::ranges::replace(theirs, '\x01', '\n');
      const std::string ours = ourAnswer(given);
      const bool shows_value = theirs.starts_with("error: no such key: =");
      ++counts[shows_value ? "other value" : theirs.substr(0, theirs.find(':'))];
      // Skip selectors that upstream refuses. The API server never stores them, and lib/cel does no
      // type checking.
      if (theirs.starts_with("refused")) continue;
      ++compared;
      if (ours == theirs) continue;
      ADD_FAILURE() << given.expression << "\n  ours:   " << ours << "\n  theirs: " << theirs;
      ASSERT_LT(++counts["different"], 50U);
    }
    ASSERT_LT(counts["refused"], 100 + compared / 5);
  }
  for (const auto& [answer, count] : counts) std::cout << answer << ": " << count << "\n";
  for (const char* answer : {"true", "false", "other value", "error"}) {
    EXPECT_GE(counts[answer], wanted / 10) << answer;
  }
}

}  // namespace
}  // namespace stowage::conformance
