#include "serving/metrics_registry.h"

#include <prometheus/check_names.h>
#include <prometheus/counter.h>
#include <prometheus/gauge.h>
#include <prometheus/histogram.h>
#include <prometheus/registry.h>

#include <algorithm>
#include <cmath>
#include <map>
#include <set>
#include <tuple>
#include <utility>

#include "base/check.h"
#include "base/mutex.h"
#include "base/version.h"
#include "serving/open_metrics.h"

namespace stowage::serving {

namespace {

using base::MetricFamily;
using base::MetricType;

constexpr std::size_t kMaxLabelBytes = 200;

constexpr MetricType typeOf(const prometheus::Counter*) { return MetricType::kCounter; }
constexpr MetricType typeOf(const prometheus::Gauge*) { return MetricType::kGauge; }
constexpr MetricType typeOf(const prometheus::Histogram*) { return MetricType::kHistogram; }

std::vector<double> bucketsOf() { return {}; }
std::vector<double> bucketsOf(const std::vector<double>& buckets) { return buckets; }

std::vector<std::string> namesOf(const base::MetricLabels& labels) {
  std::vector<std::string> names;
  for (const auto& [name, value] : labels) names.push_back(name);
  std::sort(names.begin(), names.end());
  return names;
}

std::string cleanValue(std::string_view value) {
  std::string out(value.substr(0, kMaxLabelBytes));
  for (char& c : out)
    if (c < ' ' || c > '~') c = '?';
  return out;
}

prometheus::Labels cleanLabels(const base::MetricLabels& labels) {
  prometheus::Labels out;
  for (const auto& [name, value] : labels) {
    STOWAGE_CHECK(prometheus::CheckLabelName(name) && name != "le" && name != "quantile",
                  name.c_str());
    out[name] = cleanValue(value);
  }
  return out;
}

// Counts the dropped series and values. Its own series are never dropped.
class DropCounter {
 public:
  void bind(prometheus::Counter* counter) { counter_ = counter; }
  // Binds the handle to a private metric that is never rendered.
  void own() { bind(&own_); }
  void increment(std::size_t times = 1) const { counter_->Increment(static_cast<double>(times)); }

 private:
  prometheus::Counter own_;
  prometheus::Counter* counter_ = nullptr;
};

class PrometheusCounter final : public base::Counter {
 public:
  PrometheusCounter(prometheus::Counter* metric, const DropCounter& dropped)
      : metric_(metric), dropped_(dropped) {}
  void add(double amount) override {
    if (!std::isfinite(amount) || amount < 0) return dropped_.increment();
    metric_->Increment(amount);
  }

 private:
  prometheus::Counter* metric_;
  const DropCounter& dropped_;
};

class PrometheusGauge final : public base::Gauge {
 public:
  PrometheusGauge(prometheus::Gauge* metric, const DropCounter& dropped)
      : metric_(metric), dropped_(dropped) {}
  void set(double value) override {
    if (!std::isfinite(value)) return dropped_.increment();
    metric_->Set(value);
  }
  void add(double amount) override {
    if (!std::isfinite(amount)) return dropped_.increment();
    metric_->Increment(amount);
  }

 private:
  prometheus::Gauge* metric_;
  const DropCounter& dropped_;
};

class PrometheusHistogram final : public base::Histogram {
 public:
  PrometheusHistogram(prometheus::Histogram* metric, const DropCounter& dropped)
      : metric_(metric), dropped_(dropped) {}
  void observe(double value) override {
    if (!std::isfinite(value)) return dropped_.increment();
    metric_->Observe(value);
  }

 private:
  prometheus::Histogram* metric_;
  const DropCounter& dropped_;
};

}  // namespace

class MetricsRegistry::Impl {
 public:
  // One family with all its handles. `Metric` is the prometheus-cpp type that `Handle` wraps.
  template <typename Metric, typename Handle>
  struct Family {
    prometheus::Family<Metric>* family = nullptr;
    std::map<prometheus::Labels, std::unique_ptr<Handle>> handles;
    std::unique_ptr<Metric> spare_metric;
    std::unique_ptr<Handle> spare;
  };
  template <typename Metric, typename Handle>
  using Families = std::map<std::string, Family<Metric, Handle>>;

