// A group adopts a claim together with the pod that uses it. It adopts a claim that no pod uses
// only if no other workload has a right to it. Otherwise, deleting a group that has `whenDeleted:
// Delete` would delete another workload's data.
#include <gmock/gmock.h>

#include "testing/statefulgroup/simulated_objects.h"
#include "testing/statefulgroup/simulated_statefulsets.h"
#include "unit/statefulgroup/reconcile/volumes_fixture.h"

namespace stowage::testing {
namespace {

using statefulgroup::Resource;
using std::chrono::seconds;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;

class ClaimRights : public GroupVolumes {
 protected:
  static Json deletesClaims(Json more = Json::object()) {
    more["persistentVolumeClaimRetentionPolicy"]["whenDeleted"] = "Delete";
    return withClaims(std::move(more));
  }
  static Json likeAStatefulSet() { return deletesClaims({{"naming", "StatefulSet"}}); }

  static Json hibernated() {
    Json more = likeAStatefulSet();
    more["runPolicy"] = "Hibernated";
    return more;
  }
  [[nodiscard]] double readsOfStatefulSets() const {
    return metrics.value("stowage_live_reads_total", "resource=statefulsets");
  }

  void runStatefulSet(int replicas) {
    sets.put("db", replicas);
    for (int i = 0; i < 3; ++i) {
      sets.reconcile();
      kubelet();
    }
  }
  Json metaOf(const std::string& claim) {
    const Json* found = cluster.find(Resource::kClaims, claim);
    return found == nullptr ? Json() : (*found)["metadata"];
  }
  void patchClaim(const std::string& name, const Json& metadata) {
    asAnotherClient([&] {
      cluster.patch({Resource::kClaims, "ns", name}, "", Json{{"metadata", metadata}}.dump());
    });
  }
  void createClaim(const std::string& name, const Json& labels = Json::object()) {
    asAnotherClient([&] {
      cluster.create({Resource::kClaims, "ns", name},
                     Json{{"metadata", {{"labels", labels}}}}.dump(), statefulgroup::DryRun::kNo);
    });
  }
  void createPod(const std::string& name, const Json& pod) {
    asAnotherClient([&] {
      cluster.create({Resource::kPods, "ns", name}, pod.dump(), statefulgroup::DryRun::kNo);
    });
  }
  Json groupMeta(const std::string& name = "db") {
    return (*cluster.find(Resource::kGroups, name))["metadata"];
  }
  // Labels and owns a claim only because its name matches, as an older operator did.
  void takeByName(const std::string& claim, int ordinal, const std::string& group = "db") {
    const Json meta = groupMeta(group);
    patchClaim(claim, {{"labels",
                        {{"stowage.dev/group", group},
                         {"stowage.dev/group-uid", meta["uid"]},
                         {"stowage.dev/shard", "0"},
                         {"stowage.dev/ordinal", std::to_string(ordinal)}}},
                       {"ownerReferences", Json::array({{{"apiVersion", "stowage.dev/v1alpha1"},
                                                         {"kind", "StatefulGroup"},
                                                         {"name", group},
                                                         {"uid", meta["uid"]}}})}});
  }
  bool isOwned(const std::string& claim) {
    return !metaOf(claim).value("ownerReferences", Json::array()).empty();
  }
  void again() {
    clock.advance(seconds(31));
    settle();
  }

