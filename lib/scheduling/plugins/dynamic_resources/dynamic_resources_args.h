// The arguments of DynamicResources, validated as kube-scheduler does.
#pragma once

#include <chrono>

#include "scheduling/framework/registry.h"

namespace stowage::scheduling {

struct DynamicResourcesArgs {
  // No effect: steps bound the search, since one thread decides all pods.
  base::Duration filter_timeout = std::chrono::seconds(10);
  base::Duration binding_timeout = std::chrono::seconds(600);

  void read(config::ObjectReader& reader) {
    reader.duration("filterTimeout", filter_timeout);
    if (filter_timeout.count() < 0) {
      reader.problem("filterTimeout", "is negative", "give 0 (no limit) or more");
    }
    reader.duration("bindingTimeout", binding_timeout);
    if (binding_timeout < std::chrono::seconds(1)) {
      reader.problem("bindingTimeout", "is shorter than a second", "give 1s or more");
    }
  }
  void write(config::YamlWriter& out) const {
    out.duration(0, "filterTimeout", filter_timeout);
    out.duration(0, "bindingTimeout", binding_timeout);
  }
};

}  // namespace stowage::scheduling
