// SchedulerHarness: a whole Scheduler on fakes and a clock that moves by hand. It checks its caches
// at every decision. Not thread safe.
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

// A bind may wait this long for other schedulers and DaemonSets.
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
  bool preemption = false;  // an evictor, and budgets that are known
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

  // Tries pods until none is due; returns the number of attempts.
  int settle();
  // Moves time and lets due timers act.
  void advance(base::Duration step);

  // The n-th bind request and its answers; the pod as the watch will show it.
  void answerBind(std::size_t index, scheduling::BindOutcome outcome,
                  const std::string& message = "");
  // Answers every bind so far with success, and lets the watch show the pods bound.
  void confirmAll();
  // The pod that was seen last under that name; null when there is none.
  [[nodiscard]] kubeapi::PodPtr seen(std::string_view pod_name) const;
  // Node of the last bind request for that pod; "" when there is none.
  [[nodiscard]] std::string boundTo(std::string_view pod_name) const;
  // Notes of the events with this reason.
  [[nodiscard]] std::vector<std::string> notes(std::string_view reason) const;
  // Message of the last status patch; "" when there is none.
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

  // Shorthand: the pod or node comes.
  void add(const kubeapi::PodPtr& pod);
  void add(const kubeapi::NodePtr& node) {
    scheduler->handle(scheduling::NodeChange{nullptr, node});
  }
  // Shorthand: a storage object, or its builder, comes or changes; it goes.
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
  std::vector<kubeapi::PodPtr> pods_;  // last seen, by uid
  std::size_t answered_ = 0;
};

// The pod as the watch shows it once it is bound.
kubeapi::PodPtr boundCopy(const kubeapi::PodPtr& pod, base::Symbol node);

}  // namespace stowage::testing
