// Encoders of the objects of resource.k8s.io/v1.
#include <array>

#include "kubeapi/encode.h"

namespace stowage::kubeapi {
namespace {

void encodeQuantity(std::string_view name, const std::optional<Quantity>& value, JsonOut& out) {
  if (value) out.text(name, value->toString());
}

void encodeListAttribute(const std::vector<DeviceAttribute::Item>& items, JsonOut& out) {
  using enum DeviceAttribute::Type;
  std::string list;
  for (const DeviceAttribute::Item& item : items) {
    list += list.empty() ? '[' : ',';
    if (item.type == kBool) {
      list += item.number != 0 ? "true" : "false";
    } else if (item.type == kInt) {
      list += std::to_string(item.number);
    } else {
      base::appendJsonString(list, item.text.view());
    }
  }
  const DeviceAttribute::Type type = items.front().type;
  out.raw(type == kBool     ? "bools"
          : type == kInt    ? "ints"
          : type == kString ? "strings"
                            : "versions",
          list + ']');
}

void encodeAttribute(const DeviceAttribute& attribute, JsonOut& out) {
  using enum DeviceAttribute::Type;
  if (attribute.type == kBool) out.flagAlways("bool", attribute.number != 0);
  if (attribute.type == kInt) out.numberAlways("int", attribute.number);
  if (attribute.type == kString) out.textAlways("string", attribute.text.view());
  if (attribute.type == kVersion) out.textAlways("version", attribute.text.view());
  if (!attribute.items.empty()) encodeListAttribute(attribute.items, out);
}

void encodeDeviceCapacity(const DeviceCapacity& capacity, JsonOut& out) {
  encodeQuantity("value", capacity.value, out);
  if (capacity.policy == nullptr) return;
  const CapacityRequestPolicy& policy = *capacity.policy;
  out.present("requestPolicy", [&] {
    encodeQuantity("default", policy.default_value, out);
    std::vector<std::string> values;
    values.reserve(policy.valid_values.size());
    for (const Quantity& value : policy.valid_values) values.push_back(value.toString());
    out.texts("validValues", values);
    if (!policy.valid_range) return;
    const CapacityRange& range = *policy.valid_range;
    out.present("validRange", [&] {
      encodeQuantity("min", range.min, out);
      encodeQuantity("max", range.max, out);
      encodeQuantity("step", range.step, out);
    });
  });
}

void encodeCounterSet(std::string_view name_field, const CounterSet& set, JsonOut& out) {
  out.text(name_field, set.name.view());
  out.present("counters", [&] {
    for (const auto& counter : set.counters)
      out.present(counter.first.view(), [&] { encodeQuantity("value", counter.second, out); });
  });
}

void encodeDeviceNodes(const DeviceNodes& nodes, JsonOut& out) {
  out.text("nodeName", nodes.name.view());
  encodeNodeSelector("nodeSelector", nodes.selector, out);
  out.flag("allNodes", nodes.all);
}

void encodeDeviceTaint(const DeviceTaint& taint, JsonOut& out) {
  out.text("key", taint.key.view());
  out.text("value", taint.value.view());
  out.text("effect", taint.effect.view());
}

void encodeDevice(const Device& device, JsonOut& out) {
  out.text("name", device.name.view());
  out.present("attributes", [&] {
    for (const auto& each : device.attributes)
      out.present(each.name.view(), [&] { encodeAttribute(each, out); });
  });
  out.present("capacity", [&] {
    for (const auto& each : device.capacity)
      out.present(each.name.view(), [&] { encodeDeviceCapacity(each, out); });
  });
  out.objects("consumesCounters", device.consumes_counters,
              [&](const CounterSet& set) { encodeCounterSet("counterSet", set, out); });
  encodeDeviceNodes(device.nodes, out);
  out.objects("taints", device.taints, [&](const auto& taint) { encodeDeviceTaint(taint, out); });
  out.texts("bindingConditions", device.binding_conditions);
  out.texts("bindingFailureConditions", device.binding_failure_conditions);
  out.flag("bindsToNode", device.binds_to_node);
  out.flag("allowMultipleAllocations", device.allow_multiple_allocations);
  out.text("stowage.dev/alphaField", device.alpha_field.view());
}

void encodeDeviceSelectors(const std::vector<DeviceSelector>& selectors, JsonOut& out) {
  out.objects("selectors", selectors, [&](const DeviceSelector& selector) {
    out.present("cel", [&] { out.text("expression", selector.expression.view()); });
  });
}

void encodeDeviceConfigs(const std::vector<DeviceConfig>& configs, OpaqueParameters parameters,
                         JsonOut& out) {
  out.objects("config", configs, [&](const DeviceConfig& config) {
    out.text("source", config.source.view());
    out.texts("requests", config.requests);
    out.present("opaque", [&] {
      out.text("driver", config.driver.view());
      if (parameters == OpaqueParameters::kWritten && !config.parameters.empty())
        out.raw("parameters", config.parameters);
    });
  });
}

void encodeDeviceTolerations(const std::vector<DeviceToleration>& tolerations, JsonOut& out) {
  out.objects("tolerations", tolerations, [&](const DeviceToleration& toleration) {
    out.text("key", toleration.key.view());
    out.text("operator", toleration.op.view());
    out.text("value", toleration.value.view());
    out.text("effect", toleration.effect.view());
    if (toleration.seconds) out.numberAlways("tolerationSeconds", *toleration.seconds);
  });
}

void encodeSubRequest(const DeviceSubRequest& request, JsonOut& out) {
  out.text("name", request.name.view());
  out.text("deviceClassName", request.device_class.view());
  out.text("allocationMode", request.allocation_mode.view());
  if (request.allocation_mode.view() != "All") out.number("count", request.count);
  encodeDeviceSelectors(request.selectors, out);
  out.flag("adminAccess", request.admin_access);
  encodeDeviceTolerations(request.tolerations, out);
  out.object("capacity", [&] { encodeResources("requests", request.capacity, out); });
  if (request.has_derived_attributes) out.objects("derivedAttributes", std::array{0}, [](int) {});
}

void encodeDeviceId(const DeviceId& id, const std::optional<Symbol>& share_id, JsonOut& out) {
  out.text("driver", id.driver.view());
  out.text("pool", id.pool.view());
  out.text("device", id.device.view());
  if (share_id) out.textAlways("shareID", share_id->view());
}

}  // namespace

void encode(const ResourceSlice& object, JsonOut& out) {
  encodeMeta(object.meta, out);
  out.present("spec", [&] {
    out.text("driver", object.driver.view());
    out.present("pool", [&] {
      out.text("name", object.pool.view());
      out.number("generation", object.pool_generation);
      out.number("resourceSliceCount", object.slice_count);
    });
    encodeDeviceNodes(object.nodes, out);
    out.flag("perDeviceNodeSelection", object.per_device_node_selection);
    out.texts("skipNodeOperations", object.skip_node_operations);
    out.objects("devices", object.devices, [&](const Device& each) { encodeDevice(each, out); });
    out.objects("sharedCounters", object.shared_counters,
                [&](const CounterSet& set) { encodeCounterSet("name", set, out); });
  });
}

void encode(const DeviceClass& object, JsonOut& out) {
  encodeMeta(object.meta, out);
  out.present("spec", [&] {
    encodeDeviceSelectors(object.selectors, out);
    encodeDeviceConfigs(object.config, OpaqueParameters::kLeftOut, out);
    out.text("extendedResourceName", object.extended_resource_name.view());
    out.object("extendedResourceRequest", [&] {
      out.object("capacity",
                 [&] { encodeResources("requests", object.extended_resource_capacity, out); });
    });
  });
}

void encode(const DeviceTaintRule& object, JsonOut& out) {
  encodeMeta(object.meta, out);
  out.present("spec", [&] {
    out.present("taint", [&] { encodeDeviceTaint(object.taint, out); });
    if (!object.selector) return;
    const DeviceId id{object.selector->driver, object.selector->pool, object.selector->device};
    out.present("deviceSelector", [&] { encodeDeviceId(id, std::nullopt, out); });
  });
}

void encodeDeviceClaim(const DeviceClaim& claim, JsonOut& out) {
  out.present("devices", [&] {
    out.objects("requests", claim.requests, [&](const DeviceRequest& request) {
      out.text("name", request.name.view());
      if (request.first_available) {
        out.objects("firstAvailable", request.alternatives,
                    [&](const auto& each) { encodeSubRequest(each, out); });
      } else if (!request.alternatives.empty()) {
        out.present("exactly", [&] { encodeSubRequest(request.alternatives.front(), out); });
      }
    });
    out.objects("constraints", claim.constraints, [&](const DeviceConstraint& constraint) {
      out.texts("requests", constraint.requests);
      out.text("matchAttribute", constraint.match_attribute.view());
      out.text("distinctAttribute", constraint.distinct_attribute.view());
    });
    encodeDeviceConfigs(claim.config, OpaqueParameters::kLeftOut, out);
  });
}

void encodeAllocation(const Allocation& allocation, OpaqueParameters parameters, JsonOut& out) {
  out.present("devices", [&] {
    out.objects("results", allocation.devices, [&](const AllocatedDevice& device) {
      out.text("request", device.request.view());
      encodeDeviceId(device.id, device.share_id, out);
      out.flag("adminAccess", device.admin_access);
      encodeDeviceTolerations(device.tolerations, out);
      out.texts("bindingConditions", device.binding_conditions);
      out.texts("bindingFailureConditions", device.binding_failure_conditions);
      encodeResources("consumedCapacity", device.consumed_capacity, out);
      out.texts("skipNodeOperations", device.skip_node_operations);
    });
    encodeDeviceConfigs(allocation.config, parameters, out);
  });
  encodeNodeSelector("nodeSelector", allocation.node_selector, out);
  encodeTime("allocationTimestamp", allocation.time, out);
}

void encodeConsumers(const std::vector<ClaimConsumer>& consumers, JsonOut& out) {
  out.objects("reservedFor", consumers, [&](const ClaimConsumer& consumer) {
    out.text("apiGroup", consumer.api_group.view());
    out.text("resource", consumer.resource.view());
    out.text("name", consumer.name.view());
    out.text("uid", consumer.uid.view());
  });
}

void encode(const ResourceClaim& object, JsonOut& out) {
  encodeMeta(object.meta, out);
  out.present("spec", [&] { encodeDeviceClaim(object.spec, out); });
  out.present("status", [&] {
    if (object.allocation != nullptr)
      out.present("allocation",
                  [&] { encodeAllocation(*object.allocation, OpaqueParameters::kLeftOut, out); });
    encodeConsumers(object.reserved_for, out);
    out.objects("devices", object.device_statuses, [&](const AllocatedDeviceStatus& status) {
      encodeDeviceId(status.id, status.share_id, out);
      encodeConditions(status.conditions, out);
    });
  });
}

}  // namespace stowage::kubeapi
