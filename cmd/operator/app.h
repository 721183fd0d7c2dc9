// App connects the operator's client, caches, workers, lease and endpoint, and stops them in order.
// It makes no decisions about groups. Only the main thread calls start() and stop().
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "base/status.h"
#include "cmd/operator/options.h"
#include "k8sclient/config/client_config.h"
#include "program/process.h"
#include "serving/metrics_registry.h"

namespace stowage::operator_cmd {

struct Settings {
  Options options;
  k8sclient::ClientConfig client;
  std::string lease_namespace;
};
base::Result<Settings> loadSettings(const Options& options);

class App final : public program::Service {
 public:
  // Does not contact the API server yet. Fails if the credentials cannot be read.
  static base::Result<std::unique_ptr<App>> create(Settings settings);
  ~App() override;
  App(const App&) = delete;
  App& operator=(const App&) = delete;

  // Starts the endpoint and the watches. Reconciles begin when this replica becomes the leader.
  base::Status start(std::function<void()> on_lost) override;
  // Stops each running reconcile after its current write, sends the queued events and releases the
  // lease.
  void stop() override;

  // The metrics reference is generated from this registry.
  [[nodiscard]] const serving::MetricsRegistry& metrics() const;

 private:
  class Impl;
  explicit App(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

}  // namespace stowage::operator_cmd
