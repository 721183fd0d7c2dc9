// Both `simulate` and the rebalancer plan which nodes to remove. These tests check the guarantees
// of those plans, and which removals count as savings. tests/plans checks the guarantees on random
// clusters.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "planning/questions/compare.h"
#include "planning/questions/consolidation.h"
#include "planning/questions/removal.h"
#include "testing/builders/node_builder.h"
#include "testing/builders/pod_builder.h"

namespace stowage::planning {
namespace {

using testing::NodeBuilder;
using testing::PodBuilder;

using ::testing::Contains;
using ::testing::Each;
using ::testing::ElementsAre;
using ::testing::HasSubstr;
using ::testing::IsEmpty;
using ::testing::Not;
using ::testing::SizeIs;
using ::testing::UnorderedElementsAre;

// The parameter is true for the rebalancer's plans, and false for those of `simulate`.
class Plans : public ::testing::TestWithParam<bool> {
 protected:
  static constexpr const char* kHost = "kubernetes.io/hostname";
  using Names = std::vector<std::string>;

  // Plans normally keep headroom, which is spare capacity for a node failure. Most tests have so
  // few nodes that it would prevent every removal.
  Plans() { options_.relax.headroom = true; }

  static NodeBuilder sized(const std::string& name, int cores) {
    return testing::makeNode(name)
        .cpu(std::to_string(cores))
        .memory(std::to_string(4 * cores) + "Gi");
  }
  static PodBuilder wanting(const char* cpu) { return testing::makePod("").cpu(cpu); }
  static PodBuilder marked(PodBuilder pod) { return pod.annotation("stowage.dev/movable", "true"); }
  void add(const NodeBuilder& node) { snapshot_.objects.put(node.build()); }
  void add(const Names& names, int cores) {
    for (const std::string& name : names) add(sized(name, cores));
  }
  // Adds one pod of the workload `app` to each of the nodes.
  void run(const std::string& app, const Names& nodes, PodBuilder pod,
           const char* kind = "ReplicaSet") {
    pod.owner(kind, app).label("app", app);
    for (std::size_t i = 0; i < nodes.size(); ++i) {
      const std::string name = app + "-" + std::to_string(i);
      pod.edit().meta.name = name;
      snapshot_.objects.put(pod.uid(name).node(nodes[i]).build());
    }
  }

  // Makes a plan, and returns the nodes that it removes.
  Names plan() {
    rules_.removable = options_.removable;
    options_.rebalancer = GetParam() ? &rules_ : nullptr;
    plan_ = planRemovals(snapshot_, nullptr, options_);
    Names gone;
    for (const RemovalPlan::Step& step : plan_.steps) gone.push_back(step.node.str());
    return gone;
  }
  // Counts the workload's pods on each node as they would be after the last plan.
  [[nodiscard]] std::map<std::string, int> podsByNode(const std::string& app) const {
    std::map<std::string, int> pods;
    for (const kubeapi::PodPtr& pod : snapshot_.objects.all<kubeapi::Pod>()) {
      if (pod->meta.owners.front().name.view() == app) ++pods[nodeAfter(*pod).str()];
    }
    return pods;
  }
  [[nodiscard]] Symbol nodeAfter(const kubeapi::Pod& pod) const {
    for (const RemovalPlan::Step& step : plan_.steps) {
      for (const Move& move : step.moves) {
        if (move.pod->meta.name == pod.meta.name) return move.to;
      }
    }
    return pod.spec.node_name;
  }
  // Returns "Cause: explanation" for each node that the plan does not remove.
  [[nodiscard]] Names reasons() const {
    Names all;
    for (const Blocker& kept : plan_.kept)
      all.push_back(causeText(kept.cause).name + (": " + kept.why));
    return all;
  }
  static auto namesRelaxation(const char* flag, const char* field) {
    return HasSubstr(GetParam() ? std::string("rebalancing.relax: [") + field + "]"
                                : std::string("--allow ") + flag);
  }

  snapshot::Snapshot snapshot_;
  SavingOptions options_;
  RemovalPlan plan_;

