// Tests what `kubectl stowage check` reports about DaemonSets and image pulls on full nodes.
#include <gmock/gmock.h>

#include <string>
#include <vector>

#include "check/check.h"
#include "check/rules.h"
#include "input/read/full_node_signs.h"
#include "testing/builders/node_builder.h"
#include "testing/builders/pod_builder.h"

namespace stowage::check {
namespace {

using ::testing::HasSubstr;
using testing::makeNode;
using testing::makePod;

class CheckFullNodesTest : public ::testing::Test {
 protected:
  static testing::PodBuilder agent() {
    return makePod("agent-1").owner("DaemonSet", "agent").cpu("200m");
  }
  void fillNode(const char* workload_cpu, const testing::PodBuilder& daemon = agent()) {
    snapshot_.objects.put(makeNode("n1").cpu("4").memory("16Gi").build());
    snapshot_.objects.put(testing::PodBuilder(daemon).node("n1").build());
    snapshot_.objects.put(makePod("web").cpu(workload_cpu).node("n1").build());
  }
  void read(const char* kind, const std::string& json) {
    input::noteFullNodeSigns({{}, kind, json}, snapshot_.input.full_node_signs);
  }
  void setStrategy(const std::string& json) {
    snapshot_.input = {};
    read("DaemonSet",
         R"({"metadata": {"name": "agent"}, "spec": {"updateStrategy": )" + json + "}}");
  }
  std::string text() {
    std::vector<CheckFinding> findings;
    checkFullNodes({}, snapshot_, findings);
    return checkText(findings);
  }

  snapshot::Snapshot snapshot_;
};

TEST_F(CheckFullNodesTest, ADaemonSetCannotGrowOnAFullNode) {
  fillNode("3750m");
  EXPECT_EQ(text(), "");
  fillNode("3751m");
  EXPECT_THAT(text(), HasSubstr("50m more cpu or 50Mi more memory on full nodes: default/agent"));
}

TEST_F(CheckFullNodesTest, AHighPriorityDaemonSetIsReportedOnlyIfItNeverPreempts) {
  fillNode("3800m", agent().priority(1000));
  EXPECT_EQ(text(), "");
  fillNode("3800m", agent().priority(1000).preemptNever());
  EXPECT_THAT(text(), HasSubstr("default/agent (1 node)"));
}

TEST_F(CheckFullNodesTest, ASurgeNeedsCapacityForASecondPod) {
  fillNode("3700m");
  for (const std::string surge : {"1", R"("10%")"}) {
    setStrategy(R"({"rollingUpdate": {"maxSurge": )" + surge + "}}");
    EXPECT_THAT(text(), HasSubstr("could not roll out with maxSurge")) << surge;
  }
  for (const char* strategy :
       {R"({"rollingUpdate": {"maxSurge": 0}})", R"({"rollingUpdate": {"maxSurge": "0%"}})", "{}",
        R"({"type": "OnDelete", "rollingUpdate": {"maxSurge": 1}})"}) {
    setStrategy(strategy);
    EXPECT_EQ(text(), "") << strategy;
  }
}

TEST_F(CheckFullNodesTest, ASurgeWithAHostPortNeverFits) {
  fillNode("1", agent().hostPort(53));
  EXPECT_EQ(text(), "");
  setStrategy(R"({"rollingUpdate": {"maxSurge": 1}})");
  EXPECT_THAT(text(), HasSubstr("maxSurge and a host port: default/agent"));
}

TEST_F(CheckFullNodesTest, APendingPodOfADaemonSetIsNamed) {
  snapshot_.objects.put(
      agent()
          .condition("PodScheduled", "False", "Unschedulable",
                     "0/2 nodes are available: 1 Insufficient cpu, 1 node(s) didn't match")
          .build());
  EXPECT_THAT(text(), HasSubstr("1 DaemonSet cannot start on full nodes: default/agent (1 node)"));
}

TEST_F(CheckFullNodesTest, EventsAndPodStatusesShowThrottledPulls) {
  for (const char* name : {"a", "b", "c", "other"}) snapshot_.objects.put(makeNode(name).build());
  read("Event", R"({"message": "pull QPS exceeded", "source": {"host": "removed"}})");
  read("Event", R"({"message": "Failed to pull image: not found", "source": {"host": "other"}})");
  read("Pod", R"({"metadata": {"annotations": {"why": "pull QPS exceeded"}},
                  "spec": {"nodeName": "other"}})");
  EXPECT_EQ(text(), "");
  read("Event", R"({"message": "pull QPS exceeded", "source": {"host": "a"}})");
  read("Event", R"({"note": "pull QPS exceeded", "reportingInstance": "b"})");
  read("Pod", R"({"spec": {"nodeName": "c"}, "status": {"containerStatuses": [
                  {"state": {"waiting": {"message": "pull QPS exceeded"}}}]}})");
  EXPECT_THAT(text(), HasSubstr("on 3 nodes: a, b"));
}

}  // namespace
}  // namespace stowage::check
