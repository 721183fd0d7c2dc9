// Crashes the operator while it asks real etcd members to join, leave or transfer leadership (a
// switchover). Also crashes the members' sidecar agents after etcd has made a change but before
// they reply. In both cases the operator repeats the request. No acknowledged write may be lost,
// and no member may join or leave twice. Because etcd never reuses a member ID, its member list
// would reveal a second join.
#include <gmock/gmock.h>

#include <regex>
#include <set>
#include <sstream>

#include "integration/etcd_group/etcd_group_world.h"

namespace stowage::testing {
namespace {

using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::IsEmpty;
using ::testing::Key;
using ::testing::Not;
using ::testing::SizeIs;
using namespace std::chrono_literals;

// The longest allowed pause in writes. It is short because etcd itself never crashes here, and a
// leader transfers its leadership before it stops.
constexpr auto kLongestGap = 10s;

class EtcdCrashIt : public EtcdGroupWorld {
 protected:
  // Creates the group with agents that log every request, waits until it is ready, and starts
  // writing.
  void formed(Changes changes) {
    // Probe the members' roles more often.
    changes.emplace_back("periodSeconds: 5}", "periodSeconds: 1}");
    changes.emplace_back("- --listen=$(POD_IP):7070", "- --v=1\n        - --listen=$(POD_IP):7070");
    applyExample(1, changes);
    awaitAll(1);
    stuck_ = HasFailure();
    ASSERT_FALSE(stuck_) << logs();
    remember();
    startWriters(1);
  }

  // Stops the operator, calls `change`, and then runs a new operator until it crashes at
  // `failpoint`.
  template <typename Change>
  void dieAt(const std::string& failpoint, const Change& change) {
    if (stuck_) return;
    operator_.reset();
    change();
    const auto doomed = startHookedOperator({"STOWAGE_FAILPOINTS=" + failpoint});
    stuck_ = !waitFor([&] { return !doomed->process().running(); }, kPatience);
    ASSERT_FALSE(stuck_) << failpoint << " was not reached\n" << logs();
    ASSERT_EQ(doomed->process().waitExit(1s), 137) << doomed->process().log();
    remember();
  }
  void dieAt(const std::string& failpoint) {
    dieAt(failpoint, [] {});
  }
  void finish() {
    if (stuck_) return;
    operator_ = startHookedOperator();
    ASSERT_TRUE(operator_->waitReady());
    awaitAll(1);
    remember();
  }

  // Records the current members, and checks that each still has the ID with which it was first
  // seen.
  void remember() {
    seen_ = members(0);
    for (const auto& [pod, member] : seen_) {
      const auto before = ids_.emplace(pod, member.id).first;
      EXPECT_EQ(before->second, member.id) << pod << " has joined twice";
    }
  }
  [[nodiscard]] bool votes(const std::string& pod) const {
    const auto found = seen_.find(pod);
    return found != seen_.end() && !found->second.learner;
  }
  std::string annotation(const std::string& pod, const std::string& key) {
    return getObject(cluster_, {"pod", pod, "-n", ns_})["metadata"]
        .value("annotations", Json::object())
        .value("stowage.dev/" + key, "");
  }

  // Returns the operation IDs of all `verb` requests for `pod` in the agents' logs.
  std::set<std::string> askedOf(const std::string& pod, const std::string& verb) {
    const std::regex line("asked verb=\"" + verb + "\" pod=\"" + pod + "\" operation=\"([^\"]*)\"");
    std::set<std::string> ids;
    for (const auto& [name, member] : ids_) {
      const std::string text = nodes().log(ns_, name, "agent");
      for (std::sregex_iterator found(text.begin(), text.end(), line), end; found != end; ++found)
        ids.insert((*found)[1]);
    }
    return ids;
  }
  // Counts the occurrences of `words` in the agents' logs.
  int countInLogs(const std::string& words) {
    int count = 0;
    for (const auto& [name, member] : ids_) {
      const std::string text = nodes().log(ns_, name, "agent");
      for (auto at = text.find(words); at != std::string::npos; at = text.find(words, at + 1))
        ++count;
    }
    return count;
  }
  // Counts how often the etcd log of the first member says that the pod's member was "added" or
  // "removed".
  int countChanges(const std::string& what, const std::string& pod) {
    std::istringstream lines(nodes().log(ns_, "etcd-0-0", "etcd"));
    int count = 0;
    for (std::string line; std::getline(lines, line);) {
      if (line.find("\"msg\":\"" + what + " member\"") != std::string::npos &&
          line.find("//" + pod + ".") != std::string::npos)
        ++count;
    }
    return count;
  }

