#include "scheduling/plugins/node_resources_fit/node_resources_fit.h"

#include <algorithm>

#include "placement/resource_fit.h"
#include "scheduling/framework/registry.h"
#include "scheduling/plugins/node_resources_fit/fit_score.h"

namespace stowage::scheduling {

PluginDefinition defineNodeResourcesFit() {
  using enum ExtensionPoint;
  PluginDefinition plugin{{.name = "NodeResourcesFit",
                           .points = {kPreFilter, kFilter, kPreScore, kScore},
                           .upstream_default = true,
                           .default_weight = 1,
                           .args = config::argsOf<NodeResourcesFitArgs>()}};
  plugin.filter = makePlugin<FilterPlugin, NodeResourcesFit>;
  plugin.score = [](const Handle& handle) -> std::unique_ptr<ScorePlugin> {
    return std::make_unique<FitScore>(handle.cache.stateForScores(),
                                      handle.args.get<NodeResourcesFitArgs>());
  };
  return plugin;
}

namespace {

using placement::Amount;
using placement::ResourceId;

// All resources without a reason bit of their own share this bit. reasons() checks the node again
// to find out which of them are insufficient.
constexpr std::uint64_t kMoreReasons = std::uint64_t{1} << 63;

std::int64_t valueOf(std::span<const Amount> amounts, ResourceId resource) {
  for (const Amount& amount : amounts) {
    if (amount.resource == resource) return amount.value;
  }
  return 0;
}

bool hasExtendedClaim(const Shape& shape) {
  return shape.spec.devices && !shape.spec.devices->extended.empty();
}

// The requests without those that are left to DynamicResources on this node.
placement::Requests requestsOn(const Shape& shape, const NodeView& node) {
  placement::Requests requests = shape.fit_requests->amounts();
  std::erase_if(requests.amounts,
                [&](const Amount& amount) { return shape.isServedByClaim(amount.resource, node); });
  return requests;
}

bool fitsEmpty(const Shape& shape, const NodeView& node) {
  if (!shape.fit_requests->absent().empty()) return false;
  const auto& state = node.state;
  if (state.allocatable(placement::kPods, node.info.index) < 1) return false;
  const auto& amounts = shape.fit_requests->amounts().amounts;
  return std::all_of(amounts.begin(), amounts.end(), [&](const Amount& amount) {
    return amount.value <= state.allocatable(amount.resource, node.info.index) ||
           shape.isServedByClaim(amount.resource, node);
  });
}

bool requestedGrew(const Shape& shape, const ClusterEvent& event) {
  const auto grew = [&](ResourceId resource) {
    return event.node->state.allocatable(resource, event.node->info.index) >
           valueOf(event.old_allocatable, resource);
  };
  const auto& amounts = shape.fit_requests->amounts().amounts;
  // A node also gains a resource if its device plugin gives way to a DRA driver.
  return hasExtendedClaim(shape) || grew(placement::kPods) ||
         std::any_of(amounts.begin(), amounts.end(),
                     [&](const Amount& a) { return grew(a.resource); });
}

void addReason(const NodeView& node, ResourceId resource, std::vector<std::string>& out) {
  if (resource == placement::kPods) {
    out.emplace_back("Too many pods");
  } else {
    out.push_back("Insufficient " + node.state.resourceName(resource).str());
  }
}

}  // namespace

void NodeResourcesFit::prepare(Shape& shape) const {
  const ShapeSpec& spec = shape.spec;
  kubeapi::ResourceAmounts counted = spec.amounts;
  const auto ignored = std::erase_if(counted, [&](const auto& amount) {
    const bool only_by_claims = spec.devices && spec.devices->isExtended(amount.first) &&
                                std::ranges::count(shape.requests->absent(), amount) > 0;
    return only_by_claims || args_.ignores(amount.first);
  });
  if (ignored == 0) return;
  shape.fit_requests = std::make_shared<const ResolvedRequests>(
      resources_, counted, spec.non_zero_cpu, spec.non_zero_memory);
}

placement::FilterResult NodeResourcesFit::check(const Shape& shape, const NodeView& node,
                                                std::uint8_t rule) const {
  placement::FilterResult result =
      hasExtendedClaim(shape)
          ? placement::resourceFit(node.state, node.info.index, requestsOn(shape, node), rule)
          : placement::resourceFit(node.state, node.info.index, shape.fit_requests->amounts(),
                                   rule);
  if (!shape.fit_requests->absent().empty()) {
    // No node has one of the resources, so preemption cannot help.
    result.reasons |= kMoreReasons;
    result.rule = rule;
    result.fit = placement::Fit::kUnresolvable;
  }
  return result;
}

std::optional<placement::FilterResult> NodeResourcesFit::checkIfFreed(
    const Shape& shape, const NodeView& node, std::uint8_t rule,
    std::span<const Amount> freed) const {
  if (hasExtendedClaim(shape)) return std::nullopt;
  const placement::FilterResult then = placement::resourceFitIfFreed(
      node.state, node.info.index, shape.fit_requests->amounts(), rule, freed);
  if (then.fit == placement::Fit::kFits || (then.reasons & kMoreReasons) != 0) return std::nullopt;
  return then;
}

void NodeResourcesFit::reasons(const Shape& shape, const NodeView& node,
                               const placement::FilterResult& result,
                               std::vector<std::string>& out) const {
  for (ResourceId resource = 0; resource < 63; ++resource) {
    if ((result.reasons >> resource & 1) != 0) addReason(node, resource, out);
  }
  if ((result.reasons & kMoreReasons) == 0) return;
  for (const Amount& amount : requestsOn(shape, node).amounts) {
    if (amount.resource >= 63 && amount.value > node.state.free(amount.resource, node.info.index)) {
      addReason(node, amount.resource, out);
    }
  }
  for (const auto& [name, value] : shape.fit_requests->absent()) {
    out.push_back("Insufficient " + name.str());
  }
}

void NodeResourcesFit::describe(const Shape& shape, const NodeView& node,
                                FilterFacts& facts) const {
  const auto add = [&](ResourceId resource, std::int64_t asked) {
    facts.resources.push_back(
        {node.state.resourceName(resource), asked,
         std::max<std::int64_t>(node.state.free(resource, node.info.index), 0),
         node.state.allocatable(resource, node.info.index)});
  };
  for (const Amount& amount : requestsOn(shape, node).amounts) add(amount.resource, amount.value);
  for (const auto& [name, value] : shape.fit_requests->absent())
    facts.resources.push_back({name, value, 0, 0});
  std::sort(facts.resources.begin(), facts.resources.end(),
            [](const ResourceFact& a, const ResourceFact& b) { return a.resource < b.resource; });
  add(placement::kPods, 1);
}

EventSet NodeResourcesFit::events() const {
  using enum ActionType;
  return {{EventResource::kNode, kAdd | kUpdateNodeAllocatable},
          {EventResource::kAssignedPod, kDelete | kUpdatePodScaleDown}};
}

bool NodeResourcesFit::queueingHint(const Shape& shape, const ClusterEvent& event) const {
  if (event.node == nullptr) return false;
  if (event.is(EventResource::kNode, ActionType::kAdd) && fitsEmpty(shape, *event.node))
    return true;
  if (event.is(EventResource::kNode, ActionType::kUpdateNodeAllocatable) &&
      fitsEmpty(shape, *event.node) && requestedGrew(shape, event)) {
    return true;
  }
  // kube-scheduler requeues every pod here, but a pod that still does not fit this node would only
  // fail again (docs/reference/deviations.md).
  return event.resource == EventResource::kAssignedPod &&
         check(shape, *event.node, 0).fit == placement::Fit::kFits;
}

}  // namespace stowage::scheduling
