// Tests the flags and the text output of `kubectl stowage explain`.
#include <gmock/gmock.h>

#include "cmd/kubectl-stowage/commands.h"
#include "cmd/kubectl-stowage/explain/explanation_text.h"

namespace stowage::kubectl {
namespace {

using explain::Explanation;
using ::testing::HasSubstr;
using ::testing::StartsWith;

std::variant<ParsedCommand, program::EarlyExit> parse(std::vector<const char*> words) {
  words.insert(words.begin(), "kubectl-stowage");
  return parseCommand(static_cast<int>(words.size()), words.data());
}

std::string refusalOf(const std::vector<const char*>& words) {
  const auto parsed = parse(words);
  const auto* early = std::get_if<program::EarlyExit>(&parsed);
  return early == nullptr ? "" : early->text;
}

TEST(ExplainDeviceTextTest, HasARowForEachRequest) {
  Explanation found;
  found.groups.emplace_back().nearest.push_back(
      {"n1",
       {},
       "",
       {{"r", "gpu", std::nullopt, {.matching = 8, .tainted = 1, .in_use = 5, .free = 2}}}});
  EXPECT_THAT(explanationText(found, false),
              ::testing::ContainsRegex("n1 +r +gpu +all +8 +1 +5 +2"));
}

TEST(ExplainCommandTest, AcceptsAPodInTheSameFormsAsKubectl) {
  EXPECT_EQ(refusalOf({"explain", "pod/web", "-n", "ns", "-o", "json"}), "");
  EXPECT_EQ(refusalOf({"explain", "web", "--from", "dump.json", "--scheduler", "kube"}), "");
  EXPECT_EQ(refusalOf({"check", "--from", "dump.json"}), "");
  EXPECT_EQ(refusalOf({"explain"}), "");
  EXPECT_EQ(refusalOf({"explain", "-A"}), "");
  EXPECT_EQ(refusalOf({"explain", "deployment/web"}), "");
  EXPECT_THAT(refusalOf({"explain", "a/b/c"}), HasSubstr("POD: give NAME"));
  EXPECT_THAT(refusalOf({"explain", "web", "-A"}), HasSubstr("without -A"));
  EXPECT_THAT(refusalOf({"explain", "--help"}), HasSubstr("kubectl stowage explain deploy/web"));
  EXPECT_THAT(refusalOf({"explain", "web", "--scheduler", "mine"}), HasSubstr("kube"));
}

TEST(ExplanationTextTest, BeginsWithTheSummaryAndThenTheProposals) {
  Explanation explanation;
  explanation.sentence = "default/web does not fit";
  explain::Proposal proposal;
  proposal.steps = {{explain::Subject::kNode, "uncordon node n1", "kubectl uncordon n1"}};
  proposal.node = "n1";
  explanation.proposals = {proposal};
  explain::ReasonGroup group;
  group.reasons = {"node(s) were unschedulable"};
  group.nodes = 3;
  group.nearest = {{"n1", {}, ""}, {"n2", {}, "4 cpu\033[2J"}};
  explanation.groups = {group};
  explanation.quota = explain::HelpVerdict{false, "it exists"};
  EXPECT_EQ(explanationText(explanation),
            "default/web does not fit.\n"
            "\n"
            "Any of these changes makes the pod schedulable (tested in a simulation):\n"
            "  1. uncordon node n1\n"
            "       kubectl uncordon n1\n"
            "     -> the pod then fits on n1\n"
            "\n"
            "NODES  REASON                      NEAREST\n"
            "3      node(s) were unschedulable  n1\n"
            "                                   n2 (4 cpu [2J)\n"
            "\n"
            "Quota  does not help  it exists\n");
  EXPECT_THAT(explanationText(explanation, true), StartsWith("\033[1;31m"));
}

TEST(ExplanationTextTest, EndsWithTheInputSummaryAndStripsControlCharacters) {
  const std::string bad = "a\033]0;b\a\r\nc";
  Explanation explanation;
  explanation.sentence = explanation.selected = explanation.judged_by = bad;
  explanation.notes = {bad};
  explanation.proposals = {{{{explain::Subject::kNode, bad, bad}}, bad, {}}};
  explanation.groups = {{bad, {bad}, {}, 1, {{bad, {}, bad}}}};
  explanation.free_capacity = {{bad, 1, 1, bad}};
  explanation.quota = explain::HelpVerdict{false, bad};
  explanation.scores = {{bad}};
  explanation.ranking = {{bad, 1, {1}}};
  explanation.input = explain::InputSummary{bad, 3, 1, {}};
  const explain::PendingPods list{bad, {{bad, bad, {}, bad, bad}}, *explanation.input};
  for (const std::string& text : {explanationText(explanation), pendingPodsText(list)}) {
    EXPECT_EQ(text.find_first_of("\033\a\r"), std::string::npos);
    EXPECT_EQ(text.find("\nc"), std::string::npos);
    EXPECT_THAT(text, ::testing::EndsWith("\nBased on 3 nodes and 1 pod of a ]0;b   c.\n"));
  }
}

TEST(ExplanationTextTest, ListsEachPendingPodInOneLine) {
  explain::PendingPods list{"shop", {}, {"context prod", 2, 9, {}}};
  EXPECT_THAT(pendingPodsText(list), StartsWith("No pod is pending in namespace shop. -A lists"));
  list.input.missing = {{"no pods", snapshot::MissingInput::Effect::kNoAnswer}};
  EXPECT_THAT(pendingPodsText(list), HasSubstr("may be wrong: no pods."));
  list.pods = {{"shop", "db-0", {}, {}, "it asks for 20 cpu"},
               {"shop", "report", {}, {}, "it fits"}};
  EXPECT_EQ(pendingPodsText(list),
            "2 pods are pending in namespace shop:\n"
            "  shop/db-0    it asks for 20 cpu\n"
            "  shop/report  it fits\n"
            "\n"
            "kubectl stowage explain NAMESPACE/POD shows what would help.\n"
            "\n"
            "Based on 2 nodes and 9 pods of context prod.\n");
}

}  // namespace
}  // namespace stowage::kubectl
