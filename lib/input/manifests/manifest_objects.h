// ManifestObject holds one object of a manifest, and says whether it can create pods. Value type.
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
  // `default_ns` is used if the object has no namespace.
  ManifestObject(const ObjectText& object, std::string in_file, const std::string& default_ns);

  [[nodiscard]] ObjectText text() const { return {api_version, kind, json, line}; }
  [[nodiscard]] JsonField fields() const { return JsonField(json); }
  [[nodiscard]] std::string place() const;  // "app.yaml:12: Deployment"
  [[nodiscard]] std::string title() const;  // "Deployment default/web"
  [[nodiscard]] std::string_view group() const;

  // Returns true for Pod, Deployment and the other built-in workloads, in any API version.
  [[nodiscard]] bool isBuiltInWorkload() const;
  // Returns the only apiVersion that is served for a built-in workload, or "" for other kinds.
  [[nodiscard]] std::string_view servedVersion() const;
  // Returns true for kinds that never create pods, such as Service, ConfigMap and Role.
  [[nodiscard]] bool surelyMakesNoPods() const;
  // Returns true for a Helm hook that is created only by helm test, uninstall or rollback.
  [[nodiscard]] bool isIdleHelmHook() const;

  std::string api_version;
  std::string kind;
  std::string json;
  std::size_t line = 0;
  std::string file;
  std::string ns;
  std::string name;
  bool generated_name = false;  // `name` holds the prefix from metadata.generateName
};

// Reads files and folders. The error for an input of Kustomize or Helm says what to pipe instead.
base::Result<std::vector<ManifestObject>> readManifestObjects(const std::vector<std::string>& paths,
                                                              bool recursive, const std::string& ns,
                                                              std::vector<std::string>& notes);
// If `file` looks like an unrendered template, returns an error that says so. Otherwise returns
// `error` unchanged.
base::Status blameTemplate(const std::string& file, base::Status error);

}  // namespace stowage::input
