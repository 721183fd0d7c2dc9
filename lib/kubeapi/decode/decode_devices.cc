// Decoders of the objects of resource.k8s.io/v1. Files may also have v1beta2 and v1beta1.
#include <algorithm>
#include <functional>
#include <initializer_list>

#include "kubeapi/decoders.h"
#include "kubeapi/raw_fields.h"

namespace stowage::kubeapi {
namespace {

// One overload of read() for each type. An object is a list of its fields.
class DeviceReader {
 public:
  explicit DeviceReader(JsonReading& reading) : reading_(reading) {}

  void read(JsonElement from, ResourceSlice& out) {
    const Fields pool = {field("name", out.pool), field("generation", out.pool_generation),
                         field("resourceSliceCount", out.slice_count)};
    const Fields spec = {field("driver", out.driver),
                         field("pool", pool),
                         field("nodeName", out.nodes.name),
                         field("nodeSelector", out.nodes.selector),
                         field("allNodes", out.nodes.all),
                         field("perDeviceNodeSelection", out.per_device_node_selection),
                         field("devices", out.devices),
                         field("sharedCounters", out.shared_counters),
                         field("skipNodeOperations", out.skip_node_operations)};
    read(from, {field("metadata", out.meta), field("spec", spec)});
  }
  void read(JsonElement from, DeviceClass& out) {
    const Fields capacity = {field("requests", out.extended_resource_capacity)};
    const Fields request = {field("capacity", capacity)};
    const Fields spec = {field("selectors", out.selectors), field("config", out.config),
                         field("extendedResourceName", out.extended_resource_name),
                         field("extendedResourceRequest", request)};
    read(from, {field("metadata", out.meta), field("spec", spec)});
  }
  void read(JsonElement from, DeviceTaintRule& out) {
    const Fields spec = {field("deviceSelector", out.selector), field("taint", out.taint)};
    read(from, {field("metadata", out.meta), field("spec", spec)});
  }
  void read(JsonElement from, ResourceClaim& out) {
    const Fields status = {field("allocation", out.allocation),
                           field("reservedFor", out.reserved_for),
                           field("devices", out.device_statuses)};
    read(from, {field("metadata", out.meta), field("spec", out.spec), field("status", status)});
  }
  void read(JsonElement from, ResourceClaimTemplate& out) {
    const Fields spec = {field("spec", out.spec)};
    read(from, {field("metadata", out.meta), field("spec", spec)});
  }
  void read(JsonElement from, PodResourceClaim& out) {
    read(from, {field("name", out.name), field("resourceClaimName", out.claim_name),
                field("resourceClaimTemplateName", out.template_name)});
  }

 private:
  struct Field {
    std::string_view key;
    std::function<void(JsonElement)> read;
  };
  using Fields = std::initializer_list<Field>;
  // A field whose content is not kept.
  struct Present {
    bool found = false;
  };

  template <typename T>
  Field field(std::string_view key, T& out) {
    return {key, [this, &out](JsonElement from) { this->read(from, out); }};
  }
  void read(JsonElement from, Fields fields) {
    readObject(reading_, from, [&](std::string_view key, JsonElement value) {
      const Field* found = std::ranges::find(fields, key, &Field::key);
      if (found != fields.end() && !value.is_null()) found->read(value);
    });
  }
  template <typename T>
  void read(JsonElement from, T& out) {
    readValue(reading_, from, out);
  }
  template <typename T>
  void read(JsonElement from, std::optional<T>& out) {
    read(from, out.emplace());
  }
  template <typename T>
  void read(JsonElement from, std::shared_ptr<const T>& out) {
    auto value = std::make_shared<T>();
    read(from, *value);
    out = std::move(value);
  }
  template <typename T>
  void read(JsonElement from, std::vector<T>& out) {
    readList(reading_, from, out, [this](JsonElement item, T& each) { read(item, each); });
  }
  // Of equal names the last one stays.
  template <typename T>
  void readMap(JsonElement from, std::vector<T>& out) {
    out.clear();
    readObject(reading_, from, [&](std::string_view key, JsonElement value) {
      out.emplace_back().name = key;
      read(value, out.back());
    });
    std::ranges::reverse(out);
    std::ranges::stable_sort(out, {}, [](const T& each) { return each.name.view(); });
    out.erase(std::ranges::unique(out, {}, &T::name).begin(), out.end());
    out.shrink_to_fit();
  }

