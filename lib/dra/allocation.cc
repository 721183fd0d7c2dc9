#include "dra/allocation.h"

#include <algorithm>
#include <set>

namespace stowage::dra {
namespace {

using Requirements = std::vector<kubeapi::SelectorRequirement>;

void mergeRequirements(const Requirements& from, Requirements& into) {
  const auto meaning = [](const kubeapi::SelectorRequirement& each) {
    return std::tuple(each.key, each.op, std::set(each.values.begin(), each.values.end()));
  };
  for (const auto& each : from)
    if (std::ranges::count(into, meaning(each), meaning) == 0) into.push_back(each);
}

std::optional<kubeapi::NodeSelector> nodesWithAll(const std::vector<const PoolDevice*>& devices,
                                                  const Symbol& node) {
  kubeapi::NodeSelectorTerm term;
  for (const PoolDevice* device : devices) {
    const kubeapi::DeviceNodes& nodes = nodesOf(*device->slice->object, *device->spec);
    // The API server rejects a selector with several terms, so only a manifest file can have one.
    if (!nodes.name.empty() || device->spec->binds_to_node ||
        (nodes.selector && nodes.selector->terms.size() != 1)) {
      term = {{}, {{"metadata.name", kubeapi::SelectorOperator::kIn, {node}}}};
      break;
    }
    if (!nodes.selector) continue;
    mergeRequirements(nodes.selector->terms[0].match_expressions, term.match_expressions);
    mergeRequirements(nodes.selector->terms[0].match_fields, term.match_fields);
  }
  if (term.match_expressions.empty() && term.match_fields.empty()) return std::nullopt;
  return kubeapi::NodeSelector{{std::move(term)}};
}

std::vector<kubeapi::DeviceConfig> configsOf(const kubeapi::DeviceClaim& claim,
                                             const std::vector<const Alternative*>& chosen,
                                             const Dialect& dialect) {
  std::vector<kubeapi::DeviceConfig> configs;
  const auto named = [&](const std::vector<Symbol>& names) {
    return std::ranges::count_if(chosen,
                                 [&](const Alternative* each) { return each->isIn(names); });
  };
  const auto add = [&](const char* source, const kubeapi::DeviceConfig& config,
                       std::vector<Symbol> names) {
    if (dialect.shortens_configs && named(names) == std::ssize(chosen)) names.clear();
    configs.push_back({source, std::move(names), config.driver, config.parameters});
  };
  for (const Alternative* first : chosen) {
    const kubeapi::DeviceClass* device_class = first->device_class;
    if (device_class->config.empty() ||
        *std::ranges::find(chosen, device_class, &Alternative::device_class) != first)
      continue;
    std::vector<Symbol> names;
    for (const Alternative* each : chosen)
      if (each->device_class == device_class) names.push_back(each->fullName());
    for (const auto& config : device_class->config) add("FromClass", config, names);
  }
  for (const auto& config : claim.config) {
    auto times = config.requests.empty() ? 1 : named(config.requests);
    if (dialect.shortens_configs && times > 1) times = 1;
    for (; times > 0; --times) add("FromClaim", config, config.requests);
  }
  return configs;
}

}  // namespace

kubeapi::Allocation allocationOf(const Problem& problem, const ClaimToAllocate& claim) {
  kubeapi::Allocation allocation;
  std::vector<const Alternative*> chosen;
  std::vector<const PoolDevice*> devices;
  for (const Pick& pick : problem.picks) {
    const Alternative& alternative = *pick.alternative;
    if (alternative.claim != &claim) continue;
    if (chosen.empty() || chosen.back() != &alternative) chosen.push_back(&alternative);
    const Candidate& candidate = alternative.candidates[pick.candidate];
    const NodeDevice& device = *candidate.device;
    devices.push_back(device.listed);
    allocation.devices.push_back(
        {.request = alternative.fullName(),
         .id = device.listed->id(),
         .admin_access = alternative.spec->admin_access,
         .tolerations = alternative.spec->tolerations,
         .binding_conditions = device.spec().binding_conditions,
         .binding_failure_conditions = device.spec().binding_failure_conditions,
         .share_id = device.shared && candidate.consumes ? std::optional(Symbol()) : std::nullopt,
         .consumed_capacity = candidate.share,
         .skip_node_operations = device.listed->slice->object->skip_node_operations});
  }
  allocation.config = configsOf(*claim.spec, chosen, problem.on_node.state.dialect);
  allocation.node_selector = nodesWithAll(devices, problem.on_node.node.meta.name);
  return allocation;
}

}  // namespace stowage::dra
