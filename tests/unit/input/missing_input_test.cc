// Tests how objects that are missing from a cluster dump are detected. Each such gap has one of
// three effects on the analysis of the dump: it only adds a note (kNote), it leaves the affected
// nodes unchanged (kKeepsNodes), or it prevents any result (kNoAnswer).
#include "input/missing_input.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <string>
#include <vector>

#include "input/read_cluster.h"
#include "snapshot/snapshot.h"
#include "unit/simulation/scratch_folder.h"

namespace stowage::input {
namespace {

using simulation::ScratchFolder;

using ::testing::AllOf;
using ::testing::ElementsAre;
using ::testing::Field;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using GapEffect = snapshot::MissingInput::Effect;
using SavedFiles = std::map<std::string, std::string>;

std::string savedList(std::string_view kind, std::string_view items = "") {
  return fmt::format(R"({{"kind":"{}List","items":[{}]}})", kind, items) + "\n";
}

std::string savedPod(std::string_view ns, std::string_view spec = R"("nodeName":"n1")",
                     std::string_view meta = R"("name":"p")") {
  return fmt::format(R"({{"kind":"Pod","metadata":{{"namespace":"{}",{}}},"spec":{{{}}}}})", ns,
                     meta, spec);
}

// Reads a saved cluster with one node, one pod and no PodDisruptionBudgets. The entries of `files`
// add files or replace the default ones.
snapshot::Snapshot savedCluster(SavedFiles files) {
  files.try_emplace("nodes.json", savedList("Node", R"({"metadata":{"name":"n1"}})"));
  files.try_emplace("pods.json", savedPod("shop"));
  files.try_emplace("budgets.json", savedList("PodDisruptionBudget"));
  const ScratchFolder folder(files);
  snapshot::Snapshot snapshot;
  const base::Status read = readSnapshot({folder.path()}, snapshot);
  EXPECT_TRUE(read.ok()) << read.message();
  EXPECT_EQ(snapshot.input.source, folder.path());
  return snapshot;
}

std::vector<snapshot::MissingInput> gapsOf(const SavedFiles& files) {
  return savedCluster(files).input.missing;
}

::testing::Matcher<snapshot::MissingInput> isGap(GapEffect effect, const std::string& says) {
  return AllOf(Field(&snapshot::MissingInput::effect, effect),
               Field(&snapshot::MissingInput::message, HasSubstr(says)));
}

// Returns the output of `kubectl cluster-info dump`, in one file or in folders. The kube-*
// namespaces have no pods, except for kube-system.
SavedFiles dumpOfNamespaces(const std::vector<std::string>& namespaces, bool folders) {
  SavedFiles files = {{"pods.json", "# none\n"}};
  for (const std::string& ns : namespaces) {
    const bool empty = ns.starts_with("kube-") && ns != "kube-system";
    files[folders ? ns + "/pods.json" : "dump.json"] += savedList("Event") +
                                                        savedList("ReplicationController") +
                                                        savedList("Pod", empty ? "" : savedPod(ns));
  }
  return files;
}

TEST(MissingInput, NothingIsMissingFromACompleteCluster) { EXPECT_THAT(gapsOf({}), IsEmpty()); }

TEST(MissingInput, BudgetsDoNotCountAsMissingIfAllKindsWereSaved) {
  EXPECT_THAT(gapsOf({{"budgets.json", savedList("Service")}}),
              ElementsAre(isGap(GapEffect::kNote, "Budgets")));
  EXPECT_THAT(gapsOf({{"budgets.json", R"({"kind":"CSINode","metadata":{"name":"n1"}})"}}),
              IsEmpty());
}

TEST(MissingInput, PodsOfAnAnonymisedDumpStayDistinctDespiteEqualUids) {
  const auto pod = [](const char* name) {
    return savedPod("shop", R"("nodeName":"n1")", fmt::format(R"("name":"{}","uid":"x")", name));
  };
  const snapshot::Snapshot snapshot = savedCluster({{"pods.json", pod("p") + "\n" + pod("q")}});
  const auto& pods = snapshot.objects.all<kubeapi::Pod>();
  ASSERT_EQ(pods.size(), 2U);
  EXPECT_NE(pods[0]->meta.uid.view(), pods[1]->meta.uid.view());
}

TEST(MissingInput, ControllersStayDistinctIfTheirUidsAreEmptyOrEqual) {
  for (const char* uid : {"", "x"}) {
    const auto pod = [&](const char* name, const char* owner) {
      return savedPod("shop", R"("nodeName":"n1")",
                      fmt::format(R"("name":"{}","ownerReferences":[{{"kind":"ReplicaSet",)"
                                  R"("name":"{}","uid":"{}","controller":true}}])",
                                  name, owner, uid)) +
             "\n";
    };
    const snapshot::Snapshot snapshot =
        savedCluster({{"pods.json", pod("p", "a") + pod("q", "b") + pod("r", "b")}});
    const auto& pods = snapshot.objects.all<kubeapi::Pod>();
    EXPECT_NE(pods.at(0)->meta.owners.at(0).uid, pods.at(1)->meta.owners.at(0).uid);
    EXPECT_EQ(pods.at(1)->meta.owners.at(0).uid, pods.at(2)->meta.owners.at(0).uid);
  }
}

TEST(MissingInput, ADumpWithoutPodsReportsOneGapAndGivesNoAnswer) {
  const auto gaps = gapsOf({{"pods.json", savedList("Pod")}, {"budgets.json", "{}"}});
  ASSERT_THAT(gaps, ElementsAre(isGap(GapEffect::kNoAnswer, "no pods")));
  EXPECT_THAT(gaps[0].command, AllOf(HasSubstr("kubectl get nodes,pods,"), HasSubstr("replicasets"),
                                     HasSubstr("runtimeclasses"), HasSubstr(" -A ")));
}

TEST(MissingInput, ADumpNeedsAllNamespaces) {
  const auto partial = ElementsAre(isGap(GapEffect::kNoAnswer, "--all-namespaces"));
  for (const bool folders : {false, true}) {
    EXPECT_THAT(gapsOf(dumpOfNamespaces({"kube-system", "shop"}, folders)), partial);
    EXPECT_THAT(gapsOf(dumpOfNamespaces({"kube-system", "shop", "bank"}, folders)), partial);
    EXPECT_THAT(gapsOf(dumpOfNamespaces({"default", "kube-public", "kube-system"}, folders)),
                IsEmpty());
    SavedFiles completed = dumpOfNamespaces({"kube-system", "shop"}, folders);
    completed["pods.json"] = savedList("", savedPod("bank"));
    EXPECT_THAT(gapsOf(completed), IsEmpty());
  }
  EXPECT_THAT(gapsOf(dumpOfNamespaces({"kube-system", "shop", "kube-flannel"}, true)), partial);
  EXPECT_THAT(gapsOf({{"pods.json", savedList("Pod", savedPod("kube-system")) + savedList("Pod")}}),
              partial);
}

TEST(MissingInput, OtherObjectsShowThatPodsAreMissing) {
  const auto counting = [](const char* kind, const char* ns, const char* status) {
    return gapsOf(
        {{"other.json", fmt::format(R"({{"kind":"{}","metadata":{{"name":"x","namespace":"{}"}},)"
                                    R"("status":{{{}}}}})",
                                    kind, ns, status)}});
  };
  const auto lacks = [](const std::string& ns) {
    return ElementsAre(isGap(GapEffect::kNoAnswer, "lack pods of namespace " + ns));
  };
  EXPECT_THAT(counting("ReplicaSet", "bank", R"("readyReplicas":1)"), lacks("bank"));
  EXPECT_THAT(counting("PodDisruptionBudget", "bank", R"("currentHealthy":1)"), lacks("bank"));
  EXPECT_THAT(counting("DaemonSet", "shop", R"("numberReady":3)"), lacks("shop"));
  EXPECT_THAT(counting("Deployment", "shop", R"("readyReplicas":2)"), IsEmpty());
  EXPECT_THAT(counting("ReplicaSet", "bank", R"("replicas":0)"), IsEmpty());
  EXPECT_THAT(gapsOf({{"nodes.json", R"({"kind":"Node","metadata":{"name":"n1"},"status":
                {"images":[{"names":["registry.k8s.io/kube-proxy:v1.36.0"]}]}})"}}),
              ElementsAre(isGap(GapEffect::kNoAnswer, "only the pods of namespace shop")));
  EXPECT_THAT(
      gapsOf({{"nodes.json", R"({"kind":"Node","metadata":{"name":"n1","resourceVersion":"7"}})"}}),
      ElementsAre(isGap(GapEffect::kNote, "only the pods of namespace shop")));
  EXPECT_THAT(gapsOf({{"insights-operator/gathers.json", "{}"}}),
              ElementsAre(isGap(GapEffect::kNoAnswer, "Insights archive")));
}

TEST(MissingInput, DetectsADumpThatWasSavedWithoutAllNamespaces) {
  const auto named = [](const std::string& name) {
    return R"({"metadata":{"name":")" + name + "\"}}";
  };
  const auto service = [](const std::string& ns) {
    return savedList("Service", R"({"metadata":{"name":"s","namespace":")" + ns + "\"}}");
  };
  const auto withheld = ElementsAre(isGap(GapEffect::kNoAnswer, "without -A"));
  const std::string usual = named("default") + "," + named("kube-system") + "," + named("shop");
  const std::string more = savedList("Namespace", usual + "," + named("bank"));
  EXPECT_THAT(gapsOf({{"a.json", more}}), withheld);
  EXPECT_THAT(gapsOf({{"a.json", more + service("default")}}), IsEmpty());
  EXPECT_THAT(gapsOf({{"a.json", savedList("Namespace", usual)}}), IsEmpty());
  EXPECT_THAT(gapsOf({{"a.json", savedList("Namespace", usual) + service("shop")}}), withheld);
  EXPECT_THAT(gapsOf({{"pods.json", savedPod("kube-system")}}), withheld);
}

TEST(MissingInput, DetectsTheOutputOfKubectlDescribe) {
  EXPECT_THAT(gapsOf({{"bank/pods.yaml", "Name:         p\nLabels:  a=b\n              c: d\n"}}),
              ElementsAre(isGap(GapEffect::kNoAnswer, "kubectl describe")));
}

TEST(MissingInput, APodWithoutASchedulerNameGetsTheDefaultScheduler) {
  EXPECT_EQ(savedCluster({}).objects.all<kubeapi::Pod>().front()->spec.scheduler_name,
            "default-scheduler");
}

TEST(MissingInput, ABrokenFileBlocksTheAnswerOnlyIfItHoldsEssentialObjects) {
  const SavedFiles vital = {{"bank/pods.json", ""},
                            {"pod-disruption-budgets/bank.json", "{"},
                            {"pods-errors.json", R"({"bank": "forbidden"})"},
                            {"more.json", "[" + savedPod("bank") + ",{"},
                            {"typed.json", "$ kubectl get\n" + savedList("Pod")}};
  for (const auto& file : vital)
    EXPECT_THAT(gapsOf({file}), ElementsAre(isGap(GapEffect::kNoAnswer, file.first)));
  EXPECT_THAT(gapsOf({{"nodes.example.com/a.yaml", "address: ***HIDDEN***"}, {"z.json", "7"}}),
              ElementsAre(isGap(GapEffect::kNote, "skipped 2 files")));
}

TEST(MissingInput, ADumpThatEndsInsideALogIsReportedAsTruncated) {
  for (const std::string& objects :
       {savedList("Node", R"({"metadata":{"name":"n1"}})"),
        std::string("items:\n- metadata: {name: n1}\nkind: NodeList\n")}) {
    const ScratchFolder folder(
        SavedFiles{{"dump", objects + "==== START logs for container c of pod a/b ====\n"}});
    snapshot::Snapshot snapshot;
    ASSERT_TRUE(readSnapshot({folder.path() + "/dump"}, snapshot).ok());
    EXPECT_THAT(snapshot.input.missing,
                ElementsAre(isGap(GapEffect::kNoAnswer, "cut off in a log")));
  }
}

TEST(MissingInput, TheNodeOfAnUndecodablePodIsLeftUnchanged) {
  const auto with = [](const std::string& object) { return gapsOf({{"bad.json", object}}); };
  const auto gaps = with(savedPod("bank", R"("nodeName":"n1","priority":"high")"));
  ASSERT_THAT(gaps, ElementsAre(isGap(GapEffect::kKeepsNodes, "bad.json:1: Pod: spec.priority")));
  EXPECT_THAT(gaps[0].nodes, ElementsAre(Symbol("n1")));
  EXPECT_THAT(with(savedPod("bank", R"("nodeName":7)")),
              ElementsAre(isGap(GapEffect::kNoAnswer, "cannot be read")));
  EXPECT_THAT(with(R"({"kind":"PodDisruptionBudget","metadata":{"name":"b"},"spec":7})"),
              ElementsAre(isGap(GapEffect::kNoAnswer, "PodDisruptionBudget")));
  for (const std::string phase : {"Pending", "Succeeded"}) {
    EXPECT_THAT(with(R"({"kind":"Pod","metadata":7,"status":{"phase":")" + phase + "\"}}"),
                ElementsAre(isGap(GapEffect::kNote, "cannot be read")));
  }
}

