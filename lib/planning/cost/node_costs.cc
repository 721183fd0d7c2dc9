#include "planning/cost/node_costs.h"

#include <fmt/format.h>

#include <algorithm>
#include <cmath>
#include <functional>
#include <map>
#include <utility>

#include "conventions/node_labels.h"
#include "planning/cost/list_prices.h"
#include "scheduling/cache/device_columns.h"

namespace stowage::planning {
namespace {

Capacity allocatableOf(const kubeapi::Node& node, const kubeapi::ResourceAmounts& devices) {
  constexpr double kGib = 1024.0 * 1024 * 1024;
  // The default weights know which resources are accelerators, and which are parts of one.
  static const scheduling::Prices weights;
  static const double gpu = weights.weightOf("nvidia.com/gpu");
  Capacity capacity{.nodes = 1};
  for (const auto& [name, whole] : kubeapi::nodeAllocatable(node)) {
    const auto amount = static_cast<double>(whole);
    if (name.view() == "cpu") {
      capacity.cores = amount / 1000;
    } else if (name.view() == "memory") {
      capacity.memory_gib = amount / kGib;
    } else {
      capacity.gpus += amount * weights.weightOf(name.view()) / gpu;
    }
  }
  for (const auto& [name, amount] : devices) {
    if (weights.weightOf(name.view()) > 0)
      capacity.gpus += static_cast<double>(amount) / dra::kWholeDevice;
  }
  return capacity;
}

std::string sizeText(const Capacity& capacity) {
  std::string text = fmt::format("{:.0f} cpu, {:.0f} GiB", std::ceil(capacity.cores),
                                 std::ceil(capacity.memory_gib));
  return capacity.gpus > 0 ? fmt::format("{}, {:.0f} GPU", text, std::ceil(capacity.gpus)) : text;
}

}  // namespace

Capacity& Capacity::operator+=(const Capacity& other) {
  nodes += other.nodes;
  cores += other.cores;
  memory_gib += other.memory_gib;
  gpus += other.gpus;
  cost += other.cost;
  list_price += other.list_price;
  listed_nodes += other.listed_nodes;
  listed_cost += other.listed_cost;
  return *this;
}

std::vector<PricedNode> pricedNodes(const snapshot::ClusterObjects& objects,
                                    const scheduling::PriceArgs& prices) {
  const auto& nodes = objects.all<kubeapi::Node>();
  dra::Inventory inventory;
  for (const auto& slice : objects.all<kubeapi::ResourceSlice>())
    inventory.set(slice->meta.name, slice);
  for (const auto& each : objects.all<kubeapi::DeviceClass>()) inventory.set(each->meta.name, each);
  const auto devices_of = [&](const kubeapi::Node& node) {
    return scheduling::deviceTotalsOf(inventory, node, dra::usageOn(inventory, node.meta.name),
                                      prices);
  };
  const scheduling::Prices priced(prices, nodes, devices_of);
  std::vector<PricedNode> all;
  all.reserve(nodes.size());
  for (const kubeapi::NodePtr& node : nodes) {
    Capacity capacity = allocatableOf(*node, devices_of(*node));
    capacity.cost = priced.of(*node);
    if (!hasUserPrices(prices) && capacity.gpus == 0) capacity.list_price = listPriceOf(*node);
    capacity.listed_nodes = capacity.list_price > 0 ? 1 : 0;
    capacity.listed_cost = capacity.list_price > 0 ? capacity.cost : 0;
    std::string type = conventions::instanceTypeOf(*node);
    all.push_back({node->meta.name, conventions::poolOf(*node),
                   type.empty() ? sizeText(capacity) : std::move(type), capacity,
                   priced.listedPrice(*node) != nullptr});
  }
  return all;
}

Capacity capacityOf(std::span<const PricedNode> nodes, std::span<const NodeLoad> loads,
                    bool in_use) {
  Capacity sum;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (nodes[i].isWorker() && loads[i].in_use == in_use) sum += nodes[i].capacity;
  }
  return sum;
}

std::vector<Pool> poolsOf(std::span<const PricedNode> nodes, std::span<const NodeLoad> loads) {
  std::map<std::pair<std::string, std::string>, Pool> by_name;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    if (!nodes[i].isWorker()) continue;
    Pool& pool = by_name[{nodes[i].pool, nodes[i].type}];
    pool.all += nodes[i].capacity;
    if (!loads[i].in_use) pool.freed += nodes[i].capacity;
    pool.nodes.push_back(i);
  }
  std::vector<Pool> pools;
  for (auto& [key, pool] : by_name) {
    std::tie(pool.name, pool.type) = key;
    pools.push_back(std::move(pool));
  }
  std::ranges::stable_sort(pools, std::greater(), [](const Pool& pool) { return pool.all.cost; });
  return pools;
}

}  // namespace stowage::planning