  static void read(JsonElement /*from*/, Present& out) { out.found = true; }
  void read(JsonElement from, ObjectMeta& out) { readMeta(reading_, from, out); }
  void read(JsonElement from, Condition& out) { readCondition(reading_, from, out); }
  void read(JsonElement from, NodeSelector& out) { readNodeSelector(reading_, from, out); }
  void read(JsonElement from, ResourceList& out) { readResources(reading_, from, out); }
  void read(JsonElement from, group::RawJson& out) { readRaw(reading_, from, out); }
  void read(JsonElement from, std::optional<WallTime>& out) { readValue(reading_, from, out); }
  void read(JsonElement from, std::vector<DeviceAttribute>& out) { readMap(from, out); }
  void read(JsonElement from, std::vector<DeviceCapacity>& out) { readMap(from, out); }

  DeviceAttribute::Item readItem(JsonElement from, DeviceAttribute::Type type) {
    DeviceAttribute::Item item{type, 0, {}};
    if (type == DeviceAttribute::Type::kBool) {
      bool flag = false;
      read(from, flag);
      item.number = flag ? 1 : 0;
    } else if (type == DeviceAttribute::Type::kInt) {
      read(from, item.number);
    } else {
      read(from, item.text);
    }
    return item;
  }
  // The key of a list is the plural of its items' key, such as "ints".
  void read(JsonElement from, DeviceAttribute& out) {
    using enum DeviceAttribute::Type;
    readObject(reading_, from, [&](std::string_view key, JsonElement value) {
      const bool is_list = key.ends_with('s');
      if (is_list) key.remove_suffix(1);
      const auto type = key == "bool"      ? kBool
                        : key == "int"     ? kInt
                        : key == "string"  ? kString
                        : key == "version" ? kVersion
                                           : kUnknown;
      if (value.is_null() || type == kUnknown) return;
      if (!is_list) {
        const DeviceAttribute::Item item = readItem(value, type);
        out = {out.name, type, item.number, item.text};
        return;
      }
      std::vector<DeviceAttribute::Item> items;
      readArray(reading_, value, [&](JsonElement each) { items.push_back(readItem(each, type)); });
      if (!items.empty()) out = {out.name, kList, 0, {}, std::move(items)};
    });
  }
  void read(JsonElement from, CapacityRange& out) {
    read(from, {field("min", out.min), field("max", out.max), field("step", out.step)});
  }
  void read(JsonElement from, CapacityRequestPolicy& out) {
    read(from, {field("default", out.default_value), field("validValues", out.valid_values),
                field("validRange", out.valid_range)});
  }
  void read(JsonElement from, DeviceCapacity& out) {
    read(from, {field("value", out.value), field("requestPolicy", out.policy),
                field("valueFrom", value_from_)});
  }
  void read(JsonElement from, CounterSet& out) {
    std::vector<DeviceCapacity> counters;
    read(from, {field("name", out.name), field("counterSet", out.name), field("counters", counters),
                field("compatibilityGroups", compatibility_groups_)});
    out.counters.reserve(counters.size());
    for (const DeviceCapacity& each : counters) out.counters.emplace_back(each.name, each.value);
  }
  void read(JsonElement from, DeviceTaint& out) {
    read(from, {field("key", out.key), field("value", out.value), field("effect", out.effect)});
  }
  void read(JsonElement from, Device& out) {
    Present node_allocatable;
    compatibility_groups_ = {};
    value_from_ = {};
    const Fields fields = {field("name", out.name),
                           field("attributes", out.attributes),
                           field("capacity", out.capacity),
                           field("consumesCounters", out.consumes_counters),
                           field("nodeName", out.nodes.name),
                           field("nodeSelector", out.nodes.selector),
                           field("allNodes", out.nodes.all),
                           field("taints", out.taints),
                           field("bindsToNode", out.binds_to_node),
                           field("bindingConditions", out.binding_conditions),
                           field("bindingFailureConditions", out.binding_failure_conditions),
                           field("allowMultipleAllocations", out.allow_multiple_allocations),
                           field("nodeAllocatableResources", node_allocatable),
                           field("nodeAllocatableResourceMappings", node_allocatable),
                           field("stowage.dev/alphaField", out.alpha_field)};
    read(from, fields);
    read(from, {field("basic", fields)});  // v1beta1
    if (node_allocatable.found) out.alpha_field = "nodeAllocatableResources";
    if (compatibility_groups_.found) out.alpha_field = "compatibilityGroups";
    if (value_from_.found) out.alpha_field = "valueFrom";
  }
  void read(JsonElement from, DeviceTaintSelector& out) {
    read(from, {field("driver", out.driver), field("pool", out.pool), field("device", out.device)});
  }
  void read(JsonElement from, DeviceSelector& out) {
    const Fields cel = {field("expression", out.expression)};
    read(from, {field("cel", cel)});
  }
  void read(JsonElement from, DeviceConfig& out) {
    group::RawJson parameters;
    const auto read_parameters = [&](JsonElement value) {
      if (!value.is_string()) return read(value, parameters);
      parameters.text = rawParameters(readText(reading_, value).value_or(""));
    };
    const Fields opaque = {field("driver", out.driver), {"parameters", read_parameters}};
    read(from,
         {field("source", out.source), field("requests", out.requests), field("opaque", opaque)});
    out.parameters = std::move(parameters.text);
  }

