// The remedies for PodTopologySpread. They make a constraint count fewer pods or nodes, or allow
// more skew.
#include <fmt/format.h>

#include <algorithm>

#include "base/near_name.h"
#include "explain/remedies/remedies.h"

namespace stowage::explain {
namespace {

using kubeapi::Pod;
using kubeapi::TopologySpreadConstraint;
using scheduling::SpreadViolation;

const Symbol kTemplateHash("pod-template-hash");

Remedy change(std::size_t index, double cost, std::string text,
              std::function<void(TopologySpreadConstraint&)> edit) {
  Remedy remedy;
  remedy.cost = cost;
  remedy.step.text = std::move(text);
  remedy.pod = [index, edit = std::move(edit)](Pod& pod) { edit(pod.spec.spread.at(index)); };
  return remedy;
}

std::string nameOf(const SpreadViolation& broken) {
  return fmt::format("its spread constraint over {}", broken.topology_key.view());
}

Remedy honorTaints(const SpreadViolation& broken) {
  return change(
      *broken.constraint, 2,
      fmt::format("set nodeTaintsPolicy: Honor in {}, so that nodes which the pod does not "
                  "tolerate do not count",
                  nameOf(broken)),
      [](auto& constraint) { constraint.node_taints_policy = "Honor"; });
}

Remedy countOwnRevision(const SpreadViolation& broken) {
  return change(
      *broken.constraint, 2.5,
      fmt::format("add matchLabelKeys: [pod-template-hash] to {}, so that pods of earlier "
                  "revisions do not count",
                  nameOf(broken)),
      [](auto& constraint) { constraint.match_label_keys.push_back(kTemplateHash); });
}

Remedy allowSkew(const SpreadViolation& broken) {
  const auto skew = static_cast<std::int32_t>(broken.skew);
  return change(
      *broken.constraint, 3,
      fmt::format("raise maxSkew from {} to {} in {}", broken.max_skew, skew, nameOf(broken)),
      [skew](auto& constraint) { constraint.max_skew = skew; });
}

Remedy scheduleAnyway(const SpreadViolation& broken) {
  return change(*broken.constraint, 4,
                fmt::format("set whenUnsatisfiable: ScheduleAnyway in {}", nameOf(broken)),
                [](auto& constraint) { constraint.do_not_schedule = false; });
}

Remedy dropMinDomains(const SpreadViolation& broken) {
  return change(*broken.constraint, 2.8, "remove minDomains from " + nameOf(broken),
                [](auto& constraint) { constraint.min_domains.reset(); });
}

// Returns the label of the node that a key which no node has was probably meant to be, or "".
std::string intendedKeyOf(const SpreadViolation& broken, const Obstacle& obstacle) {
  const auto has_key = [&](const NodeFacts& each) {
    return each.node->meta.labels.find(broken.topology_key) != nullptr;
  };
  if (broken.domain || std::ranges::any_of(obstacle.facts.nodes(), has_key)) return {};
  std::vector<std::string> keys;
  for (const auto& [key, value] : obstacle.target.node->meta.labels) keys.push_back(key.str());
  return base::nearestName(broken.topology_key.view(), keys);
}

Remedy correctKey(const SpreadViolation& broken, const std::string& key) {
  return change(*broken.constraint, 1,
                fmt::format("correct the topologyKey {} to {}", broken.topology_key.view(), key),
                [key](auto& constraint) { constraint.topology_key = key; });
}

}  // namespace

// With enough domains, the skew would count from the emptiest one, and be within the limit.
std::optional<std::int32_t> unmetMinDomains(const Pod& pod, const SpreadViolation& broken) {
  if (!broken.constraint || *broken.constraint >= pod.spec.spread.size() || !broken.domain ||
      !broken.emptiest)
    return std::nullopt;
  const auto wanted = pod.spec.spread[*broken.constraint].min_domains;
  const bool is_even = broken.skew - broken.emptiest->pods <= broken.max_skew;
  return is_even && wanted > 1 ? wanted : std::nullopt;
}

std::vector<Remedies> relaxSpreading(const Obstacle& obstacle) {
  const std::vector<SpreadViolation>& broken = obstacle.finding.facts.spread;
  const auto forAll = [&](auto remedy, auto applies) {
    Remedies together;
    for (const SpreadViolation& each : broken) {
      if (!each.constraint || !applies(each)) return Remedies();
      together.push_back(remedy(each));
    }
    return together;
  };
  const auto intended = [&](const SpreadViolation& each) { return intendedKeyOf(each, obstacle); };
  std::vector<Remedies> choices = {
      forAll([&](const auto& each) { return correctKey(each, intended(each)); },
             [&](const auto& each) { return !intended(each).empty(); }),
      forAll(honorTaints,
             [](const auto& each) { return each.domain && each.counts_tainted_nodes; }),
      forAll(countOwnRevision,
             [](const auto& each) { return each.domain && each.counts_other_revisions; }),
      forAll(dropMinDomains,
             [&](const auto& each) { return unmetMinDomains(obstacle.pod, each).has_value(); }),
      forAll(allowSkew, [](const auto& each) { return each.domain.has_value(); }),
      forAll(scheduleAnyway, [](const auto&) { return true; })};
  std::erase_if(choices, [](const Remedies& each) { return each.empty(); });
  return choices;
}

}  // namespace stowage::explain
