#include <algorithm>
#include <array>
#include <memory>
#include <nlohmann/json.hpp>

#include "base/text.h"
#include "rebalancing/plan.h"

namespace stowage::rebalancing {
namespace {

using Json = nlohmann::json;

constexpr std::array<const char*, 5> kPhases = {"Pending", "Running", "Succeeded", "Failed",
                                                "Skipped"};

Phase phaseIn(const Json& object) {
  const auto* found = std::find(kPhases.begin(), kPhases.end(), object.value("phase", ""));
  return found == kPhases.end() ? Phase::kPending : static_cast<Phase>(found - kPhases.begin());
}

Plan::Step stepIn(const Json& object) {
  Plan::Step step{object.value("node", ""),
                  object.value("cost", 0.0),
                  {},
                  phaseIn(object),
                  object.value("message", "")};
  for (const Json& move : object.at("moves")) {
    const std::string key = move.value("pod", "");
    auto pod = std::make_shared<kubeapi::Pod>();
    pod->meta.ns = key.substr(0, key.find('/'));
    pod->meta.name = key.substr(key.find('/') + 1);
    step.moves.push_back({std::move(pod), move.value("to", ""), phaseIn(move), false,
                          move.value("startsFirst", false)});
  }
  return step;
}

base::WallTime timeIn(const Json& object, const char* key) {
  return base::parseTime(object.value(key, "")).value_or(base::WallTime());
}

std::vector<Plan::Kept> keptIn(const Json& list) {
  std::vector<Plan::Kept> all;
  for (const Json& kept : list) {
    all.push_back({kept.value("node", ""), kept.value("cause", ""), kept.value("pod", ""),
                   kept.value("message", "")});
  }
  return all;
}

Json keptJson(const std::vector<Plan::Kept>& list) {
  Json all = Json::array();
  for (const Plan::Kept& kept : list) {
    all.push_back(
        {{"node", kept.node}, {"cause", kept.cause}, {"pod", kept.pod}, {"message", kept.message}});
  }
  return all;
}

Json stepJson(const Plan::Step& step) {
  Json moves = Json::array();
  for (const Plan::Move& move : step.moves) {
    moves.push_back({{"pod", kubeapi::objectKey(move.pod->meta)},
                     {"to", move.to.str()},
                     {"phase", phaseName(move.phase)}});
    if (move.starts_first) moves.back()["startsFirst"] = true;
  }
  return {{"node", step.node.str()},
          {"cost", step.cost},
          {"phase", phaseName(step.phase)},
          {"message", step.message},
          {"moves", std::move(moves)}};
}

}  // namespace

const char* phaseName(Phase phase) { return kPhases[static_cast<std::size_t>(phase)]; }

std::string planJson(const Plan& plan) {
  Json all = {{"mode", plan.mode},
              {"state", plan.state},
              {"workerCost", plan.worker_cost},
              {"freedCost", plan.freed_cost},
              {"steps", Json::array()},
              {"kept", keptJson(plan.kept)},
              {"blocking", keptJson(plan.blocking)},
              {"released", Json::array()},
              {"earlier", Json::array()},
              {"missing", Json::array()},
              {"notes", plan.notes}};
  if (plan.planned != base::WallTime()) all["planned"] = base::formatTime(plan.planned);
  for (const Plan::Step& step : plan.steps) all["steps"].push_back(stepJson(step));
  for (const auto& [planned, step] : plan.earlier)
    all["earlier"].emplace_back(stepJson(step))["planned"] = base::formatTime(planned);
  for (const Plan::Released& released : plan.released) {
    all["released"].push_back({{"pod", released.pod},
                               {"node", released.node},
                               {"for", released.purpose},
                               {"since", base::formatTime(released.since)},
                               {"message", released.message}});
  }
  for (const Plan::Missing& missing : plan.missing) {
    all["missing"].push_back({{"pod", missing.pod},
                              {"workload", missing.workload},
                              {"since", base::formatTime(missing.since)},
                              {"message", missing.message}});
  }
  return all.dump(2, ' ', true, Json::error_handler_t::replace) + "\n";
}

base::Result<Plan> planFromJson(std::string_view json) {
  try {
    const Json all = Json::parse(json);
    Plan plan;
    plan.mode = all.value("mode", "");
    plan.state = all.value("state", "");
    plan.planned = timeIn(all, "planned");
    plan.worker_cost = all.value("workerCost", 0.0);
    plan.freed_cost = all.value("freedCost", 0.0);
    for (const Json& step : all.at("steps")) plan.steps.push_back(stepIn(step));
    plan.kept = keptIn(all.at("kept"));
    plan.blocking = keptIn(all.value("blocking", Json::array()));
    for (const Json& released : all.value("released", Json::array())) {
      plan.released.push_back({released.value("pod", ""), released.value("node", ""),
                               released.value("for", ""), timeIn(released, "since"),
                               released.value("message", "")});
    }
    for (const Json& step : all.value("earlier", Json::array()))
      plan.earlier.push_back({timeIn(step, "planned"), stepIn(step)});
    for (const Json& missing : all.value("missing", Json::array())) {
      plan.missing.push_back({missing.value("pod", ""), missing.value("workload", ""),
                              timeIn(missing, "since"), missing.value("message", "")});
    }
    plan.notes = all.value("notes", std::vector<std::string>());
    return plan;
  } catch (const Json::exception& error) {
    return base::fail(
        base::invalid(std::string("the response is not a valid plan: ") + error.what()));
  }
}

}  // namespace stowage::rebalancing
