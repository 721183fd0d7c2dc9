// Tests that suggested commands repeat the user's flags, such as --context, so that they reach the
// same cluster.
#include "cmd/kubectl-stowage/cluster_flags.h"

#include <gmock/gmock.h>

#include "cmd/kubectl-stowage/cluster_messages.h"
#include "cmd/kubectl-stowage/commands.h"

namespace stowage::kubectl {
namespace {

TEST(ClusterFlags, AreQuotedAndContainNoCredential) {
  Connection connection;
  EXPECT_TRUE(clusterFlagsOf(connection).empty());
  connection.context = "my trial";
  EXPECT_FALSE(overridesContext(connection));
  connection.server = "https://me:secret@example.test:6443/k8s?token=secret";
  connection.proxy_url = "http://me:secret@proxy.test";
  connection.token = connection.password = connection.client_key_file = "secret";
  EXPECT_TRUE(overridesContext(connection));
  shell::Terminal terminal(clusterFlagsOf(connection));
  EXPECT_EQ(shell::helm("list").text(), "helm list --kube-context='my trial'");
  EXPECT_EQ(
      shell::Terminal::clusterFlags(shell::ClusterClient::kKubectl),
      " --context='my trial' --server=https://example.test:6443/k8s --proxy-url=http://proxy.test");
}

// In each string, "%" marks where the flags must be inserted.
TEST(ClusterFlags, AreAddedOnceToEachCommandInAMessageFromTheCluster) {
  shell::Terminal terminal({{"--context", "", "c"}});
  for (std::string expected :
       {"  kubectl cordon a% && kubectl delete pod b -n and%; kubectl uncordon a%\n",
        "save it with: kubectl get pods -A -o json% > pods.json",
        "To find the cause, run: kubectl stowage check%.",
        "kubectl get nodes --show-labels% lists them",
        "kubectl patch rs/a -p '{\"a\": \"b; kubectl get c\"}'%",
        "kubectl kustomize a | kubectl stowage simulate -f -%",
        "kubectl stowage simulate --from ..%", "kubectl stowage: kubectl drain would stop",
        "args: \"sleep 1; kubectl get pods\""}) {
    std::string plain = expected;
    std::erase(plain, '%');
    for (std::size_t at = 0; (at = expected.find('%')) != std::string::npos;)
      expected.replace(at, 1, " --context=c");
    EXPECT_EQ(fromCluster(plain), expected);
    EXPECT_EQ(fromCluster(expected), expected);
  }
}

TEST(ClusterFlags, AreEscapedInJson) {
  shell::Terminal terminal({{"--context", "", "\""}});
  EXPECT_EQ(jsonFromCluster(R"({"a\"": ["kubectl cordon a"]})"),
            R"({"a\"": ["kubectl cordon a --context='\"'"]})");
}

TEST(ClusterFlags, AreNotAddedToASentenceThatMentionsKubectl) {
  shell::Terminal terminal({{"--context", "", "c"}});
  const std::string sentence = "Unlike the rebalancer, kubectl drain ignores spare capacity.\n";
  ::testing::internal::CaptureStdout();
  Session::print(sentence);
  EXPECT_EQ(::testing::internal::GetCapturedStdout(), sentence);
}

TEST(ClusterFlags, AreAddedWithTheNamespaceToTheHintForAMissingName) {
  const char* argv[] = {"kubectl-stowage", "status", "-n", "shop", "--context=c"};
  EXPECT_THAT(std::get<program::EarlyExit>(parseCommand(5, argv)).text,
              ::testing::HasSubstr("kubectl get statefulgroups -n shop --context=c lists them"));
}

}  // namespace
}  // namespace stowage::kubectl
