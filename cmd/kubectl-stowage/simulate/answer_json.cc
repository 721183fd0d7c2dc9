// Answers of simulations as JSON. docs/simulate.md describes the fields; they stay.
#include <algorithm>
#include <nlohmann/json.hpp>

#include "base/one_line.h"
#include "cmd/kubectl-stowage/simulate/question.h"

namespace stowage::kubectl {
namespace {

using Fields = nlohmann::ordered_json;

Fields podFields(const kubeapi::Pod& pod) {
  return {{"namespace", pod.meta.ns.view()}, {"name", pod.meta.name.view()}};
}

template <typename Items, typename Make>
Fields listOf(const Items& items, const Make& make) {
  Fields list = Fields::array();
  for (const auto& item : items) list.push_back(make(item));
  return list;
}

Fields moveFields(const simulation::Move& move) {
  Fields json = podFields(*move.pod);
  json["from"] = move.from.view();
  json["to"] = move.to.view();
  if (!move.why.empty()) json["message"] = move.why;
  return json;
}

Fields fieldsOf(const simulation::Comparison& comparison) {
  return {{"question", "compare"},
          {"nodes", comparison.nodes},
          {"podsRescheduled", comparison.rescheduled},
          {"podsThatStay", comparison.stay},
          {"podsNotSimulated", comparison.not_simulated},
          {"policies", listOf(comparison.occupations, [](const simulation::Occupation& each) {
             Fields json = {{"name", each.name},
                            {"title", each.title},
                            {"nodesInUse", each.nodes_in_use},
                            {"coresInUse", each.cores_in_use},
                            {"costInUse", each.cost_in_use},
                            {"podsWaiting", each.waiting}};
             if (!each.example.empty()) json["message"] = each.example;
             return json;
           })}};
}

Fields fieldsOf(const simulation::Fit& fit) {
  Fields json = {{"question", "fit"},
                 {"fits", fit.unplaced == 0},
                 {"podsWithoutNode", fit.unplaced},
                 {"pods", listOf(fit.pods, [](const simulation::PodResult& result) {
                    Fields pod = podFields(*result.pod);
                    pod["node"] = result.node.view();
                    if (!result.message.empty()) pod["message"] = result.message;
                    return pod;
                  })}};
  if (fit.counted_more) {
    json["more"] = {{"count", fit.more},
                    {"of", fit.counts_copies ? "manifests" : "pods"},
                    {"atLeast", fit.more_than_that},
                    {"message", fit.limit}};
  } else if (fit.unplaced > 0) {
    json["withPreemption"] = {
        {"podsWithoutNode", fit.unplaced_after_preemption},
        {"preempted", listOf(fit.preempted, [](const auto& pod) { return podFields(*pod); })}};
  }
  return json;
}

Fields fieldsOf(const simulation::Removal& removal) {
  return {{"question", "removeNodes"},
          {"podsWithoutNode", removal.unplaced},
          {"moves", listOf(removal.moves, moveFields)},
          {"obstacles", listOf(removal.obstacles, [](const simulation::Obstacle& each) {
             Fields json = podFields(*each.pod);
             json["node"] = each.pod->spec.node_name.view();
             json["message"] = each.why;
             return json;
           })}};
}

Fields fieldsOf(const simulation::RemovalPlan& plan) {
  return {{"question", "consolidate"},
          {"nodesThatGo", plan.steps.size()},
          {"podsThatMove", plan.moves},
          {"steps", listOf(plan.steps,
                           [](const auto& step) {
                             return Fields{{"node", step.node.view()},
                                           {"moves", listOf(step.moves, moveFields)}};
                           })},
          {"nodesThatStay", listOf(plan.kept, [](const auto& kept) {
             return Fields{{"node", kept.node.view()}, {"message", kept.why}};
           })}};
}

}  // namespace

std::string answerJson(const Answer& answer) {
  const Fields json = std::visit([](const auto& each) { return fieldsOf(each); }, answer);
  return base::escapeInJson(json.dump(2, ' ', false, Fields::error_handler_t::replace)) + "\n";
}

}  // namespace stowage::kubectl
