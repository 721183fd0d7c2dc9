// SchedulerHarness runs a complete Scheduler with fake ports and a manual clock. The scheduler
// verifies its caches at every decision. Not thread safe.
#pragma once

#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/clock.h"
#include "kubeapi/node.h"
#include "kubeapi/pod.h"
#include "scheduling/scheduler.h"
#include "testing/builders/node_builder.h"
#include "testing/builders/pod_builder.h"
#include "testing/scheduling/fake_ports.h"
#include "testing/scheduling/recording_metric_sink.h"
#include "testing/scheduling/storage_events.h"

namespace stowage::testing {

// The time for which the scheduler may delay a binding, so that other schedulers and DaemonSets can
// place their pods first.
inline constexpr base::Duration kYieldPeriod = std::chrono::seconds(2);

// Takes a plugin out of all extension points.
inline void disable(scheduling::Profile& profile, std::string_view plugin) {
  for (auto& point : profile.plugins) {
    std::erase_if(point, [&](const auto& use) { return use.name == plugin; });
  }
}

struct HarnessOptions {
  HarnessOptions() : profile(scheduling::defaultProfile("stowage-scheduler")) {}
  scheduling::Profile profile;
  bool with_reader = true;
  std::vector<scheduling::ExtenderSpec> extenders;
  kubeapi::SchedulerFeatures features;
  bool preemption = false;  // Provides an evictor and access to PodDisruptionBudgets.
  bool reject_known_failures = true;
  std::vector<scheduling::BindingPluginFactory> plugins = scheduling::bindingPlugins();
  base::Duration initial_backoff = std::chrono::seconds(1);
  base::Duration max_backoff = std::chrono::seconds(10);
  config::GangsConfig gangs;
};

struct RecordingGangGauges final : scheduling::GangGauges {
  void show(std::vector<scheduling::IdleGang> gangs) override { shown = std::move(gangs); }
  std::vector<scheduling::IdleGang> shown;
};

class SchedulerHarness {
 public:
  explicit SchedulerHarness(const HarnessOptions& options = HarnessOptions());

  // Runs scheduling attempts until no pod is left to try, and returns the number of attempts.
  int settle();
  // Advances the clock, and runs the timers that are due.
  void advance(base::Duration step);

  // Delivers the result of the bind request with this index.
  void answerBind(std::size_t index, scheduling::BindOutcome outcome,
                  const std::string& message = "");
  // Lets all bind requests so far succeed, and delivers the bound pods as watch events.
  void confirmAll();
  // Returns the latest version of the pod, or null if there is none.
  [[nodiscard]] kubeapi::PodPtr seen(std::string_view pod_name) const;
  // Returns the node of the pod's last bind request, or an empty string if there is none.
  [[nodiscard]] std::string boundTo(std::string_view pod_name) const;
  // Returns the notes of the events with this reason.
  [[nodiscard]] std::vector<std::string> notes(std::string_view reason) const;
  // Returns the message of the last status patch, or an empty string if there is none.
  [[nodiscard]] std::string lastCondition() const;

  base::ManualClock clock;
  RecordingMetricSink metrics;
  FakeBinder binder;
  RecordingStatusWriter status;
  RecordingEventSink events;
  FakePodReader reader;
  FakeEvictor evictor;
  FakeObjectWriter volumes;
  FakeExtenders extenders;
  RecordingTraceSink traces;
  RecordingGangGauges gang_gauges;
  std::unique_ptr<scheduling::Scheduler> scheduler;

  // Delivers the watch event for a new pod or node.
  void add(const kubeapi::PodPtr& pod);
  void add(const kubeapi::NodePtr& node) {
    scheduler->handle(scheduling::NodeChange{nullptr, node});
  }
  // see() delivers the watch event for a new or changed storage object, and lose() for a deleted
  // one. Both also accept builders.
  template <typename Given>
  void see(const Given& given) {
    scheduler->handle(::stowage::testing::seen(given));
  }
  template <typename Given>
  void lose(const Given& given) {
    scheduler->handle(::stowage::testing::gone(given));
  }
  void update(const kubeapi::PodPtr& pod);
  void remove(const kubeapi::PodPtr& pod) {
    scheduler->handle(scheduling::PodChange{pod, nullptr});
  }

 private:
  std::vector<kubeapi::PodPtr> pods_;  // The latest version of each pod.
  std::size_t answered_ = 0;
};

// Returns a copy of the pod as a watch would show it after its binding.
kubeapi::PodPtr boundCopy(const kubeapi::PodPtr& pod, base::Symbol node);

}  // namespace stowage::testing
