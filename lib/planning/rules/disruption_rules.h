// DisruptionRules: whether a pod may move and whether a node may go, with the reason. The table is
// in docs/reference/causes.md. Never changes: thread safe. Ownership: the snapshot outlives it.
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "planning/rules/local_volumes.h"
#include "planning/rules/losses.h"
#include "planning/rules/release_rules.h"
#include "simulation/eviction_api.h"
#include "snapshot/snapshot.h"

namespace stowage::planning {

// Why a node stays.
enum class Cause : std::uint8_t {
  // Of the node itself.
  kControlPlane,
  kVirtualNode,
  kNotSelected,
  kDraining,
  kNodeNotReady,
  kInputMissing,
  kNodeOptOut,
  kPrepaid,
  kPoolMinimum,
  kNotRemovable,
  kLocalVolume,
  kTooManyPods,
  kBackoff,  // also of a pod
  // Of one of its pods.
  kNotOptedIn,
  kNotRouted,
  kOptOut,
  kNoController,
  kFixedNode,
  kGang,
  kResourceClaims,
  kNotSimulated,
  kSharedVolume,
  kTooYoung,
  kNotReady,
  kRollout,
  kJobMayFail,
  kUnknownController,
  kBudget,
  kCritical,
  kOtherController,
  kOnlyReplica,
  kLocalData,
  // Found by a plan.
  kWaitingPod,
  kNoRoom,
  kReplicasTogether,
  kZones,
  kHeadroom,
  kPreference,
  kPlatform,
  kCrowding,
  kJobNode,
  kMemoryUsage,
};
struct CauseText {
  const char* name;     // in JSON
  const char* summary;  // for a group of nodes
};
CauseText causeText(Cause cause);
// Such a node is left out of the cost and of the saving.
inline bool isNotAWorker(Cause cause) { return cause <= Cause::kNodeNotReady; }
// Kubernetes or another program evicts the pods of such a node, so they need room elsewhere.
inline bool losesPods(Cause cause) {
  return cause == Cause::kDraining || cause == Cause::kNodeNotReady;
}
// A node that stays for this cause of its own is an ordinary worker otherwise.
inline bool takesPods(Cause cause) { return cause >= Cause::kNodeOptOut; }
// The annotation stowage.dev/movable: "true" would let the pod move.
inline bool isWaivedByAnnotation(Cause cause) {
  return cause >= Cause::kCritical && cause <= Cause::kLocalData;
}

struct Blocker {
  Cause cause;
  Symbol node;
  kubeapi::PodPtr pod;  // null: the cause is the node's own
  std::string why;
  bool yields_to_start_first = false;  // with that option, the pod would move
};

struct Reason {
  Cause cause;
  std::string why;
};

struct DisruptionOptions {
  kubeapi::LabelSelector node_selector = {};
  base::Duration min_pod_age = {};
  // More reasons to stay, of a node and of a pod with a controller. They may be empty.
  std::function<std::optional<Reason>(const kubeapi::Node&)> node_rule = {};
  std::function<std::optional<Reason>(const kubeapi::Pod&)> pod_rule = {};
  // The workers that somebody removes once they are empty. nullopt: those of Karpenter if there are
  // any, else all.
  std::optional<kubeapi::LabelSelector> removable = {};
  bool start_first = false;  // an only replica or a budget keeps no pod that can be released
  AcceptedLosses accepted = {};
};

class DisruptionRules {
 public:
  DisruptionRules(const snapshot::Snapshot& snapshot, DisruptionOptions options);

  // Returns why the node must stay, regardless of its pods.
  [[nodiscard]] std::optional<Blocker> whyStays(const kubeapi::Node& node) const;
  // Returns why an active, scheduled pod keeps its node.
  [[nodiscard]] std::optional<Blocker> whyStays(const kubeapi::PodPtr& pod) const;
  // The pod may move only if its replacement starts first, whatever the options say of that.
  [[nodiscard]] bool needsStartFirst(const kubeapi::Pod& pod) const;
  // Lists everything that the eviction of a pod with a controller gives up, accepted or not.
  [[nodiscard]] std::vector<LossOfPod> lossesOf(const kubeapi::Pod& pod) const;
  // Whether the pod is a single replica in a namespace that allows brief outages.
  [[nodiscard]] bool allowsOutageOf(const kubeapi::Pod& pod) const;
  // Lists for each node its own reason to stay or, if it has none, those of its pods.
  [[nodiscard]] std::vector<Blocker> blockers() const;
  [[nodiscard]] const simulation::EvictionApi& evictions() const { return evictions_; }
  [[nodiscard]] const ReleaseRules& releases() const { return releases_; }

 private:
  [[nodiscard]] std::optional<Reason> whyNoSaving(const kubeapi::Node& node) const;
  using BlockersOfNodes = std::unordered_map<Symbol, std::vector<Blocker>>;
  void keepPoolMinimums(BlockersOfNodes& blockers) const;
  enum class Order : bool { kEvictFirst, kStartFirst };
  [[nodiscard]] std::optional<Reason> whyPodStays(const kubeapi::Pod& pod, Order order) const;
  [[nodiscard]] std::optional<Reason> whyNeverMoves(const kubeapi::Pod& pod, Order order) const;
  [[nodiscard]] Symbol sharedClaimOf(const kubeapi::Pod& pod) const;
  [[nodiscard]] std::optional<Reason> whyNeedsAnnotation(const kubeapi::Pod& pod,
                                                         Order order) const;

  const snapshot::Snapshot& snapshot_;
  const DisruptionOptions options_;
  const simulation::EvictionApi evictions_;
  const ReleaseRules releases_;
  const LocalVolumes local_volumes_;
  bool has_karpenter_ = false;
  std::unordered_set<Symbol> run_control_plane_;               // nodes, by their static pods
  std::unordered_map<std::string, std::size_t> ready_pods_;    // by replicasKeyOf()
  std::unordered_map<std::string, std::size_t> unready_pods_;  // likewise
  std::unordered_map<Symbol, std::string> input_missing_;      // by node
  std::map<std::pair<Symbol, Symbol>, std::set<Symbol>> claim_users_;  // names of pods
};

}  // namespace stowage::planning
