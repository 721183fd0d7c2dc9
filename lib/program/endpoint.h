// Endpoint is a program's HTTPS server. Health checks are open. The other paths (/metrics,
// /metrics/slis, /configz, /statusz, /flagz, /debug/flags/v and those that the program adds) need
// an authorized token. Thread safety: set up, start() and stop() from one owner; health() from any
// thread. Ownership: api, clock and metrics outlive it.
#pragma once

#include <functional>
#include <memory>
#include <string>

#include "base/clock.h"
#include "base/status.h"
#include "k8sclient/rest/api_client.h"
#include "program/common_options.h"
#include "serving/access_review.h"
#include "serving/health.h"
#include "serving/https_server.h"
#include "serving/metrics_registry.h"

namespace stowage::program {

// Identifies the program at /statusz.
struct Identity {
  std::string program;  // "stowage-scheduler"
  // Returns the emulated Kubernetes version, such as "1.36". It may be null, and is called from any
  // thread.
  std::function<std::string()> emulation = {};
};

class Endpoint {
 public:
  // `configz`: gives the configuration in use, as YAML; called from any thread.
  Endpoint(const Identity& identity, const CommonOptions& common,
           std::function<std::string()> configz, k8sclient::ApiClient& api, base::Clock& clock,
           serving::MetricsRegistry& metrics);

  // Adds a path to those that every program serves (see HttpsServer::handle). It does nothing if
  // the port is 0.
  void serve(const std::string& path, serving::HttpHandler handler);

  // An error says what to do (a port that is taken names the flag); nothing is served for port 0.
  base::Status start();
  void stop();
  [[nodiscard]] serving::HealthRegistry& health() { return health_; }

 private:
  void servePages(const Identity& identity, const CommonOptions& common, base::Clock& clock);

  serving::HealthRegistry health_;
  serving::ApiAccessReviewer reviewer_;
  std::unique_ptr<serving::HttpsServer> server_;  // null: port 0
};

}  // namespace stowage::program
