// ModelCluster: the real Scheduler and Rebalancer on a virtual clock, with models of all else:
// kubelets, the operator and kube-scheduler (model_cluster.cc), the controllers
// (model_controllers.cc), and the API server as the rebalancer sees it (model_port.cc). Only the
// watches of the rebalancer and of the webhook can be behind. Not thread safe.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/rng.h"
#include "drains/drain_signs.h"
#include "drains/eviction_holds.h"
#include "rebalancing/cluster.h"
#include "rebalancing/rebalancer.h"
#include "scheduling/scheduler.h"
#include "testing/rebalancing/model_webhook.h"
#include "testing/rebalancing/model_workload.h"
#include "testing/scheduling/fake_ports.h"
#include "testing/scheduling/recording_metric_sink.h"

namespace stowage::testing {

class ModelObserver {
 public:
  virtual ~ModelObserver() = default;
  // Before and after each call of the rebalancer. True: the leader dies there.
  virtual bool interrupt() { return false; }
  virtual void leaderChanged() {}
  virtual void dryRunPassed(const ModelPod& /*pod*/) {}
  // The API server has accepted an eviction, or a request to the operator.
  virtual void evicting(const ModelPod& /*pod*/) {}
  // Then or later, the pod begins to terminate for that reason.
  virtual void evicted(const ModelPod& /*pod*/) {}
  virtual void releasing(const ModelPod& /*pod*/) {}
  // Before a released pod is given back, and after its ReplicaSet has acted on that.
  virtual void givingBack(const ModelPod& /*pod*/) {}
  virtual void gaveBack(const ModelPod& /*pod*/) {}
  virtual void created(const ModelPod& /*pod*/) {}
  virtual void autoscaling(const ModelWorkload& /*workload*/) {}
  virtual void binding(const ModelPod& /*pod*/, const Symbol& /*node*/) {}
  virtual void unschedulable(const ModelPod& /*pod*/) {}
  virtual void preempting(const ModelPod& /*preemptor*/) {}
  // All but the rebalancer have taken their turn.
  virtual void settled() {}
};

class ModelCluster final : private rebalancing::Cluster {
 public:
  // `settings`: YAML, the fields of the configuration. Namespace `default` has both labels.
  explicit ModelCluster(const std::string& settings);

  void configure(const std::string& settings);
  void setNode(const kubeapi::NodePtr& node);
  void removeNode(const Symbol& name);        // with its pods
  void removeNodeObject(const Symbol& name);  // Its pods stay until removeNode().
  // The pods of an unreachable node are not ready. They are deleted after five minutes, and end
  // only when the node is back.
  void setReachable(const Symbol& name, bool reachable);
  void setNamespace(const Symbol& name, kubeapi::Labels labels);
  void setHotNodes(std::vector<Symbol> names);
  // With a pod on each of `on`, which has been ready for a day.
  ModelWorkload& add(kubeapi::Pod pod, const std::vector<Symbol>& on = {});
  // Deletes the controller, and creates another one under its name.
  void recreate(ModelWorkload& workload);
  ModelPod& createPod(ModelWorkload& workload, const Symbol& running_on = {});
  void edit(ModelPod& pod, const std::function<void(kubeapi::Pod&)>& change);
  void setReady(ModelPod& pod, bool ready);
  void terminate(ModelPod& pod);
  // One round of kubectl drain: evicts the pods that the webhook and their budgets allow.
  // `selected` stands for
  // --pod-selector.
  void drain(const Symbol& node, const ModelWorkload* selected = nullptr);
  // One request of a drain. Returns whether the pod was evicted.
  bool requestEviction(ModelPod& pod);
  // Asks the eviction webhook, and records the attempt. It does not evict the pod.
  drains::EvictionVerdict askWebhook(ModelPod& pod);
  void killLeader();
  // The last write of the former leader reaches the API server, or reaches it again. False: it is
  // refused as a conflict.
  bool writeAsFormerLeader();

  // Everybody but the rebalancer does what is due.
  void settle();
  // Time passes, then all take one turn. Returns the rebalancer's wish for the next one.
  base::Duration tick(base::Duration time);
  void run(base::Duration time, base::Duration each = std::chrono::seconds(5));

