#include "statefulgroup/reconcile/result_builder.h"

#include <algorithm>

namespace stowage::statefulgroup {

using controlloop::ReconcileResult;

namespace {

// After a failure, the group's timers wait at least this long, to respect the loop's backoff.
constexpr base::Duration kMinRetry = std::chrono::seconds(5);

}  // namespace

void ResultBuilder::requeueAfter(base::Duration wait) {
  requeue_after_ = requeue_after_ ? std::min(*requeue_after_, wait) : wait;
}

void ResultBuilder::fail(const std::string& error) {
  failed_ = true;
  explain(error);
}

void ResultBuilder::fail(const Answer& answer, const std::string& what) {
  if (answer.code == base::Code::kConflict || answer.code == base::Code::kNotFound) {
    requeueAfter(kRequeueSoon);
  } else {
    fail(what + ": " + answer.message);
  }
}

void ResultBuilder::explain(const std::string& error) {
  if (error_.empty()) error_ = error;
}

ReconcileResult ResultBuilder::result(const std::vector<std::string>& shard_errors) const {
  if (stop_.stop_requested()) return {};
  if (!failed_)
    return requeue_after_
               ? ReconcileResult{ReconcileResult::Kind::kRequeueAfter, *requeue_after_, {}}
               : ReconcileResult{};
  const auto shard = std::find_if(shard_errors.begin(), shard_errors.end(),
                                  [](const std::string& error) { return !error.empty(); });
  const base::Duration after =
      requeue_after_ ? std::max(*requeue_after_, kMinRetry) : base::Duration();
  return {ReconcileResult::Kind::kError, after,
          !error_.empty()               ? error_
          : shard != shard_errors.end() ? *shard
                                        : "the reconcile failed"};
}

ReconcileResult ResultBuilder::requeueSoon() {
  requeueAfter(kRequeueSoon);
  return result();
}

}  // namespace stowage::statefulgroup
