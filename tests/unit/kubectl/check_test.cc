// What `kubectl stowage check` finds, and what it advises.
#include "cmd/kubectl-stowage/check/check.h"

#include <gmock/gmock.h>

#include <nlohmann/json.hpp>

#include "testing/builders/node_builder.h"
#include "testing/builders/pod_builder.h"

namespace stowage::kubectl {
namespace {

using ::testing::HasSubstr;
using testing::makeNode;
using testing::makePod;

constexpr base::WallTime kNow{std::chrono::hours(1000)};

std::vector<std::string> textsOf(const std::vector<CheckFinding>& findings) {
  std::vector<std::string> texts;
  for (const CheckFinding& finding : findings)
    texts.push_back(std::string(nameOf(finding.severity)) + ": " + finding.text);
  return texts;
}

InstalledProgram program(const std::string& component, base::Duration lease_age) {
  InstalledProgram made{component, "stowage-system", "stowage-" + component, "0.1.0", "account", 2,
                        2,         nullptr};
  auto lease = std::make_shared<kubeapi::Lease>();
  lease->holder = "pod-1";
  lease->duration_seconds = 15;
  lease->renew_time = kNow - lease_age;
  made.lease = lease;
  return made;
}

CheckInput healthy() {
  CheckInput input;
  input.now = kNow;
  input.server_minor = 37;
  input.own_version = "0.1.0";
  input.programs = {program("scheduler", std::chrono::seconds(2)),
                    program("operator", std::chrono::seconds(2))};
  input.permissions = {{"stowage-system/stowage-scheduler", {{"list nodes", "", "", true}}}};
  input.definition = DefinitionState{true, true, true};
  return input;
}

class CheckTest : public ::testing::Test {
 protected:
  std::vector<CheckFinding> run() {
    snapshot_.taken = kNow;
    return checkCluster(input_, snapshot_);
  }
  CheckInput input_ = healthy();
  snapshot::Snapshot snapshot_;
  snapshot::ClusterObjects& objects_ = snapshot_.objects;
};

TEST_F(CheckTest, AHealthyClusterHasNothingWrong) {
  const auto findings = run();
  EXPECT_FALSE(anyWrong(findings)) << checkText(findings);
  EXPECT_THAT(checkText(findings),
              HasSubstr("good   stowage-system/stowage-scheduler: pod-1 leads"));
}

TEST_F(CheckTest, TellsThatNobodyLeads) {
  input_.programs = {program("scheduler", std::chrono::minutes(5))};
  const auto findings = run();
  EXPECT_TRUE(anyWrong(findings));
  EXPECT_EQ(findings.front().text,
            "stowage-system/stowage-scheduler has no leader: pod-1 renewed the Lease last 5m ago");
  EXPECT_THAT(findings.front().next, HasSubstr("kubectl logs"));
}

TEST_F(CheckTest, TellsWhenAProgramIsScaledToZero) {
  input_.programs[0].pods = input_.programs[0].ready = 0;
  EXPECT_EQ(run().front().text, "stowage-system/stowage-scheduler is scaled to 0 replicas");
}

TEST_F(CheckTest, TellsWhichPermissionIsMissingAndWhatItIsFor) {
  input_.permissions = {{"ns/s",
                         {{"list nodes", "", "", false},
                          {"delete pods", "preemption", "scheduler.rbac.preemption=true", false}}}};
  const auto findings = run();
  EXPECT_EQ(findings.front().text, "ns/s may not list nodes");
  EXPECT_THAT(textsOf(findings),
              ::testing::Contains("note: ns/s may not delete pods, needed for preemption"));
}

TEST_F(CheckTest, TellsWhenStatefulGroupsAreNotDefined) {
  input_.definition = DefinitionState{};
  EXPECT_EQ(run().front().text,
            "the operator is running, but the StatefulGroup CRD is not installed");
  input_.programs.pop_back();
  EXPECT_FALSE(anyWrong(run()));
}

TEST_F(CheckTest, TellsVersionsThatDoNotMatch) {
  input_.server_minor = 33;
  EXPECT_EQ(run().front().text, "Kubernetes 1.33 is too old for Stowage");
  input_.server_minor = 40;
  input_.own_version = "0.2.0";
  const auto findings = run();
  EXPECT_FALSE(anyWrong(findings));
  EXPECT_THAT(textsOf(findings),
              ::testing::IsSupersetOf(
                  {"note: Kubernetes 1.40 is newer than this version of Stowage, which emulates "
                   "kube-scheduler 1.37",
                   "note: stowage-system/stowage-scheduler has version 0.1.0, this plugin has "
                   "0.2.0"}));
}

// crane-scheduler#5: pending without a single event.
TEST_F(CheckTest, NamesPodsWhoseSchedulerDoesNotExist) {
  objects_.put(makePod("placed").node("n1").build());
  objects_.put(makePod("web").scheduler("stowage-schedular").build());
  const auto findings = run();
  EXPECT_EQ(findings.front().text,
            "1 pod names the scheduler stowage-schedular, and none of that name has ever reported "
            "about a pod: default/web");
  EXPECT_THAT(findings.front().next, HasSubstr("stowage-scheduler?"));
}

TEST_F(CheckTest, NamesPodsWhoseSchedulerHasStopped) {
  objects_.put(makePod("placed").node("n1").build());
  objects_.put(makePod("new").created(kNow - std::chrono::minutes(1)).build());
  EXPECT_FALSE(anyWrong(run()));
  objects_.put(makePod("old").created(kNow - std::chrono::minutes(6)).build());
  EXPECT_EQ(run().front().text,
            "the scheduler stowage-scheduler has not reported about 1 pod for more than 5 "
            "minutes: default/old");
}

TEST_F(CheckTest, WhatCouldNotBeReadIsNotWrong) {
  input_.programs[0].lease = nullptr;
  EXPECT_TRUE(anyWrong(run()));
  input_.programs[0].lease_unread = true;
  EXPECT_FALSE(anyWrong(run()));
  input_.programs.clear();
  input_.programs_unread = true;
  EXPECT_THAT(checkText(run()), ::testing::Not(HasSubstr("no installation of Stowage")));
}

// The containers are resized in opposite directions: 1.36 counts 4 cpu, and 1.37 counts 3.
TEST_F(CheckTest, CountsResizedPodsAsTheClustersVersionDoes) {
  objects_.put(makeNode("n1").cpu("3").build());
  testing::PodBuilder resized = makePod("r").cpu("2").container("b").cpu("1").node("n1");
  for (const auto& [name, cpu] : {std::pair("main", "1"), std::pair("b", "2")}) {
    kubeapi::ContainerStatus& status = resized.edit().status.container_statuses.emplace_back();
    status.name = name;
    status.has_resources = true;
    status.resource_requests = testing::resources({{"cpu", cpu}});
  }
  objects_.put(resized.build());
  snapshot_.features = kubeapi::schedulerFeatures(36);
  EXPECT_EQ(run().front().text, "the pods on n1 request 4 cpu, and it has 3");
  snapshot_.features = kubeapi::schedulerFeatures(37);
  EXPECT_FALSE(anyWrong(run()));
}

TEST_F(CheckTest, PodsThatWereTriedHaveAScheduler) {
  objects_.put(makePod("web")
                   .scheduler("volcano")
                   .condition("PodScheduled", "False", "Unschedulable", "no room")
                   .build());
  EXPECT_FALSE(anyWrong(run()));
}

// kubernetes#60469: do two schedulers overfill my nodes?
TEST_F(CheckTest, TellsWhetherSeveralSchedulersOverfillNodes) {
  objects_.put(makeNode("n1").cpu("4").build());
  objects_.put(makePod("a").cpu("3").node("n1").build());
  objects_.put(makePod("b").scheduler("default-scheduler").cpu("1").node("n1").build());
  EXPECT_THAT(run(), ::testing::Contains(::testing::Field(
                         &CheckFinding::text,
                         "1 node has pods of several schedulers (default-scheduler, "
                         "stowage-scheduler): n1")));
  EXPECT_FALSE(anyWrong(run()));
  objects_.put(makePod("c").scheduler("default-scheduler").cpu("1").node("n1").build());
  EXPECT_EQ(run().front().text, "the pods on n1 request 5 cpu, and it has 4");
}

TEST_F(CheckTest, TellsWhereSeveralSchedulersAllocateDevices) {
  const auto claiming = [](testing::PodBuilder pod) {
    pod.edit().spec.has_resource_claims = true;
    return pod.scheduler(pod.edit().meta.name.str()).build();
  };
  for (const char* name : {"n1", "n2"}) objects_.put(makeNode(name).build());
  objects_.put(claiming(makePod("a").node("n1")));
  objects_.put(claiming(makePod("monitor").node("n1").owner("DaemonSet", "monitor")));
  objects_.put(makePod("plain").node("n1").build());
  for (const char* name : {"b", "c"}) objects_.put(claiming(makePod(name).node("n2")));
  EXPECT_THAT(textsOf(run()),
              ::testing::Contains("note: pods of several schedulers have resource claims on n2"));
}

TEST_F(CheckTest, GpusOfAClaimDoNotOverfillANodeWhoseDevicePluginHasGone) {
  objects_.put(makeNode("n1").allocatable("nvidia.com/gpu", "0").build());
  testing::PodBuilder pod = makePod("a").request("nvidia.com/gpu", "1").node("n1");
  objects_.put(pod.build());
  EXPECT_TRUE(anyWrong(run()));
  pod.edit().status.extended_resource_claim = "a-gpu";
  objects_.put(pod.build());
  EXPECT_FALSE(anyWrong(run()));
}

// amazon-vpc-cni-k8s#18: will nodes run out of addresses before they run out of cpu?
TEST_F(CheckTest, TellsNodesThatRunOutOfPlacesBeforeCpu) {
  objects_.put(makeNode("n1").cpu("4").pods("4").build());
  for (const char* name : {"a", "b", "c", "d"})
    objects_.put(makePod(name).cpu("100m").node("n1").build());
  const auto noted =
      ::testing::Contains("note: 1 node will reach the pod limit before running out of cpu: n1");
  EXPECT_THAT(textsOf(run()), noted);
  objects_.put(makeNode("n1").cpu("4").pods("7").build());
  EXPECT_THAT(textsOf(run()), noted) << "long before the node is full";
  objects_.put(makeNode("n1").cpu("1").pods("7").build());
  EXPECT_THAT(textsOf(run()), ::testing::Not(noted));
}

TEST_F(CheckTest, ItIsWrongIfNoNodeIsLeftForNewPods) {
  const auto texts = [this] { return textsOf(checkObjects(snapshot_)); };
  using ::testing::ElementsAre;
  objects_.put(makeNode("n1").notReady().build());
  auto lost = makeNode("n2");
  lost.edit().conditions.front().status = "Unknown";
  objects_.put(lost.build());
  EXPECT_THAT(
      texts(),
      ElementsAre("wrong: 2 of 2 nodes are not ready, and no node is left for new pods: n1, n2"));
  objects_.put(makeNode("control").taint("node-role.kubernetes.io/control-plane", "").build());
  EXPECT_TRUE(anyWrong(run()));
  objects_.put(makeNode("n2").build());
  EXPECT_THAT(texts(), ElementsAre("note: 1 of 3 nodes is not ready: n1"));
  objects_.put(makeNode("n1").unschedulable().build());
  EXPECT_THAT(texts(), ElementsAre(HasSubstr("good: nothing is wrong")));
  objects_.put(makeNode("n2").unschedulable().build());
  EXPECT_THAT(texts(), ElementsAre(HasSubstr("wrong: 2 of 3 nodes are cordoned")));
}

TEST_F(CheckTest, ANodeWithoutConditionsCountsAsReady) {
  auto node = makeNode("n1");
  node.edit().conditions.clear();
  objects_.put(node.build());
  EXPECT_EQ(checkObjects(snapshot_).front().severity, Severity::kGood);
}

TEST_F(CheckTest, NoNameTouchesTheTerminal) {
  objects_.put(makeNode("n\x1b[2J\n\u202e\u009b\x7f\xff").notReady().build());
  const auto findings = checkObjects(snapshot_);
  EXPECT_THAT(checkText(findings), HasSubstr("pods: n [2J    \ufffd\n"));
  EXPECT_THAT(checkText(findings), HasSubstr("describe node n [2J    \ufffd\n"));
  EXPECT_THAT(checkJson(findings), HasSubstr(R"(n\u001b[2J\n\u202e\u009b\u007f)"));
}

kubeapi::EventPtr scheduledBy(const std::string& instance, int second) {
  auto event = std::make_shared<kubeapi::Event>();
  event->reason = "Scheduled";
  event->reporting_controller = "stowage-scheduler";
  event->reporting_instance = instance;
  event->event_time = kNow + std::chrono::seconds(second);
  return event;
}

TEST_F(CheckTest, TellsTwoSchedulersThatAnswerToOneName) {
  // A new leader takes over.
  input_.scheduled = {scheduledBy("b", 3), scheduledBy("a", 1), scheduledBy("a", 2)};
  EXPECT_FALSE(anyWrong(run()));
  input_.scheduled.push_back(scheduledBy("a", 4));
  input_.scheduled.push_back(scheduledBy("b", 5));
  EXPECT_EQ(
      run().front().text,
      "2 schedulers place pods with the schedulerName stowage-scheduler at the same time: a, b");
}

TEST_F(CheckTest, JsonSaysWhetherAllIsWell) {
  const auto json = nlohmann::json::parse(checkJson(run()));
  EXPECT_EQ(json["ok"], true);
  EXPECT_EQ(json["findings"][0]["severity"], "good");
}

}  // namespace
}  // namespace stowage::kubectl
