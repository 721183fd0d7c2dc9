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
    by_node_[node].push_back(pod);
    naming_replicas_ += distinguishesReplicas(*pod) ? 1 : 0;
    ++version_;
  }
  if (keep) nominations_.insert_or_assign(uid, std::move(nomination));
  return left == node ? Symbol() : left;
}

Symbol Nominator::decide(const kubeapi::PodPtr& pod, const Symbol& node) {
  // A decision that says what the server says already needs no echo.
  return put({pod, node, !(pod->status.nominated_node == node)});
}

Symbol Nominator::observe(const kubeapi::PodPtr& pod) {
  const Symbol& shown = pod->status.nominated_node;
  const auto found = nominations_.find(pod->meta.uid);
  if (found == nominations_.end()) {
    return shown.empty() ? Symbol() : put({pod, shown, false});
  }
  const bool stale = found->second.unconfirmed && !(found->second.node == shown);
  if (stale) return put({pod, Symbol(found->second.node), true});
  return put({pod, shown, false});
}

Symbol Nominator::forget(const Symbol& uid) {
  const auto found = nominations_.find(uid);
  if (found == nominations_.end()) return {};
  Symbol node = found->second.node;
  const kubeapi::PodPtr nominated = found->second.pod;
  nominations_.erase(found);
  if (!placeholders_.empty()) placeholders_.erase(nominated->meta.uid);
  if (node.empty()) return {};
  naming_replicas_ -= distinguishesReplicas(*nominated) ? 1 : 0;
  ++version_;
  const auto on = by_node_.find(node);
  std::erase_if(on->second, [&](const auto& pod) { return pod->meta.uid == uid; });
  if (on->second.empty()) by_node_.erase(on);
  return node;
}

void Nominator::addPlaceholder(const kubeapi::PodPtr& placeholder, const Symbol& node,
                               const GangKey& gang) {
  decide(placeholder, node);
  placeholders_[placeholder->meta.uid] = gang;
}

const GangHold* Nominator::holdOf(const Symbol& uid) const {
  if (placeholders_.empty()) return nullptr;
  const auto found = placeholders_.find(uid);
  return found == placeholders_.end() ? nullptr : &holds_.at(found->second);
}

Symbol Nominator::nodeOf(const Symbol& uid) const {
  const auto found = nominations_.find(uid);
  return found == nominations_.end() ? Symbol() : found->second.node;
}

const std::vector<kubeapi::PodPtr>& Nominator::on(const Symbol& node) const {
  static const std::vector<kubeapi::PodPtr> none;
  const auto found = by_node_.find(node);
  return found == by_node_.end() ? none : found->second;
}

}  // namespace stowage::scheduling
