// ModelCluster: the real Scheduler and Rebalancer on a virtual clock, with models of all else:
// controllers, kubelets, the eviction API, the operator and kube-scheduler. Watches have no delay.
// Not thread safe.
#pragma once

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "rebalancing/rebalancer.h"
#include "scheduling/scheduler.h"
#include "testing/scheduling/fake_ports.h"
#include "testing/scheduling/recording_metric_sink.h"

namespace stowage::testing {

using base::Symbol;

struct ModelWorkload {
  kubeapi::Pod pod;  // the template, with its controller; the name is the workload's
  std::size_t replicas = 0;
  std::optional<int> max_unavailable = {};  // of its PodDisruptionBudget
  base::Duration startup = {};
  base::Duration grace = {};
  bool never_ready = false;       // its new pods
  bool over_quota = false;        // it cannot create pods
  bool denies_evictions = false;  // by a webhook
  std::set<Symbol> pods = {};     // names
};

struct ModelPod {
  kubeapi::PodPtr object;
  ModelWorkload* workload = nullptr;
  bool ready = false;
  std::optional<base::WallTime> starts_at = {};
  std::optional<base::WallTime> move_requested = {};

  [[nodiscard]] const Symbol& node() const { return object->spec.node_name; }
  [[nodiscard]] bool terminates() const { return object->meta.deletion_time.has_value(); }
  [[nodiscard]] std::int64_t cpu() const;  // milli
};

class ModelObserver {
 public:
  virtual ~ModelObserver() = default;
  // Before and after each call of the rebalancer. True: the leader dies there.
  virtual bool interrupt() { return false; }
  virtual void leaderChanged() {}
  virtual void dryRunPassed(const ModelPod& /*pod*/) {}
  // Also for a request to the operator.
  virtual void evicting(const ModelPod& /*pod*/) {}
  virtual void created(const ModelPod& /*pod*/) {}
  virtual void binding(const ModelPod& /*pod*/, const Symbol& /*node*/) {}
  virtual void unschedulable(const ModelPod& /*pod*/) {}
  virtual void preempting(const ModelPod& /*preemptor*/) {}
};

class ModelCluster final : private rebalancing::Cluster {
 public:
  // `settings`: YAML, the fields of the configuration. Namespace `default` has both labels.
  explicit ModelCluster(const std::string& settings);

  void configure(const std::string& settings);
  void setNode(const kubeapi::NodePtr& node);
  void removeNode(const Symbol& name);  // with its pods
  void setNamespace(const Symbol& name, kubeapi::Labels labels);
  void setHotNodes(std::vector<Symbol> names);
  // With a ready pod on each of `on`, which is a day old.
  ModelWorkload& add(kubeapi::Pod pod, const std::vector<Symbol>& on = {});
  ModelPod& createPod(ModelWorkload& workload, const Symbol& running_on = {});
  void edit(ModelPod& pod, const std::function<void(kubeapi::Pod&)>& change);
  void setReady(ModelPod& pod, bool ready);
  void terminate(ModelPod& pod);
  void killLeader();

  // Everybody but the rebalancer does what is due.
  void settle();
  // Time passes, then all take one turn. Returns the rebalancer's wish for the next one.
  base::Duration tick(base::Duration time);
  void run(base::Duration time, base::Duration each = std::chrono::seconds(5));

  [[nodiscard]] std::int64_t freeCpu(const Symbol& node) const;
  // Without the pods of DaemonSets.
  [[nodiscard]] std::vector<const ModelPod*> podsOn(const Symbol& node) const;
  [[nodiscard]] std::vector<kubeapi::PodPtr> nominatedOn(const Symbol& node) const;
  [[nodiscard]] const rebalancing::Plan& plan() const { return rebalancer_->plan(); }

  base::ManualClock clock;
  config::SchedulerConfig config;
  std::map<Symbol, kubeapi::NodePtr> nodes;
  std::map<Symbol, kubeapi::NamespacePtr> namespaces;
  std::map<Symbol, ModelPod> pods;  // by name
  std::deque<ModelWorkload> workloads;
  std::vector<Symbol> hot_nodes;
  RecordingEventSink events;
  RecordingMetricSink metrics;
  ModelObserver* observer = &nobody_;
  std::size_t evictions = 0;  // and requests to the operator
  bool rebalancer_hangs = false;
  bool operator_runs = true;
  bool policy_routes = true;
  // The eviction API answers so. With kUnknown, a real eviction is carried out.
  std::optional<rebalancing::EvictionResult::Outcome> api_fault;

 private:
  struct LeaderDied {};
  std::optional<simulation::Snapshot> snapshot() override;
  std::string withReservations(Call call) override;
  rebalancing::EvictionResult evict(const kubeapi::Pod& pod, bool dry_run) override;
  rebalancing::EvictionResult requestMove(const kubeapi::Pod& pod, bool wanted,
                                          const std::string& message) override;

  void mayDie() const;
  [[nodiscard]] int disruptionsAllowed(const ModelWorkload& workload) const;
  void erasePod(const ModelPod& pod);
  void bind(ModelPod& pod, const Symbol& node);
  void runKubelets();
  void runControllers();
  void runKubeScheduler(ModelPod& pod);
  void answerScheduler();

  inline static ModelObserver nobody_;
  FakeBinder binder_;
  RecordingStatusWriter status_;
  FakeEvictor evictor_;
  std::unique_ptr<scheduling::Scheduler> scheduler_;
  std::unique_ptr<rebalancing::Rebalancer> rebalancer_;
  std::set<Symbol> changing_;  // pods that wait for a node, a kubelet or the operator
  std::uint64_t last_pod_ = 0;
};

}  // namespace stowage::testing
