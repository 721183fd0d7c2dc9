// The operator does not delete a pod if the member could not be recreated with its data. Every
// write is checked against the invariants.
#include <gmock/gmock.h>

#include "unit/statefulgroup/reconcile/volumes_fixture.h"

namespace stowage::testing {
namespace {

using statefulgroup::Answer;
using statefulgroup::ObservedNode;
using statefulgroup::Resource;
using std::chrono::seconds;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;

Answer refusedWith(const std::string& message) {
  return failedWith(base::Code::kForbidden, message);
}

class GroupRecreation : public GroupVolumes {
 protected:
  // Acts like `kubectl delete pvc`. The claim stays terminating as long as a pod uses it.
  void deleteClaim(const std::string& name) {
    asAnotherClient([&] {
      cluster.patch({Resource::kClaims, "ns", name}, "",
                    R"({"metadata": {"finalizers": ["kubernetes.io/pvc-protection"]}})");
      cluster.remove({Resource::kClaims, "ns", name}, {});
    });
  }
  // Removes a terminating claim, as Kubernetes does once no pod uses it.
  void finishDeletion(const std::string& name) {
    SimulatedCluster::Objects objects = cluster.objects();
    objects.erase({Resource::kClaims, name});
    cluster.restore(std::move(objects), cluster.version());
  }
  void askForReplacement(const std::string& pod) {
    asAnotherClient([&] {
      cluster.patch({Resource::kPods, "ns", pod}, "",
                    R"({"metadata": {"annotations": {"stowage.dev/replace": "now"}}})");
    });
  }
  static Json withNewTemplate() {
    Json more = claimsOf("1Gi");
    Json log = more["volumeClaimTemplates"][0];
    log["name"] = "log";
    more["volumeClaimTemplates"].push_back(std::move(log));
    return more;
  }
  std::string message(const std::string& type) {
    const Json conditions = status()["conditions"];
    for (const Json& one : conditions) {
      if (one["type"] == type) return one.value("message", "");
    }
    return {};
  }
};

// With a StatefulSet, restarting a pod whose claim is being deleted loses the data
// (kubernetes#89910).
TEST_F(GroupRecreation, AnUpdateKeepsThePodsOfDeletedClaims) {
  put(1, 3, withClaims());
  for (const std::string& claim : claims()) deleteClaim(claim);
  settle();
  EXPECT_EQ(condition("Degraded"), "True/ClaimTerminating");
  EXPECT_THAT(message("Degraded"), HasSubstr("claim data-db-0-0 is being deleted, and 2 more"));
  EXPECT_THAT(events.lines, Contains(HasSubstr("Warning ClaimTerminating")));
  takeRemovals();
  Json next = withClaims(withImage("example.test/db:2"));
  put(1, 3, next);
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_EQ(condition("Progressing"), "False/RecreationBlocked");
  EXPECT_THAT(message("Progressing"), HasSubstr("claim data-db-0-2 is being deleted"));
  EXPECT_THAT(message("Ready"), HasSubstr("kubectl stowage replace db-0-2 -n ns"));
  // With this annotation a user asks for an empty volume.
  askForReplacement("db-0-1");
  settle();
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-1"));
  finishDeletion("data-db-0-1");
  settle();
  EXPECT_EQ(status()["updateRevision"], revisionOf("db-0-1"));
  EXPECT_THAT(takeRemovals(), IsEmpty());
}

// A user may take days to resolve this. In the meantime, the operator must not plan a pod deletion
// in every reconcile and then cancel it after reading from the API server.
TEST_F(GroupRecreation, AnUpdateThatADeletedClaimBlocksReadsNoPods) {
  put(1, 3, withClaims());
  deleteClaim("data-db-0-2");
  put(1, 3, withClaims(withImage("example.test/db:2")));
  cluster.no_reads[Resource::kPods] = failedWith(base::Code::kTimeout, "timeout");
  EXPECT_EQ(pass().error, "");
  EXPECT_EQ(condition("Progressing"), "False/RecreationBlocked");
}

TEST_F(GroupRecreation, AClaimWhoseDeletionTheCachesDoNotShowKeepsItsPod) {
  put(1, 3, withClaims());
  takeRemovals();
  cluster.putGroup("db", groupSpec(1, 3, withClaims(withImage("example.test/db:2"))));
  pass();  // creates the revision
  view.sync(cluster);
  for (const std::string& claim : claims()) deleteClaim(claim);
  passOnOldCaches();
  settle();
  EXPECT_THAT(takeRemovals(), IsEmpty());
}

TEST_F(GroupRecreation, AnUnreadyPodIsNotDeletedWhileItsClaimIsTerminating) {
  put(1, 3, withClaims());
  deleteClaim("data-db-0-1");
  unready = {"db-0-1"};
  settle();
  clock.advance(std::chrono::minutes(2));
  takeRemovals();
  put(1, 3, withClaims(withImage("example.test/db:2")));
  EXPECT_THAT(takeRemovals(), Not(Contains("db-0-1")));
  EXPECT_THAT(message("Progressing"), HasSubstr("claim data-db-0-1 is being deleted"));
}

// Kubernetes keeps the volume as long as the Failed pod exists.
TEST_F(GroupRecreation, AFailedPodIsNotDeletedWhileItsClaimIsTerminating) {
  put(1, 3, withClaims());
  deleteClaim("data-db-0-1");
  takeRemovals();
  cluster.end("db-0-1", "Failed");
  settle();
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_THAT(message("Ready"), HasSubstr("kubectl stowage replace db-0-1 -n ns"));
  askForReplacement("db-0-1");
  settle();
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-1"));
}

TEST_F(GroupRecreation, APodOnAFencedNodeIsNotDeletedWhileItsClaimIsTerminating) {
  Json more = withClaims();
  more["recovery"] = {{"nodeLoss", "ReplaceWhenFenced"}, {"nodeLossGraceSeconds", 60}};
  put(1, 3, more);
  deleteClaim("data-db-0-1");
  takeRemovals();
  const std::string node =
      (*cluster.find(Resource::kPods, "db-0-1"))["spec"]["nodeName"].get<std::string>();
  view.nodes[base::Symbol(node)] = {ObservedNode::State::kFenced, clock.wallNow(), {}};
  unready = {"db-0-1"};
  cluster.setReady("db-0-1", false);
  clock.advance(seconds(61));
  settle();
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_THAT(message("Progressing"), HasSubstr("claim data-db-0-1 is being deleted"));
}

TEST_F(GroupRecreation, HibernationKeepsThePodsOfDeletedClaims) {
  put(1, 3, withClaims());
  deleteClaim("data-db-0-1");
  takeRemovals();
  Json asleep = withClaims();
  asleep["runPolicy"] = "Hibernated";
  put(1, 3, asleep);
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-0", "db-0-2"));
  EXPECT_EQ(condition("Hibernated"), "False/Stopping");
  EXPECT_THAT(message("Ready"), HasSubstr("claim data-db-0-1 is being deleted"));
  askForReplacement("db-0-1");
  settle();
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-1"));
  EXPECT_EQ(condition("Hibernated"), "True/Hibernated");
}

TEST_F(GroupRecreation, ADeletedGroupStopsThePodsOfDeletedClaims) {
  Json in_order = withClaims();
  in_order["terminationOrder"] = "RoleAware";
  put(1, 3, in_order);
  deleteClaim("data-db-0-1");
  takeRemovals();
  cluster.deleteGroup("db");
  settle();
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-0", "db-0-1", "db-0-2"));
}

TEST_F(GroupRecreation, AMemberThatServesWithALostVolumeIsReportedAndKeepsItsPod) {
  put(1, 3, withClaims());
  cluster.setClaimStatus("data-db-0-2", {{"phase", "Lost"}});
  settle();
  EXPECT_EQ(condition("Degraded"), "True/VolumeLost");
  EXPECT_EQ(condition("Ready"), "True/AllReady");
  takeRemovals();
  put(1, 3, withClaims(withImage("example.test/db:2")));
  askForReplacement("db-0-2");
  settle();
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_THAT(message("Progressing"), HasSubstr("claim data-db-0-2 has lost its volume"));
  // Once the user has deleted the claim, the pod is replaced so that it can get a new claim.
  deleteClaim("data-db-0-2");
  settle();
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-2"));
}

TEST_F(GroupRecreation, TheClaimsOfANewTemplateAreCreatedBeforeAPodIsDeleted) {
  put(1, 3, claimsOf("1Gi"));
  takeRemovals();
  cluster.no_claims = refusedWith("exceeded quota: few, requested: persistentvolumeclaims=1");
  put(1, 3, withNewTemplate());
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_EQ(condition("Progressing"), "False/RecreationBlocked");
  EXPECT_THAT(message("Progressing"), HasSubstr("claim log-db-0-2 cannot be created: exceeded"));
  cluster.no_claims.reset();
  clock.advance(seconds(6));
  settle();
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-2", "db-0-1", "db-0-0"));
  EXPECT_EQ(condition("Ready"), "True/AllReady");
}

TEST_F(GroupRecreation, NoPodIsDeletedWhileAClaimOfTheNewTemplateBelongsToAnotherOwner) {
  put(1, 3, claimsOf("1Gi"));
  takeRemovals();
  asAnotherClient([&] {
    cluster.create({Resource::kClaims, "ns", "log-db-0-2"},
                   R"({"metadata": {"ownerReferences": [{"apiVersion": "v1", "kind": "Archive",
                       "name": "old", "uid": "x", "controller": true}]}})",
                   statefulgroup::DryRun::kNo);
  });
  put(1, 3, withNewTemplate());
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_THAT(message("Progressing"),
              HasSubstr("claim log-db-0-2 already exists and belongs to Archive/old"));
  asAnotherClient([&] { cluster.remove({Resource::kClaims, "ns", "log-db-0-2"}, {}); });
  clock.advance(seconds(6));
  settle();
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-2", "db-0-1", "db-0-0"));
}

