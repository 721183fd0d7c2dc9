// Tests the output of tables, `status` and `history`.
#include "cmd/kubectl-stowage/group/history.h"
#include "cmd/kubectl-stowage/group/report.h"
#include "cmd/kubectl-stowage/group/revision_diff.h"
#include "cmd/kubectl-stowage/table.h"
#include "unit/kubectl/kubectl_harness.h"

namespace stowage::kubectl {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using namespace std::chrono_literals;

TEST(TableTest, ColumnsAreAsWideAsTheirWidestCell) {
  Table table({"A", "LONGER", "C"});
  table.add({"wide cell", "", ""});
  table.add({"é", "x", "end"});
  EXPECT_EQ(table.text(),
            "A          LONGER  C\n"
            "wide cell  -\n"
            "é          x       end\n");
}

TEST(TableTest, ColoursDoNotMoveColumns) {
  Table table({"A", "B"});
  table.add({{"x", Tint::kBad}, "y"});
  EXPECT_EQ(table.text("", true),
            "\033[1mA\033[0m  \033[1mB\033[0m\n"
            "\033[1;31mx\033[0m  y\n");
  EXPECT_EQ(table.text(),
            "A  B\n"
            "x  y\n");
  EXPECT_EQ(painted("", Tint::kGood, true), "");
  EXPECT_EQ(painted("a", Tint::kPlain, true), "a");
}

TEST(TableTest, ControlCharactersInCellsAreStripped) {
  Table table({"A"});
  table.add({"a\x1b[2J\nb \u202eno\u009b2J"});
  EXPECT_EQ(table.text(), "A\na [2J b  no 2J\n");
}

TEST(TableTest, OnlyNewlinesAndColoursReachTheTerminal) {
  const std::string own = painted("gut ü", Tint::kBad, true) + "\n\n";
  EXPECT_EQ(harmless(own, true), own);
  EXPECT_EQ(harmless(own, false), " [1;31mgut ü [0m\n\n");
  EXPECT_EQ(harmless("a\x1b[2Jb\rc\x7f-\u009b-\u202e-\xff\x1b", true), "a [2Jb c - - -\ufffd ");
  EXPECT_EQ(harmless(std::string("a\0b", 3), true), "a b");
}

TEST(TableTest, AgesAreRoundedDownToOneUnit) {
  EXPECT_EQ(roughDuration(-1s), "0s");
  EXPECT_EQ(roughDuration(119s), "119s");
  EXPECT_EQ(roughDuration(120s), "2m");
  EXPECT_EQ(roughDuration(119min), "119m");
  EXPECT_EQ(roughDuration(47h), "47h");
  EXPECT_EQ(roughDuration(49h), "2d");
}

TEST(RevisionDiffTest, NamesWhatChanged) {
  const char* before = R"({"template":{"metadata":{"labels":{"a.b/c":"1"}},"spec":{
    "containers":[{"name":"main","image":"db:1","args":["a"]},{"name":"old","image":"x"}]}}})";
  const char* after = R"({"template":{"metadata":{"labels":{"a.b/c":"2"}},"spec":{
    "containers":[{"name":"main","image":"db:2","args":["a","b"]}],"priorityClassName":"high"}},
    "restartTime":"2026-01-01T00:00:00Z"})";
  EXPECT_THAT(
      changesBetween(before, after),
      ElementsAre("restartTime: new, 2026-01-01T00:00:00Z",
                  "template.metadata.labels[a.b/c]: 1 -> 2",
                  R"(template.spec.containers[main].args: ["a"] -> ["a","b"])",
                  "template.spec.containers[main].image: db:1 -> db:2",
                  R"(template.spec.containers[old]: removed, was {"image":"x","name":"old"})",
                  "template.spec.priorityClassName: new, high"));
}

TEST(RevisionDiffTest, AnotherOrderIsAChange) {
  EXPECT_THAT(changesBetween(R"({"l":[{"name":"a"},{"name":"b"}]})",
                             R"({"l":[{"name":"b"},{"name":"a"}]})"),
              ElementsAre("l: another order"));
  EXPECT_THAT(changesBetween(R"({"l":[1]})", R"({"l":[1]})"), IsEmpty());
  EXPECT_THAT(changesBetween("{", "{}"), ElementsAre("data: cannot be read"));
}

