#include "cmd/kubectl-stowage/group/group_command.h"

#include <fmt/format.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <limits>
#include <string_view>

#include "base/text.h"
#include "cmd/kubectl-stowage/commands.h"
#include "cmd/kubectl-stowage/group/verbs.h"
#include "cmd/kubectl-stowage/table.h"
#include "shell/command.h"

namespace stowage::kubectl {
namespace {

bool isType(const std::string& text, bool pod) {
  constexpr std::array<std::string_view, 3> kPod = {"pod", "pods", "po"};
  constexpr std::array<std::string_view, 5> kGroup = {"statefulgroup", "statefulgroups", "sfg",
                                                      "statefulgroup.stowage.dev",
                                                      "statefulgroups.stowage.dev"};
  return pod ? std::find(kPod.begin(), kPod.end(), text) != kPod.end()
             : std::find(kGroup.begin(), kGroup.end(), text) != kGroup.end();
}

// Prints one status of --watch. On a terminal, it replaces the previous one.
void show(const std::string& text) {
  const bool terminal = isatty(STDOUT_FILENO) != 0;
  std::fputs(terminal ? "\033[H\033[2J" : "", stdout);
  static_cast<void>(Session::print(text));
  std::fputs(terminal ? "" : "\n", stdout);
  std::fflush(stdout);
}

}  // namespace

void GroupCommand::addFlags(CLI::App& app) {
  const Verb verb = options_.verb;
  app.add_option(verb == Verb::kReplace ? "POD" : "GROUP", options_.name,
                 verb == Verb::kReplace ? "name of the member's pod" : "name of the group");
  if (verb == Verb::kStatus || verb == Verb::kHistory) {
    app.add_option_function<std::string>(
           "-o,--output", [this](const std::string& form) { options_.json = form == "json"; },
           "output format: json")
        ->check(CLI::IsMember({"json"}));
  }
  if (verb == Verb::kStatus)
    app.add_flag("-w,--watch", options_.watch, "show the status again after every change")
        ->check(program::trueOrFalse());
  if (verb == Verb::kReplace)
    app.add_flag("--delete-claims", options_.delete_claims,
                 "also delete the member's claims, and with them its data")
        ->check(program::trueOrFalse());
  if (verb == Verb::kSwitchover) {
    app.add_option_function<int>(
           "--shard", [this](const int& index) { options_.shard = index; },
           "index of the shard, if the group has several")
        ->check(program::wholeNumber(0, std::numeric_limits<int>::max()));
    app.add_option("--to", options_.successor,
                   "pod that should lead (default: any that is in sync)")
        ->check(program::objectName());
  }
  if (verb == Verb::kRollback) {
    app.add_option_function<std::int64_t>(
           "--to-revision", [this](const std::int64_t& n) { options_.to_revision = n; },
           "number of the revision, as shown by history (default: the previous one)")
        ->check(program::wholeNumber(0, std::numeric_limits<std::int64_t>::max()));
  }
}

std::string GroupCommand::validate(const Connection& connection) {
  const bool pod = options_.verb == Verb::kReplace;
  const char* what = pod ? "POD" : "GROUP";
  if (options_.name.empty())
    return fmt::format("{} is missing; {} lists them", what,
                       shell::kubectl(pod ? "get pods -l stowage.dev/group" : "get statefulgroups")
                           .inNamespace(connection.ns)
                           .text());
  if (const auto slash = options_.name.find('/'); slash != std::string::npos) {
    const std::string type = options_.name.substr(0, slash);
    if (!isType(type, pod))
      return fmt::format("{} {} is not the name of a {}", what, base::jsonString(options_.name),
                         pod ? "pod" : "StatefulGroup");
    options_.name.erase(0, slash + 1);
  }
  std::string name = options_.name;
  const std::string wrong = program::objectName()(name);
  return wrong.empty() ? wrong : fmt::format("{}: {}", what, wrong);
}

int GroupCommand::run(Session& session) {
  options_.colours = Session::showsColours();
  const auto api = session.connect();
  if (!api) return Session::complain(api.error().message(), 2);
  Verbs verbs(**api, session.clock(), session.ns());
  if (!options_.watch) return Session::print(verbs.run(options_));
  const base::Status end = verbs.watch(options_, show, {});
  return end.ok() ? 0 : Session::complain(end.message(), 1);
}

std::unique_ptr<Command> statusCommand() {
  return std::make_unique<GroupCommand>(
      Verb::kStatus,
      CommandText{"status",
                  "show shards, members, allowed disruptions, and what the group waits for",
                  "  kubectl stowage status db --watch   # show it again after every change\n"
                  "MIN AVAILABLE: voters of the shard that must stay available.\n"
                  "ALLOWED DISRUPTIONS: pods that a drain or an update may evict now.\n"
                  "RULE: the rule that the operator applies (docs/reference/planner-rules.md).\n"
                  "REVISION \"2 -> 3\": the pod is at revision 2 and will get revision 3."});
}

std::unique_ptr<Command> historyCommand() {
  return std::make_unique<GroupCommand>(
      Verb::kHistory,
      CommandText{"history", "show the revisions, newest first, and what each changed",
                  "  kubectl stowage history db\n"
                  "current: the last revision that was fully rolled out.\n"
                  "update: the revision that the operator updates pods to.\n"
                  "PODS: how many pods are at this revision."});
}

std::unique_ptr<Command> rollbackCommand() {
  return std::make_unique<GroupCommand>(
      Verb::kRollback,
      CommandText{
          "rollback", "return to an earlier revision",
          "  kubectl stowage rollback db --to-revision 3\n"
          "Writes template, shardOverrides, topology and restartTime of that revision into the "
          "spec.\n"
          "The operator then updates the pods. The API server refuses the write if the spec has\n"
          "changed meanwhile."});
}

std::unique_ptr<Command> restartCommand() {
  return std::make_unique<GroupCommand>(
      Verb::kRestart,
      CommandText{
          "restart", "restart all members, one after another",
          "  kubectl stowage restart db\n"
          "Sets spec.restartTime to the current time. The operator replaces the pods as in an "
          "update,\n"
          "leaders last."});
}

std::unique_ptr<Command> pauseCommand() {
  return std::make_unique<GroupCommand>(
      Verb::kPause,
      CommandText{
          "pause", "stop the operator from changing the group",
          "  kubectl stowage pause db\n"
          "Sets spec.managementPolicy to Paused. PodDisruptionBudgets stay in force, and the "
          "operator\n"
          "still updates the status."});
}

std::unique_ptr<Command> resumeCommand() {
  return std::make_unique<GroupCommand>(
      Verb::kResume, CommandText{"resume", "let the operator manage the group again",
                                 "  kubectl stowage resume db\n"
                                 "Sets spec.managementPolicy to Managed."});
}

std::unique_ptr<Command> replaceCommand() {
  return std::make_unique<GroupCommand>(
      Verb::kReplace,
      CommandText{"replace", "replace the pod of one member",
                  "  kubectl stowage replace db-0-2                   # its claims stay\n"
                  "  kubectl stowage replace db-0-2 --delete-claims   # it starts empty\n"
                  "Sets an annotation on this pod. The operator replaces it as in an update, and "
                  "respects the\n"
                  "shard's PodDisruptionBudget. Refused if the shard cannot spare the member."});
}

std::unique_ptr<Command> switchoverCommand() {
  return std::make_unique<GroupCommand>(
      Verb::kSwitchover,
      CommandText{
          "switchover", "move a shard's leader to another member",
          "  kubectl stowage switchover db\n"
          "  kubectl stowage switchover db --to db-0-2\n"
          "The operator checks that the other members are in sync, and then calls the\n"
          "group's switchover hook. No pod is replaced. The command waits for the result,\n"
          "and fails if the leader stays or if the database elects another pod than --to."});
}

}  // namespace stowage::kubectl
