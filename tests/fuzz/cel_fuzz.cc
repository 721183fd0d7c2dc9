// Fuzzes CEL device selectors. They are untrusted input, because any user who can create a
// ResourceClaim can make the scheduler evaluate one.
#include <algorithm>

#include "cel/device_selector.h"
#include "fuzz/fuzz_target.h"

STOWAGE_FUZZ_TARGET(device_selector) {
  using Type = stowage::kubeapi::DeviceAttribute::Type;
  const auto selector = stowage::cel::DeviceSelector::compile(input);
  if (!selector) return;
  stowage::kubeapi::Device device;
  device.attributes = {{"s", Type::kString, 0, "größe 1"}, {"i", Type::kInt, 3, {}},
                       {"b", Type::kBool, 1, {}},          {"v", Type::kVersion, 0, "1.2.3-a.1"},
                       {"e/u", Type::kUnknown, 0, {}},     {"e/v", Type::kVersion, 0, "1"}};
  device.capacity = {{"q", stowage::kubeapi::Quantity::fromMilli(1500), {}}};

  constexpr std::int64_t kSteps = 20000;
  std::int64_t steps = kSteps;
  if (selector->matches("d", device, steps).has_value() && steps < 0) {
    stowage::fuzz::broken("a verdict after the last step", input);
  }
  steps = (kSteps - std::max<std::int64_t>(steps, 0)) / 2;
  if (selector->matches("d", device, steps).has_value() || steps >= 0) {
    stowage::fuzz::broken("half of the steps were enough", input);
  }
}
