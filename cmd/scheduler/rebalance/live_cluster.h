// LiveCluster: the rebalancer's port, over the informers, the scheduling thread and the API server.
// Thread safe. Ownership: all that it refers to outlives it.
#pragma once

#include <functional>
#include <stop_token>
#include <utility>

#include "k8sclient/rest/api_client.h"
#include "rebalancing/cluster.h"
#include "scheduling/loop.h"

namespace stowage::scheduler_cmd {

struct ClusterAccess {
  k8sclient::ApiClient& api;
  scheduling::SchedulingLoop& loop;
  base::Clock& clock;
  scheduling::EventSink& events;
  std::function<simulation::ClusterObjects()> objects;  // what the informers hold now
};

class LiveCluster final : public rebalancing::Cluster {
 public:
  // After `stop`, no request is sent.
  LiveCluster(const ClusterAccess& access, std::stop_token stop)
      : access_(access), stop_(std::move(stop)) {}

  std::optional<simulation::Snapshot> snapshot() override;
  std::string withReservations(Call call) override;
  rebalancing::EvictionResult evict(const kubeapi::Pod& pod, bool dry_run) override;
  rebalancing::EvictionResult requestMove(const kubeapi::Pod& pod, bool wanted,
                                          const std::string& message) override;

 private:
  const ClusterAccess& access_;
  const std::stop_token stop_;
};

}  // namespace stowage::scheduler_cmd
