#include <fmt/format.h>

#include <algorithm>

#include "statefulgroup/reconcile/actions/execute.h"
#include "statefulgroup/reconcile/actions/member_claims.h"
#include "statefulgroup/reconcile/actions/shard_check.h"
#include "statefulgroup/reconcile/live_objects.h"

namespace stowage::statefulgroup {

namespace {

using End = ActionResult::End;

// The live spec still asks for the deletion.
bool isDropped(const kubeapi::group::Spec& spec, const DropClaim& action) {
  if (spec.claim_retention.when_scaled != kubeapi::group::Retention::kDelete) return false;
  const std::vector<int> wanted = wantedOrdinals(spec, action.replica.shard);
  const bool member_wanted =
      std::find(wanted.begin(), wanted.end(), action.replica.ordinal) != wanted.end();
  if (member_wanted && !action.left) return false;
  return !wanted.empty() || action.replica.shard >= spec.shards;
}

}  // namespace

// Guarantee I4 requires that the API server, and not a cache, confirms every deletion of data.
ActionResult execute(const DropClaim& action, const std::string& reason,
                     const ActionContext& context) {
  const auto live = liveGroup(context);
  if (!live) return live.error();
  if (!isDropped((*live)->spec, action)) return {End::kStale, "the claim is wanted again"};
  if (ActionResult absent = checkAbsent(context, action.replica); !absent.done()) return absent;
  const std::string name = action.claim->meta.name.str();
  const auto claim =
      decode<kubeapi::PersistentVolumeClaim>(context.writes.get(Resource::kClaims, name));
  if (claim == nullptr || !(claim->meta.uid == action.claim->meta.uid))
    return {End::kStale, fmt::format("claim {} has been recreated", name)};
  if (ActionResult may = checkClaimDeletable(context, *claim, action.replica); !may.done())
    return may;
  const bool shard_dropped = action.replica.shard >= (*live)->spec.shards;
  if (asksPeers(context.group.spec) && !shard_dropped && !isOfFormerMember(*claim))
    return {End::kStale, fmt::format("the member of claim {} has not left", name)};
  ActionResult result =
      resultOf(context.writes.remove(Resource::kClaims, name, preconditionsOf(claim->meta)));
  if (result.done())
    context.normalEvent("SuccessfulDelete", "Deleting", context.names.pod(action.replica),
                        fmt::format("deleted claim {} (whenScaled is Delete): {}", name, reason));
  return result;
}

}  // namespace stowage::statefulgroup
