#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <utility>
#include <vector>

#include "statefulgroup/json_value.h"
#include "statefulgroup/plan/claim_progress.h"
#include "statefulgroup/reconcile/actions/execute.h"
#include "statefulgroup/reconcile/actions/member_claims.h"
#include "statefulgroup/reconcile/live_objects.h"

namespace stowage::statefulgroup {

namespace {

using End = ActionResult::End;
using kubeapi::group::ExpansionPolicy;

// Retries are limited, because the member has no pod meanwhile.
constexpr int kConflictRetries = 3;

struct ClaimChange {
  Json patch = Json::object();
  std::string text;  // "grow to 2Gi and be of attributes class fast"
};

ClaimChange changeTowards(const kubeapi::group::ClaimTemplate& wanted,
                          const kubeapi::PersistentVolumeClaim& claim) {
  ClaimChange change;
  std::vector<std::string> parts;
  const bool less = canLowerRequest(claim, wanted);
  if (less || claim.request < wanted.storage) {
    change.patch["spec"]["resources"]["requests"]["storage"] = wanted.storage.toString();
    parts.push_back((less ? "ask for " : "grow to ") + wanted.storage.toString());
  }
  if (!wanted.attributes_class.empty()) {
    change.patch["spec"]["volumeAttributesClassName"] = wanted.attributes_class.str();
    parts.push_back("use the attributes class " + wanted.attributes_class.str());
  }
  change.text = fmt::format("{}", fmt::join(parts, " and "));
  return change;
}

// If the API server refuses the change, the pod and all other members go on without it.
ActionResult patchClaim(const ChangeClaim& action, const kubeapi::PersistentVolumeClaim& claim,
                        const kubeapi::group::ClaimTemplate& wanted, const std::string& reason,
                        const ActionContext& context) {
  if (ActionResult ours = checkClaimIsOurs(context, claim, action.replica); !ours.done())
    return ours;
  const std::string name = claim.meta.name.str();
  const std::string pod = context.names.pod(action.replica);
  const ClaimChange change = changeTowards(wanted, claim);
  const Answer answer = context.writes.patch(Resource::kClaims, name, preconditionsOf(claim.meta),
                                             change.patch.dump());
  if (answer.ok()) {
    context.normalEvent("SuccessfulUpdate", "Expanding", pod,
                        fmt::format("claim {} was changed to {}: {}", name, change.text, reason));
    return {};
  }
  std::string failure = fmt::format("claim {} cannot {}: {}", name, change.text, answer.message);
  if (answer.code != base::Code::kConflict)
    context.warningEvent("ExpansionFailed", "Expanding", pod, failure);
  return isRefused(answer) ? ActionResult{End::kRejected, std::move(failure)} : resultOf(answer);
}

}  // namespace

ActionResult execute(const SetClaimMetadata& action, const std::string& /*reason*/,
                     const ActionContext& context) {
  if (ActionResult ours = checkClaimIsOurs(context, *action.claim, action.replica); !ours.done())
    return ours;
  const std::string name = action.claim->meta.name.str();
  const Answer answer = context.writes.patch(Resource::kClaims, name,
                                             preconditionsOf(action.claim->meta), action.patch);
  if (!isRefused(answer)) return resultOf(answer);
  std::string failure = fmt::format(
      "claim {} cannot get the labels and annotations of its template: {}", name, answer.message);
  context.warningEvent("FailedUpdate", "Updating", context.names.pod(action.replica), failure);
  return {End::kRejected, std::move(failure)};
}

ActionResult execute(const ChangeClaim& action, const std::string& reason,
                     const ActionContext& context) {
  const auto* wanted = claimTemplate(context.group.spec, action.claim_template);
  if (wanted == nullptr) return {End::kStale, {}};
  ActionResult result = patchClaim(action, *action.claim, *wanted, reason, context);
  if (context.group.spec.expansion_policy != ExpansionPolicy::kOnRecreate) return result;
  // The pod is created next, and no later reconcile changes the claim of an existing pod.
  for (int retry = 0; retry < kConflictRetries && result.end == End::kStale; ++retry) {
    const auto live = decode<kubeapi::PersistentVolumeClaim>(
        context.writes.get(Resource::kClaims, action.claim->meta.name.str()));
    const bool same = live != nullptr && live->meta.uid == action.claim->meta.uid;
    if (!same || live->meta.deletion_time || !needsChange(*live, *wanted)) break;
    result = patchClaim(action, *live, *wanted, reason, context);
  }
  return result;
}

}  // namespace stowage::statefulgroup
