// GroupVolumes runs a group whose members have one volume each. The test acts as the storage
// driver.
#pragma once

#include <gtest/gtest.h>

#include <string>

#include "base/text.h"
#include "testing/statefulgroup/group_harness.h"

namespace stowage::testing {

inline Json claimsOf(const char* storage, const char* attributes_class = nullptr) {
  Json more = withClaims();
  Json& spec = more["volumeClaimTemplates"][0]["spec"];
  spec["resources"]["requests"]["storage"] = storage;
  if (attributes_class != nullptr) spec["volumeAttributesClassName"] = attributes_class;
  return more;
}

class GroupVolumes : public GroupTest {
 protected:
  Json claim(const std::string& name) {
    return (*cluster.find(statefulgroup::Resource::kClaims, name))["spec"];
  }
  // Sets this capacity and attributes class in the status of every claim.
  void have(const char* storage, const char* attributes_class = "") {
    for (const std::string& name : claims())
      cluster.setClaimStatus(name, {{"capacity", {{"storage", storage}}},
                                    {"currentVolumeAttributesClassName", attributes_class},
                                    {"modifyVolumeStatus", nullptr},
                                    {"conditions", nullptr}});
  }
  Json fileSystemPending() {
    const Json condition = {{"type", "FileSystemResizePending"},
                            {"status", "True"},
                            {"lastTransitionTime", base::formatTime(clock.wallNow())}};
    return {{"conditions", Json::array({condition})}};
  }
  double expansions(const char* result) {
    return metrics.value("stowage_operation_duration_seconds",
                         std::string("operation=expand,result=") + result);
  }
};

}  // namespace stowage::testing
