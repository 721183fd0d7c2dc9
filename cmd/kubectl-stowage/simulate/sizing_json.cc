#include "cmd/kubectl-stowage/simulate/sizing_json.h"

#include <fmt/format.h>

#include <cmath>
#include <nlohmann/json.hpp>
#include <ranges>

#include "cmd/kubectl-stowage/simulate/risk_text.h"
#include "conventions/node_labels.h"
#include "planning/sizing/pod_demand.h"

namespace stowage::kubectl {
namespace {

using nlohmann::ordered_json;

ordered_json poolShapeJson(const planning::PoolShape& shape) {
  const auto number = [](double value) {
    const auto whole = static_cast<std::int64_t>(value);
    return static_cast<double>(whole) == value ? ordered_json(whole) : ordered_json(value);
  };
  ordered_json json = {{"nodes", shape.nodes},
                       {"cpu", number(shape.size.cpu)},
                       {"memoryGiB", number(shape.size.memory_gib)},
                       {"cost", shape.cost}};
  if (shape.list_price > 0) json["listPricePerMonth"] = shape.list_price * kHoursOfMonth;
  if (!shape.instance_type.empty()) json["instanceType"] = shape.instance_type;
  return json;
}

ordered_json recommendationJson(const planning::Recommendation& next) {
  ordered_json json = poolShapeJson(next.shape);
  const planning::Demand allocatable = planning::allocatableDemandOf(*next.nodes.front().node);
  json["generic"] = next.is_generic;
  json["allocatable"] = {{"cpu", fmt::format("{:.0f}m", allocatable.cpu)},
                         {"memory", fmt::format("{:.0f}", allocatable.memory)},
                         {"pods", std::to_string(next.max_pods)}};
  json["maxPods"] = next.max_pods;
  if (next.max_volumes) json["maxVolumes"] = *next.max_volumes;
  json["zones"] = next.zones;
  json["podsRestarted"] = next.restarted_pods;
  json["podsPending"] = next.pending_pods;
  json["fitsWithKubeScheduler"] = next.fits_with_kube_scheduler;
  if (next.nodes_with_kube_scheduler)
    json["nodesWithKubeScheduler"] = *next.nodes_with_kube_scheduler;
  json["lostData"] = ordered_json::array();
  for (const auto& [hazard, entries] : next.risks.lost_data | std::views::reverse) {
    for (const std::string& entry : entries) json["lostData"].push_back(entry);
  }
  json["risk"] = nameOfRisk(next.risks.worst);
  for (const base::Symbol& node : next.removed_nodes) json["removedNodes"].push_back(node.view());
  return json;
}

ordered_json plannedNodesJson(const planning::Recommendation& next) {
  ordered_json nodes = ordered_json::array();
  for (const planning::PlannedNode& each : next.nodes) {
    ordered_json pods = ordered_json::array();
    for (const kubeapi::PodPtr& pod : each.pods) pods.push_back(kubeapi::objectKey(pod->meta));
    nodes.push_back({{"zone", conventions::zoneOf(*each.node).str()}, {"pods", std::move(pods)}});
  }
  return nodes;
}

}  // namespace

ordered_json sizingPoolsJson(const planning::RightSizing& sizing) {
  ordered_json pools = ordered_json::array();
  for (const planning::PoolSizing& pool : sizing.pools) {
    ordered_json json = {{"name", pool.name}, {"current", poolShapeJson(pool.current)}};
    for (const base::Symbol& node : pool.nodes) json["nodeNames"].push_back(node.view());
    if (pool.recommended) {
      json["recommended"] = recommendationJson(*pool.recommended);
      json["warnings"] = pool.warnings;
    } else {
      json["reason"] = pool.reason;
    }
    if (const auto& limit = pool.higher_pod_limit) {
      json["withHigherPodLimit"] = poolShapeJson(limit->shape);
      json["withHigherPodLimit"]["maxPods"] = limit->raised;
    }
    pools.push_back(std::move(json));
  }
  return pools;
}

ordered_json sizingJson(const planning::RightSizing& sizing, const PriceUnit& unit) {
  const planning::Capacity& today = sizing.workers;
  // A cheaper pool can have more nodes or more memory, so a difference can be negative.
  const auto difference_to = [&](const planning::Capacity& after, double cost) {
    ordered_json json = {
        {"nodes", static_cast<std::int64_t>(today.nodes) - static_cast<std::int64_t>(after.nodes)},
        {"cores", std::round(1000 * (today.cores - after.cores)) / 1000},
        {"memoryGiB", today.memory_gib - after.memory_gib},
        {"gpus", today.gpus - after.gpus},
        {"cost", cost},
        {"shareOfCost", today.cost > 0 ? cost / today.cost : 0}};
    if (sizing.priced && unit.hourly) json["costPerMonth"] = cost * kHoursOfMonth;
    return json;
  };
  ordered_json json = {
      {"saving",
       difference_to(sizing.saved_cost > 0 ? sizing.workers_after : today, sizing.saved_cost)},
      {"workers", difference_to({}, today.cost)},
      {"priced", sizing.priced},
      {"countsUsage", sizing.counts_usage}};
  if (!unit.currency.empty()) json["currency"] = unit.currency;
  if (today.list_price > 0) {
    json["saving"]["listPricePerMonth"] = sizing.saved_list_price * kHoursOfMonth;
    json["workers"]["listPricePerMonth"] = today.list_price * kHoursOfMonth;
    json["listPriceRegions"] = sizing.list_price_regions;
  }
  json["pools"] = sizingPoolsJson(sizing);
  for (std::size_t i = 0; i < sizing.pools.size(); ++i) {
    if (const auto& next = sizing.pools[i].recommended)
      json["pools"][i]["placement"] = plannedNodesJson(*next);
  }
  return json;
}

}  // namespace stowage::kubectl
