#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>

#include "explain/bound_pods.h"
#include "explain/details.h"
#include "explain/duration_notes.h"
#include "explain/object_text.h"
#include "explain/ranking.h"
#include "kubeapi/owners.h"
#include "scheduling/cache/gangs/membership.h"
#include "shell/command.h"

namespace stowage::explain {
namespace {

using kubeapi::ObjectChange;
using kubeapi::Pod;
using scheduling::NodeFinding;

const ScoredNode* rankOf(const Explanation& explanation, const Symbol& node) {
  const auto found = std::find_if(explanation.ranking.begin(), explanation.ranking.end(),
                                  [&](const ScoredNode& each) { return each.node == node; });
  return found == explanation.ranking.end() ? nullptr : &*found;
}

// Explains static pods and DaemonSet pods, whose node no scheduler chose. Returns "" for other
// pods.
std::string whyTiedToNode(const Pod& pod) {
  const kubeapi::OwnerReference* owner = kubeapi::controllerOf(pod.meta);
  if (owner == nullptr) return {};
  const std::string_view node = pod.spec.node_name.view();
  if (owner->kind.view() == "Node")
    return fmt::format(
        "{} is a static pod: the kubelet of {} runs it from a file, and no scheduler "
        "chose the node",
        podName(pod), node);
  if (owner->kind.view() == "DaemonSet")
    return fmt::format("{} runs on {} because DaemonSet {} wants one pod on each matching node",
                       podName(pod), node, owner->name.view());
  return {};
}

std::string whyNotToday(const ClusterFacts& facts, const Pod& pod, const NodeFinding& finding) {
  std::string text = fmt::format("{}", fmt::join(finding.reasons, ", "));
  const NodeFacts* node = facts.find(finding.node);
  const std::string detail = node == nullptr ? "" : detailOf(facts, pod, *node, finding);
  return detail.empty() ? text : fmt::format("{}: {}", text, detail);
}

// Compares the score of the pod's node, which must be feasible, with that of the best other node.
std::string compareWithBestNode(const Explanation& out, const Pod& pod) {
  const std::string name = podName(pod);
  const std::string_view node = out.node.view();
  if (out.ranking.size() == 1)
    return fmt::format("{} runs on {}, the only one of {} that takes it", name, node,
                       counted(out.nodes.size(), "node"));
  const ScoredNode* own = rankOf(out, out.node);
  const ScoredNode& first = out.ranking.front();
  if (own == nullptr) return fmt::format("{} runs on {}", name, node);
  const ScoredNode& other = own == &first ? out.ranking[1] : first;
  if (own->total == other.total)
    return fmt::format("{} runs on {}, which scores as high as {}", name, node, other.node.view());
  if (own->total > other.total)
    return fmt::format("{} runs on {}, which scores highest: {} points ahead of {}, mostly from {}",
                       name, node, own->total - other.total, other.node.view(),
                       mainDifference(out, *own, other));
  return fmt::format(
      "{} runs on {}; as the cluster is today, {} would score {} points more, mostly from {}", name,
      node, other.node.view(), other.total - own->total, mainDifference(out, other, *own));
}

}  // namespace

kubeapi::PodPtr asPending(const Pod& pod) {
  auto copy = std::make_shared<Pod>(pod);
  copy->spec.node_name = {};
  copy->status = {};
  copy->status.phase = "Pending";
  copy->status.resource_claims = pod.status.resource_claims;
  copy->meta.deletion_time.reset();
  return copy;
}

bool explainNotStarted(const ClusterFacts& facts, const Pod& pod, Explanation& out) {
  if (pod.status.phase.view() != "Pending") return false;
  out.outcome = Outcome::kPlaced;
  out.node = pod.spec.node_name;
  out.sentence =
      fmt::format("{} has a node and has not started: it {}", podName(pod),
                  facts.find(out.node) == nullptr
                      ? fmt::format("is bound to {}, which is not among the nodes", out.node.view())
                      : fmt::format("waits for the kubelet of {}", out.node.view()));
  const std::string command = shell::kubectl("describe pod")
                                  .arg(pod.meta.name.view())
                                  .inNamespace(pod.meta.ns.view())
                                  .text();
  if (!command.empty())
    out.notes.insert(
        out.notes.begin(),
        "The events of the pod say what it waits for, such as an image or a volume: " + command);
  return true;
}

void explainPlaced(simulation::VirtualCluster& cluster, const ClusterFacts& facts,
                   const kubeapi::PodPtr& pod, Explanation& out) {
  out.outcome = Outcome::kPlaced;
  out.node = pod->spec.node_name;
  const kubeapi::PodPtr pending = asPending(*pod);
  cluster.apply(ObjectChange<Pod>{pod, nullptr});
  const scheduling::PodInspection found = cluster.inspect(pending);
  cluster.apply(ObjectChange<Pod>{nullptr, pod});
  out.nodes = found.nodes;
  out.message = found.message;
  out.groups = groupsOf(facts, *pod, found.nodes);
  rankNodes(found, out.node, out);
  if (!found.selection.empty()) out.notes.push_back(found.selection);
  noteDuration(found, out);
  if (const auto gang = scheduling::gangKeyOf(*pod))
    out.notes.push_back(fmt::format(
        "It belongs to the gang {}. This answer judges the pod alone, without the gang's topology.",
        gang->name.view()));
  if (explainNotStarted(facts, *pod, out)) return;
  out.sentence = whyTiedToNode(*pod);
  if (!out.sentence.empty()) return;
  const auto own = std::find_if(found.nodes.begin(), found.nodes.end(),
                                [&](const NodeFinding& each) { return each.node == out.node; });
  if (facts.find(out.node) == nullptr) {
    out.sentence = fmt::format("{} is bound to {}, which is not among the nodes", podName(*pod),
                               out.node.view());
  } else if (!found.refusal.empty()) {
    out.sentence = fmt::format("{} runs on {}, and cannot be simulated: {}", podName(*pod),
                               out.node.view(), found.refusal);
  } else if (own == found.nodes.end()) {
    out.sentence =
        fmt::format("{} runs on {}; today it would be rejected: {}", podName(*pod), out.node.view(),
                    found.pre_filter ? found.pre_filter->message : found.message);
  } else if (own->fit != placement::Fit::kFits) {
    out.sentence = fmt::format(
        "{} runs on {}; today {} would reject it ({}), and running pods stay", podName(*pod),
        out.node.view(), out.node.view(), whyNotToday(facts, *pod, *own));
  } else if (found.duration && !found.duration->best_fit.empty() && found.chosen == out.node &&
             found.duration->best_fit != out.node) {
    out.sentence =
        fmt::format("{} runs on {}, which suits its duration and the prices of the nodes best",
                    podName(*pod), out.node.view());
  } else if (found.duration && found.chosen == out.node && !found.selection.empty()) {
    std::erase(out.notes, found.selection);
    out.sentence =
        fmt::format("{} runs on {}, chosen by {}", podName(*pod), out.node.view(), found.selection);
  } else {
    out.sentence = compareWithBestNode(out, *pod);
  }
}

}  // namespace stowage::explain
