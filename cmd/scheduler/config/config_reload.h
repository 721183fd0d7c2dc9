// ConfigReload applies changes to the --config file while the scheduler runs. It validates the file
// as strictly as at startup. An invalid file changes nothing, and some fields take effect only
// after a restart. Each result is logged, counted in a metric, recorded as an event and shown at
// /configz.
//
// Call start() and stop() from one thread. look() and configz() are thread safe. `events`, `clock`
// and `metrics` must outlive this object.
#pragma once

#include <functional>
#include <stop_token>
#include <string>
#include <thread>
#include <vector>

#include "base/clock.h"
#include "base/metric_sink.h"
#include "base/mutex.h"
#include "base/status.h"
#include "cmd/scheduler/self_events.h"
#include "config/scheduler_config.h"

namespace stowage::scheduler_cmd {

// Logs where the configuration differs from kube-scheduler, and warns of settings that are ignored.
void logNotices(const config::SchedulerConfig& config);

class ConfigReload {
 public:
  struct Source {
    std::string file;  // If it is empty, nothing is reloaded.
    config::ConfigOverrides overrides;
    std::string text;  // The file's content when the program started.
  };
  // Applies the new configuration, starting with the next decision. After an error, the old
  // configuration stays in use.
  using Apply = std::function<base::Status(const config::SchedulerConfig&)>;
  ConfigReload(Source source, config::SchedulerConfig in_use, Apply apply, SelfEvents& events,
               base::Clock& clock, base::MetricSink& metrics);
  ~ConfigReload() { stop(); }
  ConfigReload(const ConfigReload&) = delete;
  ConfigReload& operator=(const ConfigReload&) = delete;

  // Starts a thread that reads the file every second. It polls because the kubelet updates a
  // mounted ConfigMap with a rename, which some file watches miss.
  void start();
  void stop();
  // Reads the file now, and returns true if it attempted a reload. That happens if the file has
  // changed, or if it was rejected a while ago. A rejected file is retried because a file that it
  // refers to, such as a certificate, may have appeared since.
  bool look();
  // Reloads the file and the files that it names, even if they have not changed.
  void readAgain();
  // Returns the configuration in use as YAML, with a comment on the result of the last reload. The
  // list of plugins is the one that kube-scheduler would show with these features.
  [[nodiscard]] std::string configz(const kubeapi::SchedulerFeatures& features = {}) const;

 private:
  bool lookLocked() REQUIRES(looking_);
  void take(config::SchedulerConfig next) REQUIRES(looking_);
  void refuse(const std::string& why) REQUIRES(looking_);

  const Source source_;
  const Apply apply_;
  SelfEvents& events_;
  base::Clock& clock_;
  base::Counter& applied_;
  base::Counter& refused_;
  base::Gauge& successful_;
  base::Gauge& restart_;
  const config::SchedulerConfig at_start_;

  base::Mutex looking_;  // Allows only one reload at a time.
  std::string last_seen_ GUARDED_BY(looking_);
  // The last contents of the certificate files that the configuration names for extenders.
  std::string last_files_ GUARDED_BY(looking_);
  std::string refusal_ GUARDED_BY(looking_);  // Why the file was last refused, or "".
  base::SteadyTime refused_at_ GUARDED_BY(looking_) = {};
  mutable base::Mutex mutex_;
  config::SchedulerConfig in_use_ GUARDED_BY(mutex_);
  std::string remark_ GUARDED_BY(mutex_);  // The comment that configz() shows.
  std::jthread thread_;
};

// Returns the fields that differ between the two configurations and need a restart to take effect.
std::vector<std::string> restartFields(const config::SchedulerConfig& in_use,
                                       const config::SchedulerConfig& next);

}  // namespace stowage::scheduler_cmd
