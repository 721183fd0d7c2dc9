// AgentWorld: an OperatorWorld in which the test plays the agents of group "db". Each pod of a spec
// from withAgents() has an address of its own, where a server of the test listens. The operator
// sends tokens of a service account.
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

  // Returns a spec patch that gives the pods agents, merged with `more`.
  static Json withAgents(Json more = Json::object());
  // The settings of a hook that calls these agents.
  [[nodiscard]] Json http(int timeout_seconds = 2) const {
    return {{"port", agents_.port()}, {"timeoutSeconds", timeout_seconds}};
  }

  // Returns the answer of the pod's agent: "yes" (200), "" (no response), "wait: reason" (202), or
  // any other text as a refusal (409). docs/reference/hooks.md lists the verbs. The default is
  // "yes".
  using Answers = std::function<std::string(const std::string& verb, const std::string& pod)>;
  void answer(Answers answers);
  // The requests to the agents since the last call, in order: "switchover db-0-2".
  std::vector<std::string> takeAsked();
  // Returns how often this request was made since the last takeAsked().
  int count(const std::string& question);

  // From now on the agents report this leader, in the next term. At first ordinal 0 leads.
  void elect(int ordinal);
  // Writes the role on the pod, as the operator does.
  void setRole(const std::string& pod, const std::string& role);
  std::string reason(int shard = 0);
  // Waits for an event of the group whose note contains `words`.
  void awaitEvent(const std::string& reason, const std::string& words);

 private:
  void serve(const ReceivedRequest& request, Reply& reply);

  std::mutex mutex_;  // guards what follows
  Answers answers_;
  int leader_ = 0;
  int term_ = 1;
  std::vector<std::string> asked_;
  ScriptedServer agents_;
};

}  // namespace stowage::testing
