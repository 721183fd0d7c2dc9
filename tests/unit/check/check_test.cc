// Tests the overall result and the output of `kubectl stowage check`.
#include "check/check.h"

#include <gmock/gmock.h>

#include <nlohmann/json.hpp>

#include "unit/check/check_harness.h"

namespace stowage::check {
namespace {

TEST_F(CheckTest, AHealthyClusterHasNothingWrong) {
  const auto findings = run();
  EXPECT_FALSE(anyWrong(findings)) << checkText(findings);
  EXPECT_THAT(checkText(findings),
              HasSubstr("good   stowage-system/stowage-scheduler: pod-1 leads"));
}

TEST_F(CheckTest, ControlCharactersInNamesAreEscapedOrReplaced) {
  objects_.put(makeNode("n\x1b[2J\n\u202e\u009b\x7f\xff").notReady().build());
  const auto findings = checkObjects(snapshot_);
  EXPECT_THAT(checkText(findings), HasSubstr("pods: n [2J    \ufffd\n"));
  EXPECT_THAT(checkText(findings), HasSubstr(R"(describe node $'n\033\1332J\012)"));
  EXPECT_THAT(checkJson(findings), HasSubstr(R"(n\u001b[2J\n\u202e\u009b\u007f)"));
}

TEST_F(CheckTest, JsonSaysWhetherAllIsWell) {
  const auto json = nlohmann::json::parse(checkJson(run()));
  EXPECT_EQ(json["ok"], true);
  EXPECT_EQ(json["findings"][0]["severity"], "good");
}

}  // namespace
}  // namespace stowage::check
