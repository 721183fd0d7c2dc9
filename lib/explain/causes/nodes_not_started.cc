// Recognises a cluster whose nodes all wait for a component such as the cloud controller manager or
// the network plugin. A new node would wait for it too.
#include <fmt/format.h>

#include <map>

#include "conventions/node_labels.h"
#include "explain/causes/causes.h"
#include "explain/object_text.h"
#include "shell/command.h"

namespace stowage::explain {
namespace {

constexpr const char* kCloudController = "the cloud controller manager";

// Returns what has to run before a new node loses this taint, or an empty string.
std::string componentBehind(std::string_view taint) {
  if (taint == "node.cloudprovider.kubernetes.io/uninitialized") return kCloudController;
  if (taint == "node.cluster.x-k8s.io/uninitialized") return "the Cluster API controller";
  if (taint == "node.kubernetes.io/not-ready" ||
      taint == "node.kubernetes.io/network-unavailable" ||
      taint == "node.cilium.io/agent-not-ready")
    return "the network plugin (CNI)";
  if (taint.ends_with("not-ready") || taint.starts_with("readiness.k8s.io/") ||
      taint.starts_with("startup-taint."))
    return fmt::format("the node agent that removes {}", taint);
  return {};
}

}  // namespace

std::optional<Cause> nodesNotStarted(const StuckPod& stuck) {
  std::map<std::string, std::string_view> components;  // Maps each component to its taint.
  std::size_t waiting = 0;
  for (const NodeFacts& each : stuck.facts.nodes()) {
    bool waits = false;
    for (const kubeapi::Taint& taint : each.node->taints) {
      std::string component = componentBehind(taint.key.view());
      if (component.empty() || taint.effect == kubeapi::TaintEffect::kPreferNoSchedule ||
          kubeapi::tolerates(stuck.pod->spec.tolerations, taint))
        continue;
      components.emplace(std::move(component), taint.key.view());
      waits = true;
    }
    // A worker that has started shows that a new one can start too.
    if (!waits && !conventions::isControlPlane(*each.node)) return std::nullopt;
    if (waits) ++waiting;
  }
  // One waiting worker is too little evidence, because that node may simply be broken. The cloud
  // controller manager is an exception, because it also initializes broken nodes.
  const bool only_node_is_control_plane =
      stuck.facts.nodes().size() == 1 &&
      conventions::isControlPlane(*stuck.facts.nodes().front().node);
  if (waiting == 0 ||
      (waiting == 1 && !only_node_is_control_plane && !components.contains(kCloudController)))
    return std::nullopt;
  std::vector<std::string> names;
  std::vector<std::string> taints;
  for (const auto& [component, taint] : components) {
    names.push_back(component);
    taints.emplace_back(taint);
  }
  Cause cause;
  cause.sentence = fmt::format(
      "{} is pending because no node has finished starting: they have the taint {}, so check {}",
      podName(*stuck.pod), listed(taints), listed(names));
  cause.notes.push_back(fmt::format("Check that {} is installed and running: {}", names.front(),
                                    shell::kubectl("get pods -A -o wide").text()));
  cause.why_no_new_node = "a new node would also wait for " + listed(names);
  return cause;
}

}  // namespace stowage::explain
