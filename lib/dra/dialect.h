// Dialect describes how device allocation differs between Kubernetes minor versions. Value type.
// Source: k8s.io/dynamic-resource-allocation/structured of v0.35.12, v0.36.8, v0.37.3 and
// v0.38.0-rc.0.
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
  // A selector error names the device, and gives advice if a key is missing.
  bool explains_selector_errors = false;
  // An allocation lists each config once, and omits its request names if it applies to all
  // requests.
  bool shortens_configs = false;
  // A device picked with admin access is unavailable to the pod's later claims.
  bool admin_access_blocks_later_claims = false;
  // allocationMode All also selects devices without enough free capacity, and then fails on them.
  bool all_includes_full_devices = false;
  // A rounded capacity has the format of the policy's step, instead of always binary suffixes.
  bool rounds_in_format_of_step = false;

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
