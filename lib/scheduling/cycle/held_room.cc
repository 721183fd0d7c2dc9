#include "scheduling/cycle/held_room.h"

#include <memory>
#include <utility>

#include "scheduling/state/nominations.h"

namespace stowage::scheduling {
namespace {

kubeapi::PodPtr gangPlaceholder(const GangKey& key, const Amounts& amounts, std::int32_t priority,
                                std::uint64_t number) {
  auto pod = std::make_shared<kubeapi::Pod>();
  pod->meta.ns = key.ns;
  pod->meta.name = "gang/" + key.name.str();  // no pod can have this name
  pod->meta.uid = "gang/" + std::to_string(number);
  pod->spec.priority = priority;
  kubeapi::ResourceList& requests = pod->spec.containers.emplace_back().requests;
  for (const auto& [name, amount] : amounts) requests.emplace_back(name, quantityOf(name, amount));
  return pod;
}

}  // namespace

void HeldRoom::set(const Gang& gang, GangHold::Reason reason, const AmountsByNode& room,
                   bool has_devices) {
  const GangKey& key = gang.key;
  Nominator& nominator = context_.nominator;
  if (const auto old = nominator.holds().find(key);
      old != nominator.holds().end() &&
      (old->second.reason != reason || old->second.has_devices != has_devices))
    release(key);
  if (!nominator.holds().contains(key))
    nominator.setHold({key, reason, ++last_number_, has_devices});
  const std::int32_t priority = priorityOf(gang);
  ByNode& held = placeholders_[key];
  const std::size_t ended = std::erase_if(held, [&](const auto& each) {
    const auto wanted = room.find(each.first);
    const Placeholder& old = each.second;
    if (wanted != room.end() && wanted->second == old.amounts && old.pod->spec.priority == priority)
      return false;
    endNomination(context_, old.pod, Symbol());
    return true;
  });
  for (const auto& [node, amounts] : room) {
    if (held.contains(node) || (amounts.empty() && !has_devices)) continue;
    const kubeapi::PodPtr pod = gangPlaceholder(key, amounts, priority, ++last_number_);
    held[node] = {amounts, pod};
    nominator.reserve({ReservationKind::kGang, pod, node, key});
  }
  if (ended > 0 && has_devices) requeueHeldBack();
}

void HeldRoom::release(const GangKey& key) {
  const auto held = placeholders_.extract(key);
  if (held.empty()) return;
  for (const auto& [node, placeholder] : held.mapped())
    endNomination(context_, placeholder.pod, Symbol());
  context_.nominator.endHold(key);
  requeueHeldBack();
}

// Requeues the pods that a gang's reservation has blocked. endNomination() does not requeue those
// that wait for devices or for a quota.
void HeldRoom::requeueHeldBack() {
  if ((context_.queue.waitingFor() & kHoldRejector) == 0) return;
  context_.queue.requeueWhere("AssignedPodDelete", [](const QueuedPod& entry) {
    return (entry.unschedulable_plugins & kHoldRejector) != 0;
  });
}

}  // namespace stowage::scheduling
