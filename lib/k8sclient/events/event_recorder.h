// EventRecorder: writes events to the API server without ever holding up the caller. What comes too
// fast or cannot be written is dropped and counted. Rules: EventSeriesBook (event_series.h).
// Thread safety: record() from any thread, never blocks; start() and stop() from one owner.
// Ownership: api, clock and metrics must outlive the recorder.
#pragma once

#include <condition_variable>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <stop_token>
#include <string>
#include <thread>
#include <vector>

#include "base/clock.h"
#include "base/metric_sink.h"
#include "base/mutex.h"
#include "base/wakeup.h"
#include "k8sclient/events/event_record.h"
#include "k8sclient/events/event_series.h"
#include "k8sclient/rest/api_client.h"

namespace stowage::k8sclient {

struct EventRecorderOptions {
  std::size_t queue_capacity = 1000;  // upstream's maxQueuedEvents
  int workers = 2;  // one call each at a time; a series is never written twice at once
  base::Duration call_timeout = std::chrono::seconds(10);
  EventSeriesOptions series;
};

class EventRecorder {
 public:
  EventRecorder(EventRecorderOptions options, ApiClient& api, base::Clock& clock,
                std::uint64_t seed, base::MetricSink& metrics);
  ~EventRecorder();
  EventRecorder(const EventRecorder&) = delete;
  EventRecorder& operator=(const EventRecorder&) = delete;

  void start();
  // Stops accepting records, waits up to `drain` (real time) for queued ones to be sent, and then
  // ends the threads. Pending retries are abandoned.
  void stop(base::Duration drain = std::chrono::milliseconds(500));

  // False when the record was dropped at once: the queue is full, or the recorder has stopped.
  bool record(EventRecord record);

 private:
  struct Metrics;
  struct Queued {
    EventRecord record;
    base::SteadyTime at;
    base::WallTime wall;
  };

  void work(base::Wakeup& wakeup, const std::stop_token& stop);
  // Returns the next write. If none is ready, sets `due` to the next time to check, and registers
  // the worker as sleeping.
  std::optional<EventWrite> nextWrite(base::Wakeup& wakeup, std::optional<base::SteadyTime>& due);
  void perform(const EventWrite& write, const std::stop_token& stop);
  bool nothingLeftToSend() REQUIRES(book_mutex_);

  const EventRecorderOptions options_;
  ApiClient& api_;
  base::Clock& clock_;
  std::unique_ptr<Metrics> metrics_;
  std::deque<base::Wakeup> wakeups_;  // one for each worker, so that a record wakes only one

  base::Mutex queue_mutex_;  // held for moments only
  std::deque<Queued> queue_ GUARDED_BY(queue_mutex_);
  bool accepting_ GUARDED_BY(queue_mutex_) = true;
  std::vector<base::Wakeup*> sleeping_ GUARDED_BY(queue_mutex_);

  base::Mutex book_mutex_;  // taken before queue_mutex_
  EventSeriesBook book_ GUARDED_BY(book_mutex_);
  std::condition_variable_any idle_;
  int busy_ GUARDED_BY(book_mutex_) = 0;  // workers inside a call

  std::vector<std::jthread> threads_;
};

}  // namespace stowage::k8sclient
