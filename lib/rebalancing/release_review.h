// The rules that say which pods of cordoned nodes can be released, and when a released pod must be
// given back (docs/guides/start-first.md). Pure functions, whose results refer to the snapshot.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "rebalancing/move_rules.h"
#include "rebalancing/plan.h"
#include "snapshot/released_pods.h"

namespace stowage::rebalancing {

// The longest pause between two turns of a pod. A drain that leaves no sign may have to wait this
// long, and EKS fails an upgrade after 15 minutes.
inline constexpr base::Duration kMaxPause = std::chrono::minutes(10);
// A pod is overdue if it is still released this long after it should have been given back.
inline constexpr base::Duration kGiveBackGracePeriod = std::chrono::minutes(5);

struct ReleasedPod {
  kubeapi::PodPtr pod;
  snapshot::Release release;
  kubeapi::Pod owned;  // The pod as it will be once it is given back.
  WorkloadRef workload;
  kubeapi::PodPtr surge = {};  // Null while the Deployment has no extra pod.
  bool is_replaced = false;    // The Deployment has enough ready pods without this one.

  [[nodiscard]] bool isForDrain() const {
    return release.purpose == snapshot::Release::Purpose::kDrain;
  }
};
// Returns nullopt if the pod is not released, or is terminating.
std::optional<ReleasedPod> releasedPod(const Workloads& workloads, const kubeapi::PodPtr& pod);
std::vector<ReleasedPod> releasedPods(const Workloads& workloads);
// The pod must be released or have a controller. Returns null if its ReplicaSet is gone.
kubeapi::WorkloadControllerPtr replicaSetOfPod(const MoveRules& rules, const kubeapi::Pod& pod);

struct GiveBack {
  enum class Cause : std::uint8_t {
    kNotNeeded,    // The drain or move is over, or a rule now refuses the pod.
    kScaledUp,     // An autoscaler may be reacting to the extra pod.
    kTurnOver,     // Nothing has evicted the pod, or another pod needs its resources.
    kStartFailed,  // The surge pod has not become ready in time.
    kHoldFailed,   // A held pod gets no surge pod, so its eviction need not wait.
  };
  std::string why;
  Cause cause = Cause::kNotNeeded;
};
// Returns why the pod must not stay released. The callers check the deadlines, because they must
// not depend on the pod's annotation.
std::optional<GiveBack> whyGiveBack(const MoveRules& rules, const ReleasedPod& released);
// A surge pod serves without the emptyDir data of the old pod, which only a drain justifies.
std::optional<planning::ReleaseRefusal> whyNeedsDrain(const MoveRules& rules,
                                                      const DrainSigns& signs,
                                                      const kubeapi::Pod& pod);

// A pod on a cordoned node whose budget refuses its eviction.
struct BlockingPod {
  kubeapi::PodPtr pod;
  std::optional<planning::ReleaseRefusal> refusal;  // Without one, the pod can be released.
  bool needs_owner = false;                         // The refusal lasts until somebody acts.
};
// The result is sorted by node and name. It is empty if startFirst is off.
std::vector<BlockingPod> blockingPods(const MoveRules& rules, const DrainSigns& signs);

// Returns a text to append if a required topology spread counts the pod after its release, or "".
std::string spreadWarningFor(const kubeapi::Pod& pod);

// These create the entries of Plan::released and Plan::blocking.
Plan::Released statusOf(const MoveRules& rules, const ReleasedPod& released);
Plan::Kept statusOf(const BlockingPod& blocking);

base::Duration releaseTimeout(const MoveRules& rules, const WorkloadRef& workload,
                              snapshot::Release::Purpose purpose);
// ReleaseRules and Workloads::whyStays() must allow the release.
std::string releasePatchOf(const MoveRules& rules, const kubeapi::Pod& pod,
                           snapshot::Release::Purpose purpose,
                           std::optional<base::WallTime> last_eviction = {});

}  // namespace stowage::rebalancing
