#include "scheduling/cycle/extender_queue.h"

#include <utility>

#include "scheduling/extenders/extender_interest.h"
#include "scheduling/queue/priority_sort.h"

namespace stowage::scheduling {

void ExtenderQueue::setState(ParkedPod& pod, State state) {
  if (pod.state == State::kWaiting) --waiting_;
  if (pod.state == State::kAnswered) --answered_;
  pod.state = state;
  if (state == State::kWaiting) ++waiting_;
  if (state == State::kAnswered) ++answered_;
}

void ExtenderQueue::end(const Symbol& uid) {
  const auto found = pods_.find(uid);
  if (found == pods_.end()) return;
  setState(found->second, State::kDeciding);
  pods_.erase(found);
}

void ExtenderQueue::attempted(const Symbol& uid) {
  const auto found = pods_.find(uid);
  if (found != pods_.end() && found->second.state == State::kDeciding) pods_.erase(found);
}

bool ExtenderQueue::fullFor(const kubeapi::Pod& pod) const {
  if (!full() || pods_.contains(pod.meta.uid)) return false;
  const InterestedExtenders interested = interestedIn(context_.options.extenders, pod);
  return !interested.deciders.empty() || !interested.preempters.empty();
}

const ExtenderAnswers* ExtenderQueue::answersFor(const Symbol& uid) const {
  const auto found = pods_.find(uid);
  return found == pods_.end() ? nullptr : &found->second.answers;
}

std::optional<base::SteadyTime> ExtenderQueue::attemptStarted(const Symbol& uid) const {
  const auto found = pods_.find(uid);
  if (found == pods_.end()) return std::nullopt;
  return found->second.attempt_started;
}

bool ExtenderQueue::overtaken(const Symbol& uid) const {
  const auto found = pods_.find(uid);
  return found != pods_.end() && found->second.events != context_.events;
}

// The first pod by the order of the scheduling queue. Forgets pods that were deleted or bound
// meanwhile.
QueuedPod* ExtenderQueue::firstIn(State wanted) {
  QueuedPod* first = nullptr;
  for (auto pod = pods_.begin(); pod != pods_.end();) {
    const auto at = pod++;
    if (at->second.state != wanted) continue;
    QueuedPod* entry = context_.queue.find(at->first);
    if (entry == nullptr || entry->place != Place::kInFlight) {
      end(Symbol(at->first));
      continue;
    }
    if (first == nullptr || PrioritySort()(*entry, *first)) first = entry;
  }
  return first;
}

QueuedPod* ExtenderQueue::next() {
  QueuedPod* first = answered_ > 0 ? firstIn(State::kAnswered) : nullptr;
  if (first == nullptr && waiting_ > 0 && !under_way_) first = firstIn(State::kWaiting);
  if (first == nullptr) return nullptr;
  ParkedPod& pod = pods_.at(first->pod->meta.uid);
  // The pod has changed in a way that extenders can see: their answers were about the old one.
  if (pod.shape != first->shape || !(pod.pod->meta.labels == first->pod->meta.labels)) {
    pod.answers = {};
  }
  setState(pod, State::kDeciding);
  return first;
}

bool ExtenderQueue::park(const QueuedPod& entry, AskExtenders ask,
                         base::SteadyTime attempt_started) {
  const auto [at, is_new] = pods_.try_emplace(entry.pod->meta.uid);
  ParkedPod& pod = at->second;
  if (is_new) {
    ++waiting_;  // A new entry starts in kWaiting.
    pod.attempt_started = attempt_started;
  }
  pod.topic = ask.topic;
  pod.shape = entry.shape;
  pod.pod = entry.pod;
  if (ask.topic == ExtenderTopic::kNodes) pod.answers.candidates.reset();
  if (under_way_) {
    setState(pod, State::kWaiting);
    return true;
  }
  ExtenderQuestion& question = ask.question;
  question.pod = refOf(*entry.pod);
  question.number = ++last_number_;
  if (ask.topic == ExtenderTopic::kNominatedNode)
    pod.answers.nominated_node = question.nodes.front();
  pod.events = context_.events;
  if (context_.ports.extenders == nullptr || !context_.ports.extenders->ask(question)) {
    setState(pod, State::kDeciding);
    return false;
  }
  setState(pod, State::kAsked);
  under_way_ = question.number;
  return true;
}

// The question that is under way will still be answered, and the answer dropped: the port takes one
// question at a time.
void ExtenderQueue::startOver() {
  for (auto& [uid, pod] : pods_) {
    pod.answers = {};
    setState(pod, State::kWaiting);
  }
}

void ExtenderQueue::answered(const ExtenderAnswer& answer) {
  if (under_way_ != answer.number) return;
  under_way_.reset();
  const auto found = pods_.find(answer.pod.uid);
  if (found == pods_.end() || found->second.state != State::kAsked) return;
  ParkedPod& pod = found->second;
  switch (pod.topic) {
    case ExtenderTopic::kNominatedNode:
      pod.answers.nominated_node_allowed = answer.error.empty() && !answer.allowed.empty();
      break;
    case ExtenderTopic::kNodes:
      pod.answers.nodes = answer;
      break;
    case ExtenderTopic::kCandidates:
      pod.answers.candidates = answer;
      break;
  }
  setState(pod, State::kAnswered);
}

}  // namespace stowage::scheduling
