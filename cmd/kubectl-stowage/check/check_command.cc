#include "cmd/kubectl-stowage/check/check_command.h"

#include <array>

#include "check/check.h"
#include "check/file_input.h"
#include "check/setup_advice.h"
#include "cmd/kubectl-stowage/check/check_reader.h"
#include "cmd/kubectl-stowage/cluster_flags.h"
#include "cmd/kubectl-stowage/commands.h"
#include "cmd/kubectl-stowage/table.h"

namespace stowage::kubectl {

namespace {

std::string paintSeverity(const std::string& name, check::Severity severity) {
  constexpr std::array kTints = {Tint::kGood, Tint::kCare, Tint::kBad};
  return painted(name, kTints.at(static_cast<std::size_t>(severity)), Session::showsColours());
}

}  // namespace

CommandText CheckCommand::text() const {
  return {
      "check", "find what is wrong with the schedulers of a cluster",
      "  kubectl stowage check                       # the cluster of the current context\n"
      "  kubectl stowage check --from cluster.json   # a saved cluster\n"
      "Each finding is rated good, note or wrong, and says what to do next. The command changes\n"
      "nothing in the cluster. It reports:\n"
      "  - the health and the configuration of the Stowage components that the chart installs\n"
      "  - pods whose scheduler does not exist, and schedulers that share a name\n"
      "  - nodes that are not ready, overcommitted or shared by several schedulers\n"
      "  - which namespaces are routed to Stowage\n"
      "  - whether the eviction webhook works, and which single replicas it cannot hold\n"
      "  - other programs that move pods, and NodePools that Karpenter does not consolidate\n"
      "  - what does not work on AKS Automatic, EKS Auto Mode and GKE Autopilot\n"
      "  - pods that were released from their ReplicaSet and that no scheduler manages\n"
      "  - pods that kubelets rejected, and workloads that Stowage cannot preempt reliably\n"
      "  - pods that lack room on their only node, and replicas that all share one node\n"
      "  - DaemonSets that could not roll out, and nodes that throttle image pulls\n"
      "  - what a restore from a backup needs, and budgets that block the only node\n"
      "It ends with the helm command for the smallest set-up that suits your cluster.\n"
      "Exit codes: 0 no problem was found; 1 a problem was found; 2 the check could not run."};
}

void CheckCommand::addFlags(CLI::App& app) {
  input_.addFlags(app);
  app.add_option_function<std::string>(
         "-o,--output", [this](const std::string& form) { json_ = form == "json"; },
         "output format: json")
      ->check(CLI::IsMember({"json"}));
}

int CheckCommand::run(Session& session) {
  input_.wantFailedPods();
  input_.wantControllers();
  auto snapshot = input_.load(session);
  if (!snapshot) return Session::complain(snapshot.error().message(), 2);
  std::vector<check::CheckFinding> findings;
  std::vector<check::CheckFinding> advice;
  if (input_.fromFiles()) {
    findings = check::checkObjects(*snapshot);
    const check::CheckInput files = check::inputFromFiles(*snapshot);
    for (const std::string& text : files.unread)
      findings.push_back({check::Severity::kNote, "not-checked", text, ""});
    advice = check::adviseSetup(files, *snapshot);
  } else {
    const auto api = session.connect();
    if (!api) return Session::complain(api.error().message(), 2);
    const check::CheckInput cluster =
        CheckReader(**api).read(session.clock().wallNow(), snapshot->objects);
    // Use the API server's time for the ages of pods, because the user's clock may be wrong.
    snapshot->taken = cluster.now;
    findings = check::checkCluster(cluster, *snapshot);
    advice = check::adviseSetup(cluster, *snapshot, overridesContext(session.connection()));
  }
  for (const snapshot::MissingInput& each : snapshot->input.missing) {
    if (!each.only_for_placing)
      findings.push_back({check::Severity::kNote, "not-checked", each.message, each.command});
  }
  findings.insert(findings.end(), advice.begin(), advice.end());
  const int printed = Session::print(json_ ? check::checkJson(findings)
                                           : check::checkText(findings, paintSeverity));
  return printed != 0 ? 2 : check::anyWrong(findings) ? 1 : 0;
}

std::unique_ptr<Command> checkCommand() { return std::make_unique<CheckCommand>(); }

}  // namespace stowage::kubectl
