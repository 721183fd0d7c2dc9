#include "drains/attempt_recorder.h"

#include <algorithm>

#include "base/log.h"
#include "drains/durations.h"

namespace stowage::drains {
namespace {

bool isLastingRefusal(const base::Status& status) {
  return status.code() == base::Code::kForbidden || status.code() == base::Code::kInvalidArgument;
}

}  // namespace

std::optional<EvictionAttempts> AttemptRecorder::attemptsOf(const kubeapi::Pod& pod) const {
  const auto stored = currentAttempts(pod, clock_.wallNow());
  const base::MutexLock lock(mutex_);
  const auto known = entries_.find(pod.meta.uid);
  if (known == entries_.end()) return stored;
  return mergeAttempts(known->second.attempts, stored.value_or(known->second.attempts));
}

base::Status AttemptRecorder::record(const kubeapi::PodPtr& pod, const EvictionAttempts& attempts) {
  const base::MutexLock lock(mutex_);
  Entry& entry = entries_[pod->meta.uid];
  entry.pod = pod;
  entry.attempts = mergeAttempts(entry.attempts, attempts);
  entry.needs_write = needsRecording(*pod, entry.attempts);
  if (entry.needs_write && clock_.now() >= entry.next_write) wakeup_.notify();
  const auto stored = recordedAttempts(*pod);
  return (stored && stored->areOngoing(attempts.last)) || !isLastingRefusal(entry.last_write)
             ? base::Status()
             : entry.last_write;
}

std::vector<AttemptRecorder::Entry> AttemptRecorder::takeDueWrites() {
  const base::MutexLock lock(mutex_);
  std::erase_if(entries_, [&](const auto& each) {
    return each.second.attempts.last <= clock_.wallNow() - kAttemptLifetime ||
           !view_.isClosed(each.second.pod->spec.node_name);
  });
  std::vector<Entry> due;
  for (auto& [uid, entry] : entries_) {
    if (clock_.now() < entry.next_write || !entry.attempts.areOngoing(clock_.wallNow())) continue;
    // A write is repeated until the watch shows it. It may have failed, or a leader that has not
    // seen the cordon yet may have removed the annotation.
    const bool may_write =
        std::exchange(entry.needs_write, false) || !isLastingRefusal(entry.last_write);
    const kubeapi::PodPtr pod =
        cluster_.pod(entry.pod->meta.ns.view(), entry.pod->meta.name.view());
    if (!may_write || pod == nullptr || pod->meta.uid != uid ||
        !needsRecording(*pod, entry.attempts))
      continue;
    entry.pod = pod;
    if (const auto stored = currentAttempts(*pod, clock_.wallNow()))
      entry.attempts = mergeAttempts(entry.attempts, *stored);
    due.push_back(entry);
  }
  // New holds go first, because their deadlines are running.
  std::ranges::partition(due, [](const Entry& entry) {
    return entry.attempts.holds > 0 && !hasEvictionAnnotation(*entry.pod);
  });
  return due;
}

base::Status AttemptRecorder::write(const Entry& entry, const std::stop_token& stop) {
  const kubeapi::ObjectMeta& meta = entry.pod->meta;
  base::Status written =
      cluster_.annotate(*entry.pod, attemptsPatch(*entry.pod, entry.attempts), stop);
  if (written.ok() || written.code() == base::Code::kNotFound ||
      written.code() == base::Code::kConflict || stop.stop_requested())
    return {};
  if (entry.last_write.ok())
    base::log().warn("cannot record an eviction attempt on its pod",
                     {{"pod", kubeapi::objectKey(meta)}, {"error", written.message()}});
  return written;
}

void AttemptRecorder::flush(const std::stop_token& stop) {
  for (const Entry& entry : takeDueWrites()) {
    base::Status written = write(entry, stop);
    const base::MutexLock lock(mutex_);
    const auto known = entries_.find(entry.pod->meta.uid);
    if (known == entries_.end()) continue;
    if (!written.ok() && !isLastingRefusal(written))
      known->second.attempts.last_failed_write = clock_.wallNow();
    known->second.last_write = std::move(written);
    known->second.next_write = clock_.now() + kMinWriteGap;
  }
}

void AttemptRecorder::clear() {
  const base::MutexLock lock(mutex_);
  entries_.clear();
}

void AttemptRecorder::run(const std::stop_token& stop) {
  while (!stop.stop_requested()) {
    const std::uint64_t seen = wakeup_.notifications();
    flush(stop);
    wakeup_.sleepUntil(clock_.now() + kUncordonCheck, seen, stop);
  }
}

}  // namespace stowage::drains
