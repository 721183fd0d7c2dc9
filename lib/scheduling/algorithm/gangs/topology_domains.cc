#include "scheduling/algorithm/gangs/topology_domains.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

namespace stowage::scheduling {
namespace {

// Returns nullopt if no member has a node. The messages are from kube-scheduler
// plugins/topologyaware, v1.37.3.
base::Result<std::optional<Symbol>> domainOfPlacedMembers(const ClusterCache& cache,
                                                          const Gang& gang, const Symbol& key) {
  const auto failure = [](const std::string& why) {
    return base::fail(base::invalid("cannot determine domain for already scheduled pods: " + why));
  };
  std::optional<Symbol> domain;
  for (const auto& [uid, member] : gang.members) {
    const CachedPod* placed = cache.find(uid);
    if (placed == nullptr || placed->node->node == nullptr) continue;
    const Symbol* value = placed->node->node->meta.labels.find(key);
    if (value == nullptr)
      return failure("no topology domain found for pod " + kubeapi::objectKey(member->meta));
    if (domain && *domain != *value)
      return failure(fmt::format("more than 1 domain found for pod group: {}, {}", domain->view(),
                                 value->view()));
    domain = *value;
  }
  return domain;
}

}  // namespace

std::int64_t roomOn(const placement::ClusterState& state, placement::NodeIndex node,
                    const placement::Requests& requests) {
  std::int64_t room = state.free(placement::kPods, node);
  for (const placement::Amount& amount : requests.amounts)
    room = std::min(room, state.free(amount.resource, node) / amount.value);
  return std::max<std::int64_t>(room, 0);
}

base::Result<std::vector<TopologyDomain>> topologyDomains(const ClusterCache& cache,
                                                          const Gang& gang, const Symbol& key,
                                                          const placement::Requests& requests) {
  const auto fixed = domainOfPlacedMembers(cache, gang, key);
  if (!fixed) return base::fail(fixed.error());
  const placement::ClusterState& state = cache.state();
  std::map<Symbol, TopologyDomain> by_value;
  for (placement::NodeIndex node = 0; node < state.slots(); ++node) {
    if (!state.present(node)) continue;
    const Symbol* value = cache.nodeAt(node).node->meta.labels.find(key);
    if (value == nullptr || fixed->value_or(*value) != *value) continue;
    TopologyDomain& domain = by_value[*value];
    domain.value = *value;
    domain.nodes.push_back(node);
    domain.room = kubeapi::saturatingAdd(domain.room, roomOn(state, node, requests));
  }
  std::vector<TopologyDomain> domains;
  domains.reserve(by_value.size());
  for (auto& [value, domain] : by_value) domains.push_back(std::move(domain));
  std::ranges::stable_sort(domains, {}, &TopologyDomain::room);
  return domains;
}

}  // namespace stowage::scheduling
