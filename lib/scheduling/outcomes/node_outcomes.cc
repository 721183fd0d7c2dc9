#include "scheduling/outcomes/node_outcomes.h"

#include <algorithm>
#include <bit>
#include <iterator>
#include <set>
#include <utility>

namespace stowage::scheduling {
namespace {

using base::SteadyTime;

// hearWitnesses() scans all records, so its result is reused for this long.
constexpr base::Duration kHearAgain = std::chrono::seconds(1);
constexpr std::uint32_t kOften = 3;  // More failures than this do not make a node rank worse.
// A workload that fails everywhere tries three nodes, and one more after 5, 10, 20 ... minutes.
constexpr std::size_t kAvoidedAtOnce = 2;
constexpr base::Duration kFirstWidening = std::chrono::minutes(5);

std::size_t mostAvoided(base::Duration fails_for) {
  return kAvoidedAtOnce + std::bit_width(static_cast<std::uint64_t>(fails_for / kFirstWidening));
}

Workload wholeNamespace(const Symbol& ns) { return {ns, Symbol()}; }
bool isWholeNamespace(const Workload& workload) { return workload.controller.empty(); }

// Sorts by the number of failures, up to kOften, and then puts the oldest last failure first.
template <typename OnNode>
void sortLeastBadFirst(std::vector<OnNode>& nodes) {
  const auto badness = [](const OnNode& on) {
    return std::pair(std::min(on.failures + on.stuck, kOften), on.last);
  };
  std::stable_sort(nodes.begin(), nodes.end(),
                   [&](const OnNode& a, const OnNode& b) { return badness(a) < badness(b); });
}

template <typename Nodes>
auto findNode(Nodes& nodes, const Symbol& node) {
  return std::find_if(nodes.begin(), nodes.end(),
                      [&](const auto& each) { return each.node == node; });
}

// Forgets the failures that match `applies`, and the records that become empty.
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
  Record& record = records_[workload];
  record.first = now;
  return record;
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
  if (on.stuck > 0) return false;
  return on.failures == 0 || now - on.last >= limits_.memory ||
         (on.ready_since && now - *on.ready_since >= limits_.proof);
}

void NodeOutcomes::forgetExpired(SteadyTime now) {
  forgetWhere(records_, [&](const OnNode& on) { return isExpired(on, now); });
}

void NodeOutcomes::failed(const Workload& workload, const std::string& name, const Symbol& node,
                          Failure failure, SteadyTime now, bool sibling_runs) {
  const OnNode& on = addFailure(workload, name, node, failure, now, sibling_runs);
  // Also count it for the namespace, since an owner with a single pod cannot use its own history.
  if (on.failures - on.refused == 1 && failure != Failure::kBinding && !on.beside_success)
    addFailure(wholeNamespace(workload.ns), name, node, failure, now, false);
}

const NodeOutcomes::OnNode& NodeOutcomes::addFailure(const Workload& workload,
                                                     const std::string& name, const Symbol& node,
                                                     Failure failure, SteadyTime now,
                                                     bool sibling_runs) {
  Record& record = recordOf(workload, now);
  record.name = name;
  record.last = now;
  // For a namespace, only a success after its last failure shows that its pods can run.
  if (record.runs_on == node || isWholeNamespace(workload)) record.runs_since.reset();
  OnNode on{.node = node};
  if (const auto known = findNode(record.nodes, node); known != record.nodes.end()) {
    if (!isExpired(*known, now)) on = *known;
    record.nodes.erase(known);
  } else if (record.nodes.size() >= limits_.max_nodes) {
    record.nodes.erase(record.nodes.begin());
  }
  ++on.failures;
  if (failure == Failure::kPod || failure == Failure::kRejected) ++on.failed_pods;
  if (failure == Failure::kRejected) on.rejected = true;
  if (failure == Failure::kBinding) ++on.refused;
  const auto completion = completions_.last(workload, node);
  on.beside_success = sibling_runs || (completion && now - *completion < limits_.memory);
  on.ready_since.reset();
  on.last = now;
  return record.nodes.emplace_back(std::move(on));
}

void NodeOutcomes::waits(const Symbol& uid, Waiting pod) {
  if (!waiting_.contains(uid)) waiting_[uid] = std::move(pod);
}

bool NodeOutcomes::endWait(const Symbol& uid, SteadyTime now) {
  const auto found = waiting_.find(uid);
  if (found == waiting_.end()) return false;
  const bool too_long = now - found->second.since >= limits_.start;
  waiting_.erase(found);
  return too_long;
}

// This drops no record from a full table, because every recount would then drop more.
bool NodeOutcomes::addStuck(const Workload& workload, const Waiting& pod, SteadyTime now) {
  const auto completion = completions_.last(workload, pod.node);
  const SteadyTime stuck_at = pod.since + limits_.start;
  if (completion && *completion >= stuck_at && now - *completion < limits_.memory) return false;
  if (records_.size() >= limits_.max_workloads && !records_.contains(workload)) return false;
  Record& record = recordOf(workload, now);
  auto on = findNode(record.nodes, pod.node);
  if (on == record.nodes.end()) {
    if (record.nodes.size() >= limits_.max_nodes) return false;
    on = record.nodes.insert(on, {.node = pod.node});
  }
  if (record.runs_on == pod.node) record.runs_since.reset();
  if (record.name.empty()) record.name = pod.name;
  on->last = std::max(on->last, stuck_at);
  record.last = std::max(record.last, stuck_at);
  ++on->stuck;
  return true;
}

void NodeOutcomes::countStuckPods(SteadyTime now) {
  for (auto& [workload, record] : records_) {
    for (OnNode& on : record.nodes) on.stuck = 0;
  }
  std::set<std::pair<Workload, Symbol>> told_namespace;
  for (const auto& [uid, pod] : waiting_) {
    const base::Duration late = now - pod.since - limits_.start;
    if (late < base::Duration::zero() || !addStuck(pod.workload, pod, now)) continue;
    // A pod that lacks a Secret waits for ever: its namespace must not avoid the node for as long.
    if (late < limits_.memory && told_namespace.emplace(pod.workload, pod.node).second)
      addStuck(wholeNamespace(pod.workload.ns), pod, now);
  }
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

void NodeOutcomes::readinessChanged(const Symbol& ns, const Symbol& node, bool ready,
                                    SteadyTime now) {
  restarted(wholeNamespace(ns), node, ready, now);
  seen(wholeNamespace(ns), node, ready, now);
}

void NodeOutcomes::completed(const Workload& workload, const Symbol& node, SteadyTime now) {
  addCompletion(workload, node, now);
  addCompletion(wholeNamespace(workload.ns), node, now);
}

void NodeOutcomes::addCompletion(const Workload& workload, const Symbol& node, SteadyTime now) {
  completions_.add(workload, node, now);
  const auto found = records_.find(workload);
  if (found == records_.end()) return;
  Record& record = found->second;
  if (const auto on = findNode(record.nodes, node); on != record.nodes.end()) {
    record.nodes.erase(on);  // The workload can succeed on this node after all.
    if (record.nodes.empty()) records_.erase(found);
    return;
  }
  record.runs_on = node;
  record.runs_since = now - limits_.proof;
}

void NodeOutcomes::forgetNode(const Symbol& node) {
  forgetWhere(records_, [&](const OnNode& on) { return on.node == node; });
  std::erase_if(waiting_, [&](const auto& item) { return item.second.node == node; });
  completions_.forgetNode(node);
  accused_.erase(node);
}

bool NodeOutcomes::counts(const Workload& workload, const OnNode& on, SteadyTime now) const {
  std::size_t needed = isWholeNamespace(workload) ? limits_.witnesses : 1;
  // Earlier successes do not explain a refused binding or a pod that does not start.
  if (on.beside_success && on.failures == on.failed_pods && on.stuck == 0) needed *= kOften;
  return !isExpired(on, now) && on.failures + on.stuck >= needed;
}

bool NodeOutcomes::runsElsewhere(const Record& record, SteadyTime now) const {
  return record.runs_since && now - *record.runs_since >= limits_.proof;
}

bool NodeOutcomes::failsOnOneNode(const Workload& workload, const Record& record,
                                  SteadyTime now) const {
  return record.nodes.size() == 1 && counts(workload, record.nodes.front(), now) &&
         runsElsewhere(record, now);
}

// Refused bindings are no evidence for other workloads, since a policy may affect only some.
bool NodeOutcomes::isWitness(const Workload& workload, const Record& record, SteadyTime now) const {
  return !isWholeNamespace(workload) && failsOnOneNode(workload, record, now) &&
         record.nodes.front().failed_pods + record.nodes.front().stuck > 0;
}

void NodeOutcomes::hearWitnesses(SteadyTime now) {
  if (now < heard_until_) return;
  heard_until_ = now + kHearAgain;
  countStuckPods(now);
  forgetExpired(now);
  accused_.clear();
  std::map<Symbol, std::size_t> certain;  // failures, by node
  for (const auto& [workload, record] : records_) {
    if (isWholeNamespace(workload) || !failsOnOneNode(workload, record, now)) continue;
    const OnNode& on = record.nodes.front();
    const std::size_t pods = on.failed_pods + on.refused + on.stuck;
    if (pods == 0) continue;
    Accused& accused = accused_[on.node];
    if (isWitness(workload, record, now)) ++accused.controllers[workload.ns];
    BadNode& summary = accused.summary;
    summary.node = on.node;
    summary.pods += pods;
    // Stuck pods count as certain failures only later, since pulling a large image takes minutes.
    certain[on.node] += now - on.last >= limits_.memory ? pods : pods - on.stuck;
    summary.suspected = certain[on.node] < limits_.witnesses;
    if (++summary.controllers == 1) summary.example = record.name;
  }
  hearNamespaces(now);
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

// Reports nodes on which one namespace fails. Others do not avoid them, as its pods may be broken.
void NodeOutcomes::hearNamespaces(SteadyTime now) {
  for (const auto& [workload, record] : records_) {
    if (!isWholeNamespace(workload) || !failsOnOneNode(workload, record, now)) continue;
    const OnNode& on = record.nodes.front();
    if (on.failed_pods < limits_.witnesses) continue;
    BadNode& summary = accused_[on.node].summary;
    if (summary.pods >= limits_.witnesses) continue;
    summary = {on.node, Scope::kNamespaces, on.failed_pods, 0, record.name, true};
  }
}

bool NodeOutcomes::avoidedByNamespace(const Accused& accused, const Symbol& ns) const {
  const auto of = accused.controllers.find(ns);
  return of != accused.controllers.end() && of->second >= limits_.witnesses;
}

std::vector<NodeOutcomes::OnNode> NodeOutcomes::ownNodes(const Workload& workload,
                                                         SteadyTime now) const {
  std::vector<OnNode> nodes;
  const auto found = records_.find(workload);
  if (found == records_.end()) return nodes;
  const Record& record = found->second;
  std::copy_if(record.nodes.begin(), record.nodes.end(), std::back_inserter(nodes),
               [&](const OnNode& on) { return counts(workload, on, now); });
  sortLeastBadFirst(nodes);
  const bool runs = !isWholeNamespace(workload) && runsElsewhere(record, now);
  // Refusals and rejections are certain evidence. A stuck pod may only be pulling its image.
  const auto doubtful = [&](const OnNode& on) {
    return on.refused == 0 && !on.rejected && (!runs || on.failures == 0 || on.beside_success);
  };
  auto doubts = static_cast<std::size_t>(std::count_if(nodes.begin(), nodes.end(), doubtful));
  const std::size_t most = mostAvoided(now - record.first);
  for (auto on = nodes.begin(); doubts > most; --doubts)
    on = nodes.erase(std::find_if(on, nodes.end(), doubtful));
  return nodes;
}

std::vector<Symbol> NodeOutcomes::avoidedBy(const Workload& workload, SteadyTime now) {
  if (empty()) return {};
  hearWitnesses(now);
  std::vector<OnNode> avoided = ownNodes(workload, now);
  const auto add = [&](const Symbol& node) {
    if (findNode(avoided, node) == avoided.end()) avoided.push_back({.node = node});
  };
  for (const OnNode& on : ownNodes(wholeNamespace(workload.ns), now)) add(on.node);
  for (const auto& [node, accused] : accused_) {
    if (accused.summary.avoided_by == Scope::kAll || avoidedByNamespace(accused, workload.ns))
      add(node);
  }
  sortLeastBadFirst(avoided);
  std::vector<Symbol> nodes;
  for (OnNode& on : avoided) nodes.push_back(std::move(on.node));
  return nodes;
}

void NodeOutcomes::addRefusedNodes(const Workload& workload, SteadyTime now,
                                   std::set<Symbol>& nodes) const {
  const auto record = records_.find(workload);
  if (record == records_.end()) return;
  for (const OnNode& on : record->second.nodes) {
    if (on.refused > 0 && !isExpired(on, now)) nodes.insert(on.node);
  }
}

std::vector<NodeOutcomes::BadNode> NodeOutcomes::badNodes(SteadyTime now) {
  std::vector<BadNode> bad;
  hearWitnesses(now);
  for (const auto& [node, accused] : accused_) {
    if (accused.summary.pods >= limits_.witnesses) bad.push_back(accused.summary);
  }
  return bad;
}

std::vector<NodeOutcomes::Remembered> NodeOutcomes::on(const Symbol& node, SteadyTime now) {
  hearWitnesses(now);
  std::vector<Remembered> all;
  for (const auto& [workload, record] : records_) {
    const auto on = findNode(record.nodes, node);
    if (on == record.nodes.end() || !counts(workload, *on, now)) continue;
    all.push_back({isWholeNamespace(workload) ? "Namespace " + workload.ns.str() : record.name,
                   on->failures + on->stuck, now - on->last, isWitness(workload, record, now)});
  }
  return all;
}

std::vector<NodeOutcomes::Saved> NodeOutcomes::save(SteadyTime now) const {
  std::vector<Saved> all;
  for (const auto& [workload, record] : records_) {
    Saved& saved = all.emplace_back();
    saved.workload = workload;
    saved.name = record.name;
    saved.fails_for = now - record.first;
    for (const OnNode& on : record.nodes) {
      if (isExpired(on, now)) continue;
      saved.nodes.push_back({on.node, on.failures, on.failed_pods, on.refused, now - on.last,
                             on.rejected, on.beside_success});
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
      record.nodes.push_back({on.node, on.failures, on.failed_pods, on.refused, now - on.age,
                              on.rejected, on.beside_success});
    }
    record.first = now - each.fails_for;
    record.last = record.nodes.back().last;
    record.runs_on = each.runs_on;
    if (!each.runs_on.empty()) record.runs_since = now - each.runs_for;
  }
}

}  // namespace stowage::scheduling
