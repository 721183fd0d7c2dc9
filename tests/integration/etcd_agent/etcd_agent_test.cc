// Tests stowage-etcd-agent, the sidecar that answers the operator's hook calls for an etcd member.
// The tests use real etcd members, and a real API server for authentication.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <cstdio>
#include <fstream>

#include "integration/etcd_agent/etcd_shard.h"
#include "testing/controlplane/control_plane.h"

namespace stowage::testing {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::UnorderedElementsAre;
using namespace std::chrono_literals;

constexpr auto kPatience = 120s;
const auto kDone = ::testing::Field("status", &EtcdShard::Answer::status, 200);
using Names = std::vector<std::string>;

class EtcdAgentIt : public ::testing::Test {
 protected:
  static std::string nameOf(int ordinal) { return EtcdShard::nameOf(ordinal); }
  // Starts the three initial members at the same time, as a StatefulGroup does.
  void found() {
    for (int i = 0; i < 3; ++i) shard_.startAgent(i);
    for (int i = 0; i < 3; ++i) shard_.startInit(i);
    for (int i = 0; i < 3; ++i) {
      ASSERT_EQ(shard_.awaitInit(i), 0) << shard_.initLog(i);
      ASSERT_THAT(shard_.config(i), HasSubstr("initial-cluster-state: \"new\""));
    }
    // Start etcd only after all init steps have finished. Otherwise a slow init step could find
    // that the other members have already formed a cluster.
    for (int i = 0; i < 3; ++i) shard_.startEtcd(i);
    for (int i = 0; i < 3; ++i) {
      ASSERT_THAT(shard_.askUntilDone(i, "join", nameOf(i)), kDone);
      ASSERT_THAT(shard_.askUntilDone(i, "post-restart", nameOf(i)), kDone);
    }
  }
  EtcdShard::Json roleOf(int ordinal) {
    return EtcdShard::Json::parse(shard_.role(ordinal).body, nullptr, false);
  }

