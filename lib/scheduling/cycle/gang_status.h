// GangStatus: writes the status that the controllers of PodGroups wait for, and the gauge of
// gangs. Each write names the version that it saw, so a late one cannot set a status back.
// Single-threaded.
#pragma once

#include <array>
#include <string>
#include <unordered_map>

#include "scheduling/state/context.h"

namespace stowage::scheduling {

class GangStatus {
 public:
  static constexpr std::string_view kPlugin = "GangScheduling";  // in its ObjectWrites

  GangStatus(Context& context, base::MetricSink& metrics);

  // The gang has changed, or is gone.
  void changed(const GangKey& key);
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
    Symbol failed_uid;  // of the PodGroup that `reason` and `message` are about
    std::string reason;
    std::string message;
    std::optional<std::string> sent_for;  // the resourceVersion of the last write
  };
  void writeAt(const GangKey& key, base::SteadyTime due);
  bool write(const Gang& gang);
  [[nodiscard]] bool hasProfile(std::string_view name) const;
  [[nodiscard]] bool isOurs(const Gang& gang) const;
  [[nodiscard]] std::optional<SetGangCondition> conditionOf(const Gang& gang,
                                                            const Known& known) const;

  Context& context_;
  std::array<base::Gauge*, 3> gauges_{};  // waiting, partial, scheduled
  std::unordered_map<GangKey, Known, GangKeyHash> known_;
  std::unordered_map<GangKey, base::SteadyTime, GangKeyHash> due_;
  base::SteadyTime next_due_ = base::SteadyTime::max();
};

}  // namespace stowage::scheduling
