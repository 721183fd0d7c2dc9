// StandInWorld is a fixture with a control plane, the persistent volume binder and two nodes whose
// pods run as local processes (see StandIn). No scheduler runs, so tests set nodeName themselves.
#pragma once

#include <gtest/gtest.h>

#include <string>

#include "integration/scheduler/cluster_objects.h"
#include "integration/standin/stand_in.h"

namespace stowage::testing {

class StandInWorld : public ::testing::Test {
 protected:
  static void SetUpTestSuite();
  static void TearDownTestSuite();
  void SetUp() override;

  static StandIn& nodes();

  // Returns a pod on node-0 whose only container runs `script`. `patch` is a JSON Merge Patch (RFC
  // 7386) for the pod.
  [[nodiscard]] Json shellPod(const std::string& name, const std::string& script,
                              const Json& patch = Json::object()) const;
  void create(const Json& object) { createAll(cluster_, {object}); }
  Json get(const std::string& plural, const std::string& name);
  // Waits until the pod is in the state `what`: "ready", "not ready", "gone" or the name of a
  // phase.
  [[nodiscard]] bool becomes(const std::string& pod, const std::string& what);
  [[nodiscard]] bool is(const std::string& pod, const std::string& what);
  // Deletes the pod without waiting for it to terminate.
  void askToGo(const std::string& pod);

  ControlPlane& cluster_ = ControlPlane::instance();
  std::string ns_;
};

}  // namespace stowage::testing
