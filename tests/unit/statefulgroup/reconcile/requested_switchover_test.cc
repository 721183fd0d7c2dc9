// Tests switchovers that a user requests with an annotation on the leader's pod, and others in
// which the candidate is binding.
#include "unit/statefulgroup/reconcile/elections_fixture.h"

namespace stowage::testing {
namespace {

using statefulgroup::HookAnswer;
using statefulgroup::HookRequest;
using statefulgroup::HookVerb;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

class RequestedSwitchover : public ElectedGroupTest {
 protected:
  RequestedSwitchover() {
    hooks.answer = [this](const HookRequest& request) -> HookAnswer {
      if (request.verb != HookVerb::kSwitchover) return {};
      ids_.insert(request.operation_id);
      candidates_.insert(request.shard.candidate);
      return {HookAnswer::Kind::kWorking, "flushing"};
    };
  }
  void request(const std::string& pod, const std::string& successor) {
    const Json patch = {
        {"metadata", {{"annotations", {{"stowage.dev/switchover-to", successor}}}}}};
    asAnotherClient(
        [&] { cluster.patch({statefulgroup::Resource::kPods, "ns", pod}, "", patch.dump()); });
    runFor(4);
  }
  void expectRefusal(const std::string& cause) {
    EXPECT_THAT(events.lines, Contains(HasSubstr("refused the requested switchover: " + cause)));
    EXPECT_THAT(ids_, IsEmpty());
  }

  std::set<std::string> ids_;
  std::set<std::string> candidates_;
};

TEST_F(RequestedSwitchover, IsCarriedOutOnceEvenIfTheOperatorRestarts) {
  request("db-0-0", "db-0-2");
  restart();
  runFor(2);
  elect("db-0-2", 2);
  EXPECT_THAT(events.lines, Contains(HasSubstr("SwitchoverSucceeded")));
  elect("db-0-0", 3);
  EXPECT_THAT(ids_, ElementsAre(HasSubstr("/SwitchoverTo/")));
  EXPECT_THAT(candidates_, ElementsAre("db-0-2"));
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(RequestedSwitchover, IsGivenUpAfterTheTimeout) {
  request("db-0-0", "");
  runFor(60);
  EXPECT_THAT(events.lines, Contains(HasSubstr("(flushing), and remains the leader")));
  ids_.clear();
  runFor(5);
  EXPECT_THAT(ids_, IsEmpty());
  EXPECT_EQ(reason(), "");
}

TEST_F(RequestedSwitchover, IsRefusedIfTheSuccessorHasJustFallenBehind) {
  hooks.is_out_of_sync = [](const std::string& pod) { return pod == "db-0-2"; };
  request("db-0-0", "db-0-2");
  hooks.is_out_of_sync = [](const std::string&) { return false; };
  runFor(5);
  expectRefusal("db-0-2 is not an available voting member");
}

TEST_F(RequestedSwitchover, IsRefusedForAFollowerAndForACordonedSuccessor) {
  request("db-0-1", "");
  expectRefusal("db-0-1 is not the leader");
  view.nodes["node-of-db-0-2"].unschedulable = true;
  request("db-0-0", "db-0-2");
  expectRefusal("the node of db-0-2 is cordoned");
}

TEST_F(RequestedSwitchover, ADrainLetsTheDatabaseChooseIfEverySuccessorWillDo) {
  view.nodes["node-of-db-0-0"].unschedulable = true;
  runFor(4);
  EXPECT_THAT(ids_, ElementsAre(Not(HasSubstr("/SwitchoverTo/"))));
}

TEST_F(RequestedSwitchover, ADrainNamesTheCandidateIfAnotherSuccessorIsDrainedToo) {
  view.nodes["node-of-db-0-0"].unschedulable = true;
  view.nodes["node-of-db-0-1"].unschedulable = true;
  runFor(4);
  EXPECT_THAT(ids_, ElementsAre(HasSubstr("/SwitchoverTo/")));
  EXPECT_THAT(candidates_, ElementsAre("db-0-2"));
}

TEST_F(RequestedSwitchover, ADrainNamesTheCandidateEvenIfTheDrainedSuccessorIsUnreadyNow) {
  unready = {"db-0-1"};
  cluster.setReady("db-0-1", false);
  view.nodes["node-of-db-0-0"].unschedulable = true;
  view.nodes["node-of-db-0-1"].unschedulable = true;
  runFor(4);
  EXPECT_THAT(ids_, ElementsAre(HasSubstr("/SwitchoverTo/")));
}

TEST_F(RequestedSwitchover, AnUpdateNamesTheCandidateIfAnotherSuccessorIsDrained) {
  view.nodes["node-of-db-0-1"].unschedulable = true;
  Json more = withImage("example.test/db:2");
  more["updateStrategy"]["rollingUpdate"]["order"] = "OrdinalDescending";
  elect("db-0-2", 2);
  cluster.putGroup("db", groupSpec(1, 3, withHooks(more)));
  runFor(20);
  EXPECT_THAT(ids_, ElementsAre(HasSubstr("/SwitchoverTo/")));
  EXPECT_THAT(candidates_, ElementsAre("db-0-0"));
}

TEST_F(RequestedSwitchover, ATerminatingLeaderTakesAnySuccessor) {
  view.nodes["node-of-db-0-1"].unschedulable = true;
  hanging = {"db-0-0"};
  cluster.drain("db-0-0");
  runFor(4);
  EXPECT_THAT(ids_, ElementsAre(Not(HasSubstr("/SwitchoverTo/"))));
}

}  // namespace
}  // namespace stowage::testing
