// ActionContext: what the actions of one reconcile share beside the group. Not thread safe.
#pragma once

#include <string>
#include <tl/expected.hpp>

#include "statefulgroup/plan/desired.h"
#include "statefulgroup/reconcile/actions/action_result.h"
#include "statefulgroup/reconcile/claim_rights.h"
#include "statefulgroup/reconcile/group_context.h"
#include "statefulgroup/reconcile/member_hooks.h"
#include "statefulgroup/revision_history.h"

namespace stowage::statefulgroup {

struct ActionContext : GroupContext {
  const Targets& targets;
  const RevisionHistory& history;
  MemberHooks& hooks;
  Switchovers& switchovers;
  ClaimRights& claim_rights;
};

// Reads the group from the API server. Fails if it is being deleted, was recreated, or cannot be
// decoded.
tl::expected<kubeapi::StatefulGroupPtr, ActionResult> liveGroup(const GroupContext& context);

// Reports that an object which is not the group's has a needed name. `owner` is "Kind/name", or
// empty if it has no owner.
ActionResult nameConflict(const GroupContext& context, const char* kind, const std::string& name,
                          const std::string& owner);

}  // namespace stowage::statefulgroup
