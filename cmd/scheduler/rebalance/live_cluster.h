// LiveCluster implements rebalancing::Cluster with the informers, the scheduling thread and the API
// server. Use it only from the rebalancer's thread. Everything that it refers to must outlive it.
#pragma once

#include <functional>
#include <stop_token>
#include <thread>
#include <utility>

#include "cmd/scheduler/rebalance/controller_watches.h"
#include "drains/drain_signs.h"
#include "k8sclient/rest/api_client.h"
#include "rebalancing/cluster.h"
#include "scheduling/loop.h"

namespace stowage::scheduler_cmd {

struct ClusterAccess {
  k8sclient::ApiClient& api;
  scheduling::SchedulingLoop& loop;
  base::Clock& clock;
  scheduling::EventSink& events;
  // Returns the current contents of the informers.
  std::function<snapshot::ClusterObjects()> objects;
  std::function<drains::DrainSummary()> summary;
  std::string history_namespace;
  std::string history_name;
  std::uint64_t seed = 0;
  std::function<std::vector<kubeapi::NodeClaimPtr>()> node_claims = {};
};

class LiveCluster final : public rebalancing::Cluster {
 public:
  // After `stop`, no request is sent.
  LiveCluster(const ClusterAccess& access, std::stop_token stop)
      : access_(access),
        stop_(std::move(stop)),
        controllers_(access.api, access.clock, access.seed) {}

  base::Result<snapshot::Snapshot> snapshot() override;
  void runInBackground(std::function<void()> job) override {
    worker_ = std::jthread(std::move(job));
  }
  base::Result<std::shared_ptr<const snapshot::UsageSample>> podUsage() override;
  base::Result<std::string> autoscalerStatus() override;
  base::Result<std::vector<kubeapi::PodPtr>> succeededPods() override;
  base::Result<std::string> versionOf(const rebalancing::ObjectName& object) override;
  rebalancing::ReservationResult withReservations(Call call) override;
  rebalancing::EvictionResult evict(const kubeapi::Pod& pod, bool dry_run) override;
  rebalancing::EvictionResult patchPod(const kubeapi::Pod& pod, const std::string& patch,
                                       bool dry_run) override;
  rebalancing::EvictionResult requestMove(const kubeapi::Pod& pod, bool wanted,
                                          const std::string& message) override;
  base::Result<rebalancing::StoredHistory> loadHistory() override;
  base::Result<std::string> saveHistory(const rebalancing::StoredHistory& history) override;
  ControllerWatches& controllers() { return controllers_; }

 private:
  base::Result<rebalancing::StoredHistory> patchHistory(k8sclient::PatchType type,
                                                        const std::string& body);

  const ClusterAccess& access_;
  const std::stop_token stop_;
  ControllerWatches controllers_;
  std::jthread worker_;
};

}  // namespace stowage::scheduler_cmd
