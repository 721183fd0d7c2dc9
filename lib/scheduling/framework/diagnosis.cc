#include "scheduling/framework/diagnosis.h"

#include <unordered_map>

#include "scheduling/framework/unschedulable_plugins.h"

namespace stowage::scheduling {
namespace {

using placement::FilterResult;
using placement::Fit;
using placement::kNoNode;
using placement::NodeIndex;

constexpr std::string_view kNotNamedReason = "node(s) didn't satisfy plugin(s) [NodeAffinity]";
constexpr std::string_view kConflictReason = "pod affinity terms conflict";
// All resources from this ID on share the last reason bit. Nodes with that bit may lack different
// resources, so the filter is asked for the reasons of each node.
constexpr placement::ResourceId kFirstSharedBit = 63;
constexpr std::uint64_t kAskAgain = std::uint64_t{1} << kFirstSharedBit;

// Counts an extender's reason for rejecting a node. As in kube-scheduler, a rejection without a
// reason is not counted.
void countExtenderReasons(const Attempt& attempt, const FilterResult& result,
                          ReasonCounts& counts) {
  if (attempt.extender_results == nullptr || result.reasons == 0) return;
  ++counts[attempt.extender_results->reasons[result.reasons]];
}

}  // namespace

void Diagnosis::addReasons(const Attempt& attempt, NodeIndex node, const FilterResult& result,
                           ReasonCounts& counts, std::size_t times) const {
  if (result.rule == kNotNamedRule) {
    counts[std::string(kNotNamedReason)] += times;
    return;
  }
  const FilterPlugin* local = plugins_.filters[result.rule].plugin.get();
  if (local == nullptr) {
    counts[std::string(plugins_.inter_pod.filterOf(result.rule)->reason(result))] += times;
    return;
  }
  std::vector<std::string> reasons;
  local->reasons(shapeOf(attempt), cache_.view(cache_.nodeAt(node)), result, reasons);
  for (std::string& reason : reasons) counts[std::move(reason)] += times;
}

FitError Diagnosis::explainNamed(const Attempt& attempt,
                                 std::span<const NodeFilterResult> blocked) {
  const Shape& shape = shapeOf(attempt);
  FitError error;
  error.unschedulable_plugins = bitOf(pluginId("NodeAffinity"));
  const std::size_t nodes = cache_.nodeCount();
  if (shape.required_nodes.conflicting()) {
    error.message = fitErrorMessage(nodes, kConflictReason);
    error.unresolvable = true;
    error.reason = kConflictReason;
    return error;
  }
  ReasonCounts counts;
  std::size_t named = 0;
  for (const Symbol& name : *shape.required_nodes.nodeNames()) {
    const NodeIndex node = cache_.state().findNode(name);
    if (node == kNoNode) continue;
    ++named;
    if (!attempt.allows(node)) {
      ++counts[std::string(kOutsideDomainReason)];
      continue;
    }
    const NodeFilterResult* held = findNode(blocked, node);
    const FilterResult result =
        held != nullptr ? held->result : search_.checkPrepared(attempt.shape, node);
    if (result.fit == Fit::kFits) continue;
    if (result.rule == kExtenderRule) {
      error.unschedulable_plugins |= kExtenderRejector;
      countExtenderReasons(attempt, result, counts);
      continue;
    }
    error.unschedulable_plugins |= bitOf(plugins_.filters[result.rule].id);
    addReasons(attempt, node, result, counts);
  }
  if (named < nodes) counts[std::string(kNotNamedReason)] += nodes - named;
  error.message = fitErrorMessage(nodes, counts);
  return error;
}

FitError Diagnosis::explain(const Attempt& attempt, std::span<const NodeFilterResult> blocked) {
  const Shape& shape = shapeOf(attempt);
  search_.prepareFilters(attempt);
  if (plugins_.namesNodes(shape)) return explainNamed(attempt, blocked);
  // Group the nodes by filter and reason bits, so that each message is built only once.
  struct Alike {
    NodeIndex example = kNoNode;
    std::size_t count = 0;
  };
  std::vector<std::unordered_map<std::uint64_t, Alike>> alike(plugins_.filters.size());
  const auto& amounts = shape.fit_requests->amounts().amounts;
  const bool each_differs = !amounts.empty() && amounts.back().resource >= kFirstSharedBit;
  ReasonCounts counts;
  FitError error;
  search_.forEachResult(attempt, blocked, [&](NodeIndex node, const FilterResult& result) {
    if (result.fit == Fit::kFits) return;
    if (result.rule == kExtenderRule) {
      error.unschedulable_plugins |= kExtenderRejector;
      countExtenderReasons(attempt, result, counts);
      return;
    }
    const bool local = plugins_.filters[result.rule].plugin != nullptr;
    if (local && each_differs && (result.reasons & kAskAgain) != 0) {
      addReasons(attempt, node, result, counts);
      error.unschedulable_plugins |= bitOf(plugins_.filters[result.rule].id);
      return;
    }
    Alike& group = alike[result.rule][result.reasons];
    group.example = node;
    ++group.count;
  });
  for (std::size_t rule = 0; rule < alike.size(); ++rule) {
    for (const auto& [reasons, group] : alike[rule]) {
      const FilterResult result{
          .reasons = reasons, .rule = static_cast<std::uint8_t>(rule), .fit = Fit::kUnschedulable};
      addReasons(attempt, group.example, result, counts, group.count);
      error.unschedulable_plugins |= bitOf(plugins_.filters[rule].id);
    }
  }
  if (const std::size_t inside = attempt.domain().size(); inside > 0 && inside < cache_.nodeCount())
    counts[std::string(kOutsideDomainReason)] = cache_.nodeCount() - inside;
  error.message = fitErrorMessage(cache_.nodeCount(), counts);
  return error;
}

}  // namespace stowage::scheduling
