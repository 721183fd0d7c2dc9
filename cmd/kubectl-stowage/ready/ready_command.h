// The verb `ready`, which waits until the given servers are ready.
#pragma once

#include <string>
#include <vector>

#include "cmd/kubectl-stowage/command.h"
#include "cmd/kubectl-stowage/ready/ready.h"

namespace stowage::kubectl {

class ReadyCommand final : public Command {
 public:
  [[nodiscard]] CommandText text() const override;
  void addFlags(CLI::App& app) override;
  [[nodiscard]] bool usesCluster() const override { return false; }
  std::string validate(const Connection&) override;
  int run(Session& session) override;

  [[nodiscard]] const std::vector<Server>& servers() const { return servers_; }
  [[nodiscard]] int timeoutSeconds() const { return timeout_seconds_; }

 private:
  std::vector<Server> servers_;
  int timeout_seconds_ = 60;
};

}  // namespace stowage::kubectl
