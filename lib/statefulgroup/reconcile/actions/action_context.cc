#include "statefulgroup/reconcile/actions/action_context.h"

#include <utility>

#include "statefulgroup/plan/ownership.h"
#include "statefulgroup/plan/shard_lifecycle.h"
#include "statefulgroup/reconcile/live_objects.h"

namespace stowage::statefulgroup {

namespace {

using End = ActionResult::End;

}  // namespace

tl::expected<kubeapi::StatefulGroupPtr, ActionResult> liveGroup(const GroupContext& context) {
  const Answer answer = context.writes.get(Resource::kGroups, context.group.meta.name.str());
  if (!answer.ok()) return tl::unexpected(resultOf(answer));
  auto live = decode<kubeapi::StatefulGroup>(answer);
  if (live == nullptr || !live->unreadable.empty())
    return tl::unexpected(ActionResult{End::kFailed, "the group cannot be read"});
  if (!(live->meta.uid == context.group.meta.uid) || live->meta.deletion_time)
    return tl::unexpected(ActionResult{End::kStale, "the group has been deleted or replaced"});
  return context.observed.unreleased_shards > 0 ? withAtLeastShards(live, context.group.spec.shards)
                                                : live;
}

ActionResult nameConflict(const GroupContext& context, const char* kind, const std::string& name,
                          const std::string& owner) {
  std::string note = conflictText(kind, name, owner);
  context.warningEvent("NameConflict", "Creating", name, note);
  return {End::kRejected, std::move(note)};
}

}  // namespace stowage::statefulgroup