  // What watches without delay would show.
  [[nodiscard]] snapshot::Snapshot objects();
  // As on the API server: for the pod of a Deployment, the Deployment. Null: it is deleted.
  [[nodiscard]] kubeapi::WorkloadControllerPtr controllerOf(ModelWorkload& workload);
  [[nodiscard]] bool mayRead(const ModelWorkload& workload) const;
  [[nodiscard]] std::int64_t freeCpu(const Symbol& node) const;
  // Without the pods of DaemonSets.
  [[nodiscard]] std::vector<const ModelPod*> podsOn(const Symbol& node) const;
  [[nodiscard]] std::vector<kubeapi::PodPtr> nominatedOn(const Symbol& node) const;
  // The nominated pods, and those whose bind to the node is delayed.
  [[nodiscard]] std::vector<kubeapi::PodPtr> waitingFor(const Symbol& node) const;
  [[nodiscard]] const rebalancing::Plan& plan() const { return rebalancer_->plan(); }

  // Works as a bool. While it is true, the rebalancer sees the objects of the moment it was set.
  class FrozenWatches {
   public:
    explicit FrozenWatches(ModelCluster& cluster) : cluster_(cluster) {}
    FrozenWatches& operator=(bool frozen);
    explicit operator bool() const { return objects || controllers; }

    // Each watch can also be behind by itself.
    std::optional<snapshot::ClusterObjects> objects;
    std::optional<snapshot::Controllers> controllers;

   private:
    ModelCluster& cluster_;
  };

  base::ManualClock clock;
  config::SchedulerConfig config;
  std::map<Symbol, kubeapi::NodePtr> nodes;
  std::map<Symbol, kubeapi::NamespacePtr> namespaces;
  std::map<Symbol, ModelPod> pods;  // by name
  std::deque<ModelWorkload> workloads;
  std::vector<kubeapi::NodeClaimPtr> node_claims;
  std::vector<Symbol> hot_nodes;
  rebalancing::StoredHistory stored_history;  // without a version: there is no ConfigMap
  RecordingEventSink events;
  RecordingMetricSink metrics;
  ModelObserver* observer = &nobody_;
  std::size_t evictions = 0;  // and requests to the operator

  bool webhook_works = false;
  std::unique_ptr<ModelWebhook> webhook;  // It restarts with the leader.
  // The calls of the webhook and the patches of pods are numbered from 1, and one of each can fail.
  int webhook_calls = 0;
  int lost_call = 0;
  int patches = 0;
  int failed_patch = 0;
  bool may_annotate = true;
  bool admission_down = false;    // No pod of namespace `default` can be created or patched.
  std::set<Symbol> switched_off;  // The pods of these machines keep their last status.
  std::optional<base::Rng> luck;  // If set, kube-scheduler takes pending pods in a random order.
  bool rebalancer_hangs = false;
  bool plans_slowly = false;  // A plan is then made only when the test calls `slow_plan`.
  std::function<void()> slow_plan;
  bool operator_runs = true;
  bool controllers_run = true;
  bool policy_routes = true;
  bool registry_down = false;  // new pods start only when it ends
  // The eviction API answers so. With kUnknown, a real eviction is carried out.
  std::optional<rebalancing::EvictionResult::Outcome> api_fault;
  bool api_down = false;      // no call of the rebalancer arrives
  bool answers_lost = false;  // reads work; writes are applied, but get no answer
  // With answers_lost, an eviction or patch is carried out only after this time.
  base::Duration eviction_delay = {};
  bool loop_busy = false;        // withReservations() answers kBusy
  bool busy_calls_wait = false;  // such a call runs later, and is not dropped
  bool lists_missing = false;    // snapshot() fails
  bool throws = false;           // snapshot() throws
  FrozenWatches watches_frozen{*this};
  bool may_read_services = true;
  bool may_read_autoscalers = true;
  bool may_set_deletion_cost = true;
  std::size_t pod_quota = SIZE_MAX;  // It covers all namespaces.
  base::Result<std::shared_ptr<const snapshot::UsageSample>> usage =
      base::fail(base::Code::kNotFound, "metrics.k8s.io is not served");
  base::Result<std::vector<kubeapi::PodPtr>> succeeded_pods;
  base::Result<std::string> autoscaler_status = base::fail(base::Code::kNotFound, "not found");
  bool may_store_history = true;
  bool may_read_controllers = true;
  std::set<snapshot::ControllerKind> refused_kinds;  // the scheduler may read only the others

 private:
  friend class ModelWebhook;
  struct LeaderDied {};
  struct LateEviction {
    kubeapi::PodPtr pod;
    base::WallTime due;
    std::string patch = {};  // instead of the eviction
  };