  bool stuck_ = false;  // Set when a wait has timed out, so that later steps are skipped.
  std::map<std::string, EtcdClient::Member> seen_;
  std::map<std::string, std::string> ids_;  // Maps pod names to etcd member IDs.
};

TEST_F(EtcdCrashIt, ANewOperatorRepeatsTheRequestsOfACrashedOne) {
  formed({});
  const std::size_t mark = auditMark(cluster_);

  // Crash after the join request was sent, before anything is recorded.
  dieAt("after:ask/join/etcd-0-3:1", [&] { setReplicas(5); });
  EXPECT_EQ(annotation("etcd-0-3", "joined"), "");
  // Crash after the member has joined, before the pod's annotation records that.
  dieAt("after:done/join/etcd-0-3:1");
  EXPECT_TRUE(votes("etcd-0-3"));
  EXPECT_EQ(annotation("etcd-0-3", "joined"), "");
  // Crash after the join is recorded, before the next pod is created.
  dieAt("before:create/pods/etcd-0-4:1");
  EXPECT_EQ(annotation("etcd-0-3", "joined"), "true");
  EXPECT_THAT(seen_, SizeIs(4));
  finish();
  EXPECT_THAT(voters(0), SizeIs(5));
  EXPECT_THAT(askedOf("etcd-0-3", "join"), SizeIs(1));
  EXPECT_THAT(removals(mark), IsEmpty());
  endPhase("operators die at joins", kLongestGap);

  // Crash after the leave operation is recorded, before the request is sent.
  dieAt("before:ask/leave/etcd-0-4:1", [&] { setReplicas(3); });
  const std::string record = annotation("etcd-0-4", "operation");
  EXPECT_NE(record, "");
  EXPECT_TRUE(votes("etcd-0-4"));
  // Crash after the member has left the cluster, while its pod still exists.
  dieAt("after:done/leave/etcd-0-4:1");
  EXPECT_EQ(annotation("etcd-0-4", "operation"), record);
  EXPECT_THAT(seen_, Not(Contains(Key("etcd-0-4"))));
  EXPECT_THAT(removals(mark), IsEmpty());
  // Crash after that pod is removed, before the next member is asked to leave.
  dieAt("before:ask/leave/etcd-0-3:1");
  EXPECT_THAT(removals(mark), ElementsAre("etcd-0-4"));
  EXPECT_TRUE(votes("etcd-0-3"));
  EXPECT_THAT(seen_, SizeIs(4));
  finish();
  EXPECT_THAT(voters(0), ElementsAre("etcd-0-0", "etcd-0-1", "etcd-0-2"));
  EXPECT_THAT(askedOf("etcd-0-4", "leave"), SizeIs(1));
  for (const std::string pod : {"etcd-0-3", "etcd-0-4"}) {
    EXPECT_TRUE(waitFor([&] { return countChanges("removed", pod) > 0; }, 30s)) << pod;
    EXPECT_EQ(countChanges("removed", pod), 1) << pod;
    EXPECT_EQ(countChanges("added", pod), 1) << pod;
  }
  EXPECT_THAT(removals(mark), ElementsAre("etcd-0-4", "etcd-0-3"));
  endPhase("operators die at leaves", kLongestGap);

  const std::string first = leader(0);
  const std::string uid = uids(kGroup).at(first);
  // Crash after the leader's replacement is recorded, before the switchover is requested.
  dieAt("before:ask/switchover/" + first + ":1",
        [&] { EXPECT_EQ(stowage({"replace", first}).exit_code, 0); });
  const std::string asked = annotation(first, "operation");
  EXPECT_NE(asked, "");
  EXPECT_EQ(countInLogs("handing the leadership over"), 0);
  // Crash after the switchover, before the operator has seen the new leader.
  dieAt("after:ask/switchover/" + first + ":1");
  EXPECT_EQ(annotation(first, "operation"), asked);
  EXPECT_NE(leader(0), first);
  // Crash after the operator has seen the new leader, before it evicts the old one.
  dieAt("before:evict/pods/" + first + ":1");
  EXPECT_EQ(annotation(first, "operation"), asked);
  EXPECT_EQ(uids(kGroup).at(first), uid);
  finish();
  EXPECT_NE(uids(kGroup).at(first), uid);
  EXPECT_THAT(askedOf(first, "switchover"), SizeIs(1));
  EXPECT_THAT(removals(mark), ElementsAre("etcd-0-4", "etcd-0-3", first));
  endPhase("operators die at a hand-over", kLongestGap);

  stopWritersAndReadBack();
  if (HasFailure()) std::printf("%s\n", logs().c_str());
}

// Changes the example so that each agent crashes once at each of these failpoints.
const std::vector<std::pair<std::string, std::string>> kDyingAgents = {
    {"env: &env\n",
     "env: &env\n"
     "        - name: STOWAGE_FAILPOINTS\n"
     "          value: promote:/var/lib/etcd/died-promoting,remove:/var/lib/etcd/died-removing,"
     "transfer:/var/lib/etcd/died-handing-over,init/add:/var/lib/etcd/died-adding,"
     "init/remove:/var/lib/etcd/died-removing-again\n"}};

TEST_F(EtcdCrashIt, RequestsToCrashedAgentsAreRepeated) {
  formed(kDyingAgents);
  const std::size_t mark = auditMark(cluster_);

  setReplicas(5);
  awaitAll(1);
  EXPECT_THAT(voters(0), SizeIs(5)) << logs();
  remember();
  for (const std::string pod : {"etcd-0-3", "etcd-0-4"}) {
    const std::string init = nodes().log(ns_, pod, "init");
    EXPECT_THAT(init, ::testing::HasSubstr("dying at a failpoint after=\"init/add\"")) << pod;
    const std::string agent = nodes().log(ns_, pod, "agent");
    EXPECT_THAT(agent, ::testing::HasSubstr("dying at a failpoint after=\"promote\"")) << pod;
    EXPECT_THAT(askedOf(pod, "join"), SizeIs(1)) << pod;
  }
  EXPECT_THAT(removals(mark), IsEmpty());
  endPhase("agents die at joins", kLongestGap);

  setReplicas(3);
  awaitAll(1);
  EXPECT_THAT(voters(0), ElementsAre("etcd-0-0", "etcd-0-1", "etcd-0-2")) << logs();
  remember();
  EXPECT_GE(countInLogs("dying at a failpoint after=\"remove\""), 2);
  // If an agent crashed before recording that it added a member, the member is added again. It must
  // then be removed as often as it was added.
  for (const std::string pod : {"etcd-0-3", "etcd-0-4"}) {
    EXPECT_LE(countChanges("added", pod), 2) << pod;
    EXPECT_TRUE(
        waitFor([&] { return countChanges("removed", pod) == countChanges("added", pod); }, 30s))
        << pod;
  }
  EXPECT_THAT(removals(mark), ElementsAre("etcd-0-4", "etcd-0-3"));
  endPhase("agents die at leaves", kLongestGap);

  const std::string first = leader(0);
  const std::string uid = uids(kGroup).at(first);
  EXPECT_EQ(stowage({"replace", first}).exit_code, 0);
  awaitAnother(first, uid);
  awaitRest(kGroup);
  remember();
  EXPECT_EQ(countInLogs("dying at a failpoint after=\"transfer\""), 1);
  EXPECT_THAT(removals(mark), ElementsAre("etcd-0-4", "etcd-0-3", first));
  endPhase("an agent dies at a hand-over", kLongestGap);

  stopWritersAndReadBack();
  if (HasFailure()) std::printf("%s\n", logs().c_str());
}

}  // namespace
}  // namespace stowage::testing
