// Tests how `explain` selects a pod, lists pending pods, and handles incomplete input.
#include <nlohmann/json.hpp>

#include "explain/explanation_json.h"
#include "explain/pod_selection.h"
#include "unit/explain/explain_harness.h"

namespace stowage::testing {
namespace {

using explain::Explanation;
using explain::Outcome;
using ::testing::Contains;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::StartsWith;
using Effect = snapshot::MissingInput::Effect;

class Input : public ::testing::Test {
 protected:
  Input() {
    add(makeNode("n1").cpu("4").memory("16Gi"));
    snapshot_.input.source = "cluster.json";
  }
  template <typename Built>
  void add(const Built& built) {
    snapshot_.objects.put(built.build());
  }
  static PodBuilder pod(std::string_view name) {
    return makePod(name).scheduler("default-scheduler");
  }
  // Returns the name of the selected pod, or the error message.
  std::string select(std::string_view text, const std::string& ns = "") {
    const auto reference = explain::parsePodReference(text);
    if (!reference) return reference.error().message();
    const auto found = explain::selectPod(snapshot_.objects.all<kubeapi::Pod>(), *reference, ns);
    if (!found) return found.error().message();
    why_ = found->why;
    return found->pod->meta.ns.str() + "/" + found->pod->meta.name.str();
  }
  Explanation answer(std::string_view name, bool from_files = true) {
    return explain::SnapshotExplainer(snapshot_, {.from_files = from_files})
        .explainPod(snapshot_.objects.find<kubeapi::Pod>("default", name));
  }

