// Tests what `explain` reports about the members of a gang, which is a group of pods that are
// scheduled all or nothing.
#include <gmock/gmock.h>

#include <functional>

#include "explain/explain.h"
#include "explain/explanation_json.h"
#include "explain/pending_pods.h"
#include "explain/redaction.h"
#include "input/missing_input.h"
#include "testing/builders/node_builder.h"
#include "testing/builders/pod_builder.h"

namespace stowage::explain {
namespace {

using ::testing::HasSubstr;
using ::testing::SizeIs;

class ExplainGangTest : public ::testing::Test {
 protected:
  // Adds one node for each letter of `racks`, and uses the letter as the node's rack label. Each
  // node fits two members.
  void nodes(const std::string& racks) {
    for (std::size_t i = 0; i < racks.size(); ++i)
      snapshot_.objects.put(testing::makeNode("n" + std::to_string(i))
                                .cpu("4")
                                .memory("8Gi")
                                .label("rack", racks.substr(i, 1))
                                .build());
  }
  void members(int count, const std::string& minimum,
               const std::function<void(kubeapi::Pod&)>& change = {}) {
    for (int i = 0; i < count; ++i) {
      kubeapi::Pod pod = *testing::makePod("p" + std::to_string(i))
                              .cpu("2")
                              .owner("Job", "g")
                              .label("stowage.dev/min-count", minimum)
                              .build();
      pod.status.conditions.push_back({"PodScheduled", "False", "Unschedulable", "", {}, {}});
      if (change) change(pod);
      snapshot_.objects.put(std::make_shared<const kubeapi::Pod>(pod));
    }
  }
  kubeapi::PodPtr member(const Symbol& name) {
    return snapshot_.objects.find<kubeapi::Pod>("default", name);
  }
  Explanation about(const Symbol& name) {
    return SnapshotExplainer(snapshot_, {.from_files = true}).explainPod(member(name));
  }
  static scheduling::GangFinding gangOf(const Explanation& found) {
    return found.gang.value_or(scheduling::GangFinding());
  }

