#include "statefulgroup/reconcile/actions/execute.h"
#include "statefulgroup/reconcile/live_objects.h"

namespace stowage::statefulgroup {

ActionResult execute(const HandOver& action, const std::string& reason,
                     const ActionContext& context) {
  return action.new_request ? context.switchovers.beginRequestedSwitchover(action.replica, reason)
                            : context.switchovers.handOver(action.replica, reason);
}

ActionResult execute(const RefuseSwitchover& action, const std::string& reason,
                     const ActionContext& context) {
  const std::string name = action.pod->meta.name.str();
  const Answer written =
      context.writes.patch(Resource::kPods, name, preconditionsOf(action.pod->meta),
                           annotationPatch(kSwitchoverToAnnotation, nullptr));
  if (written.ok())
    context.warningEvent("SwitchoverFailed", "SwitchingOver", name,
                         "refused the requested switchover: " + reason);
  return resultOf(written);
}

ActionResult execute(const EndSwitchover& action, const std::string& /*reason*/,
                     const ActionContext& context) {
  return context.switchovers.endSwitchover(action.replica, action.keep);
}

}  // namespace stowage::statefulgroup
