#include "scheduling/binding/bind_sender.h"

#include <algorithm>

#include "scheduling/binding/bind_answers.h"
#include "scheduling/outcomes/pod_outcomes.h"
#include "scheduling/state/requeue.h"

namespace stowage::scheduling {

namespace {

constexpr base::Duration kBinderPause = std::chrono::milliseconds(20);

}  // namespace

bool BindSender::send(PendingBind& pending) {
  if (!context_.ports.binder->bind(pending.request)) {
    full_until_ = context_.clock.now() + kBinderPause;
    return false;
  }
  binds_.setState(pending, BindState::kSent);
  if (!pending.confirmation.isRepeat())
    context_.vacancies.onPodPlaced(*pending.pod, pending.request.node);
  return true;
}

void BindSender::sendReady() {
  const base::SteadyTime now = context_.clock.now();
  for (auto& [uid, pending] : binds_) {
    if (pending.state != BindState::kReadyToBind || pending.confirmation.sendAt() > now) continue;
    if (!send(pending)) return;  // send() has set the time of the next try.
  }
}

void BindSender::enqueueGangMember(PendingBind& member) {
  binds_.setState(member, BindState::kReadyToBind);
  unsent_members_.push_back(member.request.pod.uid);
}

void BindSender::sendGangs() {
  for (; !unsent_members_.empty(); unsent_members_.pop_front()) {
    PendingBind* found = binds_.find(unsent_members_.front());
    if (found == nullptr || found->state != BindState::kReadyToBind) continue;
    if (binderFull() || !send(*found)) return;
  }
}

void BindSender::bindFinished(const BindRequest& request, BindOutcome outcome,
                              const std::string& message) {
  full_until_ = {};
  const Symbol uid = request.pod.uid;
  PendingBind* found = binds_.find(uid);
  if (found == nullptr || !found->isIn(BindConfirmation::State::kAwaitingAnswer)) return;
  PendingBind& pending = *found;
  const CachedPod* known = context_.cache.find(uid);
  const bool settled = pending.confirmation.wasSeenOnNode() || known == nullptr || !known->assumed;
  if (!settled && outcome == BindOutcome::kNoConnection && repeatBind(pending)) return;
  measure(pending, outcome);
  if (settled) {
    // The watch has already shown the result, so the answer changes nothing.
    binds_.complete(uid, known != nullptr && known->node->name == request.node);
    return;
  }
  switch (afterBind(outcome, context_.ports.reader != nullptr)) {
    case AfterBind::kBound:
      if (QueuedPod* entry = context_.queue.find(uid)) dropFromQueue(context_, *entry);
      binds_.complete(uid, true);
      return;
    case AfterBind::kFail:
      if (outcome == BindOutcome::kRejected) {
        learnFromRefusal(context_.outcomes, context_.clock, *pending.pod, pending.request.node);
      }
      failBind(uid, message, FailureReport::kEvent);
      return;
    case AfterBind::kFailSilently:
      failBind(uid, message, FailureReport::kNone);
      return;
    case AfterBind::kReadPod:
      pending.confirmation.recordUnclearAnswer(outcome, message);
      readPod(pending);
      return;
    case AfterBind::kWaitForWatch:
      binds_.updateConfirmation(pending, &BindConfirmation::waitForWatch);
      return;
  }
}

// Plans another request for a pod that has no node after an outage of the API server, as
// kube-scheduler does since 1.37. Returns false if this bind is not repeated.
bool BindSender::repeatBind(PendingBind& pending) {
  if (!context_.features().repeats_bindings || pending.request.extender ||
      !pending.confirmation.canRepeat()) {
    return false;
  }
  binds_.updateConfirmation(pending, &BindConfirmation::planRepeat, context_.clock.now());
  binds_.setState(pending, BindState::kReadyToBind);
  return true;
}

void BindSender::readPod(PendingBind& pending) {
  binds_.updateConfirmation(pending, &BindConfirmation::startRead);
  if (!context_.ports.reader->refetch(pending.request.pod)) readPodLater(pending);
}

void BindSender::readPodLater(PendingBind& pending) {
  binds_.updateConfirmation(pending, &BindConfirmation::readLater, context_.clock.now());
}

void BindSender::podRead(const PodRef& ref, const std::optional<kubeapi::PodPtr>& pod) {
  const Symbol uid = ref.uid;
  PendingBind* found = binds_.find(uid);
  if (found == nullptr || !found->isIn(BindConfirmation::State::kReadingPod)) return;
  PendingBind& pending = *found;
  if (!pod) {
    readPodLater(pending);
    return;
  }
  const kubeapi::PodPtr& fresh = *pod;
  QueuedPod* entry = context_.queue.find(uid);
  switch (whatWasRead(ref, fresh)) {
    case PodRead::kDeleted:
      binds_.complete(uid, false);
      binds_.release(uid);
      if (entry != nullptr) dropFromQueue(context_, *entry);
      return;
    case PodRead::kUnbound: {
      const bool changed = entry != nullptr && replacePodAndShape(context_, *entry, fresh);
      if (pending.confirmation.outcomeWasUnknown() && !changed && !fresh->meta.deletion_time &&
          repeatBind(pending))
        return;
      const std::string error = pending.confirmation.error();  // failBind() erases `pending`
      failBind(uid, error, FailureReport::kEvent);
      return;
    }
    case PodRead::kBound: {
      const bool as_decided = fresh->spec.node_name == pending.request.node;
      const auto change = context_.cache.setPlaced(fresh);
      if (entry != nullptr) dropFromQueue(context_, *entry);
      // The later watch event will not change the cache, so waiting pods are requeued here.
      requeueAfterPlaced(context_, change, fresh);
      binds_.complete(uid, as_decided);
      return;
    }
  }
}

void BindSender::onAssignedPod(const Symbol& uid) {
  PendingBind* found = binds_.find(uid);
  if (found == nullptr) return;
  if (found->isIn(BindConfirmation::State::kAwaitingAnswer)) {
    found->confirmation.markSeenOnNode();  // bindFinished() reports the result.
    return;
  }
  const CachedPod* pod = context_.cache.find(uid);
  binds_.complete(uid, pod != nullptr && pod->node->name == found->request.node);
}

// The text is from kube-scheduler's schedule_one.go (bindingCycle) and framework.go
// (RunBindPlugins). The error of an extender gets no prefix.
void BindSender::failBind(const Symbol& uid, const std::string& message, FailureReport report) {
  const bool by_extender = binds_.at(uid).request.extender.has_value();
  const char* const by_us = "binding rejected: running Bind plugin \"DefaultBinder\": ";
  binds_.fail(uid, (by_extender ? "" : by_us) + message, report);
}

void BindSender::measure(const PendingBind& pending, BindOutcome outcome) {
  context_.metrics.framework().extensionPoint(
      pending.attempt.profile, MeasuredPoint::kBind,
      outcome == BindOutcome::kBound ? PointStatus::kSuccess : PointStatus::kError,
      context_.clock.now() - *pending.attempt.bind_started);
}

void BindSender::runTimers() {
  if (binds_.podsIn(BindState::kReadyToBind) > 0 && !binderFull()) sendReady();
  if (binds_.podsIn(BindConfirmation::State::kReadPodLater) == 0) return;
  const base::SteadyTime now = context_.clock.now();
  for (auto& [uid, pending] : binds_) {
    if (pending.isIn(BindConfirmation::State::kReadPodLater) &&
        pending.confirmation.readAt() <= now)
      readPod(pending);
  }
}

base::SteadyTime BindSender::nextTimer() const {
  base::SteadyTime next = base::SteadyTime::max();
  if (binderFull() && context_.queue.hasDue()) next = std::min(next, full_until_);
  if (binds_.podsIn(BindState::kReadyToBind) > 0) {
    for (const auto& [uid, pending] : binds_) {
      if (pending.state != BindState::kReadyToBind) continue;
      next = std::min(next, std::max(full_until_, pending.confirmation.sendAt()));
    }
  }
  if (binds_.podsIn(BindConfirmation::State::kReadPodLater) == 0) return next;
  for (const auto& [uid, pending] : binds_) {
    if (pending.isIn(BindConfirmation::State::kReadPodLater))
      next = std::min(next, pending.confirmation.readAt());
  }
  return next;
}

}  // namespace stowage::scheduling
