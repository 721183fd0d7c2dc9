// Quotas knows whether the ResourceQuotas of a snapshot leave room for one more pod. Only the
// plugin reads them. It never changes, so it is thread safe.
#pragma once

#include <map>
#include <string>

#include "kubeapi/resource_quota.h"
#include "snapshot/snapshot.h"

namespace stowage::planning {

class Quotas {
 public:
  // It ignores quotas that have a scope.
  explicit Quotas(const snapshot::Snapshot& snapshot);

  // Returns "" if a second pod like this one would be admitted.
  [[nodiscard]] std::string whyNoSecondPod(const kubeapi::Pod& pod) const;

 private:
  std::multimap<base::Symbol, kubeapi::ResourceQuotaPtr> by_namespace_;
};

}  // namespace stowage::planning
