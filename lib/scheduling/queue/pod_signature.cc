#include "scheduling/queue/pod_signature.h"

#include <algorithm>
#include <utility>

#include "scheduling/cache/peers/pod_terms.h"
#include "scheduling/cache/peers/replica_labels.h"
#include "scheduling/hashing.h"

namespace stowage::scheduling {
namespace {

// A failure is reused only for this long. Preemption pauses after refused evictions, and the
// cluster's version does not change when that pause ends.
constexpr base::Duration kJustNow = std::chrono::seconds(1);
constexpr std::size_t kMaxFailures = 16;

// The controller is part of the signature, because preemption can be paused between two
// controllers, and default spreading selects the pods of the same controller.
Symbol controllerUid(const kubeapi::Pod& pod) {
  for (const kubeapi::OwnerReference& owner : pod.meta.owners) {
    if (owner.controller) return owner.uid;
  }
  return {};
}

bool same(const kubeapi::PodAffinityTerm& a, const kubeapi::PodAffinityTerm& b) {
  return a.topology_key == b.topology_key && a.label_selector == b.label_selector &&
         a.namespaces == b.namespaces && a.namespace_selector == b.namespace_selector;
}

bool same(const kubeapi::TopologySpreadConstraint& a, const kubeapi::TopologySpreadConstraint& b) {
  return a.max_skew == b.max_skew && a.topology_key == b.topology_key &&
         a.do_not_schedule == b.do_not_schedule && a.label_selector == b.label_selector &&
         a.min_domains == b.min_domains && a.node_affinity_policy == b.node_affinity_policy &&
         a.node_taints_policy == b.node_taints_policy && a.match_label_keys == b.match_label_keys;
}

template <typename T>
bool same(const std::vector<T>& a, const std::vector<T>& b) {
  return std::equal(a.begin(), a.end(), b.begin(), b.end(),
                    [](const T& one, const T& other) { return same(one, other); });
}

kubeapi::Labels labelsThatMatter(const kubeapi::Pod& pod, bool all) {
  const kubeapi::Affinity& affinity = pod.spec.affinity;
  all |= !hasReplicaLabel(pod.meta.labels) || namesReplicas(affinity.pod_affinity.required) ||
         namesReplicas(affinity.pod_anti_affinity.required) ||
         std::any_of(pod.spec.spread.begin(), pod.spec.spread.end(), [](const auto& constraint) {
           const auto& keys = constraint.match_label_keys;
           return namesReplicas(constraint.label_selector) ||
                  std::any_of(keys.begin(), keys.end(), isReplicaLabel);
         });
  if (all) return pod.meta.labels;
  std::vector<kubeapi::Labels::Entry> kept;
  for (const auto& label : pod.meta.labels) {
    if (!isReplicaLabel(label.first)) kept.push_back(label);
  }
  return kubeapi::Labels(std::move(kept));
}

std::size_t hashOf(std::uint32_t profile, const ShapeSpec& spec, const kubeapi::Pod& pod,
                   const kubeapi::Labels& labels) {
  HashBuilder hash;
  hash.add(profile);
  hash.add(hashOfRules(spec));
  hash.add(pod.meta.ns);
  for (const auto& [key, value] : labels) {
    hash.add(key);
    hash.add(value);
  }
  hash.add(controllerUid(pod));
  hash.add(static_cast<std::uint64_t>(pod.spec.priority));
  const kubeapi::Affinity& affinity = pod.spec.affinity;
  for (const auto* terms :
       {&affinity.pod_affinity.required, &affinity.pod_anti_affinity.required}) {
    hash.add(terms->size());
    for (const auto& term : *terms) {
      hash.add(term.topology_key);
      hash.add(scheduling::hashOf(podTermOf(term, pod.meta.ns)));
    }
  }
  for (const auto& constraint : pod.spec.spread) {
    hash.add(constraint.topology_key);
    hash.add(static_cast<std::uint64_t>(constraint.max_skew));
    hash.add(scheduling::hashOf(PodTerm{constraint.label_selector, {}, {}}));
  }
  return hash.value();
}

// Whether of every resource `a` asks for no more than `b`.
bool atMost(const kubeapi::ResourceAmounts& a, const kubeapi::ResourceAmounts& b) {
  return std::all_of(a.begin(), a.end(), [&](const auto& amount) {
    const auto other = std::find_if(b.begin(), b.end(),
                                    [&](const auto& each) { return each.first == amount.first; });
    return other != b.end() && amount.second <= other->second;
  });
}

}  // namespace

PodSignature::PodSignature(std::uint32_t profile, const ShapeSpec& spec, kubeapi::PodPtr pod,
                           bool all_labels)
    : profile_(profile),
      pod_(std::move(pod)),
      ports_(spec.ports),
      features_(spec.features),
      volumes_(spec.volumes),
      devices_(spec.devices),
      labels_(labelsThatMatter(*pod_, all_labels)),
      hash_(hashOf(profile, spec, *pod_, labels_)) {}

bool operator==(const PodSignature& a, const PodSignature& b) {
  const kubeapi::Pod& one = *a.pod_;
  const kubeapi::Pod& other = *b.pod_;
  const kubeapi::Affinity& rules = one.spec.affinity;
  const kubeapi::Affinity& others = other.spec.affinity;
  return a.hash_ == b.hash_ && a.profile_ == b.profile_ && one.meta.ns == other.meta.ns &&
         one.spec.priority == other.spec.priority &&
         one.spec.preempt_never == other.spec.preempt_never && a.labels_ == b.labels_ &&
         controllerUid(one) == controllerUid(other) && one.spec.node_name == other.spec.node_name &&
         one.spec.node_selector == other.spec.node_selector &&
         rules.node_required == others.node_required &&
         one.spec.tolerations == other.spec.tolerations && a.ports_ == b.ports_ &&
         a.features_ == b.features_ && a.volumes_ == b.volumes_ && a.devices_ == b.devices_ &&
         same(rules.pod_affinity.required, others.pod_affinity.required) &&
         same(rules.pod_anti_affinity.required, others.pod_anti_affinity.required) &&
         same(one.spec.spread, other.spec.spread);
}

void PodSignature::failed(std::uint64_t version, FailedAttempt attempt) {
  if (version_ != version) failures_.clear();
  version_ = version;
  std::erase_if(failures_, [&](const auto& each) { return each.amounts == attempt.amounts; });
  if (failures_.size() == kMaxFailures) {
    // Drops an attempt that the new one makes superfluous, or the oldest.
    const auto spare = std::find_if(failures_.begin(), failures_.end(), [&](const auto& each) {
      return atMost(attempt.amounts, each.amounts);
    });
    failures_.erase(spare == failures_.end() ? failures_.begin() : spare);
  }
  failures_.push_back(std::move(attempt));
}

PodSignature::Known PodSignature::known(std::uint64_t version, base::SteadyTime now,
                                        const kubeapi::ResourceAmounts& amounts) const {
  Known found;
  if (version_ != version) return found;
  for (const FailedAttempt& each : failures_) {
    if (now - each.at > kJustNow) continue;
    if (each.amounts == amounts) return {&each, true};
    if (found.attempt == nullptr && atMost(each.amounts, amounts)) found.attempt = &each;
  }
  return found;
}

std::shared_ptr<PodSignature> PodSignatures::of(std::uint32_t profile, const ShapeSpec& spec,
                                                const kubeapi::PodPtr& pod, bool all_labels) {
  auto fresh = std::make_shared<PodSignature>(profile, spec, pod, all_labels);
  const auto [from, to] = known_.equal_range(fresh->hash());
  for (auto at = from; at != to; ++at) {
    if (auto known = at->second.lock(); known != nullptr && *known == *fresh) return known;
  }
  if (known_.size() >= sweep_at_) {
    std::erase_if(known_, [](const auto& each) { return each.second.expired(); });
    sweep_at_ = std::max<std::size_t>(64, 2 * known_.size());
  }
  known_.emplace(fresh->hash(), fresh);
  return fresh;
}

}  // namespace stowage::scheduling
