#include "cmd/kubectl-stowage/simulate/manifest_input.h"

#include "cmd/kubectl-stowage/commands.h"
#include "cmd/kubectl-stowage/simulate/group_workload.h"
#include "shell/command.h"

namespace stowage::kubectl {
namespace {

std::optional<base::Result<input::Workload>> otherWorkload(const input::ObjectText& object,
                                                           const input::ManifestOptions& options) {
  if (object.kind != "StatefulGroup" || object.api_version != "stowage.dev/v1alpha1")
    return std::nullopt;
  return workloadOfGroup(object, options);
}

std::string refuseUrl(const std::string& path) {
  if (!path.starts_with("http://") && !path.starts_with("https://")) return {};
  return "URLs are not read; run: " +
         shell::Command("curl -fsSL URL").pipedTo(shell::kubectl("stowage simulate -f -")).text();
}

std::string refuseKustomize(const std::string& folder) {
  return "Kustomize is not built in; run: " + shell::Command("kubectl kustomize")
                                                  .arg(folder)
                                                  .pipedTo(shell::kubectl("stowage simulate -f -"))
                                                  .text();
}

}  // namespace

void ManifestInput::addFlags(CLI::App& app) {
  app.add_option("-f,--filename", paths_,
                 "files or folders as for kubectl apply; - is standard input; repeatable")
      ->type_name("PATH")
      ->check(CLI::Validator(refuseUrl, ""));
  app.add_flag("-R,--recursive", recursive_, "with -f: also read the folders in a folder")
      ->check(program::trueOrFalse());
  app.add_option("-k,--kustomize", "not built in: pipe `kubectl kustomize` into -f -")
      ->type_name("FOLDER")
      ->check(CLI::Validator(refuseKustomize, ""));
}

base::Result<input::Manifest> ManifestInput::load(const snapshot::Snapshot& snapshot,
                                                  const std::string& ns) const {
  input::ManifestOptions options = input::manifestOptions(snapshot);
  if (!ns.empty()) options.ns = ns;
  options.recursive = recursive_;
  options.other = otherWorkload;
  return input::readManifestFiles(paths_, options);
}

}  // namespace stowage::kubectl
