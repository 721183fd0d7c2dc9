#include "scheduling/plugins/inter_pod_affinity/inter_pod_affinity.h"

#include <algorithm>

#include "scheduling/framework/registry.h"

namespace stowage::scheduling {

PluginDefinition defineInterPodAffinity() {
  using enum ExtensionPoint;
  PluginDefinition plugin{{.name = "InterPodAffinity",
                           .points = {kPreFilter, kFilter, kPreScore, kScore},
                           .upstream_default = true,
                           .default_weight = 2,
                           .args = config::argsOf<InterPodAffinityArgs>(),
                           .score_role = config::ScoreRole::kPreference}};
  plugin.inter_pod_filter = [](const Handle& handle) -> std::unique_ptr<InterPodFilter> {
    return std::make_unique<InterPodAffinity>(handle.cache.peers());
  };
  plugin.inter_pod_score = [](const Handle& handle) -> std::unique_ptr<InterPodScore> {
    return std::make_unique<InterPodAffinityScore>(handle.cache.peers(),
                                                   handle.args.get<InterPodAffinityArgs>());
  };
  return plugin;
}

void InterPodAffinityArgs::read(config::ObjectReader& reader) {
  reader.integer("hardPodAffinityWeight", hard_pod_affinity_weight, std::int64_t{0},
                 std::int64_t{100});
  reader.boolean("ignorePreferredTermsOfExistingPods", ignore_preferred_terms_of_existing_pods);
}

void InterPodAffinityArgs::write(config::YamlWriter& out) const {
  out.value(0, "hardPodAffinityWeight", hard_pod_affinity_weight);
  out.value(0, "ignorePreferredTermsOfExistingPods", ignore_preferred_terms_of_existing_pods);
}

namespace {

using placement::FilterResult;
using placement::Fit;
using placement::NodeIndex;

// These flags say which kinds of pods a topology domain contains.
constexpr std::uint8_t kHasAffinityMatch = 1;  // A pod that matches all required affinity terms.
// A pod that the incoming pod's required anti-affinity selects.
constexpr std::uint8_t kHasAntiAffinityMatch = 2;
// A pod whose required anti-affinity selects the incoming pod.
constexpr std::uint8_t kHasRepellingPod = 4;

// The values of FilterResult::reasons.
constexpr std::uint64_t kAffinity = 1;
constexpr std::uint64_t kAntiAffinity = 2;
constexpr std::uint64_t kExistingAntiAffinity = 3;

PodPredicate allOf(const std::vector<kubeapi::PodAffinityTerm>& terms, const Symbol& ns) {
  PodPredicate predicate;
  for (const auto& term : terms) predicate.terms.push_back(podTermOf(term, ns));
  return predicate;
}

}  // namespace

InterPodAffinity::Key& InterPodAffinity::keyOf(const Symbol& name) {
  for (std::size_t i = 0; i < used_; ++i) {
    if (keys_[i].name == name) return keys_[i];
  }
  if (used_ == keys_.size()) keys_.emplace_back();
  Key& key = keys_[used_++];
  key.name = name;
  key.domains = peers_.topology().domains(name);
  key.needed = false;
  key.flags.assign(key.domains == nullptr ? 1 : key.domains->size(), 0);
  return key;
}

void InterPodAffinity::mark(Key& key, const SparseCounts& counts, std::uint8_t flag) const {
  if (key.domains == nullptr) return;
  const auto& of = key.domains->of();
  for (const auto& [node, count] : counts.items()) key.flags[of[node]] |= flag;
}

void InterPodAffinity::prepareAffinity(const kubeapi::Pod& pod) {
  first_of_series_ = false;
  const auto& required = pod.spec.affinity.pod_affinity.required;
  if (required.empty()) return;
  const PodPredicate predicate = allOf(required, pod.meta.ns);
  const SparseCounts& matching_pods = peers_.counters().count(predicate);
  bool counted = false;  // Whether a matching pod runs on a node with one of the topology keys.
  for (const auto& term : required) {
    Key& key = keyOf(term.topology_key);
    key.needed = true;
    mark(key, matching_pods, kHasAffinityMatch);
    counted |= std::any_of(key.flags.begin() + 1, key.flags.end(),
                           [](std::uint8_t flags) { return (flags & kHasAffinityMatch) != 0; });
  }
  // If no pod matches yet, a pod that matches its own terms may start in any domain. Otherwise the
  // first pod of a group with affinity to itself would wait forever.
  first_of_series_ = !counted && selects(predicate, pod, peers_.namespaces());
}

void InterPodAffinity::prepareAntiAffinity(const kubeapi::Pod& pod) {
  for (const auto& term : pod.spec.affinity.pod_anti_affinity.required) {
    Key& key = keyOf(term.topology_key);
    mark(key, peers_.counters().count({{podTermOf(term, pod.meta.ns)}, false}),
         kHasAntiAffinityMatch);
  }
  peers_.terms().matching(pod, [&](const TermIndex::Group& group) {
    if (group.kind != TermKind::kRequiredAnti) return;
    mark(keyOf(group.topology_key), group.owners, kHasRepellingPod);
  });
}

bool InterPodAffinity::prepare(const kubeapi::Pod& pod, const Shape& /*shape*/) {
  used_ = 0;
  prepareAffinity(pod);
  prepareAntiAffinity(pod);
  return used_ > 0;
}

FilterResult InterPodAffinity::check(NodeIndex node, std::uint8_t rule) const {
  std::uint8_t domain_flags = 0;
  bool affinity_met = true;
  for (std::size_t i = 0; i < used_; ++i) {
    const Key& key = keys_[i];
    const Domain domain = key.domains == nullptr ? kNoDomain : key.domains->of()[node];
    if (domain == kNoDomain) {
      if (key.needed) return {kAffinity, rule, Fit::kUnresolvable};
      continue;
    }
    domain_flags |= key.flags[domain];
    affinity_met &= !key.needed || (key.flags[domain] & kHasAffinityMatch) != 0;
  }
  if (!affinity_met && !first_of_series_) return {kAffinity, rule, Fit::kUnresolvable};
  if ((domain_flags & kHasAntiAffinityMatch) != 0)
    return {kAntiAffinity, rule, Fit::kUnschedulable};
  if ((domain_flags & kHasRepellingPod) != 0)
    return {kExistingAntiAffinity, rule, Fit::kUnschedulable};
  return {};
}

std::string_view InterPodAffinity::reason(const FilterResult& result) const {
  switch (result.reasons) {
    case kAffinity:
      return "node(s) didn't match pod affinity rules";
    case kAntiAffinity:
      return "node(s) didn't match pod anti-affinity rules";
    default:
      return "node(s) didn't satisfy existing pods anti-affinity rules";
  }
}

ReasonCode InterPodAffinity::reasonCode(const FilterResult& result) const {
  if (result.reasons == kAffinity) return ReasonCode::kPodAffinity;
  return result.reasons == kAntiAffinity ? ReasonCode::kPodAntiAffinity
                                         : ReasonCode::kExistingAntiAffinity;
}

// ---- score ----

void InterPodAffinityScore::add(const Symbol& topology_key, const SparseCounts& counts,
                                std::int64_t weight) {
  if (counts.empty()) return;
  const KeyDomains* domains = peers_.topology().domains(topology_key);
  if (domains == nullptr) return;
  Key* key = nullptr;
  for (std::size_t i = 0; i < used_; ++i) {
    if (keys_[i].name == topology_key) key = &keys_[i];
  }
  if (key == nullptr) {
    if (used_ == keys_.size()) keys_.emplace_back();
    key = &keys_[used_++];
    key->name = topology_key;
    key->domains = domains;
    key->weights.assign(domains->size(), 0);
  }
  const auto& of = domains->of();
  for (const auto& [node, count] : counts.items()) key->weights[of[node]] += weight * count;
}

void InterPodAffinityScore::addOwn(const kubeapi::Pod& pod, const kubeapi::PodAffinityRules& rules,
                                   std::int64_t sign) {
  for (const auto& [weight, term] : rules.preferred) {
    const PodPredicate predicate{{podTermOf(term, pod.meta.ns)}, false};
    add(term.topology_key, peers_.counters().count(predicate), sign * weight);
  }
}

bool InterPodAffinityScore::prepare(const kubeapi::Pod& pod, const Shape& /*shape*/) {
  used_ = 0;
  const kubeapi::Affinity& affinity = pod.spec.affinity;
  if (args_.ignore_preferred_terms_of_existing_pods && affinity.pod_affinity.preferred.empty() &&
      affinity.pod_anti_affinity.preferred.empty()) {
    return false;
  }
  addOwn(pod, affinity.pod_affinity, 1);
  addOwn(pod, affinity.pod_anti_affinity, -1);
  peers_.terms().matching(pod, [&](const TermIndex::Group& group) {
    if (group.kind == TermKind::kRequiredAnti) return;
    const bool hard = group.kind == TermKind::kRequiredAffinity;
    const std::int64_t weight = hard ? args_.hard_pod_affinity_weight : group.weight;
    if (hard && weight == 0) return;
    add(group.topology_key, group.owners, weight);
  });
  // Nodes without the key score nothing for it.
  for (std::size_t i = 0; i < used_; ++i) keys_[i].weights[kNoDomain] = 0;
  return used_ > 0;
}

void InterPodAffinityScore::score(std::span<const NodeIndex> feasible,
                                  std::span<std::int64_t> raw) {
  for (std::size_t k = 0; k < used_; ++k) {
    const auto& of = keys_[k].domains->of();
    const auto& weights = keys_[k].weights;
    for (std::size_t i = 0; i < feasible.size(); ++i) raw[i] += weights[of[feasible[i]]];
  }
}

void InterPodAffinityScore::normalise(std::span<const NodeIndex> /*feasible*/,
                                      std::span<std::int64_t> values) {
  if (values.empty()) return;
  const auto [lowest, highest] = std::minmax_element(values.begin(), values.end());
  const std::int64_t low = *lowest;
  const std::int64_t range = *highest - low;
  for (std::int64_t& value : values) {
    // Use floating point as kube-scheduler does, because its rounding sometimes changes the result.
    value = range <= 0 ? 0
                       : static_cast<std::int64_t>(100.0 * (static_cast<double>(value - low) /
                                                            static_cast<double>(range)));
  }
}

}  // namespace stowage::scheduling
