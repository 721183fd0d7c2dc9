#include "scheduling/plugins/pod_topology_spread/pod_topology_spread.h"

#include <algorithm>
#include <limits>

#include "scheduling/framework/registry.h"

namespace stowage::scheduling {

static SpreadRules rulesOf(const Handle& handle) {
  return {handle.args.get<PodTopologySpreadArgs>(), handle.cache.workloads(), handle.features};
}

PluginDefinition definePodTopologySpread() {
  using enum ExtensionPoint;
  PluginDefinition plugin{{.name = "PodTopologySpread",
                           .points = {kPreFilter, kFilter, kPreScore, kScore},
                           .upstream_default = true,
                           .default_weight = 2,
                           .args = config::argsOf<PodTopologySpreadArgs>(),
                           .score_role = config::ScoreRole::kPreference}};
  plugin.inter_pod_filter = [](const Handle& handle) -> std::unique_ptr<InterPodFilter> {
    return std::make_unique<PodTopologySpread>(handle.cache.peers(), rulesOf(handle));
  };
  plugin.inter_pod_score = [](const Handle& handle) -> std::unique_ptr<InterPodScore> {
    return std::make_unique<PodTopologySpreadScore>(handle.cache.peers(), rulesOf(handle));
  };
  return plugin;
}

namespace {

using placement::FilterResult;
using placement::Fit;
using placement::NodeIndex;

// The values of FilterResult::reasons.
constexpr std::uint64_t kMissingLabel = 1;
constexpr std::uint64_t kSkew = 2;

}  // namespace

void SpreadNodes::prepare(const std::vector<SpreadConstraint>& constraints, bool all_keys) {
  NodeTopology& topology = peers_.topology();
  const auto& nodes = topology.nodes();
  domains_.clear();
  for (const SpreadConstraint& constraint : constraints)
    domains_.push_back(topology.domains(constraint.topology_key));
  const std::span<const KeyDomains*> needed(domains_.data(), all_keys ? domains_.size() : 0);
  if (keyed_for_.first == topology.version() && std::ranges::equal(keyed_for_.second, needed))
    return;
  keyed_for_ = {topology.version(), {needed.begin(), needed.end()}};
  keyed_.assign(nodes.size(), 1);
  for (std::size_t slot = 0; slot < nodes.size(); ++slot) {
    if (nodes[slot] == nullptr) keyed_[slot] = 0;
  }
  for (const KeyDomains* domains : needed) {
    if (domains == nullptr) {
      keyed_.assign(nodes.size(), 0);
      continue;
    }
    const auto& of = domains->of();
    for (std::size_t slot = 0; slot < keyed_.size(); ++slot) {
      keyed_[slot] = keyed_[slot] != 0 && of[slot] != kNoDomain ? 1 : 0;
    }
  }
}

const std::vector<std::uint8_t>& SpreadNodes::counting(const SpreadConstraint& constraint,
                                                       const Shape& shape) {
  counting_ = keyed_;
  const auto narrow = [&](const std::vector<std::uint8_t>& by) {
    if (by.empty()) return;
    for (std::size_t slot = 0; slot < counting_.size(); ++slot) counting_[slot] &= by[slot];
  };
  const NodeTopology& topology = peers_.topology();
  if (constraint.honor_affinity) narrow(policies_.honoringAffinity(shape, topology));
  if (constraint.honor_taints) narrow(policies_.honoringTaints(shape, topology));
  return counting_;
}

bool PodTopologySpread::prepare(const kubeapi::Pod& pod, const Shape& shape) {
  used_ = 0;
  const std::vector<SpreadConstraint> constraints = rules_.of(pod, true);
  if (constraints.empty()) return false;
  nodes_.prepare(constraints, true);
  for (std::size_t i = 0; i < constraints.size(); ++i) {
    if (used_ == gates_.size()) gates_.emplace_back();
    Gate& gate = gates_[used_++];
    gate.domains = nodes_.domains(i);
    if (gate.domains != nullptr) prepareGate(constraints[i], shape, gate);
  }
  return true;
}

std::int64_t PodTopologySpread::prepareGate(const SpreadConstraint& constraint, const Shape& shape,
                                            Gate& gate) {
  const auto& of = gate.domains->of();
  const std::size_t domains = gate.domains->size();
  const auto& counting = nodes_.counting(constraint, shape);
  eligible_.assign(domains, 0);
  for (std::size_t slot = 0; slot < counting.size(); ++slot) {
    eligible_[of[slot]] |= counting[slot];
  }
  counts_.assign(domains, 0);
  for (const auto& [node, count] : peers_.counters().count(constraint.counted).items()) {
    if (counting[node] != 0) counts_[of[node]] += count;
  }
  std::int64_t eligible = 0;
  std::int64_t least = std::numeric_limits<std::int32_t>::max();
  for (std::size_t domain = 1; domain < domains; ++domain) {
    if (eligible_[domain] == 0) continue;
    ++eligible;
    least = std::min(least, counts_[domain]);
  }
  if (eligible < constraint.min_domains) least = 0;
  const std::int64_t added = (constraint.self ? 1 : 0) - least;
  gate.closed.resize(domains);
  for (std::size_t domain = 0; domain < domains; ++domain) {
    gate.closed[domain] = counts_[domain] + added > constraint.max_skew ? 1 : 0;
  }
  return added;
}

FilterResult PodTopologySpread::check(NodeIndex node, std::uint8_t rule) const {
  for (std::size_t i = 0; i < used_; ++i) {
    const Gate& gate = gates_[i];
    const Domain domain = gate.domains == nullptr ? kNoDomain : gate.domains->of()[node];
    if (domain == kNoDomain) return {kMissingLabel, rule, Fit::kUnresolvable};
    if (gate.closed[domain] != 0) return {kSkew, rule, Fit::kUnschedulable};
  }
  return {};
}

std::string_view PodTopologySpread::reason(const FilterResult& result) const {
  return result.reasons == kMissingLabel
             ? "node(s) didn't match pod topology spread constraints (missing required label)"
             : "node(s) didn't match pod topology spread constraints";
}

ReasonCode PodTopologySpread::reasonCode(const FilterResult& result) const {
  return result.reasons == kMissingLabel ? ReasonCode::kNoTopologyLabel : ReasonCode::kSkew;
}

}  // namespace stowage::scheduling
