#include "statefulgroup/reconcile/actions/node_check.h"

#include <fmt/format.h>

#include <algorithm>
#include <string_view>
#include <vector>

#include "conventions/node_labels.h"
#include "kubeapi/node_rules.h"
#include "kubeapi/well_known_labels.h"
#include "statefulgroup/reconcile/live_objects.h"

namespace stowage::statefulgroup {

namespace {

// The next pod may not run on any node that has the same value of `key` as the present one.
struct ForbiddenDomain {
  Symbol key;
  std::string reason;
};

// Drivers have labels of their own for the zone, such as topology.gke.io/zone.
bool excludesZone(const kubeapi::PodSpec& next, const kubeapi::Labels& node) {
  const auto is_zonal = [&](std::string_view key) {
    return (key.ends_with("/zone") || key.ends_with("/region")) && node.find(key) != nullptr;
  };
  for (const auto& [key, wanted] : next.node_selector) {
    if (is_zonal(key.view()) && wanted != valueAt(node, key.view())) return true;
  }
  const auto refuses = [&](const kubeapi::SelectorRequirement& one) {
    return is_zonal(one.key.view()) && !kubeapi::matches(one, node);
  };
  return next.affinity.node_required &&
         std::ranges::all_of(next.affinity.node_required->terms, [&](const auto& term) {
           return std::ranges::any_of(term.match_expressions, refuses);
         });
}

std::vector<ForbiddenDomain> forbiddenDomains(const Observed& observed,
                                              const kubeapi::MemberPod& pod,
                                              const kubeapi::Labels& node,
                                              const kubeapi::PodSpec& next) {
  std::vector<ForbiddenDomain> found;
  if (!kubeapi::selectsNode(next.node_selector, next.affinity.node_required, node, pod.node_name))
    found.push_back(
        {Symbol(excludesZone(next, node) ? conventions::kZoneLabel : kubeapi::kHostnameLabel),
         "which the template's nodeSelector or node affinity excludes"});
  for (const auto& term : next.affinity.pod_anti_affinity.required) {
    const Symbol* domain = node.find(term.topology_key);
    if (domain == nullptr || !term.match_label_keys.empty() || !term.mismatch_label_keys.empty())
      continue;
    for (const auto& other : observed.pods) {
      const auto its_node = observed.nodes.find(other->node_name);
      if (other->meta.name == pod.meta.name || kubeapi::isTerminal(*other) ||
          its_node == observed.nodes.end() ||
          valueAt(its_node->second.labels, term.topology_key.view()) != *domain ||
          !kubeapi::matches(term.label_selector, other->meta.labels))
        continue;
      found.push_back(
          {term.topology_key,
           fmt::format("and the next pod may not share a {} with {}; to allow that, change "
                       "spec.topology or the template's anti-affinity",
                       term.topology_key.view(), other->meta.name.view())});
    }
  }
  return found;
}

// Drivers use labels of their own, whose value is the name of the node or of its zone.
bool staysInDomain(const kubeapi::PersistentVolume& volume, const Symbol* domain,
                   const kubeapi::MemberPod& pod) {
  const auto is_tie = [&](const kubeapi::SelectorRequirement& one) {
    return one.op == kubeapi::SelectorOperator::kIn && one.values.size() == 1 &&
           (one.key == kubeapi::kHostnameLabel || one.values[0] == pod.node_name ||
            (domain != nullptr && one.values[0] == *domain));
  };
  return volume.node_affinity &&
         std::ranges::all_of(volume.node_affinity->terms, [&](const auto& term) {
           return std::ranges::any_of(term.match_expressions, is_tie);
         });
}

}  // namespace

std::string nodeObstacle(const ActionContext& context, const kubeapi::MemberPod& pod,
                         const kubeapi::Pod& next) {
  const auto node = context.observed.nodes.find(pod.node_name);
  if (node == context.observed.nodes.end() || node->second.labels.empty()) return {};
  const auto forbidden = forbiddenDomains(context.observed, pod, node->second.labels, next.spec);
  if (forbidden.empty()) return {};
  for (const kubeapi::PodVolume& used : next.spec.volumes) {
    if (used.kind != kubeapi::PodVolume::Kind::kClaim) continue;
    const auto claim = decode<kubeapi::PersistentVolumeClaim>(
        context.writes.get(Resource::kClaims, used.claim_name.str()));
    if (claim == nullptr || claim->meta.deletion_time || claim->volume_name.empty()) continue;
    const auto volume = decode<kubeapi::PersistentVolume>(
        context.writes.get(Resource::kVolumes, claim->volume_name.str()));
    for (const ForbiddenDomain& domain : forbidden) {
      if (volume != nullptr && staysInDomain(*volume, node->second.labels.find(domain.key), pod))
        return fmt::format("the volume of claim {} ties it to the {} of node {}, {}",
                           claim->meta.name.view(), domain.key.view(), pod.node_name.view(),
                           domain.reason);
    }
  }
  return {};
}

}  // namespace stowage::statefulgroup
