#include "cmd/etcd-agent/options.h"

#include <gtest/gtest.h>

#include <variant>
#include <vector>

namespace stowage::etcd_agent {
namespace {

TEST(EtcdAgentOptions, RepeatedMemberFlagsAccumulateWhileOtherFlagsKeepTheLastValue) {
  const std::vector<const char*> arguments = {
      "stowage-etcd-agent", "--name=etcd-0",     "--insecure-any-token",    "--member=a=10.0.0.1",
      "--member",           "b=10.0.0.2",        "--etcd-client-port=2379", "--peer-domain=x",
      "--peer-domain=",     "--cluster-token=t", "--etcd-client-port=1234"};
  const auto parsed = parseOptions(static_cast<int>(arguments.size()), arguments.data());
  const auto* options = std::get_if<Options>(&parsed);
  ASSERT_NE(options, nullptr) << std::get<program::EarlyExit>(parsed).text;
  EXPECT_EQ(options->members, (std::vector<std::string>{"a=10.0.0.1", "b=10.0.0.2"}));
  EXPECT_EQ(options->client_port, 1234);
  EXPECT_EQ(options->peer_domain, "");
  EXPECT_EQ(options->cluster_token, "t");
}

TEST(EtcdAgentOptions, TheUrlOfEtcdMayHaveAPodsIpv6Address) {
  const auto url = [](const char* flag) {
    const std::vector<const char*> arguments = {"agent", "--name=etcd-0", "--insecure-any-token",
                                                flag};
    return std::get<Options>(parseOptions(4, arguments.data())).etcd_url;
  };
  EXPECT_EQ(url("--etcd=http://fd00::7:2379"), "http://[fd00::7]:2379");
  EXPECT_EQ(url("--etcd=http://[fd00::7]:2379"), "http://[fd00::7]:2379");
  EXPECT_EQ(url("--etcd=https://10.0.0.7:2379"), "https://10.0.0.7:2379");
  EXPECT_EQ(url("--etcd=http://etcd"), "http://etcd");
}

}  // namespace
}  // namespace stowage::etcd_agent
