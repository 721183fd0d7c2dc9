// ClaimingCluster: the real Scheduler with the device classes of builders/devices.h. Every write
// and every binding succeeds at once, and no time passes. For tests and benchmarks of placement.
#pragma once

#include <unordered_map>

#include "scheduling/scheduler.h"
#include "simulation/virtual_api.h"
#include "testing/builders/devices.h"
#include "testing/builders/pod_builder.h"

namespace stowage::testing {

// A pod with a claim of its own name, unless `devices` has no requests.
struct ClaimingPod {
  explicit ClaimingPod(PodBuilder builder, const kubeapi::DeviceClaim& devices = {});
  kubeapi::PodPtr pod;
  kubeapi::ResourceClaimPtr claim;
};

class ClaimingCluster {
 public:
  explicit ClaimingCluster(const scheduling::Profile& profile, bool verify_caches = false);

  template <typename T>
  void add(const T& object) {
    scheduler_.handle(kubeapi::ObjectChange<T>{nullptr, std::make_shared<const T>(object)});
  }
  // Returns the pod's node. Empty: it waits.
  std::string place(const ClaimingPod& pod);
  // With its claim.
  void remove(const base::Symbol& pod);
  // As they are now.
  [[nodiscard]] const ClaimingPod& at(const base::Symbol& pod) const { return pods_.at(pod); }
  scheduling::Scheduler& scheduler() { return scheduler_; }

 private:
  bool answerAll();
  void answer(const scheduling::BindRequest& request);
  void answer(const scheduling::ObjectWrite& write);

  base::ManualClock clock_;
  simulation::VirtualApi api_;
  scheduling::Scheduler scheduler_;
  std::unordered_map<base::Symbol, ClaimingPod> pods_;  // by name
  std::uint64_t version_ = 1;
};

}  // namespace stowage::testing
