// ReasonCode and FilterFacts: why filters reject a node, as values instead of message texts. Only
// an inspection asks the filters for them (framework/inspection.h), never a decision. Plain values.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <vector>

#include "base/symbols.h"
#include "dra/allocator.h"
#include "kubeapi/selectors.h"

namespace stowage::scheduling {

enum class ReasonCode : std::uint8_t {
  kOther,     // only the message says more
  kNotNamed,  // the pod's node affinity names other nodes
  kCordoned,
  kTaints,
  kNodeAffinity,     // or the nodeSelector
  kProfileAffinity,  // the addedAffinity of the profile
  kHostPorts,
  kResources,
  kDiskInUse,
  kClaimInUse,  // a ReadWriteOncePod claim
  kVolumeLimit,
  kVolumeAffinity,
  kVolumeZone,
  kNoVolume,   // none to bind, and none can be provisioned
  kNoStorage,  // the driver lacks the capacity
  kNoTopologyLabel,
  kSkew,
  kPodAffinity,
  kPodAntiAffinity,
  kExistingAntiAffinity,  // of pods that have a node
  kDevices,
  kClaimElsewhere,  // a ResourceClaim is allocated for other nodes
};

// Amounts count as in kubeapi::ResourceAmounts: cpu in milli-cores, others in whole units.
struct ResourceFact {
  base::Symbol resource;
  std::int64_t asked = 0;
  std::int64_t free = 0;  // never negative
  std::int64_t allocatable = 0;

  [[nodiscard]] bool lacks() const { return free < asked; }
};

// The nodes with one value of a topology key, and their pods that a spread constraint counts.
struct SpreadDomain {
  base::Symbol value;
  std::int64_t pods = 0;
  std::int64_t other_revisions = 0;  // of them, pods with another pod-template-hash
  bool tolerated = false;            // the pod tolerates the taints of one of these nodes
};

// A spread constraint that the pod would violate on a node.
struct SpreadViolation {
  std::optional<std::size_t>
      constraint;  // position in the pod's spec; nullopt: a profile's default
  base::Symbol topology_key;
  std::int32_t max_skew = 1;
  std::optional<SpreadDomain> domain;    // of the node; nullopt: the node lacks the label
  std::int64_t skew = 0;                 // with the pod in `domain`
  std::optional<SpreadDomain> emptiest;  // nullopt: no node counts
  bool counts_tainted_nodes = false;     // whose taints the pod does not tolerate
  bool counts_other_revisions = false;
};

// A request for devices, or one entry of its firstAvailable.
struct DeviceFact {
  std::string request;  // "request", "request/alternative", or an extended resource
  base::Symbol device_class;
  std::optional<std::int64_t> asked;  // nullopt: all that match
  dra::DeviceCounts counts;
};

// What all filters say of one node, also those behind the first one that rejects it.
struct FilterFacts {
  bool cordoned = false;
  std::vector<kubeapi::Taint> taints;                       // that keep the pod away
  std::vector<kubeapi::SelectorRequirement> node_selector;  // entries that the node does not match
  bool node_affinity = false;                               // the required terms do not match
  bool profile_affinity = false;                            // the addedAffinity does not match
  std::vector<ResourceFact> resources;           // all that the pod requests, by name; then "pods"
  std::vector<base::Symbol> unreachable_claims;  // bound to volumes that the node cannot use
  std::vector<SpreadViolation> spread;
  std::vector<DeviceFact> devices;  // of claims that have no allocation yet
  bool lacks_devices = false;
  bool lacks_devices_if_unused = false;
  bool claim_elsewhere = false;
};

}  // namespace stowage::scheduling
