// App connects the parts of the running scheduler, and stops them in the right order: the client,
// the caches, the scheduling thread, the senders, the lease and the HTTPS server. It makes no
// scheduling decisions. Call start() and stop() from the main thread.
#pragma once

#include <functional>
#include <memory>

#include "base/status.h"
#include "cmd/scheduler/config/startup.h"
#include "program/process.h"
#include "serving/metrics_registry.h"

namespace stowage::scheduler_cmd {

class App final : public program::Service {
 public:
  // Opens no connection yet. Fails if the credentials cannot be read.
  static base::Result<std::unique_ptr<App>> create(Settings settings);
  ~App() override;
  App(const App&) = delete;
  App& operator=(const App&) = delete;

  // Starts the server and the watches, and schedules pods once this instance leads. If the lease is
  // lost, a background thread calls `on_lost`, which must end the process at once.
  base::Status start(std::function<void()> on_lost) override;

  // Stops scheduling, waits for pending bindings, sends the queued events and releases the lease.
  // Takes at most three seconds.
  void stop() override;

  // Reads the configuration file at once instead of within a second.
  void reload() override;

  // Returns the metrics, from which their reference page is generated.
  [[nodiscard]] const serving::MetricsRegistry& metrics() const;

 private:
  class Impl;
  explicit App(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

}  // namespace stowage::scheduler_cmd
