// Tests how environment variables select a proxy. The rules and most cases come from
// golang.org/x/net/http/httpproxy.
#include "k8sclient/config/proxy_environment.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>

#include "k8sclient/transport/server_url.h"
#include "unit/k8sclient/config/temp_folder.h"

namespace stowage::k8sclient {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;
using Variables = std::map<std::string, std::string>;

Environment environmentOf(Variables values) {
  return [values = std::move(values)](const std::string& name) -> std::optional<std::string> {
    const auto found = values.find(name);
    return found == values.end() ? std::nullopt : std::optional(found->second);
  };
}

std::string proxyFor(const std::string& server, const Variables& variables) {
  Endpoint endpoint;
  EXPECT_TRUE(parseServerUrl(server, true, endpoint).ok()) << server;
  const auto proxy = proxyFromEnvironment(endpoint, environmentOf(variables));
  return proxy ? *proxy : "error: " + proxy.error().message();
}

TEST(ProxyEnvironmentTest, TheSchemeOfTheServerChoosesTheVariable) {
  const Variables both = {{"HTTPS_PROXY", "http://s:1"}, {"HTTP_PROXY", "http://p:1"}};
  EXPECT_EQ(proxyFor("https://a", both), "http://s:1");
  EXPECT_EQ(proxyFor("http://a", both), "http://p:1");
  EXPECT_EQ(proxyFor("https://a", {{"HTTP_PROXY", "http://p:1"}}), "");
  EXPECT_EQ(proxyFor("https://a", {}), "");
  EXPECT_EQ(proxyFor("https://a", {{"https_proxy", "http://s:1"}}), "http://s:1");
  EXPECT_EQ(proxyFor("https://a", {{"HTTPS_PROXY", ""}, {"https_proxy", "http://s:1"}}),
            "http://s:1");
  EXPECT_EQ(proxyFor("https://a", {{"HTTPS_PROXY", "http://u:1"}, {"https_proxy", "http://s:1"}}),
            "http://u:1");
  EXPECT_EQ(proxyFor("https://a", {{"HTTPS_PROXY", "proxy.corp:3128"}}), "http://proxy.corp:3128");
}

TEST(ProxyEnvironmentTest, ServersListedInNoProxyBypassTheProxy) {
  struct Case {
    const char* server;
    const char* no_proxy;
    bool excepted;
  };
  for (const Case& c : std::vector<Case>{
           {"https://localhost:6443", "", true},
           {"https://127.0.0.2", "", true},
           {"https://[::1]", "", true},
           {"https://10.0.0.1", "", false},
           {"https://10.0.0.1", "*", true},
           {"https://10.0.0.1", "10.0.0.1", true},
           {"https://10.0.0.1", " 10.0.0.2 , 10.0.0.1 ", true},
           {"https://10.0.0.1", "10.0.0.1:443", true},
           {"https://10.0.0.1:6443", "10.0.0.1:443", false},
           {"https://10.0.0.1", "::ffff:10.0.0.1", true},
           {"https://10.0.0.1", "10.0.0.0/8", true},
           {"https://10.255.0.1", "10.0.0.0/9", false},
           {"https://10.0.0.1", "0.0.0.0/0", true},
           {"https://10.0.0.1", "::/0", false},
           {"https://10.0.0.1", "10.0.0.0/33", false},
           {"https://[fd00::1]", "fd00::/16", true},
           {"https://[fd00::1]", "fd00::1", true},
           {"https://[fd00::1]", "[fd00::1]:443", true},
           {"https://[fd00::1]", "[fd00::1]:6443", false},
           {"https://api.example.com", "example.com", true},
           {"https://example.com", "example.com", true},
           {"https://example.com", ".example.com", false},
           {"https://api.example.com", ".example.com", true},
           {"https://api.example.com", "*.example.com", true},
           {"https://example.com", "*.example.com", false},
           {"https://badexample.com", "example.com", false},
           {"https://API.example.com", "api.EXAMPLE.com", true},
           {"https://api.example.com:6443", "example.com:6443", true},
           {"https://api.example.com:6443", "example.com:443", false},
           {"https://api.example.com", ":443,,", false},
       }) {
    const std::string proxy =
        proxyFor(c.server, {{"HTTPS_PROXY", "http://p:1"}, {"no_proxy", c.no_proxy}});
    EXPECT_EQ(proxy, c.excepted ? "" : "http://p:1") << c.server << " NO_PROXY=" << c.no_proxy;
  }
  EXPECT_EQ(
      proxyFor("https://a", {{"HTTPS_PROXY", "http://p:1"}, {"NO_PROXY", "b"}, {"no_proxy", "a"}}),
      "http://p:1")
      << "the upper-case variable wins";
}

TEST(ProxyEnvironmentTest, AnInvalidProxyUrlIsRefusedWithoutRevealingItsPassword) {
  const std::string error = proxyFor("https://a", {{"HTTPS_PROXY", "ftp://user:SECRET@p"}});
  EXPECT_THAT(error, HasSubstr("HTTPS_PROXY: must start with http://"));
  EXPECT_THAT(error, Not(HasSubstr("SECRET")));
  EXPECT_THAT(proxyFor("https://a", {{"https_proxy", "https://p"}}),
              HasSubstr("https_proxy: https proxies are not supported"));
}

TEST(ProxyEnvironmentTest, TheEnvironmentAppliesIfTheKubeconfigHasNoProxyUrl) {
  TempFolder folder;
  const auto fileOf = [&](const std::string& cluster) {
    return folder.write("config",
                        "current-context: a\ncontexts: [{name: a, context: {cluster: a}}]\n"
                        "clusters: [{name: a, cluster: {" +
                            cluster + "}}]\n");
  };
  const Variables variables = {{"HTTPS_PROXY", "http://p:1"}};
  const auto plain = loadClientConfig(fileOf("server: 'https://a'"), environmentOf(variables));
  ASSERT_TRUE(plain) << plain.error().message();
  EXPECT_EQ(plain->endpoint.proxy_url, "http://p:1");
  const auto own = loadClientConfig(fileOf("server: 'https://a', proxy-url: 'http://own:1'"),
                                    environmentOf(variables));
  EXPECT_EQ(own->endpoint.proxy_url, "http://own:1");
  const auto by_variable = loadClientConfig(
      "", environmentOf({{"KUBECONFIG", fileOf("server: 'https://a'")}, {"HTTPS_PROXY", "p:1"}}));
  EXPECT_EQ(by_variable->endpoint.proxy_url, "http://p:1");
}

TEST(ProxyEnvironmentTest, InClusterConfigIgnoresProxyVariables) {
  TempFolder folder;
  const std::string account = "var/run/secrets/kubernetes.io/serviceaccount/";
  folder.write(account + "token", "t");
  folder.write(account + "ca.crt", "CA");
  std::string root = folder.path("");
  root.erase(root.find_last_not_of('/') + 1);
  const auto config = inClusterConfig(environmentOf({{"KUBERNETES_SERVICE_HOST", "10.96.0.1"},
                                                     {"KUBERNETES_SERVICE_PORT", "443"},
                                                     {"HTTPS_PROXY", "http://p:1"}}),
                                      root);
  ASSERT_TRUE(config) << config.error().message();
  EXPECT_EQ(config->endpoint.proxy_url, "");
}

}  // namespace
}  // namespace stowage::k8sclient
