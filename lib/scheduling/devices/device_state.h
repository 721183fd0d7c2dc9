// DeviceState: the ResourceClaims of the cluster, and the inventory of the devices that they hold.
// An allocation of ours is assumed from the decision until the watch shows the claim allocated.
// Single-threaded; a part of ClusterCache.
#pragma once

#include <functional>
#include <map>
#include <unordered_map>
#include <unordered_set>

#include "dra/inventory.h"
#include "kubeapi/object_change.h"
#include "scheduling/step_budget.h"
#include "scheduling/volumes/claim_key.h"

namespace stowage::scheduling {

struct CachedClaim {
  kubeapi::ResourceClaimPtr object;  // null: the scheduler has yet to create it
  kubeapi::AllocationPtr assumed;

  // Null: the claim has none.
  [[nodiscard]] const kubeapi::AllocationPtr& allocation() const {
    return assumed != nullptr || object == nullptr ? assumed : object->allocation;
  }
};

class DeviceState {
 public:
  // `changed` is called with each node whose own devices have changed, or their use.
  DeviceState(std::function<void(const Symbol& node)> changed, StepBudget& steps)
      : changed_(std::move(changed)), steps_(steps) {}

  void setFeatures(const kubeapi::SchedulerFeatures& features);
  // These return the nodes on which more devices may be available now.
  template <typename T>
  dra::AffectedNodes apply(const kubeapi::ObjectChange<T>& change) {
    return touch(inventory_.set(change.latest()->meta.name, change.after));
  }
  dra::AffectedNodes apply(const kubeapi::ObjectChange<kubeapi::ResourceClaim>& change);
  // The claim has no allocation.
  void assume(const ClaimKey& key, kubeapi::AllocationPtr allocation);
  // False: nothing was assumed.
  bool forget(const ClaimKey& key);

  // Why a resource cannot be read; empty: it can. False: nothing has changed.
  bool setOutage(const std::string& resource, const std::string& why, bool served = true);
  // The same for all that allocation needs.
  [[nodiscard]] const std::string& outage() const { return outage_; }

  // Waiting pods, by uid, that the next change of a claim concerns.
  void addWaiter(const ClaimKey& key, const Symbol& pod) { waiters_[key].insert(pod); }
  void removeWaiter(const ClaimKey& key, const Symbol& pod);
  std::unordered_set<Symbol> takeWaiters(const ClaimKey& key);

  [[nodiscard]] const dra::Inventory& inventory() const { return inventory_; }
  // Every search for devices is counted here.
  [[nodiscard]] StepBudget& steps() const { return steps_; }
  // An empty one if there is none.
  [[nodiscard]] const CachedClaim& claim(const ClaimKey& key) const;
  // The claim that an attempt made for the pod's extended resources, or null.
  [[nodiscard]] kubeapi::ResourceClaimPtr extendedClaimOf(const kubeapi::Pod& pod) const;
  // Rises with every change.
  [[nodiscard]] std::uint64_t version() const { return version_; }
  // Rises with changes that concern all nodes. Never 0.
  [[nodiscard]] std::uint64_t epoch() const { return epoch_; }

 private:
  dra::AffectedNodes touch(dra::AffectedNodes nodes);
  dra::AffectedNodes replace(const ClaimKey& key, const CachedClaim& now);
  void findOutage();

  std::function<void(const Symbol&)> changed_;
  StepBudget& steps_;
  dra::Inventory inventory_;
  std::unordered_map<ClaimKey, CachedClaim, ClaimKeyHash> claims_;
  // Names of claims, by the namespace and uid of their pod.
  std::unordered_map<ClaimKey, Symbol, ClaimKeyHash> extended_claims_;
  std::unordered_map<ClaimKey, std::unordered_set<Symbol>, ClaimKeyHash> waiters_;
  std::map<std::string, std::pair<std::string, bool>> outages_;  // by resource: why, and `served`
  std::string outage_;
  bool needs_taint_rules_ = false;
  std::uint64_t version_ = 0;
  std::uint64_t epoch_ = 1;
};

inline ClaimKey keyOf(const kubeapi::ResourceClaim& claim) {
  return {claim.meta.ns, claim.meta.name};
}
// The uid of the claim's controller; empty: it has none.
Symbol controllerUidOf(const kubeapi::ResourceClaim& claim);
bool isReservedFor(const kubeapi::ResourceClaim& claim, const Symbol& pod);

}  // namespace stowage::scheduling
