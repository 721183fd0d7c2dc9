#include "scheduling/state/nominations.h"

#include <algorithm>

#include "kubeapi/stowage/operation.h"
#include "scheduling/algorithm/preemption/preemption_state.h"
#include "scheduling/state/requeue.h"

namespace stowage::scheduling {
namespace {

using placement::NodeIndex;

constexpr std::string_view kNominationEnded = "AssignedPodDelete";

// Requeues the pods up to `highest_priority`, which could not use the capacity while it was
// reserved.
void requeueAfterNomination(Context& context, const kubeapi::Pod& pod, const Symbol& node,
                            std::int32_t highest_priority) {
  const NodeIndex index = node.empty() ? placement::kNoNode : context.cache.state().findNode(node);
  if (index == placement::kNoNode) return;
  const std::vector<kubeapi::HostPort> ports = kubeapi::hostPorts(pod);
  const NodeView view = context.cache.view(context.cache.nodeAt(index));
  ClusterEvent event;
  event.resource = EventResource::kAssignedPod;
  event.actions = ActionType::kDelete;
  event.label = kNominationEnded;
  event.node = &view;
  event.freed = &ports;
  event.pod_before = &pod;
  event.highest_priority = highest_priority;
  requeuePods(context, event);
}

void endReservation(Context& context, const kubeapi::Pod& pod, const Symbol& placed_on) {
  const Reservation* reservation = context.nominator.find(pod.meta.uid);
  if (reservation == nullptr) return;
  const std::int32_t blocked = reservation->highestBlockedPriority();
  const Symbol node = context.nominator.forget(pod.meta.uid);
  if (node != placed_on) requeueAfterNomination(context, pod, node, blocked);
}

}  // namespace

void nominate(Context& context, const kubeapi::PodPtr& pod, const Symbol& node) {
  requeueAfterNomination(context, *pod, context.nominator.decide(pod, node), pod->spec.priority);
}

void nominationSeen(Context& context, const kubeapi::PodPtr& pod) {
  requeueAfterNomination(context, *pod, context.nominator.observe(pod), pod->spec.priority);
}

void reserveForRestart(Context& context, const kubeapi::PodPtr& deleted, const Symbol& node) {
  if (kubeapi::group::isBeingRecreated(*deleted) &&
      context.reservations.keep(deleted, context.clock.now()))
    context.nominator.reserve({ReservationKind::kRestart, deleted, node});
}

void expireReservations(Context& context) {
  const base::SteadyTime now = context.clock.now();
  while (const kubeapi::PodPtr deleted = context.reservations.takeDue(now))
    endNomination(context, deleted, Symbol());
}

void endNomination(Context& context, const kubeapi::PodPtr& pod, const Symbol& placed_on) {
  endReservation(context, *pod, placed_on);
  if (placed_on.empty()) return;
  const kubeapi::PodPtr predecessor = context.reservations.take(pod->meta.ns, pod->meta.name);
  if (predecessor != nullptr) endReservation(context, *predecessor, placed_on);
}

void requeueNominated(Context& context, const Symbol& node) {
  const std::vector<Reservation> nominated = context.nominator.on(node);
  if (nominated.empty()) return;
  const NodeIndex index = context.cache.state().findNode(node);
  if (index != placement::kNoNode) {
    const auto& pods = context.cache.nodeAt(index).pods;
    const bool leaving = std::any_of(pods.begin(), pods.end(), [](const CachedPod* each) {
      return each->pod->meta.deletion_time && preemptionCondition(*each->pod) != nullptr;
    });
    if (leaving) return;
  }
  for (const Reservation& each : nominated) {
    QueuedPod* entry = context.queue.find(each.pod->meta.uid);
    if (entry != nullptr) context.queue.requeue(*entry, kNominationEnded);
  }
}

}  // namespace stowage::scheduling
