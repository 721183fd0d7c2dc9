// HistoryJudge reads the sequence of changes in a namespace and reports unsafe actions of the
// operator. These tests give it made-up sequences: valid ones, and one for each kind of violation.
#include "testing/statefulgroup/history_judge.h"

#include <gmock/gmock.h>

#include <utility>

namespace stowage::testing {
namespace {

using Json = nlohmann::json;
using Kind = Change::Kind;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;

class HistoryJudgeTest : public ::testing::Test {
 protected:
  // Starts with a group of three available members with claims, at its first revision. `actions`
  // lists what the operator has deleted and changed.
  explicit HistoryJudgeTest(OperatorActions actions = {{"p0", "p1", "p2", "p3", "p4", "c0", "c1",
                                                        "c2"},
                                                       {"p0/1", "p1/1", "p2/1", "p3/1", "p4/1"}})
      : judge_(std::move(actions)) {
    put("statefulgroups", group_);
    put("poddisruptionbudgets", {{"metadata", {{"name", "db-0"}, {"uid", "b"}}}});
    put("controllerrevisions", revision("db-a", 1));
    for (int i = 0; i < 3; ++i) {
      put("persistentvolumeclaims", claim(i));
      put("pods", pod(i));
    }
  }

  static Json labels(int ordinal) {
    return {{"stowage.dev/group-uid", "g"},
            {"stowage.dev/shard", "0"},
            {"stowage.dev/ordinal", std::to_string(ordinal)},
            {"controller-revision-hash", "db-a"}};
  }
  static Json pod(int ordinal, const std::string& uid = {}) {
    const std::string number = std::to_string(ordinal);
    return {{"metadata",
             {{"name", "db-0-" + number},
              {"uid", uid.empty() ? "p" + number : uid},
              {"resourceVersion", "1"},
              {"labels", labels(ordinal)}}},
            {"spec",
             {{"nodeName", "n"},
              {"containers", Json::array({{{"name", "main"}, {"image", "x:1"}}})},
              {"volumes",
               Json::array({{{"name", "data"},
                             {"persistentVolumeClaim", {{"claimName", "data-" + number}}}}})}}},
            {"status",
             {{"phase", "Running"},
              {"conditions", Json::array({{{"type", "Ready"}, {"status", "True"}}})},
              {"containerStatuses",
               Json::array({{{"name", "main"}, {"containerID", "c0"}, {"restartCount", 0}}})}}}};
  }
  static Json claim(int ordinal) {
    const std::string number = std::to_string(ordinal);
    return {{"metadata",
             {{"name", "data-" + number}, {"uid", "c" + number}, {"labels", labels(ordinal)}}},
            {"spec", {{"resources", {{"requests", {{"storage", "1Gi"}}}}}}},
            {"status", {{"capacity", {{"storage", "1Gi"}}}}}};
  }
  static Json revision(const std::string& name, int number) {
    return {
        {"metadata", {{"name", name}, {"uid", name}, {"labels", {{"stowage.dev/group-uid", "g"}}}}},
        {"revision", number}};
  }
  static Json unready(Json pod) {
    pod["status"]["conditions"][0]["status"] = "False";
    return pod;
  }
  // Returns the pod after an in-place update. The pod is still ready.
  static Json changed(int ordinal, const char* image = "x:2") {
    Json next = pod(ordinal);
    next["metadata"]["resourceVersion"] = "2";
    next["metadata"]["labels"]["controller-revision-hash"] = "db-b";
    next["spec"]["containers"][0]["image"] = image;
    return next;
  }
  // Returns the pod after the kubelet has restarted its container.
  static Json restarted(Json pod) {
    pod["status"]["containerStatuses"][0] = {
        {"name", "main"}, {"containerID", "c1"}, {"restartCount", 1}};
    return pod;
  }

  void put(const char* resource, const Json& object) {
    judge_.see({0, Kind::kPut, resource, object});
  }
  void gone(const char* resource, const Json& object) {
    judge_.see({0, Kind::kGone, resource, object});
  }
  void change(const Json& spec_patch) {
    group_["spec"].merge_patch(spec_patch);
    group_["metadata"]["generation"] = group_["metadata"]["generation"].get<int>() + 1;
    put("statefulgroups", group_);
  }
  // Records that the operator has observed the current spec.
  void seen() {
    group_["status"]["observedGeneration"] = group_["metadata"]["generation"];
    put("statefulgroups", group_);
  }
  void newRevision() { put("controllerrevisions", revision("db-b", 2)); }

