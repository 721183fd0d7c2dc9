#include "testing/statefulgroup/end_state.h"

#include <set>

#include "testing/statefulgroup/group_facts.h"
#include "testing/statefulgroup/simulated_objects.h"

namespace stowage::testing {

using statefulgroup::Resource;

namespace {

std::set<std::string> wantedPods(const Json& spec) {
  std::set<std::string> pods;
  for (int shard = 0; shard < spec["shards"].get<int>(); ++shard) {
    for (const int ordinal : wantedIn(spec, std::to_string(shard)))
      pods.insert("db-" + std::to_string(shard) + "-" + std::to_string(ordinal));
  }
  return pods;
}

std::string differenceOfPod(const SimulatedCluster& cluster, const std::string& name,
                            const Json& group) {
  if (!cluster.serves(name)) return name + " does not serve";
  const Json& pod = *cluster.find(Resource::kPods, name);
  const Json& spec = group["spec"];
  if (imagesIn(pod["spec"]["containers"]) != imagesIn(spec["template"]["spec"]["containers"]))
    return name + " has another image";
  // The InvariantChecker uses status.updateRevision to find the pods that have the spec's hooks, so
  // that field must be correct.
  if (textAt(pod, "/metadata/labels/controller-revision-hash") !=
      textAt(group, "/status/updateRevision"))
    return name + " is not at status.updateRevision";
  const std::string settings = textAt(pod, "/metadata/annotations/stowage.dev~1agent");
  const Json hooks = settings.empty() ? Json::object() : Json::parse(settings);
  for (const char* hook : {"join", "leave", "removeShard", "postRestart", "switchover"}) {
    const Json::json_pointer command(std::string("/") + hook + "/command");
    if (hooks.value(command, Json()) != spec.value("agent", Json::object()).value(command, Json()))
      return name + " has another " + hook;
  }
  for (const Json& claim : spec.value("volumeClaimTemplates", Json::array())) {
    if (cluster.find(Resource::kClaims, textAt(claim, "/name") + "-" + name) == nullptr)
      return name + " has no claim";
  }
  return {};
}

}  // namespace

std::string differenceFromSpec(const SimulatedCluster& cluster) {
  const Json& group = *cluster.find(Resource::kGroups, "db");
  // The InvariantChecker checks evictions only while status.observedGeneration is up to date.
  if (group["status"]["observedGeneration"] != group["metadata"]["generation"])
    return "status.observedGeneration is out of date";
  const std::set<std::string> wanted =
      isStopping(group) ? std::set<std::string>() : wantedPods(group["spec"]);
  for (const std::string& name : cluster.names(Resource::kPods)) {
    if (!wanted.contains(name)) return name + " still exists";
  }
  for (const std::string& name : wanted) {
    if (std::string difference = differenceOfPod(cluster, name, group); !difference.empty())
      return difference;
  }
  return {};
}

}  // namespace stowage::testing
