// FrameworkMetrics records how long extension points, plugins and queueing hints take, under
// kube-scheduler's metric names. Only the scheduling thread uses it. The MetricSink is thread safe.
// Source: kube-scheduler metrics/metrics.go and framework/runtime/framework.go, v1.36.3.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "base/metric_sink.h"
#include "base/rng.h"
#include "placement/filter_result.h"
#include "scheduling/framework/hint_observer.h"
#include "scheduling/framework/point_status.h"
#include "scheduling/framework/profile_runner.h"

namespace stowage::scheduling {

// The extension points that have something to measure here.
enum class MeasuredPoint : std::uint8_t {
  kPreFilter,
  kFilter,
  kPostFilter,
  kScore,
  kBind,
};
inline constexpr std::size_t kMeasuredPoints = 5;

class FrameworkMetrics final : public HintObserver {
 public:
  // The order of `runners` gives the profile numbers used below.
  FrameworkMetrics(base::MetricSink& sink,
                   const std::vector<std::unique_ptr<ProfileRunner>>& runners);

  // Call this when a profile is added or its plugins change.
  void profileChanged(std::size_t profile, const ProfileRunner& runner);

  void extensionPoint(std::size_t profile, MeasuredPoint point, PointStatus status,
                      base::Duration time);
  // Records the duration of the runner's PreFilter phase.
  void preFiltered(std::size_t profile, const ProfileRunner& runner, PointStatus status);
  // Records the duration of filtering, of scoring if several nodes were feasible, and of each
  // plugin if this decision was sampled.
  void decided(std::size_t profile, const ProfileRunner& runner, std::size_t feasible);
  // Returns the observer that times the queueing hints of one event, or null if it is not sampled.
  HintObserver* hintObserver();
  void hinted(PluginId plugin, std::string_view event, bool queue, base::Duration time) override;

 private:
  base::Histogram& extensionPointHistogram(std::size_t profile, MeasuredPoint point,
                                           PointStatus status);
  base::Histogram& plugin(PluginId id, MeasuredPoint point, PointStatus status);

  base::MetricSink& sink_;
  std::vector<std::string> names_;
  // Indexed by [profile][point][status]. Most Success series are created with the profile, and the
  // others on first use.
  std::vector<std::array<std::array<base::Histogram*, kPointStatuses>, kMeasuredPoints>> points_;
  std::map<std::tuple<PluginId, MeasuredPoint, PointStatus>, base::Histogram*> plugins_;
  // The event names in the keys are string literals, so the views stay valid.
  std::map<std::tuple<PluginId, std::string_view, bool>, base::Histogram*> hints_;
  base::Rng rng_{2};
};

}  // namespace stowage::scheduling
