#include "cmd/kubectl-stowage/ready/ready.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <functional>
#include <map>

#include "testing/api/stepping_clock.h"

namespace stowage::kubectl {
namespace {

using namespace std::chrono_literals;
using ::testing::HasSubstr;

using testing::SteppingClock;

class FakeServers final : public Servers {
 public:
  base::Result<std::vector<Server>> addresses(const Server& server, base::SteadyTime /*deadline*/,
                                              const std::stop_token& /*stop*/) override {
    ++rounds;
    const auto found = names.find(server.host);
    if (found == names.end()) return base::fail(base::Code::kUnavailable, "cannot resolve it");
    std::vector<Server> out;
    for (const std::string& host : found->second) out.push_back({host, server.port});
    return out;
  }
  base::Status ask(const Server& address, base::Duration /*timeout*/,
                   const std::stop_token& /*stop*/) override {
    return answer ? answer(address) : base::Status();
  }

  std::map<std::string, std::vector<std::string>> names;
  std::function<base::Status(const Server&)> answer;
  int rounds = 0;
};

TEST(Ready, ChecksEveryAddressOfEveryName) {
  FakeServers network;
  SteppingClock clock;
  network.names = {{"scheduler.ns.svc", {"10.0.0.1", "10.0.0.2"}}, {"fd00::1", {"fd00::1"}}};
  const auto said =
      awaitReady(network, {{"scheduler.ns.svc", "10259"}, {"fd00::1", "8443"}}, 60s, clock);
  ASSERT_TRUE(said.has_value()) << said.error().message();
  EXPECT_EQ(*said,
            "10.0.0.1:10259 (scheduler.ns.svc) is ready\n10.0.0.2:10259 (scheduler.ns.svc) is "
            "ready\n[fd00::1]:8443 is ready\n");
  EXPECT_EQ(network.rounds, 2);
}

TEST(Ready, RetriesAServerThatIsNotReadyYet) {
  FakeServers network;
  SteppingClock clock;
  network.names = {{"a", {"10.0.0.1", "10.0.0.2"}}};
  int asked = 0;
  network.answer = [&](const Server& server) -> base::Status {
    if (server.host == "10.0.0.2" && ++asked < 4) return {base::Code::kUnavailable, "starting"};
    return {};
  };
  EXPECT_TRUE(awaitReady(network, {{"a", "1"}}, 60s, clock).has_value());
  EXPECT_EQ(asked, 4);
}

TEST(Ready, NamesTheUnreadyServersAfterTheTimeout) {
  FakeServers network;
  SteppingClock clock;
  network.names = {{"a", {"10.0.0.1", "10.0.0.2"}}};
  network.answer = [](const Server& server) -> base::Status {
    if (server.host == "10.0.0.2") return {base::Code::kUnavailable, "shutdown failed"};
    return {};
  };
  const auto said = awaitReady(network, {{"a", "1"}, {"nowhere", "2"}}, 5s, clock);
  ASSERT_FALSE(said.has_value());
  EXPECT_EQ(said.error().message(),
            "not ready within 5 s: 10.0.0.2:1 (a): shutdown failed; nowhere:2: cannot resolve it");
  EXPECT_EQ(clock.sleeps().size(), 4) << "and takes no longer than it was given";
}

TEST(Ready, ExtractsTheFailedChecksFromTheResponse) {
  EXPECT_EQ(failedChecks(500,
                         "[+]ping ok\n[-]informer-sync-pods failed: reason withheld\n"
                         "[-]shutdown failed: reason withheld\nreadyz check failed\n"),
            "informer-sync-pods failed, shutdown failed");
  EXPECT_EQ(failedChecks(503, ""), "answers with HTTP 503");
  EXPECT_EQ(failedChecks(404, "<html>\n"), "answers with HTTP 404");
  // Another program may listen on the port, so the response is truncated and sanitised.
  const std::string hostile = failedChecks(500, "[-]\x1b[31m" + std::string(5000, 'x'));
  EXPECT_LE(hostile.size(), 510);
  EXPECT_EQ(hostile.find('\x1b'), std::string::npos);
}

TEST(Ready, ServersAreNamesAndAddressesWithPorts) {
  EXPECT_EQ(parseServer("stowage-scheduler.ns.svc:10259"),
            (Server{"stowage-scheduler.ns.svc", "10259"}));
  EXPECT_EQ(parseServer("[fd00::1]:8443"), (Server{"fd00::1", "8443"}));
  for (const char* wrong : {"", "a", ":1", "a:", "a:0", "a:65536", "a:1x", "a b:1", "fd00::1:8443",
                            "[]:1", "[a/b]:1", "https://a:1", "a/b:1", "a\r\nX: y:1"})
    EXPECT_FALSE(parseServer(wrong)) << wrong;
}

}  // namespace
}  // namespace stowage::kubectl
