#include "dra/node_devices.h"

#include <algorithm>
#include <tuple>

#include "dra/shares.h"
#include "kubeapi/declared_features.h"

namespace stowage::dra {
namespace {

// Sorts the shared devices, fullest first. The other devices keep their positions.
void sortSharedByFullness(std::span<NodeDevice> devices) {
  std::vector<std::pair<double, NodeDevice>> shared;
  for (const NodeDevice& device : devices) {
    if (!device.shared) continue;
    shared.reserve(devices.size());
    shared.emplace_back(fullness(device.spec(), device.consumed()), device);
  }
  std::ranges::sort(shared, {},
                    [](const auto& each) { return std::pair(-each.first, each.second.listed); });
  auto next = shared.begin();
  for (NodeDevice& device : devices)
    if (device.shared) device = (next++)->second;
}

Match matchOne(NodeDevices& on_node, const NodeDevice& device, const Symbol& expression) {
  Slice& slice = *device.listed->slice;
  return slice.memo.match(on_node.state.selectors, expression, *slice.object,
                          &device.spec() - slice.object->devices.data(), on_node.steps);
}

}  // namespace

const Symbol& NodeDevice::alphaField() const {
  if (!spec().alpha_field.empty() || spec().consumes_counters.empty()) return spec().alpha_field;
  return pool->view->layout->alpha_field;
}

bool NodeDevice::hasCounters() const {
  if (!mustDraw()) return true;
  if (pool->overdrawn) return spec().consumes_counters.empty();
  return std::ranges::all_of(listed->draws, [this](const Draw& draw) {
    return *draw.amount <= pool->counters[draw.counter];
  });
}

bool NodeDevice::isToleratedBy(const kubeapi::DeviceSubRequest& request) const {
  return std::ranges::all_of(listed->taints, [&](const kubeapi::DeviceTaint& taint) {
    return std::ranges::any_of(request.tolerations, [&](const kubeapi::DeviceToleration& each) {
      const bool by_value = each.op.empty() || each.op.view() == "Equal";
      return (each.key.empty() || each.key == taint.key) &&
             (each.effect.empty() || each.effect == taint.effect) &&
             (by_value ? each.value == taint.value : each.op.view() == "Exists");
    });
  });
}

void NodeDevice::take(const kubeapi::ResourceList& share) {
  if (mustDraw())
    for (const Draw& draw : listed->draws) pool->counters[draw.counter] -= *draw.amount;
  if (taken++ == 0) consumed_now = holders->consumed;
  changeAmounts(consumed_now, share, true);
}

void NodeDevice::giveBack(const kubeapi::ResourceList& share) {
  if (--taken > 0) changeAmounts(consumed_now, share, false);
  if (mustDraw())
    for (const Draw& draw : listed->draws) pool->counters[draw.counter] += *draw.amount;
}

NodeDevices::NodeDevices(const Inventory& inventory, const kubeapi::Node& of_node,
                         const AllocateOptions& options)
    : state(inventory.state()), node(of_node), steps(options.steps) {
  std::size_t count = 0;
  for (const Symbol& name : {node.meta.name, Symbol()}) {
    const auto index = state.pools_of_node.find(name);
    if (index == state.pools_of_node.end()) continue;
    for (const auto& [pool, slices] : index->second) {
      if (--steps < 0) return;
      const PoolView& view = pool->viewFrom(node.meta.name, &node.meta.labels, steps);
      if (view.health == PoolView::Health::kAbsent) continue;
      pools.push_back({pool, &view});
      for (const Slice* slice : view.slices) count += slice->object->devices.size();
    }
  }
  std::ranges::sort(pools, {}, [](const NodePool& each) {
    return std::tie(each.view->has_binding_conditions, each.pool->key());
  });
  pools.erase(std::ranges::unique(pools, {}, &NodePool::pool).begin(), pools.end());
  steps -= static_cast<std::int64_t>(count);
  if (steps < 0) return;

  devices.reserve(count);
  for (NodePool& pool : pools) {
    const std::size_t first = devices.size();
    const Layout* layout = pool.view->layout;
    if (layout == nullptr) continue;
    pool.counters = options.as_if_unused ? layout->total : layout->free;
    pool.overdrawn = std::ranges::any_of(pool.counters, &Quantity::isNegative);
    steps -= std::ssize(pool.counters);
    for (const Slice* slice : pool.view->slices) {
      for (const PoolDevice& device : layout->of_slice.at(slice))
        devices.push_back({&device, &pool, options.as_if_unused ? &kNoHolders : device.holders,
                           device.spec->allow_multiple_allocations});
    }
    if (options.fullest_first) sortSharedByFullness(std::span(devices).subspan(first));
  }
}

bool NodeDevices::isReachable(const kubeapi::ResourceSlice& slice,
                              const kubeapi::Device& device) const {
  return !slice.per_device_node_selection ||
         reaches(device.nodes, node.meta.name, &node.meta.labels);
}

bool NodeDevices::supports(const NodeDevice& device) const {
  return device.listed->slice->object->skip_node_operations.empty() ||
         (kubeapi::declaredFeatures(node.declared_features) &
          kubeapi::kDraOptionalNodeOperations) != 0;
}

Match NodeDevices::match(const NodeDevice& device, const kubeapi::DeviceClass& device_class,
                         const kubeapi::DeviceSubRequest& request) {
  for (const auto* selectors : {&device_class.selectors, &request.selectors}) {
    for (const auto& selector : *selectors) {
      const Match result = matchOne(*this, device, selector.expression);
      if (result != Match::kYes) return result;
    }
  }
  return Match::kYes;
}

std::string NodeDevices::selectorError(const NodeDevice& device,
                                       const std::vector<kubeapi::DeviceSelector>& selectors) {
  for (std::size_t i = 0; i < selectors.size(); ++i) {
    if (matchOne(*this, device, selectors[i].expression) != Match::kError) continue;
    // Error messages are not cached, so the selector runs again.
    std::string text = "selector #" + std::to_string(i);
    const auto& selector = state.selectors.compiled(selectors[i].expression, steps);
    if (!selector) return text + ": CEL compile error: " + selector.error().message();
    const kubeapi::DeviceId id = device.listed->id();
    const auto result = selector->matches(id.driver, device.spec(), steps);
    if (result) continue;
    std::string_view error = result.error().message();
    if (state.dialect.explains_selector_errors) {
      text += " on device " + id.text();
    } else {
      error = error.substr(0, error.rfind(". consider using CEL optional chaining"));
    }
    return text.append(": CEL runtime error: ").append(error);
  }
  return {};
}

}  // namespace stowage::dra
