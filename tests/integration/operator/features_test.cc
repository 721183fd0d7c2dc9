// Tests miscellaneous StatefulGroup features on a real API server, such as shard scaling, automatic
// rollbacks and non-voting members.
#include <gmock/gmock.h>

#include <algorithm>

#include "integration/operator/operator_world.h"

namespace stowage::testing {
namespace {

using ::testing::Contains;
using ::testing::Each;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::SizeIs;
using ::testing::StartsWith;
using namespace std::chrono_literals;

class FeaturesIt : public OperatorWorld {
 protected:
  Json budget(const std::string& name) {
    return getObject(cluster_, {"pdb", name, "-n", ns_, "--ignore-not-found"});
  }
  std::string imageOf(const std::string& pod) {
    return pods("db").at(pod)["spec"]["containers"][0]["image"];
  }
  // Returns the largest number of shards that had a missing or unready member at the same time.
  static std::size_t mostShardsAtOnce(const std::vector<Change>& history) {
    std::map<std::string, std::set<std::string>> missing;  // members by shard
    std::size_t most = 0;
    for (const Change& change : history) {
      if (change.resource != "pods") continue;
      const Json& metadata = change.object["metadata"];
      const std::string shard = metadata["labels"]["stowage.dev/shard"];
      const bool serves = change.kind == Change::Kind::kPut && isReady(change.object) &&
                          !metadata.contains("deletionTimestamp");
      if (serves) {
        missing[shard].erase(metadata["name"].get<std::string>());
      } else {
        missing[shard].insert(metadata["name"].get<std::string>());
      }
      std::erase_if(missing, [](const auto& one) { return one.second.empty(); });
      most = std::max(most, missing.size());
    }
    return most;
  }
  static bool isReady(const Json& pod) {
    for (const Json& one : pod["status"].value("conditions", Json::array())) {
      if (one["type"] == "Ready") return one["status"] == "True";
    }
    return false;
  }
};

TEST_F(FeaturesIt, ShardsAreAddedUpdatedTwoAtATimeAndRemovedOnlyIfAllowed) {
  createGroup("db", {{"shards", 2}});
  awaitRest("db");
  changeGroup("db", {{"shards", 4}});
  awaitRest("db");
  EXPECT_THAT(pods("db"), SizeIs(12));
  EXPECT_THAT(namesOf("poddisruptionbudgets", "db"), ElementsAre("db-0", "db-1", "db-2", "db-3"));
  Json next = imagePatch("example.test/db:2");
  next["updateStrategy"] = {{"rollingUpdate", {{"maxUnavailableShards", "50%"}}}};
  const std::size_t mark = auditMark(cluster_);
  GroupWatcher watcher(*api_, ns_);
  // Finalizers keep the old pods terminating. Otherwise the first shard's pod could be replaced
  // before the operator starts to update the second shard.
  const auto setFinalizers = [&](const Json& finalizers) {
    for (const auto& [name, pod] : pods("db")) {
      const auto patched =
          patch(pathOf({"", "v1", "pods"}, name), {{"metadata", {{"finalizers", finalizers}}}});
      EXPECT_TRUE(patched || patched.error().code == base::Code::kNotFound) << name;
    }
  };
  setFinalizers(Json::array({"example.test/hold"}));
  changeGroup("db", next);
  EXPECT_TRUE(waitFor([&] { return readyPods("db") == 10; }, kPatience));
  setFinalizers(nullptr);
  awaitRest("db");
  EXPECT_THAT(removals(mark), SizeIs(12));
  EXPECT_EQ(mostShardsAtOnce(watcher.stop()), 2);
  const auto refused = patch(pathOf(kGroups, "db"), {{"spec", {{"shards", 2}}}});
  ASSERT_FALSE(refused.has_value());
  EXPECT_THAT(refused.error().message, HasSubstr("fewer shards would give up their data"));
  changeGroup("db", {{"shards", 2}, {"shardScaleInPolicy", "Allow"}});
  await("db", "Ready", "True/AllReady");
  EXPECT_THAT(namesOf("pods", "db"), Each(Not(StartsWith("db-2"))));
  EXPECT_THAT(pods("db"), SizeIs(6));
  EXPECT_TRUE(waitFor([&] { return namesOf("poddisruptionbudgets", "db").size() == 2; }, 30s));
  EXPECT_TRUE(waitFor([&] { return namesOf("services", "db").size() == 2; }, 30s));
}

TEST_F(FeaturesIt, AFailedRolloutIsRolledBackWithOnFailureRollback) {
  createGroup("db", Json::object());
  awaitRest("db");
  const auto before = uids("db");
  Json bad = imagePatch("example.test/db:2");
  bad["template"]["spec"]["nodeSelector"] = {{"nobody", "has-it"}};
  bad["updateStrategy"] = {
      {"rollingUpdate", {{"progressDeadlineSeconds", 2}, {"onFailure", "Rollback"}}}};
  changeGroup("db", bad);
  await("db", "Progressing", "False/RolledBack");
  EXPECT_TRUE(
      waitFor([&] { return pods("db").size() == 3 && imageOf("db-0-2") == "example.test/db:1"; },
              kPatience));
  EXPECT_TRUE(waitFor([&] { return eventsOf("db", "RolloutRolledBack").size() == 1; }, kPatience));
  await("db", "Available", "True/QuorumHeld");
  EXPECT_EQ(uids("db").at("db-0-0"), before.at("db-0-0"));
  EXPECT_EQ(uids("db").at("db-0-1"), before.at("db-0-1"));
  // A fixed template starts a new rollout.
  Json good = imagePatch("example.test/db:3");
  good["template"]["spec"]["nodeSelector"] = nullptr;
  changeGroup("db", good);
  awaitRest("db");
  EXPECT_EQ(imageOf("db-0-0"), "example.test/db:3");
}

// Go's JSON encoder escapes characters such as <, > and &, and the API server compares the data of
// ControllerRevisions byte by byte. Returning to a revision with such characters must still work.
TEST_F(FeaturesIt, AGroupReturnsToRevisionsWithShellCharacters) {
  const auto note = [](const char* text) {
    return Json{{"updateStrategy", {{"rollingUpdate", {{"podUpdatePolicy", "InPlaceIfPossible"}}}}},
                {"template", {{"metadata", {{"annotations", {{"note", text}}}}}}}};
  };
  const k8sclient::ResourceType revisions{"apps", "v1", "controllerrevisions"};
  const char* first = "a >/dev/null && b <c \u2028";
  createGroup("db", note(first));
  awaitRest("db");
  const auto before = uids("db");
  const std::string path = pathOf(revisions, getGroup("db")["status"]["updateRevision"]);
  Json stored = get(path).value();
  const auto leaveAndReturn = [&](const auto& meanwhile) {
    changeGroup("db", note("other"));
    awaitRest("db");
    meanwhile();
    changeGroup("db", note(first));
    awaitRest("db");
    EXPECT_EQ(getGroup("db")["status"]["updateRevision"], stored["metadata"]["name"]);
    EXPECT_EQ(uids("db"), before);
  };
  leaveAndReturn([] {});
  EXPECT_EQ(get(path).value()["metadata"]["uid"], stored["metadata"]["uid"]);

  // Store the revision without escapes, as older operators did.
  for (const char* field : {"uid", "resourceVersion", "managedFields"})
    stored["metadata"].erase(field);
  leaveAndReturn([&] {
    ASSERT_TRUE(api_->call(k8sclient::Method::kDelete, path, {}, {}, {}, {}));
    ASSERT_TRUE(create(revisions, stored, false));
  });
  EXPECT_GT(get(path).value()["revision"], stored["revision"]);
}

TEST_F(FeaturesIt, ABudgetOfASingleReplicaBlocksEvictionsUnlessTheSpecAllowsThem) {
  createGroup("db", {{"replicas", 1}});
  awaitRest("db");
  EXPECT_EQ(budget("db-0")["spec"]["minAvailable"], 1);
  const auto before = uids("db");
  changeGroup("db", imagePatch("example.test/db:2"));
  await("db", "Progressing", "False/WaitingForBudget");
  EXPECT_EQ(uids("db"), before);
  changeGroup("db", {{"disruption", {{"singleReplica", "Allow"}}}});
  await("db", "Ready", "True/AllReady");
  EXPECT_NE(uids("db"), before);
  EXPECT_TRUE(waitFor([&] { return namesOf("poddisruptionbudgets", "db").empty(); }, kPatience));
}

TEST_F(FeaturesIt, LearnersCountInTheBudgetAndNotInTheQuorum) {
  createGroup("db", {{"replicas", 5}, {"consensus", {{"voters", 3}}}});
  awaitRest("db");
  // Three of the five pods are voters, and only one voter may be unavailable.
  EXPECT_EQ(budget("db-0")["spec"]["minAvailable"], 4);
  const Json shard = getGroup("db")["status"]["shards"][0];
  EXPECT_EQ(shard["available"], 5);
  EXPECT_EQ(shard["minHealthy"], 2);
  setReady("db-0-0", false);
  setReady("db-0-1", false);
  await("db", "Available", "False/QuorumLost");
  // Three members are available, but only one of them is a voter.
  const std::string headroom = "stowage_shard_headroom_min{group=\"db\",namespace=\"" + ns_ + "\"}";
  EXPECT_EQ(operator_->metric(headroom, metricsToken(cluster_, ns_)), -1);
  setReady("db-0-0", true);
  setReady("db-0-1", true);
  awaitRest("db");
}

TEST_F(FeaturesIt, OrdinalDescendingIgnoresRolesAndAnUnreadyPodIsRecreated) {
  Json spec = {{"recovery", {{"memberReadyTimeoutSeconds", 2}}}};
  spec["updateStrategy"]["rollingUpdate"] = {{"order", "OrdinalDescending"},
                                             {"podUpdatePolicy", "Recreate"}};
  createGroup("db", spec);
  awaitRest("db");
  setLabel("db-0-2", "stowage.dev/role", "leader");
  const std::size_t mark = auditMark(cluster_);
  changeGroup("db", imagePatch("example.test/db:2"));
  awaitRest("db");
  EXPECT_THAT(removals(mark), ElementsAre("db-0-2", "db-0-1", "db-0-0"));
  const std::string before = uids("db").at("db-0-1");
  setReady("db-0-1", false);
  EXPECT_TRUE(waitFor(
      [&] {
        const auto now = uids("db");
        return now.contains("db-0-1") && now.at("db-0-1") != before;
      },
      kPatience));
  awaitRest("db");
}

// The flag --scheduler-name is meant for clusters without Stowage's scheduler.
TEST_F(FeaturesIt, NewMembersUseTheSchedulerNameFlag) {
  createGroup("db", Json::object());
  awaitRest("db");
  const auto before = uids("db");
  operator_.reset();
  operator_ = startOperator({"--leader-elect=false", "--scheduler-name", "theirs"});
  ASSERT_TRUE(operator_->waitReady());
  changeGroup("db", {{"replicas", 5}});
  EXPECT_TRUE(waitFor([&] { return pods("db").size() == 5; }, kPatience));
  const auto now = pods("db");
  EXPECT_EQ(now.at("db-0-4")["spec"]["schedulerName"], "theirs");
  for (const auto& [name, uid] : before) EXPECT_EQ(now.at(name)["metadata"]["uid"], uid) << name;
}

// With terminationOrder Unordered, the group has no finalizer, and the garbage collector deletes
// its pods and claims.
TEST_F(FeaturesIt, WithWhenDeletedDeleteClaimsAreDeletedWithTheGroup) {
  const Json claim = {{"name", "data"},
                      {"spec",
                       {{"accessModes", Json::array({"ReadWriteOnce"})},
                        {"storageClassName", ns_},
                        {"resources", {{"requests", {{"storage", "1Gi"}}}}}}}};
  createGroup("db", {{"terminationOrder", "Unordered"},
                     {"volumeClaimTemplates", Json::array({claim})},
                     {"persistentVolumeClaimRetentionPolicy", {{"whenDeleted", "Delete"}}}});
  // The claims have no volumes, so the pods stay pending.
  EXPECT_TRUE(waitFor([&] { return pods("db").size() == 3; }, kPatience));
  EXPECT_THAT(namesOf("persistentvolumeclaims", "db"), SizeIs(3));
  EXPECT_FALSE(getGroup("db")["metadata"].contains("finalizers"));
  const std::size_t mark = auditMark(cluster_);
  ASSERT_EQ(cluster_.kubectl({"delete", "sfg", "db", "-n", ns_, "--timeout=60s"}).exit_code, 0);
  EXPECT_TRUE(waitFor([&] { return namesOf("pods", "db").empty(); }, kPatience));
  EXPECT_TRUE(waitFor([&] { return namesOf("persistentvolumeclaims", "db").empty(); }, kPatience));
  EXPECT_THAT(removals(mark), IsEmpty());
}

}  // namespace
}  // namespace stowage::testing
