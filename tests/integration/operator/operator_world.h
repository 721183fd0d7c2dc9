// OperatorWorld is a fixture that runs stowage-operator, with only its RBAC permissions, and
// stowage-scheduler. It uses a real etcd, kube-apiserver and controllers, and simulated kubelets
// for six nodes in three zones. After every test it checks that the operator lacked no permission
// and force-deleted no pod. It also passes all object changes to HistoryJudge, which reports unsafe
// actions, such as deleting a member that its shard needed.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "integration/operator/group_watcher.h"
#include "integration/scheduler/cluster_objects.h"
#include "integration/scheduler/scheduler_process.h"
#include "integration/statefulgroup/group_api.h"

namespace stowage::testing {

// The timeout for waits that normally end quickly. It is deliberately below two minutes: if the
// operator recreates an evicted pod too early, the disruption controller blocks evictions for that
// long (docs/decisions/0012), and the test must then fail.
inline constexpr std::chrono::seconds kPatience{90};

class OperatorProcess final : public ServerProcess {
 public:
  OperatorProcess(ControlPlane& cluster, const std::vector<std::string>& flags,
                  const std::vector<std::string>& environment = {});
};

class OperatorWorld : public GroupApi {
 protected:
  static void SetUpTestSuite();
  static void TearDownTestSuite();
  void SetUp() override;
  void TearDown() override;

  // Starts another operator; SetUp() starts the first one.
  static std::unique_ptr<OperatorProcess> startOperator(
      std::vector<std::string> flags = {}, const std::vector<std::string>& environment = {});

  // Creates a StatefulGroup from a default spec merged with `spec_patch`.
  void createGroup(const std::string& name, const Json& spec_patch);
  void changeGroup(const std::string& name, const Json& spec_patch);
  Json getGroup(const std::string& name);
  // Returns the condition's status and reason, such as "True/AllReady". Returns "" if the operator
  // has not observed the group's current generation.
  std::string condition(const std::string& group, const std::string& type);
  // Waits until condition() returns `value`. On a timeout, it fails the test and prints the group's
  // status.
  void await(const std::string& group, const std::string& type, const std::string& value);

  // Returns the status of the group, its PodDisruptionBudgets and its pods, for failure messages.
  std::string sightOf(const std::string& group);

  // Waits until the status is current and the operator has nothing left to do.
  void awaitRest(const std::string& group);

  // These return the group's pods and their uids, by pod name.
  std::map<std::string, Json> pods(const std::string& group);
  std::map<std::string, std::string> uids(const std::string& group);
  // Counts the ready pods that are not terminating.
  int readyPods(const std::string& group);
  std::vector<std::string> namesOf(const std::string& plural, const std::string& group);
  // Sets the pod's Ready condition, as a kubelet would.
  void setReady(const std::string& pod, bool ready);
  void setLabel(const std::string& pod, const std::string& key, const std::string& value);
  // Evicts the pod, as `kubectl drain` does.
  CommandResult evict(const std::string& pod);
  std::vector<std::string> eventsOf(const std::string& group, const std::string& reason);

  // Returns the audit log entries of the operator's requests since the log position `mark`, in the
  // order of the responses. Omits requests for Leases, events, and token and access reviews.
  std::vector<Json> requests(std::size_t mark);
  // Returns the operator's writes to this namespace since `mark`, except for events and Leases. An
  // entry looks like "create pods db-0-0".
  std::vector<std::string> operatorWrites(std::size_t mark);
  // Returns the pods that the operator has evicted or deleted since `mark`, in order.
  std::vector<std::string> removals(std::size_t mark);

  // Prevents the 401 and 403 responses that the operator has received so far from failing the test.
  void forgetRefusals() { begin_ = auditMark(cluster_); }

  std::unique_ptr<OperatorProcess> operator_;
  std::set<std::string> lost_volumes_;  // uids of claims whose volumes the test has destroyed

 private:
  // Reads the operator's deletions and pod changes from the audit log.
  OperatorActions operatorActions();
  // Returns the pods that clients other than the operator have evicted.
  std::set<std::string> drained();
  void judgeHistory();

  std::size_t start_ = 0;  // the audit log position at the start of the test
  std::size_t begin_ = 0;  // the audit log position from which refused requests fail the test
  std::unique_ptr<GroupWatcher> watcher_;
};

Json imagePatch(const std::string& image);

}  // namespace stowage::testing
