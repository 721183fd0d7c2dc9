#include "testing/statefulgroup/group_facts.h"

#include <algorithm>

namespace stowage::testing {

using Json = nlohmann::json;

bool hasVote(const Json& spec, const std::vector<int>& wanted, const ShardPod& pod) {
  for (const Json& role : spec.value("roles", Json::array())) {
    if (role["name"] == pod.role && role.value("quorum", "") == "Observes") return false;
  }
  const auto place = std::find(wanted.begin(), wanted.end(), pod.ordinal) - wanted.begin();
  const std::size_t voters = spec.value("/consensus/voters"_json_pointer, wanted.size());
  // A member that was removed from the spec counts as a voter.
  return static_cast<std::size_t>(place) == wanted.size() ||
         static_cast<std::size_t>(place) < voters;
}

std::vector<int> wantedIn(const Json& spec, const std::string& shard) {
  std::vector<int> wanted;
  if (std::stoi(shard) >= spec.value("shards", 1)) return wanted;
  const Json offline = spec.value("offlineReplicas", Json::array());
  for (int ordinal = spec.value("/ordinals/start"_json_pointer, 0);
       wanted.size() < spec["replicas"].get<std::size_t>(); ++ordinal) {
    const std::string suffix = "/" + std::to_string(ordinal);
    const bool out = std::any_of(offline.begin(), offline.end(), [&](const Json& entry) {
      return entry == shard + suffix || entry == "*" + suffix;
    });
    if (!out) wanted.push_back(ordinal);
  }
  return wanted;
}

bool isWantedIn(const Json& spec, const std::string& shard, int ordinal) {
  const std::vector<int> wanted = wantedIn(spec, shard);
  return std::find(wanted.begin(), wanted.end(), ordinal) != wanted.end();
}

bool hasEnded(const Json& pod) {
  const std::string phase = pod.value("/status/phase"_json_pointer, "");
  return phase == "Failed" || phase == "Succeeded";
}

bool isStopping(const Json& group) {
  return group["metadata"].contains("deletionTimestamp") ||
         group["spec"].value("runPolicy", "") == "Hibernated";
}

int floorIn(const Json& spec, int voters) {
  if (voters == 0) return 0;
  const Json disruption = spec.value("disruption", Json::object());
  const Json consensus = spec.value("consensus", Json::object());
  const bool counted = disruption.value("budget", "") == "MinAvailable";
  const int asked = counted ? disruption.value("minAvailable", 0) : 0;
  int missing = 0;
  if (voters == 1) {
    missing = disruption.value("singleReplica", "") == "Allow" ? 1 : 0;
  } else if (consensus.value("type", "Quorum") != "Quorum") {
    missing = 1;
  } else if (voters == 2 && counted) {
    missing = 2 - asked;  // minAvailable may be below the majority
  } else {
    // A majority has to remain.
    while (voters - (missing + 1) > missing + 1) ++missing;
  }
  int floor = std::max(voters - missing, consensus.value("minHealthy", 0));
  if (voters > 1) floor = std::max(floor, asked);
  return std::min(floor, voters);
}

std::string shortage(const Json& spec, const std::string& shard, const std::vector<ShardPod>& pods,
                     int ordinal) {
  const std::vector<int> wanted = wantedIn(spec, shard);
  if (wanted.empty()) return {};  // the whole shard is being removed
  // `left` counts the members in the spec that have left the consensus and will rejoin.
  int left = 0;
  int there = 0;
  int serving = 0;  // excludes the member with `ordinal`
  bool votes = false;
  bool serves = false;
  for (const ShardPod& pod : pods) {
    if (!hasVote(spec, wanted, pod)) continue;
    if (pod.left) {
      left += std::find(wanted.begin(), wanted.end(), pod.ordinal) != wanted.end() ? 1 : 0;
      continue;
    }
    ++there;
    if (pod.ordinal != ordinal) {
      serving += pod.serves ? 1 : 0;
      continue;
    }
    votes = true;
    serves = pod.serves;
  }
  const int asked = spec.value("/consensus/voters"_json_pointer, static_cast<int>(wanted.size()));
  const int before = std::max(there, std::min(asked, static_cast<int>(wanted.size())) - left);
  const bool leaves = std::find(wanted.begin(), wanted.end(), ordinal) == wanted.end();
  // Removing a member shrinks the shard, so the minimum for the smaller size applies. However, an
  // available member may be removed only if the shard met its minimum before the removal.
  const int after = leaves && votes ? before - 1 : before;
  const bool enough = serving >= floorIn(spec, after) &&
                      (!leaves || !serves || serving + 1 >= floorIn(spec, before));
  if (enough) return {};
  return std::to_string(serving) + " of " + std::to_string(after) + " would serve instead of " +
         std::to_string(floorIn(spec, after));
}

std::string shortageAmong(const Json& spec, const std::string& shard,
                          const std::vector<ShardPod>& pods, int ordinal) {
  const std::vector<int> wanted = wantedIn(spec, shard);
  int voters = 0;
  int serving = 0;
  bool votes = false;
  for (const ShardPod& pod : pods) {
    if (pod.left || !hasVote(spec, wanted, pod)) continue;
    ++voters;
    if (pod.ordinal == ordinal) {
      votes = true;
    } else {
      serving += pod.serves ? 1 : 0;
    }
  }
  const bool several = spec.value("/disruption/budget"_json_pointer, "") == "MinAvailable";
  const int needed = std::max(floorIn(spec, voters), several ? 0 : voters - 1);
  if (wanted.empty() || !votes || serving >= needed) return {};
  return std::to_string(serving) + " of " + std::to_string(voters) + " would serve instead of " +
         std::to_string(needed);
}

}  // namespace stowage::testing
