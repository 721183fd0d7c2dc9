// MinAvailableTimes measures how long each group had a shard at or below its minimum of available
// members, and whether the operator caused that. The times are kept in memory, and a state lasts
// until the next reconcile. All methods are thread safe. The clock must outlive this object.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "base/clock.h"
#include "base/mutex.h"
#include "kubeapi/stowage/stateful_group_status.h"
#include "statefulgroup/plan/group_plan.h"

namespace stowage::statefulgroup {

class MinAvailableTimes {
 public:
  // Voluntary: only operations of the group itself made members unavailable.
  enum State : std::uint8_t {
    kAtVoluntary,
    kAtInvoluntary,
    kBelowVoluntary,
    kBelowInvoluntary,
  };
  static constexpr std::size_t kStates = 4;
  // By state. A group with several shards can be in several states at once.
  using States = std::array<bool, kStates>;
  using Seconds = std::array<double, kStates>;

  explicit MinAvailableTimes(const base::Clock& clock) : clock_(clock) {}

  // The group with that key is in these states from now on.
  void record(const std::string& key, const States& states);
  // The group was deleted.
  void forget(const std::string& key);
  // Returns the accumulated times of all groups, by key.
  [[nodiscard]] std::map<std::string, Seconds> read() const;

 private:
  struct Entry {
    States states{};
    Seconds seconds{};
    base::SteadyTime since{};
  };
  static Seconds upTo(base::SteadyTime now, const Entry& entry);

  const base::Clock& clock_;
  mutable base::Mutex mutex_;
  std::map<std::string, Entry> entries_ GUARDED_BY(mutex_);
};

// The states in which shards of the group are. A shard counts only if a member is unavailable: a
// group of one is always at its minimum. None for a group that starts for the first time, is
// hibernated or is being deleted. `shards`: those of the status.
MinAvailableTimes::States minAvailableStates(
    const ObservedGroup& view, const std::vector<kubeapi::group::ShardStatus>& shards);

}  // namespace stowage::statefulgroup
