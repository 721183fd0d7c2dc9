// ReleaseRules: whether the next pod of a Deployment may start before this one ends, by a release
// (snapshot/released_pods.h). See docs/reference/causes.md. Never changes: thread safe.
// Ownership: snapshot and evictions outlive it.
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "simulation/eviction_api.h"
#include "snapshot/snapshot.h"

namespace stowage::planning {

// Why a pod is not released. docs/reference/causes.md explains each cause.
enum class ReleaseCause : std::uint8_t {
  kNotOptedIn,
  kOptOut,
  kNoDeployment,
  kNoSurge,
  kStrictBudget,
  kSharedBudget,
  kBudget,
  kSelectedByHash,
  kVolume,
  kLocalData,
  kFixedNode,
  kGang,
  kResourceClaims,
  kNotReady,
  kRollout,
  kUnknownController,
  kAutoscaler,
  kWouldPreempt,
  kInputMissing,
  kRefused,
  kWaiting,
  kGivenBack,
};
// Returns the name that JSON output and events use.
const char* causeName(ReleaseCause cause);

struct ReleaseRefusal {
  ReleaseCause cause;
  std::string why;
};

// The pod has the label and the controller that a Deployment's pods have.
bool isOfDeployment(const kubeapi::Pod& pod);

// Returns whether the pod's nodeSelector or node affinity names one node.
bool selectsSingleNode(const kubeapi::Pod& pod);

class ReleaseRules {
 public:
  ReleaseRules(const snapshot::Snapshot& snapshot, const simulation::EvictionApi& evictions);

  // The pod must not be released yet. The health of its workload is not checked.
  [[nodiscard]] std::optional<ReleaseRefusal> whyNot(const kubeapi::Pod& pod) const;

  // Returns whether the budget allows no eviction although all its pods are healthy, so that
  // waiting does not help. Finished and terminating pods do not count.
  [[nodiscard]] bool blocksPermanently(const kubeapi::PodDisruptionBudget& budget) const;

 private:
  // A selector that names the label pod-template-hash.
  struct HashSelector {
    std::string owner;  // "Service shop/web"
    base::Symbol ns;    // of the pods; empty: any
    kubeapi::LabelSelector selector;
  };
  void addSelector(const char* kind, const kubeapi::ObjectMeta& meta, const base::Symbol& ns,
                   const kubeapi::LabelSelector& selector);
  [[nodiscard]] std::optional<ReleaseRefusal> whyNoSurge(const kubeapi::Pod& pod) const;
  [[nodiscard]] std::optional<ReleaseRefusal> whyWouldScaleUp(
      const kubeapi::WorkloadController& deployment) const;
  [[nodiscard]] std::optional<ReleaseRefusal> whyNotBeside(const kubeapi::Pod& pod) const;
  [[nodiscard]] std::optional<ReleaseRefusal> whySelectorsDiffer(const kubeapi::Pod& pod) const;
  [[nodiscard]] std::optional<ReleaseRefusal> whyBudgetHolds(const kubeapi::Pod& pod) const;

  const snapshot::Snapshot& snapshot_;
  const simulation::EvictionApi& evictions_;
  std::vector<HashSelector> selectors_;
  // The autoscalers, by the namespace, kind and name of their target.
  std::multimap<std::tuple<base::Symbol, base::Symbol, base::Symbol>,
                kubeapi::HorizontalPodAutoscalerPtr>
      autoscalers_;
  // The active pods of each budget that allows no eviction.
  std::map<const kubeapi::PodDisruptionBudget*, std::vector<const kubeapi::Pod*>> guarded_;
};

}  // namespace stowage::planning
