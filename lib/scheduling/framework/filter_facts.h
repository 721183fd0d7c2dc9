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
  kOther,     // The reason has no code. See the message.
  kNotNamed,  // the pod's node affinity names other nodes
  kCordoned,
  kTaints,
  kNodeAffinity,     // The node affinity or the nodeSelector does not match.
  kProfileAffinity,  // the addedAffinity of the profile
  kHostPorts,
  kResources,
  kDiskInUse,
  kClaimInUse,  // a ReadWriteOncePod claim
  kVolumeLimit,
  kVolumeAffinity,
  kVolumeZone,
  kNoVolume,   // No volume can be bound or provisioned.
  kNoStorage,  // the driver lacks the capacity
  kNoTopologyLabel,
  kSkew,
  kPodAffinity,
  kPodAntiAffinity,
  kExistingAntiAffinity,  // The anti-affinity of an already assigned pod rejects this pod.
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
  std::int64_t other_revisions = 0;  // How many of `pods` have another pod-template-hash.
  bool tolerated = false;            // the pod tolerates the taints of one of these nodes
};

// A spread constraint that the pod would violate on a node.
struct SpreadViolation {
  // The position in the pod's spec, or nullopt for a default constraint of the profile.
  std::optional<std::size_t> constraint;
  base::Symbol topology_key;
  std::int32_t max_skew = 1;
  // The node's domain, or nullopt if the node lacks the topology label.
  std::optional<SpreadDomain> domain;
  std::int64_t skew = 0;  // The skew if the pod were placed in `domain`.
  // The domain with the fewest pods, or nullopt if the constraint counts no node.
  std::optional<SpreadDomain> emptiest;
  // Whether the constraint counts nodes whose taints the pod does not tolerate.
  bool counts_tainted_nodes = false;
  bool counts_other_revisions = false;
};

// A request for devices, or one entry of its firstAvailable.
struct DeviceFact {
  std::string request;  // "request", "request/alternative", or an extended resource
  base::Symbol device_class;
  // The number of devices, or nullopt if all matching devices are requested.
  std::optional<std::int64_t> asked;
  dra::DeviceCounts counts;
};

// The facts of all filters about one node, including filters after the first that rejects it.
struct FilterFacts {
  bool cordoned = false;
  std::vector<kubeapi::Taint> taints;  // The taints that keep the pod off the node.
  std::vector<kubeapi::SelectorRequirement> node_selector;  // entries that the node does not match
  bool node_affinity = false;                               // the required terms do not match
  bool profile_affinity = false;                            // the addedAffinity does not match
  // All resources that the pod requests, sorted by name and followed by "pods".
  std::vector<ResourceFact> resources;
  std::vector<base::Symbol> unreachable_claims;  // bound to volumes that the node cannot use
  std::vector<SpreadViolation> spread;
  std::vector<DeviceFact> devices;  // The requests of claims that are not allocated yet.
  bool lacks_devices = false;
  bool lacks_devices_if_unused = false;
  bool claim_elsewhere = false;
};

}  // namespace stowage::scheduling
