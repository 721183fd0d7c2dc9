// ResultBuilder: collects what the steps of one reconcile report, and makes its result from that:
// the first error, and the earliest time at which a step wants another reconcile. Not thread safe.
#pragma once

#include <optional>
#include <stop_token>
#include <string>
#include <vector>

#include "controlloop/control_loop.h"
#include "statefulgroup/ports.h"

namespace stowage::statefulgroup {

// Another client was faster, or the caches will show a write within moments.
inline constexpr base::Duration kRequeueSoon = std::chrono::milliseconds(20);
// An administrator may change the rule by which the API server refused a write.
inline constexpr base::Duration kRequeueAfterRejection = std::chrono::seconds(30);

class ResultBuilder {
 public:
  explicit ResultBuilder(const std::stop_token& stop) : stop_(stop) {}

  // The earliest of all requested times wins.
  void requeueAfter(base::Duration wait);
  // The reconcile failed: it is retried with backoff.
  void fail(const std::string& error);
  // A call for `what` was not successful. After kConflict and kNotFound the group is only
  // reconciled again soon, as the caches will show what has changed.
  void fail(const Answer& answer, const std::string& what);
  // The status shows the error, unless there is one already. The reconcile has not failed.
  void explain(const std::string& error);

  // Returns the first error that concerns the whole group, if any.
  [[nodiscard]] const std::string& error() const { return error_; }
  // If the group itself has no error, a failure is reported with the first of `shard_errors`.
  [[nodiscard]] controlloop::ReconcileResult result(
      const std::vector<std::string>& shard_errors = {}) const;
  // The reconcile ends here, and the next one continues.
  controlloop::ReconcileResult requeueSoon();

 private:
  const std::stop_token& stop_;
  std::string error_;
  bool failed_ = false;
  std::optional<base::Duration> requeue_after_;
};

}  // namespace stowage::statefulgroup
