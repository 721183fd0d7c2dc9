// ElectedGroupTest provides a shard of three members with role probes, a switchover hook and health
// gates. db-0-0 is the leader in term 1.
#pragma once

#include <gmock/gmock.h>

#include <string>
#include <utility>

#include "unit/statefulgroup/reconcile/hooks_fixture.h"

namespace stowage::testing {

class ElectedGroupTest : public MemberHooksTest {
 protected:
  ElectedGroupTest() {
    put(1, 3, withHooks());
    elect("db-0-0", 1);
  }
  static Json withHooks(Json more = Json::object()) {
    more["roleProbe"] = {{"source", "HTTP"}, {"http", {{"port", 7000}}}};
    return hook(hook(std::move(more), "switchover", "HTTP"), "healthGates", "HTTP");
  }
  // Runs the operator and the cluster's controllers for `seconds` of simulated time.
  void runFor(int seconds) {
    for (int second = 0; second < seconds; ++second) {
      pass();
      kubelet();
      clock.advance(std::chrono::seconds(1));
    }
    EXPECT_THAT(checker.violations(), ::testing::IsEmpty());
  }
  void elect(const std::string& leader, int term) {
    for (const std::string& pod : pods())
      cluster.reportRole(pod, pod == leader ? "leader" : "follower", term);
    runFor(4);
  }
  std::string messageOf(const std::string& type) {
    const Json conditions = status()["conditions"];
    for (const Json& one : conditions) {
      if (one["type"] == type) return one.value("message", "");
    }
    return {};
  }
};

}  // namespace stowage::testing
