// RebalanceThreads runs two threads on the leader. One runs the Rebalancer. The other lists the
// nodes' metrics, so that they stay current during a long planning run. Thread safe. Everything
// that it refers to must outlive it.
#pragma once

#include <memory>
#include <stop_token>
#include <thread>

#include "base/mutex.h"
#include "base/wakeup.h"
#include "cmd/scheduler/rebalance/live_cluster.h"
#include "cmd/scheduler/watch/degraded_features.h"
#include "rebalancing/hot_nodes.h"
#include "rebalancing/rebalancer.h"
#include "serving/http_exchange.h"

namespace stowage::scheduler_cmd {

class RebalanceThreads {
 public:
  using ConfigPtr = std::shared_ptr<const config::SchedulerConfig>;

  RebalanceThreads(ClusterAccess access, const config::SchedulerConfig& config,
                   DegradedFeatures& degraded, base::MetricSink& metrics);
  ~RebalanceThreads() { requestStop(); }
  RebalanceThreads(const RebalanceThreads&) = delete;
  RebalanceThreads& operator=(const RebalanceThreads&) = delete;

  void configure(const config::SchedulerConfig& config);
  [[nodiscard]] ConfigPtr currentConfig() const;
  // Call this only before start().
  ControllerWatches& controllers() { return cluster_.controllers(); }
  // Call this when this instance begins to schedule. Further calls do nothing.
  void start();
  // No eviction is sent afterwards. The destructor waits for the threads.
  void requestStop() { stop_.request_stop(); }

  // Serves /debug/rebalance.
  [[nodiscard]] serving::HttpReply page() const;

 private:
  using Work = base::Duration (RebalanceThreads::*)(const ConfigPtr&);
  void repeat(Work work);
  base::Duration rebalance(const ConfigPtr& config);
  base::Duration findHotNodes(const ConfigPtr& config);
  base::Status readMetrics(const config::HotNodesConfig& config);

  const ClusterAccess access_;
  DegradedFeatures& degraded_;
  base::Gauge& hot_gauge_;
  std::stop_source stop_;
  base::Wakeup reconfigured_;
  LiveCluster cluster_;
  rebalancing::Rebalancer rebalancer_;
  ConfigPtr applied_;  // The configuration last passed to the rebalancer.
  rebalancing::HotNodes hot_;

  mutable base::Mutex mutex_;
  ConfigPtr config_ GUARDED_BY(mutex_);
  // Null until the rebalancer has started.
  std::shared_ptr<const rebalancing::Plan> shown_ GUARDED_BY(mutex_);
  std::jthread rebalancing_;
  std::jthread measuring_;
};

}  // namespace stowage::scheduler_cmd
