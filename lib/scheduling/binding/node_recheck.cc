// BindingCycle while a pod waits before its bind. Other schedulers do not see an assumed pod, so
// they may take its capacity, and a drain that begins meanwhile misses it. So every wait ends with
// another check of the node.
#include <fmt/format.h>

#include <utility>

#include "scheduling/binding/binding_cycle.h"
#include "scheduling/state/nominations.h"

namespace stowage::scheduling {

namespace {

// A bind may take as long to reach the API server.
constexpr base::Duration kShortWait = std::chrono::milliseconds(250);

bool isAboutTheNode(std::string_view filter) {
  return filter == "NodeUnschedulable" || filter == "TaintToleration" || filter == "NodeAffinity";
}

// A new volume ties the pod to its node, so then only the kubelet's checks count. Spreading and
// volumes are left out, because PreBind and the order of a gang's members change their results.
bool endsBinding(const NodeRejection& rejection, bool is_tied) {
  if (rejection.filter == "NodeResourcesFit" || rejection.filter == "NodePorts") return true;
  const bool anti_affinity = rejection.filter == "InterPodAffinity" && rejection.by_other_pods;
  return !is_tied && (anti_affinity || isAboutTheNode(rejection.filter));
}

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
  const NodeRejection rejection = recheckNode(context_, *entry, *pod);
  if (!endsBinding(rejection, pending.waited_for_controller)) return false;
  fail(uid, fmt::format("node {} changed while the pod waited for its binding: {} now rejects it",
                        pending.request.node.view(), rejection.filter));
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
  const NodeRejection rejection =
      recheckNode(context_, *entry, pod, nominatedByOthers(context_, pod));
  const Symbol winner = delays_.schedulerAwaitedBy(uid);
  delays_.forget(uid);
  if (isAboutTheNode(rejection.filter)) return decideAgain(uid, {});
  if (!rejection.by_other_pods) return run(found->second);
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

void BindingCycle::makeWayFor(const kubeapi::Pod& daemon) {
  for (const Symbol& uid : delays_.inTheWayOf(daemon)) {
    if (pending_.contains(uid)) decideAgain(uid, {}, kShortWait);
  }
}

}  // namespace stowage::scheduling