  snapshot::Snapshot snapshot_;
  std::string why_;
};

TEST_F(Input, APodIsNamedWithOrWithoutItsNamespace) {
  add(pod("web").ns("shop"));
  for (const char* text : {"web", "shop/web", "pod/web", "po/web", "Pods/web", "shop/pod/web"})
    EXPECT_EQ(select(text), "shop/web") << text;
  add(pod("web").ns("jobs"));
  EXPECT_EQ(select("jobs/web", "default"), "jobs/web");
  EXPECT_THAT(select("web"), HasSubstr("with -n: jobs, shop"));
  EXPECT_THAT(select("cronjob/backup"), HasSubstr("TYPE/NAME with the type pod, deploy"));
  for (const char* text : {"/", "a/", "/a", "a/b/c", "A", "a/b/pod/c", "a.b/c"})
    EXPECT_THAT(select(text), StartsWith("give NAME")) << text;
}

TEST_F(Input, AWorkloadNameSelectsItsPendingPod) {
  const auto replica = [](std::string_view name, const std::string& deployment) {
    return pod(name).owner("ReplicaSet", deployment + "-5d4").label("pod-template-hash", "5d4");
  };
  add(replica("other", "web-api"));
  add(replica("a-leaving", "web").node("n1").terminating());
  add(replica("b-running", "web").node("n1"));
  EXPECT_EQ(select("deploy/web"), "default/b-running");
  EXPECT_EQ(why_,
            "Deployment web has 2 pods, none pending; this answer is about default/b-running.");
  add(replica("c-starting", "web").node("n1").phase("Pending"));
  EXPECT_EQ(select("deployments/web"), "default/c-starting");
  add(replica("d-waiting", "web"));
  for (const char* text : {"deployment.apps/web", "rs/web-5d4", "default/replicasets/web-5d4"})
    EXPECT_EQ(select(text), "default/d-waiting") << text;
  for (const auto& [type, kind] : {std::pair("sts", "StatefulSet"),
                                   {"ds", "DaemonSet"},
                                   {"jobs", "Job"},
                                   {"sfg", "StatefulGroup"}}) {
    add(pod("owned").owner(kind, "db"));
    EXPECT_EQ(select(std::string(type) + "/db"), "default/owned");
  }
  EXPECT_THAT(select("sts/db", "default"), HasSubstr("kubectl describe statefulset db -n default"));
}

TEST_F(Input, PendingPodsAreListedWithTheirReasons) {
  add(pod("runs").node("n1"));
  add(pod("done").phase("Succeeded"));
  add(pod("big-1").owner("ReplicaSet", "big").cpu("20"));
  add(pod("big-2").owner("ReplicaSet", "big").cpu("20"));
  add(pod("big-3").owner("ReplicaSet", "big").cpu("1"));
  add(pod("pulls").ns("shop").node("n1").phase("Pending"));
  const auto lines = [&](const std::string& ns) {
    std::vector<std::string> all;
    for (const auto& each : explain::listPendingPods(snapshot_, ns, {}).pods)
      all.push_back(each.name.str() + ": " + each.reason);
    return all;
  };
  EXPECT_THAT(
      lines(""),
      ElementsAre("big-1: it asks for 20 cpu, and the largest node has 4",
                  "big-2: it asks for 20 cpu, and the largest node has 4",
                  "big-3: it fits: n1 would take it now",
                  "pulls: it has a node and has not started: it waits for the kubelet of n1"));
  EXPECT_THAT(lines("shop"), ElementsAre(StartsWith("pulls")));
  const auto json = nlohmann::json::parse(
      explain::pendingPodsJson(explain::listPendingPods(snapshot_, "shop", {})));
  EXPECT_EQ(json.at("pods").at(0).at("outcome"), "Placed");
  EXPECT_EQ(json.at("input").at("pods"), 6);
}

TEST_F(Input, JsonSaysWhatWasReadAndWhatIsMissing) {
  add(pod("web"));
  snapshot_.input.missing = {{"no budgets", Effect::kNote, {}, "kubectl get pdb"}};
  const std::string text = explain::explanationJson(answer("web"));
  EXPECT_EQ(nlohmann::json::parse(text).at("input"),
            nlohmann::json::parse(R"({"source": "cluster.json", "nodes": 1, "pods": 1,
      "missing": [{"message": "no budgets", "command": "kubectl get pdb"}]})"));
  EXPECT_EQ(explain::explanationJson(*explain::explanationFromJson(text)), text);
}

TEST_F(Input, DoesNotProposeCreatingAClaimThatTheFilesLack) {
  add(pod("db").cpu("1").claim("data"));
  const Explanation found = answer("db");
  EXPECT_EQ(found.outcome, Outcome::kFitsNowhere);
  EXPECT_THAT(found.sentence,
              StartsWith("default/db needs PersistentVolumeClaim data, which the input lacks"));
  EXPECT_THAT(found.proposals, IsEmpty());
  EXPECT_THAT(found.input->missing.back().command, HasSubstr("kubectl get pvc"));
  // With a live cluster, the claim is known to be missing, unless listing claims was forbidden.
  EXPECT_THAT(textsOf(answer("db", false)),
              ElementsAre(StartsWith("create the PersistentVolumeClaim data")));
  snapshot_.input.missing = {{"listing persistentvolumeclaims: forbidden"}};
  EXPECT_THAT(answer("db", false).proposals, IsEmpty());
}

TEST_F(Input, UnreadVolumesHideNoOtherReason) {
  add(makeClaim("bound").boundTo("pv-1"));
  add(makeClaim("new").cls("fast"));
  add(pod("db").cpu("20").claim("data").claim("bound").claim("new"));
  const Explanation found = answer("db");
  EXPECT_EQ(found.sentence, "default/db asks for 20 cpu, and the largest node has 4");
  EXPECT_THAT(
      found.notes,
      Contains(HasSubstr(
          "leaves out PersistentVolumeClaim data, PersistentVolume pv-1 and StorageClass fast")));
  add(pod("db").claim("data").node("n1"));
  EXPECT_THAT(answer("db").sentence, Not(HasSubstr("rejected")));
}

TEST_F(Input, APodFitsWithACaveatIfPodsAreMissing) {
  add(pod("web").cpu("1"));
  snapshot_.input.missing = {{"a note"}};
  EXPECT_EQ(answer("web").sentence, "default/web fits: n1 would take it now");
  add(pod("dns").ns("kube-system").node("n1"));
  snapshot_.input.missing = {{"only two namespaces", Effect::kNoAnswer}, {"a note"}};
  EXPECT_EQ(
      answer("web").sentence,
      "default/web fits: n1 would take it now, but this answer may be wrong: only two namespaces");
  snapshot_.input.missing = {{"a pod is unreadable", Effect::kKeepsNodes, {"n2"}}};
  EXPECT_THAT(answer("web").sentence, Not(HasSubstr("wrong")));
  snapshot_.input.missing[0].nodes = {"n1"};
  EXPECT_THAT(answer("web").sentence, HasSubstr("may be wrong: a pod is unreadable"));
  add(pod("web").cpu("5"));
  EXPECT_THAT(answer("web").notes, Contains(HasSubstr("may not suffice: a pod is unreadable")));
}

}  // namespace
}  // namespace stowage::testing
