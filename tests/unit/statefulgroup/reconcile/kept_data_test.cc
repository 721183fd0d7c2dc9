// Tests that no update separates a member from its claims, or from the node that has its volume.
#include <gmock/gmock.h>

#include "testing/statefulgroup/simulated_objects.h"
#include "testing/statefulgroup/simulated_statefulsets.h"
#include "unit/statefulgroup/reconcile/volumes_fixture.h"

namespace stowage::testing {
namespace {

using statefulgroup::Resource;
using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::SizeIs;

constexpr const char* kZone = "topology.kubernetes.io/zone";

class KeptData : public GroupTest {
 protected:
  KeptData() { mount({"data"}); }

  Json& container() { return spec_["template"]["spec"]["containers"][0]; }
  void mount(std::initializer_list<const char*> volumes, const char* field = "volumeMounts") {
    container().erase("volumeMounts");
    for (const char* name : volumes)
      container()[field].push_back({{"name", name}, {"mountPath", std::string("/") + name}});
  }
  void addTemplate(const char* name) {
    Json added = spec_["volumeClaimTemplates"][0];
    added["name"] = name;
    spec_["volumeClaimTemplates"].push_back(std::move(added));
  }
  void annotate(Resource resource, const std::string& name, const Json& annotations) {
    const Json patch = {{"metadata", {{"annotations", annotations}}}};
    asAnotherClient([&] { cluster.patch({resource, "ns", name}, "", patch.dump()); });
  }
  std::string message(const std::string& type) {
    const Json conditions = status()["conditions"];
    for (const Json& one : conditions) {
      if (one["type"] == type) return one.value("message", "");
    }
    return {};
  }
  void expectRefusal(const std::string& claim) {
    put(spec_);
    EXPECT_EQ(condition("TemplateValid"), "False/Rejected");
    EXPECT_EQ(condition("Ready"), "False/TemplateInvalid");
    EXPECT_THAT(message("Ready"), AllOf(HasSubstr(claim), HasSubstr("stowage.dev/unmount")));
    EXPECT_THAT(takeRemovals(), IsEmpty());
  }
  void expectRollout(std::size_t pods = 3) {
    put(spec_);
    EXPECT_EQ(condition("Ready"), "True/AllReady") << message("Ready");
    EXPECT_THAT(takeRemovals(), SizeIs(pods));
  }
  // Leaves the pods and claims of a StatefulSet that was deleted with --cascade=orphan.
  void orphanStatefulSet() {
    statefulsets_.put("db", 3);
    statefulsets_.reconcile();
    asAnotherClient([&] {
      for (const std::string& pod : pods())
        cluster.patch({Resource::kPods, "ns", pod}, "",
                      Json{{"spec", spec_["template"]["spec"]}}.dump());
    });
    kubelet();
    statefulsets_.remove("db", SimulatedStatefulSets::Cascade::kOrphan);
    spec_["naming"] = "StatefulSet";
  }
  // Puts the pods on nodes of one zone, and ties each claim to the label `key` of its node.
  void tieVolumes(const std::string& key, const std::vector<std::string>& hosts) {
    for (std::size_t i = 0; i < hosts.size(); ++i) {
      const std::string pod = "db-0-" + std::to_string(i);
      kubeapi::Labels& labels = view.nodes[base::Symbol("node-of-" + pod)].labels;
      labels.set("kubernetes.io/hostname", base::Symbol(hosts[i]));
      labels.set(kZone, "a");
      labels.set("topology.gke.io/zone", "a");
      labels.set("topology.kubernetes.io/region", "r");
      const Json term = {{"key", key},
                         {"operator", "In"},
                         {"values", Json::array({key.ends_with("zone") ? "a" : hosts[i]})}};
      Json volume = {{"metadata", {{"name", "pv-" + pod}}}};
      volume["spec"]["nodeAffinity"]["required"]["nodeSelectorTerms"][0]["matchExpressions"][0] =
          term;
      cluster.bindClaim("data-" + pod, "pv-" + pod);
      cluster.setVolume("pv-" + pod, volume);
    }
  }

