// Records the events that the scheduler writes about itself, as the API server would receive them.
// Only sink() may be used from several threads.
#pragma once

#include <nlohmann/json.hpp>
#include <vector>

#include "base/clock.h"
#include "cmd/scheduler/self_events.h"
#include "k8sclient/events/event_recorder.h"
#include "testing/api/scripted_api_client.h"

namespace stowage::scheduler_cmd {

class RecordedSelfEvents {
 public:
  RecordedSelfEvents() {
    api_.otherwise([](const testing::AskedCall&, const std::stop_token&) { return "{}"; });
    recorder_.start();
  }
  SelfEvents& sink() { return events_; }
  // Returns false if fewer than `count` events were written within ten seconds.
  bool waitFor(std::size_t count) { return api_.waitForCalls(count); }
  // Stops the recorder and returns all written events, so call this last.
  std::vector<nlohmann::json> written() {
    recorder_.stop(std::chrono::seconds(10));
    std::vector<nlohmann::json> out;
    for (const auto& call : api_.calls()) out.push_back(nlohmann::json::parse(call.body));
    return out;
  }

 private:
  base::SystemClock clock_;
  testing::ScriptedApiClient api_;
  // A single worker writes the events in order.
  k8sclient::EventRecorder recorder_{
      {.workers = 1, .series = {}}, api_, clock_, 1, base::nullMetricSink()};
  SelfEvents events_{
      recorder_,
      {"Lease", "coordination.k8s.io/v1", "kube-system", "stowage-scheduler", "", ""},
      "stowage-scheduler",
      "host"};
};

}  // namespace stowage::scheduler_cmd
