#include "scheduling/algorithm/resource_check.h"

#include <algorithm>
#include <cstddef>
#include <limits>

#include "kubeapi/resources.h"

namespace stowage::scheduling {
namespace {

// Later resources share one bit of FilterResult::reasons, so only the cache can name them.
constexpr placement::ResourceId kMaxResourceWithOwnBit = 62;

// Returns whether the filter at `rule` is NodeResourcesFit, no later filter applies to the shape,
// and the earlier ones that apply do not look at pods.
bool onlyResourceFilterReadsPods(const ProfilePlugins& plugins, const Shape& shape,
                                 std::size_t rule) {
  static const PluginId fit = pluginId("NodeResourcesFit");
  if (shape.active_filters >> rule != 1 || plugins.filters[rule].id != fit) return false;
  for (std::size_t i = 0; i < rule; ++i) {
    if ((shape.active_filters >> i & 1) != 0 &&
        plugins.filters[i].plugin->events().of(EventResource::kAssignedPod) != ActionType::kNone)
      return false;
  }
  return true;
}

std::int64_t reservedAmount(std::span<const Reservation* const> reservations,
                            const Symbol& resource, const kubeapi::SchedulerFeatures& features) {
  std::int64_t sum = 0;
  for (const Reservation* reservation : reservations) {
    for (const auto& [name, amount] : reservation->requests(features)) {
      if (name == resource) sum = kubeapi::saturatingAdd(sum, amount);
    }
  }
  return sum;
}

}  // namespace

ResourceCheck::ResourceCheck(const ClusterCache& cache, ProfileRunner& profile,
                             const Attempt& attempt)
    : cache_(cache), rule_(static_cast<std::uint8_t>(profile.plugins().monotonic_filters)) {
  const Shape& shape = profile.shapes().at(attempt.shape);
  const placement::Requests& requests = shape.fit_requests->amounts();
  if (shape.spec.devices || !onlyResourceFilterReadsPods(profile.plugins(), shape, rule_)) return;
  if (!requests.amounts.empty() && requests.amounts.back().resource > kMaxResourceWithOwnBit)
    return;
  if (!profile.search().hasInterPodFilters(attempt)) requests_ = &requests;
}

std::optional<ResourceBalance> ResourceCheck::balanceOn(
    const NodeFilterResult& now, std::span<const Reservation* const> reservations) const {
  const bool lacks_resources =
      now.result.fit == placement::Fit::kUnschedulable && now.result.rule == rule_;
  if (!applies() || (now.result.fit != placement::Fit::kFits && !lacks_resources))
    return std::nullopt;
  // The anti-affinity of a reserved pod is not in the cache yet, and may exclude this pod.
  if (std::ranges::any_of(reservations, [](const Reservation* each) {
        return !each->pod->spec.affinity.pod_anti_affinity.required.empty();
      }))
    return std::nullopt;

  const placement::ClusterState& state = cache_.state();
  ResourceBalance balance;
  balance.track(placement::kPods,
                state.free(placement::kPods, now.node) - 1 - std::ssize(reservations));
  for (const auto& [resource, wanted] : requests_->amounts) {
    // The state caps a sum that overflows, so subtracting from it would give a wrong result.
    if (state.requested(resource, now.node) == std::numeric_limits<std::int64_t>::max())
      return std::nullopt;
    const std::int64_t reserved =
        reservedAmount(reservations, state.resourceName(resource), cache_.features());
    balance.track(resource,
                  kubeapi::saturatingSub(state.free(resource, now.node) - wanted, reserved));
  }
  return balance;
}

placement::FilterResult ResourceCheck::resultOf(const ResourceBalance& balance) const {
  if (balance.fits()) return {};
  placement::FilterResult result{
      .reasons = 0, .rule = rule_, .fit = placement::Fit::kUnschedulable};
  for (const placement::ResourceId resource : balance.insufficient())
    result.reasons |= std::uint64_t{1} << resource;
  return result;
}

}  // namespace stowage::scheduling
