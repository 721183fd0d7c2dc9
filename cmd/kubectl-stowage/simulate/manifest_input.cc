#include "cmd/kubectl-stowage/simulate/manifest_input.h"

#include <fmt/format.h>

#include <nlohmann/json.hpp>
#include <set>

#include "cmd/kubectl-stowage/simulate/group_workload.h"

namespace stowage::kubectl {
namespace {

std::optional<base::Result<simulation::Workload>> otherWorkload(
    const simulation::ObjectText& object, const simulation::ManifestOptions& options) {
  if (object.kind != "StatefulGroup" || object.api_version != "stowage.dev/v1alpha1")
    return std::nullopt;
  return workloadOfGroup(object, options);
}

}  // namespace

void ManifestInput::addFlags(CLI::App& app) {
  app.add_option("-f,--filename", paths_,
                 "manifest of Pods, Deployments, StatefulSets, DaemonSets, Jobs, CronJobs or "
                 "StatefulGroups; repeatable")
      ->type_name("PATH")
      ->allow_extra_args(false);
}

base::Result<simulation::Manifest> ManifestInput::load(const simulation::Snapshot& snapshot,
                                                       const std::string& ns) const {
  simulation::ManifestOptions options = simulation::manifestOptions(snapshot);
  if (!ns.empty()) options.ns = ns;
  options.other = otherWorkload;
  auto manifest = simulation::readManifestFiles(paths_, options);
  if (!manifest) return manifest;
  std::set<std::string> namespaces;
  for (const simulation::Workload& workload : manifest->workloads) {
    if (!workload.pods.empty()) namespaces.insert(workload.pods.front()->meta.ns.str());
  }
  const nlohmann::json::json_pointer at("/metadata/namespace");
  for (const simulation::AdmissionObject& each : snapshot.admission) {
    const auto object = nlohmann::json::parse(each.json, nullptr, false);
    if (!object.contains(at) || !object[at].is_string()) continue;
    if (!namespaces.contains(object[at].get<std::string>())) continue;
    manifest->notes.push_back(fmt::format(
        "namespace {} has a {}, which may refuse these pods; the simulation does not apply it",
        object[at].get<std::string>(), each.kind));
  }
  return manifest;
}

}  // namespace stowage::kubectl
