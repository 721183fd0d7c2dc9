#include "statefulgroup/reconcile/actions/execute.h"

namespace stowage::statefulgroup {

ActionResult execute(const HandOver& action, const std::string& reason,
                     const ActionContext& context) {
  return context.hooks.handOver(action.replica, reason);
}

ActionResult execute(const EndSwitchover& action, const std::string& /*reason*/,
                     const ActionContext& context) {
  return context.hooks.endSwitchover(action.replica, action.keep);
}

}  // namespace stowage::statefulgroup
