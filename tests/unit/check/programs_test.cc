// Tests what `check` reports about the leaders, versions and permissions of the installed programs.
#include "unit/check/check_harness.h"

namespace stowage::check {

namespace {

TEST_F(CheckTest, ReportsAProgramWithoutALeader) {
  input_.programs = {program("scheduler", std::chrono::minutes(5))};
  const auto findings = run();
  EXPECT_TRUE(anyWrong(findings));
  EXPECT_EQ(findings.front().text,
            "stowage-system/stowage-scheduler has no leader: pod-1 renewed the Lease last 5m ago");
  EXPECT_THAT(findings.front().next, HasSubstr("kubectl logs"));
}

TEST_F(CheckTest, ReportsAProgramThatIsScaledToZero) {
  input_.programs[0].pods = input_.programs[0].ready = 0;
  EXPECT_EQ(run().front().text, "stowage-system/stowage-scheduler is scaled to 0 replicas");
}

TEST_F(CheckTest, ReportsMissingPermissionsAndTheirPurpose) {
  input_.permissions = {{"ns/s",
                         {{"list nodes", "", "", false},
                          {"delete pods", "preemption", "scheduler.rbac.preemption=true", false}}}};
  const auto findings = run();
  EXPECT_EQ(findings.front().text, "ns/s may not list nodes");
  EXPECT_THAT(textsOf(findings),
              ::testing::Contains("note: ns/s may not delete pods, needed for preemption"));
}

TEST_F(CheckTest, ReportsAMissingStatefulGroupCrd) {
  input_.definition = CrdState{};
  EXPECT_EQ(run().front().text,
            "the operator is running, but the StatefulGroup CRD is not installed");
  input_.programs.pop_back();
  EXPECT_FALSE(anyWrong(run()));
}

TEST_F(CheckTest, SaysThatGroupsHaveNoOperatorAfterAnUninstall) {
  const auto is_without_operator = ::testing::HasSubstr("no operator of Stowage's chart");
  EXPECT_THAT(checkText(run()), ::testing::Not(is_without_operator));
  input_.programs.clear();
  EXPECT_THAT(checkText(run()), is_without_operator);
}

TEST_F(CheckTest, ReportsVersionsThatDoNotMatch) {
  input_.server_minor = 33;
  EXPECT_EQ(run().front().text, "Kubernetes 1.33 is too old for Stowage");
  input_.server_minor = 40;
  input_.own_version = "0.2.0";
  const auto findings = run();
  EXPECT_FALSE(anyWrong(findings));
  EXPECT_THAT(textsOf(findings),
              ::testing::IsSupersetOf(
                  {"note: Kubernetes 1.40 is newer than this version of Stowage, which emulates "
                   "kube-scheduler 1.38",
                   "note: stowage-system/stowage-scheduler has version 0.1.0, this plugin has "
                   "0.2.0"}));
}

TEST_F(CheckTest, UnreadableObjectsDoNotFailTheCheck) {
  input_.programs[0].lease = nullptr;
  EXPECT_TRUE(anyWrong(run()));
  input_.programs[0].lease_unread = true;
  EXPECT_FALSE(anyWrong(run()));
  input_.programs.clear();
  input_.programs_unread = true;
  EXPECT_THAT(checkText(run()), ::testing::Not(HasSubstr("no installation of Stowage")));
}

TEST_F(CheckTest, AnInvalidConfigurationFailsTheCheckUnlessVersionsDiffer) {
  input_.programs[0].config_error = "podMaxBackoffSeconds: is 1";
  EXPECT_THAT(textsOf(run()).front(), ::testing::MatchesRegex("wrong: .*podMaxBackoffSeconds.*"));
  input_.programs[0].version = "9.0.0";
  EXPECT_FALSE(anyWrong(run()));
}

}  // namespace

}  // namespace stowage::check
