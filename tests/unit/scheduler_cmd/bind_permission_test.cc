#include "cmd/scheduler/api/bind_permission.h"

#include <gtest/gtest.h>

#include "testing/api/scripted_api_client.h"

namespace stowage::scheduler_cmd {
namespace {

TEST(BindPermissionTest, FailsOnlyAfterThreeRefusalsInARow) {
  testing::ScriptedApiClient api;
  base::ManualClock clock;
  BindPermission permission(api, clock);
  const auto is_ready_after = [&](const std::string& allowed) {
    api.answer(R"({"status": {"allowed": )" + allowed + "}}");
    permission.ask();
    return permission.check().ok();
  };
  EXPECT_TRUE(is_ready_after("false"));
  EXPECT_TRUE(is_ready_after("false"));
  api.fail(testing::apiError(503, "", "down"));
  permission.ask();
  EXPECT_TRUE(permission.check().ok());
  EXPECT_FALSE(is_ready_after("false"));
  EXPECT_TRUE(is_ready_after("true"));
  EXPECT_TRUE(is_ready_after("false"));
}

}  // namespace
}  // namespace stowage::scheduler_cmd