  // model_port.cc
  base::Result<snapshot::Snapshot> snapshot() override;
  void runInBackground(std::function<void()> job) override {
    if (!plans_slowly) return job();
    slow_plan = std::move(job);
  }
  base::Result<std::shared_ptr<const snapshot::UsageSample>> podUsage() override { return usage; }
  base::Result<std::string> autoscalerStatus() override { return autoscaler_status; }
  base::Result<std::vector<kubeapi::PodPtr>> succeededPods() override { return succeeded_pods; }
  drains::DrainSummary drainSummary();
  base::Result<std::string> versionOf(const rebalancing::ObjectName& object) override;
  rebalancing::ReservationResult withReservations(Call call) override;
  rebalancing::EvictionResult evict(const kubeapi::Pod& pod, bool dry_run) override;
  rebalancing::EvictionResult patchPod(const kubeapi::Pod& pod, const std::string& patch,
                                       bool dry_run) override;
  rebalancing::EvictionResult requestMove(const kubeapi::Pod& pod, bool wanted,
                                          const std::string& message) override;
  base::Result<rebalancing::StoredHistory> loadHistory() override;
  base::Result<std::string> saveHistory(const rebalancing::StoredHistory& history) override;
  void addObjectsOf(ModelWorkload& workload, snapshot::Snapshot& all);
  bool failsPatchOf(const ModelPod& pod) {
    return ++patches == failed_patch || lacksAdmission(*pod.workload);
  }
  void mayDie() const;
  [[nodiscard]] bool mayRead(snapshot::ControllerKind kind) const;
  [[nodiscard]] ModelPod* find(const kubeapi::Pod& pod);
  [[nodiscard]] int disruptionsAllowed(const ModelWorkload& workload) const;
  bool store(const rebalancing::StoredHistory& history);
  void carryOutEviction(ModelPod& pod);
  void applyPatch(ModelPod& pod, std::string_view patch);
  void runLateCalls();

  // model_controllers.cc
  void runControllers();
  void runAutoscaler(ModelWorkload& workload);
  [[nodiscard]] bool admitsPodOf(const ModelWorkload& workload) const {
    return !workload.over_quota && pods.size() < pod_quota && !lacksAdmission(workload);
  }
  [[nodiscard]] bool lacksAdmission(const ModelWorkload& workload) const {
    return admission_down && workload.pod.meta.ns.view() == "default";
  }
  void keepReplicas(ModelWorkload& workload, std::optional<int> revision, std::size_t wanted);
  void runReplicaSets(ModelWorkload& workload);
  void runDeployment(ModelWorkload& workload);
  void runStatefulSet(ModelWorkload& workload);
  void countFailure(ModelPod& pod);
  [[nodiscard]] bool isAvailable(const ModelPod& pod) const;
  void publish(kubeapi::WorkloadControllerPtr& stored, kubeapi::WorkloadController next);
  void publishControllers(ModelWorkload& workload);
  static void stamp(const ModelWorkload& workload, int revision, kubeapi::Pod& pod);

  // model_cluster.cc
  ModelPod& createPodOf(ModelWorkload& workload, int revision, std::size_t ordinal,
                        const Symbol& running_on = {});
  void setReadySince(ModelPod& pod, bool ready, base::WallTime since);
  void erasePod(ModelPod& pod);
  void bind(ModelPod& pod, const Symbol& node);
  void tryLock(ModelPod& pod);
  void runKubelet(ModelPod& pod);
  void runKubelets();
  void setUnschedulable(ModelPod& pod, const std::string& message = "");
  void runKubeScheduler(ModelPod& pod);
  void answerScheduler();
  std::string nextVersion() { return std::to_string(++last_version_); }

  inline static ModelObserver nobody_;
  FakeBinder binder_;
  RecordingStatusWriter status_;
  FakeEvictor evictor_;
  std::unique_ptr<scheduling::Scheduler> scheduler_;
  std::unique_ptr<rebalancing::Rebalancer> rebalancer_;
  std::set<Symbol> changing_;  // pods that wait for a node, a kubelet or the operator
  std::map<Symbol, base::WallTime> unreachable_;  // nodes, and since when
  std::vector<Call> late_calls_;
  std::map<Symbol, kubeapi::PodPtr> last_drained_;  // By node, as this leader has seen them.
  base::WallTime next_autoscaling_{};
  std::vector<LateEviction> late_evictions_;
  std::optional<rebalancing::StoredHistory> last_write_;    // of this leader, with its next version
  std::optional<rebalancing::StoredHistory> former_write_;  // the same of the one before
  std::uint64_t last_pod_ = 0;
  std::uint64_t last_version_ = 0;
};

}  // namespace stowage::testing
