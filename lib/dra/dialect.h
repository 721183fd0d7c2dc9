// Dialect: how the allocators of the minor versions differ. Value type. Source:
// k8s.io/dynamic-resource-allocation/structured of v0.35.12, v0.36.8 and v0.37.3.
#pragma once

#include "kubeapi/scheduler_features.h"

namespace stowage::dra {

struct Dialect {
  explicit Dialect(const kubeapi::SchedulerFeatures& features)
      : fractional_ranges(features.dra_fractional_capacity_range) {
    if (features.minor < 37) return;
    explains_selector_errors = true;
    shortens_configs = true;
    admin_access_blocks_later_claims = true;
    all_includes_full_devices = true;
    rounds_in_format_of_step = true;
  }

  bool fractional_ranges;
  bool explains_selector_errors = false;          // with the device, and advice for a missing key
  bool shortens_configs = false;                  // no repeats, and no list of all requests
  bool admin_access_blocks_later_claims = false;  // of the same pod
  bool all_includes_full_devices = false;         // and so fails
  bool rounds_in_format_of_step = false;          // not always with binary suffixes
};

}  // namespace stowage::dra