  Impl() { dropped_values_.own(), dropped_series_.own(); }
  explicit Impl(const std::string& program) {
    const MetricFamily drops{MetricType::kCounter,
                             "stowage_metrics_dropped_total",
                             "Dropped measurements, by reason: value (not finite, or a counter "
                             "that decreased) or series (too many label sets).",
                             {"reason"},
                             {}};
    auto& dropped =
        prometheus::BuildCounter().Name(drops.name).Help(drops.help).Register(registry_);
    claim(drops, true);
    dropped_values_.bind(&dropped.Add({{"reason", "value"}}));
    dropped_series_.bind(&dropped.Add({{"reason", "series"}}));
    const MetricFamily build{MetricType::kGauge,
                             "stowage_build_info",
                             "Constant 1; version, commit and name of this program.",
                             {"commit", "program", "version"},
                             {}};
    claim(build, true);
    prometheus::BuildGauge()
        .Name(build.name)
        .Help(build.help)
        .Register(registry_)
        .Add({{"version", std::string(base::version())},
              {"commit", std::string(base::commit())},
              {"program", cleanValue(program)}})
        .Set(1);
  }

  template <typename Handle, typename Metric, typename Builder, typename... Args>
  Handle& series(Families<Metric, Handle> Impl::* families, Builder builder,
                 const std::string& name, const std::string& help, const base::MetricLabels& labels,
                 const Args&... args) {
    prometheus::Labels clean = cleanLabels(labels);
    const base::MutexLock lock(mutex_);
    auto& family = (this->*families)[name];
    if (family.family == nullptr) {
      claim(
          {typeOf(static_cast<Metric*>(nullptr)), name, help, namesOf(labels), bucketsOf(args...)},
          true);
      family.family = &builder.Name(name).Help(help).Register(registry_);
    }
    const auto found = family.handles.find(clean);
    if (found != family.handles.end()) return *found->second;
    if (family.handles.size() >= kMaxSeries) {
      dropped_series_.increment();
      return spare(family, args...);
    }
    Metric& metric = family.family->Add(clean, args...);
    return *family.handles
                .emplace(std::move(clean), std::make_unique<Handle>(&metric, dropped_values_))
                .first->second;
  }

  std::string render(Exposition form) const {
    const base::MutexLock lock(render_mutex_);
    for (const auto& refresh : refreshers_) refresh();
    std::vector<prometheus::MetricFamily> families = registry_.Collect();
    for (const auto& collect : collectors_) {
      for (const SeriesFamily& family : collect()) families.push_back(collected(family));
    }
    std::sort(families.begin(), families.end(),
              [](const auto& a, const auto& b) { return a.name < b.name; });
    for (auto& family : families) {
      std::sort(family.metric.begin(), family.metric.end(), [](const auto& a, const auto& b) {
        return std::lexicographical_compare(a.label.begin(), a.label.end(), b.label.begin(),
                                            b.label.end(), [](const auto& x, const auto& y) {
                                              return std::tie(x.name, x.value) <
                                                     std::tie(y.name, y.value);
                                            });
      });
    }
    return form == Exposition::kOpenMetrics ? openMetricsText(families) : prometheusText(families);
  }

  void beforeRender(std::function<void()> refresh) {
    const base::MutexLock lock(render_mutex_);
    refreshers_.push_back(std::move(refresh));
  }

  void announce(const MetricFamily& family) {
    const base::MutexLock lock(mutex_);
    claim(family, false);
  }

  void collectSeries(const std::vector<MetricFamily>& families,
                     std::function<std::vector<SeriesFamily>()> collect) {
    {
      const base::MutexLock lock(mutex_);
      for (const MetricFamily& family : families) {
        claim(family, false);
        STOWAGE_CHECK(made_.insert(family.name).second, family.name.c_str());
      }
    }
    const base::MutexLock lock(render_mutex_);
    collectors_.push_back(std::move(collect));
  }

  std::vector<Described> describe() const {
    const base::MutexLock lock(mutex_);
    std::vector<Described> all;
    for (const auto& [name, described] : families_) all.push_back(described);
    return all;
  }

  Families<prometheus::Counter, PrometheusCounter> counters GUARDED_BY(mutex_);
  Families<prometheus::Gauge, PrometheusGauge> gauges GUARDED_BY(mutex_);
  Families<prometheus::Histogram, PrometheusHistogram> histograms GUARDED_BY(mutex_);

