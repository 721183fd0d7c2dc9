#include "scheduling/shapes/typical_amounts.h"

#include <algorithm>
#include <utility>

#include "scheduling/cache/device_columns.h"

namespace stowage::scheduling {
namespace {

struct TypicalAmountsMemo {
  std::uint64_t version = 0;
  kubeapi::ResourceAmounts amounts;
};

void addTypicalDevices(ClusterCache& cache, const DeviceNeeds& needs,
                       kubeapi::ResourceAmounts& amounts) {
  std::int64_t steps = dra::kStepsOnNode / 4;  // an estimate is not worth a hard search
  for (const placement::NodeIndex index : cache.deviceColumns().sampleNodes()) {
    if (steps <= 0) return;
    const kubeapi::Node& node = *cache.nodeAt(index).node;
    const dra::AllocateResult result =
        allocateOn(cache.devices(), needs, node, {.steps = steps, .as_if_unused = true});
    steps -= result.steps;
    if (result.allocations.empty()) continue;
    std::erase_if(amounts, [&](const auto& amount) {
      return needs.isExtended(amount.first) && isServedByClaim(amount.first, node);
    });
    for (const auto& [driver, amount] :
         dra::takenBy(cache.devices().inventory(), node.meta.name, result.allocations))
      amounts.emplace_back(deviceColumnOf(driver), amount);
    std::ranges::sort(amounts);
    return;
  }
}

}  // namespace

const kubeapi::ResourceAmounts& typicalAmountsOf(ClusterCache& cache, const Shape& shape) {
  if (!shape.spec.devices) return shape.spec.amounts;
  auto& memo = shape.memo<TypicalAmountsMemo>();
  const std::uint64_t version = cache.devices().epoch() + cache.deviceColumns().offerChanges();
  if (memo.version != version && !cache.steps().allowsPreparation()) return shape.spec.amounts;
  if (std::exchange(memo.version, version) != version) {
    memo.amounts = shape.spec.amounts;
    addTypicalDevices(cache, *shape.spec.devices, memo.amounts);
  }
  return memo.amounts;
}

}  // namespace stowage::scheduling
