#include "scheduling/algorithm/gangs/gang_amounts.h"

#include <algorithm>

namespace stowage::scheduling {

void add(Amounts& sum, const Amounts& more) {
  for (const auto& [name, amount] : more) sum[name] = kubeapi::saturatingAdd(sum[name], amount);
}

void subtract(Amounts& sum, const Amounts& less) {
  for (const auto& [name, amount] : less) {
    const auto found = sum.find(name);
    if (found == sum.end()) continue;
    found->second -= amount;
    if (found->second <= 0) sum.erase(found);
  }
}

std::int64_t amountIn(const Amounts& amounts, const Symbol& name) {
  const auto found = amounts.find(name);
  return found == amounts.end() ? 0 : found->second;
}

Amounts requestsOf(const kubeapi::Pod& pod) {
  Amounts amounts;
  for (const auto& each : kubeapi::podRequests(pod, kubeapi::RequestSource::kSpec).amounts) {
    if (each.second > 0) amounts.insert(each);
  }
  return amounts;
}

Amounts minResourcesOf(const Gang& gang) {
  Amounts amounts;
  for (const auto& [name, quantity] : gang.spec.min_resources) {
    // Skip the ResourceQuota keys that Volcano's controllers add, since they are not node
    // resources.
    const std::string_view text = name.view();
    if (!kubeapi::isCountedResource(text) || text.starts_with("count/") ||
        text.starts_with("limits.") || text.starts_with("requests."))
      continue;
    if (const std::int64_t amount = kubeapi::amountOf(name, quantity); amount > 0)
      amounts[name] = amount;
  }
  return amounts;
}

std::vector<kubeapi::PodPtr> placedMembers(const ClusterCache& cache, const Gang& gang) {
  std::vector<kubeapi::PodPtr> placed;
  for (const auto& [uid, pod] : gang.members) {
    if (!pod->spec.node_name.empty() || cache.find(uid) != nullptr) placed.push_back(pod);
  }
  return placed;
}

std::int32_t priorityOf(const Gang& gang) {
  std::int32_t lowest = INT32_MAX;
  for (const auto& [uid, pod] : gang.members) lowest = std::min(lowest, pod->spec.priority);
  return lowest;
}

kubeapi::Quantity quantityOf(const Symbol& name, std::int64_t amount) {
  using kubeapi::Quantity;
  if (name.view() == "cpu") return Quantity::fromMilli(amount);
  return Quantity::fromInteger(amount, kubeapi::isExtendedResource(name.view())
                                           ? Quantity::Format::kDecimalSi
                                           : Quantity::Format::kBinarySi);
}

std::int64_t freeOn(const placement::ClusterState& state, placement::NodeIndex node,
                    const Symbol& name) {
  for (placement::ResourceId resource = 0; resource < state.resources(); ++resource) {
    if (state.resourceName(resource) == name) return state.free(resource, node);
  }
  return 0;
}

}  // namespace stowage::scheduling