TEST(MissingInput, OneNoteListsAllReferencedObjectsThatAreMissing) {
  const std::string volume =
      R"("volumes":[{"name":"v","persistentVolumeClaim":{"claimName":"c"}}])";
  const std::string owned = R"("name":"p","ownerReferences":[{"apiVersion":"apps/v1",)"
                            R"("kind":"StatefulSet","name":"db","controller":true}])";
  SavedFiles files = {{"pods.json", savedPod("shop", volume + R"(,"nodeName":"n1")", owned) +
                                        savedPod("bank", volume)},
                      {"budgets.json", "{}"}};
  EXPECT_THAT(gapsOf(files), ElementsAre(AllOf(isGap(GapEffect::kNote, "1 running pod"),
                                               isGap(GapEffect::kNote, "1 waiting pod"),
                                               isGap(GapEffect::kNote, "StatefulSets of 1 pod"),
                                               isGap(GapEffect::kNote, "PodDisruptionBudgets"))));
  // Older support bundles store objects without their kinds.
  files.erase("budgets.json");
  files["statefulsets/shop.json"] = R"([{"metadata":{"name":"db","namespace":"shop"}}])";
  files["pvcs/shop.json"] =
      R"([{"metadata":{"name":"c","namespace":"shop"},"spec":{"volumeName":"pv"}}])";
  EXPECT_THAT(gapsOf(files), ElementsAre(AllOf(isGap(GapEffect::kNote, "1 running pod"),
                                               Not(isGap(GapEffect::kNote, ", and ")))));
  files["pvs.json"] = R"([{"metadata":{"name":"pv"}}])";
  EXPECT_THAT(gapsOf(files), IsEmpty());
}

