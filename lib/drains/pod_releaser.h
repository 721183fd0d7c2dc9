// PodReleaser sends the patches that release pods for drains and give pods back. It makes sure that
// an undo deletes the surge pod and no other. Not thread safe. Its arguments outlive it.
#pragma once

#include <map>
#include <optional>
#include <span>
#include <string>

#include "drains/drain_signs.h"
#include "drains/durations.h"
#include "drains/eviction_attempts.h"
#include "drains/vocabulary.h"

namespace stowage::drains {

// What an undo writes onto the pod.
struct UndoRecord {
  std::optional<base::WallTime> no_release_before = {};
  HoldFailure failure = HoldFailure::kNone;
};

class PodReleaser {
 public:
  explicit PodReleaser(DrainContext& context) : context_(context) {}

  // Call this once for each snapshot. Writes stop a few seconds after the first one.
  void beginStep(const MoveRules& rules);
  [[nodiscard]] bool mayWrite() const { return context_.clock.now() <= writes_until_; }

  // Returns true if the API server may have applied the release.
  bool release(const MoveRules& rules, const kubeapi::PodPtr& pod, const DrainSigns& signs);
  // Tells the webhook to allow the eviction, although the pod stays released.
  void endHold(const kubeapi::Pod& pod, HoldFailure failure);
  // Records the event NotReleased, unless the pod has recently had it for the same cause.
  void reportRefusal(const kubeapi::Pod& pod, const planning::ReleaseRefusal& refusal);

  enum class Undo : std::uint8_t { kKept, kWaiting, kDone };
  // Gives the pod back if there is a reason. Call this for each released pod in each step.
  Undo review(const MoveRules& rules, const ReleasedPod& released,
              const std::optional<GiveBack>& reason, const UndoRecord& record = {});
  [[nodiscard]] bool isOverdue(const kubeapi::Pod& pod) const;
  // Returns the status of the pods that were reviewed in this step.
  [[nodiscard]] const std::vector<Plan::Released>& reviewed() const { return reviewed_; }
  [[nodiscard]] base::WallTime lastRelease() const { return last_release_; }

  // Sets the deletion cost of surge pods, and removes the annotations that are no longer needed.
  void updateAnnotations(const MoveRules& rules, std::span<const ReleasedPod> released);

  // A release that the watch has not shown yet.
  struct SentRelease {
    kubeapi::PodPtr pod;
    base::SteadyTime at;
    bool was_answered = false;
  };
  // Returns false if the pod's release was not sent, or should be sent again. A repetition is safe,
  // because the patch applies to only one version of the pod.
  [[nodiscard]] bool awaitsRelease(const kubeapi::Pod& pod) const;
  [[nodiscard]] const std::map<Symbol, SentRelease>& sent() const { return sent_; }
  // Returns the API server's message if it has recently refused a patch of the pod, or null.
  [[nodiscard]] const std::string* refusalOf(const kubeapi::Pod& pod) const;

 private:
  using EvictionResult = rebalancing::EvictionResult;
  using Obstacle = rebalancing::Obstacle;
  struct Refusal {
    std::string message;
    base::SteadyTime retry_at;
  };

  EvictionResult patch(const kubeapi::Pod& pod, const std::string& body);
  void reportFailure(const kubeapi::Pod& pod, const EvictionResult& result);
  std::optional<Obstacle> prepareUndo(const MoveRules& rules, const ReleasedPod& released,
                                      const GiveBack& reason, base::Duration waited);
  // Returns what the undo waits for, or nullopt if the pod was given back.
  std::optional<Obstacle> giveBack(const MoveRules& rules, const ReleasedPod& released,
                                   const GiveBack& reason, base::Duration waited,
                                   const UndoRecord& record);

  DrainContext& context_;
  base::WallTime now_{};
  base::WallTime last_release_{};
  std::vector<Plan::Released> reviewed_;
  base::SteadyTime writes_until_{};
  // The keys are the UIDs of pods.
  std::map<Symbol, SentRelease> sent_;
  std::map<Symbol, Refusal> refused_;
  std::map<Symbol, base::WallTime> undo_since_;
  std::map<Symbol, std::pair<planning::ReleaseCause, base::WallTime>> reported_;
};

}  // namespace stowage::drains
