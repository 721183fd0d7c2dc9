// Compares `kubectl stowage explain` with kube-scheduler's own framework, which runs in a Go
// program (the oracle). Each generated cluster is written to a snapshot file and read back. The
// verdict for each node must equal kube-scheduler's. After any change that `explain` proposes is
// applied, both schedulers must find a node for the pod.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <iostream>
#include <map>

#include "cmd/scheduler/config/profiles.h"
#include "conformance/apimachinery_oracle.h"
#include "conformance/scheduler/comparison.h"
#include "conformance/scheduler/gates.h"
#include "conformance/scheduler/generator.h"
#include "conformance/scheduler/oracle_process.h"
#include "conformance/scheduler/subject.h"
#include "explain/explain.h"
#include "input/read_cluster.h"
#include "input/scheduler_snapshot.h"
#include "scheduling/framework/registry.h"
#include "scheduling/watched_resources.h"
#include "testing/controlplane/kubernetes_version.h"

namespace stowage::conformance {
namespace {

using snapshot::Snapshot;

constexpr int kPendingPods = 2000;
constexpr std::uint64_t kExplainSeed = 25;

// Maps each kind to the JSON field that lists its objects in the oracle's input (the "question").
// Pods are not in this map, because they are split over three fields.
const std::map<std::string, std::string> kLists = {
    {"Namespace", "namespaces"},
    {"Node", "nodes"},
    {"PodDisruptionBudget", "podDisruptionBudgets"},
    {"PersistentVolumeClaim", "persistentVolumeClaims"},
    {"PersistentVolume", "persistentVolumes"},
    {"StorageClass", "storageClasses"},
    {"CSINode", "csiNodes"},
    {"CSIDriver", "csiDrivers"},
    {"CSIStorageCapacity", "csiStorageCapacities"},
    {"VolumeAttachment", "volumeAttachments"},
    {"Service", "services"},
    {"ReplicationController", "replicationControllers"},
    {"ReplicaSet", "replicaSets"},
    {"StatefulSet", "statefulSets"}};

void readInto(const std::string& text, Snapshot& snapshot) {
  snapshot.objects = {};
  input::ClusterReader reader(snapshot.objects);
  ASSERT_TRUE(reader.readText(text, "case").ok());
  ASSERT_THAT(reader.report().problems, ::testing::IsEmpty());
}

// Returns a snapshot of the question's cluster, with `pod` as the pod to explain.
Snapshot snapshotWith(const json& question, const json& pod,
                      const kubeapi::SchedulerFeatures& features) {
  json items = json::array();
  const auto add_all = [&]<typename T>(const scheduling::WatchedResource<T>& resource) {
    const auto add = [&](json object) {
      object["apiVersion"] = resource.apiVersion();
      object["kind"] = resource.kind;
      items.push_back(std::move(object));
    };
    if constexpr (std::is_same_v<T, kubeapi::Pod>) {
      for (const json& each : question.value("placed", json())) add(each);
      for (json each : question.value("nominated", json())) {
        each["spec"]["schedulerName"] = "another";  // Keeps the nominated pod pending.
        add(std::move(each));
      }
      add(pod);
    } else if (!scheduling::isOptional(resource.needed_for)) {
      for (const json& each : question.value(kLists.at(resource.kind), json())) add(each);
    }
  };
  scheduling::forEachWatchedResource(add_all);
  Snapshot snapshot;
  readInto(items.dump(), snapshot);
  readInto(input::snapshotJson(snapshot), snapshot);
  snapshot.features = featuresOf(question, features);
  snapshot.profiles = scheduler_cmd::schedulingProfiles(*config::loadSchedulerConfig(
      question.value("config", ""), "case", scheduling::pluginCatalogue()));
  return snapshot;
}

Snapshot carriedOut(Snapshot snapshot, const explain::Proposal& proposal) {
  for (const scheduling::ResourceChange& change : proposal.changes) {
    std::visit(
        [&]<typename T>(const kubeapi::ObjectChange<T>& each) {
          if (each.after != nullptr) {
            snapshot.objects.put(each.after);
          } else {
            snapshot.objects.remove<T>(each.before->meta.ns, each.before->meta.name);
          }
        },
        change);
  }
  return snapshot;
}

// Builds a question that asks the oracle to schedule `pod` in the snapshot's cluster.
json questionAbout(json question, const Snapshot& snapshot, const kubeapi::Pod& pod) {
  for (const auto& [kind, list] : kLists) question[list] = json::array();
  question["placed"] = question["nominated"] = question["pods"] = json::array();
  question["preempt"] = false;
  json file = json::parse(input::snapshotJson(snapshot));
  for (json& item : file["items"]) {
    const std::string kind = item["kind"];
    if (kind == "Pod") {
      item["spec"]["schedulerName"] = pod.spec.scheduler_name.view();
      const bool asked = item["metadata"]["uid"] == pod.meta.uid.view();
      question[asked                               ? "pods"
               : item["spec"].contains("nodeName") ? "placed"
                                                   : "nominated"]
          .push_back(item);
    } else if (kLists.contains(kind)) {
      question[kLists.at(kind)].push_back(item);
    }
  }
  return question;
}

json verdictsOf(const explain::Explanation& found) {
  json verdicts;
  for (const scheduling::NodeFinding& node : found.nodes) {
    json& verdict = verdicts[node.node.str()];
    if (node.fit == placement::Fit::kFits) continue;
    const bool unresolvable = node.fit == placement::Fit::kUnresolvable;
    verdict = {{"code", unresolvable ? "UnschedulableAndUnresolvable" : "Unschedulable"},
               {"plugin", node.plugin},
               {"reasons", node.reasons}};
  }
  return verdicts;
}

class ExplainConformance : public ::testing::Test {
 protected:
  json ask(const json& question) {
    oracle_.send({question.dump()});
    return json::parse(oracle_.receive());
  }
  bool deviates(const json& question, const json& pod) const {
    return maskOfCase(question).scope != Mask::Scope::kNothing ||
           maskOfPod(question, pod, features_).scope == Mask::Scope::kPod;
  }

