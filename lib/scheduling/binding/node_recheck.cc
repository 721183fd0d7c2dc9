// BindingCycle while a pod waits before its bind. Other schedulers do not see an assumed pod, so
// they may take its capacity, and a drain that begins meanwhile misses it. So every wait ends with
// another check of the node.
#include <fmt/format.h>

#include <array>
#include <utility>

#include "scheduling/algorithm/gangs/gang_room.h"
#include "scheduling/binding/binding_cycle.h"
#include "scheduling/state/nominations.h"

namespace stowage::scheduling {

namespace {

// A bind may take as long to reach the API server.
constexpr base::Duration kShortWait = std::chrono::milliseconds(250);

constexpr auto kNodeFilters =
    std::to_array<std::string_view>({"NodeUnschedulable", "TaintToleration", "NodeAffinity"});
// A new volume ties the pod to its node, so then only the kubelet's checks of capacity count.
constexpr auto kFiltersOfTiedPod =
    std::to_array<std::string_view>({"NodeResourcesFit", "NodePorts"});
// Spreading and volumes are left out, because PreBind and the order of a gang's members change
// their results.
constexpr auto kFiltersBeforeBind =
    std::to_array<std::string_view>({"NodeUnschedulable", "TaintToleration", "NodeAffinity",
                                     "NodeResourcesFit", "NodePorts", "InterPodAffinity"});

// kube-scheduler nominates a pod while it binds the pod's volumes.
std::vector<kubeapi::PodPtr> nominatedByOthers(const Context& context, const CachedPod& pod) {
  std::vector<kubeapi::PodPtr> pods;
  for (const Reservation& each : context.nominator.on(pod.node->name)) {
    if (each.highestBlockedPriority() >= pod.priority &&
        context.others.pending().contains(each.pod->meta.uid))
      pods.push_back(each.pod);
  }
  return pods;
}

}  // namespace

bool BindingCycle::failsOnRecheck(const PendingBind& pending) {
  const base::SteadyTime now = context_.clock.now();
  if (now - pending.attempt.bind_started.value_or(now) < kShortWait) return false;
  const Symbol& uid = pending.request.pod.uid;
  const QueuedPod* entry = context_.queue.find(uid);
  const CachedPod* pod = context_.cache.find(uid);
  if (entry == nullptr || pod == nullptr || !pod->assumed || pod->node->node == nullptr)
    return false;
  const std::string_view filter = pending.waited_for_controller
                                      ? recheckNode(context_, *entry, *pod, kFiltersOfTiedPod)
                                      : recheckNode(context_, *entry, *pod, kFiltersBeforeBind);
  if (filter.empty()) return false;
  fail(uid, fmt::format("node {} changed while the pod waited for its binding: {} now rejects it",
                        pending.request.node.view(), filter));
  return true;
}

bool BindingCycle::yields(PendingBind& pending) {
  if (context_.others.empty() || context_.options.simulated) return false;
  const QueuedPod* entry = context_.queue.find(pending.request.pod.uid);
  if (entry == nullptr ||
      !delays_.mustWait(*entry, *pending.attempt.bind_started, pending.is_preemptor))
    return false;
  setState(pending, State::kYielding);
  if (!std::exchange(pending.has_yielded, true)) context_.metrics.bindDelayed();
  // The pod is assumed, so its nomination would count a second time.
  endNomination(context_, pending.pod, pending.request.node);
  return true;
}

void BindingCycle::endYield(const Symbol& uid) {
  const auto found = pending_.find(uid);
  if (found == pending_.end()) return;  // another member of its gang has lost its node
  const QueuedPod* entry = context_.queue.find(uid);
  const CachedPod& pod = *context_.cache.find(uid);
  if (entry == nullptr || pod.node->node == nullptr) return decideAgain(uid, {});
  const Symbol winner = delays_.schedulerAwaitedBy(uid);
  delays_.forget(uid);
  if (!recheckNode(context_, *entry, pod, kNodeFilters).empty()) return decideAgain(uid, {});
  const std::vector<kubeapi::PodPtr> nominated = nominatedByOthers(context_, pod);
  if (recheckNode(context_, *entry, pod, kContestedFilters, nominated).empty())
    return run(found->second);
  if (!winner.empty()) reporter_.yielded(*entry->pod, pod.node->name, winner);
  context_.metrics.capacityYielded();
  decideAgain(uid, winner);
}

// This is no error. The pod keeps its rank and its condition, which autoscalers may be acting on.
void BindingCycle::decideAgain(const Symbol& uid, const Symbol& winner, base::Duration pause) {
  const std::shared_ptr<GangBarrier> barrier = pending_.at(uid).barrier;
  std::vector<Symbol> pods = {uid};
  if (barrier != nullptr && barrier->state == GangBarrier::State::kClosed) {
    barrier->state = GangBarrier::State::kBroken;
    pods = barrier->members;
    std::erase_if(pods, [&](const Symbol& each) { return memberOf(*barrier, each) == nullptr; });
  }
  for (const Symbol& each : pods) {
    const auto found = pending_.find(each);
    if (found == pending_.end()) continue;
    const PendingBind pending = take(found);
    unreserve(pending);
    release(each);
    QueuedPod* entry = context_.queue.find(each);
    if (entry == nullptr) continue;
    if (pending.waited_for_controller) reporter_.clearNomination(*entry->pod);
    if (!winner.empty()) entry->yielded_to = winner;
    ++entry->attempts;  // both calls below take one back
    if (pause > base::Duration::zero()) {
      context_.queue.delay(*entry, context_.clock.now() + pause);
    } else {
      context_.queue.putBack(*entry);
    }
  }
}

// The nodes of a scale-up become ready one after another, and pending pods fill the first one
// before the second is known. Their binds wait for its DaemonSets anyway, so they can still be
// corrected.
void BindingCycle::separateReplicas(const kubeapi::Node& opened) {
  for (const Symbol& uid : delays_.waiting()) {
    const PendingBind& pending = pending_.at(uid);
    const QueuedPod* entry = context_.queue.find(uid);
    const NodeInfo& node = *context_.cache.find(uid)->node;
    if (entry == nullptr || pending.is_preemptor || pending.barrier != nullptr ||
        node.node == nullptr || node.name == opened.meta.name)
      continue;
    const ReplicaSpreading* spreading = context_.profiles[entry->profile]->plugins().spreading;
    // The pod counts among its own replicas here, so the last one on the node stays.
    const auto* replicas = context_.cache.peers().replicas().siblingsOf(*entry->pod);
    if (spreading != nullptr && replicas != nullptr && replicas->all > 1 &&
        spreading->shareOf(*entry->pod, node.index) == ReplicaSpreading::Share::kAll &&
        suits(opened, *entry->pod))
      decideAgain(uid, {});
  }
}

void BindingCycle::makeWayFor(const kubeapi::Pod& daemon) {
  for (const Symbol& uid : delays_.inTheWayOf(daemon)) {
    if (pending_.contains(uid)) decideAgain(uid, {}, kShortWait);
  }
}

}  // namespace stowage::scheduling