 private:
  // Registers a name, which may have only one type and one family. An announced family may be
  // created later.
  void claim(const MetricFamily& family, bool made) REQUIRES(mutex_) {
    STOWAGE_CHECK(prometheus::CheckMetricName(family.name), family.name.c_str());
    STOWAGE_CHECK(!made || made_.insert(family.name).second, family.name.c_str());
    const auto known = families_.emplace(family.name, Described{family, made}).first;
    STOWAGE_CHECK(known->second.family.type == family.type, family.name.c_str());
  }

  // A handle that works and is never rendered: one per family, for label sets above the limit, so
  // that an endless stream of them costs no memory.
  template <typename Metric, typename Handle, typename... Args>
  Handle& spare(Family<Metric, Handle>& family, const Args&... args) {
    if (family.spare == nullptr) {
      family.spare_metric = std::make_unique<Metric>(args...);
      family.spare = std::make_unique<Handle>(family.spare_metric.get(), dropped_values_);
    }
    return *family.spare;
  }

  prometheus::MetricFamily collected(const SeriesFamily& family) const {
    prometheus::MetricFamily out;
    out.name = family.name;
    out.help = family.help;
    const bool counts = family.type == MetricType::kCounter;
    out.type = counts ? prometheus::MetricType::Counter : prometheus::MetricType::Gauge;
    const std::size_t shown = std::min(family.series.size(), kMaxCollectedSeries);
    if (const std::size_t dropped = family.series.size() - shown + family.left_out; dropped > 0)
      dropped_series_.increment(dropped);
    out.metric.reserve(shown);
    for (std::size_t i = 0; i < shown; ++i) {
      const auto& [labels, value] = family.series[i];
      prometheus::ClientMetric& metric = out.metric.emplace_back();
      for (const auto& [name, text] : cleanLabels(labels)) metric.label.push_back({name, text});
      (counts ? metric.counter.value : metric.gauge.value) = value;
    }
    return out;
  }

  mutable base::Mutex mutex_;
  mutable base::Mutex render_mutex_;
  prometheus::Registry registry_;
  std::map<std::string, Described> families_ GUARDED_BY(mutex_);
  // The families that were created, not just announced.
  std::set<std::string> made_ GUARDED_BY(mutex_);
  std::vector<std::function<void()>> refreshers_ GUARDED_BY(render_mutex_);
  std::vector<std::function<std::vector<SeriesFamily>()>> collectors_ GUARDED_BY(render_mutex_);
  DropCounter dropped_values_;
  DropCounter dropped_series_;
};

MetricsRegistry::MetricsRegistry(const std::string& program)
    : impl_(std::make_unique<Impl>(program)) {}
MetricsRegistry::MetricsRegistry() : impl_(std::make_unique<Impl>()) {}
MetricsRegistry::~MetricsRegistry() = default;

base::Counter& MetricsRegistry::counter(const std::string& name, const std::string& help,
                                        const base::MetricLabels& labels) {
  return impl_->series(&Impl::counters, prometheus::BuildCounter(), name, help, labels);
}

base::Gauge& MetricsRegistry::gauge(const std::string& name, const std::string& help,
                                    const base::MetricLabels& labels) {
  return impl_->series(&Impl::gauges, prometheus::BuildGauge(), name, help, labels);
}

base::Histogram& MetricsRegistry::histogram(const std::string& name, const std::string& help,
                                            const base::MetricLabels& labels,
                                            const std::vector<double>& buckets) {
  return impl_->series(&Impl::histograms, prometheus::BuildHistogram(), name, help, labels,
                       buckets);
}

void MetricsRegistry::beforeRender(std::function<void()> refresh) {
  impl_->beforeRender(std::move(refresh));
}

void MetricsRegistry::announce(const base::MetricFamily& family) { impl_->announce(family); }

void MetricsRegistry::collectSeries(const std::vector<base::MetricFamily>& families,
                                    std::function<std::vector<SeriesFamily>()> collect) {
  impl_->collectSeries(families, std::move(collect));
}

std::string MetricsRegistry::render(Exposition form) const { return impl_->render(form); }

std::string_view MetricsRegistry::contentType(Exposition form) {
  return form == Exposition::kOpenMetrics ? kOpenMetricsContentType
                                          : "text/plain; version=0.0.4; charset=utf-8";
}

std::vector<MetricsRegistry::Described> MetricsRegistry::families() const {
  return impl_->describe();
}

}  // namespace stowage::serving
