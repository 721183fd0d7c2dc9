#include "scheduling/queue/restart_reservations.h"

namespace stowage::scheduling {

bool RestartReservations::keep(const kubeapi::PodPtr& pod, base::SteadyTime now) {
  std::size_t& of_namespace = of_namespace_[pod->meta.ns];
  const Name name{pod->meta.ns, pod->meta.name};
  if (of_namespace >= kMaxOfNamespace || by_name_.contains(name)) return false;
  ++of_namespace;
  by_name_[name] = kept_.insert(kept_.end(), {pod, now + kTime});
  return true;
}

kubeapi::PodPtr RestartReservations::take(const Symbol& ns, const Symbol& name) {
  if (kept_.empty()) return nullptr;
  const auto found = by_name_.find({ns, name});
  if (found == by_name_.end()) return nullptr;
  kubeapi::PodPtr pod = found->second->pod;
  kept_.erase(found->second);
  by_name_.erase(found);
  const auto count = of_namespace_.find(ns);
  if (--count->second == 0) of_namespace_.erase(count);
  return pod;
}

kubeapi::PodPtr RestartReservations::takeDue(base::SteadyTime now) {
  if (kept_.empty() || kept_.front().until > now) return nullptr;
  const kubeapi::PodPtr pod = kept_.front().pod;
  return take(pod->meta.ns, pod->meta.name);
}

base::SteadyTime RestartReservations::nextTimer() const {
  return kept_.empty() ? base::SteadyTime::max() : kept_.front().until;
}

}  // namespace stowage::scheduling
