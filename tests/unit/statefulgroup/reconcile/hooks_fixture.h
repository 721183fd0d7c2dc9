// MemberHooksTest runs a group with hooks. Each test scripts the answers of the agents.
#pragma once

#include <gtest/gtest.h>

#include <string>
#include <utility>

#include "testing/statefulgroup/group_harness.h"
#include "testing/statefulgroup/simulated_objects.h"

namespace stowage::testing {

// Returns `more` with the hooks of the spec field `field` enabled. `mode` is "HTTP" or
// "PodAnnotation".
inline Json hook(Json more, const char* field, const char* mode) {
  more[field]["mode"] = mode;
  if (std::string(mode) == "HTTP") more[field]["http"] = {{"port", 7000}};
  return more;
}

// Returns true for the post-restart request of a member that runs example.test/db:2.
inline bool isAfterUpdate(const statefulgroup::HookRequest& request) {
  return request.verb == statefulgroup::HookVerb::kPostRestart &&
         request.subject.containers.front().image == "example.test/db:2";
}

class MemberHooksTest : public GroupTest {
 protected:
  // Adds a claim template and HTTP membership hooks to `more`.
  static Json members(Json more = Json::object()) {
    return hook(withClaims(std::move(more)), "membership", "HTTP");
  }
  std::string uidOfClaim(const std::string& claim) {
    const Json* found = cluster.find(statefulgroup::Resource::kClaims, claim);
    return found == nullptr ? "" : textAt(*found, "/metadata/uid");
  }
  void form(const Json& more) {
    putWithRoles({"follower", "leader", "follower"}, more);
    takeRemovals();
    hooks.asked.clear();
  }
  // Fails the pod, keeps its replacement unschedulable, and advances the clock until the operator
  // stops waiting for it.
  void loseForGood(const std::string& pod) {
    unschedulable = {pod};
    cluster.end(pod, "Failed");
    settle();
    clock.advance(std::chrono::seconds(661));
    settle();
  }
};

}  // namespace stowage::testing
