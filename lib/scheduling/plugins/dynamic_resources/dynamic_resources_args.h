// The arguments of DynamicResources: kube-scheduler's, validated as it does, and one of our own.
#pragma once

#include <chrono>

#include "config/profile.h"
#include "scheduling/framework/registry.h"

namespace stowage::scheduling {

struct DynamicResourcesArgs {
  static constexpr base::Duration kYieldPeriod = std::chrono::seconds(2);

  // This has no effect. One thread schedules all pods, so the search is limited by a count of
  // steps.
  base::Duration filter_timeout = std::chrono::seconds(10);
  base::Duration binding_timeout = std::chrono::seconds(600);
  // An alias of the profile's yieldPeriod.
  base::Duration yield_period = kYieldPeriod;

  void read(config::ObjectReader& reader) {
    reader.duration("filterTimeout", filter_timeout);
    if (filter_timeout.count() < 0) {
      reader.problem("filterTimeout", "is negative", "give 0 (no limit) or more");
    }
    reader.duration("bindingTimeout", binding_timeout);
    if (binding_timeout < std::chrono::seconds(1)) {
      reader.problem("bindingTimeout", "is shorter than a second", "give 1s or more");
    }
    if (config::mayReadOwnArgument(reader, "yieldPeriod"))
      reader.duration("yieldPeriod", yield_period);
    if (yield_period.count() < 0 || yield_period > std::chrono::minutes(1))
      reader.problem("yieldPeriod", "is out of range", "give 0s (no wait) to 1m");
  }
  void write(config::YamlWriter& out) const {
    if (yield_period != kYieldPeriod) {
      out.text(0, "apiVersion", config::kStowageArgsVersion);
      out.duration(0, "yieldPeriod", yield_period);
    }
    out.duration(0, "filterTimeout", filter_timeout);
    out.duration(0, "bindingTimeout", binding_timeout);
  }
};

// Returns the time that another scheduler gets to write its allocations, and to bind its pods.
inline base::Duration yieldPeriodOf(const config::Profile& profile) {
  return profile.yield_period.value_or(profile.args.get<DynamicResourcesArgs>().yield_period);
}

}  // namespace stowage::scheduling