  Json group_ = {{"metadata", {{"name", "db"}, {"uid", "g"}, {"generation", 1}}},
                 {"spec",
                  {{"shards", 1},
                   {"replicas", 3},
                   {"persistentVolumeClaimRetentionPolicy",
                    {{"whenScaled", "Retain"}, {"whenDeleted", "Retain"}}}}},
                 {"status", {{"observedGeneration", 1}, {"updateRevision", "db-a"}}}};
  HistoryJudge judge_;
};

TEST_F(HistoryJudgeTest, AllowsRecreatingMembersOneAtATime) {
  newRevision();
  for (int i = 2; i >= 0; --i) {
    Json going = pod(i);
    going["metadata"]["deletionTimestamp"] = "now";
    put("pods", going);
    gone("pods", going);
    Json next = pod(i, "q" + std::to_string(i));
    next["metadata"]["labels"]["controller-revision-hash"] = "db-b";
    put("pods", unready(next));
    put("pods", next);
  }
  EXPECT_THAT(judge_.violations(), IsEmpty());
}

TEST_F(HistoryJudgeTest, ReportsADisruptionWhileAnotherMemberIsAbsent) {
  newRevision();
  gone("pods", pod(2));
  EXPECT_THAT(judge_.violations(), IsEmpty());
  gone("pods", pod(1));
  EXPECT_THAT(judge_.violations(), ElementsAre(HasSubstr("db-0-1 taken away: 1 of 3 would serve")));
}

TEST_F(HistoryJudgeTest, ReportsADisruptionWhileAnotherMemberIsUnready) {
  newRevision();
  put("pods", unready(pod(0)));
  gone("pods", pod(1));
  EXPECT_THAT(judge_.violations(), ElementsAre(HasSubstr("db-0-1 taken away: 1 of 3 would serve")));
}

TEST_F(HistoryJudgeTest, AllowsTheDeletionOfAnUnreadyMember) {
  put("pods", unready(pod(0)));
  gone("pods", pod(0));
  EXPECT_THAT(judge_.violations(), IsEmpty());
}

TEST_F(HistoryJudgeTest, AllowsInPlaceUpdatesOfOneMemberAtATime) {
  newRevision();
  for (int i = 2; i >= 0; --i) {
    put("pods", changed(i));
    put("pods", unready(restarted(changed(i))));
    put("pods", restarted(changed(i)));
  }
  EXPECT_THAT(judge_.violations(), IsEmpty());
}

// The API server has accepted the update, but the pod still reports that it is ready.
TEST_F(HistoryJudgeTest, CountsARestartedMemberAsUnavailableUntilItIsReady) {
  newRevision();
  put("pods", changed(2));
  put("pods", changed(1));
  EXPECT_THAT(judge_.violations(), ElementsAre(HasSubstr("db-0-1 restarted: 1 of 3 would serve")));
  put("pods", unready(restarted(changed(2))));
  gone("pods", pod(0));
  EXPECT_THAT(judge_.violations().back(), HasSubstr("db-0-0 taken away: 0 of 3 would serve"));
}

TEST_F(HistoryJudgeTest, ReportsARestartWithoutAReasonOrWhileAnotherMemberIsAbsent) {
  put("pods", changed(2));
  EXPECT_THAT(judge_.violations(), ElementsAre(HasSubstr("db-0-2 restarted: it was wanted")));
  put("pods", restarted(changed(2)));
  newRevision();
  put("pods", unready(pod(0)));
  put("pods", changed(1));
  EXPECT_THAT(judge_.violations().back(), HasSubstr("db-0-1 restarted: 1 of 3 would serve"));
}

TEST_F(HistoryJudgeTest, AllowsChangesThatRestartNoContainer) {
  put("pods", unready(pod(0)));
  put("pods", changed(1, "x:1"));
  Json resized = changed(2, "x:1");
  resized["spec"]["containers"][0]["resources"]["requests"]["cpu"] = "2";
  put("pods", resized);
  EXPECT_THAT(judge_.violations(), IsEmpty());
  // With this resizePolicy, the same resize restarts the container.
  put("pods", pod(2));
  resized["spec"]["containers"][0]["resizePolicy"] =
      Json::array({{{"resourceName", "cpu"}, {"restartPolicy", "RestartContainer"}}});
  put("pods", resized);
  EXPECT_THAT(judge_.violations(), ElementsAre(HasSubstr("db-0-2 restarted")));
}

TEST_F(HistoryJudgeTest, IgnoresChangesByOtherClients) {
  HistoryJudge judge{OperatorActions()};
  judge.see({0, Kind::kPut, "statefulgroups", group_});
  for (int i = 0; i < 3; ++i) judge.see({0, Kind::kPut, "pods", pod(i)});
  for (int i = 0; i < 3; ++i) judge.see({0, Kind::kPut, "pods", changed(i)});
  EXPECT_THAT(judge.violations(), IsEmpty());
}

// maySpareOne() returns whether HistoryJudge allows deleting a ready member while `away` other
// members are unready. The shard has five members unless the spec sets `replicas`.
class HistoryJudgeFloors : public HistoryJudgeTest {
 protected:
  bool maySpareOne(Json spec, int away) {
    spec["replicas"] = spec.value("replicas", 5);
    change(spec);
    seen();
    newRevision();
    judge_.see({0, Kind::kLost, "pods", {}});
    const int replicas = spec["replicas"];
    for (int i = 0; i < replicas; ++i) put("pods", i < away ? unready(pod(i)) : pod(i));
    const std::size_t before = judge_.violations().size();
    gone("pods", pod(replicas - 1));
    return judge_.violations().size() == before;
  }
};

TEST_F(HistoryJudgeFloors, RequireAMajorityUnlessMinHealthyIsHigher) {
  EXPECT_TRUE(maySpareOne(Json::object(), 1));
  EXPECT_FALSE(maySpareOne(Json::object(), 2));
  EXPECT_TRUE(maySpareOne({{"consensus", {{"minHealthy", 4}}}}, 0));
  EXPECT_FALSE(maySpareOne({{"consensus", {{"minHealthy", 4}}}}, 1));
}

TEST_F(HistoryJudgeFloors, RequireAllButOneMemberWithAPrimaryOrWithoutConsensus) {
  for (const char* type : {"PrimaryReplica", "None"}) {
    EXPECT_TRUE(maySpareOne({{"consensus", {{"type", type}}}}, 0)) << type;
    EXPECT_FALSE(maySpareOne({{"consensus", {{"type", type}}}}, 1)) << type;
  }
}

TEST_F(HistoryJudgeFloors, AreRaisedByMinAvailable) {
  const auto at_least = [](int count) -> Json {
    return {{"budget", "MinAvailable"}, {"minAvailable", count}};
  };
  EXPECT_FALSE(maySpareOne({{"disruption", at_least(4)}}, 1));
  EXPECT_FALSE(maySpareOne({{"disruption", at_least(1)}}, 2));  // a quorum is still required
  EXPECT_FALSE(maySpareOne({{"disruption", {{"budget", "None"}}}}, 2));
  EXPECT_FALSE(maySpareOne({{"replicas", 2}}, 0));
  EXPECT_TRUE(maySpareOne({{"replicas", 2}, {"disruption", at_least(1)}}, 0));
}

TEST_F(HistoryJudgeFloors, LearnersDoNotCount) {
  const Json three = {{"consensus", {{"voters", 3}}}};
  EXPECT_TRUE(maySpareOne(three, 1));   // the deleted member is a learner
  EXPECT_FALSE(maySpareOne(three, 2));  // members 0 and 1 are two of the three voters
}

TEST_F(HistoryJudgeTest, DoesNotCountObserversAsAvailableVoters) {
  change({{"roles", Json::array({{{"name", "learner"}, {"quorum", "Observes"}}})}});
  seen();
  newRevision();
  Json learner = pod(0);
  learner["metadata"]["labels"]["stowage.dev/role"] = "learner";
  put("pods", learner);
  gone("pods", pod(2));
  EXPECT_THAT(judge_.violations(), ElementsAre(HasSubstr("1 of 3 would serve instead of 2")));
}

TEST_F(HistoryJudgeTest, ReportsTheDeletionOfAHealthyMemberWithoutAReason) {
  gone("pods", pod(2));
  EXPECT_THAT(judge_.violations(), ElementsAre(HasSubstr("as it should be")));
}

TEST_F(HistoryJudgeTest, AllowsARequestedReplacement) {
  Json marked = pod(2);
  marked["metadata"]["annotations"] = {{"stowage.dev/replace", "please"}};
  put("pods", marked);
  gone("pods", marked);
  EXPECT_THAT(judge_.violations(), IsEmpty());
}

TEST_F(HistoryJudgeTest, IgnoresDeletionsByOtherClients) {
  HistoryJudge judge{OperatorActions()};
  judge.see({0, Kind::kPut, "statefulgroups", group_});
  judge.see({0, Kind::kPut, "pods", pod(0)});
  judge.see({0, Kind::kPut, "persistentvolumeclaims", claim(0)});
  judge.see({0, Kind::kGone, "pods", pod(0)});
  judge.see({0, Kind::kGone, "persistentvolumeclaims", claim(0)});
  EXPECT_THAT(judge.violations(), IsEmpty());
}

// In these tests, only other clients evict pods. The operator deletes and changes nothing.
class HistoryJudgeDrains : public HistoryJudgeTest {
 protected:
  HistoryJudgeDrains() : HistoryJudgeTest(OperatorActions()) {}
  // Evicts a pod as the API server does: adds the condition, then deletes the pod.
  void drain(Json pod) {
    pod["status"]["conditions"].push_back(
        {{"type", "DisruptionTarget"}, {"status", "True"}, {"reason", "EvictionByEvictionAPI"}});
    put("pods", pod);
    gone("pods", pod);
  }
};

TEST_F(HistoryJudgeDrains, AllowsEvictingAMemberThatTheShardCanSpare) {
  drain(pod(1));
  EXPECT_THAT(judge_.violations(), IsEmpty());
  EXPECT_THAT(judge_.evicted(), ElementsAre("db-0-1"));
  put("pods", pod(1, "anew"));
  drain(pod(2));
  EXPECT_THAT(judge_.violations(), IsEmpty());
}

TEST_F(HistoryJudgeDrains, ReportsAnEvictionThatBreaksTheQuorum) {
  put("pods", unready(pod(0)));
  drain(pod(1));
  EXPECT_THAT(judge_.violations(),
              ElementsAre(HasSubstr("db-0-1 drained: 1 of 3 would serve instead of 2")));
}

TEST_F(HistoryJudgeDrains, AllowsEvictingAnUnreadyMember) {
  put("pods", unready(pod(0)));
  drain(unready(pod(1)));
  EXPECT_THAT(judge_.violations(), IsEmpty());
}

// One of four members has left the consensus, but its pod still exists. One of the remaining three
// may be evicted.
TEST_F(HistoryJudgeDrains, DoesNotCountFormerMembers) {
  Json left = unready(pod(3));
  left["metadata"]["annotations"] = {{"stowage.dev/request", "leave 1"},
                                     {"stowage.dev/answer", "done 1"}};
  put("pods", left);
  drain(pod(1));
  EXPECT_THAT(judge_.violations(), IsEmpty());
}

TEST_F(HistoryJudgeDrains, ReportsEvictionsOnlyWhileABudgetApplies) {
  const auto may_take_all = [&](const Json& spec, bool is_seen) {
    change(spec);
    if (is_seen) seen();
    for (int i = 0; i < 3; ++i) put("pods", pod(i));
    const std::size_t before = judge_.violations().size();
    for (int i = 0; i < 3; ++i) drain(pod(i));
    return judge_.violations().size() == before;
  };
  EXPECT_FALSE(may_take_all(Json::object(), true));
  EXPECT_TRUE(may_take_all(Json::object(), false));
  EXPECT_TRUE(may_take_all({{"disruption", {{"budget", "None"}}}}, true));
  EXPECT_TRUE(may_take_all({{"disruption", nullptr}, {"managementPolicy", "Paused"}}, true));
  EXPECT_FALSE(may_take_all({{"managementPolicy", "Managed"}}, true));
  EXPECT_TRUE(may_take_all({{"runPolicy", "Hibernated"}}, true));
  change({{"runPolicy", "Running"}});
  gone("poddisruptionbudgets", {{"metadata", {{"name", "db-0"}, {"uid", "b"}}}});
  EXPECT_TRUE(may_take_all(Json::object(), true));
}

TEST_F(HistoryJudgeTest, ReportsTheRemovalOfAMemberThatTheSpecStillRequires) {
  change({{"replicas", 1}});
  gone("pods", pod(2));
  gone("pods", pod(1));
  EXPECT_THAT(judge_.violations(), IsEmpty());
  seen();
  gone("pods", pod(0));
  EXPECT_THAT(judge_.violations(), ElementsAre(HasSubstr("db-0-0 taken away: 0 of 1")));
}

// The operator cannot act on a spec that it has not seen yet.
TEST_F(HistoryJudgeTest, AllowsActionsThatFollowThePreviousSpec) {
  change({{"replicas", 1}});
  seen();
  change({{"replicas", 3}});
  gone("pods", pod(2));
  EXPECT_THAT(judge_.violations(), IsEmpty());
  seen();
  gone("pods", pod(1));
  EXPECT_THAT(judge_.violations(), ElementsAre(HasSubstr("db-0-1")));
}

TEST_F(HistoryJudgeTest, AllowsTheDeletionOfAHibernatedGroupsPods) {
  change({{"runPolicy", "Hibernated"}});
  for (int i = 0; i < 3; ++i) gone("pods", pod(i));
  EXPECT_THAT(judge_.violations(), IsEmpty());
}

TEST_F(HistoryJudgeTest, ReportsTwoPodsWithOneIdentityOrOneClaim) {
  Json twin = pod(1, "other");
  twin["metadata"]["name"] = "db-0-1-again";
  put("pods", twin);
  EXPECT_THAT(judge_.violations(), ElementsAre(HasSubstr("are the same member")));
  Json borrower = pod(7, "borrower");
  borrower["spec"]["volumes"][0]["persistentVolumeClaim"]["claimName"] = "data-0";
  put("pods", borrower);
  put("pods", borrower);
  EXPECT_THAT(judge_.violations(), ElementsAre(HasSubstr("db-0-1"), HasSubstr("claim data-0")));
  put("pods", pod(0, "anew"));
  EXPECT_THAT(judge_.violations(), ::testing::Contains(HasSubstr("twice")));
}

TEST_F(HistoryJudgeTest, ReportsDeletedClaimsThatTheSpecRetains) {
  gone("persistentvolumeclaims", claim(2));
  EXPECT_THAT(judge_.violations(), ElementsAre(HasSubstr("data-2 deleted: its member is wanted")));
  change({{"replicas", 1}});
  seen();
  gone("persistentvolumeclaims", claim(1));
  EXPECT_THAT(judge_.violations().back(), HasSubstr("data-1 deleted: it was to be kept"));
}

TEST_F(HistoryJudgeTest, AllowsDeletedClaimsOfFormerMembersWithWhenScaledDelete) {
  change({{"replicas", 1}, {"persistentVolumeClaimRetentionPolicy", {{"whenScaled", "Delete"}}}});
  seen();
  gone("persistentvolumeclaims", claim(2));
  EXPECT_THAT(judge_.violations(), IsEmpty());
}

TEST_F(HistoryJudgeTest, AllowsDeletedClaimsOfLostVolumesWithVolumeLossReplace) {
  change({{"recovery", {{"volumeLoss", "Replace"}}},
          {"persistentVolumeClaimRetentionPolicy", {{"whenReplaced", "Delete"}}}});
  seen();
  Json lost = claim(1);
  lost["status"]["phase"] = "Lost";
  put("persistentvolumeclaims", lost);
  gone("persistentvolumeclaims", lost);
  EXPECT_THAT(judge_.violations(), IsEmpty());
  gone("persistentvolumeclaims", claim(2));  // this claim's volume was not lost
  EXPECT_THAT(judge_.violations(), ElementsAre(HasSubstr("data-2 deleted: its member is wanted")));
}

TEST_F(HistoryJudgeTest, UsesTheLastSeenGroupWhileItsWatchIsInterrupted) {
  newRevision();
  judge_.see({0, Kind::kLost, "statefulgroups", {}});
  gone("pods", pod(2));
  EXPECT_THAT(judge_.violations(), IsEmpty());
  gone("pods", pod(1));  // the quorum is lost
  EXPECT_EQ(judge_.violations().size(), 1U);
}

TEST_F(HistoryJudgeTest, ForgetsPodsWhenTheirWatchIsInterrupted) {
  judge_.see({0, Kind::kLost, "pods", {}});
  put("pods", pod(0, "anew"));
  gone("pods", pod(1));  // the pod may have been deleted during the interruption
  EXPECT_THAT(judge_.violations(), IsEmpty());
}

}  // namespace
}  // namespace stowage::testing
