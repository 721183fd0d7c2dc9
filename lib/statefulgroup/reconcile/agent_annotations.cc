#include "statefulgroup/reconcile/agent_annotations.h"

#include "statefulgroup/plan/ownership.h"
#include "statefulgroup/reconcile/live_objects.h"
#include "statefulgroup/render/agent_renderer.h"

namespace stowage::statefulgroup {

void syncAgentAnnotations(const GroupContext& context, bool stopping, ResultBuilder& result) {
  const std::string& account = context.observed.operator_account;
  for (const kubeapi::MemberPodPtr& pod : context.observed.pods) {
    const kubeapi::Labels& present = pod->meta.annotations;
    if (present.find(kAgentAnnotation) == nullptr || pod->meta.deletion_time ||
        !isOwnedBy(pod->meta, context.group)) {
      continue;
    }
    Json changes = Json::object();
    if (stopping != (present.find(kStoppingAnnotation) != nullptr))
      changes[std::string(kStoppingAnnotation)] = stopping ? Json("true") : Json();
    const Symbol* accepted = present.find(kOperatorAccountAnnotation);
    if (!account.empty() && (accepted == nullptr || accepted->view() != account))
      changes[std::string(kOperatorAccountAnnotation)] = account;
    if (changes.empty()) continue;
    const std::string name = pod->meta.name.str();
    const Answer answer =
        context.writes.patch(Resource::kPods, name, preconditionsOf(pod->meta),
                             toText({{"metadata", {{"annotations", std::move(changes)}}}}));
    if (!answer.ok()) result.fail(answer, "annotating pod " + name + " for its agent");
  }
}

}  // namespace stowage::statefulgroup
