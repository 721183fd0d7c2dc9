// The plugin that kubectl starts for `kubectl stowage`. It parses the command line and runs one
// verb.
#include <cstdio>
#include <utility>
#include <variant>

#include "base/log_redirect.h"
#include "cmd/kubectl-stowage/cluster_flags.h"
#include "cmd/kubectl-stowage/commands.h"
#include "cmd/kubectl-stowage/line_width.h"
#include "cmd/kubectl-stowage/terminal_log.h"
#include "program/process.h"

int main(int argc, char** argv) {
  using namespace stowage;  // This is safe, because no other file includes this one.
  auto parsed = kubectl::parseCommand(argc, argv);
  if (const auto* early = std::get_if<program::EarlyExit>(&parsed)) {
    std::fputs(early->text.c_str(), early->code == 0 ? stdout : stderr);
    return early->code;
  }
  auto& [connection, command] = std::get<kubectl::ParsedCommand>(parsed);
  base::setLogVerbosity(connection.verbosity);
  static kubectl::TerminalLog terminal_log;
  if (connection.verbosity == 0) base::redirectLog(terminal_log);
  kubectl::setLineWidth(kubectl::terminalWidth());
  shell::Terminal terminal(kubectl::clusterFlagsOf(connection));
  kubectl::Session session(std::move(connection));
  program::leave(session.finish(command->run(session)));
}
