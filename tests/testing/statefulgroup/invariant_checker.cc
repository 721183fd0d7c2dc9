// I1, I2 and so on are the operator's invariants, which docs/reference/statefulgroup.md lists.
#include "testing/statefulgroup/invariant_checker.h"

#include <algorithm>
#include <utility>

#include "testing/statefulgroup/agent_facts.h"
#include "testing/statefulgroup/simulated_objects.h"

namespace stowage::testing {

using statefulgroup::Resource;

namespace {

// "db-0-1" and "db-1" -> {"0", 1}
std::pair<std::string, int> placeOf(const std::string& pod) {
  const auto last = pod.rfind('-');
  const auto before = pod.rfind('-', last - 1);
  const std::string shard =
      before == std::string::npos ? "0" : pod.substr(before + 1, last - before - 1);
  return {shard, std::stoi(pod.substr(last + 1))};
}

std::string ownerOf(const Json& object) {
  for (const Json& owner : object["metadata"].value("ownerReferences", Json::array())) {
    if (owner.value("controller", false)) return owner["uid"].get<std::string>();
  }
  return {};
}

bool changesImage(const Json& pod, const Json& patch) {
  return patch.contains("/spec/containers"_json_pointer) &&
         imagesIn(patch["spec"]["containers"]) != imagesIn(pod["spec"]["containers"]);
}

std::vector<std::string> podsOf(const std::string& shard, const SimulatedCluster& cluster) {
  std::vector<std::string> pods = cluster.names(Resource::kPods);
  std::erase_if(pods, [&](const std::string& pod) { return placeOf(pod).first != shard; });
  return pods;
}

std::vector<ShardPod> shardPods(const std::string& shard, const SimulatedCluster& before) {
  std::vector<ShardPod> pods;
  for (const std::string& one : podsOf(shard, before)) {
    const Json& labels = (*before.find(Resource::kPods, one))["metadata"]["labels"];
    pods.push_back({placeOf(one).second, labels.value("stowage.dev/role", ""), before.serves(one),
                    before.hasLeft(one)});
  }
  return pods;
}

std::string shortageWithout(const std::string& pod, const SimulatedCluster& before,
                            const Json& spec) {
  const auto [shard, ordinal] = placeOf(pod);
  return shortage(spec, shard, shardPods(shard, before), ordinal);
}

// Returns true if the operator has updated the pod's containers in place, and they have not yet
// restarted and become ready.
bool isBeingRestarted(const Json& pod) {
  const bool recorded = noteOn(pod, "stowage.dev/operation").find("\"was\"") != std::string::npos;
  const bool done = imagesIn(pod["spec"]["containers"]) ==
                    imagesIn(pod["status"].value("containerStatuses", Json::array()));
  return !isOnLostNode(pod) && textAt(pod, "/status/phase") == "Running" &&
         (readyCondition(pod) ? !done : recorded);
}

// Returns true if the member has left the consensus, according to its agent or to the answer
// annotation of its pod.
bool hasBeenLetGo(const std::string& pod, const SimulatedCluster& cluster) {
  const Json& object = *cluster.find(Resource::kPods, pod);
  const std::string question = "leave ";
  const std::string asked = noteOn(object, "stowage.dev/request");
  return cluster.hasLeft(pod) ||
         (asked.starts_with(question) &&
          noteOn(object, "stowage.dev/answer") == "done " + asked.substr(question.size()));
}

// Returns true if at most half of the shard's voters are available, so that the consensus cannot
// remove a member. `objects` is the cluster or the caches. A member whose pod was deleted counts
// until it has left the consensus. With membership mode HTTP, it is found by its claims.
bool hasNoMajority(const std::string& shard, const SimulatedCluster::Objects& objects,
                   const Json& spec) {
  std::set<std::string> members;
  std::size_t serving = 0;
  for (const auto& [key, object] : objects) {
    const bool claim = key.first == Resource::kClaims && spec["membership"]["mode"] == "HTTP";
    if (!claim && key.first != Resource::kPods) continue;
    const std::string pod = claim ? key.second.substr(key.second.find('-') + 1) : key.second;
    const auto [its_shard, ordinal] = placeOf(pod);
    if (its_shard != shard || !hasVote(spec, wantedIn(spec, shard), {ordinal, ""})) continue;
    const std::string mark = claim ? noteOn(object, "stowage.dev/quarantined") : std::string();
    if (mark.empty() || mark.starts_with("leaving ")) members.insert(pod);
    serving +=
        !claim && readyCondition(object) && !isTerminatingObject(object) && !isOnLostNode(object);
  }
  return 2 * serving <= members.size();
}

bool isTrue(const Json& group, const char* type) {
  const Json conditions = group.value("/status/conditions"_json_pointer, Json::array());
  return std::any_of(conditions.begin(), conditions.end(), [&](const Json& one) {
    return one["type"] == type && one["status"] == "True";
  });
}

bool knowsNewestTermAlone(const std::string& pod, const SimulatedCluster& cluster) {
  // A member that is cut off cannot report a term that began after the last probe.
  const Json& object = *cluster.find(Resource::kPods, pod);
  const int term = object.contains(kCutOff) ? recordedTermOf(object) : termOf(object);
  const auto others = podsOf(placeOf(pod).first, cluster);
  return term > 0 && std::none_of(others.begin(), others.end(), [&](const std::string& other) {
           return other != pod && termOf(*cluster.find(Resource::kPods, other)) >= term;
         });
}

// Returns the ordinal that the Service of the shard's leader selects instead of the role, if any.
std::string pinnedOrdinal(const SimulatedCluster::Objects& objects, const std::string& service) {
  const auto found = objects.find({Resource::kServices, service});
  return found == objects.end() ? "" : textAt(found->second, "/spec/selector/stowage.dev~1ordinal");
}

}  // namespace

void InvariantChecker::judge(const std::string& verb, const SimulatedCluster::Key& object,
                             const Json& body, const SimulatedCluster& before) {
  const Json* group = before.find(Resource::kGroups, group_);
  if (group == nullptr) {
    // The other operator may have just removed the group's finalizer. The garbage collector then
    // deletes whatever this operator creates.
    if (!beside_another_) violated("I4 " + verb + " without a group");
    return;
  }
  const Json* target = before.find(object.first, object.second);
  // A pod stays held if its group loses `podOwner` in a rollback of the CRD.
  const bool is_held =
      target != nullptr && textAt(*target, "/metadata/labels/stowage.dev~1steered-by") == group_;
  if (is_held || textAt(*group, "/spec/podOwner") == "StatefulSet")
    return judgeSteered({verb, object, body, before, caches_.objects()});
  noteUnwantedShards(*group);
  const auto seen = caches_.objects().find({Resource::kGroups, group_});
  const auto is = [&](const char* place, const std::string& value) {
    return textAt(*group, place) == value ||
           (seen != caches_.objects().end() && textAt(seen->second, place) == value);
  };
  if (target != nullptr && object.first != Resource::kGroups) {
    if (const std::string owner = ownerOf(*target); !owner.empty() && !is("/metadata/uid", owner))
      violated("I5 " + verb + " on " + object.second + ", which somebody else owns");
  }
  // Even in a paused group, the operator updates the claims' owner references to match whenDeleted.
  const bool owners = object.first == Resource::kClaims && verb == "patch" &&
                      body["metadata"].contains("ownerReferences");
  const bool unpins = object.first == Resource::kServices && verb == "patch" &&
                      !pinnedOrdinal(before.objects(), object.second).empty() &&
                      !textAt(body, "/spec/selector/stowage.dev~1role").empty();
  if (!is("/spec/managementPolicy", "Managed") && verb != "replace" && !owners && !unpins &&
      !isTerminatingObject(*group))
    violated("I10 " + verb + " " + object.second + " while paused");
  if (object.first == Resource::kPods) judgePod(verb, object.second, body, before, *group);
  if (object.first == Resource::kClaims && verb == "remove")
    judgeClaim(object.second, before, *group);
  if (object.first == Resource::kGroups && verb == "replace") judgeStatus(body["status"], *group);
}

void InvariantChecker::judgePod(const std::string& verb, const std::string& pod, const Json& body,
                                const SimulatedCluster& before, const Json& group) {
  const auto [shard, ordinal] = placeOf(pod);
  const std::string pinned = pinnedOrdinal(before.objects(), group_ + "-" + shard + "-leader");
  if ((verb == "evict" && !pinned.empty()) ||
      (verb == "create" && pinned == std::to_string(ordinal)))
    violated("I18 " + verb + " " + pod + " while the leader's Service selects ordinal " + pinned);
  if (verb == "create") return judgeCreation(body, before);
  if (verb == "patch") judgeLabel(pod, body, before);
  // A patch that changes the image is checked like a deletion, because it restarts the container
  // and a PodDisruptionBudget cannot prevent that.
  if (verb != "patch" || changesImage(*before.find(Resource::kPods, pod), body))
    judgeRemoval(pod, before, group);
}

void InvariantChecker::judgeRemoval(const std::string& pod, const SimulatedCluster& before,
                                    const Json& group) {
  if (before.isTerminating(pod) || isStopping(group)) return;
  Faults faults;
  findFaults(pod, before, group["spec"], faults);
  const auto seen = caches_.objects().find({Resource::kGroups, group_});
  if (faults.empty() || seen == caches_.objects().end()) return;
  Faults as_seen;
  findFaults(pod, before, seen->second["spec"], as_seen);
  if (!as_seen.empty()) violations_.insert(violations_.end(), faults.begin(), faults.end());
}

// Checks I1 for another client's eviction, which a PodDisruptionBudget must refuse if it is unsafe.
// The check applies once the operator has observed the spec. It ignores members without a pod.
void InvariantChecker::judgeDrain(const std::string& pod, const SimulatedCluster& before) {
  judgeEviction(pod, before, shardPods(placeOf(pod).first, before));
}

void InvariantChecker::judgeEviction(const std::string& pod, const SimulatedCluster& before,
                                     const std::vector<ShardPod>& pods) {
  const Json* group = before.find(Resource::kGroups, group_);
  const auto seen = caches_.objects().find({Resource::kGroups, group_});
  const auto [shard, ordinal] = placeOf(pod);
  const std::string budget = group_ + "-" + shard;
  if (group == nullptr || seen == caches_.objects().end() || isStopping(*group) ||
      before.find(Resource::kBudgets, budget) == nullptr || !before.serves(pod) ||
      group->value("/status/observedGeneration"_json_pointer, 0) !=
          (*group)["metadata"]["generation"])
    return;
  // Skip the check if a node is lost. A PodDisruptionBudget counts that node's pods as healthy
  // until the pod garbage collector deletes them.
  const auto names = podsOf(shard, before);
  if (std::any_of(names.begin(), names.end(),
                  [&](const std::string& other) { return before.hasLostNode(other); }))
    return;
  std::string why;
  for (const Json* one : {group, &seen->second}) {
    const Json& spec = (*one)["spec"];
    if (spec["managementPolicy"] == "Paused" || isStopping(*one) ||
        spec["disruption"]["budget"] == "None")
      return;
    why = shortageAmong(spec, shard, pods, ordinal);
    if (why.empty()) return;
  }
  violated("I1 drain of " + pod + ": " + why);
}

// Returns true if the member is known to have an agent, and has not joined or caught up. A pod of
// an earlier revision may have no agent.
bool InvariantChecker::isBehind(const std::string& pod, const SimulatedCluster& cluster,
                                const Json& spec) const {
  const Json& object = *cluster.find(Resource::kPods, pod);
  const auto [shard, ordinal] = placeOf(pod);
  if (!isWantedIn(spec, shard, ordinal) || !isUnanswered(object, spec)) return false;
  if (!noteOn(object, "stowage.dev/caught-up").empty()) return true;
  const Json& group = *cluster.find(Resource::kGroups, group_);
  const Json& generation = group["metadata"]["generation"];
  const auto seen = caches_.objects().find({Resource::kGroups, group_});
  return seen != caches_.objects().end() && seen->second["metadata"]["generation"] == generation &&
         generation == group.value("/status/observedGeneration"_json_pointer, 0) &&
         spec.value("/updateStrategy/rollingUpdate/partition"_json_pointer, 0) == 0 &&
         spec.value("/updateStrategy/rollingUpdate/shardPartition"_json_pointer, 0) == 0 &&
         textAt(object, "/metadata/labels/controller-revision-hash") ==
             textAt(group, "/status/updateRevision");
}

// Returns the pods in the same shard as the pod `beside`. Members that have not joined or caught up
// are marked as not serving. The exception is when `beside` may not have caught up either, because
// disrupting it then loses no copy of the data. `asked` means that the operator had to query the
// agents first, so members that have fallen out of sync since they started are marked too.
std::vector<ShardPod> InvariantChecker::podsInSync(const std::string& beside,
                                                   const SimulatedCluster& cluster,
                                                   const Json& spec, bool asked) const {
  const std::string shard = placeOf(beside).first;
  std::vector<ShardPod> pods = shardPods(shard, cluster);
  if (isUnanswered(*cluster.find(Resource::kPods, beside), spec)) return pods;
  const std::vector<std::string> names = podsOf(shard, cluster);
  for (std::size_t i = 0; i < pods.size(); ++i) {
    const Json& other = *cluster.find(Resource::kPods, names[i]);
    const bool denies = asked && names[i] != beside && cluster.serves(beside) &&
                        hasHook(spec, "healthGates") && other.contains(kOutOfSync) &&
                        noteOn(other, "stowage.dev/caught-up") == "true" &&
                        isWantedIn(spec, shard, pods[i].ordinal);
    pods[i].serves = pods[i].serves && !denies && !isBehind(names[i], cluster, spec);
  }
  return pods;
}

// Checks I14. Returns true if the member is the leader or has just stepped down, and no other
// member has become the leader. A member whose agent has never answered is exempt, because the
// operator waits for such an agent only for a limited time.
bool InvariantChecker::lacksSuccessor(const std::string& pod, const SimulatedCluster& before,
                                      const Json& spec) const {
  const Json& object = *before.find(Resource::kPods, pod);
  const std::string shard = placeOf(pod).first;
  if (!hasHook(spec, "switchover") || spec["switchover"]["failurePolicy"] != "Block" ||
      podsOf(shard, before).size() < 2 || isUnanswered(object, spec))
    return false;
  if (wasNeverProbed(object)) return false;
  const auto seen = caches_.objects().find({Resource::kPods, pod});
  const bool leads =
      saysItLeads(object) && seen != caches_.objects().end() && saysItLeads(seen->second);
  if (!leads && !object.contains(kSteppedDown)) return false;
  for (const SimulatedCluster::Objects* objects : {&before.objects(), &caches_.objects()}) {
    for (const auto& [key, other] : *objects) {
      if (key.first == Resource::kPods && key.second != pod && placeOf(key.second).first == shard &&
          saysItLeads(other))
        return false;
    }
  }
  return true;
}

// Checks the role labels (I13 and I16). Labelling a second pod as leader is a violation only if the
// caches show the first leader's label. The caches of a real operator are never stale enough to
// miss that label.
void InvariantChecker::judgeLabel(const std::string& pod, const Json& patch,
                                  const SimulatedCluster& before) {
  const auto cached = caches_.objects().find({Resource::kPods, pod});
  if (patch.contains("/metadata/labels/stowage.dev~1role"_json_pointer) && !beside_another_ &&
      cached != caches_.objects().end() && cached->second.contains(kCutOff) &&
      labelledAs(cached->second) == "leader" && readyCondition(cached->second) &&
      !isTerminatingObject(cached->second) && !isOnLostNode(cached->second) &&
      std::none_of(caches_.objects().begin(), caches_.objects().end(), [&](const auto& other) {
        return other.first.first == Resource::kPods && !other.second.contains(kCutOff) &&
               placeOf(other.first.second).first == placeOf(pod).first;
      }))
    violated("I16 " + pod + " loses its label while no agent can be reached");
  if (labelledAs(patch) != "leader" || labelledAs(*before.find(Resource::kPods, pod)) == "leader" ||
      beside_another_)
    return;
  for (const std::string& other : podsOf(placeOf(pod).first, before)) {
    const auto seen = caches_.objects().find({Resource::kPods, other});
    if (labelledAs(*before.find(Resource::kPods, other)) == "leader" &&
        seen != caches_.objects().end() && labelledAs(seen->second) == "leader")
      violated("I13 " + pod + " gets the leader's label while " + other + " has it");
  }
}

// Records the shards that are not in the spec, so that they count as new if the spec adds them
// later. The cached spec is considered too, because it may be older and have fewer shards.
void InvariantChecker::noteUnwantedShards(const Json& group) {
  constexpr int kMostShards = 16;
  const std::string uid = textAt(group, "/metadata/uid");
  if (std::exchange(group_uid_, uid) != uid) awaiting_first_leader_.clear();
  int wanted = group["spec"]["shards"].get<int>();
  if (const auto seen = caches_.objects().find({Resource::kGroups, group_});
      seen != caches_.objects().end())
    wanted = std::min(wanted, seen->second["spec"]["shards"].get<int>());
  for (int shard = wanted; shard < kMostShards; ++shard) awaiting_first_leader_.insert(shard);
}

// Checks I15 using the role labels of ready pods, because clients find the leader by those labels.
void InvariantChecker::judgeLeaders(const SimulatedCluster& cluster, const Json& group) {
  if (group["spec"]["consensus"]["type"] == "None") return;
  for (const std::string& pod : cluster.names(Resource::kPods)) {
    const std::string shard = placeOf(pod).first;
    if (!cluster.serves(pod) || labelledAs(*cluster.find(Resource::kPods, pod)) != "follower" ||
        wantedIn(group["spec"], shard).empty())
      continue;
    bool led = false;
    bool may_lead = false;
    bool switches = false;
    for (const std::string& name : podsOf(shard, cluster)) {
      const Json& other = *cluster.find(Resource::kPods, name);
      // The operator does not relabel a terminating pod, so use the role that the pod reports.
      const bool leads =
          isTerminatingObject(other) ? saysItLeads(other) : labelledAs(other) == "leader";
      led = led || (leads && readyCondition(other));
      may_lead = may_lead || (wasNeverProbed(other) && readyCondition(other));
      switches = switches || !noteOn(other, "stowage.dev/switchover").empty();
    }
    if (led) awaiting_first_leader_.erase(std::stoi(shard));
    const bool is_added = awaiting_first_leader_.contains(std::stoi(shard));
    if (!led && !may_lead &&
        (isTrue(group, "Ready") || (isTrue(group, "Available") && !switches && !is_added)))
      violated("I15 shard " + shard + " has no leader, and the status does not say so");
  }
}

void InvariantChecker::judgeAtRest(const SimulatedCluster& cluster) {
  const Json* group = cluster.find(Resource::kGroups, group_);
  if (group == nullptr || isStopping(*group) || (*group)["spec"]["managementPolicy"] == "Paused")
    return;
  const Json& spec = (*group)["spec"];
  const bool ready = isTrue(*group, "Ready");
  judgeLeaders(cluster, *group);
  for (const std::string& pod : cluster.names(Resource::kPods)) {
    const Json& object = *cluster.find(Resource::kPods, pod);
    if (ready && isBehind(pod, cluster, spec)) violated("I1 Ready while " + pod + " is behind");
    const bool has_gates = hasHook(spec, "healthGates") || hasHook(spec, "membership");
    if (has_gates && cluster.mayBeEvicted(pod))
      judgeEviction(pod, cluster, podsInSync(pod, cluster, spec, false));
    if (spec["roleProbe"]["source"] != "HTTP" || labelledAs(object) != "leader") continue;
    for (const std::string& name : podsOf(placeOf(pod).first, cluster)) {
      const Json& other = *cluster.find(Resource::kPods, name);
      // While no agent can be reached, the operator cannot learn of an election and keeps the label
      // (I16).
      const bool newer =
          !other.contains(kCutOff) && saysItLeads(other) && termOf(other) > termOf(object);
      if (name != pod && (newer || labelledAs(other) == "leader"))
        violated("I13 " + pod + " has the leader's label, and " + name + " leads");
    }
  }
}

// A pod on an unreachable node may stay terminating indefinitely.
bool InvariantChecker::isOnSilentNode(const std::string& pod,
                                      const SimulatedCluster& cluster) const {
  const auto node = caches_.nodes.find(
      base::Symbol(textAt(*cluster.find(Resource::kPods, pod), "/spec/nodeName")));
  return node != caches_.nodes.end() &&
         node->second.state == statefulgroup::ObservedNode::State::kUnreachable;
}

// Checks the deletion of a pod:
// - I1, I2: an available pod is deleted only if enough other pods of its shard are available and
//   none is terminating.
// - I3: unavailable pods are also deleted one at a time. A pod is never deleted while it is the
//   only member that knows the latest election term, unless it has left the consensus.
// - I8: a member leaves the consensus before it is removed, and enough other members remain.
void InvariantChecker::findFaults(const std::string& pod, const SimulatedCluster& before,
                                  const Json& spec, Faults& faults) const {
  const auto [shard, ordinal] = placeOf(pod);
  if (wantedIn(spec, shard).empty()) return;  // the whole shard is being removed
  const Json& object = *before.find(Resource::kPods, pod);
  const bool leaves = !isWantedIn(spec, shard, ordinal);
  if (leaves && spec["membership"]["mode"] != "None" && !hasBeenLetGo(pod, before) &&
      !(hasEnded(object) && (hasNoMajority(shard, before.objects(), spec) ||
                             hasNoMajority(shard, caches_.objects(), spec))))
    faults.push_back("I8 " + pod + " goes and is still a member");
  // Deleting a pod that has never run, has ended or has lost its node disrupts nothing.
  if (textAt(object, "/status/phase") != "Running" || isOnLostNode(object)) return;
  const bool serves = readyCondition(object);
  for (const std::string& other : podsOf(shard, before)) {
    if (other == pod || beside_another_) continue;
    const std::string both = (serves ? "I2 " : "I3 ") + pod + " while " + other;
    const bool both_leave = leaves && !isWantedIn(spec, shard, placeOf(other).second);
    const bool hangs = (!serves || both_leave) && isOnSilentNode(other, before);
    if (before.isTerminating(other) && !hangs) faults.push_back(both + " terminates");
    if (serves && !before.isTerminating(other) &&
        isBeingRestarted(*before.find(Resource::kPods, other)))
      faults.push_back(both + " is being restarted");
  }
  if (!serves && !leaves && !hasBeenLetGo(pod, before) && wantedIn(spec, shard).size() > 1 &&
      knowsNewestTermAlone(pod, before))
    faults.push_back("I3 " + pod + " alone knows the newest term");
  if (!serves && !leaves) return;
  if (serves && lacksSuccessor(pod, before, spec))
    faults.push_back("I14 " + pod + " goes while no other member leads");
  if (const std::string why = shortage(spec, shard, podsInSync(pod, before, spec, true), ordinal);
      !why.empty())
    faults.push_back((leaves ? "I8 " : "I1 ") + pod + ": " + why);
}

// Checks I4: a claim is deleted only if the spec allows it and its member has no pod.
void InvariantChecker::judgeClaim(const std::string& claim, const SimulatedCluster& before,
                                  const Json& group) {
  const std::string pod = claim.substr(claim.find('-') + 1);
  const auto [shard, ordinal] = placeOf(pod);
  const bool wanted = isWantedIn(group["spec"], shard, ordinal);
  if (wanted && group["spec"]["persistentVolumeClaimRetentionPolicy"]["whenReplaced"] == "Delete" &&
      group["spec"]["recovery"]["volumeLoss"] == "Replace")
    return judgeReplacement(claim, before, group["spec"]);
  if (group["spec"]["persistentVolumeClaimRetentionPolicy"]["whenScaled"] != "Delete")
    violated("I4 " + claim + " deleted without consent");
  // A member that has left the consensus needs a new claim to rejoin, so its old one may be
  // deleted.
  const std::string mark =
      noteOn(*before.find(Resource::kClaims, claim), "stowage.dev/quarantined");
  const bool left = !mark.empty() && !mark.starts_with("leaving ");
  if (wanted && !left) violated("I4 " + claim + " deleted although its member is wanted");
  if (before.find(Resource::kPods, pod) != nullptr)
    violated("I4 " + claim + " deleted under its pod");
}

// Checks I4: a claim is replaced only if its volume is lost and other members hold the data.
void InvariantChecker::judgeReplacement(const std::string& claim, const SimulatedCluster& before,
                                        const Json& spec) {
  const std::string pod = claim.substr(claim.find('-') + 1);
  const Json& object = *before.find(Resource::kClaims, claim);
  const Json* volume = before.find(Resource::kVolumes, object["spec"].value("volumeName", ""));
  const bool lost = volume == nullptr ? object["status"]["phase"] == "Lost"
                                      : (*volume)["metadata"].contains("deletionTimestamp") ||
                                            (*volume)["spec"].contains("nodeAffinity");
  if (!lost) violated("I4 " + claim + " replaced although its volume is there");
  const auto others = podsOf(placeOf(pod).first, before);
  if (std::none_of(others.begin(), others.end(),
                   [&](const std::string& other) { return before.serves(other); }))
    violated("I4 " + claim + " replaced while nobody serves");
  if (const std::string why = shortageWithout(pod, before, spec); !why.empty())
    violated("I4 " + claim + " replaced: " + why);
}

// Checks I7: a pod is created only after its claims.
void InvariantChecker::judgeCreation(const Json& pod, const SimulatedCluster& before) {
  for (const Json& volume : pod["spec"].value("volumes", Json::array())) {
    if (!volume.contains("persistentVolumeClaim")) continue;
    const std::string claim = volume["persistentVolumeClaim"]["claimName"].get<std::string>();
    if (before.find(Resource::kClaims, claim) == nullptr)
      violated("I7 " + pod["metadata"]["name"].get<std::string>() + " made before " + claim);
  }
}

// Checks I12: observedGeneration never decreases, and a condition's transition time changes only
// with its status.
void InvariantChecker::judgeStatus(const Json& after, const Json& group) {
  const Json before = group.value("status", Json::object());
  if (after.value("observedGeneration", 0) < before.value("observedGeneration", 0))
    violated("I12 observedGeneration goes back");
  for (const Json& was : before.value("conditions", Json::array())) {
    for (const Json& is : after.value("conditions", Json::array())) {
      if (is["type"] == was["type"] && is["status"] == was["status"] &&
          is["lastTransitionTime"] != was["lastTransitionTime"])
        violated("I12 the time of " + was["type"].get<std::string>() + " has changed alone");
    }
  }
}

}  // namespace stowage::testing
