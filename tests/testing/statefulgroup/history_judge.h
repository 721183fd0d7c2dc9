// HistoryJudge checks the StatefulGroup operator by replaying, in order, all changes to the objects
// of a namespace on a real API server. It shares no code with the operator. A shard "needs" a
// member if too few members would be available without it. These violations are reported:
// - The operator deleted or restarted a member that its shard needed. A restarted member counts
//   as unavailable until it is ready again.
// - The operator deleted or restarted an available, up-to-date member without a reason.
// - Another client was able to evict a member that its shard needed.
// - Two running pods are the same member, or use the same claim.
// - The operator deleted a claim that the spec retains.
// The class does no I/O and is not thread safe.
#pragma once

#include <cstdint>
#include <map>
#include <nlohmann/json.hpp>
#include <set>
#include <string>
#include <vector>

#include "testing/statefulgroup/group_facts.h"

namespace stowage::testing {

// One change of one object of the namespace.
struct Change {
  enum class Kind : std::uint8_t {
    kPut,   // created or changed
    kGone,  // deleted; `object` is its last state
    kLost,  // the watch was interrupted: a new list of the resource follows
  };
  std::int64_t version = 0;  // resource version, which orders the changes of all objects
  Kind kind = Kind::kPut;
  std::string resource;  // for example "pods"
  nlohmann::json object;
};

// The operator's successful requests, which distinguish its actions from those of other clients.
// Evictions by other clients are checked too, because the operator's PodDisruptionBudgets should
// prevent harmful evictions.
struct OperatorActions {
  std::set<std::string> removed;  // uids of objects
  // The pods whose specs the operator changed, as "uid/resourceVersion" from before the change.
  std::set<std::string> changed;
};

class HistoryJudge {
 public:
  explicit HistoryJudge(OperatorActions actions) : actions_(std::move(actions)) {}

  // Records that the test has destroyed the claim's volume, which the history does not show.
  void volumeLost(const std::string& claim_uid) { lost_volumes_.insert(claim_uid); }
  void see(const Change& change);
  [[nodiscard]] const std::set<std::string>& removed() const { return actions_.removed; }
  // Names of pods that any client has evicted.
  [[nodiscard]] const std::set<std::string>& evicted() const { return evicted_; }
  [[nodiscard]] const std::vector<std::string>& violations() const { return violations_; }

 private:
  using Json = nlohmann::json;
  using Objects = std::map<std::string, Json>;  // by name

  void put(const std::string& resource, const Json& object);
  void deletionBegan(const std::string& resource, const Json& before);
  void judgeIdentity(const Json& pod);
  void forgetHoldings(const Json& pod);
  void judgeRemoval(const Json& pod, const char* what);
  void judgeDrain(const Json& pod);
  void judgeChange(const Json& before, const Json& after);
  void judgeClaim(const Json& claim);
  [[nodiscard]] const Json* groupOf(const Json& object) const;
  // Returns the specs that the operator may have acted on: the current spec, and the spec of the
  // generation in status.observedGeneration.
  [[nodiscard]] std::vector<Json> specsOf(const Json& group) const;
  // Returns true if a container of the pod has yet to restart after an in-place update.
  [[nodiscard]] bool isBeingRestarted(const Json& pod) const;
  [[nodiscard]] std::vector<ShardPod> shardOfPod(const Json& pod) const;
  [[nodiscard]] bool hasReasonToGo(const Json& pod, const Json& group, const Json& spec) const;
  [[nodiscard]] bool isOutdated(const Json& pod, const Json& group) const;
  [[nodiscard]] bool waitsForItsVolume(const Json& pod) const;
  void violated(const std::string& what) { violations_.push_back(what); }

  const OperatorActions actions_;
  std::set<std::string> lost_volumes_;                         // uids of claims
  std::map<std::string, Objects> objects_;                     // by resource
  std::map<std::string, std::set<std::string>> holders_;       // pod names, keyed by holdingsOf()
  std::map<std::string, std::map<std::int64_t, Json>> specs_;  // by group uid and generation
  // For each pod uid, the previous statuses of the containers that an in-place update restarts.
  std::map<std::string, std::vector<Json>> restarted_;
  std::set<std::string> evicted_;
  std::set<std::string> known_;  // conflicting pairs of pods that were already reported
  std::vector<std::string> violations_;
};

}  // namespace stowage::testing
