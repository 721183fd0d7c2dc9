#include "cmd/kubectl-stowage/ready/ready_command.h"

#include <chrono>

#include "base/text.h"
#include "cmd/kubectl-stowage/commands.h"

namespace stowage::kubectl {

CommandText ReadyCommand::text() const {
  return {"ready", "check whether stowage-scheduler and stowage-operator are ready",
          "  kubectl stowage ready stowage-scheduler.stowage-system.svc:10259\n"
          "Requests /readyz at every address of the name, every second until all are ready. It "
          "needs\n"
          "no kubeconfig and no permissions. Like a probe, it does not verify certificates."};
}

void ReadyCommand::addFlags(CLI::App& app) {
  app.add_option_function<std::vector<std::string>>(
         "SERVER",
         [this](const std::vector<std::string>& typed) {
           for (const std::string& text : typed) servers_.push_back(*parseServer(text));
         },
         "address of a server, as HOST:PORT; repeatable")
      ->type_name("")
      ->check([](const std::string& text) {
        return parseServer(text) ? std::string() : base::jsonString(text) + ": give HOST:PORT";
      });
  app.add_option("--timeout-seconds", timeout_seconds_, "how long to wait")
      ->check(program::wholeNumber(1, 3600))
      ->capture_default_str();
}

std::string ReadyCommand::validate(const Connection&) {
  return servers_.empty() ? "SERVER is missing; give HOST:PORT, such as "
                            "stowage-scheduler.stowage-system.svc:10259"
                          : "";
}

int ReadyCommand::run(Session& session) {
  return Session::print(awaitReady(*httpsServers(), servers_,
                                   std::chrono::seconds(timeout_seconds_), session.clock()));
}

std::unique_ptr<Command> readyCommand() { return std::make_unique<ReadyCommand>(); }

}  // namespace stowage::kubectl
