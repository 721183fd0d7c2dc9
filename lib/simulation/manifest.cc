#include "simulation/manifest.h"

#include <fmt/format.h>

#include <algorithm>
#include <iterator>
#include <utility>

namespace stowage::simulation {
namespace {

// An ObjectText that outlives its text.
struct ManifestObject {
  std::string api_version;
  std::string kind;
  std::string json;
  std::size_t line = 0;
  std::string file;

  [[nodiscard]] ObjectText text() const { return {api_version, kind, json, line}; }
  [[nodiscard]] std::string place() const { return fmt::format("{}:{}: {}", file, line, kind); }
};

base::Status collectObjects(TextWindow& text, const std::string& name,
                            std::vector<ManifestObject>& objects) {
  return eachObject(text, name, [&](const ObjectText& object) {
    objects.push_back({std::string(object.api_version), std::string(object.kind),
                       std::string(object.json), object.line, name});
  });
}

bool hasPodTemplate(const ManifestObject& object) {
  return object.kind != "CustomResourceDefinition" &&
         object.json.find("\"containers\"") != std::string::npos;
}

bool usesClaim(const Workload& workload, const kubeapi::ObjectMeta& claim) {
  // All pods of a workload have the volumes of one template.
  if (workload.pods.empty() || workload.pods.front()->meta.ns != claim.ns) return false;
  const auto& volumes = workload.pods.front()->spec.volumes;
  return std::any_of(volumes.begin(), volumes.end(),
                     [&](const auto& volume) { return volume.claim_name == claim.name; });
}

// The first workload that uses the claim creates it, unless the cluster has it already.
base::Status shareClaim(const ManifestObject& object, const ManifestOptions& options,
                        std::vector<Workload>& workloads) {
  auto claim = claimFromJson(object.json, options);
  if (!claim) return claim.error().withPrefix(object.place());
  const kubeapi::ObjectMeta& meta = (*claim)->meta;
  if (options.cluster != nullptr &&
      options.cluster->find<kubeapi::PersistentVolumeClaim>(meta.ns, meta.name) != nullptr)
    return {};
  const auto user = std::find_if(workloads.begin(), workloads.end(),
                                 [&](const Workload& each) { return usesClaim(each, meta); });
  if (user != workloads.end()) user->shared_claims.push_back(*claim);
  return {};
}

base::Result<Manifest> manifestOf(const std::vector<ManifestObject>& objects,
                                  const std::string& name, ManifestOptions options) {
  for (const ManifestObject& object : objects) {
    if (object.kind == "PriorityClass") readPriorityClasses(object.json, options.priorities);
  }
  Manifest manifest;
  for (const ManifestObject& object : objects) {
    auto workload = readWorkload(object.text(), options);
    if (!workload) {
      if (hasPodTemplate(object))
        manifest.notes.push_back(object.place() + " is left out: its controller is not simulated");
      continue;
    }
    if (!*workload) return base::fail(workload->error().withPrefix(object.place()));
    std::ranges::copy((*workload)->notes, std::back_inserter(manifest.notes));
    manifest.workloads.push_back(std::move(**workload));
  }
  if (manifest.workloads.empty())
    return base::fail(base::invalid(name +
                                    " has no Pod, Deployment, ReplicaSet, StatefulSet, DaemonSet, "
                                    "Job, CronJob or StatefulGroup"));
  for (const ManifestObject& object : objects) {
    if (object.kind != "PersistentVolumeClaim") continue;
    if (base::Status shared = shareClaim(object, options, manifest.workloads); !shared.ok())
      return base::fail(shared);
  }
  return manifest;
}

}  // namespace

base::Result<Manifest> readManifest(TextWindow& text, const std::string& name,
                                    const ManifestOptions& options) {
  std::vector<ManifestObject> objects;
  if (base::Status read = collectObjects(text, name, objects); !read.ok()) return base::fail(read);
  return manifestOf(objects, name, options);
}

base::Result<Manifest> readManifestFiles(const std::vector<std::string>& paths,
                                         const ManifestOptions& options) {
  std::vector<ManifestObject> objects;
  std::string name;
  for (const std::string& path : paths) {
    auto text = TextWindow::open(path);
    if (!text) return base::fail(text.error());
    name = path == "-" ? "standard input" : path;
    if (base::Status read = collectObjects(*text, name, objects); !read.ok())
      return base::fail(read);
  }
  return manifestOf(objects, paths.size() == 1 ? name : "the manifest", options);
}

}  // namespace stowage::simulation
