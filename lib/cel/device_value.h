// DeviceValue: the variable `device`. Most selectors only read a few of its leaves, so its maps are
// values of Kind::kDevicePart, and are built only for what needs a whole map.
#pragma once

#include <array>
#include <optional>

#include "cel/value.h"

namespace stowage::kubeapi {
struct Device;
}

namespace stowage::cel {

inline constexpr std::array<std::string_view, 4> kDeviceFields = {
    "driver", "attributes", "capacity", "allowMultipleAllocations"};

struct DeviceValue {
  std::string_view driver;
  const kubeapi::Device* device = nullptr;

  static Value root();
  std::optional<Value> find(const Value& part, const Value& key, Budget& budget) const;
  Value toMap(const Value& part, Budget& budget) const;
};

}  // namespace stowage::cel
