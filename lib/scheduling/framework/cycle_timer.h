// CycleTimer: measures one decision: filtering and scoring as a whole, and, in one decision of ten,
// each plugin. In the other nine it reads the clock a few times per decision, never once per node.
// Single-threaded; owned by NodeSearch.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <vector>

#include "base/clock.h"
#include "base/rng.h"
#include "placement/filter_result.h"

namespace stowage::scheduling {

class CycleTimer {
 public:
  // The percentage of decisions in which each plugin is timed, as in kube-scheduler (scheduler.go,
  // pluginMetricsSamplePercent).
  static constexpr std::uint64_t kSampledPercent = 10;

  enum class Phase : std::uint8_t { kNone, kPreFilter, kFilter, kScore };
  // What one plugin did in the last decision, over all nodes it was asked about.
  struct PluginTime {
    base::Duration time{};
    bool asked = false;
    placement::Fit worst = placement::Fit::kFits;  // The worst result for any node.
  };

  // `clock` may be null: then nothing is measured.
  CycleTimer(const base::Clock* clock, std::size_t filters, std::size_t scores)
      : clock_(clock), filters_(filters), scores_(scores) {}

  // Starts timing a decision in this phase. Discards the times of an unfinished decision.
  void begin(Phase phase);
  // Charges the time from now on to `phase`. Does nothing outside a decision.
  void enter(Phase phase);
  void end() { enter(Phase::kNone); }
  [[nodiscard]] bool running() const { return phase_ != Phase::kNone; }

  // These accessors describe the last decision.
  [[nodiscard]] base::Duration time(Phase phase) const {
    return times_[static_cast<std::size_t>(phase)];
  }
  [[nodiscard]] bool sampled() const { return sampled_; }
  [[nodiscard]] const std::vector<PluginTime>& filters() const { return filters_; }
  [[nodiscard]] const std::vector<PluginTime>& scores() const { return scores_; }

  // Runs `call` for the filter at position `rule`, and times it if this decision is sampled.
  // score() does the same for a score plugin.
  template <typename Call>
  placement::FilterResult filter(std::size_t rule, const Call& call) {
    if (!sampling()) [[likely]]
      return call();
    const base::SteadyTime began = clock_->now();
    const placement::FilterResult result = call();
    note(filters_[rule], clock_->now() - began, result.fit);
    return result;
  }
  // Like filter(), but `call` checks all nodes at once and returns the worst result.
  template <typename Call>
  void filterAll(std::size_t rule, const Call& call) {
    if (!sampling()) [[likely]] {
      call();
      return;
    }
    const base::SteadyTime began = clock_->now();
    const placement::Fit worst = call();
    note(filters_[rule], clock_->now() - began, worst);
  }
  template <typename Call>
  void score(std::size_t position, const Call& call) {
    if (!sampling()) [[likely]]
      return call();
    const base::SteadyTime began = clock_->now();
    call();
    note(scores_[position], clock_->now() - began, placement::Fit::kFits);
  }

 private:
  [[nodiscard]] bool sampling() const { return sampled_ && running(); }
  static void note(PluginTime& plugin, base::Duration time, placement::Fit fit);

  const base::Clock* clock_;
  base::Rng rng_{1};
  Phase phase_ = Phase::kNone;
  bool sampled_ = false;
  base::SteadyTime since_{};
  std::array<base::Duration, 4> times_{};
  std::vector<PluginTime> filters_;
  std::vector<PluginTime> scores_;
};

}  // namespace stowage::scheduling
