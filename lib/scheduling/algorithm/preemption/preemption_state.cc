#include "scheduling/algorithm/preemption/preemption_state.h"

#include <string_view>

namespace stowage::scheduling {

void PreemptionState::onPodUpdate(const kubeapi::Pod* before, const kubeapi::Pod& pod) {
  if (isForeign(pod)) return;
  const kubeapi::Condition* condition = preemptionCondition(pod);
  if (condition == nullptr || (before != nullptr && preemptionCondition(*before) != nullptr))
    return;
  // The message begins with the name of the scheduler that wrote it.
  const std::string_view by =
      std::string_view(condition->message).substr(0, condition->message.find(':'));
  if (!own_schedulers_.contains(Symbol(by))) loops_.lost(pod);
}

const kubeapi::Condition* preemptionCondition(const kubeapi::Pod& pod) {
  static const Symbol type("DisruptionTarget");
  static const Symbol yes("True");
  const kubeapi::Condition* condition = kubeapi::findCondition(pod.status.conditions, type);
  if (condition == nullptr || !(condition->status == yes)) return nullptr;
  return condition->reason == "PreemptionByScheduler" ? condition : nullptr;
}

}  // namespace stowage::scheduling
