// A cluster with a healthy installation of Stowage, which each test then changes.
#pragma once

#include <gmock/gmock.h>

#include "check/check.h"
#include "testing/builders/node_builder.h"
#include "testing/builders/pod_builder.h"

namespace stowage::check {

using ::testing::HasSubstr;
using testing::makeNode;
using testing::makePod;

inline constexpr base::WallTime kNow{std::chrono::hours(1000)};

inline std::vector<std::string> textsOf(const std::vector<CheckFinding>& findings) {
  std::vector<std::string> texts;
  for (const CheckFinding& finding : findings)
    texts.push_back(std::string(nameOf(finding.severity)) + ": " + finding.text);
  return texts;
}

inline InstalledProgram program(const std::string& component, base::Duration lease_age) {
  InstalledProgram made{component, "stowage-system", "stowage-" + component, "0.1.0", "account", 2,
                        2,         nullptr};
  auto lease = std::make_shared<kubeapi::Lease>();
  lease->holder = "pod-1";
  lease->duration_seconds = 15;
  lease->renew_time = kNow - lease_age;
  made.lease = lease;
  return made;
}

inline CheckInput healthy() {
  CheckInput input;
  input.now = kNow;
  input.server_minor = 37;
  input.own_version = "0.1.0";
  input.programs = {program("scheduler", std::chrono::seconds(2)),
                    program("operator", std::chrono::seconds(2))};
  input.permissions = {{"stowage-system/stowage-scheduler", {{"list nodes", "", "", true}}}};
  input.definition = CrdState{true, true, true};
  return input;
}

class CheckTest : public ::testing::Test {
 protected:
  std::vector<CheckFinding> run() {
    snapshot_.taken = kNow;
    return checkCluster(input_, snapshot_);
  }
  CheckInput input_ = healthy();
  snapshot::Snapshot snapshot_;
  snapshot::ClusterObjects& objects_ = snapshot_.objects;
};

}  // namespace stowage::check
