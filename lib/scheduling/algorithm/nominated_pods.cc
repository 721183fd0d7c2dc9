#include "scheduling/algorithm/nominated_pods.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "scheduling/cache/trial.h"

namespace stowage::scheduling {
namespace {

using placement::FilterResult;
using placement::Fit;
using placement::NodeIndex;

// A nominated pod of the same name is the pod itself, or its predecessor
// (queue/restart_reservations.h).
bool isNamesake(const kubeapi::Pod& pod, const kubeapi::Pod& nominated) {
  return nominated.meta.name == pod.meta.name && nominated.meta.ns == pod.meta.ns;
}

// For a hold of the same priority on a node with these nominated pods.
bool goesBefore(const Nominator& nominator, const Gang& gang, const GangHold& other,
                const std::vector<kubeapi::PodPtr>& nominated) {
  using Reason = GangHold::Reason;
  const auto found = nominator.holds().find(gang.key);
  const GangHold* own = found == nominator.holds().end() ? nullptr : &found->second;
  if (own != nullptr && own->reason == Reason::kFirstInQueue) return false;
  if (other.reason == Reason::kFirstInQueue) return own != nullptr || gang.partial();
  // Two gangs that hold the same room would otherwise block each other.
  return own != nullptr && own->number < other.number &&
         std::ranges::any_of(
             nominated,
             [&](const kubeapi::PodPtr& each) { return nominator.holdOf(each->meta.uid) == own; });
}

std::vector<kubeapi::PodPtr> nominatedBefore(const ClusterView& view, const Attempt& attempt,
                                             const Symbol& node) {
  const bool in_trial = attempt.gang != nullptr && attempt.gang->gang != nullptr;
  const Gang* gang = in_trial                         ? attempt.gang->gang
                     : view.nominator.holds().empty() ? nullptr
                                                      : view.cache.gangs().of(attempt.pod.meta.uid);
  return scheduling::nominatedBefore(view, attempt.pod, gang, node);
}

FilterResult checkHeldDevices(ProfileRunner& profile, const Attempt& attempt) {
  const auto& filters = profile.plugins().filters;
  for (std::size_t rule = 0; rule < filters.size(); ++rule) {
    if (filters[rule].plugin == nullptr) continue;
    const FilterResult result = filters[rule].plugin->checkHeldDevices(
        profile.shapes().at(attempt.shape), static_cast<std::uint8_t>(rule));
    if (result.fit != Fit::kFits) return result;
  }
  return {};
}

// Fits, if no nominated pod concerns the pod.
FilterResult checkBesideNominated(const ClusterView& view, ProfileRunner& profile,
                                  const Attempt& attempt, NodeIndex node) {
  const auto before = nominatedBefore(view, attempt, view.cache.nodeAt(node).name);
  if (before.empty()) return {};
  Trial trial(view.cache);
  bool holds_devices = false;
  for (const kubeapi::PodPtr& pod : before) {
    trial.putOn(pod, node);
    const GangHold* hold = view.nominator.holdOf(pod->meta.uid);
    holds_devices |= hold != nullptr && hold->has_devices;
  }
  const FilterResult result = profile.search().checkNow(attempt, node);
  return result.fit == Fit::kFits && holds_devices ? checkHeldDevices(profile, attempt) : result;
}

}  // namespace

std::vector<kubeapi::PodPtr> nominatedBefore(const ClusterView& view, const kubeapi::Pod& pod,
                                             const Gang* gang, const Symbol& node) {
  const std::vector<kubeapi::PodPtr>& nominated = view.nominator.on(node);
  // A preemptor has evicted pods for its node, and the volume of a restarting pod may be there.
  const bool passes_holds =
      view.passes_holds ||
      (!view.nominator.holds().empty() &&
       std::ranges::any_of(nominated, [&](const auto& each) { return isNamesake(pod, *each); }));
  std::vector<kubeapi::PodPtr> before;
  for (const kubeapi::PodPtr& other : nominated) {
    if (other->spec.priority < pod.spec.priority || isNamesake(pod, *other)) continue;
    if (const GangHold* hold = view.nominator.holdOf(other->meta.uid)) {
      if (passes_holds || (gang != nullptr && gang->key == hold->gang)) continue;
      if (gang != nullptr && other->spec.priority == pod.spec.priority &&
          goesBefore(view.nominator, *gang, *hold, nominated))
        continue;
    }
    before.push_back(other);
  }
  return before;
}

std::string heldRoomText(const GangHold& hold) {
  constexpr std::array kWhy = {"whose other pods are still to come", "which is below its minimum",
                               "which is the first in the queue"};
  return fmt::format("{}{}, {}.", kRoomIsHeld, hold.gang.text(),
                     kWhy.at(static_cast<std::size_t>(hold.reason)));
}

const GangHold* holdThatBlocks(const ClusterView& view, ProfileRunner& profile,
                               const Attempt& attempt, std::span<const NodeFilterResult> blocked) {
  if (view.nominator.holds().empty()) return nullptr;
  for (const NodeFilterResult& each : blocked) {
    if (!attempt.allows(each.node)) continue;
    for (const auto& pod : nominatedBefore(view, attempt, view.cache.nodeAt(each.node).name)) {
      const GangHold* hold = view.nominator.holdOf(pod->meta.uid);
      if (hold == nullptr) continue;
      if (profile.search().checkNow(attempt, each.node).fit == Fit::kFits) return hold;
      break;
    }
  }
  return nullptr;
}

FilterResult checkWithNominated(const ClusterView& view, ProfileRunner& profile,
                                const Attempt& attempt, NodeIndex node) {
  if (!view.nominator.empty()) {
    const FilterResult beside = checkBesideNominated(view, profile, attempt, node);
    if (beside.fit != Fit::kFits) return beside;
  }
  return profile.search().checkNow(attempt, node);
}

std::vector<NodeFilterResult> blockedByNominations(const ClusterView& view, ProfileRunner& profile,
                                                   const Attempt& attempt) {
  std::vector<NodeFilterResult> blocked;
  for (const auto& [name, nominated] : view.nominator.nodes()) {
    const NodeIndex node = view.cache.state().findNode(name);
    if (node == placement::kNoNode) continue;
    const FilterResult beside = checkBesideNominated(view, profile, attempt, node);
    if (beside.fit != Fit::kFits) blocked.push_back({node, beside});
  }
  std::sort(blocked.begin(), blocked.end(),
            [](const NodeFilterResult& a, const NodeFilterResult& b) { return a.node < b.node; });
  return blocked;
}

FilterFacts factsWithNominated(const ClusterView& view, ProfileRunner& profile,
                               const Attempt& attempt, NodeIndex node) {
  Trial trial(view.cache);
  for (const kubeapi::PodPtr& pod : nominatedBefore(view, attempt, view.cache.nodeAt(node).name))
    trial.putOn(pod, node);
  PodInspection found = profile.diagnosis().inspectNode(attempt, {}, node);
  return found.nodes.empty() ? FilterFacts() : std::move(found.nodes.front().facts);
}

}  // namespace stowage::scheduling
