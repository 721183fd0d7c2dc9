// Tests how ResourceClaims are updated in their protobuf encoding. tests/integration/devices tests
// the same updates against a real API server.
#include "cmd/scheduler/api/claim_update.h"

#include <gtest/gtest.h>

#include "testing/api/scripted_api_client.h"

namespace stowage::scheduler_cmd {
namespace {

// The protobuf envelope of a stored claim. Its type is "T", and the claim itself has 300 bytes.
const std::string kEnvelope("k8s\0\x0a\x01T\x12", 8);
const std::string kClaimBytes(300, 'x');
const std::string kStoredClaim = kEnvelope + "\xac\x02" + kClaimBytes;

scheduling::ObjectWrite writeOf(scheduling::ClaimWrite change) {
  return {{}, {}, 0, {}, {}, "41", std::move(change)};
}

TEST(ClaimUpdate, AStatusUpdateReplacesOnlyReservedFor) {
  const std::string head = "\x0a\x01M\x12\x01S\x1a";
  testing::ScriptedApiClient api;
  api.answer(kEnvelope + "\x11" + head + "\x09\x0a\x01L\x12\x01O\x22\x01V").answer("{}");
  const scheduling::SetClaimStatus status{{{"g", "r", "n", "u"}}, nullptr};
  ASSERT_TRUE(updateClaim(api, "/claim/status", writeOf(status), {}, {}));
  EXPECT_EQ(api.calls().front().line(), "GET /claim");
  EXPECT_EQ(api.calls().back().line(), "PUT /claim/status");
  EXPECT_EQ(
      api.calls().back().body,
      kEnvelope + "\x22" + head +
          "\x14\x0a\x01L\x22\x01V\x12\x0c\x0a\x01g\x1a\x01r\x22\x01n\x2a\x01u\x0a\x04\x32\x02" +
          "41");
}

TEST(ClaimUpdate, KeepsTheStoredBytesAndSendsTheVersionThatTheSchedulerSaw) {
  testing::ScriptedApiClient api;
  api.answer(kStoredClaim).answer("{}");
  ASSERT_TRUE(updateClaim(api, "/claim", writeOf(scheduling::SetClaimFinalizers{}), {}, {}));
  EXPECT_EQ(api.calls().back().line(), "PUT /claim");
  EXPECT_EQ(api.calls().back().body, kEnvelope + "\xdc\x02" + kClaimBytes + "\x0a\x2e\x32\x02" +
                                         "41r(resource.kubernetes.io/delete-protection");
}

TEST(ClaimUpdate, ATruncatedAnswerIsNotWrittenBack) {
  for (std::size_t size = 0; size < kStoredClaim.size(); ++size) {
    testing::ScriptedApiClient api;
    api.answer(kStoredClaim.substr(0, size)).answer("{}");
    EXPECT_FALSE(updateClaim(api, "/claim", writeOf(scheduling::SetClaimFinalizers{}), {}, {}))
        << size;
  }
}

TEST(ClaimUpdate, ARefusedReadKeepsItsStatusAndGetsAReadableMessage) {
  testing::ScriptedApiClient api;
  api.fail(testing::apiError(404, "", kEnvelope));
  const auto answer = updateClaim(api, "/claim", writeOf(scheduling::SetClaimFinalizers{}), {}, {});
  ASSERT_FALSE(answer);
  EXPECT_EQ(answer.error().http_status, 404);
  EXPECT_EQ(answer.error().message, "cannot get the claim: HTTP 404");
}

}  // namespace
}  // namespace stowage::scheduler_cmd
