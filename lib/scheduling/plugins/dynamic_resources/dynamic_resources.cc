#include "scheduling/plugins/dynamic_resources/dynamic_resources.h"

#include <algorithm>
#include <array>
#include <unordered_map>

#include "scheduling/cache/trial.h"
#include "scheduling/devices/pod_claims.h"
#include "scheduling/plugins/dynamic_resources/claim_binder.h"
#include "scheduling/plugins/dynamic_resources/claim_checks.h"
#include "scheduling/plugins/dynamic_resources/dynamic_resources_args.h"

namespace stowage::scheduling {
namespace {

const DeviceNeeds& needsIn(const Shape& shape) {
  static const DeviceNeeds none;
  return shape.spec.devices ? *shape.spec.devices : none;
}

bool isAllocatedElsewhere(const DeviceNeeds& needs, const kubeapi::Node& node) {
  if (needs.allocated_features != 0 &&
      (needs.allocated_features & ~kubeapi::declaredFeatures(node.declared_features)) != 0)
    return true;
  return !std::ranges::all_of(needs.allocated, [&](const kubeapi::NodeSelector& selector) {
    return kubeapi::matches(selector, node.meta.labels, node.meta.name);
  });
}

template <typename Search>
DeviceRejection judge(const Shape& shape, const NodeView& node, const Search& search) {
  using enum DeviceRejection;
  const DeviceNeeds& needs = needsIn(shape);
  if (!shape.spec.devices) return kNone;
  if (needs.unusable) return kNoDevices;
  if (needs.leftover) return kLeftover;
  const auto unknown = [&](const auto& amount) {
    return !needs.isExtended(amount.first) &&
           kubeapi::findResource(node.node.allocatable, amount.first) == nullptr &&
           kubeapi::isExtendedResource(amount.first.view());
  };
  if (!needs.extended.empty() && std::ranges::any_of(shape.spec.amounts, unknown))
    return kUnknownResource;
  if (const DeviceRejection why = search(); why != kNone) return why;
  return isAllocatedElsewhere(needs, node.node) ? kClaimElsewhere : kNone;
}

// Prefers the nodes that can satisfy an earlier entry of firstAvailable.
class PrioritizedListScore final : public ScorePlugin {
 public:
  explicit PrioritizedListScore(const ClusterCache& cache) : devices_(cache.devices()) {}

  [[nodiscard]] placement::Normalise normalise() const override {
    return placement::Normalise::kMax;
  }
  [[nodiscard]] bool applies(const Shape& shape) const override {
    return shape.spec.devices &&
           std::ranges::any_of(shape.spec.devices->unallocated, [](const auto& claim) {
             return std::ranges::any_of(claim.requests, &kubeapi::DeviceRequest::first_available);
           });
  }
  [[nodiscard]] std::int64_t score(const Shape& shape, const NodeView& node) override {
    const DeviceNeeds& needs = needsIn(shape);
    auto& [version, sum] = shape.memo<Known>().nodes[node.info.index];
    const std::uint64_t now = node.info.devices_version + devices_.epoch();
    if (std::exchange(version, now) == now) return sum;
    const auto allocations = allocationsForScore(devices_, needs, node.node);
    sum = needs.allocated_preference;
    for (std::size_t i = 0; i < std::min(needs.unallocated.size(), allocations.size()); ++i)
      sum += preferenceOf(needs.unallocated[i], allocations[i]);
    return sum;
  }

 private:
  // Caches each node's score with the version of its devices, because a device search is more
  // expensive than other scores.
  struct Known {
    std::unordered_map<placement::NodeIndex, std::pair<std::uint64_t, std::int64_t>> nodes;
  };

