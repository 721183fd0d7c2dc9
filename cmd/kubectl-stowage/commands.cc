#include "cmd/kubectl-stowage/commands.h"

#include <utility>
#include <vector>

#include "base/version.h"
#include "cmd/kubectl-stowage/cluster_flags.h"
#include "cmd/kubectl-stowage/connection_flags.h"
#include "program/help_text.h"
#include "shell/terminal.h"

namespace stowage::kubectl {
namespace {

constexpr const char* kDescription =
    R"(Simulates and explains scheduling, and manages StatefulGroups.

Inspect any cluster, even without Stowage installed. Only give-back changes anything:
  kubectl stowage simulate                    # what would Stowage save?
  kubectl stowage simulate --consolidate      # which nodes can be removed, in which order?
  kubectl stowage simulate --remove-node n1   # where would the pods of n1 move?
  kubectl stowage simulate -f job.yaml        # does it fit?
  kubectl stowage explain web-0               # why is this pod pending, and what would help?
  kubectl stowage rebalance                   # which nodes are being emptied, and which stay?
  kubectl stowage give-back -A                # return released pods, as after an uninstall
  kubectl stowage check                       # is anything wrong with schedulers and nodes?

Manage a StatefulGroup (sfg), a replicated service that keeps its quorum through updates:
  kubectl stowage status db                   # shards, members, what the group waits for
  kubectl stowage history db                  # what each revision changed
  kubectl stowage rollback db                 # return to the previous revision
  kubectl stowage restart db                  # replace all pods, one after another
  kubectl stowage pause db                    # stop the operator from changing the group
  kubectl stowage resume db                   # let the operator manage the group again
  kubectl stowage replace db-0-2              # replace one pod as soon as that is safe
  kubectl stowage switchover db               # move the leader to another member
)";

constexpr const char* kOtherFlags =
    "The other global flags of kubectl, such as --as, work too: see kubectl stowage options.";

constexpr const char* kExitCodes =
    "Exit codes: 0 done, 1 failed or refused (with the reason), 2 wrong command line or\n"
    "configuration.";

constexpr const char* kAboutOptions =
    "Put these flags before or after the verb. They have the same meaning as in kubectl.\n"
    "  kubectl stowage simulate --context staging --as auditor\n"
    "Without --kubeconfig: $KUBECONFIG, then ~/.kube/config, then the service account of the pod.\n"
    "A kubeconfig without proxy-url uses HTTPS_PROXY and NO_PROXY.\n"
    "Accepted without effect: --cache-dir, --disable-compression, --log-flush-frequency, "
    "--vmodule.";

std::vector<std::unique_ptr<Command>> allCommands() {
  std::vector<std::unique_ptr<Command>> commands;
#define STOWAGE_COMMAND(function) commands.push_back(function());
#include "cmd/kubectl-stowage/commands.def"
#undef STOWAGE_COMMAND
  return commands;
}

// Adds the equivalent of `kubectl options`. scripts/package/completion.py reads the flags of this
// verb, and offers them as completions for the other verbs.
CLI::App* addOptionsVerb(CLI::App& app, Connection& connection) {
  CLI::App* verb = app.add_subcommand("options", "list the global flags of kubectl that work here");
  verb->footer(kAboutOptions);
  addEverydayFlags(*verb, connection);
  addOtherKubectlFlags(*verb, connection, true);
  return verb;
}

}  // namespace

std::variant<ParsedCommand, program::EarlyExit> parseCommand(int argc, const char* const* argv) {
  ParsedCommand parsed;
  std::vector<std::unique_ptr<Command>> commands = allCommands();
  CLI::App app(kDescription, kProgram);
  app.footer(std::string(kOtherFlags) + "\n" + kExitCodes);
  app.set_version_flag("--version", base::versionLine("kubectl-stowage"),
                       "print version and commit");
  app.require_subcommand(1);
  addEverydayFlags(app, parsed.connection);
  addOtherKubectlFlags(app, parsed.connection, false);
  for (std::unique_ptr<Command>& command : commands) {
    const CommandText text = command->text();
    CLI::App* verb = app.add_subcommand(text.name, text.summary);
    verb->footer(text.details);
    verb->callback([&parsed, &command] { parsed.command = std::move(command); });
    command->addFlags(*verb);
    verb->fallthrough();  // The global flags of `app` may also follow the verb.
    if (!command->usesCluster()) continue;
    addEverydayFlags(*verb, parsed.connection);
    verb->footer(std::string(text.details) + "\n" + kOtherFlags);
  }
  const CLI::App* options = addOptionsVerb(app, parsed.connection);
  if (auto early =
          program::parse(app, kProgram, base::versionLine("kubectl-stowage"), "verb", argc, argv))
    return *early;
  if (options->parsed()) return program::EarlyExit{0, program::helpText(app)};
  // Create the Terminal first, because an error from validate() may suggest a command, which needs
  // the connection flags.
  shell::Terminal terminal(clusterFlagsOf(parsed.connection));
  if (const std::string wrong = parsed.command->validate(parsed.connection); !wrong.empty())
    return program::wrongCommandLine(kProgram, wrong, "verb");
  return parsed;
}

}  // namespace stowage::kubectl
