// AgentWorld extends the fixture OperatorWorld with fake agents for the StatefulGroup "db". An
// agent is the HTTP server in a pod that answers the operator's hook calls. Each pod created from
// withAgents() gets its own IP address, on which the fixture's server listens. The operator
// authenticates with service account tokens.
#pragma once

#include <functional>
#include <mutex>
#include <string>
#include <vector>

#include "integration/operator/operator_world.h"
#include "testing/http/scripted_server.h"

namespace stowage::testing {

class AgentWorld : public OperatorWorld {
 protected:
  AgentWorld();
  void SetUp() override;

  // Returns a spec patch that connects the pods to the fake agents, merged with `more`.
  static Json withAgents(Json more = Json::object());
  // Returns the `http` settings for a hook that calls the fake agents.
  [[nodiscard]] Json http(int timeout_seconds = 2) const {
    return {{"port", agents_.port()}, {"timeoutSeconds", timeout_seconds}};
  }

  // A callback that decides how a pod's agent answers a hook call. It returns "yes" (200), "" (no
  // response), "wait: reason" (202), or any other text as a refusal (409). Without a callback,
  // agents answer "yes". docs/reference/hooks.md lists the verbs.
  using Answers = std::function<std::string(const std::string& verb, const std::string& pod)>;
  void answer(Answers answers);
  // Returns the hook calls since the last call of this function, in order. An entry looks like
  // "switchover db-0-2".
  std::vector<std::string> takeAsked();
  // Returns how often this request was made since the last takeAsked().
  int count(const std::string& question);

  // Makes the agents report the member with this ordinal as the leader, in a new term. Initially,
  // ordinal 0 is the leader.
  void elect(int ordinal);
  // Sets the pod's role label, as the operator does.
  void setRole(const std::string& pod, const std::string& role);
  std::string reason(int shard = 0);
  // Waits for an event of the group whose note contains `words`.
  void awaitEvent(const std::string& reason, const std::string& words);

 private:
  void serve(const ReceivedRequest& request, Reply& reply);

  std::mutex mutex_;  // Guards the fields below.
  Answers answers_;
  int leader_ = 0;
  int term_ = 1;
  std::vector<std::string> asked_;
  ScriptedServer agents_;
};

}  // namespace stowage::testing
