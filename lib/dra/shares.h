// Consumable capacity: what a request takes of a device, and whether that fits. Pure functions.
#pragma once

#include <optional>

#include "dra/dialect.h"
#include "kubeapi/resource_claims.h"

namespace stowage::dra {

// Whether the request takes counters and capacity from its devices.
inline bool consumes(const kubeapi::DeviceSubRequest& request, const Dialect& dialect) {
  return !request.admin_access || dialect.admin_access_consumes;
}

// Adds the driver's domain to the name of a capacity, or removes it. A name in another domain is
// returned as it is.
base::Symbol otherSpellingOf(const base::Symbol& driver, const base::Symbol& name);

// Returns how much the request takes of each capacity, in the device's order and rounded by its
// request policy. Returns nullopt if the device lacks a capacity, or a policy forbids the amount.
base::Result<std::optional<kubeapi::ResourceList>> shareOf(const base::Symbol& driver,
                                                           const kubeapi::Device& device,
                                                           const kubeapi::DeviceSubRequest& request,
                                                           const Dialect& dialect);

bool hasRoom(const kubeapi::Device& device, const kubeapi::ResourceList& consumed,
             const kubeapi::ResourceList& share);
// The largest consumed fraction of any capacity.
double fullness(const kubeapi::Device& device, const kubeapi::ResourceList& consumed);

// Adds or subtracts. `sums` stays sorted and without zeros.
void changeAmounts(kubeapi::ResourceList& sums, const kubeapi::ResourceList& amounts, bool add);
void change(kubeapi::Quantity& sum, const kubeapi::Quantity& amount, bool add);

}  // namespace stowage::dra
