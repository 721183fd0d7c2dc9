#include "scheduling/queue/vacancies.h"

#include <algorithm>

#include "conventions/pod_marks.h"
#include "kubeapi/owners.h"
#include "scheduling/cache/pod_marks.h"

namespace stowage::scheduling {
namespace {

// Returns a key that a pod shares with its replacement, even in a rollout. The key is empty for
// gang members, and for pods without a controller that maintains replicas.
std::string serviceKeyOf(const kubeapi::Pod& pod) {
  static const base::Symbol hash_label("pod-template-hash");
  const kubeapi::OwnerReference* owner = kubeapi::controllerOf(pod.meta);
  if (owner == nullptr || !keepsReplicas(*owner) || isGangMember(pod)) return {};
  std::string_view name =
      owner->kind.view().starts_with("Stateful") ? pod.meta.name.view() : owner->name.view();
  const base::Symbol* hash = pod.meta.labels.find(hash_label);
  if (hash != nullptr && name.ends_with(hash->view())) name.remove_suffix(hash->view().size());
  return pod.meta.ns.str() + "/" + owner->kind.str() + "/" + std::string(name);
}

}  // namespace

void Vacancies::onPodLeft(const kubeapi::Pod& pod, base::SteadyTime now) {
  if (now >= next_cleanup_) {
    next_cleanup_ = now + kLifetime;
    for (auto& [key, vacancies] : by_service_)
      std::erase_if(vacancies, [&](const Vacancy& each) { return each.until <= now; });
    std::erase_if(by_service_, [](const auto& each) { return each.second.empty(); });
  }
  if (const std::string key = serviceKeyOf(pod); !key.empty())
    by_service_[key].push_back({pod.spec.node_name, now + kLifetime});
}

void Vacancies::onPodPlaced(const kubeapi::Pod& pod, const base::Symbol& node) {
  if (by_service_.empty()) return;
  const auto found = by_service_.find(serviceKeyOf(pod));
  if (found == by_service_.end()) return;
  std::vector<Vacancy>& vacancies = found->second;
  const auto here = std::ranges::find(vacancies, node, &Vacancy::node);
  vacancies.erase(here == vacancies.end() ? vacancies.begin() : here);
  if (vacancies.empty()) by_service_.erase(found);
}

bool Vacancies::has(const kubeapi::Pod& replacement, const base::Symbol& node,
                    base::SteadyTime now) const {
  if (by_service_.empty()) return false;
  const auto found = by_service_.find(serviceKeyOf(replacement));
  return found != by_service_.end() && std::ranges::any_of(found->second, [&](const Vacancy& each) {
           return now < each.until && (node.empty() || each.node == node);
         });
}

}  // namespace stowage::scheduling
