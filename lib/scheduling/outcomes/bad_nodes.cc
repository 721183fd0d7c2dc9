#include "scheduling/outcomes/bad_nodes.h"

#include <utility>
#include <vector>

#include "base/log.h"

namespace stowage::scheduling {
namespace {

constexpr std::array<const char*, 3> kScopes = {"controllers", "namespaces", "all"};

const char* whoAvoids(NodeOutcomes::Scope scope) {
  switch (scope) {
    case NodeOutcomes::Scope::kControllers:
      return "Pods of these controllers";
    case NodeOutcomes::Scope::kNamespaces:
      return "Pods of their namespace";
    case NodeOutcomes::Scope::kAll:
      break;
  }
  return "All pods";
}

std::string noteOf(const NodeOutcomes::BadNode& bad) {
  if (bad.controllers == 0) {
    return std::to_string(bad.pods) + " pods failed here in a row, of different owners such as " +
           bad.example +
           ", and then a pod of their namespace ran on another node. Pods of the namespace go to "
           "other nodes first, until 10 minutes after the last failure";
  }
  return std::to_string(bad.pods) +
         " pods failed here soon after they were bound, did not start, or their binding was "
         "refused, of " +
         std::to_string(bad.controllers) + " controllers whose pods run on other nodes, such as " +
         bad.example + ". " + whoAvoids(bad.avoided_by) +
         " go to other nodes first, until 10 minutes after the last failure";
}

}  // namespace

BadNodes::BadNodes(NodeOutcomes& outcomes, base::MetricSink& metrics) : outcomes_(outcomes) {
  for (std::size_t scope = 0; scope < counts_.size(); ++scope) {
    counts_[scope] =
        &metrics.gauge("stowage_nodes_failing_pods",
                       "Nodes on which at least three pods failed soon after they were bound, or "
                       "were refused, while pods of the "
                       "same controllers run on other nodes; by the pods that avoid the node.",
                       {{"avoided_by", kScopes[scope]}});
  }
}

void BadNodes::report(bool leading, const ClusterCache& cache, base::SteadyTime now,
                      EventSink* events, const std::string& scheduler_name) {
  std::array<double, 3> counts{};
  std::set<Symbol> bad_now;
  const auto bad_nodes = leading ? outcomes_.badNodes(now) : std::vector<NodeOutcomes::BadNode>();
  for (const NodeOutcomes::BadNode& bad : bad_nodes) {
    const placement::NodeIndex index = cache.state().findNode(bad.node);
    if (index == placement::kNoNode) continue;
    // The gauge raises an alert, so it omits nodes that are only suspected. The cause may be a slow
    // image pull, or a broken Job that its user has since repaired.
    if (!bad.suspected) ++counts[static_cast<std::size_t>(bad.avoided_by)];
    bad_now.insert(bad.node);
    if (reported_.contains(bad.node)) continue;
    const std::string note = noteOf(bad);
    base::log().warn("pods fail on a node and run elsewhere",
                     {{"node", bad.node.view()}, {"details", note}});
    const kubeapi::NodePtr& node = cache.nodeAt(index).node;
    if (events == nullptr || node == nullptr) continue;
    events->recordNode({.reason = "PodsFailOnNode",
                        .action = "Scheduling",
                        .note = note,
                        .node = bad.node,
                        .uid = node->meta.uid,
                        .reporting_controller = scheduler_name});
  }
  reported_ = std::move(bad_now);
  for (std::size_t scope = 0; scope < counts_.size(); ++scope) counts_[scope]->set(counts[scope]);
}

}  // namespace stowage::scheduling
