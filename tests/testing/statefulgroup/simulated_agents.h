// SimulatedAgents simulates the stowage-agent in each pod, which runs hooks for the operator. Hooks
// take time, and change which members and shards belong to the simulated application. Whenever a
// hook starts, the class checks that no opposite hook is running, such as `join` and `leave` for
// the same member (I17 in docs/reference/statefulgroup.md). Not thread safe.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/clock.h"
#include "testing/statefulgroup/simulated_cluster.h"

namespace stowage::testing {

class SimulatedAgents {
 public:
  struct Outcome {
    base::Duration takes{};
    bool succeeds = true;
  };

  // Both arguments must outlive this object.
  SimulatedAgents(const SimulatedCluster& cluster, const base::Clock& clock)
      : cluster_(cluster), clock_(clock) {}

  // Answers `join`, `leave` and `removeShard`.
  statefulgroup::HookAnswer ask(const statefulgroup::HookRequest& request);
  // Returns whether the pod's agent would delay a switchover until another hook has ended.
  [[nodiscard]] bool delaysSwitchover(const kubeapi::MemberPod& pod);
  // Finishes the hooks whose time is over, and forgets those whose containers have stopped.
  void update();

  // Decides how a hook that starts now will end. By default it succeeds at once.
  std::function<Outcome(const statefulgroup::HookRequest&)> outcome;
  // Simulates agents of version 0.4.0. They ignore a request's `cancelled` field, and run a
  // switchover only after other hooks have ended.
  bool of_version_0_4 = false;

  std::vector<std::string> started;  // For example "join db-1-0".
  std::vector<std::string> violations;
  // The members that have joined and not left, by pod name.
  std::set<std::string> members;
  // The shards in which removeShard has started, and that no `join` hook has added again since.
  std::set<int> emptied_shards;

 private:
  struct Run {
    statefulgroup::HookVerb verb{};
    std::string pod;
    std::string subject;
    std::string key;
    std::string containers;  // A restart of the containers changes this text.
    bool adds_shard = false;
    bool in_wanted_shard = false;
    bool succeeds = true;
    base::SteadyTime ends{};
  };
  struct Agent {
    std::optional<Run> running;
    // The last failed run. It is kept until a call has returned the failure.
    std::optional<Run> failed;
    std::set<std::string> finished;
  };

  void start(Agent& agent, const statefulgroup::HookRequest& request, const std::string& key);
  void finish(Agent& agent);
  static bool areOpposite(const Run& first, const Run& second);

  const SimulatedCluster& cluster_;
  const base::Clock& clock_;
  std::map<std::string, Agent> agents_;  // By the UID of the pod.
  std::set<int> joined_since_removal_;   // The shards in which `join` started after removeShard.
};

}  // namespace stowage::testing
