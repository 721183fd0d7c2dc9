#include "explain/explanation_json.h"

#include <nlohmann/json.hpp>

#include "base/one_line.h"
#include "explain/object_text.h"

namespace stowage::explain {
namespace {

using Json = nlohmann::ordered_json;

// Returns the amount without rounding, as a quantity such as "3500m" or "8Gi".
std::string exactAmount(const Symbol& resource, std::int64_t amount) {
  return quantityOf(resource, amount).toString();
}

Json proposalJson(const Proposal& proposal) {
  Json changes = Json::array();
  for (const Step& step : proposal.steps) {
    Json change = {{"subject", nameOf(step.subject)}, {"text", step.text}};
    if (!step.command.empty()) change["command"] = step.command;
    changes.push_back(std::move(change));
  }
  return {{"node", proposal.node.view()}, {"changes", std::move(changes)}};
}

void addDevices(const std::vector<scheduling::DeviceFact>& requests, Json& node) {
  for (const scheduling::DeviceFact& each : requests) {
    node["devices"].push_back({{"request", each.request},
                               {"deviceClass", each.device_class.view()},
                               {"count", each.asked ? Json(*each.asked) : Json()},
                               {"matching", each.counts.matching},
                               {"tainted", each.counts.tainted},
                               {"inUse", each.counts.in_use},
                               {"free", each.counts.free},
                               {"inUnusablePools", each.counts.in_unusable_pools},
                               {"selectorErrors", each.counts.selector_errors}});
  }
}

Json groupJson(const ReasonGroup& group) {
  Json nearest = Json::array();
  for (const NearMiss& miss : group.nearest) {
    Json lacks = Json::array();
    for (const Shortage& lack : miss.lacks)
      lacks.push_back({{"resource", lack.resource.view()},
                       {"requested", exactAmount(lack.resource, lack.asked)},
                       {"free", exactAmount(lack.resource, lack.free)},
                       {"allocatable", exactAmount(lack.resource, lack.allocatable)}});
    nearest.push_back(
        {{"node", miss.node.view()}, {"detail", miss.detail}, {"lacks", std::move(lacks)}});
    addDevices(miss.devices, nearest.back());
  }
  return {{"plugin", group.plugin},
          {"reasons", group.reasons},
          {"nodes", group.nodes},
          {"nearest", std::move(nearest)}};
}

Json capacityJson(const FreeCapacity& free_capacity) {
  return {{"resource", free_capacity.resource.view()},
          {"requested", exactAmount(free_capacity.resource, free_capacity.asked)},
          {"largestFree", exactAmount(free_capacity.resource, free_capacity.largest)},
          {"largestFreeNode", free_capacity.largest_on.view()},
          {"sumFree", exactAmount(free_capacity.resource, free_capacity.sum)}};
}

Json nodeJson(const scheduling::NodeFinding& finding) {
  const bool fits = finding.fit == placement::Fit::kFits;
  Json node = {{"name", finding.node.view()}, {"fits", fits}};
  if (fits) return node;
  node["plugin"] = finding.plugin;
  node["reasons"] = finding.reasons;
  addDevices(finding.facts.devices, node);
  return node;
}

Json scoresJson(const Explanation& explanation) {
  Json nodes = Json::array();
  for (const ScoredNode& scored : explanation.ranking) {
    Json plugins = Json::object();
    for (std::size_t i = 0; i < explanation.scores.size(); ++i)
      plugins[explanation.scores[i].plugin] = scored.points.at(i);
    nodes.push_back({{"node", scored.node.view()}, {"total", scored.total}, {"plugins", plugins}});
  }
  return nodes;
}

template <typename List, typename Write>
Json listOf(const List& list, const Write& write) {
  Json out = Json::array();
  for (const auto& each : list) out.push_back(write(each));
  return out;
}

Json inputJson(const InputSummary& input) {
  return {{"source", input.source},
          {"nodes", input.nodes},
          {"pods", input.pods},
          {"missing", listOf(input.missing, [](const snapshot::MissingInput& each) {
             return Json{{"message", each.message}, {"command", each.command}};
           })}};
}

Json gangJson(const scheduling::GangFinding& gang) {
  return {{"name", gang.name.view()},
          {"members", gang.members},
          {"minCount", gang.min_count},
          {"placed", gang.placed},
          {"fitting", gang.fitting},
          {"complete", gang.complete},
          {"fits", gang.fits},
          {"domain", gang.domain},
          {"inspectedPod", gang.inspected.view()},
          {"message", gang.message}};
}

std::string documentOf(const Json& json) {
  return base::escapeInJson(json.dump(2, ' ', false, Json::error_handler_t::replace)) + "\n";
}

}  // namespace

std::string explanationJson(const Explanation& explanation) {
  Json out = {{"namespace", explanation.ns.view()},
              {"pod", explanation.pod.view()},
              {"schedulerName", explanation.scheduler.view()},
              {"outcome", nameOf(explanation.outcome)},
              {"node", explanation.node.view()},
              {"summary", explanation.sentence},
              {"notes", explanation.notes},
              {"message", explanation.message}};
  if (!explanation.judged_by.empty()) out["judgedBy"] = explanation.judged_by;
  if (!explanation.selected.empty()) out["selected"] = explanation.selected;
  if (explanation.input) out["input"] = inputJson(*explanation.input);
  if (explanation.gang) out["gang"] = gangJson(*explanation.gang);
  out["proposals"] = listOf(explanation.proposals, proposalJson);
  out["reasons"] = listOf(explanation.groups, groupJson);
  out["room"] = listOf(explanation.free_capacity, capacityJson);
  const auto addHelp = [&](const char* name, const std::optional<HelpVerdict>& help) {
    if (help) out[name] = {{"helps", help->helps}, {"text", help->text}};
  };
  addHelp("preemption", explanation.preemption);
  addHelp("autoscaler", explanation.autoscaler);
  addHelp("quota", explanation.quota);
  out["scores"] = scoresJson(explanation);
  out["nodes"] = listOf(explanation.nodes, nodeJson);
  return documentOf(out);
}

std::string pendingPodsJson(const PendingPods& list) {
  const Json pods = listOf(list.pods, [](const PendingPod& pod) {
    return Json{{"namespace", pod.ns.view()},
                {"pod", pod.name.view()},
                {"outcome", nameOf(pod.outcome)},
                {"node", pod.node.view()},
                {"reason", pod.reason}};
  });
  return documentOf({{"pods", pods}, {"input", inputJson(list.input)}});
}

}  // namespace stowage::explain
