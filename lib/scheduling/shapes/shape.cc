#include "scheduling/shapes/shape.h"

#include <algorithm>

#include "conventions/followed_pods.h"
#include "scheduling/cache/pod_marks.h"
#include "scheduling/hashing.h"

namespace stowage::scheduling {
namespace {

using kubeapi::TaintEffect;
using kubeapi::Toleration;

// Limits the taint lists for which a shape caches a result, because node-specific taints can
// produce an unlimited number of lists.
constexpr std::size_t kMaxTaintMemo = 256;

void addToHash(HashBuilder& hash, const kubeapi::SelectorRequirement& requirement) {
  hash.add(requirement.key);
  hash.add(static_cast<std::uint64_t>(requirement.op));
  hash.add(requirement.values.size());
  for (const Symbol& value : requirement.values) hash.add(value);
}

void addToHash(HashBuilder& hash, const kubeapi::ResourceAmounts& amounts,
               std::int64_t non_zero_cpu, std::int64_t non_zero_memory) {
  for (const auto& [name, value] : amounts) {
    hash.add(name);
    hash.add(static_cast<std::uint64_t>(value));
  }
  hash.add(static_cast<std::uint64_t>(non_zero_cpu));
  hash.add(static_cast<std::uint64_t>(non_zero_memory));
}

void addToHash(HashBuilder& hash, const kubeapi::NodeSelectorTerm& term) {
  hash.add(term.match_expressions.size());
  for (const auto& requirement : term.match_expressions) addToHash(hash, requirement);
  hash.add(term.match_fields.size());
  for (const auto& requirement : term.match_fields) addToHash(hash, requirement);
}

bool toleratesUnschedulable(const std::vector<Toleration>& tolerations) {
  static const kubeapi::Taint taint{"node.kubernetes.io/unschedulable", "",
                                    TaintEffect::kNoSchedule};
  return isTolerated(taint, tolerations);
}

TaintResult judge(const std::vector<Toleration>& tolerations,
                  const std::vector<kubeapi::Taint>& taints) {
  TaintResult result;
  for (const kubeapi::Taint& taint : taints) {
    if (keepsAway(taint, tolerations)) result.tolerated = false;
    if (taint.effect == TaintEffect::kPreferNoSchedule && !isTolerated(taint, tolerations)) {
      ++result.not_preferred;
    }
  }
  return result;
}

std::vector<Toleration> tolerationsOf(const kubeapi::Pod& pod,
                                      const kubeapi::SchedulerFeatures& features) {
  std::vector<Toleration> tolerations = pod.spec.tolerations;
  for (Toleration& toleration : tolerations) toleration.seconds.reset();
  if (!features.taint_toleration_comparison_operators) {
    std::erase_if(tolerations, [](const Toleration& toleration) {
      return toleration.op == kubeapi::TolerationOperator::kLt ||
             toleration.op == kubeapi::TolerationOperator::kGt;
    });
  }
  return tolerations;
}

}  // namespace

bool isTolerated(const kubeapi::Taint& taint, const std::vector<Toleration>& tolerations) {
  return kubeapi::tolerates(tolerations, taint, kubeapi::ComparisonOperators::kOn);
}

bool keepsAway(const kubeapi::Taint& taint, const std::vector<Toleration>& tolerations) {
  const bool hard =
      taint.effect == TaintEffect::kNoSchedule || taint.effect == TaintEffect::kNoExecute;
  return hard && !isTolerated(taint, tolerations);
}

ShapeSpec shapeSpecOf(const kubeapi::Pod& pod, bool with_images,
                      const kubeapi::SchedulerFeatures& features) {
  using enum kubeapi::RequestSource;
  kubeapi::PodRequests requests = kubeapi::podRequests(pod, kSpec, features);
  ShapeSpec spec;
  spec.amounts = std::move(requests.amounts);
  std::erase_if(spec.amounts, [](const auto& amount) { return amount.second <= 0; });
  spec.non_zero_cpu = requests.non_zero_cpu;
  spec.non_zero_memory = requests.non_zero_memory;
  if (features.pod_level_resources && !features.scores_pod_level_requests &&
      kubeapi::hasPodLevelRequests(pod)) {
    spec.container_level = kubeapi::podRequests(pod, kContainers, features);
  }
  spec.node_name = pod.spec.node_name;
  spec.node_selector = pod.spec.node_selector;
  spec.node_required = pod.spec.affinity.node_required;
  spec.node_preferred = pod.spec.affinity.node_preferred;
  spec.tolerations = tolerationsOf(pod, features);
  spec.ports = kubeapi::hostPorts(pod);
  spec.features = kubeapi::requiredFeatures(pod, features);
  spec.pinned = isPinned(pod);
  spec.followed = conventions::isFollowed(pod);
  if (with_images) spec.images = podImages(pod, features);
  spec.volumes = volumeNeedsOf(pod);
  return spec;
}

std::size_t hashOfRules(const ShapeSpec& spec) {
  HashBuilder hash;
  hash.add(spec.node_name);
  hash.add(spec.node_selector.size());
  for (const auto& [key, value] : spec.node_selector) {
    hash.add(key);
    hash.add(value);
  }
  hash.add(spec.node_required ? spec.node_required->terms.size() + 1 : 0);
  if (spec.node_required) {
    for (const auto& term : spec.node_required->terms) addToHash(hash, term);
  }
  hash.add(spec.tolerations.size());
  for (const Toleration& toleration : spec.tolerations) {
    hash.add(toleration.key);
    hash.add(static_cast<std::uint64_t>(toleration.op));
    hash.add(toleration.value);
    hash.add(static_cast<std::uint64_t>(toleration.effect));
  }
  for (const kubeapi::HostPort& port : spec.ports) {
    hash.add(port.ip);
    hash.add(port.protocol);
    hash.add(static_cast<std::uint64_t>(port.port));
  }
  hash.add(spec.features);
  if (spec.volumes) hash.add(static_cast<std::uint64_t>(hashOf(*spec.volumes)));
  if (spec.devices) hash.add(static_cast<std::uint64_t>(hashOf(*spec.devices)));
  return hash.value();
}

std::size_t hashOf(const ShapeSpec& spec) {
  HashBuilder hash;
  hash.add(static_cast<std::uint64_t>(hashOfRules(spec)));
  addToHash(hash, spec.amounts, spec.non_zero_cpu, spec.non_zero_memory);
  if (const auto& level = spec.container_level) {
    addToHash(hash, level->amounts, level->non_zero_cpu, level->non_zero_memory);
  }
  hash.add(spec.node_preferred.size());
  for (const auto& preferred : spec.node_preferred) {
    hash.add(static_cast<std::uint64_t>(preferred.weight));
    addToHash(hash, preferred.term);
  }
  if (spec.images) {
    hash.add(spec.images->divisor);
    for (const auto& [name, times] : spec.images->images) {
      hash.add(name);
      hash.add(times);
    }
  }
  return hash.value();
}

Shape::Shape(ShapeSpec key)
    : spec(std::move(key)),
      required_nodes(spec.node_selector, spec.node_required),
      tolerates_unschedulable(toleratesUnschedulable(spec.tolerations)) {
  wanted_ports.add(spec.ports);
}

const TaintResult& Shape::taintResult(std::uint32_t taint_class,
                                      const std::vector<kubeapi::Taint>& taints) const {
  const auto known = taint_results_.find(taint_class);
  if (known != taint_results_.end()) return known->second;
  if (taint_results_.size() >= kMaxTaintMemo) taint_results_.clear();
  return taint_results_.emplace(taint_class, judge(spec.tolerations, taints)).first->second;
}

}  // namespace stowage::scheduling
