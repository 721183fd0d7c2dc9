// Tests responses that do not come from a Kubernetes API server, such as the login page of a proxy.
#include "unit/k8sclient/rest/rest_fixture.h"

namespace stowage::k8sclient {
namespace {

using std::chrono::seconds;
using ::testing::HasSubstr;

const std::vector<Header> kLoginPage = {{"content-type", "text/html; charset=utf-8"},
                                        {"server", "nginx"}};

TEST_F(RestApiClientTest, ALoginPageIsReportedAsNotAKubernetesApiServer) {
  const auto rest = client();
  calls_->answers.push_back(answer(200, "<html>", kLoginPage));
  const auto page = rest->get("/a", {}, {});
  ASSERT_FALSE(page);
  EXPECT_EQ(page.error().code, base::Code::kUnavailable);
  EXPECT_EQ(
      page.error().message,
      "h:1: this is not a Kubernetes API server: it answers with HTTP 200, text/html, from nginx");

  calls_->answers.push_back(answer(200, "<html>", kLoginPage));
  const auto write = rest->create("/a", "{}", {}, {});
  ASSERT_FALSE(write);
  EXPECT_TRUE(write.error().outcome_unknown);
}

TEST_F(RestApiClientTest, ErrorsDescribeRedirectsAndHtmlErrorPages) {
  const auto rest = client();
  calls_->answers.push_back(answer(302, "", {{"location", "https://login.example.com/"}}));
  EXPECT_THAT(rest->get("/a", {}, {}).error().message,
              HasSubstr("HTTP 302, a redirect to https://login.example.com/"));
  calls_->answers.push_back(answer(404, "<html>", kLoginPage));
  EXPECT_EQ(rest->get("/a", {}, {}).error().code, base::Code::kUnavailable)
      << "no word about the object";
  calls_->answers.push_back(answer(502, "<html>", kLoginPage));
  EXPECT_THAT(rest->get("/a", {}, {}).error().message, HasSubstr("HTTP 502, text/html"));
  calls_->answers.push_back(answer(403, "<html>", kLoginPage));
  EXPECT_EQ(rest->get("/a", {}, {}).error().code, base::Code::kForbidden);
}

TEST_F(RestApiClientTest, AcceptsTheContentTypesOfARealApiServer) {
  const auto rest = client();
  for (const char* type :
       {"application/json", "application/json;stream=watch", "Application/JSON; charset=utf-8"}) {
    calls_->answers.push_back(answer(200, "{}", {{"content-type", type}}));
    EXPECT_TRUE(rest->get("/a", {}, {})) << type;
  }
  // The API server sends this plain text from Go's net/http for a path that does not exist.
  calls_->answers.push_back(
      answer(404, "404 page not found\n", {{"content-type", "text/plain; charset=utf-8"}}));
  const auto missing = rest->get("/a", {}, {});
  EXPECT_EQ(missing.error().code, base::Code::kNotFound);
  EXPECT_EQ(missing.error().message, "404 page not found");
}

TEST_F(RestApiClientTest, AWatchOfALoginPageIsRefused) {
  const auto rest = client();
  calls_->on_stream = [](const std::stop_token&, const StreamHandlers& handlers) {
    handlers.on_headers({.status = 200, .headers = kLoginPage, .body = {}});
    handlers.on_data("<html>");
    return StreamEnd{};
  };
  const auto end = rest->stream("/a?watch=1", {seconds(1)}, {}, [](std::string_view) {
    ADD_FAILURE() << "a page is no data";
    return true;
  });
  ASSERT_FALSE(end);
  EXPECT_THAT(end.error().message, HasSubstr("h:1: this is not a Kubernetes API server"));
}

TEST_F(RestApiClientTest, RetryAfterIsIgnoredIfTheCallerDisablesIt) {
  const auto rest = client();
  calls_->answers.push_back(answer(429, "", {{"retry-after", "10"}}));
  const auto refused = rest->create("/a", "{}", {.honour_retry_after = false}, {});
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, base::Code::kTooManyRequests);
  EXPECT_EQ(calls_->requests.size(), 1U);
  EXPECT_TRUE(clock_.slept.empty());
}

}  // namespace
}  // namespace stowage::k8sclient
