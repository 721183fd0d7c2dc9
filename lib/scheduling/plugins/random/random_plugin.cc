#include "scheduling/plugins/random/random_plugin.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "placement/random/random.h"
#include "placement/selection/text_hash.h"

namespace stowage::scheduling {

using placement::Candidates;
using placement::NodeIndex;

namespace {

// kube-scheduler's scores count a pod without requests as 100m and 200Mi.
constexpr std::int64_t kMilliCoresOfPlainPod = 100;
constexpr std::int64_t kBytesPerMilliCore = (std::int64_t{200} << 20) / kMilliCoresOfPlainPod;

}  // namespace

PluginDefinition defineRandom() {
  using enum ExtensionPoint;
  PluginDefinition plugin{{.name = "Random",
                           .points = {kScore},
                           .default_weight = 1,
                           .args = config::argsOf<RandomArgs>(config::ArgsVersion::kStowage),
                           .score_role = config::ScoreRole::kSelection}};
  plugin.selection = makePlugin<SelectionPlugin, RandomPlugin>;
  return plugin;
}

RandomPlugin::RandomPlugin(const Handle& handle)
    : args_(handle.args.get<RandomArgs>()),
      per_capacity_(args_.best == kFewestPodsPerCapacity),
      cache_(handle.cache) {
  if (!per_capacity_ && args_.best != kFewestPods)
    score_ = knownPlugins()[pluginId(args_.best)].score(handle);
}

// The pod's UID seeds the draw, so retries, inspections and a restarted scheduler get the same
// nodes.
std::vector<NodeIndex> RandomPlugin::draw(const kubeapi::Pod& pod, const Candidates& nodes) const {
  base::Rng rng(placement::hashOfBoth(static_cast<std::uint64_t>(args_.seed),
                                      placement::hashOfText(pod.meta.uid.view())));
  const auto d = static_cast<std::size_t>(args_.d);
  if (!per_capacity_) return placement::drawNodes(nodes, d, rng);
  return placement::drawNodesByCapacity(nodes, d, rng,
                                        [this](NodeIndex node) { return capacity(node); });
}

// How many pods without requests fill the node's cpu or its memory.
std::int64_t RandomPlugin::capacity(NodeIndex node) const {
  const placement::ClusterState& state = cache_.state();
  const std::int64_t milli_cores =
      std::min(state.allocatable(placement::kCpu, node),
               state.allocatable(placement::kMemory, node) / kBytesPerMilliCore);
  return std::max<std::int64_t>(milli_cores / kMilliCoresOfPlainPod, 1);
}

std::int64_t RandomPlugin::worth(const Shape& shape, NodeIndex node) {
  constexpr std::int64_t kPrecision = 1'000'000'000;
  const std::int64_t pods = cache_.state().requested(placement::kPods, node);
  // Count the new pod too, so that the larger of two empty nodes wins.
  if (per_capacity_) return -(pods + 1) * kPrecision / capacity(node);
  if (score_ == nullptr) return -pods;
  if (!score_->applies(shape)) return 0;
  const std::int64_t raw = score_->score(shape, cache_.view(cache_.nodeAt(node)));
  return score_->normalise() == placement::Normalise::kMaxReversed ? -raw : raw;
}

Selection RandomPlugin::select(const kubeapi::Pod& pod, const Shape& shape,
                               const Candidates& nodes) {
  if (score_ != nullptr) score_->renewed();
  const std::vector<NodeIndex> drawn = draw(pod, nodes);
  return {placement::bestOfDrawn(drawn, [&](NodeIndex node) { return worth(shape, node); }),
          drawn.size()};
}

SelectionReason RandomPlugin::explain(const kubeapi::Pod& pod, const Shape& shape,
                                      const Candidates& nodes) {
  std::vector<std::pair<std::int64_t, NodeIndex>> drawn;
  for (const NodeIndex node : draw(pod, nodes)) drawn.emplace_back(worth(shape, node), node);
  std::stable_sort(drawn.begin(), drawn.end(),
                   [](const auto& a, const auto& b) { return a.first > b.first; });
  SelectionReason why;
  why.text =
      fmt::format("best of {} random nodes of {} by {}:", drawn.size(), nodes.size(), args_.best);
  for (const auto& [value, node] : drawn) {
    why.ranking.push_back(node);
    const std::int64_t pods = cache_.state().requested(placement::kPods, node);
    why.text += fmt::format("{} {} ({}{})", why.ranking.size() == 1 ? "" : ",",
                            cache_.state().nodeName(node).view(), score_ == nullptr ? pods : value,
                            per_capacity_ ? fmt::format(" of {}", capacity(node)) : "");
  }
  return why;
}

}  // namespace stowage::scheduling
