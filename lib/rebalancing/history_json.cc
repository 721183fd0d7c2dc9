#include <algorithm>
#include <functional>
#include <nlohmann/json.hpp>
#include <span>

#include "base/text.h"
#include "rebalancing/history.h"

namespace stowage::rebalancing {
namespace {

constexpr std::size_t kMaxStoredBackoffs = 100;  // Applies to nodes and to workloads separately.
constexpr std::size_t kMaxStoredRecentMoves = 50;
constexpr std::size_t kMaxStoredMessageLength = 300;

std::string_view shortened(const std::string& message) {
  return base::utf8Prefix(message, kMaxStoredMessageLength);
}

// Rounded up, so that no stored wait ends early.
std::string storedTime(base::WallTime time) {
  return base::formatTime(std::chrono::ceil<std::chrono::seconds>(time));
}

base::WallTime timeAt(const nlohmann::json& object, const char* key) {
  return base::parseTime(object.value(key, "")).value_or(base::WallTime());
}

nlohmann::json ownerJson(const kubeapi::OwnerReference& owner) {
  return {{"apiVersion", owner.api_version.view()},
          {"kind", owner.kind.view()},
          {"name", owner.name.view()},
          {"uid", owner.uid.view()}};
}

kubeapi::OwnerReference ownerAt(const nlohmann::json& object, const char* key) {
  const nlohmann::json owner = object.value(key, nlohmann::json::object());
  return {owner.value("apiVersion", ""), owner.value("kind", ""), owner.value("name", ""),
          owner.value("uid", ""), true};
}

nlohmann::json openMoveJson(const InFlightMove& move) {
  nlohmann::json json = {{"namespace", move.workload.ns.view()},
                         {"pod", move.pod.view()},
                         {"uid", move.uid.view()},
                         {"workload", move.workload.key},
                         {"controller", ownerJson(move.workload.controller)},
                         {"pods", move.pods},
                         {"since", storedTime(move.since)}};
  if (!move.workload.parent.kind.empty()) json["parent"] = ownerJson(move.workload.parent);
  if (move.deferred) json["deferred"] = true;
  if (move.hasFailed()) json["failure"] = shortened(move.failure);
  return json;
}

InFlightMove openMoveIn(const nlohmann::json& json) {
  return {json.value("pod", ""),
          json.value("uid", ""),
          {json.value("namespace", ""), json.value("workload", ""), ownerAt(json, "controller"),
           ownerAt(json, "parent")},
          json.value("pods", std::size_t{0}),
          timeAt(json, "since"),
          json.value("failure", ""),
          json.value("deferred", false)};
}

nlohmann::json backoffsJson(const std::map<std::string, Backoff>& backoffs) {
  std::multimap<base::WallTime, const std::string*, std::greater<>> by_end;
  for (const auto& [key, backoff] : backoffs) by_end.emplace(backoff.until, &key);
  nlohmann::json json = nlohmann::json::object();
  for (const auto& [until, key] : by_end) {
    if (json.size() == kMaxStoredBackoffs) break;
    const Backoff& backoff = backoffs.at(*key);
    json[*key] = {
        {"level", backoff.level}, {"until", storedTime(until)}, {"why", shortened(backoff.why)}};
    if (backoff.evict_first) json[*key]["evictFirst"] = true;
  }
  return json;
}

std::map<std::string, Backoff> backoffsAt(const nlohmann::json& object, const char* key) {
  constexpr int kHighestLevel = 100;  // beyond Backoff::kMaxDelay for any interval
  std::map<std::string, Backoff> backoffs;
  const nlohmann::json all = object.value(key, nlohmann::json::object());
  for (const auto& [name, json] : all.items()) {
    backoffs[name] = {std::clamp(json.value("level", 0), 0, kHighestLevel), timeAt(json, "until"),
                      json.value("why", ""), json.value("evictFirst", false)};
  }
  return backoffs;
}

}  // namespace

std::string historyJson(const History& history) {
  nlohmann::json json = {{"open", nlohmann::json::array()},
                         {"nodes", backoffsJson(history.nodes)},
                         {"workloads", backoffsJson(history.workloads)},
                         {"evictions", nlohmann::json::object()}};
  for (const InFlightMove& move : history.open) json["open"].push_back(openMoveJson(move));
  for (const RecentMove& each :
       std::span(history.recent).last(std::min(history.recent.size(), kMaxStoredRecentMoves))) {
    nlohmann::json& move = json["recent"].emplace_back(openMoveJson(each.move));
    move["replacement"] = each.replacement.view();
    move["replacementUid"] = each.replacement_uid.view();
    move["until"] = storedTime(each.until);
  }
  if (history.failed) json["failed"] = storedTime(*history.failed);
  for (const auto& [minute, count] : history.evictions) {
    if (count > 0) json["evictions"][storedTime(minute)] = count;
  }
  return json.dump(-1, ' ', true, nlohmann::json::error_handler_t::replace);
}

base::Result<History> historyFromJson(std::string_view text) {
  History history;
  if (text.empty()) return history;
  // Copies of a JSON value recurse, so nesting beyond the format's own is left out.
  const auto is_shallow = [](int depth, auto /*event*/, auto& /*parsed*/) { return depth < 8; };
  try {
    const nlohmann::json json = nlohmann::json::parse(text, is_shallow);
    for (const nlohmann::json& move : json.at("open")) history.open.push_back(openMoveIn(move));
    for (const nlohmann::json& move : json.value("recent", nlohmann::json::array())) {
      history.recent.push_back({openMoveIn(move), move.value("replacement", ""),
                                move.value("replacementUid", ""), timeAt(move, "until")});
    }
    if (json.contains("failed")) history.failed = timeAt(json, "failed");
    history.nodes = backoffsAt(json, "nodes");
    history.workloads = backoffsAt(json, "workloads");
    const nlohmann::json evictions = json.value("evictions", nlohmann::json::object());
    for (const auto& [minute, count] : evictions.items()) {
      if (const auto time = base::parseTime(minute))
        history.evictions[*time] = std::clamp(count.get<int>(), 0, 1'000'000);
    }
    return history;
  } catch (const nlohmann::json::exception& error) {
    return base::fail(base::invalid(std::string(kHistoryKey) + " is damaged: " + error.what()));
  }
}

}  // namespace stowage::rebalancing
