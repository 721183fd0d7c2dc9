#include "cmd/kubectl-stowage/simulate/simulate_command.h"

#include <fmt/format.h>
#include <sched.h>

#include <fstream>
#include <set>
#include <utility>

#include "cmd/kubectl-stowage/commands.h"
#include "cmd/kubectl-stowage/terminal_progress.h"
#include "simulation/manifest.h"

namespace stowage::kubectl {
namespace {

std::vector<std::string> policyNames() {
  std::vector<std::string> names;
  for (const simulation::Policy& policy : simulation::knownPolicies())
    names.emplace_back(policy.name);
  return names;
}

// Those that this process may use.
std::size_t usableCores() {
  cpu_set_t cores;
  if (sched_getaffinity(0, sizeof cores, &cores) != 0) return 1;
  return static_cast<std::size_t>(CPU_COUNT(&cores));
}

}  // namespace

CommandText SimulateCommand::text() const {
  return {
      "simulate", "show how many nodes pods need, whether a manifest fits, and which nodes can go",
      "Ask one question. The cluster is only read: --from reads it from files instead.\n"
      "  kubectl stowage simulate --compare                # nodes in use with each policy\n"
      "  kubectl stowage simulate -f job.yaml              # does it fit, and how many more of "
      "it?\n"
      "  kubectl stowage simulate --remove-node n1         # where do the pods of n1 go?\n"
      "  kubectl stowage simulate --consolidate            # which nodes can go, in which order?\n"
      "The scheduler of Stowage decides, in memory. Pods of default-scheduler are placed as by\n"
      "kube-scheduler.\n"
      "Exit codes: 0 yes; 1 some pod fits nowhere, or a drain would stop at it; 2 there is no "
      "answer."};
}

void SimulateCommand::addFlags(CLI::App& app) {
  app.add_flag("--compare", compare_, "reschedule the pods with each policy, and compare")
      ->check(program::trueOrFalse());
  manifests_.addFlags(app);
  app.add_option("--remove-node", nodes_, "node that is drained and removed; repeatable")
      ->type_name("NODE")
      ->allow_extra_args(false);
  app.add_flag("--consolidate", consolidate_, "remove as many nodes as possible")
      ->check(program::trueOrFalse());
  app.add_option("--policy", policy_,
                 "place pods by this policy: " + fmt::format("{}", fmt::join(policyNames(), ", ")))
      ->check(CLI::IsMember(policyNames()));
  input_.addFlags(app);
  input_.addConfigFlag(app);
  app.add_option_function<std::string>(
         "-o,--output", [this](const std::string& form) { json_ = form == "json"; },
         "output format: json")
      ->check(CLI::IsMember({"json"}));
  app.add_option("--html", html_, "also write a report with drawings to this file")
      ->type_name("FILE");
}

std::string SimulateCommand::settle() {
  const int questions = static_cast<int>(compare_) + static_cast<int>(consolidate_) +
                        static_cast<int>(manifests_.given()) + static_cast<int>(!nodes_.empty());
  if (questions == 0)
    return "a question is missing; give --compare, -f FILE, --remove-node NODE or --consolidate";
  if (questions > 1)
    return "these are several questions; give one of --compare, -f, --remove-node, --consolidate";
  if (compare_ && !policy_.empty()) return "--compare tries all policies; leave out --policy";
  return {};
}

base::Result<Question> SimulateCommand::question(const simulation::Snapshot& snapshot,
                                                 Session& session) {
  if (compare_) return CompareQuestion{usableCores()};
  if (consolidate_) return ConsolidateQuestion{};
  if (!nodes_.empty()) return RemoveQuestion{{nodes_.begin(), nodes_.end()}};
  auto manifest = manifests_.load(snapshot, session.ns());
  if (!manifest) return base::fail(manifest.error());
  for (const std::string& note : manifest->notes) Session::complain("note: " + note, 0);
  return FitQuestion{std::move(manifest->workloads)};
}

int SimulateCommand::run(Session& session) {
  const auto snapshot = input_.load(session);
  if (!snapshot) return Session::complain(snapshot.error().message(), 2);
  noteMissingInput(*snapshot);
  const auto asked = question(*snapshot, session);
  if (!asked) return Session::complain(asked.error().message(), 2);
  const simulation::Policy* policy = policy_.empty() ? nullptr : simulation::findPolicy(policy_);
  const auto found = answer(*asked, *snapshot, policy, TerminalProgress().report());
  if (!found) return Session::complain(found.error().message(), 2);
  if (!html_.empty()) {
    std::ofstream file(html_);
    file << answerHtml(*found, *snapshot) << std::flush;
    if (!file) return Session::complain(html_ + " cannot be written", 2);
  }
  const int printed =
      Session::print(json_ ? answerJson(*found) : answerText(*found, Session::showsColours()));
  return printed != 0 ? 2 : isRefusal(*found) ? 1 : 0;
}

std::unique_ptr<Command> simulateCommand() { return std::make_unique<SimulateCommand>(); }

}  // namespace stowage::kubectl
