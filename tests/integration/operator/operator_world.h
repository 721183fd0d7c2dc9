// OperatorWorld: a fixture with a real etcd, kube-apiserver and controllers, simulated kubelets
// of six nodes in three zones, stowage-scheduler, and stowage-operator with the permissions of its
// role. After every test it checks that the API server refused nothing for a missing permission,
// that no pod was deleted by force, and that HistoryJudge finds no violation.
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

// The timeout for anything that normally takes moments. If a pod is recreated too early, the
// disruption controller counts it as evicted for two minutes. The operator must prevent that
// (docs/decisions/0012), so this timeout is shorter.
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

  // A group whose pods the scheduler places and the kubelets run; podUpdatePolicy is Recreate
  // unless the patch has another.
  void createGroup(const std::string& name, const Json& spec_patch);
  void changeGroup(const std::string& name, const Json& spec_patch);
  Json getGroup(const std::string& name);
  // Returns the status and reason, such as "True/AllReady", or "" if the status is not of the
  // group's current generation.
  std::string condition(const std::string& group, const std::string& type);
  // Waits for a condition of the present generation; fails the test with the status when it does
  // not come.
  void await(const std::string& group, const std::string& type, const std::string& value);

  // For messages of failed tests: the status of the group, its budgets and its pods.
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

  // The operator's requests since `mark`, as entries of the audit log in the order of the answers.
  // Without those for leases, events and access reviews.
  std::vector<Json> requests(std::size_t mark);
  // The operator's writes to this namespace since `mark`, without events and leases: "create pods
  // x".
  std::vector<std::string> operatorWrites(std::size_t mark);
  // Pods that the operator evicted or deleted since `mark`, in order.
  std::vector<std::string> removals(std::size_t mark);

  // Ignores refused requests up to now.
  void forgetRefusals() { begin_ = auditMark(cluster_); }

  std::unique_ptr<OperatorProcess> operator_;
  std::set<std::string> lost_volumes_;  // uids of claims whose volumes the test has destroyed

 private:
  // Reads the operator's deletions and pod changes from the audit log.
  OperatorActions operatorActions();
  // Pods that other clients have evicted.
  std::set<std::string> drained();
  void judgeHistory();

  std::size_t start_ = 0;  // the audit log position at the start of the test
  std::size_t begin_ = 0;  // the audit log position from which refused requests fail the test
  std::unique_ptr<GroupWatcher> watcher_;
};

Json imagePatch(const std::string& image);

}  // namespace stowage::testing
