// Pure functions that compute what a StatefulGroup's spec requires, independently of the operator's
// code. InvariantChecker and HistoryJudge use them.
#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

namespace stowage::testing {

// Returns the ordinals of the members that the shard should have according to the spec.
std::vector<int> wantedIn(const nlohmann::json& spec, const std::string& shard);
bool isWantedIn(const nlohmann::json& spec, const std::string& shard, int ordinal);
// Returns true if the pod has failed or succeeded.
bool hasEnded(const nlohmann::json& pod);
// Returns true if the group is being deleted or is hibernated, so that its pods must be deleted.
bool isStopping(const nlohmann::json& group);

// Returns how many voters must stay available during voluntary disruptions. This follows the rules
// under "Quorum and disruption budgets" in docs/guides/statefulgroup.md.
int floorIn(const nlohmann::json& spec, int voters);

// The state of a member's pod that the checkers need.
struct ShardPod {
  int ordinal = 0;
  std::string role;  // from the pod's role label
  bool serves = false;
  bool left = false;  // the member has left the consensus, but its pod still exists
};
// `wanted` is the result of wantedIn() for the pod's shard.
bool hasVote(const nlohmann::json& spec, const std::vector<int>& wanted, const ShardPod& pod);
// Returns a message if too few members of the shard would be available without the member with
// `ordinal`. An empty result means that the member may be disrupted, or removed if the spec does
// not include it.
std::string shortage(const nlohmann::json& spec, const std::string& shard,
                     const std::vector<ShardPod>& pods, int ordinal);
// Like shortage(), but for a drain. It counts only the members that have a pod, and by default
// allows only one of them to be missing.
std::string shortageAmong(const nlohmann::json& spec, const std::string& shard,
                          const std::vector<ShardPod>& pods, int ordinal);

}  // namespace stowage::testing
