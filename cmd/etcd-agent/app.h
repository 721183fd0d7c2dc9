// App creates and connects the parts of the running agent. Use it only from the main thread.
#pragma once

#include <functional>
#include <memory>
#include <stop_token>

#include "base/status.h"
#include "cmd/etcd-agent/options.h"
#include "program/process.h"

namespace stowage::etcd_agent {

class App final : public program::Service {
 public:
  // Creates the parts without starting them. Fails if a flag, a file or a credential is invalid.
  static base::Result<std::unique_ptr<App>> create(const Options& options);
  ~App() override;

  base::Status start(std::function<void()> on_lost) override;
  void stop() override;

 private:
  class Impl;
  explicit App(std::unique_ptr<Impl> impl);
  std::unique_ptr<Impl> impl_;
};

// Runs the init step, which prepares the member for the start of etcd.
base::Status runInit(const Options& options, const std::stop_token& stop);

}  // namespace stowage::etcd_agent
