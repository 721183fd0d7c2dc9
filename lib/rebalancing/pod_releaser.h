// PodReleaser sends the patches that release pods for drains and give pods back. It makes sure that
// an undo deletes the surge pod and no other. Not thread safe. Its arguments outlive it.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>

#include "rebalancing/drain_context.h"
#include "rebalancing/release_review.h"

namespace stowage::rebalancing {

// A running drain retries a refused eviction within this time. kubectl does so every five seconds.
inline constexpr base::Duration kDrainRetry = std::chrono::seconds(15);

class PodReleaser {
 public:
  explicit PodReleaser(DrainContext& context) : context_(context) {}

  // Call this once for each snapshot. Writes stop a few seconds after the first one.
  void beginStep(const MoveRules& rules);
  [[nodiscard]] bool mayWrite() const { return context_.clock.now() <= writes_until_; }

  // Returns true if the API server may have applied the release.
  bool release(const MoveRules& rules, const kubeapi::PodPtr& pod, const DrainSigns& signs);
  // Returns what the undo waits for, or nullopt if the pod was given back. `waited` is the time
  // since the first attempt.
  std::optional<Obstacle> giveBack(const MoveRules& rules, const ReleasedPod& released,
                                   const GiveBack& reason, base::Duration waited,
                                   std::optional<base::WallTime> no_release_before);
  // Sets the deletion cost of surge pods, and removes the annotations that are no longer needed.
  void updateAnnotations(const MoveRules& rules, std::span<const ReleasedPod> released);

  // A release that the watch has not shown yet.
  struct SentRelease {
    kubeapi::PodPtr pod;
    base::SteadyTime at;
  };
  [[nodiscard]] const std::map<Symbol, SentRelease>& sent() const { return sent_; }
  // Returns the API server's message if it has recently refused a patch of the pod, or null.
  [[nodiscard]] const std::string* refusalOf(const kubeapi::Pod& pod) const;

 private:
  struct Refusal {
    std::string message;
    base::SteadyTime retry_at;
  };

  EvictionResult patch(const kubeapi::Pod& pod, const std::string& body);
  void reportFailure(const kubeapi::Pod& pod, const EvictionResult& result);
  std::optional<Obstacle> prepareUndo(const MoveRules& rules, const ReleasedPod& released,
                                      const GiveBack& reason, base::Duration waited);

  DrainContext& context_;
  base::SteadyTime writes_until_{};
  // The keys are the UIDs of pods.
  std::map<Symbol, SentRelease> sent_;
  std::map<Symbol, Refusal> refused_;
};

}  // namespace stowage::rebalancing
