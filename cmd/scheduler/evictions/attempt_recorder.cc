#include "cmd/scheduler/evictions/attempt_recorder.h"

#include <algorithm>

#include "base/log.h"

namespace stowage::scheduler_cmd {
namespace {

// A flood of requests causes at most one write for each pod in this time.
constexpr base::Duration kMinWriteGap = std::chrono::seconds(2);
// A drain that follows an uncordon must not inherit the hold of the drain before it.
constexpr base::Duration kUncordonCheck = std::chrono::milliseconds(250);

}  // namespace

std::optional<rebalancing::EvictionAttempts> AttemptRecorder::attemptsOf(
    const kubeapi::Pod& pod) const {
  const auto stored = rebalancing::currentAttempts(pod, clock_.wallNow());
  const base::MutexLock lock(mutex_);
  const auto known = entries_.find(pod.meta.uid);
  if (known == entries_.end()) return stored;
  return rebalancing::mergeAttempts(known->second.attempts,
                                    stored.value_or(known->second.attempts));
}

base::Status AttemptRecorder::record(const kubeapi::PodPtr& pod,
                                     const rebalancing::EvictionAttempts& attempts) {
  const base::MutexLock lock(mutex_);
  Entry& entry = entries_[pod->meta.uid];
  entry.pod = pod;
  entry.attempts = rebalancing::mergeAttempts(entry.attempts, attempts);
  entry.needs_write = rebalancing::needsRecording(*pod, entry.attempts);
  if (entry.needs_write && clock_.now() >= entry.next_write) wakeup_.notify();
  const auto stored = rebalancing::recordedAttempts(*pod);
  return stored && stored->areOngoing(attempts.last) ? base::Status() : entry.last_write;
}

std::vector<AttemptRecorder::Entry> AttemptRecorder::takeDueWrites() {
  const base::MutexLock lock(mutex_);
  std::erase_if(entries_, [&](const auto& each) {
    return each.second.attempts.last <= clock_.wallNow() - rebalancing::kAttemptLifetime ||
           !is_on_closed_node_(*each.second.pod);
  });
  std::vector<Entry> due;
  for (auto& [uid, entry] : entries_) {
    if (clock_.now() < entry.next_write || !std::exchange(entry.needs_write, false)) continue;
    entry.next_write = clock_.now() + kMinWriteGap;
    due.push_back(entry);
  }
  // New holds go first, because their deadlines are running.
  std::ranges::partition(due, [](const Entry& entry) {
    return entry.attempts.holds > 0 && !rebalancing::hasEvictionAnnotation(*entry.pod);
  });
  return due;
}

base::Status AttemptRecorder::write(const Entry& entry, const std::stop_token& stop) {
  const kubeapi::ObjectMeta& meta = entry.pod->meta;
  const k8sclient::CallOptions options{.timeout = std::chrono::seconds(10),
                                       .query = {{"fieldManager", "stowage-rebalancer"}},
                                       .repeat_refused = true};
  const auto answer =
      api_.patch(k8sclient::resourcePath({"", "v1", "pods"}, meta.ns.view(), meta.name.view()),
                 k8sclient::PatchType::kMerge,
                 rebalancing::attemptsPatch(*entry.pod, entry.attempts), options, stop);
  if (answer || answer.error().code == base::Code::kNotFound || stop.stop_requested()) return {};
  if (entry.last_write.ok())
    base::log().warn("cannot record an eviction attempt on its pod",
                     {{"pod", kubeapi::objectKey(meta)}, {"error", answer.error().message}});
  return answer.error().toStatus();
}

void AttemptRecorder::flush(const std::stop_token& stop) {
  for (const Entry& entry : takeDueWrites()) {
    base::Status written = write(entry, stop);
    const base::MutexLock lock(mutex_);
    if (const auto known = entries_.find(entry.pod->meta.uid); known != entries_.end())
      known->second.last_write = std::move(written);
  }
}

void AttemptRecorder::run(const std::stop_token& stop) {
  while (!stop.stop_requested()) {
    const std::uint64_t seen = wakeup_.notifications();
    flush(stop);
    wakeup_.sleepUntil(clock_.now() + kUncordonCheck, seen, stop);
  }
}

}  // namespace stowage::scheduler_cmd
