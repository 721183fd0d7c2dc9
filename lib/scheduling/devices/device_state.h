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

  // Returns the assumed allocation, or else the one in the claim's status, or null.
  [[nodiscard]] const kubeapi::AllocationPtr& allocation() const {
    return assumed != nullptr || object == nullptr ? assumed : object->allocation;
  }
};

class DeviceState {
 public:
  // `changed` is called for each node whose local devices change, are allocated or are released.
  DeviceState(std::function<void(const Symbol& node)> changed, StepBudget& steps)
      : changed_(std::move(changed)), steps_(steps) {}

  void setFeatures(const kubeapi::SchedulerFeatures& features);
  // These return the nodes on which more devices may be available now.
  template <typename T>
  dra::AffectedNodes apply(const kubeapi::ObjectChange<T>& change) {
    return touch(inventory_.set(change.latest()->meta.name, change.after));
  }
  dra::AffectedNodes apply(const kubeapi::ObjectChange<kubeapi::ResourceClaim>& change);
  // Records an allocation before the API server shows it. The claim must not have one yet.
  void assume(const ClaimKey& key, kubeapi::AllocationPtr allocation);
  // Drops the assumed allocation. Returns false if there was none.
  bool forget(const ClaimKey& key);

  // Records why an API resource cannot be read, or clears the outage if `why` is empty. Returns
  // false if the reason is unchanged.
  bool setOutage(const std::string& resource, const std::string& why, bool served = true);
  // Returns why an API resource that allocation needs cannot be read, or an empty string.
  [[nodiscard]] const std::string& outage() const { return outage_; }

  // These track the UIDs of the pods that wait for a claim to change.
  void addWaiter(const ClaimKey& key, const Symbol& pod) { waiters_[key].insert(pod); }
  void removeWaiter(const ClaimKey& key, const Symbol& pod);
  std::unordered_set<Symbol> takeWaiters(const ClaimKey& key);

  [[nodiscard]] const dra::Inventory& inventory() const { return inventory_; }
  // Returns the work budget that every search for devices is charged to.
  [[nodiscard]] StepBudget& steps() const { return steps_; }
  // Returns an empty CachedClaim if the claim is unknown.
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
  // The `why` and `served` arguments of setOutage(), by resource.
  std::map<std::string, std::pair<std::string, bool>> outages_;
  std::string outage_;
  bool needs_taint_rules_ = false;
  std::uint64_t version_ = 0;
  std::uint64_t epoch_ = 1;
};

inline ClaimKey keyOf(const kubeapi::ResourceClaim& claim) {
  return {claim.meta.ns, claim.meta.name};
}
// Returns the UID of the claim's controller, or an empty symbol if it has none.
Symbol controllerUidOf(const kubeapi::ResourceClaim& claim);
bool isReservedFor(const kubeapi::ResourceClaim& claim, const Symbol& pod);

}  // namespace stowage::scheduling
