// SimulatedStatefulSets adds StatefulSets and their controller to a simulated cluster. Like the
// real controller, it uses any claim that has the expected name. Each StatefulSet has a claim
// template named "data". Not thread safe.
#pragma once

#include <string>

#include "testing/statefulgroup/simulated_cluster.h"

namespace stowage::testing {

class SimulatedStatefulSets {
 public:
  enum class Cascade { kDelete, kOrphan };

  explicit SimulatedStatefulSets(SimulatedCluster& cluster) : cluster_(cluster) {}

  // Creates or scales a StatefulSet.
  void put(const std::string& name, int replicas);
  void remove(const std::string& name, Cascade cascade);
  // Runs one step of the controller for every StatefulSet. The InvariantChecker ignores these
  // writes.
  void reconcile();

 private:
  void reconcile(const std::string& name, const Json& object);

  SimulatedCluster& cluster_;
};

// Returns a pod that mounts the claim. `owner` is its controller reference, or null.
Json podUsing(const std::string& claim, const Json& owner);
// Returns an owner reference that makes `object` the controller.
Json controllerReference(const std::string& kind, const Json& object);
// Removes every owner reference to `uid`, as the garbage collector does for --cascade=orphan.
void orphanDependents(SimulatedCluster& cluster, const std::string& uid);

}  // namespace stowage::testing
