// Tests users with `auth-provider: {name: oidc}`. The client sends a valid id-token, and otherwise
// explains how to get one.
#include "k8sclient/config/oidc_token.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "k8sclient/config/sessions.h"
#include "unit/k8sclient/config/id_token.h"
#include "unit/k8sclient/config/temp_folder.h"

namespace stowage::k8sclient {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;

class OidcTest : public ::testing::Test {
 protected:
  // Returns the Authorization header for a user with this provider configuration, or the error
  // message.
  std::string authorizationFor(const std::string& provider, const std::string& more = "") {
    const auto config = loadKubeconfig(
        {folder_.write("config",
                       "current-context: a\n"
                       "contexts: [{name: a, context: {cluster: a, user: a}}]\n"
                       "clusters: [{name: a, cluster: {server: 'https://127.0.0.1:1', "
                       "insecure-skip-tls-verify: true}}]\n"
                       "users: [{name: a, user: {auth-provider: {name: oidc, config: {" +
                           provider + "}}" + more + "}}]\n")},
        true);
    if (!config) return config.error().message();
    const auto sessions = ConfigSessions::open(*config, clock_);
    if (!sessions) return sessions.error().message();
    const auto session = (*sessions)->session({});
    if (!session) return session.error().message();
    return (*session)->headers.empty() ? "" : (*session)->headers.front().second;
  }

  TempFolder folder_;
  base::ManualClock clock_;
  const std::time_t now_ = std::chrono::system_clock::to_time_t(clock_.wallNow());
};

TEST_F(OidcTest, AValidIdTokenIsSent) {
  // The payloads have different lengths, and include the characters that are specific to base64url.
  for (const std::string more : {"", R"("a":1,)", R"("aa":1,)", R"("aaa":"???>>>~~~",)"}) {
    const std::string token = idToken(now_ + 60, more);
    EXPECT_EQ(authorizationFor("client-id: k, id-token: " + token), "Bearer " + token);
  }
}

TEST_F(OidcTest, TheErrorForAnExpiredIdTokenExplainsHowToRenewIt) {
  const std::string token = idToken(now_ - 1);
  const std::string renewable = authorizationFor("id-token: " + token + ", refresh-token: SECRET");
  EXPECT_THAT(renewable, HasSubstr("the id-token has expired; run any kubectl command"));
  EXPECT_THAT(renewable, Not(HasSubstr("SECRET")));
  EXPECT_THAT(renewable, Not(HasSubstr(token)));
  EXPECT_THAT(authorizationFor("id-token: " + token),
              HasSubstr("the id-token has expired; log in again, as with kubectl oidc-login"));
  EXPECT_THAT(authorizationFor("refresh-token: r"), HasSubstr("there is no id-token; run any"));
  for (const std::string bad : {"x", "a.b.c", "e30.e30.x", "'e30.!!.x'"}) {
    EXPECT_THAT(authorizationFor("id-token: " + bad), HasSubstr("not a JSON Web Token")) << bad;
  }
}

// client-go's OIDC provider also leaves an existing Authorization header unchanged.
TEST_F(OidcTest, AnExplicitTokenTakesPrecedenceOverTheIdToken) {
  EXPECT_EQ(authorizationFor("id-token: " + idToken(now_ - 1), ", token: mine"), "Bearer mine");
}

}  // namespace
}  // namespace stowage::k8sclient
