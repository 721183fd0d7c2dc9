// How long jobs run, and how much node time a job adds beside other jobs. Plain values.
//
// Packing scores the node time with this formula. Both parts are sums over the steps of a Survival:
//
//   node time = weight * (time in which only the job keeps the node in use) / (its run time)^(2/3)
//             + weight * (steps at which it has ended, but a typical job and the node have not)
//
// The first part is what the job adds to the bill. The second leaves nodes that stay long to the
// jobs that need them. Both are zero on a node with services.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>

namespace stowage::placement {

// The steps grow by 60 % each, from 15 seconds to more than a week.
inline constexpr std::size_t kRunTimeSteps = 24;

// The chance that a job still runs, or that a node is still in use, at each step.
using Survival = std::array<float, kRunTimeSteps>;

// The recent runs of one kind of job.
struct RunHistory {
  static constexpr std::uint16_t kAll = UINT16_MAX;

  // The history is a moving mean of about `max_runs` runs.
  void add(double seconds, std::uint16_t max_runs);
  // Returns the chances for the next run. What is known of similar jobs counts as half a run.
  [[nodiscard]] Survival beside(const Survival& similar) const;

  // The share of the runs that reached each step, from 0 to kAll.
  std::array<std::uint16_t, kRunTimeSteps> shares{};
  std::uint16_t runs = 0;
  friend bool operator==(const RunHistory&, const RunHistory&) = default;
};

// Returns the chances of a job about which nothing is known. They never reach zero, so a job that
// has outlasted all earlier runs is expected to go on for about as long as it has run.
const Survival& unknownJob();
// Returns the chances for the time from now on, if the job has already run for these seconds.
Survival afterAge(const Survival& job, double seconds);
// Adds a job to the chances that a node is in use.
void addJob(Survival& node, const Survival& job);
// Returns when the chance has fallen to this value, or infinity if that is after the last step.
double secondsUntil(float chance, const Survival& survival);
inline double medianSeconds(const Survival& survival) { return secondsUntil(0.5F, survival); }

// The formula above, for one job. The result is in points of Packing's cost.
class NodeTimeCost {
 public:
  NodeTimeCost(const Survival& job, const Survival& all_jobs);
  [[nodiscard]] std::int64_t on(const Survival& node) const;

 private:
  float on_empty_node_ = 0;
  Survival if_in_use_{};  // What it changes if the node is in use at each step.
};

}  // namespace stowage::placement
