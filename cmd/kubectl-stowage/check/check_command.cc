#include "cmd/kubectl-stowage/check/check_command.h"

#include "cmd/kubectl-stowage/check/check.h"
#include "cmd/kubectl-stowage/check/check_reader.h"
#include "cmd/kubectl-stowage/check/setup_advice.h"
#include "cmd/kubectl-stowage/commands.h"

namespace stowage::kubectl {

CommandText CheckCommand::text() const {
  return {
      "check", "find what is wrong with the schedulers of a cluster",
      "  kubectl stowage check                       # the cluster of the current context\n"
      "  kubectl stowage check --from cluster.json   # only the pods and nodes of a file\n"
      "Each finding is rated good, note or wrong, and says what to do next. The command changes\n"
      "nothing in the cluster. It reports:\n"
      "  - the health of the Stowage components that the Helm chart has installed\n"
      "  - pods whose scheduler does not exist, and schedulers that share a name\n"
      "  - nodes that are not ready, overcommitted or shared by several schedulers\n"
      "  - which namespaces are routed to Stowage\n"
      "  - whether the eviction webhook works, which it tests with a dry run\n"
      "  - other programs that move pods, and NodePools that Karpenter does not consolidate\n"
      "  - what does not work on AKS Automatic and EKS Auto Mode\n"
      "  - pods that were released from their ReplicaSet and that no scheduler manages\n"
      "  - pods that kubelets rejected, and workloads that Stowage cannot preempt reliably\n"
      "  - DaemonSets that could not roll out, and nodes that throttle image pulls\n"
      "On a live cluster, it ends with the helm command that turns Stowage on everywhere.\n"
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
  if (!input_.fromFiles()) input_.wantControllers();
  const auto snapshot = input_.load(session);
  if (!snapshot) return Session::complain(snapshot.error().message(), 2);
  std::vector<CheckFinding> findings;
  std::vector<CheckFinding> advice;
  if (input_.fromFiles()) {
    findings = checkObjects(*snapshot);
  } else {
    const auto api = session.connect();
    if (!api) return Session::complain(api.error().message(), 2);
    const CheckInput cluster =
        CheckReader(**api).read(session.clock().wallNow(), snapshot->objects);
    findings = checkCluster(cluster, *snapshot);
    advice = adviseSetup(cluster, *snapshot, session.connection());
  }
  for (const snapshot::MissingInput& each : snapshot->input.missing) {
    if (!each.only_for_placing)
      findings.push_back({Severity::kNote, "not-checked", each.message, each.command});
  }
  findings.insert(findings.end(), advice.begin(), advice.end());
  const int printed =
      Session::print(json_ ? checkJson(findings) : checkText(findings, Session::showsColours()));
  return printed != 0 ? 2 : anyWrong(findings) ? 1 : 0;
}

std::unique_ptr<Command> checkCommand() { return std::make_unique<CheckCommand>(); }

}  // namespace stowage::kubectl
