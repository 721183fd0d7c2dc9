#include "planning/search/plan_constraints.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "conventions/followed_pods.h"
#include "scheduling/algorithm/move_check.h"
#include "scheduling/plugins/packing/packing_args.h"

namespace stowage::planning {
namespace {

using placement::kCpu;
using placement::kMemory;
using placement::ResourceId;

std::int64_t requestOf(const Layout::Pod& pod, ResourceId resource) {
  if (resource == placement::kPods) return 1;
  const auto& amounts = pod.shapeOf().requests->amounts().amounts;
  const auto found = std::ranges::find(amounts, resource, &placement::Amount::resource);
  return found == amounts.end() ? 0 : found->value;
}

bool isWithoutRequests(const Layout::Pod& pod) {
  return requestOf(pod, kCpu) == 0 && requestOf(pod, kMemory) == 0;
}

}  // namespace

// The rebalancer moves pods without anybody watching, so it never leaves all on one node.
SpreadRules spreadRulesOf(const scheduling::Profile& profile, const config::Relaxed& relax,
                          bool of_rebalancer) {
  const bool spreads = profile.args.get<scheduling::PackingArgs>().spread_replicas;
  return {spreads || of_rebalancer, spreads, !relax.zones};
}

std::string howToRelax(Cause cause, bool of_rebalancer) {
  const auto by = [&](std::string_view flag, std::string_view field) {
    return of_rebalancer ? fmt::format("; rebalancing.relax: [{}] allows that", field)
                         : fmt::format("; --allow {} allows that", flag);
  };
  if (cause == Cause::kZones) return by("zones", "Zones");
  if (cause == Cause::kHeadroom) return by("headroom", "Headroom");
  if (cause == Cause::kPreference) return by("preferences", "Preferences");
  return cause == Cause::kReplicasTogether && !of_rebalancer
             ? "; the Packing argument spreadReplicas: false allows that"
             : "";
}

PlanConstraints::PlanConstraints(Layout& layout, const SavingScope& scope,
                                 const scheduling::Profile& profile)
    : layout_(layout),
      options_(scope.options()),
      spread_rules_(spreadRulesOf(profile, options_.relax, options_.rebalancer != nullptr)),
      any_without_requests_(std::ranges::any_of(layout.pods(), isWithoutRequests)),
      starts_first_(scope.startsFirst()) {
  const scheduling::Prices prices(scope.prices());
  for (ResourceId id = placement::kFirstScalar; id < layout.state().resources(); ++id) {
    // If all nodes have the accelerator, Packing only scores how much of it a pod makes unusable.
    // Best fit would ignore that.
    bool is_guarded = options_.rebalancer != nullptr;
    for (NodeId node = 0; node < layout.nodes().size(); ++node)
      is_guarded |= layout.state().allocatable(id, node) == 0;
    if (is_guarded && prices.weightOf(layout.state().resourceName(id).view()) > 0)
      accelerators_.push_back(id);
  }
  for (const Layout::Pod& pod : layout.pods()) {
    if (!conventions::isFollowed(*pod.read)) continue;
    has_followed_pod_.resize(layout.nodes().size());
    has_followed_pod_[pod.home] = true;
  }
}

bool PlanConstraints::exceedsFullness(const Layout::Pod& pod, NodeId node) const {
  const placement::ClusterState& state = layout_.state();
  const auto exceeds = [&](ResourceId resource) {
    const std::int64_t asked = requestOf(pod, resource);
    return asked > 0 &&
           static_cast<double>(state.requested(resource, node)) + static_cast<double>(asked) >
               options_.max_fullness * static_cast<double>(state.allocatable(resource, node));
  };
  return options_.max_fullness < 1 && (exceeds(kCpu) || exceeds(kMemory));
}

std::optional<Cause> PlanConstraints::closedFor(PodId id, NodeId node) const {
  const Layout::Pod& pod = layout_.pods()[id];
  const Layout::Node& target = layout_.nodes()[node];
  const scheduling::ClusterView& view = layout_.view();
  const bool any_avoided = !view.outcomes.empty() || !view.avoided_by_all->empty();
  if (!target.takes_pods || exceedsFullness(pod, node) ||
      (any_avoided && !scheduling::whyAvoided(view, *pod.replacement, target.place.node).empty()))
    return Cause::kNoRoom;
  if (target.kind != layout_.nodes()[pod.home].kind) return Cause::kPlatform;
  if (target.has_only_jobs && !pod.of_job && !fills_job_nodes_) return Cause::kJobNode;
  return std::nullopt;
}

// As for Packing, a container without requests counts 100m and 200Mi. Once such a pod has moved to
// a node, later pods must leave that capacity free.
bool PlanConstraints::overcommits(const Layout::Pod& pod, NodeId node) const {
  if (!any_without_requests_) return false;
  const placement::ClusterState& state = layout_.state();
  const placement::Requests& requests = pod.shapeOf().requests->amounts();
  const auto beyond = [&](ResourceId resource, std::int64_t counted, std::int64_t asked) {
    const std::int64_t whole = state.allocatable(resource, node);
    return whole > 0 && asked > whole - counted;
  };
  if (!beyond(kCpu, state.nonZeroCpu(node), requests.non_zero_cpu) &&
      !beyond(kMemory, state.nonZeroMemory(node), requests.non_zero_memory))
    return false;
  return isWithoutRequests(pod) || std::ranges::any_of(layout_.nodes()[node].pods, [&](PodId id) {
           return layout_.pods()[id].home != node && isWithoutRequests(layout_.pods()[id]);
         });
}

// As for Packing, each free GPU keeps its share of the node from pods that need none.
bool PlanConstraints::strandsAccelerators(const Layout::Pod& pod, NodeId node) const {
  const placement::ClusterState& state = layout_.state();
  if (std::ranges::any_of(accelerators_, [&](ResourceId id) { return requestOf(pod, id) > 0; }))
    return false;
  return std::ranges::any_of(accelerators_, [&](ResourceId id) {
    if (state.free(id, node) <= 0) return false;
    const double share = static_cast<double>(state.free(id, node)) /
                         static_cast<double>(state.allocatable(id, node));
    return std::ranges::any_of(std::array{kCpu, kMemory, placement::kPods}, [&](ResourceId each) {
      const std::int64_t asked = requestOf(pod, each);
      return asked > 0 && static_cast<double>(state.free(each, node)) - static_cast<double>(asked) <
                              share * static_cast<double>(state.allocatable(each, node));
    });
  });
}

// Followers are pods that must run beside another pod. The size of future ones is unknown, so no
// move is known to leave them enough capacity.
bool PlanConstraints::crowdsFollowers(const Layout::Pod& pod, NodeId node) const {
  if (has_followed_pod_.empty() || node == pod.home) return false;
  return has_followed_pod_[node] ||
         (has_followed_pod_[pod.home] && conventions::isFollowed(*pod.read));
}

std::string PlanConstraints::whyRoomIsNeeded(const Layout::Pod& pod, NodeId node) const {
  return node == pod.home ? "" : scheduling::whyRoomIsNeeded(layout_.view(), pod.shapeOf(), node);
}

bool PlanConstraints::crowds(PodId pod, NodeId node) const {
  return crowdsFollowers(layout_.pods()[pod], node) || overcommits(layout_.pods()[pod], node) ||
         strandsAccelerators(layout_.pods()[pod], node) ||
         !whyRoomIsNeeded(layout_.pods()[pod], node).empty();
}

bool PlanConstraints::overloadsMemory(PodId id, NodeId node) const {
  const Layout::Pod& pod = layout_.pods()[id];
  const std::int64_t excess = layout_.nodes()[node].excess_memory + pod.excess_elsewhere;
  if (excess == 0) return false;
  const placement::ClusterState& state = layout_.state();
  return static_cast<double>(state.requested(kMemory, node)) +
             static_cast<double>(requestOf(pod, kMemory)) + static_cast<double>(excess) >
         options_.max_fullness * static_cast<double>(state.allocatable(kMemory, node));
}

std::optional<Cause> PlanConstraints::brokenBy(PodId id, NodeId node) const {
  const Layout::Pod& pod = layout_.pods()[id];
  if (overloadsMemory(id, node)) return Cause::kMemoryUsage;
  if (crowds(id, node)) return Cause::kCrowding;
  if (pod.spread == nullptr) return std::nullopt;
  return pod.spread->brokenBy(layout_.nodes()[pod.node].place, layout_.nodes()[node].place,
                              spread_rules_);
}

// Returns "" if the node can take the replacement while the old pod still runs.
std::string PlanConstraints::whyNotBeside(PodId id, NodeId node) {
  const Layout::Pod& pod = layout_.pods()[id];
  if (!starts_first_ || !pod.may_block_replacement) return {};
  layout_.drop(id, pod.home);
  const auto fits =
      scheduling::checkMove(layout_.view(), *pod.profile, pod.attempt(), kNoNode, node);
  layout_.liftFrom(id, pod.home);
  return fits ? "" : "while it still runs, " + fits.error().why;
}

tl::expected<std::int64_t, Refusal> PlanConstraints::check(PodId id, NodeId node) {
  if (const auto cause = brokenBy(id, node)) return tl::unexpected(Refusal{*cause, node});
  const Layout::Pod& pod = layout_.pods()[id];
  layout_.spend(1);
  if (std::string why = whyNotBeside(id, node); !why.empty())
    return tl::unexpected(Refusal{Cause::kNoRoom, node, std::move(why)});
  auto gain = scheduling::checkMove(layout_.view(), *pod.profile, pod.attempt(),
                                    options_.relax.preferences ? kNoNode : pod.node, node);
  if (gain) return *gain;
  return tl::unexpected(Refusal{gain.error().by_preference ? Cause::kPreference : Cause::kNoRoom,
                                node, std::move(gain.error().why)});
}

std::string PlanConstraints::why(PodId id, const Refusal& refusal) const {
  if (!refusal.why.empty()) return refusal.why;
  const Layout::Pod& pod = layout_.pods()[id];
  const Layout::Node& target = layout_.nodes()[refusal.target];
  const std::string_view name = target.place.node.view();
  switch (refusal.cause) {
    case Cause::kPlatform: {
      const auto kind = [&](const Layout::Node& node) {
        const std::string_view text = node.kind.view();
        const bool by_spot = target.platform == layout_.nodes()[pod.home].platform;
        return (text.empty() || text.starts_with(',') ? "linux" : "") + std::string(text) +
               (by_spot && node.kind == node.platform ? ", on-demand" : "");
      };
      return fmt::format("it runs on {}, and {} is {}", kind(layout_.nodes()[pod.home]), name,
                         kind(target));
    }
    case Cause::kMemoryUsage:
      return fmt::format("it fits on {} by requests, but not by memory usage", name);
    case Cause::kJobNode:
      return fmt::format("it would block the removal of {} after that node's Jobs have finished",
                         name);
    case Cause::kCrowding:
      if (conventions::isFollowed(*pod.read))
        return "other pods must follow it, and they need the free capacity of its node";
      if (crowdsFollowers(pod, refusal.target))
        return fmt::format("the free capacity of {} is left for pods that must follow a pod there",
                           name);
      if (std::string why = whyRoomIsNeeded(pod, refusal.target); !why.empty()) return why;
      return overcommits(pod, refusal.target)
                 ? fmt::format("{} is full if pods without requests count 100m and 200Mi", name)
                 : fmt::format("it would use capacity that the free GPUs of {} need", name);
    default:
      return pod.spread->why(refusal.cause, layout_.nodes()[pod.node].place, target.place,
                             spread_rules_);
  }
}

}  // namespace stowage::planning