TEST_F(GroupRecreation, NewClaimsMustBeBoundBeforeAPodIsDeletedExceptWithWaitForFirstConsumer) {
  put(1, 3, claimsOf("1Gi"));
  takeRemovals();
  const auto setClass = [&](const char* mode) {
    SimulatedCluster::Objects objects = cluster.objects();
    objects[{Resource::kStorageClasses, "fast"}] = {
        {"metadata", {{"name", "fast"}}}, {"provisioner", "x"}, {"volumeBindingMode", mode}};
    cluster.restore(std::move(objects), cluster.version());
  };
  asAnotherClient([&] {
    cluster.create({Resource::kClaims, "ns", "log-db-0-2"},
                   R"({"metadata": {}, "spec": {"storageClassName": "fast"}})",
                   statefulgroup::DryRun::kNo);
  });
  cluster.setClaimStatus("log-db-0-2", {{"phase", "Pending"}});
  put(1, 3, withNewTemplate());
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_THAT(message("Progressing"), HasSubstr("there is no storage class fast"));
  setClass("Immediate");
  clock.advance(seconds(6));
  settle();
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_THAT(message("Progressing"), HasSubstr("claim log-db-0-2 is not bound yet"));
  setClass("WaitForFirstConsumer");
  clock.advance(seconds(6));
  settle();
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-2", "db-0-1", "db-0-0"));
}

