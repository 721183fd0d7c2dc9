#include "cmd/kubectl-stowage/explain_command.h"

#include <fmt/format.h>

#include <array>
#include <string_view>
#include <utility>

#include "cmd/kubectl-stowage/commands.h"
#include "cmd/kubectl-stowage/view/explanation_text.h"
#include "explain/explain.h"
#include "explain/explanation_json.h"
#include "program/command_line.h"

namespace stowage::kubectl {
namespace {

using explain::Outcome;

// Files have no current namespace: then the pod of that name, if there is only one.
base::Result<kubeapi::PodPtr> findPod(const simulation::ClusterObjects& objects,
                                      const std::string& ns, const std::string& name) {
  std::vector<std::string> namespaces;
  for (const kubeapi::PodPtr& pod : objects.all<kubeapi::Pod>()) {
    if (pod->meta.name.view() == name) namespaces.push_back(pod->meta.ns.str());
  }
  const std::string in = !ns.empty() ? ns : namespaces.size() == 1 ? namespaces.front() : "default";
  if (kubeapi::PodPtr pod = objects.find<kubeapi::Pod>(in, name)) return pod;
  std::string message =
      fmt::format("there is no pod {} in {}", name,
                  ns.empty() && namespaces.empty() ? "these files" : "namespace " + in);
  if (!namespaces.empty())
    message +=
        fmt::format("; select one of these namespaces with -n: {}", fmt::join(namespaces, ", "));
  return base::fail(base::Code::kNotFound, std::move(message));
}

bool hasNode(Outcome outcome) {
  return outcome == Outcome::kPlaced || outcome == Outcome::kFits || outcome == Outcome::kEnded;
}

}  // namespace

CommandText ExplainCommand::text() const {
  return {"explain", "show why a pod is pending or on its node, and what would help",
          "The scheduler of Stowage decides about the pod once more, in memory, on the cluster as "
          "it is.\n"
          "Each proposed change has been tried there. The cluster is only read.\n"
          "Pods of default-scheduler are judged by kube-scheduler's default profile.\n"
          "If you may not list nodes, --scheduler-url asks the running scheduler instead.\n"
          "Exit codes: 0 the pod has a node, or a node takes it; 1 no node takes it now;\n"
          "2 there is no answer."};
}

void ExplainCommand::addFlags(CLI::App& app) {
  app.add_option("POD", pod_, "name of the pod");
  app.add_option_function<std::string>(
         "--scheduler", [this](const std::string& which) { as_kube_ = which == "kube"; },
         "kube: judge the pod by kube-scheduler's default profile, whatever its schedulerName")
      ->check(CLI::IsMember({"kube"}));
  input_.addFlags(app);
  input_.addConfigFlag(app);
  scheduler_.addFlags(app);
  app.add_option_function<std::string>(
         "-o,--output", [this](const std::string& form) { json_ = form == "json"; },
         "output format: json")
      ->check(CLI::IsMember({"json"}));
}

std::string ExplainCommand::settle() {
  if (pod_.empty())
    return "POD is missing; kubectl get pods --field-selector=status.phase=Pending lists them";
  for (const std::string_view type : std::array<std::string_view, 3>{"pod/", "pods/", "po/"}) {
    if (pod_.starts_with(type)) pod_.erase(0, type.size());
  }
  if (std::string wrong = scheduler_.settle(); !wrong.empty()) return wrong;
  std::string name = pod_;
  const std::string wrong = program::objectName()(name);
  return wrong.empty() ? wrong : "POD: " + wrong;
}

base::Result<explain::Explanation> ExplainCommand::explainInMemory(Session& session) {
  const auto snapshot = input_.load(session);
  if (!snapshot) {
    const base::Status& error = snapshot.error();
    if (error.code() != base::Code::kForbidden) return base::fail(error);
    return base::fail(error.code(), error.message() +
                                        "; without this permission, ask the scheduler with "
                                        "--scheduler-url: your administrator knows its address");
  }
  noteMissingInput(*snapshot);
  const auto pod = findPod(snapshot->objects, session.ns(), pod_);
  if (!pod) return base::fail(pod.error());
  return explain::explain(*snapshot, *pod, as_kube_);
}

int ExplainCommand::run(Session& session) {
  // The address may come from the environment: flags that name files go first.
  const bool asks = scheduler_.given() && !input_.fromFiles() && !input_.hasConfig();
  const auto found =
      asks ? scheduler_.explainPod(session, pod_, as_kube_) : explainInMemory(session);
  if (!found) return Session::complain(found.error().message(), 2);
  const int printed = Session::print(json_ ? explain::explanationJson(*found)
                                           : explanationText(*found, Session::showsColours()));
  return printed != 0 ? 2 : hasNode(found->outcome) ? 0 : 1;
}

std::unique_ptr<Command> explainCommand() { return std::make_unique<ExplainCommand>(); }

}  // namespace stowage::kubectl
