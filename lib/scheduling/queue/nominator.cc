#include "scheduling/queue/nominator.h"

#include <algorithm>
#include <utility>

#include "scheduling/cache/peers/replica_labels.h"

namespace stowage::scheduling {
namespace {

bool distinguishesReplicas(const kubeapi::Pod& pod) {
  return namesReplicas(pod.spec.affinity.pod_anti_affinity.required);
}

}  // namespace

Symbol Nominator::put(Nomination nomination) {
  const Symbol uid = nomination.pod->meta.uid;
  const Symbol node = nomination.node;
  const kubeapi::PodPtr pod = nomination.pod;
  const bool keep = nomination.unconfirmed || !node.empty();
  Symbol left = forget(uid);
  if (!node.empty()) {
    by_node_[node].push_back(nomination);
    naming_replicas_ += distinguishesReplicas(*pod) ? 1 : 0;
    ++version_;
  }
  if (keep) nominations_.insert_or_assign(uid, std::move(nomination));
  return left == node ? Symbol() : left;
}

Symbol Nominator::decide(const kubeapi::PodPtr& pod, const Symbol& node) {
  // If the pod's status already names this node, no watch event needs to confirm it.
  return put({{.pod = pod, .node = node}, !(pod->status.nominated_node == node)});
}

Symbol Nominator::observe(const kubeapi::PodPtr& pod) {
  const Symbol& shown = pod->status.nominated_node;
  const auto found = nominations_.find(pod->meta.uid);
  if (found == nominations_.end()) {
    return shown.empty() ? Symbol() : put({{.pod = pod, .node = shown}, false});
  }
  const bool stale = found->second.unconfirmed && !(found->second.node == shown);
  if (stale) return put({{.pod = pod, .node = Symbol(found->second.node)}, true});
  return put({{.pod = pod, .node = shown}, false});
}

Symbol Nominator::forget(const Symbol& uid) {
  const auto found = nominations_.find(uid);
  if (found == nominations_.end()) return {};
  Symbol node = found->second.node;
  const kubeapi::PodPtr nominated = found->second.pod;
  nominations_.erase(found);
  if (node.empty()) return {};
  naming_replicas_ -= distinguishesReplicas(*nominated) ? 1 : 0;
  ++version_;
  const auto on = by_node_.find(node);
  std::erase_if(on->second, [&](const Reservation& each) { return each.pod == nominated; });
  if (on->second.empty()) by_node_.erase(on);
  return node;
}

const GangHold* Nominator::holdOf(const Reservation& reservation) const {
  return reservation.kind == ReservationKind::kGang ? &holds_.at(reservation.gang) : nullptr;
}

const Reservation* Nominator::find(const Symbol& uid) const {
  const auto found = nominations_.find(uid);
  return found == nominations_.end() ? nullptr : &found->second;
}

Symbol Nominator::nodeOf(const Symbol& uid) const {
  const auto found = nominations_.find(uid);
  return found == nominations_.end() ? Symbol() : found->second.node;
}

const std::vector<Reservation>& Nominator::on(const Symbol& node) const {
  static const std::vector<Reservation> none;
  const auto found = by_node_.find(node);
  return found == by_node_.end() ? none : found->second;
}

}  // namespace stowage::scheduling
