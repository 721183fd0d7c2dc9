#include "testing/statefulgroup/hook_explorer.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <unordered_set>
#include <utility>

#include "testing/statefulgroup/end_state.h"
#include "testing/statefulgroup/state_text.h"

namespace stowage::testing {

using statefulgroup::Resource;
using std::chrono::seconds;

namespace {

constexpr seconds kStepDuration(3);
constexpr seconds kHookDuration(4);
// `join` and `removeShard` outlast the steps that the operator needs to start an opposite hook.
constexpr seconds kLongHookDuration(7);
// This exceeds all timeouts of the operator, but not the time limit of the agents' hooks.
constexpr seconds kAllTimeouts(610);
// A wait may begin only after another has timed out.
constexpr int kMaxTimeouts = 3;
// How long the group is left alone each time that it has stopped changing without a fault.
constexpr std::array<seconds, 5> kPauses = {seconds(5), seconds(30), seconds(60), seconds(300),
                                            kAllTimeouts};
constexpr int kMaxStepsOfRun = 300;

constexpr std::array<const char*, 15> kFaultNames = {
    "revert",           "restart",      "crash",          "lost answer",
    "fast hook",        "lost pod",     "slow hooks",     "long leave",
    "failing hooks",    "lost answers", "refused record", "refused patches",
    "unreachable node", "drain",        "unready pod"};

std::string refuseRecord(const Json& pod) {
  const bool has_record = !textAt(pod, "/metadata/annotations/stowage.dev~1last-hook").empty();
  return has_record ? "denied by the policy" : "";
}

std::string refusePatch(const Json& pod) {
  return textAt(pod, "/metadata/uid").empty() ? "" : "denied by the policy";
}

}  // namespace

HookExplorer::HookExplorer(const Story& story, std::vector<HookFault> faults,
                           std::vector<Wait> waits)
    : faults_(std::move(faults)), waits_(std::move(waits)) {
  spec["agent"]["preDisruption"] = spec["agent"]["join"];
  spec["agent"]["role"] = {{"command", {"true"}}};
  spec["healthGates"]["timeoutSeconds"] = 300;
  spec.merge_patch(story.before);
  apply();
  runFor(15);
  // A scale-in then removes a leader in the first shard, and a follower in the second.
  if (cluster.serves("db-0-1")) agents.switch_over("db-0-0", "db-0-1");
  runFor(5);
  agents.started.clear();
  before_ = spec;
  before_.merge_patch(story.with_revert);
  spec.merge_patch(story.edit);
  edited_ = spec;
  apply();
  cluster.on_write = [this, judge = cluster.on_write](
                         const std::string& verb, const SimulatedCluster::Key& object,
                         const Json& body, const SimulatedCluster& before) {
    judge(verb, object, body, before);
    if (object.first == Resource::kPods && (verb == "evict" || verb == "remove"))
      checkRemoval(object.second);
  };
}

// Checks I8 and I14 against the simulated application, which InvariantChecker does not know.
void HookExplorer::checkRemoval(const std::string& pod) {
  agents.update();
  const bool may_receive = cluster.serves(pod) && agents.members.contains(pod);
  // An agent that stays silent cannot be told from one that has stopped.
  if (const std::string agent = agents.agentOfRunningLeave(pod);
      !agent.empty() && !lasts(HookFault::kLostAnswers) && (agent == pod || may_receive))
    fail(pod + " is removed while a leave is running in " + agent);
  const Json& wanted = course_.is_reverted ? before_ : edited_;
  const std::string shard = pod.substr(0, pod.rfind('-') + 1);
  if (!cluster.serves(pod) || std::stoi(shard.substr(3)) >= wanted["shards"].get<int>()) return;
  if (std::stoi(pod.substr(shard.size())) >= wanted["replicas"].get<int>() &&
      agents.members.contains(pod))
    fail("I8 " + pod + " is removed before it has left");
  const auto is_peer = [&](const std::string& other) {
    return other != pod && other.starts_with(shard);
  };
  if (roleOf(pod) != "leader" || std::ranges::none_of(pods(), is_peer)) return;
  // A switchover that has hung beyond its timeout can end after the last role probe. The operator
  // can know as little of that as of any other election.
  if (std::ranges::contains(followers_while_hooks_hung_, pod)) {
    ++excused_;
  } else {
    fail("I14 " + pod + " is removed while it leads");
  }
}

bool HookExplorer::lasts(HookFault kind) const {
  return std::ranges::any_of(course_.lasting,
                             [&](const Fault& fault) { return fault.kind == kind; });
}

HookExplorer::Snapshot HookExplorer::save() {
  return {cluster, view, agents, reconciler().memoryOf("ns/db"), terms, clock.now(), course_};
}

void HookExplorer::load(const Snapshot& snapshot) {
  cluster = snapshot.cluster;
  view = snapshot.view;
  agents = snapshot.agents;
  terms = snapshot.terms;
  course_ = snapshot.course;
  clock.advance(snapshot.now - clock.now());
  restart();
  reconciler().memoryOf("ns/db") = snapshot.memory;
  hooks.asked.clear();
  events.lines.clear();
  takeRemovals();
}

std::size_t HookExplorer::fingerprint() {
  std::string text =
      stateTextOf(cluster) + stateTextOf(reconciler().memoryOf("ns/db").hooks) + agents.describe() +
      fmt::format("{}{}{}", course_.timeouts, course_.is_reverted, course_.has_lost_record);
  for (const Fault& fault : course_.lasting)
    text += fmt::format(" {}{}", static_cast<int>(fault.kind), fault.pod);
  return std::hash<std::string>{}(withoutTimesAndUids(text));
}

void HookExplorer::fail(const std::string& what) {
  if (violation_.empty()) violation_ = what + ", after:" + course_.log + "\n" + status().dump();
}

void HookExplorer::applyLastingFaults() {
  agents.hooks_hang = lasts(HookFault::kSlowHooks);
  cluster.policy = nullptr;
  if (lasts(HookFault::kRefusedRecord)) cluster.policy = refuseRecord;
  if (lasts(HookFault::kRefusedPatches)) cluster.policy = refusePatch;
  unready.clear();
  for (const Fault& fault : course_.lasting) {
    if (fault.kind == HookFault::kUnreachableNode) unready.insert(fault.pod);
  }
  hanging = unschedulable = unready;
  for (const std::string& pod : pods()) cluster.mark(pod, kCutOff, unready.contains(pod));
  for (const Fault& fault : course_.lasting) {
    if (fault.kind == HookFault::kUnreadyPod) unready.insert(fault.pod);
  }
  for (const std::string& pod : pods()) {
    if (!lasts(HookFault::kLongLeave) || agents.agentOfRunningLeave(pod) != pod) continue;
    agents.hooks_hang = true;
    unready.insert(pod);
  }
}

void HookExplorer::restartOperator() {
  const statefulgroup::GroupCalls& calls = reconciler().memoryOf("ns/db").hooks;
  for (const auto& [replica, member] : calls.members) {
    const statefulgroup::HookCall* call = calls.recordedIn(replica);
    if (call != nullptr && call->verb != statefulgroup::HookVerb::kRemoveShard &&
        member.annotation.empty())
      course_.has_lost_record = true;
  }
  restart();
}

void HookExplorer::step(std::optional<HookFault> fault, int writes) {
  followers_while_hooks_hung_ = agents.hooks_hang ? pods() : std::vector<std::string>();
  std::erase_if(followers_while_hooks_hung_,
                [&](const std::string& pod) { return roleOf(pod) == "leader"; });
  applyLastingFaults();
  agents.outcome = [this, fault](const statefulgroup::HookRequest& request) {
    const bool is_long = request.verb == statefulgroup::HookVerb::kJoin ||
                         request.verb == statefulgroup::HookVerb::kRemoveShard;
    const seconds takes = is_long ? kLongHookDuration : kHookDuration;
    return SimulatedAgents::Outcome{fault == HookFault::kFastHook ? seconds(0) : takes,
                                    !lasts(HookFault::kFailingHooks)};
  };
  calls_time_out = fault == HookFault::kLostAnswer || lasts(HookFault::kLostAnswers);
  if (fault == HookFault::kCrash) cluster.crashAfter(writes);
  try {
    pass();
  } catch (const OperatorCrash&) {
    restartOperator();
  }
  cluster.crashAfter(std::nullopt);
  kubelet();
  // A drain ends with the eviction. The next pod gets another node.
  std::erase_if(course_.lasting, [&](const Fault& lasting) {
    if (lasting.kind != HookFault::kDrain) return false;
    cluster.drain(lasting.pod);
    if (!uidOf(lasting.pod).empty() && !cluster.isTerminating(lasting.pod)) return false;
    view.nodes["node-of-" + lasting.pod].unschedulable = false;
    return true;
  });
  if (course_.lasting.empty()) course_.timeouts = 0;
  clock.advance(kStepDuration);
  agents.update();
  electLeaders();
  most_steps_ = std::max(most_steps_, ++course_.steps);
  course_.log += " .";
  for (const std::string& hook : std::exchange(agents.started, {}))
    course_.log += " (" + hook + ")";
  for (const std::string& violation : checker.violations()) fail(violation);
  for (const std::string& violation : std::exchange(agents.violations, {})) {
    // An agent that stays silent cannot be told from one that has stopped.
    const bool is_unavoidable =
        (course_.has_lost_record && violation.starts_with("I17")) ||
        (lasts(HookFault::kLostAnswers) && violation.starts_with(SimulatedAgents::kCutsLeaveShort));
    excused_ += is_unavoidable ? 1 : 0;
    if (!is_unavoidable) fail(violation);
  }
}

void HookExplorer::inject(const Fault& fault) {
  course_.log += fmt::format(" [{} {}]", kFaultNames.at(static_cast<std::size_t>(fault.kind)),
                             fault.writes > 0 ? std::to_string(fault.writes) : fault.pod);
  switch (fault.kind) {
    case HookFault::kRevert:
      course_.is_reverted = !course_.is_reverted;
      return cluster.putGroup("db", course_.is_reverted ? before_ : edited_);
    case HookFault::kRestart:
      return restartOperator();
    case HookFault::kCrash:
    case HookFault::kLostAnswer:
    case HookFault::kFastHook:
      return step(fault.kind, fault.writes);
    case HookFault::kLostPod:
      cluster.end(fault.pod, "Failed");
      return agents.update();
    case HookFault::kUnreachableNode:
      view.nodes["node-of-" + fault.pod].state = statefulgroup::ObservedNode::State::kUnreachable;
      view.nodes["node-of-" + fault.pod].since = clock.wallNow();
      cluster.setReady(fault.pod, false);
      break;
    case HookFault::kUnreadyPod:
      cluster.setReady(fault.pod, false);
      break;
    case HookFault::kDrain:
      view.nodes["node-of-" + fault.pod].unschedulable = true;
      break;
    default:
      break;
  }
  course_.lasting.insert(fault);
}

std::vector<HookExplorer::Fault> HookExplorer::faultsAt(const Snapshot& snapshot) const {
  std::vector<Fault> all;
  for (const HookFault kind : faults_) {
    if (kind == HookFault::kCrash) {
      for (int writes = 1; writes < snapshot.next_writes; ++writes)
        all.push_back({kind, {}, writes});
    } else if (kind == HookFault::kLostPod || kind >= HookFault::kUnreachableNode) {
      for (const std::string& pod : snapshot.cluster.names(Resource::kPods)) {
        if (textAt(*snapshot.cluster.find(Resource::kPods, pod), "/status/phase") == "Running")
          all.push_back({kind, pod});
      }
    } else {
      all.push_back({kind});
    }
  }
  std::erase_if(all, [&](const Fault& fault) { return snapshot.course.lasting.contains(fault); });
  return all;
}

std::string HookExplorer::difference() const {
  if (std::string found = differenceFromSpec(cluster); !found.empty()) return found;
  return condition("Ready") == "True/AllReady" ? agents.differenceFromPods()
                                               : "the group is not Ready";
}

bool HookExplorer::isWaitExplained() const {
  const std::string shown = status().dump();
  return difference().empty() || std::ranges::any_of(waits_, [&](const Wait& wait) {
           return lasts(wait.fault) && shown.find(wait.text) != std::string::npos;
         });
}

// The group has stopped changing, or runs in a circle. Returns false if the run has ended.
bool HookExplorer::passTime(int& stalls) {
  course_.log += " |";
  if (course_.lasting.empty()) {
    const std::string found = difference();
    if (!found.empty() && stalls < std::ssize(kPauses)) {
      clock.advance(kPauses.at(stalls++));
      return true;
    }
    checker.judgeAtRest(cluster);
    for (const std::string& violation : checker.violations()) fail(violation);
    if (!found.empty()) fail("without a fault, " + found + " for ever");
    return false;
  }
  if (course_.timeouts == 0 || !isWaitExplained()) {
    if (course_.timeouts++ == kMaxTimeouts) fail("the status does not explain why " + difference());
    clock.advance(kAllTimeouts);
    return true;
  }
  course_.log += " [the faults end]";
  course_.lasting.clear();
  course_.timeouts = 0;
  view.nodes.clear();
  return true;
}

// Runs without further faults until the spec or a covered state is reached. Returns the states at
// which faults are yet to be tried.
std::vector<HookExplorer::Snapshot> HookExplorer::runToEnd(int faults_left) {
  std::vector<Snapshot> snapshots;
  std::unordered_set<std::size_t> of_run;
  std::unordered_set<std::size_t> since_pause;
  for (int steps = 0, stalls = 0; violation_.empty(); ++steps) {
    if (steps == kMaxStepsOfRun) fail("the group never comes to rest");
    const std::size_t state = fingerprint();
    if (const auto known = covered_.find(state);
        known != covered_.end() && known->second >= faults_left)
      break;
    if (!since_pause.insert(state).second) {
      since_pause.clear();
      if (!passTime(stalls)) break;
      step();
      continue;
    }
    const bool is_saved = of_run.insert(state).second && faults_left > 0;
    if (is_saved) snapshots.push_back(save());
    const int writes = cluster.writes();
    step();
    if (is_saved) snapshots.back().next_writes = cluster.writes() - writes;
  }
  for (const std::size_t state : of_run) covered_[state] = faults_left;
  return snapshots;
}

void HookExplorer::search(int faults_left) {
  for (const Snapshot& snapshot : runToEnd(faults_left)) {
    for (const Fault& fault : faultsAt(snapshot)) {
      if (!violation_.empty()) return;
      load(snapshot);
      inject(fault);
      search(faults_left - 1);
    }
  }
}

std::string HookExplorer::explore(int max_faults) {
  search(max_faults);
  return violation_;
}

}  // namespace stowage::testing
