#include "testing/statefulgroup/simulated_agents.h"

#include <utility>

#include "testing/statefulgroup/simulated_objects.h"

namespace stowage::testing {

using statefulgroup::HookAnswer;
using statefulgroup::HookRequest;
using statefulgroup::HookVerb;

namespace {

// Returns 1 for "db-1-0".
int shardIndexOf(const std::string& pod) { return std::stoi(pod.substr(pod.find('-') + 1)); }

const Json* runningPod(const SimulatedCluster& cluster, const std::string& name,
                       const std::string& uid) {
  const Json* pod = cluster.find(statefulgroup::Resource::kPods, name);
  const bool runs = pod != nullptr && textAt(*pod, "/metadata/uid") == uid &&
                    textAt(*pod, "/status/phase") == "Running" && !isOnLostNode(*pod);
  return runs ? pod : nullptr;
}

std::string containersOf(const Json& pod) {
  return textAt(pod, "/status/containerStatuses/0/containerID");
}

}  // namespace

bool SimulatedAgents::areOpposite(const Run& first, const Run& second) {
  const bool same_shard = shardIndexOf(first.pod) == shardIndexOf(second.pod);
  if (first.verb == HookVerb::kRemoveShard)
    return second.verb != HookVerb::kLeave && (same_shard || second.adds_shard);
  return first.verb == HookVerb::kJoin && second.verb == HookVerb::kLeave &&
         first.subject == second.subject;
}

void SimulatedAgents::update() {
  for (auto& [uid, agent] : agents_) {
    if (!agent.running) continue;
    const Json* pod = runningPod(cluster_, agent.running->pod, uid);
    if (pod == nullptr || containersOf(*pod) != agent.running->containers) {
      agent.running.reset();
    } else if (agent.running->ends <= clock_.now()) {
      finish(agent);
    }
  }
}

void SimulatedAgents::finish(Agent& agent) {
  const Run run = *std::exchange(agent.running, std::nullopt);
  if (!run.succeeds) {
    agent.failed = run;
    return;
  }
  agent.finished.insert(run.key);
  if (run.verb == HookVerb::kLeave) members.erase(run.subject);
  if (run.verb == HookVerb::kRemoveShard)
    std::erase_if(members, [&](const std::string& member) {
      return shardIndexOf(member) == shardIndexOf(run.pod);
    });
  // As in the Valkey recipe, `join` does nothing in a shard that is about to be removed.
  if (run.verb == HookVerb::kJoin && run.in_wanted_shard) members.insert(run.subject);
  if (run.adds_shard) emptied_shards.erase(shardIndexOf(run.pod));
}

void SimulatedAgents::start(Agent& agent, const HookRequest& request, const std::string& key) {
  const Outcome decided = outcome ? outcome(request) : Outcome();
  const std::string pod = request.agent.meta.name.str();
  const Run run{.verb = request.verb,
                .pod = pod,
                .subject = request.subject.meta.name.str(),
                .key = key,
                .containers = containersOf(*cluster_.find(statefulgroup::Resource::kPods, pod)),
                .adds_shard = request.verb == HookVerb::kJoin && request.shard.new_shard,
                .in_wanted_shard = shardIndexOf(pod) < request.shard.desired_shards,
                .succeeds = decided.succeeds,
                .ends = clock_.now() + decided.takes};
  started.push_back(std::string(text(run.verb)) + " " + run.subject);
  for (const auto& [uid, other] : agents_) {
    if (other.running && (areOpposite(run, *other.running) || areOpposite(*other.running, run)))
      violations.push_back("I17 " + started.back() + " starts while " +
                           std::string(text(other.running->verb)) + " runs in " +
                           other.running->pod);
  }
  if (run.verb == HookVerb::kJoin) joined_since_removal_.insert(shardIndexOf(pod));
  if (run.verb == HookVerb::kRemoveShard) {
    emptied_shards.insert(shardIndexOf(pod));
    joined_since_removal_.erase(shardIndexOf(pod));
  }
  agent.failed.reset();
  agent.running = run;
  if (run.ends <= clock_.now()) finish(agent);
}

bool SimulatedAgents::delaysSwitchover(const kubeapi::MemberPod& pod) {
  update();
  return of_version_0_4 && agents_[pod.meta.uid.str()].running;
}

// This mirrors the logic of HookRunner::answer() in cmd/agent.
HookAnswer SimulatedAgents::ask(const HookRequest& request) {
  using Kind = HookAnswer::Kind;
  update();
  const Json* pod =
      runningPod(cluster_, request.agent.meta.name.str(), request.agent.meta.uid.str());
  if (pod == nullptr) return {Kind::kFailed, "connection refused"};
  Agent& agent = agents_[request.agent.meta.uid.str()];
  const std::string key = std::string(text(request.verb)) + " " + request.subject.meta.name.str() +
                          " " + request.operation_id;
  const bool has_failure = agent.failed && agent.failed->key == key &&
                           clock_.now() - agent.failed->ends < std::chrono::seconds(15);
  if (!agent.running && !has_failure && !agent.finished.contains(key)) {
    if (request.shard.cancelled && !of_version_0_4)
      return {Kind::kRefused, "the hook is not running"};
    const std::string hook =
        request.verb == HookVerb::kRemoveShard ? "removeShard" : std::string(text(request.verb));
    if (textAt(*pod, "/metadata/annotations/stowage.dev~1agent").find('"' + hook + '"') ==
        std::string::npos)
      return {Kind::kWorking, "agent." + hook + " has not reached this pod yet"};
    start(agent, request, key);
  }
  if (agent.finished.contains(key)) {
    const std::string subject = request.subject.meta.name.str();
    if (request.verb == HookVerb::kLeave && !request.shard.cancelled && members.contains(subject))
      violations.push_back("the operator relies on a leave of " + subject +
                           ", which has joined since");
    if (request.verb == HookVerb::kRemoveShard && !request.shard.cancelled &&
        joined_since_removal_.contains(shardIndexOf(subject)))
      violations.push_back("the operator relies on removeShard in " + subject +
                           ", although a join has run in that shard since");
    return {};
  }
  if (agent.running)
    return {.kind = Kind::kWorking,
            .message = "the hook is running",
            .allows_switchover = !of_version_0_4};
  agent.failed.reset();
  return {Kind::kRefused, "exit code 1"};
}

}  // namespace stowage::testing