  Json spec_ = groupSpec(1, 3, withClaims());
  SimulatedStatefulSets statefulsets_{cluster};
};

TEST_F(KeptData, ATemplateThatLosesItsMountsIsRefusedUntilTheClaimIsNamed) {
  put(spec_);
  const std::string revision = revisionOf("db-0-1");
  mount({});
  expectRefusal("data-db-0-0");
  cluster.drain("db-0-1");
  settle();
  EXPECT_EQ(revisionOf("db-0-1"), revision);
  annotate(Resource::kGroups, "db", {{"stowage.dev/unmount", "database,metadata"}});
  expectRefusal("data-db-0-0");
  annotate(Resource::kGroups, "db", {{"stowage.dev/unmount", "log, data"}});
  expectRollout();
  EXPECT_THAT(claims(), SizeIs(3));
}

TEST_F(KeptData, AMountInAnInitContainerDoesNotReplaceThatOfTheService) {
  spec_["template"]["spec"]["initContainers"] = Json::array({container()});
  spec_["template"]["spec"]["initContainers"][0]["name"] = "permissions";
  put(spec_);
  mount({});
  expectRefusal("data-db-0-0");
  mount({"data"});
  spec_["template"]["spec"].erase("initContainers");
  expectRollout();
}

TEST_F(KeptData, ASidecarsMountNeitherReplacesThatOfTheServiceNorIsNeeded) {
  Json& containers = spec_["template"]["spec"]["containers"];
  Json sidecar = container();
  sidecar["name"] = "backup";
  containers.push_back(sidecar);
  put(spec_);
  mount({});
  expectRefusal("data-db-0-0 in container main");
  mount({"data"});
  containers[1].erase("volumeMounts");
  container()["name"] = "renamed";
  expectRollout();
}

TEST_F(KeptData, ADeviceCountsLikeAMount) {
  mount({"data"}, "volumeDevices");
  put(spec_);
  container().erase("volumeDevices");
  expectRefusal("data-db-0-0");
}

TEST_F(KeptData, AnEmptyDirDoesNotReplaceTheClaim) {
  put(spec_);
  spec_.erase("volumeClaimTemplates");
  spec_["template"]["spec"]["volumes"][0] = {{"name", "data"}, {"emptyDir", Json::object()}};
  expectRefusal("data-db-0-0");
}

TEST_F(KeptData, SharedAndUnusedClaimsMayGo) {
  asAnotherClient([&] {
    cluster.create({Resource::kClaims, "ns", "dumps"}, R"({"metadata": {}})",
                   statefulgroup::DryRun::kNo);
  });
  addTemplate("unused");
  spec_["template"]["spec"]["volumes"][0] = {{"name", "dumps"},
                                             {"persistentVolumeClaim", {{"claimName", "dumps"}}}};
  mount({"data", "dumps"});
  put(spec_);
  spec_["template"]["spec"].erase("volumes");
  spec_["volumeClaimTemplates"].erase(1);
  mount({"data"});
  expectRollout();
}

TEST_F(KeptData, MembersWithoutAPodKeepTheirClaimsToo) {
  put(spec_);
  spec_["runPolicy"] = "Hibernated";
  put(spec_);
  takeRemovals();
  mount({});
  put(spec_);
  spec_["runPolicy"] = "Running";
  expectRefusal("data-db-0-0");
  ASSERT_THAT(pods(), SizeIs(3));
  EXPECT_THAT(cluster.find(Resource::kPods, "db-0-0")->dump(),
              HasSubstr("\"mountPath\":\"/data\""));
}

TEST_F(KeptData, AGroupThatWasNeverCompleteKeepsItsClaims) {
  unschedulable = {"db-0-2"};
  put(spec_);
  mount({});
  expectRefusal("data-db-0-0");
}

TEST_F(KeptData, AnAddedClaimCanBeTakenBackOnlyUntilItsRolloutHasFinished) {
  put(spec_);
  const Json before = spec_;
  addTemplate("log");
  mount({"data", "log"});
  const Json after = spec_;
  const auto begin = [&] {
    spec_ = after;
    spec_["updateStrategy"]["rollingUpdate"]["partition"] = 2;
    expectRollout(1);
  };
  begin();
  spec_ = before;
  expectRollout(1);
  begin();
  // `kubectl stowage rollback` restores the template, and keeps the claim templates.
  mount({"data"});
  expectRollout(1);
  spec_ = after;
  expectRollout();
  spec_ = before;
  expectRefusal("log-db-0-0");
}

TEST_F(KeptData, AMigrationWithAnotherNameForTheClaimTemplateChangesNothing) {
  orphanStatefulSet();
  const Json right = spec_;
  spec_["volumeClaimTemplates"][0]["name"] = "store";
  mount({"store"});
  expectRefusal("data-db-0");
  EXPECT_THAT(claims(), ElementsAre("data-db-0", "data-db-1", "data-db-2"));
  spec_ = right;
  expectRollout();
}

TEST_F(KeptData, AdoptedPodsKeepTheirClaimsDuringTheMigration) {
  orphanStatefulSet();
  spec_["updateStrategy"]["type"] = "OnDelete";
  put(spec_);
  mount({});
  expectRefusal("data-db-0");
}

TEST_F(KeptData, ArgoCdDoesNotPruneAdoptedClaims) {
  constexpr const char* kOptions = "/metadata/annotations/argocd.argoproj.io~1sync-options";
  orphanStatefulSet();
  annotate(Resource::kClaims, "data-db-1", {{"argocd.argoproj.io/sync-options", "Prune=confirm"}});
  put(spec_);
  EXPECT_EQ(textAt(*cluster.find(Resource::kClaims, "data-db-0"), kOptions),
            "Prune=false,Delete=false");
  EXPECT_EQ(textAt(*cluster.find(Resource::kClaims, "data-db-1"), kOptions),
            "Prune=confirm,Delete=false");
}

TEST_F(KeptData, ClaimsThatAreDeletedWithTheGroupGetNoOptionsForArgoCd) {
  orphanStatefulSet();
  spec_["persistentVolumeClaimRetentionPolicy"]["whenDeleted"] = "Delete";
  put(spec_);
  EXPECT_THAT(cluster.find(Resource::kClaims, "data-db-0")->dump(),
              AllOf(HasSubstr("stowage.dev/adopted"), ::testing::Not(HasSubstr("argocd"))));
}

TEST_F(KeptData, MembersWithLocalVolumesOnOneNodeKeepTheirPodsUntilTheTopologyAllowsThat) {
  put(spec_);
  tieVolumes("kubernetes.io/hostname", {"n1", "n1", "n2"});
  container()["image"] = "example.test/db:2";
  put(spec_);
  EXPECT_THAT(takeRemovals(), ElementsAre("db-0-2"));
  EXPECT_EQ(condition("Progressing"), "False/RecreationBlocked");
  EXPECT_THAT(message("Progressing"), AllOf(HasSubstr("claim data-db-0-1"),
                                            HasSubstr("with db-0-0"), HasSubstr("spec.topology")));
  spec_["topology"]["failureDomains"] = Json::array();
  expectRollout();
}

TEST_F(KeptData, MembersOnOneNodeAreUpdatedIfTheirVolumesCanMoveWithinTheZone) {
  put(spec_);
  tieVolumes(kZone, {"n1", "n1", "n2"});
  container()["image"] = "example.test/db:2";
  expectRollout();
}

TEST_F(KeptData, ANodeSelectorDoesNotTakeAMemberFromItsLocalVolume) {
  put(spec_);
  tieVolumes("kubernetes.io/hostname", {"n1", "n2", "n3"});
  spec_["template"]["spec"]["nodeSelector"] = {{"pool", "new"}};
  put(spec_);
  EXPECT_THAT(takeRemovals(), IsEmpty());
  EXPECT_THAT(message("Progressing"), HasSubstr("nodeSelector"));
}

TEST_F(KeptData, ANodeSelectorDoesNotTakeAMemberFromTheZoneOfItsVolume) {
  put(spec_);
  tieVolumes(kZone, {"n1", "n2", "n3"});
  for (const char* key : {kZone, "topology.gke.io/zone", "topology.kubernetes.io/region"}) {
    spec_["template"]["spec"]["nodeSelector"] = {{key, "b"}};
    put(spec_);
    EXPECT_THAT(takeRemovals(), IsEmpty()) << key;
    EXPECT_THAT(message("Progressing"), AllOf(HasSubstr("nodeSelector"), HasSubstr(kZone)));
  }
  spec_["template"]["spec"]["nodeSelector"] = {{kZone, "a"}, {"pool", "new"}};
  expectRollout();
}

TEST_F(KeptData, ANodeAffinityDoesNotTakeAMemberFromTheZoneThatItsDriverNames) {
  put(spec_);
  tieVolumes("topology.gke.io/zone", {"n1", "n2", "n3"});
  const auto term = [](const char* key, const char* value) {
    const Json one = {{"key", key}, {"operator", "In"}, {"values", Json::array({value})}};
    return Json{{"matchExpressions", Json::array({one})}};
  };
  Json& terms = spec_["template"]["spec"]["affinity"]["nodeAffinity"]
                     ["requiredDuringSchedulingIgnoredDuringExecution"]["nodeSelectorTerms"];
  terms.push_back(term(kZone, "b"));
  put(spec_);
  EXPECT_THAT(takeRemovals(), IsEmpty());
  terms.push_back(term("pool", "new"));
  expectRollout();
}

}  // namespace
}  // namespace stowage::testing
