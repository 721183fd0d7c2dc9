// Tests the ConsistentHash plugin in a whole scheduler.
#include "scheduling/plugins/consistent_hash/consistent_hash_plugin.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "base/rng.h"
#include "scheduling/plugins/consistent_hash/pod_key.h"
#include "testing/scheduling/scheduler_harness.h"

namespace stowage::testing {
namespace {

using scheduling::ConsistentHashArgs;
using ::testing::HasSubstr;

HarnessOptions withHashing(const ConsistentHashArgs& args = {}) {
  HarnessOptions options;
  options.profile.at(scheduling::ExtensionPoint::kScore) = {
      {"NodeAffinity", 2}, {"PodTopologySpread", 2}, {"ConsistentHash", 1}};
  options.profile.args.edit<ConsistentHashArgs>() = args;
  return options;
}

std::string nodeName(int i) { return "n" + std::to_string(i); }
NodeBuilder node(int i) { return makeNode(nodeName(i)).cpu("64").memory("256Gi"); }

// A replica of a Deployment, created from one version of its template.
PodBuilder replica(const std::string& deployment, const std::string& version, int number) {
  return makePod(deployment + "-" + version + "-" + std::to_string(number))
      .cpu("1")
      .label("app", deployment)
      .label("pod-template-hash", version)
      .owner("ReplicaSet", deployment + "-" + version);
}
// A replica that prefers nodes without another replica of its version.
PodBuilder spreadReplica(const std::string& deployment, const std::string& version, int number) {
  PodBuilder pod = replica(deployment, version, number);
  pod.spread(1, "kubernetes.io/hostname", "app=" + deployment, false);
  pod.edit().spec.spread.front().match_label_keys = {"pod-template-hash"};
  return pod;
}

// Maps each Deployment to the nodes of its pods. A node appears once for each pod.
using Places = std::map<std::string, std::multiset<std::string>>;

// Runs Deployments on a cluster, and models what their controllers do during a rolling update.
class Cluster {
 public:
  using MakePod = PodBuilder (*)(const std::string& deployment, const std::string& version, int);

  explicit Cluster(int nodes, const ConsistentHashArgs& args = {}, MakePod make = replica)
      : h(withHashing(args)), make_(make) {
    for (int i = 0; i < nodes; ++i) h.add(node(i));
  }
  void create(int deployments, int replicas, const std::string& version) {
    for (int number = 0; number < replicas; ++number) {
      for (int i = 0; i < deployments; ++i) add("web" + std::to_string(i), version, number);
    }
  }
  // Performs a rolling update with maxSurge 1: each new pod is placed before an old one is deleted.
  void restart(int deployments, int replicas, const std::string& before, const std::string& after) {
    for (int number = 0; number < replicas; ++number) {
      for (int i = 0; i < deployments; ++i) add("web" + std::to_string(i), after, number);
      for (int i = 0; i < deployments; ++i) removeBesideNew("web" + std::to_string(i), before);
    }
  }
  void add(const std::string& deployment, const std::string& version, int number) {
    const kubeapi::PodPtr pod = make_(deployment, version, number);
    h.add(pod);
    h.settle();
    h.confirmAll();
    running_[deployment].push_back(h.seen(pod->meta.name.view()));
  }
  // Deletes an old pod. Like the ReplicaSet controller, it prefers the node with the most pods of
  // the Deployment.
  void removeBesideNew(const std::string& deployment, const std::string& version) {
    auto& pods = running_[deployment];
    const auto together = [&](const kubeapi::PodPtr& pod) {
      const bool old = pod->meta.name.view().find("-" + version + "-") != std::string_view::npos;
      return !old ? -1 : std::count_if(pods.begin(), pods.end(), [&](const auto& other) {
        return other->spec.node_name == pod->spec.node_name;
      });
    };
    const auto victim =
        std::max_element(pods.begin(), pods.end(),
                         [&](const auto& a, const auto& b) { return together(a) < together(b); });
    h.remove(*victim);
    pods.erase(victim);
  }
  // Drains and removes a node, and recreates its pods on other nodes.
  void replaceNode(int old, int fresh) {
    h.add(node(fresh));
    h.add(node(old).unschedulable());
    int created = 1000 * fresh;
    for (auto& [deployment, pods] : running_) {
      const auto first = std::partition(pods.begin(), pods.end(), [&](const auto& pod) {
        return pod->spec.node_name.view() != nodeName(old);
      });
      const std::vector<kubeapi::PodPtr> lost(first, pods.end());
      pods.erase(first, pods.end());
      for (const kubeapi::PodPtr& pod : lost) {
        h.remove(pod);
        add(deployment, pod->meta.labels.find("pod-template-hash")->str(), ++created);
      }
    }
    h.scheduler->handle(scheduling::NodeChange{node(old), nullptr});
  }
  void removeAll() {
    for (const auto& [deployment, pods] : running_) {
      for (const kubeapi::PodPtr& pod : pods) h.remove(pod);
    }
    running_.clear();
  }
  [[nodiscard]] Places places() const {
    Places places;
    for (const auto& [deployment, pods] : running_) {
      for (const auto& pod : pods) places[deployment].insert(pod->spec.node_name.str());
    }
    return places;
  }
  [[nodiscard]] int fullest() const {
    std::map<std::string, int> pods;
    for (const auto& [deployment, nodes] : places()) {
      for (const std::string& name : nodes) ++pods[name];
    }
    int most = 0;
    for (const auto& [name, count] : pods) most = std::max(most, count);
    return most;
  }

