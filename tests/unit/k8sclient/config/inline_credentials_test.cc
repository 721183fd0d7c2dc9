// Tests credentials that are written directly in the kubeconfig. When they expire, a running
// program must read the new ones from the updated file without a restart.
#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "k8sclient/config/sessions.h"
#include "unit/k8sclient/config/id_token.h"
#include "unit/k8sclient/config/temp_folder.h"

namespace stowage::k8sclient {
namespace {

using std::chrono::seconds;
using ::testing::HasSubstr;

class InlineCredentialsTest : public ::testing::Test {
 protected:
  // Writes a kubeconfig. `user` is the user's entry, as one line of YAML.
  std::string write(const std::string& user, const std::string& server = "https://127.0.0.1:1",
                    const std::string& current = "one") {
    return folder_.write(
        "config",
        fmt::format("apiVersion: v1\nkind: Config\ncurrent-context: {}\n"
                    "clusters: [{{name: c, cluster: {{server: '{}', "
                    "insecure-skip-tls-verify: true}}}}]\n"
                    "users: [{{name: u, user: {}}}, {{name: v, user: {{token: other}}}}]\n"
                    "contexts: [{{name: one, context: {{cluster: c, user: u}}}}, "
                    "{{name: two, context: {{cluster: c, user: v}}}}]\n",
                    current, server, user));
  }
  void open(const std::string& path) {
    auto config = loadKubeconfig({path}, true);
    ASSERT_TRUE(config) << config.error().toString();
    auto sessions = ConfigSessions::open(std::move(*config), clock_);
    ASSERT_TRUE(sessions) << sessions.error().toString();
    sessions_ = std::move(*sessions);
    clock_.advance(seconds(10));
  }
  // Reports a 401 response, and returns the Authorization header of the next request.
  std::string afterRefusal() {
    const base::SteadyTime started = clock_.now();
    clock_.advance(seconds(6));
    sessions_->unauthorized(started);
    return authorization();
  }
  std::string authorization() {
    const auto session = sessions_->session({});
    if (!session) return session.error().message();
    for (const Header& header : (*session)->headers) {
      if (header.first == "Authorization") return header.second;
    }
    return "";
  }

  TempFolder folder_;
  base::ManualClock clock_;
  std::unique_ptr<ConfigSessions> sessions_;
};

TEST_F(InlineCredentialsTest, ATokenThatIsRefusedIsReadAgain) {
  open(write("{token: first}"));
  write("{token: second}");
  clock_.advance(seconds(600));
  EXPECT_EQ(authorization(), "Bearer first") << "nobody has refused it";
  EXPECT_EQ(afterRefusal(), "Bearer second");
}

TEST_F(InlineCredentialsTest, TheFileIsNotReadForEveryRefusal) {
  open(write("{token: first}"));
  EXPECT_EQ(afterRefusal(), "Bearer first");
  write("{token: second}");
  sessions_->unauthorized(clock_.now());
  EXPECT_EQ(authorization(), "Bearer first");
  EXPECT_EQ(afterRefusal(), "Bearer second");
}

TEST_F(InlineCredentialsTest, ReloadKeepsTheOriginalContextIfCurrentContextChanges) {
  open(write("{token: first}"));
  write("{token: second}", "https://127.0.0.1:1", "two");
  EXPECT_EQ(afterRefusal(), "Bearer second");
}

// Sending the token to a server that it was not issued for would leak it.
TEST_F(InlineCredentialsTest, ATokenOfAnotherServerIsNotSentToThisOne) {
  open(write("{token: first}"));
  write("{token: second}", "https://127.0.0.2:1");
  EXPECT_EQ(afterRefusal(), "Bearer first");
  write("{token: third}");
  EXPECT_EQ(afterRefusal(), "Bearer third");
}

TEST_F(InlineCredentialsTest, ADeletedOrBrokenFileKeepsTheLastCredentials) {
  open(write("{token: first}"));
  folder_.remove("config");
  EXPECT_EQ(afterRefusal(), "Bearer first");
  folder_.write("config", "{");
  EXPECT_EQ(afterRefusal(), "Bearer first");
  write("{}");
  EXPECT_EQ(afterRefusal(), "Bearer first");
  write("{token: \"bad\\nHeader: x\"}");
  EXPECT_EQ(afterRefusal(), "Bearer first");
  write("{token: second}");
  EXPECT_EQ(afterRefusal(), "Bearer second");
}

TEST_F(InlineCredentialsTest, TokenFileStillTakesPrecedenceAfterARefusal) {
  folder_.write("token", "from-file");
  open(write(fmt::format("{{tokenFile: '{}', token: first}}", folder_.path("token"))));
  write(fmt::format("{{tokenFile: '{}', token: second}}", folder_.path("token")));
  EXPECT_EQ(afterRefusal(), "Bearer from-file");
}

// kubectl renews the token by rewriting the kubeconfig.
TEST_F(InlineCredentialsTest, AnIdTokenThatHasExpiredIsReadAgain) {
  const auto userOf = [](const std::string& token) {
    return "{auth-provider: {name: oidc, config: {id-token: " + token + "}}}";
  };
  const auto expiringIn = [this](int seconds) {
    return idToken(std::chrono::system_clock::to_time_t(clock_.wallNow()) + seconds);
  };
  const std::string first = expiringIn(60);
  open(write(userOf(first)));
  EXPECT_EQ(authorization(), "Bearer " + first);
  clock_.advance(seconds(100));
  EXPECT_EQ(afterRefusal(), "Bearer " + first) << "nobody has renewed it";
  const std::string second = expiringIn(60);
  write(userOf(second));
  EXPECT_EQ(afterRefusal(), "Bearer " + second);
}

}  // namespace
}  // namespace stowage::k8sclient
