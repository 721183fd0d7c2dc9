#include "scheduling/plugins/consistent_hash/consistent_hash_plugin.h"

#include <fmt/format.h>

#include <algorithm>

#include "placement/selection/text_hash.h"
#include "scheduling/plugins/consistent_hash/pod_key.h"

namespace stowage::scheduling {
namespace {

using placement::Candidates;
using placement::HashedNode;
using placement::NodeIndex;

// The capacity assumed for a node without the resource. Such nodes rank last, and are all equal if
// no node has the resource.
constexpr double kLeastCapacity = 1e-3;

// The maximum number of nodes that an explanation lists.
constexpr std::size_t kNamed = 5;

}  // namespace

PluginDefinition defineConsistentHash() {
  using enum ExtensionPoint;
  PluginDefinition plugin{
      {.name = "ConsistentHash",
       .points = {kScore},
       .default_weight = 1,
       .args = config::argsOf<ConsistentHashArgs>(config::ArgsVersion::kStowage),
       .score_role = config::ScoreRole::kSelection}};
  plugin.selection = makePlugin<SelectionPlugin, ConsistentHashPlugin>;
  return plugin;
}

ConsistentHashPlugin::ConsistentHashPlugin(const Handle& handle)
    : args_(handle.args.get<ConsistentHashArgs>()),
      state_(handle.cache.stateForScores()),
      resource_(state_.acquireResource(Symbol(args_.resource))),
      loads_(handle.cache, args_, resource_, handle.scheduler_name) {}

ConsistentHashPlugin::~ConsistentHashPlugin() { state_.releaseResource(resource_); }

std::uint64_t ConsistentHashPlugin::nameHash(NodeIndex node) {
  auto& [name, hash] = name_hashes_[node];
  if (name != state_.nodeName(node)) {
    name = state_.nodeName(node);
    hash = placement::hashOfText(name.view());
  }
  return hash;
}

ConsistentHashPlugin::Question ConsistentHashPlugin::prepare(const kubeapi::Pod& pod,
                                                             const Shape& shape,
                                                             const Candidates& nodes) {
  loads_.refresh();
  name_hashes_.resize(state_.slots());
  const HashedIdentity identity = identityOf(pod, args_);
  Question question;
  question.pod = {identity.key, loads_.sizeOf(shape.requests->amounts())};
  question.limits.epsilon = args_.epsilon;
  loads_.placesFor(identity, places_);
  nodes.list(candidates_);
  nodes_.clear();
  double load = question.pod.size;
  double capacity = 0;
  auto place = places_.begin();
  for (const NodeIndex node : candidates_) {
    while (place != places_.end() && place->node < node) ++place;
    const bool goes_first = place != places_.end() && place->node == node;
    const double replaced = goes_first && place->is_free ? question.pod.size : 0;
    const auto amount = static_cast<double>(state_.allocatable(resource_, node));
    nodes_.push_back({.node = node,
                      .name_hash = nameHash(node),
                      .capacity = std::max(amount, kLeastCapacity),
                      .load = std::max(loads_.load(node) - replaced, 0.0),
                      .goes_first = goes_first});
    load += loads_.load(node);
    capacity += nodes_.back().capacity;
  }
  question.limits.mean_load = load / capacity;
  return question;
}

Selection ConsistentHashPlugin::select(const kubeapi::Pod& pod, const Shape& shape,
                                       const Candidates& nodes) {
  const Question question = prepare(pod, shape, nodes);
  return {placement::selectByHash(nodes_, question.pod, question.limits), nodes_.size()};
}

SelectionReason ConsistentHashPlugin::explain(const kubeapi::Pod& pod, const Shape& shape,
                                              const Candidates& nodes) {
  const Question question = prepare(pod, shape, nodes);
  const NodeIndex selected = placement::selectByHash(nodes_, question.pod, question.limits);
  std::vector<std::pair<double, const HashedNode*>> order;
  for (const HashedNode& node : nodes_) {
    order.emplace_back(placement::rankInOrder(question.pod.key_hash, node), &node);
  }
  std::sort(order.begin(), order.end(), [](const auto& a, const auto& b) {
    return a.second->goes_first != b.second->goes_first ? a.second->goes_first : a.first > b.first;
  });
  SelectionReason why;
  why.ranking.push_back(selected);
  why.text = fmt::format("key \"{}\", at most {:.2f} times the mean load; order of {} nodes:",
                         podKey(pod, args_), 1 + args_.epsilon, order.size());
  for (std::size_t i = 0; i < order.size(); ++i) {
    const HashedNode& node = *order[i].second;
    const bool room = placement::isBelowLoadLimit(node, question.pod, question.limits);
    if (room && node.node != selected) why.ranking.push_back(node.node);
    if (i >= kNamed) continue;
    const double share = question.limits.mean_load * node.capacity;
    why.text += fmt::format("{} {} ({:.2f}{}{})", i == 0 ? "" : ",",
                            state_.nodeName(node.node).view(), share > 0 ? node.load / share : 0,
                            node.goes_first ? ", runs earlier pods" : "", room ? "" : ", no room");
  }
  return why;
}

}  // namespace stowage::scheduling
