#include <nlohmann/json.hpp>

#include "explain/explanation_json.h"
#include "kubeapi/resources.h"

namespace stowage::explain {
namespace {

// Keeps the order of the score plugins.
using Ordered = nlohmann::ordered_json;

constexpr int kMaxJsonDepth = 16;

std::string stringAt(const Ordered& object, const char* name) { return object.at(name); }

std::int64_t amountAt(const Ordered& object, const char* name) {
  const auto quantity = kubeapi::Quantity::parse(stringAt(object, name));
  return quantity ? kubeapi::amountOf(stringAt(object, "resource"), *quantity) : 0;
}

// Returns `last` for an unknown name, which a newer scheduler may send.
template <typename Enum>
Enum enumOf(const std::string& name, Enum last) {
  for (int value = 0; value < static_cast<int>(last); ++value) {
    if (nameOf(static_cast<Enum>(value)) == name) return static_cast<Enum>(value);
  }
  return last;
}

Proposal proposalFrom(const Ordered& object) {
  Proposal proposal;
  proposal.node = stringAt(object, "node");
  for (const Ordered& change : object.at("changes")) {
    proposal.steps.push_back({enumOf(stringAt(change, "subject"), Subject::kCluster),
                              stringAt(change, "text"), change.value("command", "")});
  }
  return proposal;
}

std::vector<scheduling::DeviceFact> devicesFrom(const Ordered& node) {
  std::vector<scheduling::DeviceFact> requests;
  for (const Ordered& each : node.value("devices", Ordered::array())) {
    scheduling::DeviceFact& fact = requests.emplace_back();
    fact.request = stringAt(each, "request");
    fact.device_class = stringAt(each, "deviceClass");
    if (!each.at("count").is_null()) fact.asked = each.at("count").get<std::int64_t>();
    each.at("matching").get_to(fact.counts.matching);
    each.at("tainted").get_to(fact.counts.tainted);
    each.at("inUse").get_to(fact.counts.in_use);
    each.at("free").get_to(fact.counts.free);
    each.at("inUnusablePools").get_to(fact.counts.in_unusable_pools);
    each.at("selectorErrors").get_to(fact.counts.selector_errors);
  }
  return requests;
}

ReasonGroup groupFrom(const Ordered& object) {
  ReasonGroup group;
  group.plugin = stringAt(object, "plugin");
  object.at("reasons").get_to(group.reasons);
  object.at("nodes").get_to(group.nodes);
  for (const Ordered& each : object.at("nearest")) {
    NearMiss& miss = group.nearest.emplace_back();
    miss.node = stringAt(each, "node");
    miss.detail = stringAt(each, "detail");
    miss.devices = devicesFrom(each);
    for (const Ordered& lack : each.at("lacks")) {
      miss.lacks.push_back({stringAt(lack, "resource"), amountAt(lack, "requested"),
                            amountAt(lack, "free"), amountAt(lack, "allocatable")});
    }
  }
  return group;
}

FreeCapacity capacityFrom(const Ordered& object) {
  FreeCapacity free_capacity;
  free_capacity.resource = stringAt(object, "resource");
  free_capacity.asked = amountAt(object, "requested");
  free_capacity.largest = amountAt(object, "largestFree");
  free_capacity.largest_on = stringAt(object, "largestFreeNode");
  free_capacity.sum = amountAt(object, "sumFree");
  return free_capacity;
}

scheduling::NodeFinding findingFrom(const Ordered& object) {
  scheduling::NodeFinding finding;
  finding.node = stringAt(object, "name");
  if (object.at("fits").get<bool>()) return finding;
  finding.fit = placement::Fit::kUnschedulable;
  finding.plugin = stringAt(object, "plugin");
  object.at("reasons").get_to(finding.reasons);
  finding.facts.devices = devicesFrom(object);
  return finding;
}

void readScores(const Ordered& nodes, Explanation& out) {
  if (nodes.empty()) return;
  for (const auto& plugin : nodes.at(0).at("plugins").items()) out.scores.push_back({plugin.key()});
  for (const Ordered& node : nodes) {
    ScoredNode& scored = out.ranking.emplace_back();
    scored.node = stringAt(node, "node");
    node.at("total").get_to(scored.total);
    for (const ScorePart& part : out.scores)
      scored.points.push_back(node.at("plugins").at(part.plugin).get<std::int64_t>());
  }
}

std::optional<HelpVerdict> helpAt(const Ordered& object, const char* name) {
  if (!object.contains(name)) return std::nullopt;
  return HelpVerdict{object.at(name).at("helps").get<bool>(), stringAt(object.at(name), "text")};
}

InputSummary inputFrom(const Ordered& object) {
  InputSummary input;
  input.source = stringAt(object, "source");
  object.at("nodes").get_to(input.nodes);
  object.at("pods").get_to(input.pods);
  for (const Ordered& each : object.at("missing"))
    input.missing.push_back(
        {.message = stringAt(each, "message"), .command = stringAt(each, "command")});
  return input;
}

scheduling::GangFinding gangFrom(const Ordered& object) {
  scheduling::GangFinding gang;
  gang.name = stringAt(object, "name");
  gang.domain = stringAt(object, "domain");
  gang.inspected = stringAt(object, "inspectedPod");
  gang.message = stringAt(object, "message");
  object.at("members").get_to(gang.members);
  object.at("minCount").get_to(gang.min_count);
  object.at("placed").get_to(gang.placed);
  object.at("fitting").get_to(gang.fitting);
  object.at("complete").get_to(gang.complete);
  object.at("fits").get_to(gang.fits);
  return gang;
}

Explanation explanationFrom(const Ordered& object) {
  Explanation out;
  out.ns = stringAt(object, "namespace");
  out.pod = stringAt(object, "pod");
  out.scheduler = stringAt(object, "schedulerName");
  out.judged_by = object.value("judgedBy", "");
  out.selected = object.value("selected", "");
  if (object.contains("input")) out.input = inputFrom(object.at("input"));
  if (object.contains("gang")) out.gang = gangFrom(object.at("gang"));
  out.outcome = enumOf(stringAt(object, "outcome"), Outcome::kEnded);
  out.node = stringAt(object, "node");
  out.sentence = stringAt(object, "summary");
  object.at("notes").get_to(out.notes);
  out.message = stringAt(object, "message");
  for (const Ordered& each : object.at("proposals")) out.proposals.push_back(proposalFrom(each));
  for (const Ordered& each : object.at("reasons")) out.groups.push_back(groupFrom(each));
  for (const Ordered& each : object.at("room")) out.free_capacity.push_back(capacityFrom(each));
  out.preemption = helpAt(object, "preemption");
  out.autoscaler = helpAt(object, "autoscaler");
  out.quota = helpAt(object, "quota");
  readScores(object.at("scores"), out);
  for (const Ordered& each : object.at("nodes")) out.nodes.push_back(findingFrom(each));
  return out;
}

}  // namespace

base::Result<Explanation> explanationFromJson(std::string_view json) {
  const auto shallow = [](int depth, auto, auto&) { return depth <= kMaxJsonDepth; };
  try {
    return explanationFrom(Ordered::parse(json, shallow));
  } catch (const nlohmann::json::exception&) {
    return base::fail(base::invalid("the response is not a valid explanation"));
  }
}

}  // namespace stowage::explain
