// ResourceClaim: a request for devices, and their allocation. Decoded once, shared, never changed.
// Source: resource/v1 types.go, v0.38.0-rc.0.
#pragma once

#include <string_view>

#include "kubeapi/resource_slices.h"

namespace stowage::kubeapi {

inline constexpr std::string_view kClaimFinalizer = "resource.kubernetes.io/delete-protection";
inline constexpr std::string_view kExtendedResourceClaim =
    "resource.kubernetes.io/extended-resource-claim";
// This prefix plus the name of a DeviceClass is an extended resource that the class serves.
inline constexpr std::string_view kDeviceClassPrefix = "deviceclass.resource.kubernetes.io/";

struct DeviceToleration {
  Symbol key;
  Symbol op;  // empty means Equal
  Symbol value;
  Symbol effect;
  std::optional<std::int64_t> seconds;
  friend bool operator==(const DeviceToleration&, const DeviceToleration&) = default;
};

// `exactly`, or an entry of `firstAvailable`.
struct DeviceSubRequest {
  Symbol name;  // empty for `exactly`
  Symbol device_class;
  std::vector<DeviceSelector> selectors;
  Symbol allocation_mode = "ExactCount";  // or All
  std::int64_t count = 1;
  bool admin_access = false;
  std::vector<DeviceToleration> tolerations;
  ResourceList capacity;
  bool has_derived_attributes = false;
  friend bool operator==(const DeviceSubRequest&, const DeviceSubRequest&) = default;
};

struct DeviceRequest {
  Symbol name;
  std::vector<DeviceSubRequest> alternatives;  // one for `exactly`; none: an unknown type
  bool first_available = false;
  friend bool operator==(const DeviceRequest&, const DeviceRequest&) = default;
};

struct DeviceConstraint {
  std::vector<Symbol> requests;  // empty: all
  Symbol match_attribute;
  Symbol distinct_attribute;
  friend bool operator==(const DeviceConstraint&, const DeviceConstraint&) = default;
};

struct DeviceClaim {
  std::vector<DeviceRequest> requests;
  std::vector<DeviceConstraint> constraints;
  std::vector<DeviceConfig> config;
  friend bool operator==(const DeviceClaim&, const DeviceClaim&) = default;
};

struct DeviceId {
  Symbol driver;
  Symbol pool;
  Symbol device;
  [[nodiscard]] std::string text() const {
    return driver.str() + "/" + pool.str() + "/" + device.str();
  }
  friend bool operator==(const DeviceId&, const DeviceId&) = default;
};

struct AllocatedDevice {
  Symbol request;  // "request" or "request/alternative"
  DeviceId id;
  bool admin_access = false;
  std::vector<DeviceToleration> tolerations;
  std::vector<Symbol> binding_conditions;
  std::vector<Symbol> binding_failure_conditions;
  std::optional<Symbol> share_id;  // nullopt: the whole device
  ResourceList consumed_capacity;
  std::vector<Symbol> skip_node_operations = {};  // copied from the slice
  friend bool operator==(const AllocatedDevice&, const AllocatedDevice&) = default;
};

struct Allocation {
  std::vector<AllocatedDevice> devices;
  std::vector<DeviceConfig> config;
  std::optional<NodeSelector> node_selector;  // nullopt: all nodes
  std::optional<WallTime> time;
};
using AllocationPtr = std::shared_ptr<const Allocation>;

struct ClaimConsumer {
  Symbol api_group;
  Symbol resource;
  Symbol name;
  Symbol uid;
  friend bool operator==(const ClaimConsumer&, const ClaimConsumer&) = default;
};

// What a driver reports about an allocated device.
struct AllocatedDeviceStatus {
  DeviceId id;
  std::optional<Symbol> share_id;
  std::vector<Condition> conditions;
};

struct ResourceClaim {
  ObjectMeta meta;
  DeviceClaim spec;
  AllocationPtr allocation;  // null: none
  std::vector<ClaimConsumer> reserved_for;
  std::vector<AllocatedDeviceStatus> device_statuses;
};
using ResourceClaimPtr = std::shared_ptr<const ResourceClaim>;

struct ResourceClaimTemplate {
  ObjectMeta meta;
  DeviceClaim spec;
};

// An entry of a pod's status.extendedResourceClaimStatus.requestMappings.
struct ExtendedResourceMapping {
  Symbol container;
  Symbol resource;
  Symbol request;
  friend bool operator==(const ExtendedResourceMapping&, const ExtendedResourceMapping&) = default;
};

}  // namespace stowage::kubeapi
