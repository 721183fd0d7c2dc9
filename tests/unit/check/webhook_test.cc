// What `check` says about the eviction webhook.
#include "unit/check/check_harness.h"

namespace stowage::check {

namespace {

TEST_F(CheckTest, AMistakeInTheSetupReplacesTheReportOfAFailedProbe) {
  input_.programs[0].serves_webhook = true;
  input_.webhook_probe = WebhookProbe{WebhookProbe::Result::kFails, "no answer"};
  EXPECT_THAT(run().front().text, HasSubstr("the eviction webhook fails: no answer"));
  input_.webhooks.emplace();
  EXPECT_THAT(run().front().text, HasSubstr("has no ValidatingWebhookConfiguration"));
  EXPECT_THAT(checkText(run()), ::testing::Not(HasSubstr("no answer")));
}

}  // namespace

}  // namespace stowage::check
