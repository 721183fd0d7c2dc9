// `simulate`: its words, and its answers as text, JSON and HTML.
#include <gmock/gmock.h>

#include <nlohmann/json.hpp>
#include <variant>

#include "cmd/kubectl-stowage/commands.h"
#include "cmd/kubectl-stowage/simulate/group_workload.h"
#include "cmd/kubectl-stowage/simulate/question.h"
#include "unit/kubectl/kubectl_harness.h"
#include "unit/simulation/small_cluster.h"

namespace stowage::kubectl {
namespace {

using simulation::SmallCluster;
using ::testing::HasSubstr;
using ::testing::Not;

program::EarlyExit refused(std::vector<const char*> words) {
  words.insert(words.begin(), {"kubectl-stowage", "simulate"});
  const auto parsed = parseCommand(static_cast<int>(words.size()), words.data());
  const auto* early = std::get_if<program::EarlyExit>(&parsed);
  return early != nullptr ? *early : program::EarlyExit{-1, "it was understood"};
}

TEST(SimulateCommand, TakesOneQuestion) {
  EXPECT_EQ(refused({"--compare"}).code, -1);
  EXPECT_EQ(refused({"-f", "a.yaml", "-f", "b.yaml", "--from", "c", "-n", "ns"}).code, -1);
  EXPECT_EQ(refused({"--remove-node", "n1", "--remove-node=n2", "--policy", "pack"}).code, -1);
  EXPECT_THAT(refused({}).text, HasSubstr("a question is missing; give --compare, -f FILE"));
  EXPECT_THAT(refused({"--compare", "--consolidate"}).text, HasSubstr("several questions"));
  EXPECT_THAT(refused({"--compare", "--policy", "pack"}).text, HasSubstr("leave out --policy"));
  EXPECT_THAT(refused({"--consolidate", "--policy", "best"}).text, HasSubstr("best"));
  EXPECT_EQ(refused({"--help"}).code, 0);
}

SmallCluster someCluster() {
  SmallCluster cluster;
  cluster.node("n1").node("n2").node("n3");
  cluster.pod("a<b>", "n1").pod("c", "n2", "3").pod("daemon", "n3", "100m", "DaemonSet");
  return cluster;
}

Answer answered(const Question& question, const simulation::Snapshot& snapshot) {
  auto found = answer(question, snapshot, nullptr);
  EXPECT_TRUE(found.has_value());
  return std::move(*found);
}

FitQuestion podOf(const std::string& cpu) {
  simulation::Workload workload;
  workload.name = "Pod default/new";
  workload.pods.push_back(testing::makePod("new").cpu(cpu).build());
  return {{workload}};
}

TEST(SimulateAnswer, TextsAnswerTheQuestionInTheFirstLine) {
  const SmallCluster cluster = someCluster();
  const Answer compared = answered(CompareQuestion{}, cluster.snapshot);
  expectGolden("simulate_compare.txt", answerText(compared));
  const Answer fits = answered(podOf("2"), cluster.snapshot);
  expectGolden("simulate_fit.txt", answerText(fits));
  EXPECT_FALSE(isRefusal(fits));
  const Answer too_large = answered(podOf("5"), cluster.snapshot);
  expectGolden("simulate_no_fit.txt", answerText(too_large));
  EXPECT_TRUE(isRefusal(too_large));
  expectGolden("simulate_remove.txt",
               answerText(answered(RemoveQuestion{{"n1", "n3"}}, cluster.snapshot)));
  expectGolden("simulate_consolidate.txt",
               answerText(answered(ConsolidateQuestion{}, cluster.snapshot)));
}

TEST(SimulateAnswer, PoliciesWithTheSameReasonShareOneLine) {
  SmallCluster cluster = someCluster();
  cluster.pod("large", "", "5");
  Answer compared = answered(CompareQuestion{}, cluster.snapshot);
  const auto reasons = [&] {
    const std::string text = answerText(compared);
    return text.substr(text.rfind("\n\n", text.find(": a pod waits: ")) + 2);
  };
  EXPECT_EQ(reasons(), "Every policy: a pod waits: 0/3 nodes are available: 3 Insufficient cpu.\n");

  auto& occupations = std::get<simulation::Comparison>(compared).occupations;
  occupations[2].example = "another reason";
  occupations[3].example.clear();
  EXPECT_EQ(reasons(),
            "kube-scheduler, default; Stowage, Pack: a pod waits: 0/3 nodes are available: 3 "
            "Insufficient cpu.\n\nkube-scheduler, MostAllocated: a pod waits: another reason\n");
}

TEST(SimulateAnswer, JsonHasStableFields) {
  const SmallCluster cluster = someCluster();
  const auto json = [&](const Question& question) {
    return Json::parse(answerJson(answered(question, cluster.snapshot)));
  };
  const Json compared = json(CompareQuestion{});
  EXPECT_EQ(compared["question"], "compare");
  EXPECT_EQ(compared["policies"][0]["name"], "today");
  EXPECT_EQ(compared["policies"][0]["nodesInUse"], 2);
  const Json fits = json(podOf("2"));
  EXPECT_EQ(fits["fits"], true);
  EXPECT_EQ(fits["more"]["count"], 1);
  EXPECT_EQ(json(podOf("5"))["withPreemption"]["podsWithoutNode"], 1);
  const Json removal = json(RemoveQuestion{{"n1"}});
  EXPECT_EQ(removal["moves"][0]["from"], "n1");
  const Json plan = json(ConsolidateQuestion{});
  EXPECT_EQ(plan["nodesThatGo"], 2);
  EXPECT_EQ(plan["steps"].size(), 2U);
}

TEST(SimulateAnswer, ThePageNeedsNothingElseAndEscapesNames) {
  const SmallCluster cluster = someCluster();
  for (const Question& question : std::vector<Question>{
           CompareQuestion{}, podOf("2"), RemoveQuestion{{"n1"}}, ConsolidateQuestion{}}) {
    const std::string page = answerHtml(answered(question, cluster.snapshot), cluster.snapshot);
    EXPECT_THAT(page, HasSubstr("<svg viewBox"));
    EXPECT_THAT(page, HasSubstr("width=device-width"));
    EXPECT_THAT(page, Not(HasSubstr("http")));
    EXPECT_THAT(page, Not(HasSubstr("<script")));
    EXPECT_THAT(page, Not(HasSubstr("a<b>")));
  }
}

TEST(GroupWorkload, HasThePodsAndClaimsThatTheOperatorCreates) {
  const auto workload = workloadOfGroup(
      {"stowage.dev/v1alpha1", "StatefulGroup",
       R"({"apiVersion":"stowage.dev/v1alpha1","kind":"StatefulGroup","metadata":{"name":"db"},
           "spec":{"shards":2,"replicas":3,
             "template":{"spec":{"containers":[{"name":"c","image":"x"}]}},
             "volumeClaimTemplates":[{"name":"data","spec":{"accessModes":
               ["ReadWriteOnce"],"resources":{"requests":{"storage":"1Gi"}}}}]}})",
       1},
      {});
  ASSERT_TRUE(workload.has_value()) << workload.error().message();
  EXPECT_EQ(workload->name, "StatefulGroup default/db");
  ASSERT_EQ(workload->pods.size(), 6U);
  EXPECT_EQ(workload->pods.back()->meta.name, "db-1-2");
  EXPECT_EQ(workload->pods.back()->spec.volumes.front().claim_name,
            workload->claims.back()->meta.name);
  EXPECT_FALSE(workload->pods.back()->spec.affinity.pod_anti_affinity.empty() &&
               workload->pods.back()->spec.spread.empty());
}

}  // namespace
}  // namespace stowage::kubectl
