// Tests the parts of the eviction webhook that communicate with the API server.
#include <gmock/gmock.h>

#include "cmd/scheduler/evictions/admission_review.h"
#include "cmd/scheduler/evictions/self_test.h"
#include "drains/webhook_self_test.h"
#include "testing/api/scripted_api_client.h"

namespace stowage::scheduler_cmd {
namespace {

using ::testing::HasSubstr;

std::string reviewWith(const std::string& fields) {
  return R"({"apiVersion":"admission.k8s.io/v1","request":{"uid":"1","namespace":"shop","name":"web",)" +
         fields + "}}";
}

TEST(AdmissionReview, NamesThePodOnlyForAnEviction) {
  EXPECT_EQ(decodeEvictionRequest(reviewWith(R"("subResource":"eviction")"))->pod, "web");
  EXPECT_EQ(decodeEvictionRequest(reviewWith(R"("subResource":"binding")"))->pod, "");
}

TEST(AdmissionReview, DetectsADryRunInTheRequestOrInDeleteOptions) {
  const auto is_dry_run = [](const char* fields) {
    return decodeEvictionRequest(reviewWith(fields))->dry_run;
  };
  EXPECT_TRUE(is_dry_run(R"("dryRun":true)"));
  EXPECT_TRUE(is_dry_run(R"("dryRun":false,"object":{"deleteOptions":{"dryRun":["All"]}})"));
  EXPECT_FALSE(is_dry_run(R"("dryRun":false,"object":{"deleteOptions":{"dryRun":[]}})"));
  EXPECT_FALSE(is_dry_run(R"("object":null)"));
}

TEST(AdmissionReview, MalformedBodiesAreRefused) {
  const std::string whole = reviewWith(R"("subResource":"eviction")");
  for (std::size_t size = 0; size < whole.size(); ++size)
    EXPECT_FALSE(decodeEvictionRequest(whole.substr(0, size)).has_value()) << size;
  EXPECT_FALSE(decodeEvictionRequest("{}").has_value());
  EXPECT_FALSE(decodeEvictionRequest(std::string(200'000, '[')).has_value());
}

TEST(AdmissionReview, ARefusalHasTheCode429AndNoRetryAfter) {
  const std::string review = refusingReview({"1", "shop", "web"}, "wait");
  EXPECT_THAT(
      review,
      HasSubstr(
          R"("allowed":false,"status":{"code":429,"reason":"TooManyRequests","message":"wait"})"));
}

TEST(WebhookSelfTest, ReportsAProblemAfterThreeFailuresAndIgnoresApiServerOutages) {
  testing::ScriptedApiClient api;
  WebhookSelfTest self_test(api);
  const std::vector<std::string> namespaces = {"bank", "shop"};
  const auto no_warning = testing::apiError(404, "NotFound");
  for (const auto& error : {no_warning, testing::unreachable(), no_warning, no_warning}) {
    EXPECT_EQ(self_test.problem(), "");
    api.fail(error);
    self_test.run(namespaces, {});
  }
  EXPECT_THAT(self_test.problem(), HasSubstr("namespace bank did not reach it"));
  EXPECT_THAT(api.asked(), ::testing::Each(HasSubstr("dryRun=All")));
  self_test.run({}, {});
  EXPECT_EQ(self_test.problem(), "") << "no namespace needs the webhook";
}

TEST(WebhookSelfTest, FailsWhileOneOfTwoReplicasIsUnreachable) {
  testing::ScriptedApiClient api;
  bool both_answer = false;
  int requests = 0;
  api.otherwise([&](const testing::AskedCall& call, const auto&) {
    if (both_answer || ++requests % 2 == 0) call.warnings->emplace_back(drains::kSelfTestPassed);
    return tl::unexpected(testing::apiError(404, "NotFound"));
  });
  WebhookSelfTest self_test(api);
  const std::vector<std::string> namespaces = {"shop"};
  for (int test = 1; test <= 10; ++test) {
    self_test.run(namespaces, {});
    EXPECT_EQ(self_test.problem().empty(), test < 3) << test;
  }
  both_answer = true;
  self_test.run(namespaces, {});
  EXPECT_EQ(self_test.problem(), "");
}

}  // namespace
}  // namespace stowage::scheduler_cmd
