// Tests the operator when it crashes, loses its Lease, runs twice, watches only one namespace, or
// finds no CustomResourceDefinition.
#include <gmock/gmock.h>

#include <csignal>

#include "integration/operator/operator_world.h"
#include "testing/paths/checkout.h"

namespace stowage::testing {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::SizeIs;
using namespace std::chrono_literals;

class OperatorResilienceIt : public OperatorWorld {};

TEST_F(OperatorResilienceIt, StopsCleanlyOnSigterm) {
  operator_->process().signal(SIGTERM);
  EXPECT_EQ(operator_->process().waitExit(3s), 0);
  EXPECT_THAT(operator_->process().log(), HasSubstr("stopped"));
}

TEST_F(OperatorResilienceIt, TheNextLeaderContinuesAfterTheFirstIsKilled) {
  operator_.reset();
  const std::vector<std::string> flags = {"--leader-elect-resource-namespace", "kube-system"};
  auto first = startOperator(flags);
  ASSERT_TRUE(first->waitReady());
  createGroup("db", Json::object());
  await("db", "Ready", "True/AllReady");
  auto second = startOperator(flags);
  ASSERT_TRUE(second->waitReady());
  const auto before = uids("db");
  first->process().signal(SIGKILL);
  changeGroup("db", {{"replicas", 5}});
  await("db", "Ready", "True/AllReady");
  const auto after = uids("db");
  for (const auto& [pod, uid] : before) EXPECT_EQ(after.at(pod), uid) << pod;
  EXPECT_THAT(after, SizeIs(5));
  second->process().signal(SIGTERM);
  EXPECT_EQ(second->process().waitExit(5s), 0);
  operator_ = startOperator();
}

TEST_F(OperatorResilienceIt, TwoOperatorsWithoutALeaseDoNoHarm) {
  createGroup("db", {{"shards", 2}});
  await("db", "Ready", "True/AllReady");
  auto other = startOperator();
  ASSERT_TRUE(other->waitReady());
  const std::size_t mark = auditMark(cluster_);
  changeGroup("db", imagePatch("example.test/db:2"));
  // The slower operator may try to evict a pod that has already been recreated. The UID
  // precondition fails, but the PodDisruptionBudget still counts the pod as evicted for two minutes
  // (docs/decisions/0012). This can happen more than once per shard, so the timeout is long.
  EXPECT_TRUE(waitFor([&] { return condition("db", "Ready") == "True/AllReady"; }, 420s))
      << sightOf("db");
  // Each pod was removed once.
  EXPECT_THAT(removals(mark), SizeIs(6));
}

TEST_F(OperatorResilienceIt, ARolloutCompletesAlthoughTheOperatorIsKilledRepeatedly) {
  createGroup("db", {{"shards", 2}});
  await("db", "Ready", "True/AllReady");
  const std::size_t mark = auditMark(cluster_);
  changeGroup("db", imagePatch("example.test/db:2"));
  for (std::size_t gone = 1; gone <= 4; ++gone) {
    EXPECT_TRUE(waitFor([&] { return removals(mark).size() >= gone; }, kPatience));
    operator_->process().signal(SIGKILL);
    operator_ = startOperator();
  }
  await("db", "Ready", "True/AllReady");
  EXPECT_THAT(removals(mark), SizeIs(6));
}

// This test scales the group instead of updating it, to avoid evictions. The disruption controller
// tracks evicted pods only by name, so it would count a pod that was recreated during the outage as
// evicted for two minutes.
TEST_F(OperatorResilienceIt, ReconcilesAfterAnOutageOfTheApiServer) {
  createGroup("db", Json::object());
  await("db", "Ready", "True/AllReady");
  changeGroup("db", {{"replicas", 5}});
  cluster_.killApiServer();
  cluster_.restartApiServer();
  await("db", "Ready", "True/AllReady");
  EXPECT_THAT(pods("db"), SizeIs(5));
  EXPECT_TRUE(operator_->process().running());
  // An API server that has just started refuses requests until it has loaded the RBAC rules.
  forgetRefusals();
}

// The outage also interrupts the disruption controller. If it misses an evicted pod's deletion, it
// counts the replacement pod as evicted, and the rollout continues two minutes later
// (docs/decisions/0012).
TEST_F(OperatorResilienceIt, ACrashOfTheApiServerDuringARolloutOnlyDelaysIt) {
  createGroup("db", Json::object());
  awaitRest("db");
  const std::size_t mark = auditMark(cluster_);
  changeGroup("db", imagePatch("example.test/db:2"));
  EXPECT_TRUE(waitFor([&] { return !removals(mark).empty(); }, kPatience));
  cluster_.killApiServer();
  cluster_.restartApiServer();
  EXPECT_TRUE(waitFor([&] { return condition("db", "Ready") == "True/AllReady"; }, 240s))
      << sightOf("db");
  // An eviction may have succeeded without being logged before the crash. No pod was removed twice.
  EXPECT_THAT(removals(mark), SizeIs(::testing::AllOf(::testing::Ge(2U), ::testing::Le(3U))));
  for (const auto& [name, pod] : pods("db"))
    EXPECT_EQ(pod["spec"]["containers"][0]["image"], "example.test/db:2") << name;
  forgetRefusals();
}

TEST_F(OperatorResilienceIt, ReportsAMissingDefinitionAndWaitsForIt) {
  operator_.reset();
  ASSERT_EQ(cluster_.kubectl({"delete", "crd", "statefulgroups.stowage.dev"}).exit_code, 0);
  operator_ = startOperator();
  EXPECT_TRUE(waitFor(
      [&] {
        return operator_->process().log().find("install the CustomResourceDefinition") !=
               std::string::npos;
      },
      30s));
  EXPECT_EQ(operator_->get("/readyz").status, 500);
  EXPECT_EQ(operator_->get("/livez").status, 200);
  GroupApi::SetUpTestSuite();  // installs the CustomResourceDefinition
  ASSERT_TRUE(operator_->waitReady(60s));
  createGroup("db", Json::object());
  await("db", "Ready", "True/AllReady");
}

// When the CustomResourceDefinition is deleted, the operator shuts down the groups' pods in order.
// When it is installed again, the operator must resume without a restart.
TEST_F(OperatorResilienceIt, ReconcilesAfterTheDefinitionWasDeletedAndInstalledAgain) {
  createGroup("db", Json::object());
  awaitRest("db");
  const auto before = uids("db");
  const pid_t process = operator_->process().pid();
  const std::size_t mark = auditMark(cluster_);
  const CommandResult deleted =
      cluster_.kubectl({"delete", "crd", "statefulgroups.stowage.dev", "--timeout=90s"});
  ASSERT_EQ(deleted.exit_code, 0) << deleted.output;
  EXPECT_THAT(removals(mark), SizeIs(3));
  EXPECT_TRUE(waitFor([&] { return uids("db").empty(); }, kPatience));
  EXPECT_TRUE(waitFor(
      [&] {
        return operator_->process().log().find("install the CustomResourceDefinition") !=
               std::string::npos;
      },
      kPatience));
  EXPECT_EQ(operator_->get("/livez").status, 200);
  GroupApi::SetUpTestSuite();  // installs the CustomResourceDefinition
  createGroup("db", {{"replicas", 5}});
  awaitRest("db");
  EXPECT_THAT(pods("db"), SizeIs(5));
  for (const auto& [pod, uid] : before) EXPECT_NE(uids("db").at(pod), uid) << pod;
  EXPECT_TRUE(operator_->process().running());
  EXPECT_EQ(operator_->process().pid(), process);
  EXPECT_EQ(operator_->get("/readyz").status, 200);
}

// With --namespace, the operator must send no request for another namespace, because the chart then
// grants it a Role in that namespace only.
TEST_F(OperatorResilienceIt, WithTheNamespaceFlagGroupsInOtherNamespacesAreIgnored) {
  operator_.reset();
  const std::string elsewhere = ns_ + "-elsewhere";
  Json theirs = group("db", {{"replicas", 1}});
  theirs["metadata"]["namespace"] = elsewhere;
  createAll(
      cluster_,
      {{{"apiVersion", "v1"}, {"kind", "Namespace"}, {"metadata", {{"name", elsewhere}}}}, theirs});
  const std::size_t mark = auditMark(cluster_);
  operator_ = startOperator({"--leader-elect=false", "--namespace", ns_});
  ASSERT_TRUE(operator_->waitReady());
  createGroup("db", Json::object());
  awaitRest("db");
  const std::set<std::string> of_the_cluster = {"nodes", "persistentvolumes", "storageclasses"};
  for (const Json& request : requests(mark)) {
    const Json object = request.value("objectRef", Json::object());
    if (of_the_cluster.contains(object.value("resource", ""))) continue;
    EXPECT_EQ(object.value("namespace", ""), ns_) << request.value("requestURI", "");
  }
  const auto seen = [&] {
    return getObject(cluster_, {"sfg", "db", "-n", elsewhere})["status"]["observedGeneration"] > 0;
  };
  EXPECT_FALSE(seen());
  // An operator that watches all namespaces reconciles that group.
  operator_ = startOperator();
  EXPECT_TRUE(waitFor(seen, kPatience));
  EXPECT_EQ(cluster_.kubectl({"delete", "sfg", "db", "-n", elsewhere, "--timeout=60s"}).exit_code,
            0);
}

TEST_F(OperatorResilienceIt, WrongFlagsEndWithOneLineAndExitCode2) {
  const std::string program = builtPath("cmd/operator/stowage-operator");
  for (const auto& flags : std::vector<std::vector<std::string>>{
           {"--bogus"}, {"--workers", "0"}, {"--kubeconfig", "/no/such/file"}}) {
    std::vector<std::string> argv = {program};
    argv.insert(argv.end(), flags.begin(), flags.end());
    const CommandResult result = runCommand(argv);
    EXPECT_EQ(result.exit_code, 2) << result.output;
    EXPECT_THAT(result.output, ::testing::StartsWith("stowage-operator: "));
  }
}

}  // namespace
}  // namespace stowage::testing
