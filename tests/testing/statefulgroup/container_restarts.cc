#include "testing/statefulgroup/container_restarts.h"

#include <algorithm>
#include <string>
#include <utility>

namespace stowage::testing {

using Json = nlohmann::json;

namespace {

constexpr std::pair<const char*, const char*> kLists[] = {
    {"containers", "containerStatuses"}, {"initContainers", "initContainerStatuses"}};

const Json* namedIn(const Json& list, const Json& name) {
  const auto found =
      std::find_if(list.begin(), list.end(), [&](const Json& one) { return one["name"] == name; });
  return found == list.end() ? nullptr : &*found;
}

// A new image always restarts the container. New resources restart it if its resizePolicy says so.
bool mustRestart(const Json& before, const Json& after) {
  if (before.value("image", "") != after.value("image", "")) return true;
  for (const Json& policy : after.value("resizePolicy", Json::array())) {
    for (const char* list : {"/resources/requests/", "/resources/limits/"}) {
      const Json::json_pointer amount(list + policy.value("resourceName", ""));
      if (policy.value("restartPolicy", "") == "RestartContainer" &&
          before.value(amount, Json()) != after.value(amount, Json()))
        return true;
    }
  }
  return false;
}

bool isSameRun(const Json& a, const Json& b) {
  return a.value("containerID", "") == b.value("containerID", "") &&
         a.value("restartCount", 0) == b.value("restartCount", 0);
}

}  // namespace

std::vector<Json> restartedBy(const Json& before, const Json& after) {
  std::vector<Json> restarted;
  for (const auto& [list, statuses] : kLists) {
    const Json old = before["spec"].value(list, Json::array());
    const Json reported = before["status"].value(statuses, Json::array());
    for (const Json& container : after["spec"].value(list, Json::array())) {
      const Json* was = namedIn(old, container["name"]);
      const Json* status = namedIn(reported, container["name"]);
      if (was != nullptr && status != nullptr && mustRestart(*was, container))
        restarted.push_back(*status);
    }
  }
  return restarted;
}

bool runsStill(const Json& pod, const std::vector<Json>& containers) {
  for (const auto& [list, statuses] : kLists) {
    const Json reported = pod["status"].value(statuses, Json::array());
    for (const Json& was : containers) {
      const Json* now = namedIn(reported, was["name"]);
      if (now != nullptr && isSameRun(*now, was)) return true;
    }
  }
  return false;
}

}  // namespace stowage::testing
