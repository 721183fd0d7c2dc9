#include "statefulgroup/reconcile/operator_metrics.h"

#include <chrono>
#include <optional>
#include <string>
#include <variant>

namespace stowage::statefulgroup {

namespace {

enum Counted : std::uint8_t {
  kCreate,
  kUpdateByNewPod,
  kChangeInPlace,
  kResizeInPlace,
  kExpand,
  kReplaceVolume,
  kLeave,
  kHeal,
};
constexpr std::array<const char*, 8> kOperationNames = {"create", "update",  "inplace", "resize",
                                                        "expand", "replace", "scalein", "heal"};
constexpr std::array<const char*, 4> kResultNames = {"success", "denied", "stale", "error"};
// The operations whose duration is measured, in the order of OperationKind, followed by volume
// expansion.
constexpr std::array<Counted, 6> kMeasuredOperations = {
    kUpdateByNewPod, kLeave, kChangeInPlace, kResizeInPlace, kReplaceVolume, kExpand};
constexpr std::size_t kExpansion = 5;
constexpr std::array<const char*, 2> kEndNames = {"abandoned", "success"};
constexpr std::array<const char*, 4> kEvictionNames = {"ok", "429", "409", "error"};
constexpr std::array<const char*, 3> kGuardNames = {"budget", "floor", "hook"};

std::optional<Counted> operationOf(const Step& step) {
  if (std::holds_alternative<CreateMember>(step)) return kCreate;
  if (std::holds_alternative<ChangeClaim>(step)) return kExpand;
  if (const auto* change = std::get_if<ChangePod>(&step)) {
    if (!change->operation) return std::nullopt;  // only metadata changes
    return change->operation->kind == OperationKind::kResize ? kResizeInPlace : kChangeInPlace;
  }
  if (const auto* removal = std::get_if<RemovePod>(&step)) {
    if (!removal->operation) return kHeal;
    return removal->operation->kind == OperationKind::kScaleIn ? kLeave : kUpdateByNewPod;
  }
  return std::nullopt;
}

std::size_t indexOf(ActionResult::End end) {
  switch (end) {
    case ActionResult::End::kDone:
      return 0;
    case ActionResult::End::kDenied:
      return 1;
    case ActionResult::End::kStale:
      return 2;
    case ActionResult::End::kRejected:
    case ActionResult::End::kFailed:
      break;
  }
  return 3;
}

}  // namespace

OperatorMetrics::OperatorMetrics(base::MetricSink& sink)
    : stale_skips_(sink.counter(
          "stowage_stale_sync_skips_total",
          "Reconciles skipped because the caches did not show the last reconcile's writes yet.",
          {})) {
  for (std::size_t operation = 0; operation < kOperations; ++operation) {
    for (std::size_t result = 0; result < kResults; ++result)
      operations_[operation][result] = &sink.counter(
          "stowage_operations_total",
          "Attempted operations on members: create, update (a new pod), inplace, resize, expand, "
          "replace (a lost volume), scalein, heal (replaces a failed pod).",
          {{"operation", kOperationNames.at(operation)}, {"result", kResultNames.at(result)}});
  }
  for (std::size_t i = 0; i < kEvictionNames.size(); ++i)
    evictions_[i] = &sink.counter("stowage_evictions_total",
                                  "Evictions by result: ok, 429 (refused by a "
                                  "PodDisruptionBudget), 409 (the pod had changed) or error.",
                                  {{"result", kEvictionNames.at(i)}});
  for (std::size_t i = 0; i < kGuardNames.size(); ++i)
    guards_[i] =
        &sink.counter("stowage_quorum_guard_denied_total",
                      "Refused disruptions of members, by reason: the PodDisruptionBudget, the "
                      "shard's minimum of available members, or a hook.",
                      {{"reason", kGuardNames.at(i)}});
  makeDurations(sink);
  makeLiveReads(sink);
}

void OperatorMetrics::makeDurations(base::MetricSink& sink) {
  for (std::size_t measured = 0; measured < kMeasured; ++measured) {
    for (std::size_t result = 0; result < kEndNames.size(); ++result)
      durations_[measured][result] =
          &sink.histogram("stowage_operation_duration_seconds",
                          "Duration of operations on members, until they succeeded or were "
                          "abandoned: update (a new pod), scalein, inplace, resize, replace (a "
                          "lost volume). For expand: how long volumes of a group were changing.",
                          {{"operation", kOperationNames.at(kMeasuredOperations.at(measured))},
                           {"result", kEndNames.at(result)}},
                          base::exponentialBuckets(1, 2, 13));
  }
}

void OperatorMetrics::makeLiveReads(base::MetricSink& sink) {
  for (std::size_t i = 0; i < kResources; ++i)
    live_reads_[i] = &sink.counter("stowage_live_reads_total",
                                   "Objects read from the API server instead of a cache: before a "
                                   "member or claim is removed, or because a cache was outdated.",
                                   {{"resource", std::string(pluralOf(static_cast<Resource>(i)))}});
}

void OperatorMetrics::count(const Step& step, ActionResult::End end) {
  if (const auto operation = operationOf(step))
    operations_.at(*operation).at(indexOf(end))->increment();
}

void OperatorMetrics::evicted(const Answer& answer) {
  std::size_t result = 3;
  if (answer.ok()) result = 0;
  if (answer.code == base::Code::kTooManyRequests) result = 1;
  if (answer.code == base::Code::kConflict) result = 2;
  evictions_.at(result)->increment();
}

void OperatorMetrics::denied(Guard guard) {
  guards_.at(static_cast<std::size_t>(guard))->increment();
}

void OperatorMetrics::ended(const EndedOperation& in_flight) {
  took(static_cast<std::size_t>(in_flight.kind), in_flight.success, in_flight.took);
}

void OperatorMetrics::ended(const EndedExpansion& expansion) {
  took(kExpansion, expansion.success, expansion.took);
}

void OperatorMetrics::took(std::size_t measured, bool success, base::Duration time) {
  durations_.at(measured).at(success ? 1 : 0)->observe(base::inSeconds(time));
}

void OperatorMetrics::readLive(Resource resource) {
  live_reads_.at(static_cast<std::size_t>(resource))->increment();
}

void OperatorMetrics::replaced() { operations_.at(kReplaceVolume).at(0)->increment(); }

}  // namespace stowage::statefulgroup