// This output often ends up in CI logs, which many people can read.
TEST(RevisionDiffTest, ValuesOfVariablesAndHeadersAreHidden) {
  const char* before = R"({"c":[{"name":"main","env":[{"name":"PASSWORD","value":"hunter2"},
    {"name":"SAME","value":"hunter2"},{"name":"OLD","value":"hunter2"},
    {"name":"REF","valueFrom":{"secretKeyRef":{"name":"s","key":"a"}}}]}]})";
  const char* after = R"({"c":[{"name":"main","env":[{"name":"PASSWORD","value":"hunter3"},
    {"name":"SAME","value":"hunter2"},{"name":"REF","valueFrom":{"secretKeyRef":{"name":"s","key":"b"}}}],
    "probe":{"httpHeaders":[{"name":"Cookie","value":"hunter4"}]}},
    {"name":"more","env":[{"name":"A","value":"hunter5"}]}]})";
  const std::vector<std::string> changes = changesBetween(before, after);
  EXPECT_THAT(
      changes,
      ElementsAre(R"(c[main].env[OLD]: removed, was {"name":"OLD","value":"<hidden>"})",
                  "c[main].env[PASSWORD].value: <hidden> -> <hidden>",
                  "c[main].env[REF].valueFrom.secretKeyRef.key: a -> b",
                  R"(c[main].probe: new, {"httpHeaders":[{"name":"Cookie","value":"<hidden>"}]})",
                  R"(c[more]: new, {"env":[{"name":"A","value":"<hidden>"}],"name":"more"})"));
  EXPECT_TRUE(hidesValues(changes));
  EXPECT_FALSE(hidesValues({"image: db:1 -> db:2"}));
}

TEST(RevisionDiffTest, ALongListOfChangesIsTruncated) {
  EXPECT_EQ(summaryOfChanges({"a", "b", "c"}, 2), "a; b; and 1 more");
  EXPECT_EQ(summaryOfChanges({"a"}, 2), "a");
}

using StatusTest = KubectlTest;

TEST_F(StatusTest, ShowsAHealthyGroup) {
  harness_.put(2, 3);
  harness_.cluster.setRole("db-0-1", "leader");
  harness_.settle();
  harness_.clock.advance(5min);
  auto seen = observed();
  for (auto& budget : seen.budgets) {
    auto judged = std::make_shared<kubeapi::PodDisruptionBudget>(*budget);
    judged->disruptions_allowed = 1;
    budget = judged;
  }
  expectGolden("status_in_peace.txt", statusText(reportOf(seen, now())));
  expectGolden("status_in_peace.json", statusJson(reportOf(seen, now())));
}

TEST_F(StatusTest, AMemberThatHasNotCaughtUpIsNotAvailable) {
  harness_.hooks.answer = [](const statefulgroup::HookRequest& request) {
    using Kind = statefulgroup::HookAnswer::Kind;
    return statefulgroup::HookAnswer{
        request.subject.meta.name.view() == "db-0-2" ? Kind::kWorking : Kind::kDone, ""};
  };
  harness_.put(1, 3, {{"healthGates", {{"mode", "HTTP"}, {"http", {{"port", 7000}}}}}});
  const ShardReport shard = reportOf(observed(), now()).shards.at(0);
  EXPECT_EQ(shard.available, 2);
  EXPECT_EQ(shard.members.at(2).note, "has not caught up");
}

TEST_F(StatusTest, SaysWhichMembersAPartitionKeepsAtTheirRevision) {
  auto spec = testing::groupSpec(1, 3);
  spec["updateStrategy"]["rollingUpdate"]["partition"] = 2;
  harness_.put(spec);
  EXPECT_EQ(reportOf(observed(), now()).shards.at(0).members.at(1).note, "");
  spec["template"]["spec"]["containers"][0]["image"] = "example.test/db:2";
  harness_.put(spec);
  const ShardReport shard = reportOf(observed(), now()).shards.at(0);
  EXPECT_THAT(shard.members.at(1).note, HasSubstr("below the partition"));
  EXPECT_EQ(shard.members.at(2).note, "");
}

TEST_F(StatusTest, ControlCharactersInNamesAreStripped) {
  harness_.put(1, 3);
  GroupReport report = reportOf(observed(), now());
  report.update_revision = "db-\x1b[2J\n\u202e";
  EXPECT_THAT(statusText(report), HasSubstr("is being updated to db- [2J  \n"));
  report.name = "db\x1b[2J\nx";
  report.paused = true;
  EXPECT_THAT(statusText(report), HasSubstr("ns/db [2J x: "));
  EXPECT_THAT(statusText(report), HasSubstr(R"(resume $'db\033\1332J\012x' -n ns)"));
}

