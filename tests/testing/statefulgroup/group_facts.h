// What a spec demands, computed without the operator's code. InvariantChecker and HistoryJudge use
// it. Pure.
#pragma once

#include <nlohmann/json.hpp>
#include <string>
#include <vector>

namespace stowage::testing {

// Ordinals that a spec wants in a shard.
std::vector<int> wantedIn(const nlohmann::json& spec, const std::string& shard);
bool isWantedIn(const nlohmann::json& spec, const std::string& shard, int ordinal);
// A pod that will not run again.
bool hasEnded(const nlohmann::json& pod);
// The group is being deleted or hibernates: its pods have to be deleted.
bool isStopping(const nlohmann::json& group);

// How many of the voters must stay available during voluntary disruptions: the table under "Quorum
// and disruption budgets" in docs/guides/statefulgroup.md.
int floorIn(const nlohmann::json& spec, int voters);

// A pod of a shard as a judge sees it.
struct ShardPod {
  int ordinal = 0;
  std::string role;  // by its label
  bool serves = false;
  bool left = false;  // the consensus no longer counts it, though its pod exists
};
// Why a shard with these pods needs the one with that ordinal. Empty: the pod may be disrupted, or
// removed if the spec does not want it.
std::string shortage(const nlohmann::json& spec, const std::string& shard,
                     const std::vector<ShardPod>& pods, int ordinal);
// The same, counting only members that have a pod.
std::string shortageAmong(const nlohmann::json& spec, const std::string& shard,
                          const std::vector<ShardPod>& pods, int ordinal);

}  // namespace stowage::testing
