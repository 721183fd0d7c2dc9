// Dialect: how the allocators of the minor versions differ. Value type. Source:
// k8s.io/dynamic-resource-allocation/structured of v0.35.12, v0.36.8, v0.37.3 and v0.38.0-rc.0.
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
    if (features.minor < 38) return;
    admin_access_blocks_later_claims = false;
    admin_access_consumes = false;
    qualifies_capacity_names = true;
    refuses_negative_amounts = true;
    ignores_build_of_versions = true;
  }

  bool fractional_ranges;
  bool explains_selector_errors = false;          // with the device, and advice for a missing key
  bool shortens_configs = false;                  // no repeats, and no list of all requests
  bool admin_access_blocks_later_claims = false;  // of the same pod
  bool all_includes_full_devices = false;         // and so fails
  bool rounds_in_format_of_step = false;          // not always with binary suffixes

  // Admin access takes counters and capacity away from the pod's other requests.
  bool admin_access_consumes = true;
  // The name of a capacity means the same with and without the driver's domain.
  bool qualifies_capacity_names = false;
  // A negative counter makes its pool invalid, and a negative request is not rounded up.
  bool refuses_negative_amounts = false;
  // In constraints, the versions 1.0.0+a and 1.0.0+b are equal.
  bool ignores_build_of_versions = false;
};

}  // namespace stowage::dra