TEST_F(GroupRecreation, NoPodIsDeletedWhileAdmissionRefusesTheNextOne) {
  put(1, 3);
  takeRemovals();
  cluster.admission = [](const Json&) { return "failed calling webhook"; };
  askForReplacement("db-0-1");
  settle();
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_EQ(condition("Progressing"), "False/RecreationBlocked");
  EXPECT_THAT(message("Progressing"), HasSubstr("failed calling webhook"));
  cluster.admission = nullptr;
  clock.advance(seconds(31));
  settle();
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-1"));
  // Scaling in still works, because leaving members need no new pod.
  cluster.admission = [](const Json&) { return "failed calling webhook"; };
  put(1, 1);
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-2", "db-0-1"));
}

TEST_F(GroupRecreation, TheOldPodDoesNotCountAgainstTheQuota) {
  put(1, 3);
  takeRemovals();
  cluster.trial =
      refusedWith("exceeded quota: q, requested: pods=1, used: pods=3, limited: pods=2");
  put(1, 3, withImage("example.test/db:2"));
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_THAT(message("Progressing"), HasSubstr("exceeded quota: q"));
  cluster.trial =
      refusedWith("exceeded quota: q, requested: pods=1, used: pods=3, limited: pods=3");
  clock.advance(seconds(31));
  settle();
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-2", "db-0-1", "db-0-0"));
}