TEST_F(StatusTest, ARolledBackRolloutIsNotShownAsInProgress) {
  harness_.put(1, 3);
  harness_.bad_images = {"x:2"};
  Json more = testing::withImage("x:2");
  more["updateStrategy"]["rollingUpdate"]["onFailure"] = "Rollback";
  harness_.put(1, 3, more);
  harness_.clock.advance(601s);
  harness_.settle();
  const std::string text = statusText(reportOf(observed(), now()));
  EXPECT_THAT(text, HasSubstr("), since the rollout of 2 ("));
  EXPECT_THAT(text, HasSubstr(") failed"));
  EXPECT_THAT(text, ::testing::Not(HasSubstr("->")));
  EXPECT_THAT(text, ::testing::Not(HasSubstr("is being updated")));
}

// The sum of two restart counts can overflow a 32-bit integer.
TEST_F(StatusTest, RestartCountsAreSummedWithoutOverflow) {
  harness_.put(1, 3);
  const auto textWith = [&](std::vector<std::int32_t> restarts) {
    auto seen = observed();
    auto pod = std::make_shared<kubeapi::MemberPod>(*seen.pods.front());
    pod->container_statuses.clear();
    for (const std::int32_t count : restarts)
      pod->container_statuses.emplace_back().restarts = count;
    seen.pods.front() = pod;
    return statusText(reportOf(seen, now()));
  };
  EXPECT_THAT(textWith({1}), HasSubstr("restarted once"));
  EXPECT_THAT(textWith({2147483647, 2147483647}), HasSubstr("4294967294 restarts"));
}

TEST_F(StatusTest, ShowsARolloutThatWaitsForAnUnschedulablePod) {
  harness_.put(2, 3);
  harness_.unschedulable_images = {"x:2"};
  harness_.put(2, 3, testing::withImage("x:2"));
  harness_.clock.advance(90s);
  const std::string text = statusText(reportOf(observed(), now()));
  expectGolden("status_rollout_waits.txt", text);
  EXPECT_THAT(text, HasSubstr("1 -> 2"));
}

TEST_F(StatusTest, ShowsAPauseThatTheOperatorHasNotObservedYet) {
  harness_.put(1, 3);
  auto seen = observed();
  auto group = std::make_shared<kubeapi::StatefulGroup>(*seen.group);
  group->meta.generation += 1;
  group->spec.management_policy = kubeapi::group::ManagementPolicy::kPaused;
  seen.group = group;
  const std::string text = statusText(reportOf(seen, now()));
  EXPECT_THAT(text, HasSubstr(", paused"));
  EXPECT_THAT(text, HasSubstr("does stowage-operator run?"));
}

TEST_F(StatusTest, ColoursAreForTerminalsOnly) {
  harness_.put(1, 3);
  const GroupReport report = reportOf(observed(), now());
  EXPECT_THAT(statusText(report), ::testing::Not(HasSubstr("\033")));
  EXPECT_THAT(statusText(report, true), HasSubstr("\033[32mavailable\033[0m"));
}

// While the operator is down, the group's status and the state of its pods can diverge.
TEST_F(StatusTest, WarnsIfTheStatusIsOlderThanAMembersFailure) {
  harness_.put(1, 3);
  GroupReport report = reportOf(observed(), now());
  EXPECT_THAT(statusText(report), ::testing::Not(HasSubstr("does stowage-operator run?")));
  report.shards.at(0).available = 1;
  EXPECT_THAT(statusText(report), HasSubstr("Members have become unavailable since"));
  // If the member has only just failed, the operator may not have updated the status yet.
  report.shards.at(0).members.at(0).unready = 2s;
  EXPECT_THAT(statusText(report), ::testing::Not(HasSubstr("does stowage-operator run?")));
  report.shards.at(0).members.at(0).unready = 20s;
  EXPECT_THAT(statusText(report), HasSubstr("Members have become unavailable since"));
}

// Returns the report for a group whose only condition is False, with this type and reason.
GroupReport saying(const char* type, const char* reason) {
  GroupReport report;
  report.ns = "ns";
  report.name = "db";
  report.conditions.push_back({type, "False", reason, "", {}, 1});
  return report;
}

