// GroupHarness: runs the operator for one group, "ns/db", on a simulated cluster with a simulated
// kubelet. An InvariantChecker judges every write. Not thread safe.
#pragma once

#include <gtest/gtest.h>

#include <array>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "base/clock.h"
#include "statefulgroup/reconcile/reconciler.h"
#include "testing/scheduling/recording_metric_sink.h"
#include "testing/statefulgroup/invariant_checker.h"
#include "testing/statefulgroup/simulated_cluster.h"

namespace stowage::testing {

// Agents whose answers the test decides. They record the requests: "switchover db-0-1".
class ScriptedHooks final : public statefulgroup::HookCaller {
 public:
  statefulgroup::HookAnswer ask(const statefulgroup::HookRequest& request) override;
  std::vector<std::string> asked;
  // Empty: every request is done at once.
  std::function<statefulgroup::HookAnswer(const statefulgroup::HookRequest&)> answer;
  // Called with each member that has left the consensus.
  std::function<void(const std::string& pod)> on_leave;
  // Members of which it is true refuse post-restart, whatever `answer` says.
  std::function<bool(const std::string& pod)> is_out_of_sync;
  // Called with each member that has caught up.
  std::function<void(const std::string& pod)> on_caught_up;
};

class GroupHarness {
 public:
  GroupHarness();

  // Replaces the spec of the group (groupSpec()), then runs settle().
  void put(const Json& spec);
  void put(int shards, int replicas, const Json& more = Json::object()) {
    put(groupSpec(shards, replicas, more));
  }
  // One shard of three members that report these roles, by ordinal.
  void putWithRoles(const std::array<const char*, 3>& roles, const Json& more = Json::object()) {
    put(1, 3, more);
    for (std::size_t i = 0; i < roles.size(); ++i)
      cluster.setRole("db-0-" + std::to_string(i), roles.at(i));
    settle();
  }

  // One reconcile on current caches.
  controlloop::ReconcileResult pass();
  // One reconcile on the caches of the last one.
  controlloop::ReconcileResult passOnOldCaches() { return reconciler_->reconcile("ns/db", {}); }
  // One reconcile of a second operator, which has just started and has current caches.
  void passOfAnother();
  // One step of kubelets, the scheduler and controllers; false: they have nothing to do.
  bool kubelet();
  // Calls pass() and kubelet() until neither changes anything. The test fails if that takes too
  // long or an invariant is violated.
  void settle();
  // Agents answer requests by annotation: `leave` with `to_leave`, all others with "done".
  void answerByAnnotation(const std::string& to_leave = "done");
  // Restarts the operator.
  void restart();
  // Writes by another client, which the InvariantChecker does not judge.
  template <typename Writes>
  void asAnotherClient(const Writes& write) {
    const auto judge = std::exchange(cluster.on_write, nullptr);
    write();
    cluster.on_write = judge;
  }

  [[nodiscard]] std::vector<std::string> pods() const;
  [[nodiscard]] std::string uidOf(const std::string& pod) const;
  [[nodiscard]] std::string revisionOf(const std::string& pod) const;
  [[nodiscard]] std::vector<std::string> claims() const;
  [[nodiscard]] Json status() const;
  // What the first shard waits for; empty: nothing.
  [[nodiscard]] std::string reason() const;
  // Of the first shard's PodDisruptionBudget.
  [[nodiscard]] int minAvailable() const;
  // "True/AllReady"
  [[nodiscard]] std::string condition(const std::string& type) const;
  // Pods that were deleted or evicted since the last call, in order.
  std::vector<std::string> takeRemovals();
  // Since the operator started.
  [[nodiscard]] std::map<std::string, statefulgroup::MinAvailableTimes::Seconds> minAvailableTimes()
      const {
    return reconciler_->minAvailableTimes().read();
  }
  // Pods whose containers got another image or other resources since the last call, in order.
  std::vector<std::string> takeChanges();

  base::ManualClock clock;
  SimulatedCluster cluster{clock};
  SimulatedView view;
  RecordedEvents events;
  RecordingMetricSink metrics;
  ScriptedHooks hooks;
  InvariantChecker checker{view};
  // Pods that never become ready, by name and by image.
  std::set<std::string> unready;
  std::set<std::string> bad_images;
  // Pods that stay terminating after a deletion.
  std::set<std::string> hanging;
  // Pods whose nodes defer a resize, or can never do it.
  std::set<std::string> deferred;
  std::set<std::string> infeasible;
  // Pods that never get a node, by name and by image.
  std::set<std::string> unschedulable;
  std::set<std::string> unschedulable_images;

 private:
  std::unique_ptr<statefulgroup::Reconciler> reconciler_;
  std::vector<std::string> removals_;
  std::vector<std::string> changes_;
};

// The fixture of all tests that run the operator on a simulated cluster.
class GroupTest : public ::testing::Test, protected GroupHarness {};

}  // namespace stowage::testing
