// Checks the versions, leaders and permissions of Stowage's programs, and the CRD of
// StatefulGroups.
#include <fmt/format.h>

#include <algorithm>

#include "base/one_line.h"
#include "check/rules.h"
#include "explain/object_text.h"
#include "kubeapi/scheduler_features.h"
#include "shell/command.h"

namespace stowage::check {

namespace {

constexpr std::size_t kMaxErrorLength = 1000;

std::string namespacedNameOf(const InstalledProgram& program) {
  return fmt::format("{}/{}", program.ns, program.name);
}

void checkServer(const CheckInput& input, std::vector<CheckFinding>& out) {
  if (input.server_minor == 0) return;
  const std::string server = fmt::format("Kubernetes 1.{}", input.server_minor);
  if (input.server_minor < kOldestServerMinor) {
    out.push_back({Severity::kWrong, "version", server + " is too old for Stowage",
                   fmt::format("upgrade to 1.{} or newer", kOldestServerMinor)});
  } else if (input.server_minor > kubeapi::kNewestSchedulerMinor) {
    out.push_back(
        {Severity::kNote, "version",
         fmt::format("{} is newer than this version of Stowage, which emulates kube-scheduler 1.{}",
                     server, kubeapi::kNewestSchedulerMinor),
         "look for a newer release of Stowage"});
  } else {
    out.push_back({Severity::kGood, "version", server, ""});
  }
}

void checkVersion(const CheckInput& input, const InstalledProgram& program,
                  std::vector<CheckFinding>& out) {
  if (program.version.empty() || program.version == input.own_version) return;
  out.push_back({Severity::kNote, "version",
                 fmt::format("{} has version {}, this plugin has {}", namespacedNameOf(program),
                             program.version, input.own_version),
                 "use the same version of both"});
}

void checkConfiguration(const CheckInput& input, const InstalledProgram& program,
                        std::vector<CheckFinding>& out) {
  if (program.config_error.empty()) return;
  // A scheduler of another version may know other fields than this plugin does.
  const bool is_certain = program.version.empty() || program.version == input.own_version;
  out.push_back({is_certain ? Severity::kWrong : Severity::kNote, "configuration",
                 fmt::format("{} {} its configuration, so its replicas cannot start again: {}",
                             namespacedNameOf(program), is_certain ? "refuses" : "may refuse",
                             base::oneLine(program.config_error, kMaxErrorLength)),
                 "correct it before the next drain, or roll the release back. Running replicas "
                 "keep their former configuration"});
}

void checkLeader(const CheckInput& input, const InstalledProgram& program,
                 std::vector<CheckFinding>& out) {
  const std::string name = namespacedNameOf(program);
  const auto on_deployment = [&](const char* verb) {
    return shell::kubectl(verb).arg("deployment/" + program.name).inNamespace(program.ns);
  };
  const std::string inspect_commands =
      shell::kubectl("get pods").inNamespace(program.ns).thenAlways(on_deployment("logs")).text();
  if (program.pods == 0) {
    out.push_back({Severity::kWrong, "leader", name + " is scaled to 0 replicas",
                   on_deployment("scale").flag("--replicas=2").text()});
    return;
  }
  if (program.ready == 0) {
    out.push_back(
        {Severity::kWrong, "leader",
         fmt::format("none of the {} of {} is ready", explain::counted(program.pods, "pod"), name),
         inspect_commands});
    return;
  }
  if (program.lease_unread) return;
  const kubeapi::Lease* lease = program.lease.get();
  if (lease == nullptr || lease->holder.empty() || !lease->renew_time) {
    out.push_back({Severity::kWrong, "leader", name + " has no leader: nobody holds its Lease",
                   inspect_commands});
    return;
  }
  const base::Duration age = input.now - *lease->renew_time;
  if (age > std::chrono::seconds(lease->duration_seconds)) {
    out.push_back({Severity::kWrong, "leader",
                   fmt::format("{} has no leader: {} renewed the Lease last {} ago", name,
                               lease->holder, explain::roughDuration(age)),
                   inspect_commands});
    return;
  }
  out.push_back({Severity::kGood, "leader",
                 fmt::format("{}: {} leads, {} of {} ready", name, lease->holder, program.ready,
                             explain::counted(program.pods, "pod")),
                 ""});
}

void checkMinPodAge(const InstalledProgram& program, std::vector<CheckFinding>& out) {
  // The rebalancer normally requires a replacement pod to stay ready for this long.
  constexpr std::chrono::seconds kUsualReadyTime(30);
  if (!program.rebalancing || program.rebalancing->mode != config::RebalancingMode::kEnabled ||
      program.rebalancing->min_pod_age >= kUsualReadyTime)
    return;
  const auto seconds =
      std::chrono::duration_cast<std::chrono::seconds>(program.rebalancing->min_pod_age).count();
  out.push_back(
      {Severity::kNote, "rebalancing",
       fmt::format("{} moves pods with a minPodAge of {}s: a replacement must stay ready for only "
                   "{}s instead of {}s, so one that crashes after its start counts as a success",
                   namespacedNameOf(program), seconds, seconds, kUsualReadyTime.count()),
       "remove rebalancing.minPodAge from the configuration; its default is 1h"});
}

void checkMissingPods(const InstalledProgram& program, std::vector<CheckFinding>& out) {
  if (program.missing.empty() || !program.rebalancing) return;
  const bool stops = std::ssize(program.missing) >= program.rebalancing->max_unavailable;
  out.push_back(
      {Severity::kWrong, "rebalancing",
       fmt::format("missing after failed moves: {}, such as one of {}: {}{}",
                   explain::counted(program.missing.size(), "pod"), program.missing[0].workload,
                   program.missing[0].message, stops ? "; the rebalancer has stopped" : ""),
       "repair what keeps their replacements from running. To list them, run: " +
           shell::kubectl("stowage rebalance").inNamespace(program.ns).text()});
}

// One or more missing permissions with the same consequence. `text` lists all of them.
struct RefusedPermissions : Permission {
  bool is_list = false;
};

std::vector<RefusedPermissions> refusedPermissions(const ProgramPermissions& program) {
  std::vector<RefusedPermissions> refused;
  for (const Permission& permission : program.permissions) {
    if (permission.allowed) continue;
    const auto same = std::ranges::find(refused, permission.consequence, &Permission::consequence);
    if (permission.consequence.empty() || same == refused.end()) {
      refused.push_back({permission});
    } else {
      same->text += ", " + permission.text;
      same->is_list = true;
    }
  }
  return refused;
}

std::string refusalText(const std::string& program, const RefusedPermissions& permission,
                        bool optional) {
  const std::string consequence =
      permission.consequence.empty() ? "" : ": " + permission.consequence;
  // A default installation lacks these permissions. Name the feature first, because a sentence that
  // starts with a long list of refusals would look like a fault.
  if (optional && permission.is_list)
    return fmt::format("{} lacks the optional permissions for {}{} (it may not {})", program,
                       permission.purpose, consequence, permission.text);
  return fmt::format("{} may not {}{}{}", program, permission.text,
                     permission.purpose.empty() ? "" : ", needed for " + permission.purpose,
                     consequence);
}

void checkPermissions(const ProgramPermissions& program, std::vector<CheckFinding>& out) {
  const std::vector<RefusedPermissions> refused = refusedPermissions(program);
  for (const RefusedPermissions& permission : refused) {
    const bool optional = !permission.purpose.empty() && !permission.configured;
    const std::string set = (optional ? "if you need it, set " : "set ") + permission.value;
    out.push_back({optional ? Severity::kNote : Severity::kWrong, "permissions",
                   refusalText(program.program, permission, optional),
                   permission.value.empty() ? "apply the roles of the chart again" : set});
  }
  if (refused.empty())
    out.push_back(
        {Severity::kGood, "permissions",
         fmt::format("{} has all {} permissions", program.program, program.permissions.size()),
         ""});
}

void checkCrd(const CheckInput& input, std::vector<CheckFinding>& out) {
  const bool has_operator =
      std::any_of(input.programs.begin(), input.programs.end(),
                  [](const InstalledProgram& program) { return program.component == "operator"; });
  if (!input.definition || (!has_operator && !input.definition->exists)) return;
  const CrdState& definition = *input.definition;
  const std::string apply = "apply statefulgroups.stowage.dev.yaml of the operator's version";
  if (!definition.exists) {
    out.push_back({Severity::kWrong, "definition",
                   "the operator is running, but the StatefulGroup CRD is not installed", apply});
  } else if (!definition.established || !definition.serves_version) {
    out.push_back({Severity::kWrong, "definition",
                   definition.established ? "the StatefulGroup CRD does not serve v1alpha1"
                                          : "the StatefulGroup CRD is not established",
                   apply});
  } else if (!has_operator && !input.programs_unread) {
    out.push_back({Severity::kNote, "definition",
                   "StatefulGroups are defined, but no operator of Stowage's chart was found",
                   "without an operator, a lost or evicted member does not return. List the groups "
                   "with kubectl get statefulgroups -A"});
  } else {
    out.push_back({Severity::kGood, "definition", "StatefulGroups are defined", ""});
  }
}

}  // namespace

void checkPrograms(const CheckInput& input, std::vector<CheckFinding>& out) {
  checkServer(input, out);
  if (input.programs.empty() && !input.programs_unread)
    out.push_back({Severity::kNote, "leader", "no installation of Stowage's Helm chart was found",
                   "docs/start/install.md shows how to install it"});
  for (const InstalledProgram& program : input.programs) {
    checkConfiguration(input, program, out);
    checkLeader(input, program, out);
    checkVersion(input, program, out);
    checkMinPodAge(program, out);
    checkMissingPods(program, out);
  }
  for (const ProgramPermissions& program : input.permissions) checkPermissions(program, out);
  checkCrd(input, out);
}

}  // namespace stowage::check
