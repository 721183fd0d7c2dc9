#include "scheduling/plugins/packing/packing_plugin.h"

#include <fmt/format.h>

#include <cmath>

#include "scheduling/framework/registry.h"
#include "scheduling/hashing.h"

namespace stowage::scheduling {
namespace {

constexpr const char* kConsolidate = "Consolidate";
constexpr const char* kPack = "Pack";

// Longer lists of rules are not kept: a pod that has them counts as one that accepts every node.
constexpr std::size_t kMostRules = 32;

}  // namespace

PluginDefinition definePacking() {
  using enum ExtensionPoint;
  PluginDefinition plugin{{.name = "Packing",
                           .points = {kScore},
                           .default_weight = 1,
                           .args = config::argsOf<PackingArgs>(config::ArgsVersion::kStowage)}};
  plugin.score = [](const Handle& handle) -> std::unique_ptr<ScorePlugin> {
    return std::make_unique<PackingPlugin>(handle.cache, handle.args.get<PackingArgs>());
  };
  return plugin;
}

void PackingArgs::read(config::ObjectReader& reader) {
  std::string name;
  if (reader.text("mode", name)) {
    if (name == kPack) {
      mode = placement::PackingMode::kPack;
    } else if (name == kConsolidate) {
      mode = placement::PackingMode::kConsolidate;
    } else {
      reader.problem("mode", fmt::format("is \"{}\"", name), "give Consolidate or Pack");
    }
  }
  // Above a million thousandths every node would look alike; longer windows would never forget.
  reader.integer("quantum", quantum, std::int64_t{0}, std::int64_t{1'000'000});
  double weight = imbalance_weight;
  if (reader.number("imbalanceWeight", weight)) {
    if (weight < 0 || weight > 1000) {
      reader.problem("imbalanceWeight", fmt::format("is {}", weight), "give 0 to 1000");
    } else {
      imbalance_weight = weight;
    }
  }
  reader.integer("window", window, std::int64_t{1}, std::int64_t{65'536});
}

void PackingArgs::write(config::YamlWriter& out) const {
  out.text(0, "apiVersion", config::kStowageArgsVersion);
  out.text(0, "mode", mode == placement::PackingMode::kPack ? kPack : kConsolidate);
  out.value(0, "quantum", quantum);
  out.value(0, "imbalanceWeight", imbalance_weight);
  out.value(0, "window", window);
}

namespace {

placement::PackingWeights weightsOf(const PackingArgs& args) {
  placement::PackingWeights weights = placement::packingWeights(args.mode);
  if (args.quantum > 0) weights.quantum = args.quantum;
  weights.imbalance_permille = std::llround(args.imbalance_weight * 1000);
  weights.window = static_cast<std::uint32_t>(args.window);
  return weights;
}

// Node selector and required affinity of a pod, kept as long as its kind counts.
class NodesByLabels final : public placement::AcceptedNodes {
 public:
  NodesByLabels(const ClusterCache& cache, const RequiredNodes& required)
      : cache_(cache), required_(required) {}
  [[nodiscard]] bool accepts(placement::NodeIndex node) const override {
    const NodeInfo& info = cache_.nodeAt(node);
    return info.node == nullptr || required_.matches(info.node->meta.labels, info.name);
  }

 private:
  const ClusterCache& cache_;
  const RequiredNodes required_;
};

std::size_t rulesIn(const ShapeSpec& spec) {
  std::size_t rules = spec.node_selector.size();
  if (!spec.node_required) return rules;
  for (const kubeapi::NodeSelectorTerm& term : spec.node_required->terms) {
    for (const auto& requirement : term.match_expressions) rules += 1 + requirement.values.size();
  }
  return rules;
}

// Equal for pods that accept the same nodes; never 0.
std::uint64_t hashOfNodes(const ShapeSpec& spec) {
  HashBuilder hash;
  for (const auto& [key, value] : spec.node_selector) {
    hash.add(key);
    hash.add(value);
  }
  if (spec.node_required) {
    for (const kubeapi::NodeSelectorTerm& term : spec.node_required->terms) {
      hash.add(term.match_expressions.size());
      for (const auto& requirement : term.match_expressions) {
        hash.add(requirement.key);
        hash.add(static_cast<std::uint64_t>(requirement.op));
        for (const auto& value : requirement.values) hash.add(value);
      }
    }
  }
  return std::uint64_t{hash.value()} | 1U;
}

}  // namespace

PackingPlugin::PackingPlugin(ClusterCache& cache, const PackingArgs& args)
    : cache_(cache),
      weights_(weightsOf(args)),
      score_(std::make_unique<placement::PackingScore>(cache.stateForScores(), weights_)) {}

void PackingPlugin::setArrivals(std::span<const Shape* const> shapes) {
  score_ = std::make_unique<placement::PackingScore>(cache_.stateForScores(), weights_);
  for (const Shape* shape : shapes) arrived(*shape);
  score_->renewIfStale();
}

void PackingPlugin::arrived(const Shape& shape) {
  const RequiredNodes& required = shape.required_nodes;
  // Pods that name their node (DaemonSets') say nothing about others.
  const bool by_labels =
      !required.empty() && !required.nodeNames() && rulesIn(shape.spec) <= kMostRules;
  score_->arrived(shape.requests->amounts(), by_labels ? hashOfNodes(shape.spec) : 0,
                  [&] { return std::make_unique<NodesByLabels>(cache_, required); });
}

}  // namespace stowage::scheduling
