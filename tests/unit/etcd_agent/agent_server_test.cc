// Tests that requests without a token cannot prevent the agent from answering the operator.
#include "cmd/etcd-agent/agent_server.h"

#include <fcntl.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <httplib.h>
#include <sys/stat.h>

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <future>
#include <vector>

#include "hookserver/hook_access.h"
#include "unit/etcd_agent/fake_etcd.h"

namespace stowage::etcd_agent {
namespace {

namespace fs = std::filesystem;
using namespace std::chrono_literals;
using ::testing::HasSubstr;

class AgentServerTest : public ::testing::Test {
 protected:
  // Ignores SIGPIPE, because the client may still be writing when the server refuses a request and
  // closes the connection.
  static void SetUpTestSuite() { ASSERT_NE(std::signal(SIGPIPE, SIG_IGN), SIG_ERR); }

  AgentServerTest() {
    std::string name = ::testing::TempDir() + "hook_server_XXXXXX";
    path_ = ::mkdtemp(name.data());
    data_dir_ = std::make_unique<DataDir>(path_);
    server_.servePeerStatus(*data_dir_, {"ns/db-0", "db-0-0"});
    EXPECT_TRUE(server_.start().ok());
  }
  ~AgentServerTest() override {
    server_.stop();
    fs::remove_all(path_);
  }
  static PeerOptions peerOptions() {
    PeerOptions options;
    options.name = "db-0-0";
    options.hosts["db-0-0"] = "h0";
    return options;
  }
  [[nodiscard]] std::unique_ptr<httplib::SSLClient> client() const {
    auto client = std::make_unique<httplib::SSLClient>("127.0.0.1", server_.port());
    client->enable_server_certificate_verification(false);
    client->set_read_timeout(20);
    return client;
  }
  [[nodiscard]] httplib::Result get(const std::string& path, bool as_operator = false) const {
    httplib::Headers headers;
    if (as_operator) headers.emplace("Authorization", "Bearer any");
    return client()->Get(path.c_str(), headers);
  }

  fs::path path_;
  base::SystemClock clock_;
  FakeEtcd etcd_{1};
  Peers peers_{peerOptions(), clock_};
  Agent agent_{AgentOptions{FakeEtcd::urlOf(0), 100}, etcd_, peers_, clock_, {}};
  hookserver::AnyToken access_;
  std::unique_ptr<DataDir> data_dir_;
  AgentServer server_{{"127.0.0.1"}, agent_, access_, clock_};
};

TEST_F(AgentServerTest, ThePeerStatusIsServedWithoutAToken) {
  const auto answer = get("/v1/peer");
  ASSERT_TRUE(answer);
  EXPECT_EQ(answer->status, 200);
  EXPECT_THAT(answer->body, HasSubstr(R"("state":"empty")"));
}

// The server limits concurrent peer status requests, because six would occupy all its threads.
TEST_F(AgentServerTest, PeerStatusRequestsLeaveThreadsFreeWhileTheDiskHangs) {
  fs::create_directories(path_ / "member");
  const std::string note = (path_ / "member/stowage-note").string();
  // Reading a FIFO blocks until it is written.
  ASSERT_EQ(::mkfifo(note.c_str(), 0600), 0);
  std::vector<std::future<int>> asked;
  for (int i = 0; i < 8; ++i)
    asked.push_back(std::async(std::launch::async, [this] {
      const auto answer = get("/v1/peer");
      return answer ? answer->status : -1;
    }));
  const auto role = get("/v1/role", true);
  ASSERT_TRUE(role);
  EXPECT_EQ(role->status, 200);
  // The server refuses all but two of the requests at once.
  const auto waiting = [&] {
    return std::count_if(asked.begin(), asked.end(), [](const auto& one) {
      return one.wait_for(0s) != std::future_status::ready;
    });
  };
  const auto deadline = clock_.now() + 10s;
  while (waiting() > 2 && clock_.now() < deadline) std::this_thread::yield();
  EXPECT_EQ(waiting(), 2);
  // The two remaining requests are blocked on the FIFO, or soon will be. Closing its write end
  // releases them.
  int open = 0;
  while (waiting() > 0 && clock_.now() < deadline) {
    const int end = ::open(note.c_str(), O_WRONLY | O_NONBLOCK | O_CLOEXEC);
    if (end < 0) continue;  // no reader has opened it yet
    ++open;
    ::close(end);
  }
  EXPECT_GE(open, 1);
  int refused = 0;
  for (auto& one : asked) refused += one.get() == 503 ? 1 : 0;
  EXPECT_GE(refused, 6);
}

TEST_F(AgentServerTest, ARefusedMethodIsAnsweredWithTheAllowedOnes) {
  for (const auto& answer :
       {client()->Delete("/v1/join"), client()->Put("/v1/join", "1", "text/plain")}) {
    ASSERT_TRUE(answer);
    EXPECT_EQ(answer->status, 405);
    EXPECT_EQ(answer->get_header_value("Allow"), "GET, HEAD, POST");
  }
}

}  // namespace
}  // namespace stowage::etcd_agent
