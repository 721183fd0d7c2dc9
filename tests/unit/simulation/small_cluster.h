// Builds a cluster of a few nodes and pods for tests of simulations and plans.
#pragma once

#include <string>

#include "snapshot/snapshot.h"
#include "testing/builders/node_builder.h"
#include "testing/builders/pod_builder.h"

namespace stowage::simulation {

struct SmallCluster {
  SmallCluster& node(const std::string& name, const std::string& cpu = "4") {
    snapshot.objects.put(testing::makeNode(name).cpu(cpu).memory("64Gi").build());
    return *this;
  }
  // Adds a pod. An empty `node` makes it pending, and an empty `owner` leaves it without a
  // controller.
  SmallCluster& pod(const std::string& name, const std::string& node, const std::string& cpu = "1",
                    const std::string& owner = "ReplicaSet") {
    testing::PodBuilder pod = testing::makePod(name).cpu(cpu).label("app", name.substr(0, 1));
    if (!owner.empty()) pod.owner(owner, "owner");
    if (!node.empty()) pod.node(node);
    snapshot.objects.put(pod.build());
    return *this;
  }
  SmallCluster& budget(const std::string& app, int allowed) {
    auto budget = std::make_shared<kubeapi::PodDisruptionBudget>();
    budget->meta.ns = "default";
    budget->meta.name = "budget-" + app;
    budget->meta.uid = budget->meta.name;
    budget->selector = testing::selector("app=" + app);
    budget->disruptions_allowed = allowed;
    snapshot.objects.put<kubeapi::PodDisruptionBudget>(budget);
    return *this;
  }
  snapshot::Snapshot snapshot;
};

}  // namespace stowage::simulation
