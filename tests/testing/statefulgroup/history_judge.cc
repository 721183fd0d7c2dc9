#include "testing/statefulgroup/history_judge.h"

#include <algorithm>
#include <utility>

#include "testing/statefulgroup/container_restarts.h"

namespace stowage::testing {

using Json = nlohmann::json;

namespace {

std::string nameOf(const Json& object) { return object["metadata"]["name"]; }
std::string uidOf(const Json& object) { return object["metadata"]["uid"]; }

std::string labelOf(const Json& object, const char* key) {
  return object["metadata"].value("labels", Json::object()).value(key, "");
}
std::string shardOf(const Json& object) { return labelOf(object, "stowage.dev/shard"); }

bool isGoing(const Json& object) { return object["metadata"].contains("deletionTimestamp"); }

bool serves(const Json& pod) {
  if (isGoing(pod) || hasEnded(pod)) return false;
  for (const Json& one : pod.value("/status/conditions"_json_pointer, Json::array())) {
    if (one["type"] == "Ready") return one["status"] == "True";
  }
  return false;
}

// Returns true if the kubelet has not resized the pod yet.
bool waitsForItsNode(const Json& pod) {
  for (const Json& one : pod.value("/status/conditions"_json_pointer, Json::array())) {
    if (one["type"] == "PodResizePending") return one["status"] == "True";
  }
  return false;
}

// The API server adds this condition right before it evicts a pod. Source: Kubernetes 1.36,
// pkg/registry/core/pod/storage/eviction.go.
bool isEvicted(const Json& pod) {
  for (const Json& one : pod.value("/status/conditions"_json_pointer, Json::array())) {
    if (one["type"] == "DisruptionTarget")
      return one.value("reason", "") == "EvictionByEvictionAPI";
  }
  return false;
}

// Returns true if the pod's answer annotation says that the member has left the consensus.
bool hasLeft(const Json& pod) {
  const Json notes = pod["metadata"].value("annotations", Json::object());
  const std::string question = "leave ";
  const std::string asked = notes.value("stowage.dev/request", "");
  return asked.starts_with(question) &&
         notes.value("stowage.dev/answer", "") == "done " + asked.substr(question.size());
}

bool isPlaced(const Json& pod) {
  return !hasEnded(pod) && !pod.value("/spec/nodeName"_json_pointer, "").empty();
}

std::set<std::string> claimsOf(const Json& pod) {
  std::set<std::string> claims;
  for (const Json& volume : pod.value("/spec/volumes"_json_pointer, Json::array())) {
    if (volume.contains("persistentVolumeClaim"))
      claims.insert(volume["persistentVolumeClaim"]["claimName"].get<std::string>());
  }
  return claims;
}

std::string identityOf(const Json& pod) {
  const std::string group = labelOf(pod, "stowage.dev/group-uid");
  if (group.empty()) return {};
  return group + "/" + shardOf(pod) + "/" + labelOf(pod, "stowage.dev/ordinal");
}

// Returns the pod's name, member identity and claims. Two running pods must share none of these.
std::set<std::string> holdingsOf(const Json& pod) {
  std::set<std::string> holdings = {"name " + nameOf(pod)};
  if (const std::string identity = identityOf(pod); !identity.empty())
    holdings.insert("identity " + identity);
  for (const std::string& claim : claimsOf(pod)) holdings.insert("claim " + claim);
  return holdings;
}

int ordinalOf(const Json& object) { return std::stoi(labelOf(object, "stowage.dev/ordinal")); }

bool isWanted(const Json& object, const Json& spec) {
  return isWantedIn(spec, shardOf(object), ordinalOf(object));
}

}  // namespace

void HistoryJudge::see(const Change& change) {
  Objects& objects = objects_[change.resource];
  if (change.kind == Change::Kind::kLost) {
    // After an interrupted watch, forget only pods. Other resources may be listed again only after
    // a pod's removal has been seen, and checking that removal needs the last known state of the
    // group.
    if (change.resource != "pods") return;
    objects.clear();
    holders_.clear();
    return;
  }
  const auto known = objects.find(nameOf(change.object));
  const bool same = known != objects.end() && uidOf(known->second) == uidOf(change.object);
  const bool going = change.kind == Change::Kind::kGone || isGoing(change.object);
  if (same && going && !isGoing(known->second)) deletionBegan(change.resource, known->second);
  if (same && !going && change.resource == "pods") judgeChange(known->second, change.object);
  if (change.kind == Change::Kind::kPut) {
    put(change.resource, change.object);
  } else if (same) {
    if (change.resource == "pods") forgetHoldings(known->second);
    objects.erase(known);
  }
}

void HistoryJudge::put(const std::string& resource, const Json& object) {
  if (resource == "pods") {
    judgeIdentity(object);
    if (isEvicted(object)) evicted_.insert(nameOf(object));
    const auto before = objects_[resource].find(nameOf(object));
    if (before != objects_[resource].end()) forgetHoldings(before->second);
    for (const std::string& holding : holdingsOf(object)) holders_[holding].insert(nameOf(object));
  }
  if (resource == "statefulgroups")
    specs_[uidOf(object)][object["metadata"]["generation"].get<std::int64_t>()] = object["spec"];
  objects_[resource][nameOf(object)] = object;
}

void HistoryJudge::forgetHoldings(const Json& pod) {
  for (const std::string& holding : holdingsOf(pod)) {
    const auto found = holders_.find(holding);
    if (found == holders_.end()) continue;
    found->second.erase(nameOf(pod));
    if (found->second.empty()) holders_.erase(found);
  }
}

void HistoryJudge::deletionBegan(const std::string& resource, const Json& before) {
  if (!actions_.removed.contains(uidOf(before))) {
    if (resource == "pods" && isEvicted(before)) judgeDrain(before);
    return;
  }
  if (resource == "pods") judgeRemoval(before, "taken away");
  if (resource == "persistentvolumeclaims") judgeClaim(before);
}

// Reports pods that share a name, a member identity or a claim. Unique names alone do not prevent
// two pods from being the same member.
void HistoryJudge::judgeIdentity(const Json& pod) {
  if (hasEnded(pod)) return;
  const std::string identity = identityOf(pod);
  const std::set<std::string> claims = claimsOf(pod);
  std::set<std::string> others;
  for (const std::string& holding : holdingsOf(pod)) {
    if (const auto found = holders_.find(holding); found != holders_.end())
      others.insert(found->second.begin(), found->second.end());
  }
  for (const std::string& name : others) {
    const Json& other = objects_["pods"].at(name);
    if (uidOf(other) == uidOf(pod) || hasEnded(other)) continue;
    const std::string both = uidOf(pod) + " and " + uidOf(other);
    if (name == nameOf(pod) && known_.insert(both).second)
      violated("pod " + name + " is there twice");
    if (!identity.empty() && identity == identityOf(other) && known_.insert(both).second)
      violated("pods " + nameOf(pod) + " and " + name + " are the same member");
    for (const std::string& claim : claimsOf(other)) {
      if (claims.contains(claim) && isPlaced(pod) && isPlaced(other) && known_.insert(both).second)
        violated("pods " + nameOf(pod) + " and " + name + " have claim " + claim + " both");
    }
  }
}

const Json* HistoryJudge::groupOf(const Json& object) const {
  const std::string uid = labelOf(object, "stowage.dev/group-uid");
  const auto groups = objects_.find("statefulgroups");
  if (groups == objects_.end()) return nullptr;
  for (const auto& [name, group] : groups->second) {
    if (uidOf(group) == uid) return &group;
  }
  return nullptr;
}

std::vector<Json> HistoryJudge::specsOf(const Json& group) const {
  std::vector<Json> specs = {group["spec"]};
  const auto& all = specs_.at(uidOf(group));
  const auto seen =
      all.find(group.value("/status/observedGeneration"_json_pointer, std::int64_t{0}));
  if (seen != all.end()) specs.push_back(seen->second);
  return specs;
}

void HistoryJudge::judgeChange(const Json& before, const Json& after) {
  const std::string version = before["metadata"].value("resourceVersion", "");
  if (!actions_.changed.contains(uidOf(before) + "/" + version)) return;
  const std::vector<Json> restarted = restartedBy(before, after);
  if (restarted.empty()) return;
  judgeRemoval(before, "restarted");
  restarted_[uidOf(before)] = restarted;
}

bool HistoryJudge::isBeingRestarted(const Json& pod) const {
  const auto found = restarted_.find(uidOf(pod));
  return found != restarted_.end() && runsStill(pod, found->second);
}

void HistoryJudge::judgeRemoval(const Json& pod, const char* what) {
  if (!serves(pod) || isBeingRestarted(pod)) return;
  const std::string event = "pod " + nameOf(pod) + " " + what;
  const Json* group = groupOf(pod);
  if (group == nullptr) return violated(event + " without its group");
  if (isStopping(*group)) return;
  std::string why;
  for (const Json& spec : specsOf(*group)) {
    why = shortage(spec, shardOf(pod), shardOfPod(pod), ordinalOf(pod));
    if (why.empty() && !hasReasonToGo(pod, *group, spec))
      why = "it was wanted, and as it should be";
    if (why.empty()) return;
  }
  violated(event + ": " + why);
}

// Checks that the PodDisruptionBudget allowed only a safe eviction. The check applies once the
// operator has observed the spec, and counts only members that have a pod. Like the budget, it does
// not take lost nodes into account.
void HistoryJudge::judgeDrain(const Json& pod) {
  const Json* group = groupOf(pod);
  if (group == nullptr || isStopping(*group) || !serves(pod) || isBeingRestarted(pod)) return;
  const Json& spec = (*group)["spec"];
  const bool seen = group->value("/status/observedGeneration"_json_pointer, std::int64_t{0}) ==
                    (*group)["metadata"]["generation"];
  if (!seen || spec.value("managementPolicy", "") == "Paused" ||
      spec.value("/disruption/budget"_json_pointer, "") == "None" ||
      !objects_["poddisruptionbudgets"].contains(nameOf(*group) + "-" + shardOf(pod)))
    return;
  const std::string why = shortageAmong(spec, shardOf(pod), shardOfPod(pod), ordinalOf(pod));
  if (!why.empty()) violated("pod " + nameOf(pod) + " drained: " + why);
}

std::vector<ShardPod> HistoryJudge::shardOfPod(const Json& pod) const {
  std::vector<ShardPod> pods;
  for (const auto& [name, other] : objects_.at("pods")) {
    if (shardOf(other) == shardOf(pod) &&
        labelOf(other, "stowage.dev/group-uid") == labelOf(pod, "stowage.dev/group-uid"))
      pods.push_back({ordinalOf(other), labelOf(other, "stowage.dev/role"),
                      serves(other) && !isBeingRestarted(other), hasLeft(other)});
  }
  return pods;
}

bool HistoryJudge::hasReasonToGo(const Json& pod, const Json& group, const Json& spec) const {
  const Json notes = pod["metadata"].value("annotations", Json::object());
  const bool asked_for = notes.contains("stowage.dev/replace");  // a user requested a replacement
  for (const Json& condition : pod.value("/status/conditions"_json_pointer, Json::array())) {
    if (condition["type"] == "stowage.dev/MoveRequested" && condition["status"] == "True")
      return true;
  }
  return asked_for || !isWanted(pod, spec) || isOutdated(pod, group) || waitsForItsVolume(pod) ||
         waitsForItsNode(pod);
}

// A pod is outdated if its revision differs from the newest ControllerRevision or from
// status.updateRevision. Both are checked because they differ after a rollback.
bool HistoryJudge::isOutdated(const Json& pod, const Json& group) const {
  const std::string revision = labelOf(pod, "controller-revision-hash");
  std::int64_t newest = -1;
  std::string name;
  if (const auto found = objects_.find("controllerrevisions"); found != objects_.end()) {
    for (const auto& [key, one] : found->second) {
      if (labelOf(one, "stowage.dev/group-uid") != uidOf(group)) continue;
      if (one["revision"].get<std::int64_t>() <= newest) continue;
      newest = one["revision"].get<std::int64_t>();
      name = key;
    }
  }
  const std::string update = group.value("/status/updateRevision"_json_pointer, "");
  return (newest >= 0 && revision != name) || (!update.empty() && revision != update);
}

// Returns true if a volume of the pod does not have its requested size yet. Expanding the volume
// may require a restart of the pod.
bool HistoryJudge::waitsForItsVolume(const Json& pod) const {
  const auto claims = objects_.find("persistentvolumeclaims");
  if (claims == objects_.end()) return false;
  for (const std::string& name : claimsOf(pod)) {
    const auto claim = claims->second.find(name);
    if (claim == claims->second.end()) continue;
    const Json& one = claim->second;
    if (one.value("/spec/resources/requests/storage"_json_pointer, "") !=
        one.value("/status/capacity/storage"_json_pointer, ""))
      return true;
  }
  return false;
}

void HistoryJudge::judgeClaim(const Json& claim) {
  const Json* group = groupOf(claim);
  if (group == nullptr) return violated("claim " + nameOf(claim) + " deleted without its group");
  std::string why;
  for (const Json& spec : specsOf(*group)) {
    const Json policy = spec.value("persistentVolumeClaimRetentionPolicy", Json::object());
    const bool scaled = policy.value("whenScaled", "") == "Delete" && !isWanted(claim, spec);
    const bool deleted = policy.value("whenDeleted", "") == "Delete" && isGoing(*group);
    // The volume controller sets the claim's phase to Lost when its volume does not exist.
    const bool replaced = policy.value("whenReplaced", "") == "Delete" &&
                          spec.value("/recovery/volumeLoss"_json_pointer, "") == "Replace" &&
                          (claim.value("/status/phase"_json_pointer, "") == "Lost" ||
                           lost_volumes_.contains(claim.value("/metadata/uid"_json_pointer, "")));
    if (scaled || deleted || replaced) return;
    why = isWanted(claim, spec) ? "its member is wanted" : "it was to be kept";
  }
  violated("claim " + nameOf(claim) + " deleted: " + why);
}

}  // namespace stowage::testing
