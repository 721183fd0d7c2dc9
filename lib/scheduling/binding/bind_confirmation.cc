// BindingCycle after the bind was sent; binding_cycle.h draws the states. bindFinished() receives
// the outcome from cmd/scheduler/api/api_binder.cc:
//
//   2xx                complete(): PostBind and the event Scheduled
//   403, 422           fail(), and the pod's workload avoids the node
//   404                fail(), without an event
//   429, other 4xx     fail()
//   no connection      fail(); since Kubernetes 1.37 repeatBind() tries three more times first
//   409                ApiBinder reads the pod: on our node is as 2xx, deleted as 404. Otherwise as
//                      a timeout, but without repeatBind()
//   timeout, 5xx       the pod may be bound, and stays assumed until readPod() has an answer. If it
//                      has a node, podRead() calls complete(); if not, as without a connection
//
// fail() runs Unreserve, frees the node and reports the error. The pod is tried again after its
// backoff. What plugins have written for it stays.
#include <algorithm>
#include <array>

#include "scheduling/binding/bind_answers.h"
#include "scheduling/binding/binding_cycle.h"
#include "scheduling/outcomes/pod_outcomes.h"
#include "scheduling/state/requeue.h"

namespace stowage::scheduling {
namespace {

using base::SteadyTime;

constexpr base::Duration kReadAgain = std::chrono::seconds(1);  // doubles with every failed read
constexpr base::Duration kReadAgainAtMost = std::chrono::seconds(10);
// As often as kube-scheduler, after the same pauses (client-go util/retry, DefaultBackoff).
constexpr std::array<base::Duration, 3> kRepeatAfter = {
    std::chrono::milliseconds(10), std::chrono::milliseconds(50), std::chrono::milliseconds(250)};

}  // namespace

void BindingCycle::bindFinished(const BindRequest& request, BindOutcome outcome,
                                const std::string& message) {
  full_until_ = {};
  const Symbol uid = request.pod.uid;
  const auto found = pending_.find(uid);
  if (found == pending_.end() || found->second.state != State::kBinding) return;
  PendingBind& pending = found->second;
  const CachedPod* known = context_.cache.find(uid);
  const bool settled = pending.seen_placed || known == nullptr || !known->assumed;
  if (!settled && outcome == BindOutcome::kNoConnection && repeatBind(pending)) return;
  measure(pending, outcome);
  if (settled) {
    // The watch was faster, and the answer changes nothing.
    complete(uid, known != nullptr && known->node->name == request.node);
    return;
  }
  switch (afterBind(outcome, context_.ports.reader != nullptr)) {
    case AfterBind::kBound:
      if (QueuedPod* entry = context_.queue.find(uid)) dropFromQueue(context_, *entry);
      complete(uid, true);
      return;
    case AfterBind::kFail:
      if (outcome == BindOutcome::kRejected) {
        learnFromRefusal(context_.outcomes, context_.clock, *pending.pod, pending.request.node);
      }
      failBind(uid, message, Report::kEvent);
      return;
    case AfterBind::kFailSilently:
      failBind(uid, message, Report::kNone);
      return;
    case AfterBind::kReadPod:
      pending.error = message;
      pending.unclear = outcome == BindOutcome::kUnknown;
      readPod(pending);
      return;
    case AfterBind::kWaitForWatch:
      setState(pending, State::kWaitingForWatch);
      return;
  }
}

// Since Kubernetes 1.37: plans another POST for a pod that has no node after an outage of the API
// server. False: the scheduler does not repeat this bind.
bool BindingCycle::repeatBind(PendingBind& pending) {
  if (!context_.features().repeats_bindings || pending.request.extender ||
      pending.repeated == kRepeatAfter.size()) {
    return false;
  }
  pending.send_at = context_.clock.now() + kRepeatAfter.at(pending.repeated++);
  pending.reads = 0;
  setState(pending, State::kReadyToBind);
  return true;
}

void BindingCycle::readPod(PendingBind& pending) {
  setState(pending, State::kReadingPod);
  if (!context_.ports.reader->refetch(pending.request.pod)) readPodLater(pending);
}

void BindingCycle::readPodLater(PendingBind& pending) {
  base::Duration pause = kReadAgain;
  for (std::uint32_t i = 0; i < pending.reads && pause < kReadAgainAtMost; ++i) pause *= 2;
  ++pending.reads;
  setState(pending, State::kReadPodLater);
  pending.read_at = context_.clock.now() + std::min(pause, kReadAgainAtMost);
}

void BindingCycle::podRead(const PodRef& ref, const std::optional<kubeapi::PodPtr>& pod) {
  for (const Plugin& each : plugins_) each.plugin->podRead(ref, pod);
  const Symbol uid = ref.uid;
  const auto found = pending_.find(uid);
  if (found == pending_.end() || found->second.state != State::kReadingPod) return;
  PendingBind& pending = found->second;
  if (!pod) {
    readPodLater(pending);
    return;
  }
  const kubeapi::PodPtr& fresh = *pod;
  QueuedPod* entry = context_.queue.find(uid);
  switch (whatWasRead(ref, fresh)) {
    case PodRead::kDeleted:
      complete(uid, false);
      release(uid);
      if (entry != nullptr) dropFromQueue(context_, *entry);
      return;
    case PodRead::kUnbound: {
      const bool changed = entry != nullptr && replacePodAndShape(context_, *entry, fresh);
      if (pending.unclear && !changed && !fresh->meta.deletion_time && repeatBind(pending)) return;
      const std::string error = pending.error;  // failBind() erases `pending`
      failBind(uid, error, Report::kEvent);
      return;
    }
    case PodRead::kBound: {
      const bool as_decided = fresh->spec.node_name == pending.request.node;
      const auto change = context_.cache.setPlaced(fresh);
      if (entry != nullptr) dropFromQueue(context_, *entry);
      // The watch will bring nothing new.
      requeueAfterPlaced(context_, change, fresh);
      complete(uid, as_decided);
      return;
    }
  }
}

void BindingCycle::onAssignedPod(const Symbol& uid) {
  const auto found = pending_.find(uid);
  if (found == pending_.end()) return;
  if (found->second.state == State::kBinding) {
    found->second.seen_placed = true;  // event and metrics follow with the answer
    return;
  }
  const CachedPod* pod = context_.cache.find(uid);
  complete(uid, pod != nullptr && pod->node->name == found->second.request.node);
}

void BindingCycle::onPodDelete(const Symbol& uid) {
  if (pending_.contains(uid)) complete(uid, false);
}

void BindingCycle::measure(const PendingBind& pending, BindOutcome outcome) {
  context_.metrics.framework().extensionPoint(
      pending.attempt.profile, MeasuredPoint::kBind,
      outcome == BindOutcome::kBound ? PointStatus::kSuccess : PointStatus::kError,
      context_.clock.now() - *pending.attempt.bind_started);
}

void BindingCycle::reportBound(const PendingBind& pending) {
  const AttemptRecord& attempt = pending.attempt;
  reporter_.scheduled(pending.request, pending.pod->meta.resource_version,
                      context_.profiles[attempt.profile]->schedulerName());
  attemptEnded(context_, pending.request.pod, attempt, AttemptResult::kScheduled, {});
  context_.metrics.podBound(attempt.attempts,
                            base::inSeconds(context_.clock.now() - pending.first_attempt));
  if (pending.moved_by_flush) context_.metrics.flushHelped();
}

void BindingCycle::runTimers() {
  for (const Plugin& each : plugins_) each.plugin->runTimers();
  for (const Symbol& uid : delays_.due()) endYield(uid);
  if (podsIn(State::kReadyToBind) > 0 && !binderFull()) sendReady();
  if (podsIn(State::kReadPodLater) == 0) return;
  const SteadyTime now = context_.clock.now();
  for (auto& [uid, pending] : pending_) {
    if (pending.state == State::kReadPodLater && pending.read_at <= now) readPod(pending);
  }
}

SteadyTime BindingCycle::nextTimer() const {
  SteadyTime next = delays_.nextTimer();
  if (binderFull() && context_.queue.hasDue()) next = std::min(next, full_until_);
  if (podsIn(State::kReadyToBind) > 0) {
    for (const auto& [uid, pending] : pending_) {
      if (pending.state != State::kReadyToBind) continue;
      next = std::min(next, std::max(full_until_, pending.send_at));
    }
  }
  for (const Plugin& each : plugins_) next = std::min(next, each.plugin->nextTimer());
  if (podsIn(State::kReadPodLater) == 0) return next;
  for (const auto& [uid, pending] : pending_) {
    if (pending.state == State::kReadPodLater) next = std::min(next, pending.read_at);
  }
  return next;
}

}  // namespace stowage::scheduling
