// IdleGangs tracks gangs that occupy nodes with fewer members than their minimum. It reports them,
// and evicts them if evictBelowMinimumAfter is set. Single-threaded.
#pragma once

#include <map>
#include <string>
#include <vector>

#include "scheduling/cycle/gang_holds.h"
#include "scheduling/state/status_reporter.h"

namespace stowage::scheduling {

class IdleGangs {
 public:
  IdleGangs(Context& context, const ClusterView& cluster, StatusReporter& reporter,
            GangHolds& holds, base::MetricSink& metrics);

  // The gang has changed, or is gone.
  void changed(const GangKey& key);
  void settingsChanged() {
    if (!states_.empty()) next_due_ = context_.clock.now();
  }
  // Records the event PodGroupBelowMinimum for this member if the gang is below its minimum.
  void warn(const Gang& gang, const kubeapi::Pod& member);
  // Call this after each attempt. A gang is evicted only if its last attempt lacked capacity.
  void tried(const GangKey& key, bool lacks_room);
  // While this is true, pending members must not take the capacity that the evicted ones free.
  [[nodiscard]] bool isBeingEvicted(const GangKey& key) const;

  // Sends the warnings and evictions that are due. Only the leader calls this.
  void act();
  [[nodiscard]] base::SteadyTime nextTimer() const { return next_due_; }
  void reportGauges(bool leading);

 private:
  struct State {
    base::SteadyTime since;
    base::SteadyTime warns_at;
    bool lacks_room = false;
    base::SteadyTime evicting_until{};
    std::string kept_by = {};  // why it is not evicted
  };

  [[nodiscard]] std::vector<kubeapi::PodPtr> idleMembers(const Gang& gang) const;
  [[nodiscard]] bool lastEvictionHasEnded();
  [[nodiscard]] std::string whyKept(const std::vector<kubeapi::PodPtr>& members) const;
  bool evict(const Gang& gang, State& state);

  Context& context_;
  const ClusterView& cluster_;
  StatusReporter& reporter_;
  GangHolds& holds_;
  base::Counter& evictions_;
  std::map<GangKey, State> states_;
  base::SteadyTime next_due_ = base::SteadyTime::max();
  std::vector<Symbol> last_victims_;  // uids
  base::SteadyTime evicted_at_{};
  base::SteadyTime pause_until_{};
};

}  // namespace stowage::scheduling
