// ManifestObject: an object of a manifest, and what its kind has to do with pods. Value type.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>
#include <vector>

#include "base/status.h"
#include "input/manifests/json_field.h"
#include "input/read/object_texts.h"

namespace stowage::input {

struct ManifestObject {
  // `default_ns`: if it names no namespace.
  ManifestObject(const ObjectText& object, std::string in_file, const std::string& default_ns);

  [[nodiscard]] ObjectText text() const { return {api_version, kind, json, line}; }
  [[nodiscard]] JsonField fields() const { return JsonField(json); }
  [[nodiscard]] std::string place() const;  // "app.yaml:12: Deployment"
  [[nodiscard]] std::string title() const;  // "Deployment default/web"
  [[nodiscard]] std::string_view group() const;

  // Pod, Deployment and so on, in any version.
  [[nodiscard]] bool isBuiltInWorkload() const;
  // Of such a workload: the only version that the API server serves.
  [[nodiscard]] std::string_view servedVersion() const;
  // Service, ConfigMap, Role and so on.
  [[nodiscard]] bool surelyMakesNoPods() const;
  // A hook that only helm test, uninstall or rollback creates.
  [[nodiscard]] bool isIdleHelmHook() const;

  std::string api_version;
  std::string kind;
  std::string json;
  std::size_t line = 0;
  std::string file;
  std::string ns;
  std::string name;
  bool generated_name = false;  // `name` is only how the name begins
};

// Reads files and folders. The error for an input of Kustomize or Helm says what to pipe instead.
base::Result<std::vector<ManifestObject>> readManifestObjects(const std::vector<std::string>& paths,
                                                              bool recursive, const std::string& ns,
                                                              std::vector<std::string>& notes);
// `error`, unless the file that caused it is a template.
base::Status blameTemplate(const std::string& file, base::Status error);

}  // namespace stowage::input
