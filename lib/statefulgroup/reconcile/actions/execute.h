// Carries out the actions that were planned for members of a group: one function for each type, in
// a file of that name. The API server refuses each write if the objects have changed since. Before
// an action takes data or a serving member away, it checks the live state: caches may be behind.
#pragma once

#include <string>

#include "statefulgroup/plan/actions.h"
#include "statefulgroup/reconcile/actions/action_context.h"

namespace stowage::statefulgroup {

ActionResult execute(const Action& action, const ActionContext& context);

// `reason`: why the planner wants it, for events.
ActionResult execute(const CreateMember& action, const std::string& reason,
                     const ActionContext& context);
ActionResult execute(const CreateClaims& action, const std::string& reason,
                     const ActionContext& context);
ActionResult execute(const AdoptPod& action, const std::string& reason,
                     const ActionContext& context);
ActionResult execute(const ChangePod& action, const std::string& reason,
                     const ActionContext& context);
ActionResult execute(const RemovePod& action, const std::string& reason,
                     const ActionContext& context);
ActionResult execute(const AskMember& action, const std::string& reason,
                     const ActionContext& context);
ActionResult execute(const LeaveInAbsence& action, const std::string& reason,
                     const ActionContext& context);
ActionResult execute(const ReplaceVolumes& action, const std::string& reason,
                     const ActionContext& context);
ActionResult execute(const ChangeClaim& action, const std::string& reason,
                     const ActionContext& context);
// In change_claim.cc.
ActionResult execute(const SetClaimMetadata& action, const std::string& reason,
                     const ActionContext& context);
// In leave_in_absence.cc.
ActionResult execute(const QuarantineClaim& action, const std::string& reason,
                     const ActionContext& context);
ActionResult execute(const DropClaim& action, const std::string& reason,
                     const ActionContext& context);
// In hand_over.cc.
ActionResult execute(const HandOver& action, const std::string& reason,
                     const ActionContext& context);
ActionResult execute(const RefuseSwitchover& action, const std::string& reason,
                     const ActionContext& context);
ActionResult execute(const EndSwitchover& action, const std::string& reason,
                     const ActionContext& context);
// In set_pod_metadata.cc.
ActionResult execute(const SetCaughtUpRun& action, const std::string& reason,
                     const ActionContext& context);
ActionResult execute(const ClearOperation& action, const std::string& reason,
                     const ActionContext& context);
ActionResult execute(const SetSlot& action, const std::string& reason,
                     const ActionContext& context);
ActionResult execute(const SetCounts& action, const std::string& reason,
                     const ActionContext& context);
ActionResult execute(const SetRole& action, const std::string& reason,
                     const ActionContext& context);

}  // namespace stowage::statefulgroup
