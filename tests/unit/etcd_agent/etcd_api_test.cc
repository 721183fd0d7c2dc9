// Tests TLS calls to etcd's gateway, against a scripted server.
#include "cmd/etcd-agent/etcd_api.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <stdlib.h>

#include <filesystem>
#include <fstream>

#include "testing/http/scripted_server.h"

namespace stowage::etcd_agent {
namespace {

namespace fs = std::filesystem;
using ::testing::HasSubstr;
using ::testing::Not;

constexpr const char* kStatus = R"({"header":{"member_id":"1"}, "leader":"1"})";

class EtcdApiTls : public ::testing::Test {
 protected:
  EtcdApiTls() {
    std::string name = ::testing::TempDir() + "etcd_api_XXXXXX";
    folder_ = ::mkdtemp(name.data());
    access_.ca_file = folder_ / "ca.crt";
    std::ofstream(access_.ca_file) << authority_.pem();
  }
  ~EtcdApiTls() override { fs::remove_all(folder_); }

  [[nodiscard]] testing::ServerOptions of(const std::string& name) const {
    testing::ServerOptions options;
    options.tls = authority_.server({name});
    return options;
  }
  base::Result<MemberStatus> ask(const testing::ScriptedServer& server) const {
    return makeEtcdApi(access_, {})->status(server.url());
  }

  const testing::TestAuthority authority_;
  fs::path folder_;
  EtcdAccess access_;
};

// A pod's certificate contains its DNS name, but agents connect to its IP address.
TEST_F(EtcdApiTls, TheCertificateIsCheckedAgainstTheConfiguredServerName) {
  testing::ScriptedServer server(of("*.db-0-peers.ns.svc"));
  server.onRequest(testing::answerJson(200, kStatus));
  EXPECT_FALSE(ask(server));
  access_.server_name = "db-0-1.db-0-peers.ns.svc";
  EXPECT_TRUE(ask(server)) << ask(server).error().message();
  access_.server_name = "db-1-1.db-1-peers.ns.svc";
  EXPECT_FALSE(ask(server));
}

TEST_F(EtcdApiTls, AGatewayConnectionErrorHintsAtTheClientAuthKeyUsage) {
  testing::ScriptedServer server(of("127.0.0.1"));
  server.enqueue(testing::answerJson(
      503, R"({"code":14, "message":"connection error: desc = \"error reading server preface: )"
           R"(write tcp 127.0.0.1:1->127.0.0.1:2379: write: broken pipe\"", "details":[]})"));
  const auto refused = ask(server);
  ASSERT_FALSE(refused);
  EXPECT_THAT(refused.error().message(), HasSubstr("broken pipe"));
  EXPECT_THAT(refused.error().message(), HasSubstr("extended key usage clientAuth"));
  server.enqueue(
      testing::answerJson(503, R"({"code":14, "message":"etcdserver: no leader", "details":[]})"));
  EXPECT_THAT(ask(server).error().message(), Not(HasSubstr("clientAuth")));
}

}  // namespace
}  // namespace stowage::etcd_agent
