// ClaimingCluster runs the real Scheduler with the device classes of builders/devices.h, for tests
// and benchmarks of placement. Every write and binding succeeds at once, and no time passes.
#pragma once

#include <unordered_map>

#include "scheduling/scheduler.h"
#include "simulation/virtual_api.h"
#include "testing/builders/devices.h"
#include "testing/builders/pod_builder.h"

namespace stowage::testing {

// A pod and its ResourceClaim, which has the same name. If `devices` has no requests, there is no
// claim.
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
  // Schedules the pod and returns its node, or an empty string if the pod stays pending.
  std::string place(const ClaimingPod& pod);
  // Deletes the pod and its claim.
  void remove(const base::Symbol& pod);
  // Returns the current state of the pod and its claim.
  [[nodiscard]] const ClaimingPod& at(const base::Symbol& pod) const { return pods_.at(pod); }
  scheduling::Scheduler& scheduler() { return scheduler_; }

 private:
  bool answerAll();
  void answer(const scheduling::BindRequest& request);
  void answer(const scheduling::ObjectWrite& write);

  base::ManualClock clock_;
  simulation::VirtualApi api_;
  scheduling::Scheduler scheduler_;
  std::unordered_map<base::Symbol, ClaimingPod> pods_;  // The key is the pod's name.
  std::uint64_t version_ = 1;
};

}  // namespace stowage::testing
