// Inventory tracks the device classes and pools of a cluster, and how much of each device is
// allocated. Objects and allocations may arrive in any order. Single-threaded, because even reads
// fill caches.
#pragma once

#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "kubeapi/resource_claims.h"
#include "kubeapi/scheduler_features.h"

namespace stowage::dra {

using base::Symbol;

// The nodes on which allocate() may have another result after a change.
struct AffectedNodes {
  std::vector<Symbol> names;
  bool all = false;
};

class Inventory {
 public:
  Inventory();
  ~Inventory();

  void setFeatures(const kubeapi::SchedulerFeatures& features);

  // These add or replace the named object. Passing null removes it.
  AffectedNodes set(const Symbol& name, const kubeapi::ResourceSlicePtr& slice);
  AffectedNodes set(const Symbol& name, const kubeapi::DeviceClassPtr& device_class);
  AffectedNodes set(const Symbol& name, const kubeapi::DeviceTaintRulePtr& rule);

  // Devices are counted by reference, so two claims may hold one. Admin access holds nothing.
  AffectedNodes hold(const kubeapi::Allocation& allocation);
  AffectedNodes release(const kubeapi::Allocation& allocation);
  // Returns a device of the allocation that another allocation also holds, or whose capacity or
  // counters are exceeded, or null if there is none. Call hold() first.
  [[nodiscard]] const kubeapi::DeviceId* findConflict(const kubeapi::Allocation& allocation) const;
  // Counts the NoSchedule and NoExecute taints on the allocated devices, tolerated or not.
  [[nodiscard]] std::size_t countTaints(const kubeapi::Allocation& allocation) const;

  // These return null if there is no such class.
  [[nodiscard]] const kubeapi::DeviceClass* findClass(const Symbol& name) const;
  [[nodiscard]] const kubeapi::DeviceClass* classServing(const Symbol& extended_resource) const;
  // Whether a class with this extendedResourceName is named after the driver, or mentions the
  // driver in a selector.
  [[nodiscard]] bool isServedBy(const Symbol& extended_resource, const Symbol& driver) const;
  [[nodiscard]] const kubeapi::CounterSet* findCounterSet(const kubeapi::ResourceSlice& of_pool,
                                                          const Symbol& name) const;

  // For the other files of this library.
  struct State;
  [[nodiscard]] State& state() const { return *state_; }

 private:
  std::unique_ptr<State> state_;
};

}  // namespace stowage::dra