  void read(JsonElement from, DeviceToleration& out) {
    read(from, {field("key", out.key), field("operator", out.op), field("value", out.value),
                field("effect", out.effect), field("tolerationSeconds", out.seconds)});
  }
  void read(JsonElement from, DeviceSubRequest& out) {
    Present derived;
    const Fields capacity = {field("requests", out.capacity)};
    read(from, {field("name", out.name), field("deviceClassName", out.device_class),
                field("selectors", out.selectors), field("allocationMode", out.allocation_mode),
                field("count", out.count), field("adminAccess", out.admin_access),
                field("tolerations", out.tolerations), field("capacity", capacity),
                field("derivedAttributes", derived)});
    out.has_derived_attributes = derived.found;
    // The API server's defaults, for manifests.
    if (out.allocation_mode.empty()) out.allocation_mode = "ExactCount";
    if (out.count == 0) out.count = 1;
  }
  void read(JsonElement from, DeviceRequest& out) {
    std::optional<DeviceSubRequest> exactly;
    read(from, {field("name", out.name), field("exactly", exactly),
                field("firstAvailable", out.alternatives)});
    out.first_available = !exactly && !out.alternatives.empty();
    if (exactly) out.alternatives = {*std::move(exactly)};
    if (!out.alternatives.empty()) return;
    // In v1beta1 the request itself has the fields of `exactly`.
    DeviceSubRequest flat;
    read(from, flat);
    flat.name = {};
    if (!flat.device_class.empty()) out.alternatives = {std::move(flat)};
  }
  void read(JsonElement from, DeviceConstraint& out) {
    read(from, {field("requests", out.requests), field("matchAttribute", out.match_attribute),
                field("distinctAttribute", out.distinct_attribute)});
  }
  void read(JsonElement from, DeviceClaim& out) {
    const Fields devices = {field("requests", out.requests), field("constraints", out.constraints),
                            field("config", out.config)};
    read(from, {field("devices", devices)});
  }
  void read(JsonElement from, AllocatedDevice& out) {
    read(from,
         {field("request", out.request), field("driver", out.id.driver), field("pool", out.id.pool),
          field("device", out.id.device), field("adminAccess", out.admin_access),
          field("tolerations", out.tolerations), field("bindingConditions", out.binding_conditions),
          field("bindingFailureConditions", out.binding_failure_conditions),
          field("shareID", out.share_id), field("consumedCapacity", out.consumed_capacity),
          field("skipNodeOperations", out.skip_node_operations)});
  }
  void read(JsonElement from, Allocation& out) {
    const Fields devices = {field("results", out.devices), field("config", out.config)};
    read(from, {field("devices", devices), field("nodeSelector", out.node_selector),
                field("allocationTimestamp", out.time)});
  }
  void read(JsonElement from, ClaimConsumer& out) {
    read(from, {field("apiGroup", out.api_group), field("resource", out.resource),
                field("name", out.name), field("uid", out.uid)});
  }
  void read(JsonElement from, AllocatedDeviceStatus& out) {
    read(from, {field("driver", out.id.driver), field("pool", out.id.pool),
                field("device", out.id.device), field("shareID", out.share_id),
                field("conditions", out.conditions)});
  }

  JsonReading& reading_;
  // These fields are in the counters of the device that is being read.
  Present compatibility_groups_;
  Present value_from_;
};

}  // namespace

void decodeInto(JsonReading& reading, JsonElement element, ResourceSlice& out) {
  DeviceReader(reading).read(element, out);
}

void decodeInto(JsonReading& reading, JsonElement element, DeviceClass& out) {
  DeviceReader(reading).read(element, out);
}

void decodeInto(JsonReading& reading, JsonElement element, DeviceTaintRule& out) {
  DeviceReader(reading).read(element, out);
}

void decodeInto(JsonReading& reading, JsonElement element, ResourceClaim& out) {
  DeviceReader(reading).read(element, out);
}

void decodeInto(JsonReading& reading, JsonElement element, ResourceClaimTemplate& out) {
  DeviceReader(reading).read(element, out);
}

void readPodClaims(JsonReading& reading, JsonElement element, std::vector<PodResourceClaim>& out) {
  out.clear();
  readArray(reading, element, [&](JsonElement item) {
    // Older snapshots have the text "hidden".
    if (!item.is_string()) DeviceReader(reading).read(item, out.emplace_back());
  });
}

}  // namespace stowage::kubeapi