  EtcdShard shard_{"ns", {"--insecure-any-token"}};
};

TEST_F(EtcdAgentIt, BootstrapsSwitchesOverAndScales) {
  found();
  if (HasFatalFailure()) return;
  const int first = shard_.awaitLeader();
  ASSERT_GE(first, 0);
  const auto term = roleOf(first).value("term", 0);
  ASSERT_TRUE(shard_.put(0, "a", "1"));

  // Confirm the switchover as the operator does: another member must lead in a later term.
  EXPECT_THAT(shard_.ask(first, "pre-disruption", nameOf(first)), kDone);
  EXPECT_THAT(shard_.askUntilDone(first, "switchover", nameOf(first)), kDone);
  ASSERT_TRUE(waitFor([&] { return shard_.leader() >= 0 && shard_.leader() != first; }, kPatience));
  EXPECT_GT(roleOf(shard_.awaitLeader()).value("term", 0), term);
  EXPECT_THAT(shard_.ask(first, "switchover", nameOf(first)), kDone) << "it is done";

  // A fourth member joins as a learner. Its init step runs twice, as it would after a node crash.
  shard_.startAgent(3);
  for (int i = 0; i < 2; ++i) {
    shard_.startInit(3);
    ASSERT_EQ(shard_.awaitInit(3), 0) << shard_.initLog(3);
    EXPECT_THAT(shard_.config(3), HasSubstr("initial-cluster-state: \"existing\""));
  }
  shard_.startEtcd(3);
  EXPECT_EQ(shard_.memberNames(0).size(), 4U);
  ASSERT_THAT(shard_.askUntilDone(3, "join", nameOf(3)), kDone);
  EXPECT_THAT(shard_.memberNames(0), UnorderedElementsAre("db-0-0", "db-0-1", "db-0-2", "db-0-3"));
  EXPECT_TRUE(waitFor([&] { return shard_.getLocal(3, "a") == "1"; }, kPatience));
  shard_.startAgent(3);  // A restarted agent must give the same answers.
  EXPECT_THAT(shard_.askUntilDone(3, "join", nameOf(3)), kDone);
  EXPECT_TRUE(waitFor([&] { return roleOf(3).value("role", "") == "follower"; }, kPatience));

  // The fourth member crashes, so another member's agent has to remove it from the cluster.
  shard_.killEtcd(3);
  shard_.killAgent(3);
  EXPECT_THAT(shard_.askUntilDone(0, "leave", nameOf(3)), kDone);
  EXPECT_THAT(shard_.memberNames(0), UnorderedElementsAre("db-0-0", "db-0-1", "db-0-2"));
  EXPECT_THAT(shard_.ask(1, "leave", nameOf(3)), kDone) << "it is done";
  EXPECT_EQ(shard_.ask(1, "leave", "db-1-0").status, 409) << "another shard's";
  EXPECT_TRUE(shard_.put(1, "a", "2"));
}

TEST_F(EtcdAgentIt, AfterALostVolumeANewMemberJoins) {
  found();
  if (HasFatalFailure()) return;
  ASSERT_TRUE(shard_.put(0, "a", "1"));
  ASSERT_TRUE(waitFor([&] { return shard_.getLocal(2, "a") == "1"; }, kPatience));
  shard_.killEtcd(0);
  // While member 0 is down, the agents refuse to disrupt or remove any other member.
  EXPECT_EQ(shard_.ask(1, "pre-disruption", nameOf(1)).status, 409);
  EXPECT_THAT(shard_.ask(1, "pre-disruption", nameOf(0)), kDone);
  EXPECT_EQ(shard_.ask(1, "leave", nameOf(2)).status, 409);

  // A member that still has its volume passes its init step even if all other members are down.
  shard_.killEtcd(1);
  shard_.killEtcd(2);
  shard_.startInit(0);
  ASSERT_EQ(shard_.awaitInit(0), 0) << shard_.initLog(0);
  // A member that lost its volume must not bootstrap a new cluster while other members have data,
  // even if they are down.
  shard_.loseVolume(0);
  shard_.startInit(0, {"--patience-seconds=2"});
  EXPECT_EQ(shard_.awaitInit(0), 1);
  EXPECT_THAT(shard_.initLog(0), HasSubstr("for the quorum of the cluster that db-0-1, db-0-2"));
  EXPECT_EQ(shard_.config(0), "");
  shard_.killAgent(2);
  shard_.startInit(0, {"--patience-seconds=2"});
  EXPECT_EQ(shard_.awaitInit(0), 1);
  EXPECT_EQ(shard_.config(0), "");

  shard_.startInit(0);  // The init step waits for the other members.
  shard_.startAgent(2);
  shard_.startEtcd(1);
  shard_.startEtcd(2);
  ASSERT_EQ(shard_.awaitInit(0), 0) << shard_.initLog(0);
  EXPECT_THAT(shard_.initLog(0), HasSubstr("removing the member that lost its data"));
  shard_.startEtcd(0);
  EXPECT_THAT(shard_.askUntilDone(0, "join", nameOf(0)), kDone);
  EXPECT_THAT(shard_.askUntilDone(0, "post-restart", nameOf(0)), kDone);
  EXPECT_EQ(shard_.getLocal(0, "a"), "1");
  EXPECT_THAT(shard_.memberNames(1), UnorderedElementsAre("db-0-0", "db-0-1", "db-0-2"));
}

TEST_F(EtcdAgentIt, AuthenticatesToEtcdAsAUser) {
  const std::string password = ::testing::TempDir() + "etcd-password";
  std::ofstream(password) << "wrong\n";
  shard_.speakAs({"--etcd-user=root", "--etcd-password-file=" + password});
  found();
  if (HasFatalFailure()) return;
  const EtcdShard::Json root = {{"name", "root"}, {"password", "secret"}};
  ASSERT_FALSE(shard_.etcd(0, "/v3/auth/user/add", root).is_null());
  ASSERT_FALSE(shard_.etcd(0, "/v3/auth/role/add", {{"name", "root"}}).is_null());
  ASSERT_FALSE(
      shard_.etcd(0, "/v3/auth/user/grant", {{"user", "root"}, {"role", "root"}}).is_null());
  ASSERT_FALSE(shard_.etcd(0, "/v3/auth/enable", EtcdShard::Json::object()).is_null());
  const auto names_the_cause = [&] {
    return shard_.ask(0, "pre-disruption", nameOf(0)).body.find("invalid user ID or password") !=
           std::string::npos;
  };
  EXPECT_TRUE(waitFor(names_the_cause, kPatience)) << shard_.ask(0, "pre-disruption", nameOf(0));
  std::ofstream(password) << "secret\n";
  for (int i = 0; i < 3; ++i) {
    EXPECT_EQ(shard_.role(i).status, 200) << shard_.role(i);
    EXPECT_THAT(shard_.askUntilDone(i, "pre-disruption", nameOf(i)), kDone);
  }
  const Names backup = {"backup", "--group=db", "--backup-dir=" + shard_.pathOf(0, "data")};
  const CommandResult saved = shard_.run(0, backup);
  EXPECT_EQ(saved.exit_code, 0) << saved.output;
  // A learner accepts no logins, and only the leader can promote it. Make sure that member 0 is not
  // the leader, so that the new member's agent has to search for the leader.
  if (shard_.awaitLeader() == 0) {
    EXPECT_THAT(shard_.askUntilDone(0, "switchover", nameOf(0)), kDone);
  }
  shard_.startMember(3);
  EXPECT_THAT(shard_.askUntilDone(3, "join", nameOf(3)), kDone);
  EXPECT_THAT(shard_.askUntilDone(0, "leave", nameOf(3)), kDone);
  std::remove(password.c_str());
}

TEST_F(EtcdAgentIt, ReportsAKeyUsageThatIsMissingFromTheEtcdCertificate) {
  shard_.speakAs({"--initial-size=1"});
  shard_.speakTls();
  shard_.startMember(0);
  EXPECT_TRUE(waitFor(
      [&] {
        return shard_.role(0).body.find("extended key usage clientAuth") != std::string::npos;
      },
      kPatience))
      << shard_.role(0);
  EXPECT_THAT(shard_.ask(0, "join", nameOf(0)).body, HasSubstr("extended key usage clientAuth"));
  EXPECT_THAT(shard_.agentLog(0), HasSubstr("etcd refuses its own JSON gateway"));
}

TEST_F(EtcdAgentIt, TheClusterIsNotBootstrappedWhileAnInitialMemberDoesNotAnswer) {
  shard_.startAgent(0);
  shard_.startAgent(1);
  shard_.startInit(0, {"--patience-seconds=2"});
  EXPECT_EQ(shard_.awaitInit(0), 1);
  EXPECT_THAT(shard_.initLog(0), HasSubstr("to hear from db-0-2"));
  // No etcd configuration is written while the third member is missing.
  EXPECT_EQ(shard_.config(0), "");
}

class EtcdAgentAccessIt : public ::testing::Test {
 protected:
  static constexpr const char* kReviewer = R"({"apiVersion": "v1", "kind": "List", "items": [
    {"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "ClusterRole",
     "metadata": {"name": "etcd-agent"}, "rules": [{"apiGroups": ["authentication.k8s.io"],
     "resources": ["tokenreviews"], "verbs": ["create"]}]},
    {"apiVersion": "rbac.authorization.k8s.io/v1", "kind": "ClusterRoleBinding",
     "metadata": {"name": "etcd-agent"}, "roleRef": {"apiGroup": "rbac.authorization.k8s.io",
     "kind": "ClusterRole", "name": "etcd-agent"},
     "subjects": [{"apiGroup": "rbac.authorization.k8s.io", "kind": "User", "name": "etcd-agent"}]}]})";

  std::string token(const std::string& account, const std::string& audience) {
    std::vector<std::string> argv = {"create", "token", account, "-n", ns_};
    if (!audience.empty()) argv.push_back("--audience=" + audience);
    const CommandResult made = cluster_.kubectl(argv);
    EXPECT_EQ(made.exit_code, 0) << made.output;
    return made.output.substr(0, made.output.find_last_not_of('\n') + 1);
  }

  void expectOnlyTheOperatorIsAuthorized(const std::string& kubeconfig);

  ControlPlane& cluster_ = ControlPlane::instance();
  const std::string ns_ = cluster_.namespaceForTest();
};