  SchedulerHarness h;

 private:
  const MakePod make_;
  std::map<std::string, std::vector<kubeapi::PodPtr>> running_;
};

// Returns the fraction of pods that are on a node that their Deployment used before. Pods whose
// node is in `lost` are not counted.
double returned(const Places& before, const Places& after, const std::set<std::string>& lost) {
  std::size_t expected = 0;
  std::size_t back = 0;
  for (const auto& [deployment, nodes] : before) {
    std::size_t left = 0;
    for (const std::string& name : nodes) left += lost.contains(name) ? 0 : 1;
    std::size_t there = 0;
    for (const std::string& name : after.at(deployment)) {
      there += nodes.contains(name) && !lost.contains(name) ? 1 : 0;
    }
    expected += left;
    back += std::min(left, there);
  }
  return static_cast<double>(back) / static_cast<double>(expected);
}

TEST(ConsistentHash, ARollingUpdateKeepsEveryPodOnItsNode) {
  Cluster cluster(20, {}, spreadReplica);
  cluster.create(20, 4, "a");
  const Places before = cluster.places();
  EXPECT_LE(cluster.fullest(), 6);  // 1.5 times the mean of 4
  // Adding nodes changes which nodes the hash prefers for some Deployments. The update must still
  // place each new pod on the node of an old one.
  for (int i = 20; i < 22; ++i) cluster.h.add(node(i));
  cluster.restart(20, 4, "a", "b");
  EXPECT_EQ(cluster.places(), before);
  EXPECT_LE(cluster.fullest(), 6);
}

// Without a spread constraint, replicas fill the nodes that the hash ranks highest for their
// Deployment. If other pods take that capacity during the update, a few replicas move.
TEST(ConsistentHash, ARollingUpdateMovesFewPodsIfReplicasShareNodes) {
  Cluster cluster(20);
  cluster.create(20, 4, "a");
  const Places before = cluster.places();
  cluster.restart(20, 4, "a", "b");
  EXPECT_GE(returned(before, cluster.places(), {}), 0.95);
  EXPECT_LE(cluster.fullest(), 6);
}

TEST(ConsistentHash, PodsReturnToTheirNodesAfterATenthOfTheNodesIsReplaced) {
  Cluster cluster(20, {}, spreadReplica);
  cluster.create(40, 3, "a");
  const Places before = cluster.places();
  cluster.replaceNode(0, 20);
  cluster.replaceNode(1, 21);
  cluster.restart(40, 3, "a", "b");
  EXPECT_GE(returned(before, cluster.places(), {"n0", "n1"}), 0.95);
  EXPECT_LE(cluster.fullest(), 9);  // 1.5 times the mean of 6
}

TEST(ConsistentHash, ARestartedSchedulerSendsPodsToTheSameNodes) {
  const ConsistentHashArgs without_cap{.epsilon = 100};
  Cluster first(20, without_cap);
  first.create(20, 1, "a");
  Cluster second(20, without_cap);
  second.create(20, 1, "b");
  EXPECT_EQ(first.places(), second.places());
  second.removeAll();
  second.create(20, 1, "c");
  EXPECT_EQ(first.places(), second.places());
}

TEST(ConsistentHash, RemovingANodeMovesOnlyItsPods) {
  const ConsistentHashArgs without_cap{.epsilon = 100};
  Cluster whole(20, without_cap);
  whole.create(60, 1, "a");
  Cluster smaller(19, without_cap);
  smaller.create(60, 1, "a");
  const Places after = smaller.places();
  for (const auto& [deployment, nodes] : whole.places()) {
    if (nodes.contains("n19")) continue;
    EXPECT_EQ(after.at(deployment), nodes) << deployment;
  }
}

TEST(ConsistentHash, APodsSpreadPreferenceOutweighsTheHash) {
  Cluster cluster(20);
  for (int i = 0; i < 10; ++i) {
    cluster.h.add(replica("web", "a", i).spread(1, "kubernetes.io/hostname", "app=web", false));
  }
  cluster.h.settle();
  std::set<std::string> nodes;
  for (const auto& request : cluster.h.binder.requests) nodes.insert(request.node.str());
  EXPECT_EQ(nodes.size(), 10U);
}

TEST(ConsistentHash, ExplainsWhyItSelectedTheNode) {
  Cluster cluster(3);
  const auto found = cluster.h.scheduler->inspect(replica("web", "a", 0));
  EXPECT_THAT(found.selection, HasSubstr("key \"ReplicaSet default/web\", at most 1.50 times"));
  EXPECT_THAT(found.selection, HasSubstr("order of 3 nodes: " + found.chosen.str() + " (0.00), "));
  EXPECT_EQ(found.scores.back().plugin, "ConsistentHash");
}

// PlacedLoads updates each node's load incrementally. After many changes, the loads must equal
// those that a new PlacedLoads computes from the cache.
TEST(ConsistentHash, PlacedLoadsStayConsistentWithTheCache) {
  base::Rng rng(1);
  scheduling::ClusterCache cache;
  const ConsistentHashArgs args;
  scheduling::PlacedLoads loads(cache, args, placement::kCpu, "stowage-scheduler");
  std::vector<kubeapi::PodPtr> placed;
  std::vector<scheduling::PlacedLoads::Place> places;
  std::vector<scheduling::PlacedLoads::Place> expected;
  for (int i = 0; i < 5; ++i) cache.setNode(node(i));
  for (int round = 0; round < 1000; ++round) {
    if (placed.size() > 30 || (!placed.empty() && rng.below(3) == 0)) {
      const std::size_t at = rng.below(placed.size());
      cache.remove(placed[at]->meta.uid);
      placed.erase(placed.begin() + static_cast<std::ptrdiff_t>(at));
    } else if (rng.below(20) == 0) {
      const int which = static_cast<int>(rng.below(5));
      if (!cache.removeNode(nodeName(which))) cache.setNode(node(which));
    } else {
      placed.push_back(
          replica("web" + std::to_string(rng.below(3)), rng.below(2) == 0 ? "a" : "b", round)
              .scheduler(rng.below(4) == 0 ? "other" : "stowage-scheduler")
              .node(nodeName(static_cast<int>(rng.below(5)))));
      cache.setPlaced(placed.back());
    }
    if (rng.below(2) == 0) continue;
    loads.refresh();
    scheduling::PlacedLoads fresh(cache, args, placement::kCpu, "stowage-scheduler");
    fresh.refresh();
    for (placement::NodeIndex slot = 0; slot < cache.state().slots(); ++slot) {
      ASSERT_EQ(loads.load(slot), fresh.load(slot)) << round;
    }
    for (const char* version : {"a", "b"}) {
      const auto identity = scheduling::identityOf(*replica("web1", version, 0).build(), args);
      loads.placesFor(identity, places);
      fresh.placesFor(identity, expected);
      ASSERT_EQ(places, expected) << round;
    }
  }
}

TEST(PodKey, StaysTheSameWhenPodsAreRecreated) {
  using scheduling::ownerKey;
  EXPECT_EQ(ownerKey(*replica("web", "5d4f7", 1).build()), "ReplicaSet default/web");
  EXPECT_EQ(ownerKey(*makePod("db-0").owner("StatefulSet", "db").build()),
            "StatefulSet default/db");
  EXPECT_EQ(ownerKey(*makePod("x").owner("Job", "report-29384756").build()), "Job default/report");
  EXPECT_EQ(ownerKey(*makePod("x").owner("Job", "step-2").build()), "Job default/step-2");
  EXPECT_EQ(ownerKey(*makePod("run-x7k2p").build()), "Pod default/run-");
}

TEST(PodKey, UsesALabelOrTheImagesIfConfigured) {
  const kubeapi::PodPtr pod = makePod("p")
                                  .label("model", "llama")
                                  .image("registry.example.com:5000/serve:v2")
                                  .container("proxy")
                                  .image("proxy@sha256:12");
  const ConsistentHashArgs by_image{.key = ConsistentHashArgs::Key::kImage};
  EXPECT_EQ(podKey(*pod, by_image), "image proxy registry.example.com:5000/serve");
  ConsistentHashArgs by_label{.key = ConsistentHashArgs::Key::kLabel, .label = "model"};
  EXPECT_EQ(podKey(*pod, by_label), "model=llama");
  by_label.label = "absent";
  EXPECT_EQ(podKey(*pod, by_label), "Pod default/p");
}

}  // namespace
}  // namespace stowage::testing
