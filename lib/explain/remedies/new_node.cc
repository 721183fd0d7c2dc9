// A node of a kind that is there.
#include <fmt/format.h>

#include <algorithm>

#include "explain/gap.h"
#include "explain/remedies/remedies.h"
#include "explain/words.h"

namespace stowage::explain {
namespace {

using kubeapi::ObjectChange;

const Symbol kHostname("kubernetes.io/hostname");

// DaemonSets and static pods: every node of its kind has them.
bool comesWithNode(const kubeapi::Pod& pod) {
  const kubeapi::OwnerReference* owner = controllerOf(pod.meta);
  return owner != nullptr && (owner->kind.view() == "DaemonSet" || owner->kind.view() == "Node");
}

std::string sizeOf(const NodeFacts& node, const kubeapi::Pod& pod) {
  std::vector<std::string> parts;
  const auto requests = kubeapi::podRequests(pod, kubeapi::RequestSource::kSpec, node.features);
  for (const auto& [name, amount] : node.allocatable) {
    const bool usual = name.view() == "cpu" || name.view() == "memory";
    const bool asked = std::any_of(requests.amounts.begin(), requests.amounts.end(),
                                   [&](const auto& each) { return each.first == name; });
    if (usual || asked)
      parts.push_back(fmt::format("{} {}", amountText(name, amount), name.view()));
  }
  return fmt::format("{}", fmt::join(parts, ", "));
}

using Rules = std::vector<kubeapi::SelectorRequirement>;

// Labels that would make the first term true.
void addMissing(const kubeapi::NodeSelector& selector, const kubeapi::Node& node, Rules& out) {
  if (kubeapi::matches(selector, node.meta.labels, node.meta.name) || selector.terms.empty())
    return;
  for (const auto& rule : selector.terms.front().match_expressions) {
    const bool settable = rule.op == kubeapi::SelectorOperator::kIn && !rule.values.empty();
    if (settable && !kubeapi::matches(rule, node.meta.labels)) out.push_back(rule);
  }
}

// What the pod or its volumes ask for, and no node has: a zone, a kind of disk.
Rules missingLabels(const PodNeeds& needs, const kubeapi::Node& node) {
  Rules rules;
  for (const auto& [key, value] : needs.pod.spec.node_selector) {
    const Symbol* has = node.meta.labels.find(key);
    if (has == nullptr || !(*has == value))
      rules.push_back({key, kubeapi::SelectorOperator::kIn, {value}});
  }
  if (const auto& required = needs.pod.spec.affinity.node_required)
    addMissing(*required, node, rules);
  for (const PodClaim& claim : needs.claims) {
    if (!reaches(claim, node)) addMissing(*claim.volume->node_affinity, node, rules);
  }
  return rules;
}

}  // namespace

NewNode nodeLike(const ClusterFacts& facts, const NodeFacts& example, const PodNeeds& needs) {
  auto node = std::make_shared<kubeapi::Node>(*example.node);
  node->meta.name = "new-node";
  node->meta.uid = "new-node";
  node->meta.creation_time.reset();
  node->meta.deletion_time.reset();
  if (node->meta.labels.find(kHostname) != nullptr) node->meta.labels.set(kHostname, "new-node");
  node->unschedulable = false;
  std::erase_if(node->taints, [](const kubeapi::Taint& taint) {
    return taint.key.view().starts_with("node.kubernetes.io/");
  });
  std::vector<std::string> differences;
  for (const auto& rule : missingLabels(needs, *node)) {
    node->meta.labels.set(rule.key, rule.values.front());
    differences.push_back(fmt::format("{}={}", rule.key.view(), rule.values.front().view()));
  }
  // Of nodes that offer such a resource, one would have been the example.
  for (const auto& [resource, asked] : needs.requests) {
    if (!kubeapi::isScalarResource(resource.view()) || example.allocatableOf(resource) > 0)
      continue;
    node->allocatable.emplace_back(resource, quantityOf(resource, asked));
    differences.push_back(fmt::format("{} {}", amountText(resource, asked), resource.view()));
  }
  std::sort(node->allocatable.begin(), node->allocatable.end(), [](const auto& a, const auto& b) {
    return a.first == b.first ? a.second > b.second : a.first < b.first;
  });
  node->allocatable.erase(
      std::unique(node->allocatable.begin(), node->allocatable.end(),
                  [](const auto& a, const auto& b) { return a.first == b.first; }),
      node->allocatable.end());
  std::vector<kubeapi::PodPtr> pods;
  for (const kubeapi::PodPtr& each : example.pods) {
    if (!comesWithNode(*each)) continue;
    auto copy = std::make_shared<kubeapi::Pod>(*each);
    copy->meta.name = each->meta.name.str() + "-new-node";
    copy->meta.uid = each->meta.uid.str() + "-new-node";
    copy->spec.node_name = "new-node";
    pods.push_back(std::move(copy));
  }
  NewNode made;
  made.remedy.cost = differences.empty() ? 8 : 9;
  made.remedy.step.subject = Subject::kCluster;
  made.is_known_kind = differences.empty();
  made.kind =
      fmt::format("like {} ({}){}{}", example.node->meta.name.view(), sizeOf(example, needs.pod),
                  differences.empty() ? "" : ", but with ", listed(differences));
  made.remedy.step.text = "add a node " + made.kind;
  made.remedy.objects.emplace_back(ObjectChange<kubeapi::Node>{nullptr, node});
  if (const auto csi = facts.objects().find<kubeapi::CsiNode>({}, example.node->meta.name)) {
    auto copy = std::make_shared<kubeapi::CsiNode>(*csi);
    copy->meta.name = "new-node";
    copy->meta.uid = "new-node";
    made.remedy.objects.emplace_back(ObjectChange<kubeapi::CsiNode>{nullptr, copy});
  }
  for (const kubeapi::PodPtr& each : pods)
    made.remedy.objects.emplace_back(ObjectChange<kubeapi::Pod>{nullptr, each});
  made.facts = factsOf(node, std::move(pods), facts.features());
  return made;
}

}  // namespace stowage::explain
