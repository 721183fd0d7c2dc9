#include "scheduling/outcomes/node_outcomes.h"

#include <algorithm>
#include <iterator>
#include <utility>

namespace stowage::scheduling {
namespace {

using base::SteadyTime;

// Asking all witnesses costs a pass over the table: not for every pod.
constexpr base::Duration kHearAgain = std::chrono::seconds(1);
constexpr std::uint32_t kOften = 3;  // failures on one node; more of them say nothing new

template <typename Nodes>
auto findNode(Nodes& nodes, const Symbol& node) {
  return std::find_if(nodes.begin(), nodes.end(),
                      [&](const auto& each) { return each.node == node; });
}

// Forgets the failures to which that applies, and controllers without any.
template <typename Records, typename Applies>
void forgetWhere(Records& records, const Applies& applies) {
  for (auto& [workload, record] : records) std::erase_if(record.nodes, applies);
  std::erase_if(records, [](const auto& item) { return item.second.nodes.empty(); });
}

}  // namespace

NodeOutcomes::Record& NodeOutcomes::recordOf(const Workload& workload, SteadyTime now) {
  const auto known = records_.find(workload);
  if (known != records_.end()) return known->second;
  if (records_.size() >= limits_.max_workloads) forgetExpired(now);
  if (records_.size() >= limits_.max_workloads) forgetOneOfTheLargestNamespace();
  return records_[workload];
}

// A tenant that floods the table with controllers loses its own ones.
void NodeOutcomes::forgetOneOfTheLargestNamespace() {
  std::map<Symbol, std::size_t> sizes;
  for (const auto& [workload, record] : records_) ++sizes[workload.ns];
  const auto largest = std::max_element(
      sizes.begin(), sizes.end(), [](const auto& a, const auto& b) { return a.second < b.second; });
  auto oldest = records_.end();
  for (auto at = records_.begin(); at != records_.end(); ++at) {
    if (!(at->first.ns == largest->first)) continue;
    if (oldest == records_.end() || at->second.last < oldest->second.last) oldest = at;
  }
  records_.erase(oldest);
}

bool NodeOutcomes::isExpired(const OnNode& on, SteadyTime now) const {
  return now - on.last >= limits_.memory ||
         (on.ready_since && now - *on.ready_since >= limits_.proof);
}

void NodeOutcomes::forgetExpired(SteadyTime now) {
  forgetWhere(records_, [&](const OnNode& on) { return isExpired(on, now); });
}

void NodeOutcomes::failed(const Workload& workload, const std::string& name, const Symbol& node,
                          Failure failure, SteadyTime now) {
  Record& record = recordOf(workload, now);
  record.name = name;
  record.last = now;
  if (record.runs_on == node) record.runs_since.reset();
  OnNode on{.node = node};
  if (const auto known = findNode(record.nodes, node); known != record.nodes.end()) {
    if (!isExpired(*known, now)) on = *known;
    record.nodes.erase(known);
  } else if (record.nodes.size() >= limits_.max_nodes) {
    record.nodes.erase(record.nodes.begin());
  }
  ++on.failures;
  if (failure == Failure::kPod) ++on.failed_pods;
  if (failure == Failure::kBinding) ++on.refused;
  on.ready_since.reset();
  on.last = now;
  record.nodes.push_back(std::move(on));
}

void NodeOutcomes::seen(const Workload& workload, const Symbol& node, bool ready, SteadyTime now) {
  const auto found = records_.find(workload);
  if (found == records_.end()) return;
  Record& record = found->second;
  if (!ready) {
    if (record.runs_on == node) record.runs_since.reset();
    return;
  }
  if (record.runs_since || findNode(record.nodes, node) != record.nodes.end()) return;
  record.runs_on = node;
  record.runs_since = now;
}

void NodeOutcomes::restarted(const Workload& workload, const Symbol& node, bool ready,
                             SteadyTime now) {
  const auto found = records_.find(workload);
  if (found == records_.end()) return;
  const auto on = findNode(found->second.nodes, node);
  if (on == found->second.nodes.end() || isExpired(*on, now)) return;
  if (!ready) {
    on->ready_since.reset();
  } else if (!on->ready_since) {
    on->ready_since = now;
  }
}

void NodeOutcomes::completed(const Workload& workload, const Symbol& node, SteadyTime now) {
  const auto found = records_.find(workload);
  if (found == records_.end()) return;
  Record& record = found->second;
  if (const auto on = findNode(record.nodes, node); on != record.nodes.end()) {
    record.nodes.erase(on);  // the node can do it
    if (record.nodes.empty()) records_.erase(found);
    return;
  }
  record.runs_on = node;
  record.runs_since = now - limits_.proof;
}

void NodeOutcomes::forgetNode(const Symbol& node) {
  forgetWhere(records_, [&](const OnNode& on) { return on.node == node; });
  accused_.erase(node);
}

bool NodeOutcomes::failsOnOneNode(const Record& record, SteadyTime now) const {
  return record.nodes.size() == 1 && !isExpired(record.nodes.front(), now) && record.runs_since &&
         now - *record.runs_since >= limits_.proof;
}

// A policy may refuse the pods of some controllers only: that keeps no others off the node.
bool NodeOutcomes::isWitness(const Record& record, SteadyTime now) const {
  return failsOnOneNode(record, now) && record.nodes.front().failed_pods > 0;
}

void NodeOutcomes::hearWitnesses(SteadyTime now) {
  if (now < heard_until_) return;
  heard_until_ = now + kHearAgain;
  forgetExpired(now);
  accused_.clear();
  for (const auto& [workload, record] : records_) {
    if (!failsOnOneNode(record, now)) continue;
    const OnNode& on = record.nodes.front();
    if (on.failed_pods + on.refused == 0) continue;
    Accused& accused = accused_[on.node];
    if (isWitness(record, now)) ++accused.controllers[workload.ns];
    BadNode& summary = accused.summary;
    summary.node = on.node;
    summary.pods += on.failed_pods + on.refused;
    if (++summary.controllers == 1) summary.example = record.name;
  }
  for (auto& [node, accused] : accused_) {
    const auto& controllers = accused.controllers;
    if (controllers.size() >= limits_.witnesses) {
      accused.summary.avoided_by = Scope::kAll;
    } else if (std::any_of(controllers.begin(), controllers.end(),
                           [&](const auto& of) { return of.second >= limits_.witnesses; })) {
      accused.summary.avoided_by = Scope::kNamespaces;
    }
  }
}

bool NodeOutcomes::avoidedByNamespace(const Accused& accused, const Symbol& ns) const {
  const auto of = accused.controllers.find(ns);
  return of != accused.controllers.end() && of->second >= limits_.witnesses;
}

std::vector<Symbol> NodeOutcomes::avoidedBy(const Workload& workload, SteadyTime now) {
  if (empty()) return {};
  hearWitnesses(now);
  std::vector<OnNode> avoided;
  if (const auto own = records_.find(workload); own != records_.end()) {
    std::copy_if(own->second.nodes.begin(), own->second.nodes.end(), std::back_inserter(avoided),
                 [&](const OnNode& on) { return !isExpired(on, now); });
  }
  for (const auto& [node, accused] : accused_) {
    const bool by_this =
        accused.summary.avoided_by == Scope::kAll || avoidedByNamespace(accused, workload.ns);
    if (by_this && findNode(avoided, node) == avoided.end()) avoided.push_back({.node = node});
  }
  // Where it failed often, a node that was bad a while ago is the better guess.
  const auto badness = [](const OnNode& on) {
    return std::pair(std::min(on.failures, kOften), on.last);
  };
  std::stable_sort(avoided.begin(), avoided.end(),
                   [&](const OnNode& a, const OnNode& b) { return badness(a) < badness(b); });
  std::vector<Symbol> nodes;
  for (OnNode& on : avoided) nodes.push_back(std::move(on.node));
  return nodes;
}

std::vector<NodeOutcomes::BadNode> NodeOutcomes::badNodes(SteadyTime now) {
  std::vector<BadNode> bad;
  hearWitnesses(now);
  for (const auto& [node, accused] : accused_) {
    if (accused.summary.pods >= limits_.witnesses) bad.push_back(accused.summary);
  }
  return bad;
}

std::vector<NodeOutcomes::Remembered> NodeOutcomes::on(const Symbol& node, SteadyTime now) const {
  std::vector<Remembered> all;
  for (const auto& [workload, record] : records_) {
    const auto on = findNode(record.nodes, node);
    if (on == record.nodes.end() || isExpired(*on, now)) continue;
    all.push_back({record.name, on->failures, now - on->last, isWitness(record, now)});
  }
  return all;
}

std::vector<NodeOutcomes::Saved> NodeOutcomes::save(SteadyTime now) const {
  std::vector<Saved> all;
  for (const auto& [workload, record] : records_) {
    Saved& saved = all.emplace_back();
    saved.workload = workload;
    saved.name = record.name;
    for (const OnNode& on : record.nodes) {
      if (!isExpired(on, now))
        saved.nodes.push_back({on.node, on.failures, on.failed_pods, on.refused, now - on.last});
    }
    if (!record.runs_since) continue;
    saved.runs_on = record.runs_on;
    saved.runs_for = now - *record.runs_since;
  }
  return all;
}

void NodeOutcomes::restore(const std::vector<Saved>& saved, SteadyTime now) {
  records_.clear();
  accused_.clear();
  heard_until_ = now;
  for (const Saved& each : saved) {
    if (each.nodes.empty() || records_.size() == limits_.max_workloads) continue;
    Record& record = records_[each.workload];
    record.name = each.name;
    for (const Saved::OnNode& on : each.nodes) {
      if (record.nodes.size() == limits_.max_nodes) break;
      record.nodes.push_back({on.node, on.failures, on.failed_pods, on.refused, now - on.age});
    }
    record.last = record.nodes.back().last;
    record.runs_on = each.runs_on;
    if (!each.runs_on.empty()) record.runs_since = now - each.runs_for;
  }
}

}  // namespace stowage::scheduling