TEST_F(EtcdAgentAccessIt, DefaultServiceAccountPermissionsSufficeToVerifyTokens) {
  const CommandResult bound =
      cluster_.kubectl({"create", "clusterrolebinding", "key-reader", "--user=key-reader",
                        "--clusterrole=system:service-account-issuer-discovery"});
  ASSERT_EQ(bound.exit_code, 0) << bound.output;
  expectOnlyTheOperatorIsAuthorized(cluster_.identity("key-reader"));
}

TEST_F(EtcdAgentAccessIt, TokenReviewsAreUsedIfTheSigningKeysAreUnreadable) {
  ASSERT_EQ(cluster_.kubectlWithInput({"apply", "-f", "-"}, kReviewer).exit_code, 0);
  expectOnlyTheOperatorIsAuthorized(cluster_.identity("etcd-agent"));
}

void EtcdAgentAccessIt::expectOnlyTheOperatorIsAuthorized(const std::string& kubeconfig) {
  for (const char* account : {"operator", "other"})
    ASSERT_EQ(cluster_.kubectl({"create", "serviceaccount", account, "-n", ns_}).exit_code, 0);
  EtcdShard shard(ns_, {"--operator-account=" + ns_ + ":operator", "--kubeconfig=" + kubeconfig});
  shard.startAgent(0);
  const std::string right = token("operator", "stowage-hooks." + ns_);
  // No etcd is running, so an authorized caller gets a 503.
  ASSERT_TRUE(waitFor([&] { return shard.role(0, right).status == 503; }, kPatience))
      << shard.role(0, right);
  EXPECT_THAT(shard.role(0, right).body, HasSubstr("cannot connect"));
  EXPECT_EQ(shard.ask(0, "leave", "db-0-1", right).status, 409);
  EXPECT_EQ(shard.role(0, token("operator", "stowage-hooks.elsewhere")).status, 401);
  EXPECT_EQ(shard.role(0, token("operator", "")).status, 401) << "a token for the API server";
  EXPECT_EQ(shard.role(0, token("other", "stowage-hooks." + ns_)).status, 403);
  EXPECT_EQ(shard.ask(0, "leave", "db-0-1", token("other", "stowage-hooks." + ns_)).status, 403);
  EXPECT_EQ(shard.role(0, "").status, 401);
  EXPECT_EQ(shard.role(0, "nonsense").status, 401);
  EXPECT_EQ(shard.role(0, right + "x").status, 401);
}

}  // namespace
}  // namespace stowage::testing
