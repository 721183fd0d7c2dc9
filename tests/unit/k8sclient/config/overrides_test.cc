// Tests how kubectl's flags override the settings of a kubeconfig.
#include "k8sclient/config/overrides.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "unit/k8sclient/config/temp_folder.h"

namespace stowage::k8sclient {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Pair;

class OverridesTest : public ::testing::Test {
 protected:
  base::Result<ClientConfig> load() const {
    const auto nothing = [](const std::string&) { return std::optional<std::string>(); };
    return loadOverriddenConfig(path_, nothing, flags_);
  }
  ClientConfig loaded() const {
    const auto config = load();
    EXPECT_TRUE(config) << config.error().message();
    return config.value_or(ClientConfig());
  }
  std::string error() const {
    const auto config = load();
    return config ? "no error" : config.error().message();
  }

  TempFolder folder_;
  std::string path_ = folder_.write("config", R"(
current-context: work
contexts:
- {name: work, context: {cluster: a, user: ann, namespace: shop}}
- {name: stale, context: {cluster: gone, user: left}}
clusters:
- {name: a, cluster: {server: 'https://a', certificate-authority-data: Q0E=, tls-server-name: inner}}
- {name: b, cluster: {server: 'https://b', insecure-skip-tls-verify: true}}
users:
- {name: ann, user: {tokenFile: token, client-certificate-data: Q0E=, client-key-data: Q0E=}}
- {name: bob, user: {token: of-bob, as: eve, as-groups: [g], as-user-extra: {k: [old], l: [kept]}}}
)");
  ConfigOverrides flags_;
};

TEST_F(OverridesTest, ClusterAndUserReplaceThoseOfTheContext) {
  flags_.cluster = "b";
  flags_.user = "bob";
  const ClientConfig config = loaded();
  EXPECT_EQ(config.endpoint.host, "b");
  EXPECT_EQ(config.token, "of-bob");
  EXPECT_EQ(config.endpoint.client_cert_pem, "");
  EXPECT_EQ(config.ns, "shop");
  flags_.user = "nobody";
  flags_.token = "t";
  EXPECT_THAT(error(), HasSubstr("user \"nobody\" does not exist"));
  flags_.cluster = "c";
  flags_.server = "https://c";
  EXPECT_THAT(error(), HasSubstr("cluster \"c\" does not exist"));
}

TEST_F(OverridesTest, ServerFlagKeepsTheCaAndDropsTheTlsServerName) {
  flags_.server = "https://c:6443";
  EXPECT_EQ(loaded().endpoint.port, "6443");
  EXPECT_EQ(loaded().endpoint.ca_pem, "CA");
  EXPECT_EQ(loaded().endpoint.tls_server_name, "");
  flags_.tls_server_name = "other";
  EXPECT_EQ(loaded().endpoint.tls_server_name, "other");
}

TEST_F(OverridesTest, CaFlagAndInsecureFlagOverrideTheOppositeKubeconfigSetting) {
  flags_.insecure = true;
  EXPECT_TRUE(loaded().endpoint.insecure_skip_verify);
  EXPECT_EQ(loaded().endpoint.ca_pem, "");
  flags_.ca_file = "ca.crt";
  EXPECT_THAT(error(), HasSubstr("not allowed together"));
  flags_.insecure = false;
  flags_.cluster = "b";
  EXPECT_FALSE(loaded().endpoint.insecure_skip_verify);
  EXPECT_EQ(loaded().ca_file, "ca.crt");
}

TEST_F(OverridesTest, CredentialFlagsReplaceBothInlineAndFileCredentials) {
  flags_.token = "typed";
  flags_.client_cert_file = "me.crt";
  flags_.client_key_file = "me.key";
  const ClientConfig config = loaded();
  EXPECT_EQ(config.token, "typed");
  EXPECT_EQ(config.token_file, "");
  EXPECT_EQ(config.client_key_file, "me.key");
  EXPECT_EQ(config.endpoint.client_cert_pem, "");
}

TEST_F(OverridesTest, UserAndTokenFlagsDisableReloadingTheContextsCredentials) {
  EXPECT_THAT(loaded().kubeconfig_files, ElementsAre(path_));
  flags_.user = "bob";
  EXPECT_THAT(loaded().kubeconfig_files, IsEmpty());
  flags_ = {};
  flags_.token = "typed";
  EXPECT_THAT(loaded().kubeconfig_files, IsEmpty());
}

TEST_F(OverridesTest, ImpersonationIsReplacedFieldByField) {
  flags_.impersonate.groups = {"h"};
  EXPECT_THAT(error(), HasSubstr("need as"));
  EXPECT_THAT(error(), ::testing::StartsWith("flags and kubeconfig "));
  flags_.user = "bob";
  flags_.impersonate.extra = {{"k", {"new"}}};
  const Impersonation as = loaded().impersonate;
  EXPECT_EQ(as.user, "eve");
  EXPECT_THAT(as.groups, ElementsAre("h"));
  EXPECT_THAT(as.extra, ElementsAre(Pair("l", ElementsAre("kept")), Pair("k", ElementsAre("new"))));
}

TEST_F(OverridesTest, ServerAndTokenFlagsWorkWithoutAKubeconfig) {
  flags_.server = "https://c";
  flags_.token = "typed";
  flags_.context = "stale";
  EXPECT_EQ(loaded().endpoint.host, "c");
  flags_.context.clear();
  for (const char* path : {"", "/dev/null"}) {
    path_ = path;
    EXPECT_EQ(loaded().token, "typed");
    EXPECT_EQ(loaded().ns, "default");
  }
  path_.clear();
  flags_ = {};
  flags_.user = "ann";
  EXPECT_EQ(error(), "user \"ann\": no kubeconfig to look it up in");
}

}  // namespace
}  // namespace stowage::k8sclient