 private:
  DisruptionOptions rules_;
};
INSTANTIATE_TEST_SUITE_P(Both, Plans, ::testing::Bool(),
                         [](const auto& each) { return each.param ? "Rebalancer" : "Simulate"; });

TEST_P(Plans, NeverPutTheMajorityOfAStatefulSetOnOneNode) {
  add({"n1", "n2", "n3"}, 16);
  run("db", {"n1", "n2", "n3"}, wanting("1"), "StatefulSet");
  EXPECT_THAT(plan(), IsEmpty());
  EXPECT_THAT(reasons(), Each(HasSubstr("ReplicasTogether: 2 of the 3 pods of StatefulSet")));
}

TEST_P(Plans, NeverPutTheMajorityOfAnotherOperatorsMovablePodsOnOneNode) {
  add({"n1", "n2", "n3"}, 16);
  run("kafka", {"n1", "n2", "n3"}, marked(wanting("1")), "StrimziPodSet");
  EXPECT_THAT(plan(), IsEmpty());
}

TEST_P(Plans, NeverMoveAPodAwayFromAPodWhoseAffinityRequiresIt) {
  options_.relax = {.zones = true, .headroom = true, .preferences = true};
  for (const char* name : {"a1", "a2"}) add(sized(name, 4).zone("a"));
  add(sized("b1", 4).zone("b"));
  const PodBuilder stays = wanting("4").annotation("stowage.dev/movable", "false");
  run("cache", {"a2"}, marked(wanting("1")));
  run("other", {"b1"}, PodBuilder(stays).cpu("1"));
  run("app", {"a1"}, stays);
  EXPECT_THAT(plan(), ElementsAre("a2"));
  run("app", {"a1"}, PodBuilder(stays).affinity("app=cache", "topology.kubernetes.io/zone"));
  EXPECT_THAT(plan(), IsEmpty());
  EXPECT_THAT(reasons(), Contains(HasSubstr("the affinity of default/app-0 requires it")));
}

TEST_P(Plans, ReportTheCostOfEmptyNodesThatStayAsHeadroom) {
  options_.relax.headroom = false;
  add({"n1", "n2", "n3", "n4"}, 4);
  run("web", {"n1", "n2"}, wanting("3"));
  EXPECT_THAT(plan(), SizeIs(1));
  EXPECT_THAT(plan_.saving.notes, Contains(HasSubstr("a node failure: 1, with 25 % of the cost")));
}

TEST_P(Plans, KeepReplicasInTwoZonesUnlessThatIsRelaxed) {
  for (const char* name : {"a1", "a2"}) add(sized(name, 4).zone("a"));
  add(sized("b1", 16).zone("b"));
  run("web", {"a1", "a2", "b1"}, wanting("1"));
  run("own", {"a1", "a2"}, wanting("1").annotation("stowage.dev/movable", "false"));
  EXPECT_THAT(plan(), IsEmpty());
  EXPECT_THAT(reasons().back(), HasSubstr("Zones: all pods of ReplicaSet default/web"));
  EXPECT_THAT(reasons().back(), namesRelaxation("zones", "Zones"));
  options_.relax.zones = true;
  EXPECT_THAT(plan(), ElementsAre("b1"));
}

TEST_P(Plans, NeverPutTheMajorityOfAStatefulSetInOneZone) {
  for (const std::string zone : {"a", "b", "c"}) {
    for (const char* number : {"1", "2"}) add(sized(zone + number, zone == "c" ? 8 : 4).zone(zone));
  }
  run("db", {"a1", "b1", "c1"}, wanting("1"), "StatefulSet");
  run("web", {"a2", "b2", "c2"}, wanting("1"));
  EXPECT_THAT(plan(), SizeIs(3));
  std::set<char> zones;
  for (const auto& [node, pods] : podsByNode("db")) zones.insert(node.front());
  EXPECT_THAT(zones, SizeIs(3));
}

TEST_P(Plans, KeepCapacityForANodeFailureUnlessThatIsRelaxed) {
  const Names nodes = {"n1", "n2", "n3", "n4", "n5", "n6"};
  add(nodes, 4);
  run("web", nodes, wanting("1"));
  run("api", nodes, wanting("1"));
  EXPECT_THAT(plan(), SizeIs(3));
  options_.relax.headroom = false;
  EXPECT_THAT(plan(), SizeIs(2));
  EXPECT_THAT(reasons(), Each(namesRelaxation("headroom", "Headroom")));
}

// The replicas have anti-affinity, so the replacement of a failed replica needs a node that runs no
// other replica.
TEST_P(Plans, CountHeadroomOnlyOnNodesThatPassThePodsFilters) {
  add({"n1", "n2", "n3", "n4", "n5"}, 16);
  run("apart", {"n1", "n2", "n3"}, wanting("1").antiAffinity("app=apart", kHost));
  run("web", {"n4", "n5"}, wanting("1"));
  EXPECT_THAT(plan(), SizeIs(2));
  options_.relax.headroom = false;
  EXPECT_THAT(plan(), SizeIs(1));
}

TEST_P(Plans, RespectPreferredAntiAffinityUnlessThatIsRelaxed) {
  const Names nodes = {"n1", "n2", "n3", "n4"};
  add(nodes, 16);
  PodBuilder pod = wanting("1").antiAffinity("app=web", kHost);
  auto& rules = pod.edit().spec.affinity.pod_anti_affinity;
  rules.preferred.push_back({1, std::exchange(rules.required, {}).front()});
  run("web", nodes, pod);
  EXPECT_THAT(plan(), IsEmpty());
  EXPECT_THAT(reasons(), Each(namesRelaxation("preferences", "Preferences")));
  options_.relax.preferences = true;
  EXPECT_THAT(plan(), SizeIs(2));
}

TEST_P(Plans, LetTheSkewOfAScheduleAnywayConstraintGrowUpToMaxSkew) {
  Names nodes;
  for (int i = 0; i < 12; ++i) nodes.push_back("n" + std::to_string(i));
  add(nodes, 16);
  run("web", nodes, wanting("1").spread(5, kHost, "app=web", false));
  EXPECT_GE(plan().size(), 6U);
  for (const auto& [node, pods] : podsByNode("web")) EXPECT_LE(pods, 5) << node;
  if (!GetParam()) {
    EXPECT_EQ(compare(snapshot_, options_).saving.freed.nodes, plan_.steps.size());
  }
}

TEST_P(Plans, KeepTheOperatingSystemAndArchitectureOfPods) {
  for (const auto& [key, other] :
       {std::pair{"kubernetes.io/os", "windows"}, std::pair{"kubernetes.io/arch", "arm64"}}) {
    SCOPED_TRACE(other);
    const auto usual = [](const char* name, int cores) {
      return sized(name, cores)
          .label("kubernetes.io/os", "linux")
          .label("kubernetes.io/arch", "amd64");
    };
    for (const char* name : {"n1", "n2"}) add(usual(name, 16));
    for (const char* name : {"o1", "o2"}) add(usual(name, 4).label(key, other));
    run("web", {"n1", "n2"}, wanting("1"));
    run("own", {"o1", "o2"}, wanting("1").nodeSelector(key, other));
    EXPECT_THAT(plan(), IsEmpty());
  }
}

TEST_P(Plans, KeepAPodWhoseTemplateNamesItsNode) {
  add(sized("named", 16));
  add({"n1", "n2"}, 4);
  run("web", {"n1", "n2"}, wanting("1"));
  run("fixed", {"named", "named"}, wanting("1"));
  EXPECT_THAT(plan(), Contains("named"));
  auto controller = std::make_shared<kubeapi::WorkloadController>();
  controller->meta.ns = "default";
  controller->meta.name = "fixed";
  controller->node_name = "named";
  snapshot_.controllers.of(snapshot::ControllerKind::kReplicaSet).objects.put(controller);
  EXPECT_THAT(plan(), Not(Contains("named")));
  EXPECT_THAT(reasons(), Contains(HasSubstr("FixedNode")));
}

TEST_P(Plans, KeepAPodWithAHostPathPersistentVolumeUnlessItIsMovable) {
  add({"n1", "n2"}, 4);
  add(sized("disk", 16));
  auto volume = std::make_shared<kubeapi::PersistentVolume>();
  auto claim = std::make_shared<kubeapi::PersistentVolumeClaim>();
  volume->meta.name = volume->meta.uid = claim->volume_name = "pv";
  volume->source.plugin = "hostPath";
  claim->meta.ns = "default";
  claim->meta.name = claim->meta.uid = "data";
  claim->meta.annotations.set("pv.kubernetes.io/bind-completed", "yes");
  snapshot_.objects.put<kubeapi::PersistentVolume>(volume);
  snapshot_.objects.put<kubeapi::PersistentVolumeClaim>(claim);
  run("web", {"n1", "n2"}, wanting("1"));
  run("db", {"disk", "n1"}, wanting("1"));
  run("db", {"disk"}, wanting("1").claim("data"));
  EXPECT_THAT(plan(), Not(Contains("disk")));
  EXPECT_THAT(reasons(), Contains(HasSubstr("the hostPath volume pv of claim data")));
  EXPECT_THAT(removeNodes(snapshot_, {"disk"}, nullptr)->losses, SizeIs(1));
  run("db", {"disk"}, marked(wanting("1").claim("data")));
  EXPECT_THAT(plan(), Contains("disk"));
}

TEST_P(Plans, DoNotOverloadANodeWithPodsThatHaveNoRequests) {
  const Names nodes = {"n1", "n2", "n3", "n4"};
  add(nodes, 1);
  for (int i = 0; i < 6; ++i) run("app" + std::to_string(i), nodes, testing::makePod(""));
  EXPECT_THAT(plan(), SizeIs(1)) << "24 pods count 2.4 cores";
  for (const NodeLoad& load : plan_.saving.after) EXPECT_LE(load.pods, 10U);
}

// The pod without requests moves first. Plans assume that it needs some capacity on its new node,
// so `large` must go to another node.
TEST_P(Plans, UseTheNextBestNodeIfAPodWithoutRequestsNeedsTheBestOne) {
  const PodBuilder stays = wanting("1").annotation("stowage.dev/movable", "false");
  add({"full", "roomy"}, 4);
  add({"n1", "n2"}, 8);
  run("on-full", {"full"}, PodBuilder(stays).cpu("3"));
  run("on-roomy", {"roomy"}, stays);
  run("bare", {"n1"}, marked(testing::makePod("")));
  run("first", {"n1"}, marked(wanting("1100m")));
  run("large", {"n2"}, marked(wanting("1")));
  EXPECT_THAT(plan(), UnorderedElementsAre("n1", "n2"));
}

TEST_P(Plans, LeaveCpuAndMemoryForUnusedGpus) {
  add(sized("gpu", 8).allocatable("nvidia.com/gpu", "4"));
  add({"n1", "n2"}, 4);
  run("train", {"gpu"}, wanting("1").request("nvidia.com/gpu", "1"), "Job");
  run("keep", {"gpu"}, wanting("1m"));
  run("web", {"n1", "n1", "n1", "n2", "n2", "n2"}, wanting("1"));
  EXPECT_THAT(plan(), IsEmpty());
  EXPECT_THAT(reasons(), Contains(HasSubstr("capacity that the free GPUs of gpu need")));
}

TEST_P(Plans, MoveNoPodNextToAPodWithTheLeaveCapacityAnnotation) {
  add({"ci", "n1"}, 4);
  run("runner", {"ci"}, marked(wanting("100m")).annotation("stowage.dev/leave-capacity", "true"));
  run("web", {"n1"}, marked(wanting("3")));
  EXPECT_THAT(plan(), IsEmpty());
  EXPECT_THAT(reasons(), Contains(HasSubstr("must follow")));
}

TEST_P(Plans, LeaveCapacityForLargerRequestsOfAPodThatCannotChangeNodes) {
  add({"disk", "n1"}, 4);
  run("db", {"disk"}, wanting("2").nodeSelector(kHost, "disk"), "StatefulSet");
  run("web", {"n1"}, marked(wanting("1501m")));
  EXPECT_THAT(plan(), IsEmpty());
  EXPECT_THAT(reasons(), Contains(HasSubstr("left for pods that can run only there")));
  run("web", {"n1"}, marked(wanting("1500m")));
  EXPECT_THAT(plan(), ElementsAre("n1"));
}

TEST_P(Plans, LeaveCapacityForAStoppedPodThatTheSchedulerRemembers) {
  add({"disk", "n1"}, 4);
  run("cache", {"disk"}, wanting("1").annotation("stowage.dev/movable", "false"));
  run("web", {"n1"}, marked(wanting("1")));
  EXPECT_THAT(plan(), ElementsAre("n1"));
  PodBuilder stopped = wanting("2").owner("Cluster", "db").nodeSelector(kHost, "disk").node("disk");
  stopped.edit().meta.owners.front().api_version = "example.com/v1";
  snapshot_.memory.departed = {stopped};
  EXPECT_THAT(plan(), IsEmpty());
}

TEST_P(Plans, KeepThePodsOfAServiceApartIfEachHasItsOwnController) {
  add({"n1", "n2", "n3"}, 16);
  for (const std::string node : {"n1", "n2", "n3"})
    run("db-" + node, {node}, marked(wanting("1")).label("cluster", "db"), "StatefulSet");
  EXPECT_THAT(plan(), SizeIs(2));
  kubeapi::Service service;
  service.meta.ns = "default";
  service.meta.name = "db";
  service.selector = testing::labels({{"cluster", "db"}});
  snapshot_.objects.put(std::make_shared<const kubeapi::Service>(service));
  EXPECT_THAT(plan(), IsEmpty());
  EXPECT_THAT(reasons(), Each(HasSubstr("2 of the 3 pods of Service default/db")));
}

TEST_P(Plans, NameADaemonSetThatLosesItsLastPod) {
  add({"n1", "n2", "edge"}, 4);
  run("web", {"n1", "n2"}, wanting("3"));
  run("logs", {"n1", "n2", "edge"}, wanting("100m"), "DaemonSet");
  run("ingress", {"edge"}, wanting("1"), "DaemonSet");
  EXPECT_THAT(plan(), ElementsAre("edge"));
  EXPECT_THAT(plan_.saving.notes, Contains(HasSubstr("DaemonSet default/ingress loses its last")));
  EXPECT_THAT(plan_.saving.notes, Not(Contains(HasSubstr("default/logs"))));
}

// Emptying a node saves nothing if the node is prepaid, or if no autoscaler removes it.
TEST_P(Plans, EmptyOnlyNodesWhoseRemovalSavesMoneyAndFillTheOthers) {
  for (const bool prepaid : {false, true}) {
    SCOPED_TRACE(prepaid);
    for (const char* name : {"k1", "k2"}) add(sized(name, 4).label("karpenter.sh/nodepool", "a"));
    for (const char* name : {"f1", "f2"}) {
      NodeBuilder node = sized(name, 8).label("pool", "fixed");
      if (prepaid)
        node.label("karpenter.sh/nodepool", "a").label("karpenter.sh/capacity-type", "reserved");
      add(node);
    }
    run("web", {"k1", "k2", "f1", "f2"}, wanting("1"));
    EXPECT_THAT(plan(), UnorderedElementsAre("k1", "k2"));
    EXPECT_THAT(reasons(), Each(HasSubstr(prepaid ? "Prepaid" : "NotRemovable")));
  }
}

TEST_P(Plans, RemoveOnlyNodesThatMatchTheRemovableSelector) {
  for (const char* name : {"k1", "k2"}) add(sized(name, 4).label("karpenter.sh/nodepool", "a"));
  for (const char* name : {"f1", "f2"}) add(sized(name, 8).label("pool", "fixed"));
  run("web", {"k1", "k2", "f1", "f2"}, wanting("1"));
  plan();
  EXPECT_THAT(plan_.saving.notes, Contains(HasSubstr("Karpenter removes only its own nodes")));
  options_.removable = testing::selector("pool=fixed");
  EXPECT_THAT(plan(), UnorderedElementsAre("f1", "f2"));
  options_.removable = testing::selector("pool=typo");
  EXPECT_THAT(plan(), IsEmpty());
  EXPECT_THAT(plan_.saving.notes, Contains(HasSubstr("no node has the labels")));
}

TEST_P(Plans, MoveNoPodToAnExpensiveNodeThatOnlyRunsAJob) {
  add({"n1", "n2", "n3"}, 4);
  add(sized("dear", 64));
  run("batch", {"dear"}, wanting("8"), "Job");
  run("web", {"n1", "n1", "n2", "n2", "n3", "n3"}, wanting("1"));
  EXPECT_THAT(plan(), SizeIs(1));
  EXPECT_FALSE(podsByNode("web").contains("dear"));
}

TEST_P(Plans, UseAnEmptyNodeIfThatFreesAMoreExpensiveOne) {
  add({"n1", "n2", "n3"}, 4);
  add(sized("gpu", 32).allocatable("nvidia.com/gpu", "4"));
  run("web", {"gpu"}, marked(wanting("1")));
  EXPECT_THAT(plan(), ::testing::AllOf(Contains("gpu"), SizeIs(3)));
}

TEST_P(Plans, TreatPodsWithTheDaemonSetAnnotationAsDaemonSetPods) {
  const Names nodes = {"n1", "n2", "n3", "n4"};
  add(nodes, 8);
  run("web", nodes, wanting("1"));
  run("agent", nodes,
      wanting("1").annotation("cluster-autoscaler.kubernetes.io/daemonset-pod", "true"),
      "ExtendedDaemonSetReplicaSet");
  EXPECT_THAT(plan(), SizeIs(2));
  EXPECT_EQ(plan_.moves, 2U);
}

TEST_P(Plans, AreTheSameInAnyOrderOfTheObjects) {
  std::vector<Names> plans;
  for (const bool reversed : {false, true}) {
    snapshot_ = {};
    for (int i = 0; i < 12; ++i) {
      const int number = reversed ? 11 - i : i;
      const std::string node = "n" + std::to_string(number);
      add(sized(node, 4 << (number % 3)));
      run("app" + node, {node, node}, marked(wanting(number % 2 == 0 ? "700m" : "1100m")));
    }
    plans.push_back(plan());
    for (const kubeapi::PodPtr& pod : snapshot_.objects.all<kubeapi::Pod>())
      plans.back().push_back(pod->meta.name.str() + " on " + nodeAfter(*pod).str());
    std::ranges::sort(plans.back());
    EXPECT_GT(plan_.moves, 0U);
  }
  EXPECT_EQ(plans.front(), plans.back());
}

}  // namespace
}  // namespace stowage::planning
