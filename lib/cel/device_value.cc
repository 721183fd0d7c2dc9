#include "cel/device_value.h"

#include "cel/quantities.h"
#include "cel/semver.h"
#include "kubeapi/resource_slices.h"

namespace stowage::cel {

namespace {

// A kDevicePart value stores one of these in `number`. The last two store their domain in `text`.
enum Part : std::uint8_t { kRoot, kAttributes, kCapacity, kAttributesOfDomain, kCapacityOfDomain };

std::pair<std::string_view, std::string_view> domainAndId(std::string_view name,
                                                          std::string_view driver) {
  const std::size_t slash = name.find('/');
  if (slash == std::string_view::npos) return {driver, name};
  return {name.substr(0, slash), name.substr(slash + 1)};
}

Value leafValue(const kubeapi::DeviceCapacity& capacity, Budget&) {
  return ofCapacity(capacity.value);
}

// `attribute` is a DeviceAttribute or one of its items.
template <typename Scalar>
Value scalarValue(const base::Symbol& name, const Scalar& attribute, Budget& budget) {
  using Type = kubeapi::DeviceAttribute::Type;
  if (attribute.type == Type::kBool) return ofBool(attribute.number != 0);
  if (attribute.type == Type::kInt) return ofInt(attribute.number);
  Value value = borrowed(Kind::kString, attribute.text.view());
  if (attribute.type == Type::kVersion) value = parseSemver(value, budget);
  if (attribute.type != Type::kUnknown && !value.failed()) return value;
  budget.spend(4);
  return ofError("attribute " + name.str() + ": " +
                 (value.failed() ? "parse semantic version: " + std::string(value.text)
                                 : "unsupported attribute value"));
}

Value leafValue(const kubeapi::DeviceAttribute& attribute, Budget& budget) {
  if (attribute.type != kubeapi::DeviceAttribute::Type::kList)
    return scalarValue(attribute.name, attribute, budget);
  if (!budget.spend(2 + attribute.items.size())) return outOfSteps();
  std::vector<Value> items;
  items.reserve(attribute.items.size());
  for (const auto& item : attribute.items) {
    items.push_back(scalarValue(attribute.name, item, budget));
    if (items.back().failed()) return items.back();
  }
  return ofItems(Kind::kList, std::move(items));
}

}  // namespace

Value DeviceValue::root() { return scalar(Kind::kDevicePart, kRoot); }

std::optional<Value> DeviceValue::find(const Value& part, const Value& key, Budget& budget) const {
  if (part.number == kAttributes || part.number == kCapacity) {
    if (!key.is(Kind::kString)) return ofItems(Kind::kMap, {});
    Value domain = key;
    domain.kind = Kind::kDevicePart;
    domain.number = part.number == kAttributes ? kAttributesOfDomain : kCapacityOfDomain;
    return domain;
  }
  if (!key.is(Kind::kString)) return std::nullopt;
  if (part.number == kRoot) {
    if (key.text == "driver") return borrowed(Kind::kString, driver);
    if (key.text == "attributes") return scalar(Kind::kDevicePart, kAttributes);
    if (key.text == "capacity") return scalar(Kind::kDevicePart, kCapacity);
    if (key.text == "allowMultipleAllocations") return ofBool(device->allow_multiple_allocations);
    return std::nullopt;
  }
  const auto search = [&](const auto& leaves) -> std::optional<Value> {
    budget.spend(leaves.size() / 4);
    std::optional<Value> found;
    for (const auto& leaf : leaves) {
      const auto [domain, id] = domainAndId(leaf.name.view(), driver);
      if (id != key.text || domain != part.text) continue;
      found = leafValue(leaf, budget);
      // If a driver publishes a name both with and without its domain, the former counts.
      if (id != leaf.name.view()) break;
    }
    return found;
  };
  return part.number == kAttributesOfDomain ? search(device->attributes) : search(device->capacity);
}

Value DeviceValue::toMap(const Value& part, Budget& budget) const {
  const bool of_domains = part.number == kAttributes || part.number == kCapacity;
  std::vector<Value> items;
  const auto add = [&](std::string_view name) {
    const Value key = borrowed(Kind::kString, name);
    if (findKey(items, key, budget) < items.size() || !budget.spend(2)) return;
    const Value value = *find(part, key, budget);
    items.push_back(key);
    items.push_back(value.is(Kind::kDevicePart) ? toMap(value, budget) : value);
  };
  const auto add_all = [&](const auto& leaves) {
    budget.spend(1 + leaves.size() / 4);
    for (const auto& leaf : leaves) {
      const auto [domain, id] = domainAndId(leaf.name.view(), driver);
      if (of_domains || domain == part.text) add(of_domains ? domain : id);
    }
  };
  if (part.number == kRoot) {
    for (const std::string_view field : kDeviceFields) add(field);
  } else if (part.number == kAttributes || part.number == kAttributesOfDomain) {
    add_all(device->attributes);
  } else {
    add_all(device->capacity);
  }
  Value map = ofItems(Kind::kMap, std::move(items));
  map.origin = of_domains ? Origin::kDomains : Origin::kDevice;
  return map;
}

}  // namespace stowage::cel
