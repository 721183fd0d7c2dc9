#include "statefulgroup/reconcile/actions/action_result.h"

namespace stowage::statefulgroup {

bool isRefused(const Answer& answer) {
  return answer.code == base::Code::kInvalidArgument || answer.code == base::Code::kForbidden;
}

ActionResult resultOf(const Answer& answer) {
  switch (answer.code) {
    case base::Code::kOk:
      return {};
    case base::Code::kConflict:
    case base::Code::kNotFound:
      return {ActionResult::End::kStale, answer.message};
    // Only from a PodDisruptionBudget: ApiObjects turns every other 429 into kUnavailable.
    case base::Code::kTooManyRequests:
      return {ActionResult::End::kDenied, answer.message};
    default:
      return {ActionResult::End::kFailed, answer.message};
  }
}

ActionResult resultOfCreation(const Answer& answer) {
  ActionResult result = resultOf(answer);
  if (result.end == ActionResult::End::kStale) result.end = ActionResult::End::kFailed;
  return result;
}

}  // namespace stowage::statefulgroup
