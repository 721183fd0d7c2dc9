// InRollouts is the fixture for tests in which something else happens during an update.
#pragma once

#include <functional>
#include <string>

#include "unit/statefulgroup/reconcile/hooks_fixture.h"

namespace stowage::testing {

class InRollouts : public MemberHooksTest {
 protected:
  static Json withRollout(const char* image, const Json& more) {
    Json spec = withImage(image);
    spec["updateStrategy"]["rollingUpdate"].update(more);
    return spec;
  }
  // Hibernates the group, and reconciles while its pods are still terminating.
  void rest(int shards, Json spec) {
    spec["runPolicy"] = "Hibernated";
    cluster.putGroup("db", groupSpec(shards, 3, spec));
    pass();
    clock.advance(std::chrono::seconds(1));
    pass();
    settle();
  }
  // Runs 40 steps of one second each. Every step reconciles before the kubelet acts, so the
  // operator sees pods while they terminate.
  void goOnSlowly(const std::function<void()>& before_kubelet = [] {}) {
    for (int i = 0; i < 40; ++i) {
      pass();
      clock.advance(std::chrono::seconds(1));
      pass();
      before_kubelet();
      kubelet();
    }
  }
};

}  // namespace stowage::testing
