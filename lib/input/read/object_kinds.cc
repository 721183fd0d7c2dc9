#include "input/read/object_kinds.h"

#include <algorithm>
#include <filesystem>

#include "base/text.h"
#include "kubeapi/json_scan.h"
#include "scheduling/watched_resources.h"
#include "snapshot/admission_objects.h"
#include "snapshot/cluster_objects.h"

namespace stowage::input {
namespace {

const KnownKind* kindNamed(std::string_view kind) {
  for (const KnownKind& each : knownKinds()) {
    if (each.kind.size() == kind.size() &&
        (each.kind == kind || base::lowerCase(each.kind) == base::lowerCase(kind)))
      return &each;
  }
  return nullptr;
}

// Returns the kind for a name such as "replication-controllers" or "pvcs", or null.
const KnownKind* kindOfWord(std::string word) {
  std::erase(word, '-');
  if (word == "pvs") return kindNamed("PersistentVolume");
  if (word == "pvcs") return kindNamed("PersistentVolumeClaim");
  if (word == "pdbs" || word == "pdb") return kindNamed("PodDisruptionBudget");
  const auto found = std::ranges::find(knownKinds(), word, &KnownKind::plural);
  return found == knownKinds().end() ? kindNamed(word) : &*found;
}

// Distinguishes known kinds from custom resources of the same name, such as Longhorn's Node and
// Knative's Service. The group of a custom resource always contains a dot.
bool mayBeOfGroup(std::string_view api_version, const KnownKind& known) {
  const std::size_t slash = api_version.find('/');
  const std::string_view group =
      slash == std::string_view::npos ? "" : api_version.substr(0, slash);
  return group == known.group ||
         (known.need != KnownKind::Need::kIfUsed && group.find('.') == std::string_view::npos);
}

const KnownKind* kindOfFields(std::string_view json) {
  const std::string_view spec = jsonMember(json, "spec");
  const std::string_view status = jsonMember(json, "status");
  const auto has = [](std::string_view object, std::string_view name) {
    return !jsonMember(object, name).empty();
  };
  if (has(spec, "containers")) return kindNamed("Pod");
  if (has(status, "allocatable")) return kindNamed("Node");
  if (has(status, "disruptionsAllowed")) return kindNamed("PodDisruptionBudget");
  if (has(spec, "accessModes"))
    return kindNamed(has(spec, "capacity") ? "PersistentVolume" : "PersistentVolumeClaim");
  return has(json, "provisioner") ? kindNamed("StorageClass") : nullptr;
}

const KnownKind* inferKind(const ObjectText& object, const std::string& file) {
  const std::string_view meta = jsonMember(object.json, "metadata");
  if (jsonMember(meta, "name").empty()) return nullptr;
  if (!object.kind.empty()) return kindOfFields(object.json);
  // Up to Kubernetes 1.19, selfLink names the resource, as in
  // "/apis/apps/v1/namespaces/shop/replicasets/web".
  if (const std::filesystem::path link = textMember(meta, "selfLink"); !link.empty()) {
    const KnownKind* known = kindOfWord(link.parent_path().filename());
    const bool of_group =
        known != nullptr && (link.string().starts_with("/api/") || !known->group.empty());
    return of_group ? known : nullptr;
  }
  if (const KnownKind* known = kindOfFields(object.json)) return known;
  // Never infer Pod or Node from the path, because their folders also hold metrics and events.
  const KnownKind* known = kindOfPath(file);
  return known == nullptr || (known->kind != "Pod" && known->kind != "Node") ? known : nullptr;
}

}  // namespace

const std::vector<KnownKind>& knownKinds() {
  static const std::vector<KnownKind> kKinds = [] {
    std::vector<KnownKind> kinds;
    using enum KnownKind::Need;
    const auto add = [&](const auto& resource) {
      const auto need =
          resource.needed_for == scheduling::NeededFor::kScheduling ? kRequired : kOptional;
      kinds.push_back({resource.group, resource.plural, resource.kind, resource.apiVersion(),
                       resource.scope == scheduling::Scope::kNamespaced,
                       scheduling::isOptional(resource.needed_for) ? kIfUsed : need});
    };
    scheduling::forEachWatchedResource(add);
    add(snapshot::kClaimTemplates);
    for (const snapshot::AdmissionResource& resource : snapshot::kAdmissionResources) {
      const std::string group = resource.group;
      kinds.push_back({resource.group, resource.plural, resource.kind,
                       group.empty() ? "v1" : group + "/v1",
                       !std::string_view(resource.kind).ends_with("Class"), kOptional});
    }
    kinds.push_back({"apps", "daemonsets", "DaemonSet", "apps/v1"});
    kinds.push_back({"apps", "deployments", "Deployment", "apps/v1"});
    kinds.push_back({"batch", "jobs", "Job", "batch/v1"});
    return kinds;
  }();
  return kKinds;
}

bool hasOldDeviceFields(const ObjectText& object) {
  return object.kind.starts_with("Resource") &&
         object.api_version.starts_with("resource.k8s.io/v1alpha");
}

const KnownKind* knownKindOf(const ObjectText& object, const std::string& file) {
  const KnownKind* known = kindNamed(object.kind);
  if (known == nullptr) known = inferKind(object, file);
  if (known == nullptr || hasOldDeviceFields(object)) return nullptr;
  // Several API groups have a kind PodGroup.
  for (const KnownKind& each : knownKinds()) {
    if (each.kind == known->kind && mayBeOfGroup(object.api_version, each)) return &each;
  }
  return nullptr;
}

const KnownKind* kindOfPath(const std::string& file) {
  const std::filesystem::path path = file;
  const std::string name = path.filename();
  const std::string stem = name.substr(0, name.find('.'));
  if (const KnownKind* known = kindOfWord(stem)) return known;
  // Ignore the folder of an events file. A dump names folders after namespaces, and a namespace may
  // be called "services".
  return stem == "events" ? nullptr : kindOfWord(path.parent_path().filename());
}

std::string_view jsonMember(std::string_view object, std::string_view name) {
  for (kubeapi::JsonScan scan(object); scan.next();) {
    if (scan.key() == name) return scan.value();
  }
  return {};
}

std::string textMember(std::string_view object, std::string_view name) {
  return kubeapi::decodeJsonString(jsonMember(object, name)).value_or("");
}

}  // namespace stowage::input