  SimulatedStatefulSets sets{cluster};
};

TEST_F(ClaimRights, ARunningStatefulSetKeepsItsClaimsWhenAGroupOfItsNameIsCreatedAndDeleted) {
  runStatefulSet(3);
  const Json before = metaOf("data-db-0");
  put(1, 3, likeAStatefulSet());
  EXPECT_THAT(reason(), HasSubstr("pod db-0 already exists and belongs to StatefulSet/db"));
  for (const std::string& name : claims())
    EXPECT_EQ(metaOf(name)["labels"], before["labels"]) << name;
  cluster.deleteGroup("db");
  settle();
  EXPECT_EQ(metaOf("data-db-0"), before);
  EXPECT_THAT(claims(), SizeIs(3));
}

TEST_F(ClaimRights, AStatefulSetThatIsScaledToZeroKeepsItsClaims) {
  runStatefulSet(3);
  runStatefulSet(0);
  put(1, 3, likeAStatefulSet());
  EXPECT_THAT(reason(), HasSubstr("claim data-db-0 already exists and belongs to StatefulSet/db"));
  EXPECT_THAT(events.lines, Contains(HasSubstr("Warning NameConflict claim data-db-0")));
  EXPECT_THAT(pods(), IsEmpty());
  for (const std::string& name : claims()) EXPECT_FALSE(isOwned(name)) << name;
  // Orphan the StatefulSet's objects, as docs/guides/migration.md describes.
  sets.remove("db", SimulatedStatefulSets::Cascade::kOrphan);
  again();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  for (const std::string& name : claims()) EXPECT_TRUE(isOwned(name)) << name;
}

TEST_F(ClaimRights, PodsThatAStatefulSetLeftBehindAreAdoptedWithTheirClaims) {
  cluster.on_write = nullptr;  // the invariant checker only understands sharded names
  runStatefulSet(3);
  const std::string uid = metaOf("data-db-1")["uid"];
  sets.remove("db", SimulatedStatefulSets::Cascade::kOrphan);
  put(1, 3, likeAStatefulSet());
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  EXPECT_EQ(metaOf("data-db-1")["uid"], uid);
  for (const std::string& name : claims()) {
    EXPECT_TRUE(isOwned(name)) << name;
    EXPECT_EQ(metaOf(name)["labels"]["stowage.dev/group-uid"], groupMeta()["uid"]) << name;
  }
}

TEST_F(ClaimRights, AnotherGroupKeepsTheClaimsOfAMemberThatHasNoPod) {
  cluster.putGroup("db-0", groupSpec(1, 1, likeAStatefulSet()));
  createClaim("data-db-0-0",
              {{"stowage.dev/group", "db-0"}, {"stowage.dev/group-uid", groupMeta("db-0")["uid"]}});
  const Json before = metaOf("data-db-0-0");
  put(1, 3, deletesClaims());
  EXPECT_THAT(reason(), HasSubstr("belongs to StatefulGroup/db-0"));
  EXPECT_EQ(metaOf("data-db-0-0"), before);
  EXPECT_THAT(pods(), ElementsAre("db-0-1", "db-0-2"));
  cluster.deleteGroup("db-0");
  again();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  EXPECT_TRUE(isOwned("data-db-0-0"));
}

TEST_F(ClaimRights, AClaimThatAnyPodMountsWaitsUntilThatPodHasEnded) {
  createClaim("data-db-0-1");
  createPod("a", podUsing("other", {}));
  createPod("b", podUsing("other", {}));
  createPod("copy", podUsing("data-db-0-1", {}));
  put(1, 3, deletesClaims());
  EXPECT_THAT(reason(), HasSubstr("claim data-db-0-1 already exists and belongs to pod copy"));
  EXPECT_FALSE(isOwned("data-db-0-1"));
  cluster.end("copy", "Succeeded");
  again();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

// The RBAC role of an older chart does not allow reading StatefulSets.
TEST_F(ClaimRights, WithoutTheRightToReadStatefulSetsOnlyNewClaimsAreUsed) {
  cluster.no_reads[Resource::kStatefulSets] =
      failedWith(base::Code::kForbidden, "statefulsets.apps is forbidden");
  createClaim("data-db-0-1");
  put(1, 3, deletesClaims());
  EXPECT_THAT(pods(), ElementsAre("db-0-0", "db-0-2"));
  EXPECT_THAT(reason(), HasSubstr("statefulsets.apps is forbidden"));
  EXPECT_FALSE(isOwned("data-db-0-1"));
  // The group's own claims can be used without reading StatefulSets.
  cluster.end("db-0-0", "Failed");
  settle();
  EXPECT_TRUE(cluster.isReady("db-0-0"));
  EXPECT_TRUE(isOwned("data-db-0-0"));
  cluster.no_reads.clear();
  again();
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

// A group finds the claims of an earlier group if it is restored from a backup, or is deleted with
// --cascade=orphan and created again.
TEST_F(ClaimRights, ClaimsOfAnEarlierGroupAreAdoptedWithTheirPods) {
  put(1, 3, deletesClaims());
  const std::string before = uidOf("db-0-1");
  cluster.orphanAll("db");
  patchClaim("data-db-0-2", {{"labels", nullptr}});
  put(1, 3, deletesClaims());
  EXPECT_EQ(uidOf("db-0-1"), before);
  for (const std::string& name : claims()) {
    EXPECT_TRUE(isOwned(name)) << name;
    EXPECT_EQ(metaOf(name)["labels"]["stowage.dev/group-uid"], groupMeta()["uid"]) << name;
  }
  cluster.deleteGroup("db");
  settle();
  EXPECT_THAT(claims(), IsEmpty());
}

// The claim has lost its labels, so changes to it trigger no reconcile. The operator retries only
// if the reconcile returns an error.
TEST_F(ClaimRights, AClaimThatCannotBeReadFailsTheReconcile) {
  put(1, 3, deletesClaims());
  patchClaim("data-db-0-2", {{"labels", nullptr}});
  cluster.no_reads[Resource::kClaims] = failedWith(base::Code::kTimeout, "timeout");
  EXPECT_THAT(pass().error, HasSubstr("reading claim data-db-0-2"));
  cluster.no_reads.clear();
  settle();
  EXPECT_EQ(metaOf("data-db-0-2")["labels"]["stowage.dev/group-uid"], groupMeta()["uid"]);
}

TEST_F(ClaimRights, ClaimsThatWereAdoptedByNameAreReleased) {
  runStatefulSet(3);
  const Json before = metaOf("data-db-0").value("labels", Json::object());
  for (const char* policy : {"Running", "Hibernated"}) {
    Json more = likeAStatefulSet();
    more["runPolicy"] = policy;
    cluster.putGroup("db", groupSpec(1, 3, more));
    for (int i = 0; i < 3; ++i) takeByName("data-db-" + std::to_string(i), i);
    restart();
    settle();
    EXPECT_THAT(events.lines,
                Contains(HasSubstr("released claim data-db-0: pod db-0 of StatefulSet/db "
                                   "uses it")));
    for (const std::string& name : claims()) {
      EXPECT_FALSE(isOwned(name)) << name << policy;
      EXPECT_EQ(metaOf(name).value("labels", Json::object()), before) << name << policy;
    }
    events.lines.clear();
    cluster.deleteGroup("db");
    settle();
    EXPECT_THAT(claims(), SizeIs(3)) << policy;
  }
}

// The claims could belong to either the group or the StatefulSet. The group gives up its ownership,
// so that the data is kept and either workload can start.
TEST_F(ClaimRights, ClaimsThatAnIdleStatefulSetWouldUseAreNotDeletedWithAHibernatedGroup) {
  put(1, 3, likeAStatefulSet());
  Json more = likeAStatefulSet();
  more["runPolicy"] = "Hibernated";
  put(1, 3, more);
  sets.put("db", 0);
  restart();
  settle();
  for (const std::string& name : claims()) EXPECT_FALSE(isOwned(name)) << name;
  put(1, 3, likeAStatefulSet());
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  for (const std::string& name : claims()) EXPECT_FALSE(isOwned(name)) << name;
  sets.remove("db", SimulatedStatefulSets::Cascade::kOrphan);
  settle();
  for (const std::string& name : claims()) EXPECT_TRUE(isOwned(name)) << name;
}

TEST_F(ClaimRights, ClaimsThatAStatefulSetNowUsesAreNotDeletedWithAHibernatedGroup) {
  put(1, 3, likeAStatefulSet());
  put(1, 3, hibernated());
  for (const std::string& name : claims()) EXPECT_TRUE(isOwned(name)) << name;
  runStatefulSet(3);
  cluster.deleteGroup("db");
  settle();
  EXPECT_EQ(cluster.find(Resource::kGroups, "db"), nullptr);
  EXPECT_THAT(claims(), SizeIs(3));
  EXPECT_THAT(pods(), SizeIs(3));
}

// If the group has no finalizer, or is deleted with --cascade=foreground, the garbage collector
// deletes its claims without waiting for the operator.
TEST_F(ClaimRights, ClaimsThatAStatefulSetNowUsesAreReleasedWhileTheGroupIsHibernated) {
  put(1, 3, likeAStatefulSet());
  Json more = hibernated();
  more["terminationOrder"] = "Unordered";
  put(1, 3, more);
  clock.advance(std::chrono::minutes(11));
  settle();
  for (const std::string& name : claims()) EXPECT_TRUE(isOwned(name)) << name;
  const double reads = readsOfStatefulSets();
  clock.advance(std::chrono::minutes(5));
  settle();
  EXPECT_EQ(readsOfStatefulSets(), reads);
  runStatefulSet(3);
  clock.advance(std::chrono::minutes(6));
  settle();
  for (const std::string& name : claims()) EXPECT_FALSE(isOwned(name)) << name;
  cluster.deleteGroup("db");
  settle();
  EXPECT_THAT(claims(), SizeIs(3));
}

TEST_F(ClaimRights, AStatefulSetIsFoundAsSoonAsTheApiServerAnswersAgain) {
  put(1, 3, likeAStatefulSet());
  put(1, 3, hibernated());
  runStatefulSet(3);
  clock.advance(std::chrono::minutes(11));
  cluster.no_reads[Resource::kStatefulSets] = failedWith(base::Code::kTimeout, "timeout");
  pass();
  for (const std::string& name : claims()) EXPECT_TRUE(isOwned(name)) << name;
  cluster.no_reads.clear();
  settle();
  for (const std::string& name : claims()) EXPECT_FALSE(isOwned(name)) << name;
}

TEST_F(ClaimRights, AClaimTakenFromAnotherGroupIsReturned) {
  cluster.putGroup("db-0", groupSpec(1, 1, likeAStatefulSet()));
  createClaim("data-db-0-0");
  Json pod = podUsing("data-db-0-0", controllerReference("StatefulGroup",
                                                         *cluster.find(Resource::kGroups, "db-0")));
  pod["metadata"]["labels"] = {{"stowage.dev/group", "db-0"},
                               {"stowage.dev/group-uid", groupMeta("db-0")["uid"]}};
  createPod("db-0-0", pod);
  cluster.putGroup("db", groupSpec(1, 3, deletesClaims()));
  takeByName("data-db-0-0", 0);
  settle();
  EXPECT_FALSE(isOwned("data-db-0-0"));
  EXPECT_EQ(metaOf("data-db-0-0")["labels"]["stowage.dev/group"], "db-0");
  EXPECT_THAT(reason(), HasSubstr("pod db-0-0 already exists and belongs to StatefulGroup/db-0"));
}

}  // namespace
}  // namespace stowage::testing
