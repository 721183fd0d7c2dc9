// VirtualClaims: the ResourceClaims of a VirtualCluster, as the API server, the controller manager
// and the drivers change them. Functions return what the watch then shows. Not thread safe.
#pragma once

#include <cstdint>
#include <unordered_map>
#include <vector>

#include "kubeapi/object_change.h"
#include "scheduling/ports.h"
#include "scheduling/volumes/claim_key.h"

namespace stowage::simulation {

class VirtualClaims {
 public:
  using Change = kubeapi::ObjectChange<kubeapi::ResourceClaim>;

  void remember(const Change& change);
  // Drivers meet all binding conditions at once.
  std::vector<Change> write(const scheduling::ObjectWrite& write,
                            scheduling::ObjectWriteAnswer& answer);
  // Meets the binding conditions of the claims that were already allocated when they were added.
  std::vector<Change> meetConditions();
  // The pod of this uid has gone. A claim keeps its devices only while other pods use it.
  std::vector<Change> release(const base::Symbol& pod);
  // Takes back release(), for a pod that returns to its node.
  std::vector<Change> restore(const base::Symbol& pod);

 private:
  [[nodiscard]] kubeapi::ResourceClaimPtr find(const scheduling::ClaimKey& key) const;
  Change store(kubeapi::ResourceClaim claim);
  Change erase(const kubeapi::ResourceClaimPtr& claim);

  std::unordered_map<scheduling::ClaimKey, kubeapi::ResourceClaimPtr, scheduling::ClaimKeyHash>
      claims_;
  // By uid of a pod: the claims that it has owned or used, and what they were before release().
  std::unordered_map<base::Symbol, std::vector<scheduling::ClaimKey>> used_;
  std::unordered_map<base::Symbol, std::vector<kubeapi::ResourceClaimPtr>> released_;
  std::vector<scheduling::ClaimKey> with_conditions_;
  std::uint64_t last_version_ = 9'000'000'000'000'000'000U;  // newer than all that are read
};

// A new claim with the pod as its controller.
kubeapi::ResourceClaim claimOwnedBy(const scheduling::PodRef& pod, const base::Symbol& name,
                                    kubeapi::DeviceClaim spec);

}  // namespace stowage::simulation
