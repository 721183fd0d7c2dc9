// tests/integration/devices has the same on a real API server.
#include "cmd/scheduler/api/claim_finalizer.h"

#include <gtest/gtest.h>

#include "testing/api/scripted_api_client.h"

namespace stowage::scheduler_cmd {
namespace {

// The type is "T", and the claim has 300 bytes.
const std::string kEnvelope("k8s\0\x0a\x01T\x12", 8);
const std::string kClaimBytes(300, 'x');
const std::string kStoredClaim = kEnvelope + "\xac\x02" + kClaimBytes;

TEST(ClaimFinalizer, TheUpdateKeepsTheBytesAndNamesTheVersionThatWasDecidedOn) {
  testing::ScriptedApiClient api;
  api.answer(kStoredClaim).answer("{}");
  ASSERT_TRUE(addFinalizerByUpdate(api, "/claim", "41", {}, {}));
  EXPECT_EQ(api.calls().back().line(), "PUT /claim");
  EXPECT_EQ(api.calls().back().body, kEnvelope + "\xdc\x02" + kClaimBytes + "\x0a\x2e\x32\x02" +
                                         "41r(resource.kubernetes.io/delete-protection");
}

TEST(ClaimFinalizer, ATruncatedAnswerIsNotWrittenBack) {
  for (std::size_t size = 0; size < kStoredClaim.size(); ++size) {
    testing::ScriptedApiClient api;
    api.answer(kStoredClaim.substr(0, size)).answer("{}");
    EXPECT_FALSE(addFinalizerByUpdate(api, "/claim", "41", {}, {})) << size;
  }
}

TEST(ClaimFinalizer, ARefusedReadKeepsItsStatusAndGetsAReadableMessage) {
  testing::ScriptedApiClient api;
  api.fail(testing::apiError(404, "", kEnvelope));
  const auto answer = addFinalizerByUpdate(api, "/claim", "41", {}, {});
  ASSERT_FALSE(answer);
  EXPECT_EQ(answer.error().http_status, 404);
  EXPECT_EQ(answer.error().message, "cannot get the claim: HTTP 404");
}

}  // namespace
}  // namespace stowage::scheduler_cmd