  snapshot::Snapshot snapshot_;
};

TEST_F(ExplainGangTest, ShowsTheFirstRejectedMemberAndHowManyNodesAreMissing) {
  nodes("a");
  members(7, "7");
  const Explanation found = about("p0");
  EXPECT_EQ(found.outcome, Outcome::kFitsNowhere);
  EXPECT_THAT(found.sentence,
              HasSubstr("capacity for 7 pods: beside 2 members, default/p2 asks for 2 cpu"));
  EXPECT_EQ(gangOf(found).fitting, 2U);
  ASSERT_THAT(found.proposals, SizeIs(1));
  EXPECT_THAT(found.proposals[0].steps.at(0).text, HasSubstr("add 3 nodes like n0"));
  EXPECT_EQ(explanationJson(explanationFromJson(explanationJson(found)).value()),
            explanationJson(found));
  EXPECT_EQ(gangOf(redacted(found, *member("p0"), snapshot_.objects, {})).inspected, "<pod-1>");
  EXPECT_THAT(listPendingPods(snapshot_, "", {}).pods.at(6).reason,
              HasSubstr("it waits with its gang"));
}

TEST_F(ExplainGangTest, ShowsTheNodesOfTheBestDomain) {
  nodes("abb");
  members(5, "5", [](auto& pod) { pod.meta.labels.set("stowage.dev/topology-key", "rack"); });
  const Explanation found = about("p0");
  EXPECT_EQ(gangOf(found).domain, "rack=b");
  EXPECT_THAT(found.nodes, SizeIs(2));
  EXPECT_EQ(found.proposals.at(0).steps.at(0).text,
            "add 1 node like n1 (4 cpu, 8Gi memory) in rack=b");
}

TEST_F(ExplainGangTest, AMemberBeyondTheMinimumMayFitNowhere) {
  nodes("a");
  members(3, "2");
  EXPECT_EQ(about("p1").outcome, Outcome::kFits);
  EXPECT_THAT(about("p2").sentence, HasSubstr("is beyond the minimum"));
}

TEST_F(ExplainGangTest, NamesTheVictimsOfAllMembers) {
  nodes("aa");
  for (const std::string node : {"n0", "n1"})
    snapshot_.objects.put(testing::makePod("on-" + node).cpu("4").node(node).build());
  members(4, "4", [](auto& pod) { pod.spec.priority = 10; });
  const Explanation found = about("p0");
  EXPECT_EQ(found.outcome, Outcome::kPreempts);
  EXPECT_THAT(found.sentence, ::testing::AllOf(HasSubstr("on-n0"), HasSubstr("on-n1")));
  members(5, "5", [](auto& pod) { pod.spec.priority = 10; });
  EXPECT_EQ(about("p0").outcome, Outcome::kFitsNowhere);
}

TEST_F(ExplainGangTest, ProposesNoNodesForAnIncompleteOrRefusedGang) {
  nodes("aa");
  for (const auto& [minimum, why] :
       {std::pair("3", "2 of its 3 pods exist"), std::pair("all", "min-count is \"all\"")}) {
    members(2, minimum);
    const Explanation found = about("p0");
    EXPECT_EQ(found.outcome, Outcome::kFitsNowhere);
    EXPECT_THAT(found.sentence, HasSubstr(why));
    EXPECT_THAT(found.proposals, SizeIs(0));
  }
}

TEST_F(ExplainGangTest, EvaluatesAGatedMemberAsIfTheGangHadNoGates) {
  nodes("a");
  members(2, "2", [](auto& pod) { pod.spec.scheduling_gates = {"queue"}; });
  EXPECT_EQ(about("p0").outcome, Outcome::kGated);
  EXPECT_EQ(gangOf(about("p0")).fitting, 2U);
}

TEST_F(ExplainGangTest, LeavesOutTheUnreadClaimsOfAllMembers) {
  nodes("a");
  members(2, "2", [](auto& pod) { pod.spec.volumes.emplace_back().claim_name = "data"; });
  EXPECT_THAT(about("p0").sentence, HasSubstr("apart from that, n0 would take the pod"));
}

TEST_F(ExplainGangTest, DistinguishesAnUnreadPodGroupFromAMissingOne) {
  nodes("a");
  members(1, "1", [](auto& pod) { pod.spec.scheduling_group = "g"; });
  EXPECT_THAT(about("p0").sentence, HasSubstr("it does not exist"));
  snapshot_.input.missing = input::missingInput(snapshot_.objects, {}, input::Origin::kFiles);
  EXPECT_THAT(about("p0").sentence, HasSubstr("PodGroup g, which the input lacks"));
}

TEST_F(ExplainGangTest, AnAutoscalerDoesNotHelpIfTheMembersFitAcrossDomains) {
  nodes("ab");
  members(3, "3",
          [](kubeapi::Pod& pod) { pod.meta.labels.set("stowage.dev/topology-key", "rack"); });
  const HelpVerdict help = about("p0").autoscaler.value_or(HelpVerdict{true, ""});
  EXPECT_FALSE(help.helps);
  EXPECT_THAT(help.text, HasSubstr("it ignores the topology key"));
}

TEST_F(ExplainGangTest, NamesTheGangWhoseReservationBlocksAPod) {
  nodes("a");
  snapshot_.objects.put(
      testing::makePod("web")
          .cpu("1")
          .condition("PodScheduled", "False", "Unschedulable",
                     "0/1 nodes are available: 1 Insufficient cpu. Room is held for gang ml/a.b, "
                     "which is below its minimum. preemption: no")
          .build());
  const Explanation found = about("web");
  EXPECT_EQ(found.outcome, Outcome::kFitsNowhere);
  EXPECT_THAT(found.sentence,
              ::testing::EndsWith("reserves capacity for gang ml/a.b, which is below its minimum"));
}

TEST_F(ExplainGangTest, AnnotationsAndFieldsWithoutEffectGetANote) {
  nodes("a");
  kubeapi::VolcanoPodGroup group;
  group.meta = testing::makePod("g").build()->meta;
  group.priority_class = "high";
  snapshot_.objects.put(std::make_shared<const kubeapi::VolcanoPodGroup>(group));
  snapshot_.objects.put(
      testing::makePod("a").annotation("scheduling.k8s.io/group-name", "g").build());
  snapshot_.objects.put(testing::makePod("b")
                            .annotation("stowage.dev/minCount", "2")
                            .annotation("stowage.dev/topology-key", "rack")
                            .build());
  using ::testing::Contains;
  EXPECT_THAT(about("a").notes,
              Contains(HasSubstr("priorityClassName high of PodGroup g has no effect")));
  EXPECT_THAT(about("b").notes, Contains(HasSubstr("did you mean stowage.dev/min-count?")));
  EXPECT_THAT(about("b").notes, Contains(HasSubstr("no effect on a pod that is in no gang")));
}

}  // namespace
}  // namespace stowage::explain
