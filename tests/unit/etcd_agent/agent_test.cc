// Tests the hooks against an in-memory etcd cluster. tests/integration/etcd_agent tests them
// against a real one.
#include "cmd/etcd-agent/agent.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "unit/etcd_agent/fake_etcd.h"

namespace stowage::etcd_agent {
namespace {

using kubeapi::hooks::Verdict;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

class EtcdAgentTest : public ::testing::Test {
 protected:
  // Returns the agent of the pod db-0-<ordinal>.
  std::unique_ptr<Agent> agentOf(int ordinal) {
    PeerOptions options;
    options.name = "db-0-" + std::to_string(ordinal);
    for (int i = 0; i < 5; ++i)
      options.hosts["db-0-" + std::to_string(i)] = "h" + std::to_string(i);
    peers_.push_back(std::make_unique<Peers>(options, clock_));
    return std::make_unique<Agent>(AgentOptions{FakeEtcd::urlOf(ordinal), 100}, etcd_,
                                   *peers_.back(), clock_, std::stop_token());
  }
  static Agent::Request about(const std::string& pod) { return {"op", pod, "uid"}; }

  FakeEtcd etcd_{3};
  base::SystemClock clock_;
  std::vector<std::unique_ptr<Peers>> peers_;
};

TEST_F(EtcdAgentTest, ReportsItsRole) {
  EXPECT_EQ(agentOf(0)->role()->role, "leader");
  EXPECT_EQ(agentOf(1)->role()->role, "follower");
  EXPECT_EQ(agentOf(1)->role()->term, 7);
  etcd_.at(1).up = false;
  EXPECT_FALSE(agentOf(1)->role());
}

TEST_F(EtcdAgentTest, SwitchesOverToAMemberThatHasCaughtUp) {
  etcd_.at(1).status.applied = 10;
  EXPECT_EQ(agentOf(0)->switchover(about("db-0-0")).verdict, Verdict::kDone);
  EXPECT_THAT(etcd_.asked, ElementsAre("transfer 3"));
  // A repeated request succeeds without another transfer.
  EXPECT_EQ(agentOf(0)->switchover(about("db-0-0")).verdict, Verdict::kDone);
  EXPECT_THAT(etcd_.asked, ElementsAre("transfer 3"));
}

TEST_F(EtcdAgentTest, SwitchesOverOnlyToTheRequestedMember) {
  Agent::Request request{"uid/SwitchoverTo/1", "db-0-0", "uid"};
  request.candidate = "db-0-2";
  etcd_.at(2).status.applied = 10;
  EXPECT_EQ(agentOf(0)->switchover(request).verdict, Verdict::kRefused);
  etcd_.at(2).status.applied = 4999;
  EXPECT_EQ(agentOf(0)->switchover(request).verdict, Verdict::kDone);
  EXPECT_THAT(etcd_.asked, ElementsAre("transfer 3"));
}

TEST_F(EtcdAgentTest, ASwitchoverWithoutANewLeaderIsUnfinished) {
  etcd_.transfers = false;
  EXPECT_EQ(agentOf(0)->switchover(about("db-0-0")).verdict, Verdict::kWorking);
  etcd_.refuse_next = base::Status(base::Code::kConflict, "etcdserver: bad leader transferee");
  const Answer answer = agentOf(0)->switchover(about("db-0-0"));
  EXPECT_EQ(answer.verdict, Verdict::kWorking);
  EXPECT_THAT(answer.message, HasSubstr("bad leader transferee"));
}

TEST_F(EtcdAgentTest, ASwitchoverIsRefusedIfNoOtherMemberHasCaughtUp) {
  etcd_.at(1).status.applied = 10;
  etcd_.at(2).status.applied = 10;
  EXPECT_EQ(agentOf(0)->switchover(about("db-0-0")).verdict, Verdict::kRefused);
  EXPECT_THAT(etcd_.asked, IsEmpty());
}

TEST_F(EtcdAgentTest, ALearnerJoinsByPromotion) {
  etcd_.add(3, /*learner=*/true);
  etcd_.refuse_next = base::Status(base::Code::kConflict, "in sync with leader");
  EXPECT_EQ(agentOf(3)->join(about("db-0-3")).verdict, Verdict::kWorking);
  EXPECT_EQ(agentOf(3)->join(about("db-0-3")).verdict, Verdict::kDone);
  EXPECT_THAT(etcd_.asked, ElementsAre("promote 4", "promote 4"));
  etcd_.at(3).status.learner = false;
  EXPECT_EQ(agentOf(3)->join(about("db-0-3")).verdict, Verdict::kDone);
  EXPECT_EQ(etcd_.asked.size(), 2U);
  EXPECT_EQ(agentOf(1)->join(about("db-0-1")).verdict, Verdict::kDone) << "it is a voter";
  EXPECT_EQ(agentOf(1)->join(about("db-0-3")).verdict, Verdict::kRefused);
  etcd_.at(1).up = false;
  EXPECT_EQ(agentOf(1)->join(about("db-0-1")).verdict, Verdict::kWorking);
}

// A follower of etcd 3.6.4 never answers a promotion request.
TEST_F(EtcdAgentTest, TheLeaderIsAskedForAPromotion) {
  etcd_.add(3, /*learner=*/true);
  etcd_.lead(FakeEtcd::idOf(2));
  EXPECT_EQ(agentOf(3)->join(about("db-0-3")).verdict, Verdict::kDone);
}

TEST_F(EtcdAgentTest, LeaveRemovesTheNamedMemberOnlyOnce) {
  EXPECT_EQ(agentOf(1)->leave(about("db-0-2")).verdict, Verdict::kDone);
  EXPECT_THAT(etcd_.asked, ElementsAre("remove 3"));
  EXPECT_EQ(agentOf(1)->leave(about("db-0-2")).verdict, Verdict::kDone);
  EXPECT_EQ(agentOf(0)->leave(about("db-0-2")).verdict, Verdict::kDone);
  EXPECT_THAT(etcd_.asked, ElementsAre("remove 3"));
}

TEST_F(EtcdAgentTest, TheAgentOfARemovedMemberConfirmsThatItHasLeft) {
  etcd_.cluster.erase(FakeEtcd::idOf(2));
  EXPECT_EQ(agentOf(2)->leave(about("db-0-2")).verdict, Verdict::kDone);
}

// The agent must refuse the removal, because the pod and volume of a voting member must not be
// deleted.
TEST_F(EtcdAgentTest, AMemberWhoseNameDiffersFromItsPodIsStillProtected) {
  etcd_.at(2).member.name = "infra2";
  auto goes = about("db-0-2");
  goes.leaving = true;
  for (const Answer& answer : {agentOf(0)->leave(goes), agentOf(0)->preDisruption(goes)}) {
    EXPECT_EQ(answer.verdict, Verdict::kRefused);
    EXPECT_THAT(answer.message, HasSubstr("--name=db-0-2"));
  }
  EXPECT_THAT(etcd_.asked, IsEmpty());
  // A disruption for an update is allowed, because the update may correct the member's name.
  EXPECT_EQ(agentOf(0)->preDisruption(about("db-0-2")).verdict, Verdict::kDone);
  etcd_.at(1).up = false;
  EXPECT_EQ(agentOf(0)->preDisruption(about("db-0-2")).verdict, Verdict::kRefused);
}

// The address of a former peer may belong to another cluster by now.
TEST_F(EtcdAgentTest, AMemberOfAnotherShardAtAPeersAddressDoesNotCount) {
  etcd_.at(2).up = false;
  for (int i = 0; i < 3; ++i)
    etcd_.at(i).member.peer_urls = {fmt::format("http://db-0-{}.db-0-peers.other.svc:2380", i)};
  EXPECT_EQ(agentOf(2)->leave(about("db-0-2")).verdict, Verdict::kRefused);
  EXPECT_EQ(agentOf(2)->preDisruption(about("db-0-2")).verdict, Verdict::kRefused);
  EXPECT_THAT(etcd_.asked, IsEmpty());
  // The agent accepts the cluster as its own if one member has a known peer host, whatever that
  // member's name, port and scheme.
  etcd_.at(1).member.peer_urls = {"https://h1:12380"};
  etcd_.at(1).member.name = "infra1";
  EXPECT_EQ(agentOf(2)->leave(about("db-0-2")).verdict, Verdict::kDone);
  EXPECT_THAT(etcd_.asked, ElementsAre("remove 3"));
}

TEST_F(EtcdAgentTest, RequestsThatWouldBreakTheQuorumAreRefused) {
  etcd_.at(2).up = false;
  EXPECT_EQ(agentOf(0)->leave(about("db-0-1")).verdict, Verdict::kRefused);
  EXPECT_EQ(agentOf(0)->preDisruption(about("db-0-0")).verdict, Verdict::kRefused);
  EXPECT_EQ(agentOf(0)->preDisruption(about("db-0-2")).verdict, Verdict::kDone);
  EXPECT_EQ(agentOf(0)->leave(about("db-0-2")).verdict, Verdict::kDone);
  etcd_.at(1).up = false;
  EXPECT_EQ(agentOf(0)->leave(about("db-0-2")).verdict, Verdict::kRefused)
      << "without a quorum the members are not known";
}

TEST_F(EtcdAgentTest, PodsOfOtherShardsAreRefused) {
  for (const char* pod : {"db-1-2", "other", "db-0-x", "db-0-02"}) {
    EXPECT_EQ(agentOf(0)->leave(about(pod)).verdict, Verdict::kRefused) << pod;
    EXPECT_EQ(agentOf(0)->preDisruption(about(pod)).verdict, Verdict::kRefused) << pod;
  }
  EXPECT_THAT(etcd_.asked, IsEmpty());
}

// Member 2 lists an address at which member 1 answers. The agent must not count that answer as the
// status of member 2.
TEST_F(EtcdAgentTest, OnlyTheMemberItselfReportsItsStatus) {
  etcd_.at(2).member.client_urls = {FakeEtcd::urlOf(1)};
  EXPECT_EQ(agentOf(0)->preDisruption(about("db-0-0")).verdict, Verdict::kRefused);
}

TEST_F(EtcdAgentTest, AMemberHasCaughtUpOnlyIfItIsCloseToTheLeadersIndex) {
  EXPECT_EQ(agentOf(0)->postRestart(about("db-0-0")).verdict, Verdict::kDone);
  EXPECT_EQ(agentOf(1)->postRestart(about("db-0-1")).verdict, Verdict::kDone);
  etcd_.at(0).status.index = 5101;
  EXPECT_EQ(agentOf(1)->postRestart(about("db-0-1")).verdict, Verdict::kWorking);
  etcd_.at(0).status.index = 5100;
  EXPECT_EQ(agentOf(1)->postRestart(about("db-0-1")).verdict, Verdict::kDone);
  etcd_.at(1).status.errors = {"alarm:CORRUPT"};
  EXPECT_EQ(agentOf(1)->postRestart(about("db-0-1")).verdict, Verdict::kRefused);
  etcd_.at(2).up = false;
  EXPECT_EQ(agentOf(2)->postRestart(about("db-0-2")).verdict, Verdict::kWorking);
}

}  // namespace
}  // namespace stowage::etcd_agent
