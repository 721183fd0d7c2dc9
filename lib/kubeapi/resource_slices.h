// The devices of dynamic resource allocation (DRA): ResourceSlice, DeviceClass and DeviceTaintRule.
// Decoded once, shared, never changed. Source: resource/v1 types.go, v0.38.0-rc.0.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "kubeapi/pod.h"

namespace stowage::kubeapi {

struct DeviceAttribute {
  // kUnknown: a type that this version does not know.
  enum class Type : std::uint8_t { kUnknown, kBool, kInt, kString, kVersion, kList };
  // An item of a list. All items of a list have the same type.
  struct Item {
    Type type;
    std::int64_t number;
    Symbol text;
    friend bool operator==(const Item&, const Item&) = default;
  };
  Symbol name;  // without a domain, it has that of the driver
  Type type = Type::kUnknown;
  std::int64_t number = 0;       // kBool, kInt
  Symbol text;                   // kString, kVersion
  std::vector<Item> items = {};  // kList
  friend bool operator==(const DeviceAttribute&, const DeviceAttribute&) = default;
};

struct CapacityRange {
  std::optional<Quantity> min;
  std::optional<Quantity> max;
  std::optional<Quantity> step;
  friend bool operator==(const CapacityRange&, const CapacityRange&) = default;
};

struct CapacityRequestPolicy {
  std::optional<Quantity> default_value;
  std::vector<Quantity> valid_values;
  std::optional<CapacityRange> valid_range;
  friend bool operator==(const CapacityRequestPolicy&, const CapacityRequestPolicy&) = default;
};

struct DeviceCapacity {
  Symbol name;
  Quantity value;
  std::shared_ptr<const CapacityRequestPolicy> policy;  // null: none
};

// The counters that a pool shares, or those that a device consumes of them.
struct CounterSet {
  Symbol name;
  ResourceList counters;
  friend bool operator==(const CounterSet&, const CounterSet&) = default;
};

struct DeviceTaint {
  Symbol key;
  Symbol value;
  Symbol effect;
  friend bool operator==(const DeviceTaint&, const DeviceTaint&) = default;
};

// The nodes that can use a slice or a device. At most one member is set.
struct DeviceNodes {
  Symbol name;
  std::optional<NodeSelector> selector;
  bool all = false;
  friend bool operator==(const DeviceNodes&, const DeviceNodes&) = default;
};

struct Device {
  Symbol name;
  std::vector<DeviceAttribute> attributes;
  std::vector<DeviceCapacity> capacity;
  std::vector<CounterSet> consumes_counters;
  DeviceNodes nodes;  // with perDeviceNodeSelection
  std::vector<DeviceTaint> taints;
  std::vector<Symbol> binding_conditions;
  std::vector<Symbol> binding_failure_conditions;
  bool binds_to_node = false;
  bool allow_multiple_allocations = false;
  Symbol alpha_field;  // A field of the device that Stowage does not support.
};

struct ResourceSlice {
  ObjectMeta meta;
  Symbol driver;
  Symbol pool;
  std::int64_t pool_generation = 0;
  std::int64_t slice_count = 0;  // of the pool
  DeviceNodes nodes;
  bool per_device_node_selection = false;
  std::vector<Device> devices;
  std::vector<CounterSet> shared_counters;
  // The kubelet skips these calls to the driver. Only nodes that declare the feature can do so.
  std::vector<Symbol> skip_node_operations = {};
};
using ResourceSlicePtr = std::shared_ptr<const ResourceSlice>;

// Opaque configuration, in a class, a claim or an allocation.
struct DeviceConfig {
  Symbol source;                 // in allocations: FromClass or FromClaim
  std::vector<Symbol> requests;  // empty: all
  Symbol driver;
  std::string parameters;  // JSON; snapshots leave it out
  friend bool operator==(const DeviceConfig&, const DeviceConfig&) = default;
};

struct DeviceSelector {
  Symbol expression;  // CEL
  friend bool operator==(const DeviceSelector&, const DeviceSelector&) = default;
};

struct DeviceClass {
  ObjectMeta meta;
  std::vector<DeviceSelector> selectors;
  std::vector<DeviceConfig> config;
  Symbol extended_resource_name;
  // The capacity that one unit of the extended resource requests from its device.
  ResourceList extended_resource_capacity = {};
};
using DeviceClassPtr = std::shared_ptr<const DeviceClass>;

// An empty member matches everything.
struct DeviceTaintSelector {
  Symbol driver;
  Symbol pool;
  Symbol device;
  friend bool operator==(const DeviceTaintSelector&, const DeviceTaintSelector&) = default;
};

struct DeviceTaintRule {
  ObjectMeta meta;
  std::optional<DeviceTaintSelector> selector;  // nullopt: no device
  DeviceTaint taint;
};
using DeviceTaintRulePtr = std::shared_ptr<const DeviceTaintRule>;

}  // namespace stowage::kubeapi
