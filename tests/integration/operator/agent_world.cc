#include "integration/operator/agent_world.h"

#include <gmock/gmock.h>

#include <algorithm>
#include <cstdio>

#include "base/text.h"

namespace stowage::testing {

namespace {

// Derives the pod's name from its IP address, which tests/tools/hollow_status.py assigns.
std::string podAt(const std::string& host) {
  int shard = 0;
  int ordinal = 0;
  if (std::sscanf(host.c_str(), "127.0.%d.1%d", &shard, &ordinal) != 2) return "nobody";
  return "db-" + std::to_string(shard) + "-" + std::to_string(ordinal);
}

std::string messageOf(std::string_view text) {
  return "{\"message\":" + base::jsonString(text) + "}";
}

}  // namespace

AgentWorld::AgentWorld()
    : agents_([] {
        ServerOptions options;
        options.everywhere = true;
        return options;
      }()) {
  agents_.onRequest(
      [this](const ReceivedRequest& request, Reply& reply) { serve(request, reply); });
}

void AgentWorld::SetUp() {
  OperatorWorld::SetUp();
  operator_.reset();
  operator_ = startOperator(
      {"--leader-elect=false", "--hook-service-account=stowage-system:stowage-operator"});
  ASSERT_TRUE(operator_->waitReady());
}

Json AgentWorld::withAgents(Json more) {
  Json spec = {{"template", {{"metadata", {{"annotations", {{"example.test/agents", "here"}}}}}}}};
  spec.merge_patch(more);
  return spec;
}

void AgentWorld::answer(Answers answers) {
  const std::scoped_lock lock(mutex_);
  answers_ = std::move(answers);
}

std::vector<std::string> AgentWorld::takeAsked() {
  const std::scoped_lock lock(mutex_);
  return std::exchange(asked_, {});
}

int AgentWorld::count(const std::string& question) {
  const std::scoped_lock lock(mutex_);
  return static_cast<int>(std::count(asked_.begin(), asked_.end(), question));
}

void AgentWorld::serve(const ReceivedRequest& request, Reply& reply) {
  const std::string pod = podAt(request.header("host"));
  const std::string verb = request.target.substr(request.target.rfind('/') + 1);
  if (verb == "role") {
    const std::scoped_lock lock(mutex_);
    const bool leads = pod.ends_with("-" + std::to_string(leader_));
    reply.json(200, Json{{"role", leads ? "leader" : "follower"}, {"term", term_}}.dump());
    return;
  }
  Answers answers;
  {
    const std::scoped_lock lock(mutex_);
    asked_.push_back(verb + " " + pod);
    answers = answers_;
  }
  const std::string text = answers ? answers(verb, pod) : "yes";
  if (text.empty()) {
    stall()(request, reply);
  } else if (text == "yes") {
    reply.json(200, "{}");
  } else {
    reply.json(text.starts_with("wait: ") ? 202 : 409, messageOf(text));
  }
}

void AgentWorld::elect(int ordinal) {
  const std::scoped_lock lock(mutex_);
  leader_ = ordinal;
  ++term_;
}

void AgentWorld::setRole(const std::string& pod, const std::string& role) {
  setLabel(pod, "stowage.dev/role", role);
}

std::string AgentWorld::reason(int shard) {
  const Json status = getGroup("db")["status"];
  return status["shards"][static_cast<std::size_t>(shard)].value("reason", "");
}

void AgentWorld::awaitEvent(const std::string& reason, const std::string& words) {
  EXPECT_TRUE(waitFor(
      [&] {
        const auto notes = eventsOf("db", reason);
        return std::any_of(notes.begin(), notes.end(), [&](const std::string& note) {
          return note.find(words) != std::string::npos;
        });
      },
      kPatience))
      << reason << " \"" << words << "\"\n"
      << ::testing::PrintToString(eventsOf("db", reason)) << getGroup("db")["status"].dump(1);
}

}  // namespace stowage::testing
