// Consumable capacity: what a request takes of a device, and whether that fits. Pure functions.
#pragma once

#include <optional>

#include "dra/dialect.h"
#include "kubeapi/resource_slices.h"

namespace stowage::dra {

// An amount for each capacity of the device, in its order, rounded by its policy. Nullopt: the
// device lacks a capacity, or a policy forbids the amount.
base::Result<std::optional<kubeapi::ResourceList>> shareOf(const kubeapi::Device& device,
                                                           const kubeapi::ResourceList& requests,
                                                           const Dialect& dialect);

bool hasRoom(const kubeapi::Device& device, const kubeapi::ResourceList& consumed,
             const kubeapi::ResourceList& share);
// The largest consumed fraction of any capacity.
double fullness(const kubeapi::Device& device, const kubeapi::ResourceList& consumed);

// Adds or subtracts. `sums` stays sorted and without zeros.
void changeAmounts(kubeapi::ResourceList& sums, const kubeapi::ResourceList& amounts, bool add);
void change(kubeapi::Quantity& sum, const kubeapi::Quantity& amount, bool add);

}  // namespace stowage::dra