TEST_F(GroupRecreation, ADryRunThatTimesOutIsNotReportedAsARefusal) {
  put(1, 3);
  takeRemovals();
  cluster.trial = failedWith(base::Code::kTimeout, "no answer in time");
  askForReplacement("db-0-1");
  for (int i = 0; i < 3; ++i) pass();
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_THAT(message("Progressing"),
              HasSubstr("db-0-1 keeps its pod: the dry run of the next one failed: no answer"));
  cluster.trial.reset();
  clock.advance(seconds(31));
  settle();
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-1"));
}

TEST_F(GroupRecreation, AFailedQuotaReadBlocksPodDeletionUnlessTheErrorIsForbidden) {
  put(1, 3);
  takeRemovals();
  cluster.trial =
      refusedWith("exceeded quota: q, requested: pods=1, used: pods=3, limited: pods=3");
  cluster.no_reads[Resource::kQuotas] = failedWith(base::Code::kTimeout, "timeout");
  cluster.putGroup("db", groupSpec(1, 3, withImage("example.test/db:2")));
  for (int i = 0; i < 5; ++i) pass();
  EXPECT_THAT(takeRemovals(), IsEmpty());
  cluster.no_reads[Resource::kQuotas] = failedWith(base::Code::kForbidden, "forbidden");
  settle();
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-2", "db-0-1", "db-0-0"));
}

// The dry run's error names only quota "q". The operator must check the other quotas itself.
TEST_F(GroupRecreation, AnExceededQuotaCountsEvenIfTheApiServerNamesAnother) {
  const auto withLimit = [](const char* cpu) {
    Json spec = withImage("example.test/db:1");
    spec["template"]["spec"]["containers"][0]["resources"] = {{"limits", {{"cpu", cpu}}}};
    return spec;
  };
  const auto setQuota = [&](const char* cpu) {
    SimulatedCluster::Objects objects = cluster.objects();
    objects[{Resource::kQuotas, "cpu"}] = {
        {"metadata", {{"name", "cpu"}}},
        {"status", {{"hard", {{"requests.cpu", cpu}}}, {"used", {{"requests.cpu", "3"}}}}}};
    cluster.restore(std::move(objects), cluster.version());
  };
  put(1, 3, withLimit("1"));
  takeRemovals();
  cluster.trial =
      refusedWith("exceeded quota: q, requested: pods=1, used: pods=3, limited: pods=3");
  setQuota("3999m");
  put(1, 3, withLimit("2"));
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_THAT(message("Progressing"), HasSubstr("exceeded quota: cpu"));
  setQuota("4");
  clock.advance(seconds(31));
  settle();
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-2", "db-0-1", "db-0-0"));
}

}  // namespace
}  // namespace stowage::testing
