#include "explain/peer_details.h"

#include <fmt/format.h>

#include <algorithm>

#include "explain/object_text.h"
#include "scheduling/cache/peers/pod_terms.h"

namespace stowage::explain {
namespace {

using kubeapi::Node;
using kubeapi::Pod;
using kubeapi::PodAffinityTerm;
using scheduling::UnknownNamespace;

bool sameDomain(const Node& a, const Node& b, const Symbol& key) {
  const Symbol* here = a.meta.labels.find(key);
  const Symbol* there = b.meta.labels.find(key);
  return here != nullptr && there != nullptr && *here == *there;
}

std::string domainText(const Node& node, const Symbol& key) {
  const Symbol* value = node.meta.labels.find(key);
  return fmt::format("{}={}", key.view(), value == nullptr ? "" : value->view());
}

class Peers {
 public:
  Peers(const ClusterFacts& facts, const Pod& pod, const Node& node)
      : facts_(facts), pod_(pod), node_(node) {
    for (const auto& ns : facts.objects().all<kubeapi::Namespace>()) namespaces_.set(ns);
  }

  // Returns the first pod in the node's topology domain that the term selects, or null.
  [[nodiscard]] const Pod* selectedBy(const PodAffinityTerm& term) const {
    return find(term.topology_key, [&](const Pod& other) {
      return scheduling::selects(term, pod_.meta.ns, other, namespaces_,
                                 UnknownNamespace::kNoMatch);
    });
  }
  // Returns the first pod whose required anti-affinity keeps our pod off the node, or null.
  [[nodiscard]] const Pod* excludingPod() const {
    for (const NodeFacts& at : facts_.nodes()) {
      for (const kubeapi::PodPtr& other : at.pods) {
        const auto& terms = other->spec.affinity.pod_anti_affinity.required;
        if (std::any_of(terms.begin(), terms.end(), [&](const PodAffinityTerm& term) {
              return sameDomain(node_, *at.node, term.topology_key) &&
                     scheduling::selects(term, other->meta.ns, pod_, namespaces_,
                                         UnknownNamespace::kNoLabels);
            }))
          return other.get();
      }
    }
    return nullptr;
  }

 private:
  template <typename Wanted>
  [[nodiscard]] const Pod* find(const Symbol& key, const Wanted& wanted) const {
    for (const NodeFacts& at : facts_.nodes()) {
      if (!sameDomain(node_, *at.node, key)) continue;
      for (const kubeapi::PodPtr& other : at.pods) {
        if (!(other->meta.uid == pod_.meta.uid) && wanted(*other)) return other.get();
      }
    }
    return nullptr;
  }

  const ClusterFacts& facts_;
  const Pod& pod_;
  const Node& node_;
  scheduling::NamespaceLabels namespaces_;
};

}  // namespace

std::string peerDetail(const ClusterFacts& facts, const Pod& pod, const Node& node,
                       scheduling::ReasonCode code) {
  const Peers peers(facts, pod, node);
  if (code == scheduling::ReasonCode::kExistingAntiAffinity) {
    const Pod* other = peers.excludingPod();
    return other == nullptr ? std::string() : fmt::format("{} keeps it away", podName(*other));
  }
  if (code == scheduling::ReasonCode::kPodAntiAffinity) {
    for (const PodAffinityTerm& term : pod.spec.affinity.pod_anti_affinity.required) {
      if (const Pod* other = peers.selectedBy(term))
        return fmt::format("{} runs in {}", podName(*other), domainText(node, term.topology_key));
    }
    return {};
  }
  for (const PodAffinityTerm& term : pod.spec.affinity.pod_affinity.required) {
    if (peers.selectedBy(term) == nullptr)
      return fmt::format("no pod {} in {}", selectorText(term.label_selector),
                         domainText(node, term.topology_key));
  }
  return {};
}

}  // namespace stowage::explain
