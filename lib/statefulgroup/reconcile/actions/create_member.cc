#include <fmt/format.h>

#include "statefulgroup/plan/unavailable.h"
#include "statefulgroup/reconcile/actions/adopt_pod.h"
#include "statefulgroup/reconcile/actions/execute.h"
#include "statefulgroup/reconcile/actions/member_claims.h"
#include "statefulgroup/reconcile/live_objects.h"
#include "statefulgroup/reconcile/member_inputs.h"
#include "statefulgroup/reconcile/older_claims.h"

namespace stowage::statefulgroup {

namespace {

using End = ActionResult::End;

// Until the disruption controller has seen an evicted pod end, it takes a new pod of that name for
// the evicted one. Other clients evict pods, too, and the cache of pods may be ahead of that of
// budgets.
ActionResult checkNotEvicted(const ActionContext& context, Replica replica) {
  const std::string name = context.names.budget(replica.shard);
  const auto budget =
      decode<kubeapi::PodDisruptionBudget>(context.writes.get(Resource::kBudgets, name));
  if (budget == nullptr) return {};
  const auto* evicted = kubeapi::findDisrupted(*budget, Symbol(context.names.pod(replica)));
  if (evicted == nullptr || !recreationDelay(evicted->since, context.now)) return {};
  context.writes.expectInCache(Resource::kBudgets, name);
  return {End::kStale, {}};
}

ActionResult createPod(const ActionContext& context, const CreateMember& action,
                       const Revision& revision) {
  const std::string name = context.names.pod(action.replica);
  std::string pod =
      renderPod(inputsOf(context.observed, context.names, revision, action.replica, action.slot));
  // Only pods that read the annotation are worth the extra requests.
  if (pod.find(kOlderClaimsAnnotation) != std::string::npos) {
    const auto ordinals = ordinalsOfOlderClaims(context, action.replica.shard);
    if (!ordinals) return resultOf(ordinals.error());
    if (!ordinals->empty()) {
      auto annotated = nlohmann::json::parse(pod);
      annotated["metadata"]["annotations"][std::string(kOlderClaimsAnnotation)] = *ordinals;
      pod = annotated.dump();
    }
  }
  const Answer answer = context.writes.create(Resource::kPods, name, pod);
  if (answer.code == base::Code::kAlreadyExists)
    return adoptExistingPod(context, name, action.replica);
  if (!answer.ok())
    context.warningEvent("FailedCreate", "Creating", name,
                         fmt::format("could not create pod {}: {}", name, answer.message));
  return resultOfCreation(answer);
}

}  // namespace

ActionResult execute(const CreateMember& action, const std::string& reason,
                     const ActionContext& context) {
  const Revision* revision = context.history.find(action.revision.view());
  if (revision == nullptr)
    return {End::kFailed, fmt::format("revision {} does not exist", action.revision.view())};
  ActionResult created = action.others ? checkNotEvicted(context, action.replica) : ActionResult{};
  if (created.done()) created = createClaims(context, action.replica);
  if (created.done()) created = createPod(context, action, *revision);
  if (created.done()) {
    const std::string name = context.names.pod(action.replica);
    context.normalEvent("SuccessfulCreate", "Creating", name,
                        fmt::format("created pod {}: {}", name, reason));
  }
  return created;
}

ActionResult execute(const CreateClaims& action, const std::string& /*reason*/,
                     const ActionContext& context) {
  return createClaims(context, action.replica);
}

}  // namespace stowage::statefulgroup