  // `ours` is the answer of Stowage's scheduler. Its node verdicts are replaced with those of the
  // explanation before it is compared with `upstream`.
  void judgePod(const json& question, const json& object, const json& upstream, json ours) {
    const Snapshot snapshot = snapshotWith(question, object, features_);
    const auto pod = snapshot.objects.all<kubeapi::Pod>().back();
    const explain::Explanation found = explain::explain(snapshot, pod, false);
    if (!found.nodes.empty() || ours.contains("nodes")) ours["nodes"] = verdictsOf(found);
    if (const auto difference = compareAnswers(upstream, ours, false)) fault(difference->detail);
    verdicts_ += found.nodes.size();
    if (upstream.contains("feasible")) return;
    ++pending_;
    if (found.proposals.empty()) ++without_proposal_;
    for (const explain::Proposal& proposal : found.proposals)
      judgeProposal(question, carriedOut(snapshot, proposal), *pod, proposal.steps.back().text);
  }

  void judgeProposal(const json& original, const Snapshot& changed, const kubeapi::Pod& pod,
                     std::string text) {
    ++proposals_;
    simulation::VirtualCluster cluster(
        changed.objects,
        {.profiles = changed.profiles, .features = changed.features, .preemption = false});
    for (const simulation::PodResult& result : cluster.schedule()) {
      if (result.node.empty()) text += " (" + result.message + ")";
    }
    if (cluster.nodeOf(pod).empty()) fault("it still waits after: " + text);
    const json question = questionAbout(original, changed, pod);
    if (deviates(question, question["pods"].at(0))) return;
    const json answer = ask(question);
    if (answer.contains("error") || !answer["pods"].at(0).contains("feasible"))
      fault("kube-scheduler finds no node after: " + text + ": " + answer.dump().substr(0, 600));
  }

  void fault(const std::string& what) { faults_.push_back(place_ + ": " + what); }

  const kubeapi::SchedulerFeatures features_ =
      kubeapi::schedulerFeatures(testing::minorOf(oracleVersion()));
  OracleProcess oracle_{buildOracle("scheduler")};
  std::string place_;
  std::vector<std::string> faults_;
  int pending_ = 0;
  int without_proposal_ = 0;
  int proposals_ = 0;
  std::size_t verdicts_ = 0;
};

TEST_F(ExplainConformance, VerdictsMatchKubeSchedulerAndProposalsMakeThePodSchedulable) {
  constexpr std::size_t kReported = 20;
  GeneratorOptions options = builtFeatures(features_);
  options.node_name = false;  // A pod with nodeName is not pending.
  for (std::uint64_t index = 0; pending_ < kPendingPods && faults_.size() < kReported; ++index) {
    const json question = makeCase(kExplainSeed, index, options);
    if (maskOfCase(question).scope != Mask::Scope::kNothing) continue;
    const json upstream = ask(question).at("pods");
    const json ours = askSubject(question, index, features_).at("pods");
    for (std::size_t i = 0; i < upstream.size() && pending_ < kPendingPods; ++i) {
      place_ = "case " + std::to_string(index) + ", pod " + std::to_string(i);
      if (!deviates(question, question["pods"][i]))
        judgePod(question, question["pods"][i], upstream[i], ours[i]);
    }
  }
  std::cout << pending_ << " pending pods, " << verdicts_ << " verdicts, " << proposals_
            << " proposals; " << without_proposal_ << " pods without one\n";
  for (const std::string& each : faults_) ADD_FAILURE() << each;
  // `explain` cannot propose a change for a pod that is rejected because of the profile's
  // addedAffinity, because it needs a feature that no node declares, or because the nodes allow no
  // pods.
  EXPECT_LE(without_proposal_, pending_ / 4);
}

}  // namespace
}  // namespace stowage::conformance
