// AutoscalerStatus is what Cluster Autoscaler reports about its node groups. Value type.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.h"

namespace stowage::snapshot {

inline constexpr const char* kAutoscalerStatusName = "kube-system/cluster-autoscaler-status";
inline constexpr const char* kAutoscalerStatusPath =
    "/api/v1/namespaces/kube-system/configmaps/cluster-autoscaler-status";

struct AutoscalerStatus {
  struct Group {
    std::string name;  // as the cloud provider knows it
    std::size_t min_size = 0;
    std::size_t registered = 0;  // the number of its nodes
  };
  std::vector<Group> groups = {};
  std::optional<base::WallTime> updated = {};
  std::string error = {};  // If it is not empty, it says why the groups are unknown.

  // Cluster Autoscaler writes its status every ten seconds, but a scale-up can delay it.
  [[nodiscard]] bool isStale(base::WallTime now) const {
    return updated && now - *updated > std::chrono::minutes(30);
  }
};

}  // namespace stowage::snapshot
