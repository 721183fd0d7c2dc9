#include "scheduling/algorithm/move_check.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "scheduling/algorithm/nominated_pods.h"
#include "scheduling/cache/node_bound/node_bound_pods.h"
#include "scheduling/cache/trial.h"
#include "scheduling/outcomes/pod_outcomes.h"

namespace stowage::scheduling {
namespace {

using placement::kNoNode;
using placement::NodeIndex;

struct MoveOnTrial {
  std::size_t position = 0;
  kubeapi::PodPtr replacement;
  ProfileRunner* profile = nullptr;
  NodeIndex to = kNoNode;
  const CachedPod* on_source = nullptr;
  bool keeps_preferences = true;
  bool starts_first = false;
};

// Leaves the pod on its target, or after a refusal on the source.
std::optional<MoveRefusal> tryMove(const ClusterView& view, Trial& trial, MoveOnTrial& move,
                                   NodeIndex source) {
  const ShapeId shape = move.profile->acquireShape(*move.replacement);
  const auto check = [&](NodeIndex compared) {
    return checkMove(view, *move.profile, {*move.replacement, shape}, compared, move.to);
  };
  auto gain = move.starts_first ? check(kNoNode) : 0;
  trial.takeBack(*move.on_source);
  if (gain) gain = check(move.keeps_preferences ? source : kNoNode);
  if (std::string why = whyRoomIsNeeded(view, move.profile->shapes().at(shape), move.to);
      gain && !why.empty())
    gain = tl::unexpected(MoveRefusal{0, std::move(why)});
  move.profile->shapes().release(shape);
  move.on_source = &trial.putOn(move.replacement, gain ? move.to : source);
  if (gain) return std::nullopt;
  gain.error().move = move.position;
  return std::move(gain.error());
}

}  // namespace

std::string whyAvoided(const ClusterView& view, const kubeapi::Pod& pod, const Symbol& node) {
  const auto among = [&](const std::vector<Symbol>& nodes) {
    return std::ranges::count(nodes, node) > 0;
  };
  if (among(view.avoided_by_all->hot)) return node.str() + " is hot";
  if (among(view.avoided_by_all->emptying)) return node.str() + " is being emptied";
  if (!view.outcomes.empty() && among(view.outcomes.avoidedBy(workloadOf(pod), view.clock.now())))
    return fmt::format("pods have failed on {} lately", node.view());
  return {};
}

std::string whyRoomIsNeeded(const ClusterView& view, const Shape& shape, NodeIndex node) {
  NodeBoundPods& bound = view.cache.nodeBound();
  bound.update();
  if (bound.roomTakenOn(node, shape.requests->amounts(), shape.spec.ports).of_all == 0) return {};
  // The room may be the pod's own, if its present node is cordoned.
  const ShapeSpec& spec = shape.spec;
  NodeTies ties{spec.node_selector, spec.node_required, {}, {}};
  if (spec.volumes) {
    ties.ns = spec.volumes->ns;
    ties.volumes = spec.volumes->volumes;
  }
  if (bound.finder().find(ties) == node) return {};
  return fmt::format("the free capacity of {} is left for pods that can run only there",
                     view.cache.nodeAt(node).name.view());
}

tl::expected<std::int64_t, MoveRefusal> checkMove(const ClusterView& view, ProfileRunner& profile,
                                                  const Attempt& attempt, NodeIndex source,
                                                  NodeIndex to) {
  const auto refusal = [](std::string why, bool by_preference = false) {
    return tl::unexpected(MoveRefusal{0, std::move(why), by_preference});
  };
  const Symbol& target = view.cache.nodeAt(to).name;
  if (std::string why = whyAvoided(view, attempt.pod, target); !why.empty())
    return refusal(std::move(why));
  // Pods that need a ResourceClaim are not moved, because a move cannot reserve devices.
  const auto& devices = profile.shapes().at(attempt.shape).spec.devices;
  const auto by_claim = [&](const ExtendedRequests& each) {
    return isServedByClaim(each.resource, *view.cache.nodeAt(to).node);
  };
  if (attempt.pod.spec.has_resource_claims ||
      (devices && std::ranges::any_of(devices->extended, by_claim)))
    return refusal("it would need a ResourceClaim on " + target.str());
  auto rejection = profile.search().preFilter(attempt);
  profile.search().endDecision();
  if (rejection) return refusal(std::move(rejection->message));
  const placement::FilterResult result = checkWithNominated(view, profile, attempt, to);
  if (result.fit != placement::Fit::kFits) {
    const auto& names = profile.plugins().filter_names;
    return refusal(fmt::format("filter {} rejects {}",
                               result.rule < names.size() ? names[result.rule] : "NodeAffinity",
                               target.view()));
  }
  if (source == kNoNode) return 0;
  const auto change = profile.search().comparePreferences(attempt, to, source);
  if (change.less_met.empty()) return change.affinity_gain;
  return refusal(fmt::format("{} meets its preferences less ({})", target.view(), change.less_met),
                 true);
}

std::optional<MoveRefusal> checkMoves(const ClusterView& view,
                                      std::span<const std::unique_ptr<ProfileRunner>> profiles,
                                      const Symbol& source, std::span<const PlannedMove> moves,
                                      MoveOrder order) {
  const NodeIndex from = view.cache.state().findNode(source);
  Trial trial(view.cache);
  std::vector<MoveOnTrial> left;
  for (const PlannedMove& move : moves) {
    const std::size_t position = left.size();
    const CachedPod* pod = view.cache.find(move.uid);
    if (pod == nullptr || from == kNoNode) return MoveRefusal{position, "it or its node is gone"};
    const NodeIndex to = view.cache.state().findNode(move.to);
    if (to == kNoNode) return MoveRefusal{position, move.to.str() + " is gone"};
    const auto profile = std::ranges::find_if(profiles, [&](const auto& each) {
      return !each->retired() && each->schedulerName() == move.scheduler_name.view();
    });
    if (profile == profiles.end())
      return MoveRefusal{position, "no profile is named " + move.scheduler_name.str()};
    auto replacement =
        std::make_shared<kubeapi::Pod>(move.replacement != nullptr ? *move.replacement : *pod->pod);
    replacement->spec.node_name = {};
    trial.takeOff(*pod);
    left.push_back({position, replacement, profile->get(), to, &trial.putOn(replacement, from),
                    move.keeps_preferences, move.starts_first});
  }
  // Retry the refused moves after each success, because a pod may fit only once another has moved,
  // for example because of pod affinity.
  std::optional<MoveRefusal> first_refusal;
  for (auto next = left.begin(); next != left.end();) {
    auto refusal = tryMove(view, trial, *next, from);
    if (!refusal) {
      left.erase(next);
      next = left.begin();
      first_refusal.reset();
      continue;
    }
    if (order == MoveOrder::kFirstNow && next->position == 0) return refusal;
    if (!first_refusal) first_refusal = std::move(refusal);
    ++next;
  }
  return first_refusal;
}

}  // namespace stowage::scheduling
