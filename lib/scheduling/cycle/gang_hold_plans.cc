// This part of GangHolds chooses the nodes and the amounts that a gang reserves.

#include <algorithm>
#include <ranges>

#include "scheduling/cycle/gang_holds.h"

namespace stowage::scheduling {
namespace {

// If a gang would not fit even after other pods end, retrying is useless until the cluster changes.
constexpr base::Duration kPauseAfterNoPlan = std::chrono::seconds(30);
constexpr base::Duration kPauseInPlan = std::chrono::milliseconds(100);

}  // namespace

// Returns a plan with the nodes of the most recently lost members, where their capacity is still
// free.
GangHolds::Plan GangHolds::roomOfLostMembers(const State& state, std::size_t missing) const {
  const ClusterCache& cache = context_.cache;
  Plan plan;
  AmountsByNode taken;
  for (const kubeapi::PodPtr& pod : state.lost | std::views::reverse) {
    const Symbol& name = pod->spec.node_name;
    const placement::NodeIndex node = cache.state().findNode(name);
    if (plan.members.size() == missing) break;
    if (node == placement::kNoNode || !suits(*cache.nodeAt(node).node, *pod)) continue;
    if (cache.find(pod->meta.uid) != nullptr) {
      // The pod is still terminating and occupies its capacity, so nothing needs to be reserved.
      plan.members.emplace_back(pod, Symbol());
      continue;
    }
    Amounts sum = taken[name];
    add(sum, requestsOf(*pod));
    if (!pod->status.extended_resource_claim.empty() ||
        std::ranges::all_of(sum, [&](const auto& each) {
          return each.second <= freeOn(cache.state(), node, each.first);
        })) {
      taken[name] = std::move(sum);
      plan.members.emplace_back(pod, name);
    }
  }
  return plan;
}

std::vector<kubeapi::PodPtr> GangHolds::waitingPods(const Gang& gang) const {
  std::vector<kubeapi::PodPtr> pods;
  for (const auto& [uid, pod] : gang.members) {
    const QueuedPod* entry = context_.queue.find(uid);
    if (entry != nullptr && entry->place != Place::kGated && context_.cache.find(uid) == nullptr)
      pods.push_back(entry->pod);
  }
  return pods;
}

// Returns whether a pending member is too large even for an empty node. It checks only one member,
// because those that are created later are similar.
bool GangHolds::hasOversizedMember(const Gang& gang) const {
  const std::vector<kubeapi::PodPtr> waiting = waitingPods(gang);
  if (waiting.empty()) return false;
  const ClusterCache& cache = context_.cache;
  const Amounts requests = requestsOf(*waiting.front());
  for (placement::NodeIndex index = 0; index < cache.state().slots(); ++index) {
    if (!cache.state().present(index)) continue;
    const kubeapi::Node& node = *cache.nodeAt(index).node;
    const auto has_enough = [&](const auto& each) {
      const kubeapi::Quantity* all = kubeapi::findResource(node.allocatable, each.first);
      return each.second <= (all == nullptr ? 0 : kubeapi::amountOf(each.first, *all));
    };
    if (std::ranges::all_of(requests, has_enough)) return false;
  }
  return true;
}

base::SteadyTime GangHolds::laterPlan() const {
  return std::max(pace_.next(), context_.clock.now() + kPauseInPlan);
}

GangHolds::Planned GangHolds::makePlan(const Gang& gang, State& state,
                                       const std::vector<kubeapi::PodPtr>& pods) {
  const base::SteadyTime now = context_.clock.now();
  if (now < pace_.next()) return Planned::kLater;
  ProfileRunner* profile = profileOfGang(context_, gang);
  const base::WallTime since = state.plan ? state.plan->since : context_.clock.wallNow();
  GangDecision decision;
  if (profile != nullptr && !pods.empty()) {
    decision = pace_.run(context_.cache.steps(), now, [&] {
      std::vector<GangMember> members;
      members.reserve(pods.size());
      for (const auto& pod : pods) members.push_back({pod, profile->acquireShape(*pod)});
      // Avoid waiting for a pod that has run for longer than holdTimeout, since it will probably
      // outlast this reservation, too.
      GangDecision found = awaitRoom(cluster_, *profile, gang, members, state.progress,
                                     {since - settings().hold_timeout, since});
      for (const GangMember& member : members) profile->shapes().release(member.shape);
      return found;
    });
  }
  using Outcome = GangDecision::Outcome;
  if (decision.outcome == Outcome::kOutOfSteps) return Planned::kLater;
  state.progress = {};
  state.plan.reset();
  if (decision.outcome != Outcome::kPlace && decision.outcome != Outcome::kPreempt) {
    state.plans_after = now + kPauseAfterNoPlan;
    return Planned::kNo;
  }
  Plan& plan = state.plan.emplace(Plan());
  plan.domain = decision.domain.value;
  plan.since = since;
  plan.room_events = context_.room_events;
  for (const GangMember& member : decision.trial.placed | std::views::take(decision.needed))
    plan.members.emplace_back(member.pod, context_.cache.nodeAt(member.node).name);
  for (const kubeapi::PodPtr& pod : decision.trial.victims) plan.awaited.push_back(pod->meta.uid);
  return Planned::kYes;
}

// Switches to a new plan if that waits for fewer pods. Other nodes may become free long before the
// last pod on the planned nodes ends.
void GangHolds::improvePlan(const Gang& gang, State& state) {
  if (!state.plan) return;
  std::erase_if(state.plan->awaited,
                [&](const Symbol& uid) { return context_.cache.find(uid) == nullptr; });
  if (state.plan->awaited.empty() || state.plan->room_events == context_.room_events) return;
  Plan old = *state.plan;
  std::vector<kubeapi::PodPtr> pods;
  pods.reserve(old.members.size());
  for (const auto& [pod, node] : old.members) pods.push_back(pod);
  const base::SteadyTime plans_after = state.plans_after;
  if (makePlan(gang, state, pods) == Planned::kLater) return refreshAt(gang.key, laterPlan());
  state.plans_after = plans_after;
  old.room_events = context_.room_events;
  if (!state.plan || state.plan->awaited.size() >= old.awaited.size()) state.plan = std::move(old);
}

bool GangHolds::isUsable(const Plan& plan) const {
  return std::ranges::all_of(plan.members, [&](const auto& each) {
    const placement::NodeIndex node = context_.cache.state().findNode(each.second);
    return node != placement::kNoNode && suits(*context_.cache.nodeAt(node).node, *each.first);
  });
}

// Returns the amounts to reserve. If a node already has enough of a resource free, the amount that
// the awaited pods will release is subtracted. A gang that lacks GPUs thus leaves spare CPU to
// others.
AmountsByNode GangHolds::amountsOf(const Plan& plan) const {
  const ClusterCache& cache = context_.cache;
  AmountsByNode room;
  for (const auto& [pod, node] : plan.members) {
    if (!node.empty()) add(room[node], requestsOf(*pod));
  }
  AmountsByNode coming;
  for (const Symbol& uid : plan.awaited) {
    if (const CachedPod* pod = cache.find(uid)) add(coming[pod->node->name], requestsOf(*pod->pod));
  }
  for (auto& [name, amounts] : coming) {
    const auto held = room.find(name);
    if (held == room.end()) continue;
    const placement::NodeIndex node = cache.state().findNode(name);
    std::erase_if(amounts, [&](const auto& each) {
      return amountIn(held->second, each.first) > freeOn(cache.state(), node, each.first);
    });
    subtract(held->second, amounts);
  }
  return room;
}

// Distributes `rest` over nodes and adds it to `room`. Returns false if the nodes would not have
// that much even after other workloads end.
bool GangHolds::addMinResources(const Gang& gang, const Amounts& rest, const Symbol& domain,
                                AmountsByNode& room) const {
  const ClusterCache& cache = context_.cache;
  std::vector<placement::NodeIndex> nodes;
  if (const Symbol& key = gang.spec.topology_key; !key.empty()) {
    for (placement::NodeIndex node = 0; node < cache.state().slots(); ++node) {
      if (!cache.state().present(node)) continue;
      const Symbol* value = cache.nodeAt(node).node->meta.labels.find(key);
      if (value != nullptr && *value == domain) nodes.push_back(node);
    }
    if (nodes.empty()) return false;
  }
  GangRoom sums(cluster_, gang, rest);
  if (!sums.lacking(nodes, GangRoom::Without::kWorkloads).empty()) return false;
  // Pending pods restrict the choice of nodes only once a member is bound. Before that, the pending
  // pod is a driver (as in Spark), whose constraints say little about its executors.
  std::vector<kubeapi::PodPtr> users;
  std::set<ShapeId> shapes;
  for (const auto& pod : waitingPods(gang)) {
    if (gang.bound > 0 && shapes.insert(context_.queue.find(pod->meta.uid)->shape).second)
      users.push_back(pod);
  }
  sums.spread(nodes, users, room);
  return true;
}

}  // namespace stowage::scheduling