TEST(MissingInput, NotesReportMissingNodesAndMisspeltOrMissingKinds) {
  EXPECT_THAT(gapsOf({{"a.json", savedPod("bank", R"("nodeName":"n2")")},
                      {"b.yaml", "kind: Nodes\nmetadata: {name: n3}\nstatus: {allocatable: {}}"},
                      {"c.yaml", "metadata: {name: x}"}}),
              ElementsAre(isGap(GapEffect::kNote, "1 node missing from the input: n2"),
                          isGap(GapEffect::kNote, "\"Nodes\" as Node"),
                          isGap(GapEffect::kNote, "1 object without a kind")));
}

TEST(MissingInput, TheSchedulersSnapshotIsComplete) {
  const snapshot::Snapshot snapshot = savedCluster(
      {{"pods.json", R"({"kind":"SchedulerState","apiVersion":"stowage.dev/v1alpha1",)"
                     R"("emulatedVersion":"1.36"})"},
       {"classes.json", savedList("PriorityClass", R"({"metadata":{"name":"high"}})")}});
  EXPECT_THAT(snapshot.input.missing, IsEmpty());
  EXPECT_THAT(snapshot.admission,
              ElementsAre(Field(&snapshot::AdmissionObject::kind, "PriorityClass")));
}

}  // namespace
}  // namespace stowage::input
