#include "statefulgroup/reconcile/agent_annotations.h"

#include "statefulgroup/labels.h"
#include "statefulgroup/plan/ownership.h"
#include "statefulgroup/reconcile/live_objects.h"
#include "statefulgroup/render/agent_renderer.h"
#include "statefulgroup/revision_content.h"

namespace stowage::statefulgroup {

namespace {

// Every pod needs the newest commands, even if it waits to be recreated or removed. They prepare
// its disruption, so a wrong one would block it. Its preStop settings belong to the pod.
void addNewestHooks(const Member& member, const Revision* newest, Json& changes) {
  const kubeapi::Labels& present = member.pod->meta.annotations;
  if (newest == nullptr || !newest->hasAgentHooks() ||
      present.find(kAgentPortAnnotation) == nullptr)
    return;
  const auto settings = parseJson(present.find(kAgentAnnotation)->view());
  Json wanted = hooksOfAgent(newest->content().agent);
  if (const Json* pre_stop = settings ? memberOf(*settings, "preStop") : nullptr)
    wanted["preStop"] = *pre_stop;
  if (!settings || *settings != wanted) changes[std::string(kAgentAnnotation)] = toText(wanted);
}

void syncPod(const GroupContext& context, const Member& member, const Revision* newest,
             bool stopping, ResultBuilder& result) {
  const std::string& account = context.observed.operator_account;
  const kubeapi::Labels& present = member.pod->meta.annotations;
  Json changes = Json::object();
  if (stopping != (present.find(kStoppingAnnotation) != nullptr))
    changes[std::string(kStoppingAnnotation)] = stopping ? Json("true") : Json();
  const Symbol* accepted = present.find(kOperatorAccountAnnotation);
  if (!account.empty() && (accepted == nullptr || accepted->view() != account))
    changes[std::string(kOperatorAccountAnnotation)] = account;
  addNewestHooks(member, newest, changes);
  if (changes.empty()) return;
  const std::string name = member.pod->meta.name.str();
  const Answer answer =
      context.writes.patch(Resource::kPods, name, preconditionsOf(member.pod->meta),
                           toText({{"metadata", {{"annotations", std::move(changes)}}}}));
  if (!answer.ok()) result.fail(answer, "annotating pod " + name + " for its agent");
}

}  // namespace

void syncAgentAnnotations(const GroupContext& context, const ObservedGroup& group,
                          const RevisionHistory& history, bool stopping, ResultBuilder& result) {
  const Revision* newest = history.find(group.targets.update.view());
  for (const ShardView& shard : group.shards) {
    for (const Member& member : shard.members) {
      if (hasUndeletedPod(member) && isOwnedBy(member.pod->meta, context.group) &&
          member.pod->meta.annotations.find(kAgentAnnotation) != nullptr)
        syncPod(context, member, newest, stopping, result);
    }
  }
}

}  // namespace stowage::statefulgroup
