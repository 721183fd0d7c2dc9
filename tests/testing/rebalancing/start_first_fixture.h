// The fixture for the tests of startFirst, the setting that starts a replacement pod before the old
// pod is evicted.
#pragma once

#include <gtest/gtest.h>

#include <algorithm>
#include <string>

#include "kubeapi/kept_annotations.h"
#include "testing/builders/node_builder.h"
#include "testing/builders/pod_builder.h"
#include "testing/builders/print.h"
#include "testing/rebalancing/model_cluster.h"

namespace stowage::testing {

// The cluster has the nodes a, b and c, of which only a can be removed. After each tick, run()
// checks that no workload has lost a ready pod.
class StartFirst : public ::testing::Test {
 protected:
  static constexpr base::Duration kTick = std::chrono::seconds(5);

  StartFirst() {
    for (const std::string name : {"a", "b", "c"}) {
      NodeBuilder node = makeNode(name).cpu("8").memory("32Gi").zone(name == "c" ? "z2" : "z1");
      cluster.setNode(name == "a" ? node : node.label(kubeapi::kScaleDownDisabled, "true"));
    }
    cluster.add(makePod("job").owner("Job", "job").cpu("1").edit(), {"b", "b", "c"});
    configure("Disabled");
  }

  void configure(const std::string& mode, const std::string& start_first = "enabled: true") {
    cluster.configure("rebalancing: {mode: " + mode +
                      ", interval: 1m, relax: [Headroom]}\nstartFirst: {" + start_first + "}");
  }
  ModelWorkload& deploy(const std::string& name, const std::vector<Symbol>& on = {"a"}) {
    return deploy(makePod(name), on);
  }
  ModelWorkload& deploy(PodBuilder pod, const std::vector<Symbol>& on = {"a"}) {
    const std::string name = pod.edit().meta.name.str();
    ModelWorkload& workload = cluster.add(pod.owner("Deployment", name).cpu("500m").edit(), on);
    workload.startup = std::chrono::seconds(20);
    workload.min_available = static_cast<int>(on.size());
    return workload;
  }
  void cordon(bool cordoned = true, const char* taint = "node.kubernetes.io/unschedulable") {
    auto node = std::make_shared<kubeapi::Node>(*cluster.nodes.at("a"));
    node->unschedulable = cordoned && std::string_view(taint).ends_with("unschedulable");
    node->taints.clear();
    if (cordoned) node->taints.push_back({taint, "", kubeapi::TaintEffect::kNoSchedule});
    cluster.setNode(node);
  }
  void run(base::Duration time, bool drains = false) {
    for (auto turns = time / kTick; turns > 0; --turns) {
      cluster.tick(kTick);
      if (drains) cluster.drain("a");
      for (const ModelWorkload& each : cluster.workloads) {
        ASSERT_GE(static_cast<std::size_t>(std::ranges::count_if(each.members, &ModelPod::ready)),
                  each.replicas)
            << each.owner().name.view();
      }
    }
  }
  void runUntilRelease() {
    for (int i = 0; i < 150 && released() == 0; ++i) run(kTick);
    ASSERT_EQ(released(), 1);
  }
  [[nodiscard]] std::ptrdiff_t released() const {
    return std::ranges::count_if(cluster.pods,
                                 [](const auto& entry) { return entry.second.released; });
  }
  [[nodiscard]] double metric(const std::string& name, const std::string& labels = "") const {
    return cluster.metrics.value("stowage_" + name, labels);
  }
  [[nodiscard]] std::string blockingCause() const {
    return cluster.plan().blocking.size() == 1 ? cluster.plan().blocking[0].cause : "(not one)";
  }

  ModelCluster cluster{""};
};

}  // namespace stowage::testing
