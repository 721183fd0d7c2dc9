// GangStatus: writes the status that the controllers of PodGroups wait for, and the gauge of
// gangs. Each write names the version that it saw, so a late one cannot set a status back.
// Single-threaded.
#pragma once

#include <array>
#include <map>
#include <set>
#include <string>
#include <unordered_map>

#include "scheduling/algorithm/gangs/gang_amounts.h"
#include "scheduling/state/context.h"

namespace stowage::scheduling {

class GangStatus {
 public:
  // This name identifies the ObjectWrites that this class sends.
  static constexpr std::string_view kPlugin = "GangScheduling";

  GangStatus(Context& context, base::MetricSink& metrics);

  // The gang has changed, or is gone.
  void changed(const GangKey& key);
  void quotaChanged(const Symbol& ns);
  // `reason` is Unschedulable or SchedulerError.
  void failed(const Gang& gang, std::string_view reason, const std::string& message);
  void written(const ObjectWriteAnswer& answer);
  // Sends what is due. Only the leader calls this.
  void flush();
  [[nodiscard]] base::SteadyTime nextTimer() const { return next_due_; }
  // Shows zeros while another instance leads.
  void reportGauges(bool leading);

 private:
  struct Known {
    Symbol uid;
    Symbol failed_uid;  // of the PodGroup that `reason` and `message` are about
    std::string reason;
    std::string message;
    std::optional<std::string> sent_for;          // the resourceVersion of the last write
    std::optional<base::SteadyTime> admitted_at;  // when it was first Inqueue
    bool has_had_a_pod = false;
    bool has_had_its_pods = false;
  };
  void writeAt(const GangKey& key, base::SteadyTime due);
  bool write(const Gang& gang);
  [[nodiscard]] bool hasProfile(std::string_view name) const;
  std::optional<SetGangPhase> phaseOf(const Gang& gang, Known& known);
  [[nodiscard]] Amounts promisedIn(const Symbol& ns);
  [[nodiscard]] std::optional<SetGangCondition> conditionOf(const Gang& gang,
                                                            const Known& known) const;

  Context& context_;
  std::array<base::Gauge*, 3> gauges_{};  // waiting, partial, scheduled
  std::unordered_map<GangKey, Known, GangKeyHash> known_;
  std::unordered_map<GangKey, base::SteadyTime, GangKeyHash> due_;
  // By namespace: the gangs that a quota keeps Pending, and admitted ones whose pods are to come.
  std::map<Symbol, std::set<GangKey>> kept_pending_;
  std::map<Symbol, std::set<GangKey>> admitted_;
  base::SteadyTime next_due_ = base::SteadyTime::max();
};

}  // namespace stowage::scheduling