  const DeviceState& devices_;
};

}  // namespace

PluginDefinition defineDynamicResources() {
  using enum ExtensionPoint;
  PluginDefinition plugin{
      {.name = "DynamicResources",
       .points = {kPreEnqueue, kPreFilter, kFilter, kPostFilter, kScore, kReserve, kPreBind,
                  kPodGroupPostFilter},
       .upstream_default = true,
       .default_weight = 2,
       .args = config::argsOf<DynamicResourcesArgs>(config::ArgsVersion::kBoth)}};
  plugin.score_role = config::ScoreRole::kPreference;
  plugin.filter = makePlugin<FilterPlugin, DynamicResources>;
  plugin.score = makePlugin<ScorePlugin, PrioritizedListScore>;
  plugin.pod = [](const Handle& handle, PodPluginUse use) -> std::unique_ptr<PodPlugin> {
    return std::make_unique<ClaimChecks>(handle, use);
  };
  plugin.binding =
      [](const BindingPluginEnvironment& environment) -> std::unique_ptr<BindingPlugin> {
    return std::make_unique<ClaimBinder>(environment);
  };
  return plugin;
}

std::optional<PreFilterRejection> DynamicResources::preFilter(const kubeapi::Pod& pod,
                                                              const Shape& shape) const {
  if (!needsIn(shape).unusable) return std::nullopt;
  return PreFilterRejection{true, whyClaimsUnusable(devices_, pod, claimsOf(devices_, pod))};
}

std::uint64_t DynamicResources::epoch(const Shape& shape) const {
  return devices_.epoch() + searches_.round(shape);
}

// No pod is preempted for its devices, as in kube-scheduler.
placement::FilterResult DynamicResources::check(const Shape& shape, const NodeView& node,
                                                std::uint8_t rule) const {
  const DeviceRejection why = judge(shape, node, [&] { return searches_.search(shape, node); });
  if (why == DeviceRejection::kNone) return {};
  return {.reasons = static_cast<std::uint64_t>(why),
          .rule = rule,
          .fit = placement::Fit::kUnresolvable};
}

placement::FilterResult DynamicResources::checkHeldDevices(const Shape& shape,
                                                           std::uint8_t rule) const {
  if (!applies(shape) || (needsIn(shape).unallocated.empty() && needsIn(shape).extended.empty()))
    return {};
  return {.reasons = static_cast<std::uint64_t>(DeviceRejection::kNoDevices),
          .rule = rule,
          .fit = placement::Fit::kUnresolvable};
}

void DynamicResources::reasons(const Shape& /*shape*/, const NodeView& /*node*/,
                               const placement::FilterResult& result,
                               std::vector<std::string>& out) const {
  constexpr std::array kTexts = {
      "",
      "cannot allocate all claims",
      "invalid resource pools were encountered",
      "claim asks for all devices, but a resource pool is incomplete or invalid",
      "failed to evaluate the claims",
      "timed out trying to allocate devices",
      "timed out trying to allocate devices",
      "resourceclaim not available on the node",
      "cannot schedule extended resource claim",
      "cannot fit resource"};
  out.emplace_back(kTexts.at(result.reasons));
}

ReasonCode DynamicResources::reasonCode(const placement::FilterResult& result) const {
  const auto why = static_cast<DeviceRejection>(result.reasons);
  if (why == DeviceRejection::kClaimElsewhere) return ReasonCode::kClaimElsewhere;
  return why <= DeviceRejection::kOutOfSteps ? ReasonCode::kDevices : ReasonCode::kOther;
}

void DynamicResources::describe(const Shape& shape, const NodeView& node,
                                FilterFacts& facts) const {
  const DeviceNeeds& needs = needsIn(shape);
  const auto add = [&](std::string name, const kubeapi::DeviceSubRequest& request) {
    facts.devices.push_back(
        {std::move(name), request.device_class,
         request.allocation_mode.view() == "All" ? std::nullopt : std::optional(request.count),
         dra::countDevices(devices_.inventory(), node.node, request)});
  };
  for (const kubeapi::DeviceClaim& claim : needs.unallocated) {
    for (const kubeapi::DeviceRequest& request : claim.requests) {
      for (const kubeapi::DeviceSubRequest& each : request.alternatives)
        add(request.name.str() + (request.first_available ? "/" + each.name.str() : ""), each);
    }
  }
  for (const ExtendedRequests& each : needs.extended) {
    if (each.requests.empty() || !isServedByClaim(each.resource, node.node)) continue;
    kubeapi::DeviceSubRequest all = each.requests.front().alternatives.front();
    all.count = 0;
    for (const auto& request : each.requests)
      all.count = kubeapi::saturatingAdd(all.count, request.alternatives.front().count);
    add(each.resource.str(), all);
  }
  facts.lacks_devices =
      shape.spec.devices && searches_.search(shape, node) != DeviceRejection::kNone;
  facts.lacks_devices_if_unused = facts.lacks_devices && !searches_.fitsIfUnused(shape, node.node);
  facts.claim_elsewhere = isAllocatedElsewhere(needs, node.node);
}

void DynamicResources::assume(const kubeapi::Pod& pod, const Shape& shape, const NodeView& node,
                              Trial& trial) const {
  DeviceState& devices = trial.cache().devices();
  PodAllocation made = allocateForPod(devices, pod, needsIn(shape), node.node);
  for (std::size_t i = 0; i < made.result.allocations.size(); ++i) {
    const ClaimKey& key = made.claims[i];
    trial.onRollBack(
        [&devices, key, before = devices.claim(key).assumed] { devices.assume(key, before); });
    devices.assume(
        key, std::make_shared<const kubeapi::Allocation>(std::move(made.result.allocations[i])));
  }
}

EventSet DynamicResources::events() const {
  using enum ActionType;
  return {{EventResource::kNode,
           kAdd | kUpdateNodeAllocatable | kUpdateNodeLabel | kUpdateNodeDeclaredFeature},
          {EventResource::kResourceClaim, kUpdate},
          {EventResource::kResourceSlice, kUpdate}};
}

bool DynamicResources::queueingHint(const Shape& shape, const ClusterEvent& event) const {
  if (!shape.spec.devices || shape.spec.devices->unusable) return false;
  const auto search = [&] { return searches_.searchForHint(shape, event); };
  return event.node == nullptr || judge(shape, *event.node, search) != DeviceRejection::kNoDevices;
}

}  // namespace stowage::scheduling
