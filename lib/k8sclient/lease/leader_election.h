// LeaderElector: takes and keeps a Lease, and runs the work of the leader meanwhile.
// Fencing: leadership can be lost between a check and a write; only preconditions (uid,
// resourceVersion) protect data. Rules: LeaseMachine (lease_machine.h).
// Thread safety: run() once, on the caller's thread; the rest from any thread.
// Ownership: api, clock and metrics must outlive the elector. `api` should have a connection of its
// own, so that one slow call cannot cost the lease.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <stop_token>
#include <string>
#include <thread>

#include "base/clock.h"
#include "base/log_throttle.h"
#include "base/metric_sink.h"
#include "base/mutex.h"
#include "base/rng.h"
#include "base/status.h"
#include "base/wakeup.h"
#include "k8sclient/lease/lease_machine.h"
#include "k8sclient/rest/api_client.h"
#include "kubeapi/decode.h"

namespace stowage::k8sclient {

struct LeaderCallbacks {
  // The leader's work, on a thread of its own. Must return soon after the token is stopped: at the
  // end of leadership, or when the process stops. Returning earlier does not end leadership.
  std::function<void(const std::stop_token&)> onStarted;
  // Called when leadership is lost, but not on an orderly stop. onStarted may still be running. The
  // process should exit. It normally runs on the thread of run(). If that thread hangs, in an API
  // call or while logging on a broken node, a watchdog thread calls it. It must therefore not log.
  std::function<void()> onLost;
  // Called when the holder changes, with "" if the lease has none. May be empty.
  std::function<void(const std::string& holder)> onNewLeader;
};

class LeaderElector {
 public:
  // The options must pass validate().
  LeaderElector(LeaseOptions options, LeaderCallbacks callbacks, ApiClient& api, base::Clock& clock,
                std::uint64_t seed, base::MetricSink& metrics);
  ~LeaderElector();
  // Registers the metric families, so that they are exposed even if no elector is created.
  static void announceMetrics(base::MetricSink& metrics);

  // kStopped: `stop` was requested, the leader's work has ended and the lease was given away (when
  // it was ours). kLost: another took it, or it could not be renewed in time.
  enum class Outcome { kStopped, kLost };
  Outcome run(const std::stop_token& stop);

  [[nodiscard]] bool isLeader() const;
  [[nodiscard]] std::string holder() const;
  // Fails if this process considers itself the leader but has not renewed for the lease duration
  // plus `tolerance`. The elector is then stuck, and the process should be restarted.
  [[nodiscard]] base::Status check(base::Duration tolerance = std::chrono::seconds(20)) const;
  // Fails unless this process leads, or has seen the lease change in the last minute or within two
  // lease durations, whichever is longer. Nobody may be leading then.
  [[nodiscard]] base::Status checkSomebodyLeads() const;

 private:
  bool acquire(const std::stop_token& stop);
  // When a candidate tries again.
  base::SteadyTime nextCandidacy(base::SteadyTime now);
  Outcome lead(const std::stop_token& stop);
  // Renews until the work has ended after a stop (true) or leadership is lost (false).
  bool renewUntilDone(std::jthread& work, const std::stop_token& stop);
  // Tries once to acquire or renew the lease by `deadline`. Returns true on success.
  bool tryOnce(base::SteadyTime deadline, const std::stop_token& stop);
  void watchOver(const std::stop_token& ended);
  void complain(const LeaseMachine::Call& call, const ApiError& error);
  LeaseMachine::Answer perform(const LeaseMachine::Call& call, base::Duration timeout,
                               const std::stop_token& stop);
  void release();
  void setLeading(bool leading);
  void publish();
  [[nodiscard]] base::Duration callTimeout() const;

  const LeaseOptions options_;
  const LeaderCallbacks callbacks_;
  const std::string path_;
  ApiClient& api_;
  base::Clock& clock_;
  base::Rng rng_;
  base::Gauge& status_metric_;
  base::Counter& slow_path_metric_;
  LeaseMachine machine_;
  base::LogThrottle complaints_;  // used only by the thread of run()
  kubeapi::Decoder<kubeapi::Lease> decoder_;
  base::Wakeup wakeup_;
  std::atomic<bool> work_ended_{false};
  base::SteadyTime last_renewal_{};  // start of the last try that succeeded

  mutable base::Mutex mutex_;
  bool leading_ GUARDED_BY(mutex_) = false;
  std::string holder_ GUARDED_BY(mutex_);
  base::SteadyTime renewed_at_ GUARDED_BY(mutex_) = {};
  base::SteadyTime active_until_ GUARDED_BY(mutex_) = base::SteadyTime::min();
};

}  // namespace stowage::k8sclient
