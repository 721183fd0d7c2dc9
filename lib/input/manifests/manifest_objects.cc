#include "input/manifests/manifest_objects.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <filesystem>
#include <fstream>
#include <utility>

#include "input/read/input_files.h"
#include "shell/command.h"

namespace stowage::input {
namespace {

constexpr std::size_t kSearchedForTemplate = std::size_t{1} << 20;

constexpr std::array<std::string_view, 14> kCoreKindsWithoutPods = {
    "Binding",     "ConfigMap",        "Endpoints",
    "Event",       "LimitRange",       "Namespace",
    "Node",        "PersistentVolume", "PersistentVolumeClaim",
    "PodTemplate", "ResourceQuota",    "Secret",
    "Service",     "ServiceAccount"};
constexpr std::array<std::string_view, 16> kGroupsWithoutPods = {"admissionregistration.k8s.io",
                                                                 "apiextensions.k8s.io",
                                                                 "apiregistration.k8s.io",
                                                                 "autoscaling",
                                                                 "certificates.k8s.io",
                                                                 "coordination.k8s.io",
                                                                 "discovery.k8s.io",
                                                                 "events.k8s.io",
                                                                 "flowcontrol.apiserver.k8s.io",
                                                                 "networking.k8s.io",
                                                                 "node.k8s.io",
                                                                 "policy",
                                                                 "rbac.authorization.k8s.io",
                                                                 "resource.k8s.io",
                                                                 "scheduling.k8s.io",
                                                                 "storage.k8s.io"};

bool isRegularFile(const std::filesystem::path& path) {
  std::error_code error;
  return std::filesystem::is_regular_file(path, error);
}

bool hasFolders(const std::string& path) {
  std::error_code error;
  for (std::filesystem::directory_iterator entry(path, error), end; !error && entry != end;
       entry.increment(error)) {
    if (entry->is_directory(error) && !entry->path().filename().string().starts_with('.'))
      return true;
  }
  return false;
}

base::Status needsRendering(const std::string& path, std::string_view what, shell::Command render) {
  render.pipedTo(shell::kubectl("stowage simulate -f -"));
  return base::invalid(fmt::format("{} is {}; run: {}", path, what, render.text()));
}

// Rejects a Helm chart or a Kustomize input, whose values and patches have not been applied yet.
base::Status checkRendered(const std::filesystem::path& path) {
  std::error_code error;
  const bool is_folder = std::filesystem::is_directory(path, error);
  const std::filesystem::path parent = path.has_parent_path() ? path.parent_path() : ".";
  const std::string folder = is_folder ? path : parent;
  const auto has = [&](const char* name) {
    return is_folder ? isRegularFile(path / name) : path.filename() == name;
  };
  if (has("Chart.yaml"))
    return needsRendering(folder, "a Helm chart", shell::Command("helm template").arg(folder));
  for (const char* name : {"kustomization.yaml", "kustomization.yml", "Kustomization"}) {
    if (has(name))
      return needsRendering(std::filesystem::path(folder) / name, "an input of Kustomize",
                            shell::Command("kubectl kustomize").arg(folder));
  }
  return {};
}

}  // namespace

ManifestObject::ManifestObject(const ObjectText& object, std::string in_file,
                               const std::string& default_ns)
    : api_version(object.api_version),
      kind(object.kind),
      json(object.json),
      line(object.line),
      file(std::move(in_file)) {
  const JsonField meta = fields()["metadata"];
  ns = meta["namespace"].text();
  if (ns.empty()) ns = default_ns;
  name = meta["name"].text();
  generated_name = name.empty();
  if (generated_name) name = meta["generateName"].text();
}

std::string ManifestObject::place() const { return fmt::format("{}:{}: {}", file, line, kind); }
std::string ManifestObject::title() const { return fmt::format("{} {}/{}", kind, ns, name); }

std::string_view ManifestObject::group() const {
  const std::size_t slash = api_version.find('/');
  return std::string_view(api_version).substr(0, slash == std::string::npos ? 0 : slash);
}

std::string_view ManifestObject::servedVersion() const {
  if (kind == "Pod" || kind == "ReplicationController") return "v1";
  if (kind == "Job" || kind == "CronJob") return "batch/v1";
  if (kind == "Deployment" || kind == "ReplicaSet" || kind == "StatefulSet" || kind == "DaemonSet")
    return "apps/v1";
  return {};
}

bool ManifestObject::isBuiltInWorkload() const {
  // The groups of custom resources have a dot.
  return !servedVersion().empty() && group().find('.') == std::string_view::npos;
}

bool ManifestObject::isIdleHelmHook() const {
  const std::string hooks = fields()["metadata"]["annotations"]["helm.sh/hook"].text();
  return !hooks.empty() && hooks.find("install") == std::string::npos &&
         hooks.find("upgrade") == std::string::npos;
}

bool ManifestObject::surelyMakesNoPods() const {
  if (group().empty()) return std::ranges::count(kCoreKindsWithoutPods, kind) > 0;
  return kind == "PodGroup" || std::ranges::count(kGroupsWithoutPods, group()) > 0;
}

base::Result<std::vector<ManifestObject>> readManifestObjects(const std::vector<std::string>& paths,
                                                              bool recursive, const std::string& ns,
                                                              std::vector<std::string>& notes) {
  for (const std::string& path : paths) {
    if (base::Status status = checkRendered(path); !status.ok()) return base::fail(status);
  }
  std::vector<ManifestObject> objects;
  base::Status rendered;
  auto read = eachObjectIn(paths, {.recursive = recursive, .skip_foreign = false},
                           [&](const ObjectText& object, const std::string& file) {
                             if (rendered.ok() && (objects.empty() || objects.back().file != file))
                               rendered = checkRendered(file);
                             objects.emplace_back(object, file, ns);
                           });
  if (!rendered.ok()) return base::fail(rendered);
  if (!read) {
    const std::string& message = read.error().message();
    const std::string path = message.substr(0, message.find(':'));
    if (!recursive && hasFolders(path))
      return base::fail(base::invalid(message + "; -R reads its folders"));
    return base::fail(blameTemplate(path, read.error()));
  }
  notes = std::move(read->notes);
  for (const std::string& path : paths) {
    if (!recursive && hasFolders(path))
      notes.push_back(fmt::format("the folders in {} are left out; -R reads them", path));
  }
  return objects;
}

base::Status blameTemplate(const std::string& file, base::Status error) {
  if (error.code() == base::Code::kResourceExhausted || !isRegularFile(file)) return error;
  std::string text(kSearchedForTemplate, '\0');
  std::ifstream(file).read(text.data(), static_cast<std::streamsize>(text.size()));
  for (const char* mark : {".Values.", ".Release.", ".Chart.", "{{ include ", "{{- include "}) {
    if (text.find("{{") != std::string::npos && text.find(mark) != std::string::npos)
      return needsRendering(file, "a Helm template", shell::Command("helm template CHART"));
  }
  if (text.find("{{") == std::string::npos && text.find("${") == std::string::npos) return error;
  return base::invalid(error.message() + "; if the file is a template, fill in its values first");
}

}  // namespace stowage::input