TEST(AdviceTest, EveryFailedConditionGetsANextStep) {
  GroupReport stuck = saying("Progressing", "ProgressDeadlineExceeded");
  stuck.revisions = {{"db-a", 1}, {"db-b", 2}};
  EXPECT_EQ(adviceFor(stuck), "fix spec.template, or: kubectl stowage rollback db -n ns");
  GroupReport refused = saying("TemplateValid", "Rejected");
  refused.revisions = {{"db-a", 1}};
  EXPECT_EQ(adviceFor(refused), "fix spec.template, or: kubectl stowage rollback db -n ns");
  // Without an earlier revision, no rollback is suggested.
  stuck.revisions.pop_back();
  refused.revisions.clear();
  EXPECT_EQ(adviceFor(stuck), "fix spec.template");
  EXPECT_EQ(adviceFor(refused), "fix spec.template");
  refused.has_agent = true;
  EXPECT_THAT(adviceFor(refused), HasSubstr("spec.agent.resources"));
  EXPECT_THAT(adviceFor(saying("Progressing", "RolledBack")), HasSubstr("spec.template"));
  EXPECT_EQ(adviceFor(saying("BudgetsSynced", "Conflict")), "delete the other PodDisruptionBudget");
  EXPECT_EQ(adviceFor(saying("Progressing", "Idle")), "");
  GroupReport paused = saying("Progressing", "Paused");
  paused.paused = true;
  EXPECT_EQ(adviceFor(paused), "kubectl stowage resume db -n ns");
}

TEST(AdviceTest, PointsToACommandInAConditionWhichIsNotTruncated) {
  GroupReport report = saying("Available", "QuorumLost");
  report.conditions.back().message = std::string(300, 'x') + ": kubectl exec db-0-1 -- promote";
  EXPECT_EQ(adviceFor(report), "see the command in the condition Available");
  Table table = Table::withoutHead();
  table.add({"Available", report.conditions.back().message});
  EXPECT_THAT(table.text("", false), HasSubstr("-- promote"));
}

TEST(AdviceTest, ALostQuorumNamesAPodToLookAt) {
  GroupReport report = saying("Available", "QuorumLost");
  EXPECT_THAT(adviceFor(report), HasSubstr("restore the missing members;"));
  ShardReport& shard = report.shards.emplace_back();
  shard.members.resize(3);
  shard.members[0].state = "absent";
  shard.members[1].state = "available";
  shard.members[2].pod = "db-0-2";
  shard.members[2].state = "pending";
  shard.members[2].age = 5s;
  EXPECT_THAT(adviceFor(report), HasSubstr("kubectl describe pod db-0-2 -n ns"));
  report.hibernated = true;
  EXPECT_EQ(adviceFor(report), "");
}

TEST_F(StatusTest, AHibernatedGroupShowsNoLostQuorum) {
  harness_.put(1, 3);
  harness_.put(1, 3, {{"runPolicy", "Hibernated"}});
  const GroupReport report = reportOf(observed(), now());
  EXPECT_EQ(report.shards.at(0).min_available, 0);
  const std::string text = statusText(report);
  EXPECT_THAT(text, ::testing::Not(HasSubstr("QuorumLost")));
  EXPECT_THAT(text, ::testing::Not(HasSubstr("To do")));
}

using HistoryTest = KubectlTest;

TEST_F(HistoryTest, ListsRevisionsNewestFirstWithTheirChanges) {
  harness_.put(1, 3);
  harness_.put(1, 3, testing::withImage("x:2"));
  Json more = testing::withImage("x:2");
  more["restartTime"] = "2026-01-01T00:00:00Z";
  harness_.put(1, 3, more);
  harness_.clock.advance(1h);
  expectGolden("history.txt", historyText(observed(), now()));
  const Json json = Json::parse(historyJson(observed()));
  ASSERT_EQ(json.size(), 3U);
  EXPECT_EQ(json[0]["mark"], "current");
  EXPECT_EQ(json[0]["pods"], 3);
  EXPECT_EQ(json[1]["changes"][0],
            "template.spec.containers[main].image: example.test/db:1 -> x:2");
}

TEST_F(HistoryTest, SaysIfThereAreNoRevisionsYet) {
  harness_.put(1, 3);
  auto seen = observed();
  seen.revisions.clear();
  EXPECT_EQ(historyText(seen, now()), "no revisions yet\n");
}

}  // namespace
}  // namespace stowage::kubectl
