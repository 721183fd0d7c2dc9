#include "scheduling/cycle/scheduling_cycle.h"

#include <exception>
#include <utility>

#include "base/log.h"
#include "scheduling/cycle/before_attempt.h"
#include "scheduling/cycle/new_group_nodes.h"
#include "scheduling/plugins/default_preemption/default_preemption.h"
#include "scheduling/state/nominations.h"

namespace stowage::scheduling {
namespace {

using base::SteadyTime;

constexpr std::uint32_t kFaultsUntilQuarantine = 3;
// Pods that KnownFailures has skipped must get their conditions even if the queue never empties, so
// they are reported after every kWorkBetweenReports units of work. A skipped pod is cheap and
// counts as one unit, because more frequent reports would delay the pods behind it.
constexpr int kWorkOfDecision = 16;
constexpr int kWorkBetweenReports = 64 * kWorkOfDecision;
// A pod that is throttled for less than this gets no status update.
constexpr base::Duration kSilentWait = std::chrono::seconds(1);
constexpr std::string_view kEventWhileAsking = "EventWhileExtendersAnswered";
constexpr const char* kNotAsked = "the extenders cannot be asked now";

}  // namespace

bool SchedulingCycle::scheduleOne() {
  if (binding_.binderFull()) return false;
  const SteadyTime now = context_.clock.now();
  if (gangs_.nextTimer() <= now) gangs_.report();
  QueuedPod* entry = nextPod();
  if (entry == nullptr) return known_failures_.owesMore();
  const kubeapi::PodPtr pod = entry->pod;
  const Symbol& uid = pod->meta.uid;
  CurrentAttempt attempt{*entry, {.profile = entry->profile, .attempts = entry->attempts}};
  // The time that extenders took belongs to the attempt.
  attempt.record.started = extender_queue_.attemptStarted(uid).value_or(now);
  attempt.record.times.queued_at = entry->queued_at;
  StepBudget& steps = context_.cache.steps();
  const StepBudget::Attempt limit(steps, !context_.options.simulated);
  try {
    scheduleOnePod(attempt);
    extender_queue_.attempted(uid);
  } catch (const std::exception& error) {
    isolate(*pod, error.what(), attempt);
  } catch (...) {
    isolate(*pod, "unknown exception", attempt);
  }
  if (attempt.is_charged) shares_.charge(pod->meta.ns, steps.spent(), now, context_.clock.now());
  return true;
}

// Pods that waited for extenders go first.
QueuedPod* SchedulingCycle::nextPod() {
  if (QueuedPod* entry = extender_queue_.next()) return entry;
  const bool with_extenders = !extender_queue_.full();
  if (++work_since_report_ < kWorkBetweenReports) {
    if (QueuedPod* entry = context_.queue.pop(with_extenders)) return entry;
  }
  work_since_report_ = 0;
  if (QueuedPod* entry = known_failures_.nextOwed()) return entry;
  return context_.queue.pop(with_extenders);
}

// The phases of one attempt, in their order.
void SchedulingCycle::scheduleOnePod(CurrentAttempt& attempt) {
  QueuedPod& entry = attempt.entry;
  uncountUnschedulable(context_, entry);
  if (extender_queue_.fullFor(*entry.pod)) {
    context_.queue.waitForExtenders(entry);
    return;
  }
  if (skipPod(entry)) return;
  if (const auto until = runPreEnqueue(context_, entry)) {
    context_.queue.delay(entry, *until);
    return;
  }
  if (!entry.tried_late && gangs_.letsGangGoFirst(entry)) {
    context_.queue.putBack(entry);
    return;
  }
  const Gang* gang = context_.cache.gangs().of(entry.pod->meta.uid);
  attempt.is_charged =
      !context_.options.simulated &&
      (gang != nullptr || profileOf(entry).dependsOnOtherObjects(*entry.pod, entry.shape));
  if (attempt.is_charged && waitsForShare(entry)) return;
  refreshShape(context_, entry);
  if (gang != nullptr && gangs_.schedule(entry, *gang)) return;
  if (const auto failure = cannotBeTried(context_, entry)) {
    handleFailure(attempt, *failure);
    return;
  }
  countArrival(entry);
  if (!moves_.isReplacement(*entry.pod) && known_failures_.rejectIfKnown(entry)) return;
  work_since_report_ += kWorkOfDecision - 1;

  const Decision decision = decidePod(attempt);
  measure(attempt, decision.stats);

  const DecisionOutcome& outcome = decision.outcome;
  if (const auto* selected = std::get_if<SelectedNode>(&outcome)) {
    if (waitsForMoreNodes(context_, entry, *context_.cache.nodeAt(selected->node).node)) return;
    // Reserve; then PreBind, Bind and PostBind, while other pods are decided.
    binding_.start(entry, selected->node, attempt.record);
  } else if (const auto* victims = std::get_if<Preempt>(&outcome)) {
    startPreemption(attempt, *victims);
  } else if (const auto* rejected = std::get_if<Unschedulable>(&outcome)) {
    const auto nomination =
        rejected->ends_nomination ? Failure::Nomination::kEnd : Failure::Nomination::kKeep;
    handleFailure(attempt,
                  {AttemptResult::kUnschedulable, rejected->text(), rejected->plugins, nomination});
    binding_.postFilter(*entry.pod, rejected->frees);
  } else if (const auto* failed = std::get_if<Failed>(&outcome)) {
    handleFailure(attempt, {AttemptResult::kError, failed->error});
  } else if (const auto* wait = std::get_if<WaitForEvictions>(&outcome)) {
    waitForEvictions(entry, wait->node);
  } else if (std::holds_alternative<OutOfSteps>(outcome)) {
    context_.queue.postpone(entry);
  }
  // AskExtenders: decidePod() has parked the pod.
}

// The pod needs no decision any more. Upstream: skipPodSchedule.
bool SchedulingCycle::skipPod(QueuedPod& entry) {
  const ProfileRunner& profile = profileOf(entry);
  const kubeapi::Pod& pod = *entry.pod;
  const bool deleting = pod.meta.deletion_time.has_value();
  const bool on_a_node = context_.cache.find(pod.meta.uid) != nullptr;  // assumed or bound
  if (!profile.retired() && !deleting && !on_a_node) return false;
  if (!profile.retired() && deleting) reporter_.skippedDeleting(pod, profile.schedulerName());
  dropFromQueue(context_, entry);
  return true;
}

// Delays the pod and returns true if its namespace has used up its share of the scheduler's time.
// An existing Unschedulable condition is not overwritten, because autoscalers look for it.
bool SchedulingCycle::waitsForShare(QueuedPod& entry) {
  const SteadyTime now = context_.clock.now();
  const kubeapi::Pod& pod = *entry.pod;
  const auto until = shares_.waitsUntil(pod.meta.ns, now);
  if (!until) return false;
  context_.queue.delay(entry, *until);
  if (entry.unschedulable_count > 0 || *until - *entry.first_attempt < kSilentWait ||
      !reporter_.keepsUp() || std::exchange(entry.told_of_share, true))
    return true;
  reporter_.failed(pod, "SchedulerError",
                   "namespace " + pod.meta.ns.str() +
                       " has used up its share of the scheduler's time with searches for devices "
                       "or for the nodes of gangs; the search goes on",
                   profileOf(entry).schedulerName());
  return true;
}

// Some scores depend on which pods arrived recently.
void SchedulingCycle::countArrival(const QueuedPod& entry) {
  const bool is_first = entry.attempts == 1 && !entry.tried_late &&
                        extender_queue_.answersFor(entry.pod->meta.uid) == nullptr;
  if (is_first) profileOf(entry).arrived(entry.shape);
}

// Parks the pod when the decision needs an answer of the extenders.
Decision SchedulingCycle::decidePod(const CurrentAttempt& attempt) {
  const QueuedPod& entry = attempt.entry;
  const Symbol& uid = entry.pod->meta.uid;
  const auto decideWith = [&](const ExtenderAnswers* answers) {
    const PodToPlace pod{*entry.pod, entry.shape, entry.failed_nodes, answers};
    return moves_.idle() ? decide(cluster_, profileOf(entry), pod)
                         : moves_.decideBesideMoves(profileOf(entry), pod);
  };
  Decision decision = decideWith(extender_queue_.answersFor(uid));
  auto* ask = std::get_if<AskExtenders>(&decision.outcome);
  if (ask == nullptr) return decision;
  const ExtenderTopic topic = ask->topic;
  if (extender_queue_.park(entry, std::move(*ask), attempt.record.started)) return decision;
  if (topic != ExtenderTopic::kCandidates) {
    decision.outcome = Failed{kNotAsked};
    return decision;
  }
  // The extenders cannot be asked about the candidates. Preemption fails; the attempt goes on.
  ExtenderAnswers answers = *extender_queue_.answersFor(uid);
  answers.candidates.emplace().error = kNotAsked;
  return decideWith(&answers);
}

void SchedulingCycle::measure(CurrentAttempt& attempt, const DecisionStats& stats) {
  if (!stats.pre_filter) return;
  QueuedPod& entry = attempt.entry;
  ProfileRunner& profile = profileOf(entry);
  FrameworkMetrics& framework = context_.metrics.framework();
  framework.preFiltered(entry.profile, profile, *stats.pre_filter);
  if (stats.feasible || *stats.pre_filter != PointStatus::kSuccess) {
    attempt.record.times.take(profile.search().timer(), stats.ended_at);
  }
  if (stats.feasible) {
    framework.decided(entry.profile, profile, *stats.feasible);
    context_.metrics.algorithmEnded(base::inSeconds(stats.ended_at - attempt.record.started));
    context_.metrics.evaluations(entry.profile, profile);
    // No node fits, so there is no alternative to the nodes where the binding failed.
    if (*stats.feasible == 0) entry.failed_nodes.clear();
  }
  if (!stats.post_filter) return;
  framework.extensionPoint(entry.profile, MeasuredPoint::kPostFilter, *stats.post_filter,
                           stats.post_filter_time);
  if (cluster_.preemption != nullptr && preemptionOf(profile.profile()).enabled) {
    context_.metrics.preemptionTried();
  }
}

// The pod waits for the deletion of its victims.
void SchedulingCycle::startPreemption(const CurrentAttempt& attempt, const Preempt& decision) {
  QueuedPod& entry = attempt.entry;
  const Candidate& best = decision.candidates[decision.chosen];
  const Symbol node = context_.cache.nodeAt(best.node).name;
  waitForEvent(context_, entry, decision.plugins);
  attemptEnded(context_, refOf(*entry.pod), attempt.record, AttemptResult::kUnschedulable,
               decision.message);
  const PodStatusPatch patch = reporter_.failedWithNomination(
      *entry.pod, decision.message, profileOf(entry).schedulerName(), node);
  if (evictions_.start(entry, node, best.victims.pods, patch)) return;
  uncountUnschedulable(context_, entry);
  context_.queue.addAfterError(entry);
}

// The pod gets no condition Unschedulable, or an autoscaler would add a node for it.
void SchedulingCycle::waitForEvictions(QueuedPod& entry, const Symbol& node) {
  nominate(context_, entry.pod, node);
  if (entry.pod->status.nominated_node != node) reporter_.expects({refOf(*entry.pod), node});
  entry.consecutive_errors = 0;
  context_.queue.addAfterError(entry);
}

void SchedulingCycle::handleFailure(const CurrentAttempt& attempt, const Failure& failure) {
  QueuedPod& entry = attempt.entry;
  if (failure.result == AttemptResult::kError) {
    logError(*entry.pod, failure.message);
  } else if (!moves_.isReplacement(*entry.pod)) {
    known_failures_.failed(entry, failure.message, failure.unschedulable_plugins);
  }
  failures_.handle(entry, attempt.record, failure);
  // Events that came while extenders were asked may have changed their answer.
  const bool by_extender = (failure.unschedulable_plugins & kExtenderRejector) != 0;
  if (by_extender && extender_queue_.overtaken(entry.pod->meta.uid)) {
    context_.queue.requeue(entry, kEventWhileAsking);
  }
}

// Logs each distinct message at most once a minute. Every pod still gets its own event.
void SchedulingCycle::logError(const kubeapi::Pod& pod, const std::string& message) {
  if (context_.options.simulated) return;
  if (!logged_.allow(message, context_.clock.now())) return;
  base::log().warn("scheduling a pod failed",
                   {{"pod", kubeapi::objectKey(pod.meta)}, {"error", message}});
}

// `attempt.entry` may be erased already.
void SchedulingCycle::isolate(const kubeapi::Pod& pod, std::string_view what,
                              const CurrentAttempt& attempt) noexcept {
  const Symbol& uid = pod.meta.uid;
  try {
    base::log().error(
        "exception while scheduling one pod; it is set aside",
        {{"pod", kubeapi::objectKey(pod.meta)}, {"uid", uid.view()}, {"error", what}});
    context_.metrics.faulted();
    binding_.abandon(uid);
    extender_queue_.end(uid);
    if (QueuedPod* entry = context_.queue.find(uid)) {
      handleException({*entry, attempt.record}, what);
    }
  } catch (...) {
    // Out of memory while reporting that: the pod stays where the last step left it, and the flush
    // or its next update finds it there.
  }
}

// A pod that causes exceptions again and again is quarantined: no event requeues it.
void SchedulingCycle::handleException(const CurrentAttempt& attempt, std::string_view what) {
  QueuedPod& entry = attempt.entry;
  uncountUnschedulable(context_, entry);
  Failure failure;
  failure.message = std::string("internal error: ").append(what);
  failure.nomination = Failure::Nomination::kKeep;
  if (++entry.faults >= kFaultsUntilQuarantine) {
    failure.message += "; tried again in five minutes, or when the pod changes";
    failure.unschedulable_plugins = kQuarantineRejector;
    context_.metrics.quarantined();
  }
  failures_.handle(entry, attempt.record, failure);
}

}  // namespace stowage::scheduling
