// GroupWithAgents runs a sharded group whose hooks take time, with one leader in each shard.
#pragma once

#include <map>
#include <string>

#include "testing/statefulgroup/group_harness.h"
#include "testing/statefulgroup/simulated_agents.h"
#include "testing/statefulgroup/simulated_objects.h"

namespace stowage::testing {

class GroupWithAgents : public GroupHarness {
 public:
  GroupWithAgents() {
    for (const char* name : {"join", "leave", "removeShard", "switchover"})
      spec["agent"][name] = {{"command", {"true"}}, {"timeoutSeconds", 3600}};
    hooks.answer = [this](const statefulgroup::HookRequest& request) { return answer(request); };
  }

  void apply() { cluster.putGroup("db", spec); }

  // Elects a member in each shard that has no leader.
  void electLeaders() {
    std::map<std::string, std::string> candidates;
    for (const std::string& pod : pods()) {
      if (cluster.serves(pod)) candidates.try_emplace(shardOf(pod), pod);
    }
    for (const std::string& pod : pods()) {
      if (roleOf(pod) == "leader") candidates.erase(shardOf(pod));
    }
    for (const auto& [shard, pod] : candidates) cluster.setRole(pod, "leader", ++terms_[shard]);
    for (const std::string& pod : pods()) {
      if (cluster.serves(pod) && roleOf(pod).empty())
        cluster.setRole(pod, "follower", terms_[shardOf(pod)]);
    }
  }

  // Runs the operator and the cluster for `seconds`. The clock advances by five seconds whenever
  // neither has anything left to do.
  void runFor(int seconds) {
    for (int passed = 0; passed < seconds; passed += 5) {
      electLeaders();
      settle();
      clock.advance(std::chrono::seconds(5));
      agents.update();
    }
  }

  [[nodiscard]] std::string roleOf(const std::string& pod) const {
    return textAt(*cluster.find(statefulgroup::Resource::kPods, pod),
                  "/metadata/labels/stowage.dev~1role");
  }

  SimulatedAgents agents{cluster, clock};
  Json spec =
      groupSpec(2, 2,
                withClaims({{"shardScaleInPolicy", "Allow"},
                            {"consensus", {{"type", "PrimaryReplica"}}},
                            {"persistentVolumeClaimRetentionPolicy", {{"whenScaled", "Delete"}}}}));
  // While this is true, calls reach the agents, but their answers do not arrive.
  bool calls_time_out = false;

 private:
  static std::string shardOf(const std::string& pod) { return pod.substr(0, pod.rfind('-')); }

  statefulgroup::HookAnswer answer(const statefulgroup::HookRequest& request) {
    using statefulgroup::HookVerb;
    statefulgroup::HookAnswer reply;
    if (request.verb == HookVerb::kSwitchover) {
      reply = switchOver(request);
    } else if (request.verb != HookVerb::kPostRestart && request.verb != HookVerb::kPreDisruption) {
      reply = agents.ask(request);
    }
    if (calls_time_out) return {statefulgroup::HookAnswer::Kind::kFailed, "timeout"};
    return reply;
  }

  statefulgroup::HookAnswer switchOver(const statefulgroup::HookRequest& request) {
    using Kind = statefulgroup::HookAnswer::Kind;
    if (agents.delaysSwitchover(request.agent)) return {Kind::kWorking, "another hook is running"};
    if (!cluster.serves(request.shard.candidate))
      return {Kind::kRefused, "no member can take over"};
    int& term = terms_[shardOf(request.shard.candidate)];
    cluster.setRole(request.agent.meta.name.str(), "follower", term);
    cluster.setRole(request.shard.candidate, "leader", ++term);
    return {};
  }

  // Each shard counts its own election terms, so that no follower is ahead of its leader.
  std::map<std::string, int> terms_;
};

}  // namespace stowage::testing
