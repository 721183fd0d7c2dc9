// Tests how the client reports an unreachable server and missing credentials.
#include <algorithm>

#include "unit/k8sclient/rest/rest_fixture.h"

namespace stowage::k8sclient {
namespace {

using ::testing::HasSubstr;

TEST_F(RestApiClientTest, MissingCredentialsAreNotReportedAsNotFound) {
  const auto rest = client();
  sessions_->error = {base::Code::kNotFound, "exec plugin aws: No such file or directory"};
  const auto got = rest->get("/a", {}, {});
  ASSERT_FALSE(got);
  EXPECT_EQ(got.error().code, base::Code::kUnavailable);
  EXPECT_THAT(got.error().message, HasSubstr("exec plugin aws"));
  sessions_->error = {base::Code::kCancelled, "stopped"};
  EXPECT_EQ(rest->get("/a", {}, {}).error().code, base::Code::kCancelled);
}

TEST_F(RestApiClientTest, AnOutageIsLoggedOnceAtItsStartAndOnceAtItsEnd) {
  RestOptions logging;
  logging.log_outages = true;
  const auto rest = client(logging);
  for (int i = 0; i < 5; ++i) calls_->answers.push_back(lost(Phase::kConnect));
  calls_->answers.push_back(answer(401));
  ::testing::internal::CaptureStderr();
  for (int i = 0; i < 8; ++i) (void)rest->get("/a", {}, {});
  const std::string log = ::testing::internal::GetCapturedStderr();
  EXPECT_EQ(std::count(log.begin(), log.end(), '\n'), 2) << log;
  EXPECT_THAT(log, HasSubstr("the API server does not answer"));
  EXPECT_THAT(log, HasSubstr("scripted loss"));
  EXPECT_THAT(log, HasSubstr("advice"));
  EXPECT_THAT(log, HasSubstr("the API server answers again"));
}

TEST_F(RestApiClientTest, OutagesAreLoggedOnlyWhenConfigured) {
  const auto rest = client();
  calls_->answers.push_back(lost(Phase::kConnect));
  ::testing::internal::CaptureStderr();
  (void)rest->get("/a", {}, {});
  EXPECT_EQ(::testing::internal::GetCapturedStderr(), "");
}

TEST_F(RestApiClientTest, AnErrorWithAnEmptyBodyReportsItsHttpStatus) {
  const auto rest = client();
  calls_->answers.push_back(answer(502, ""));
  EXPECT_EQ(rest->get("/a", {}, {}).error().message, "HTTP 502 without a message");
}

}  // namespace
}  // namespace stowage::k8sclient
