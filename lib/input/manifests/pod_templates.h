// Finds the pod templates of an object, and how many pods it makes of each. Pure functions.
#pragma once

#include <cstddef>
#include <string>
#include <vector>

#include "base/status.h"
#include "input/manifests/json_field.h"

namespace stowage::input {

struct PodTemplate {
  JsonField pod;     // the template itself, with metadata and spec
  JsonField parent;  // the enclosing object, which may have a selector and claim templates
  std::size_t count = 1;
  std::string path;  // "spec.template"
};

// Returns how many pods run at once according to fields such as replicas. The default is 1.
base::Result<std::size_t> podCountOf(const JsonField& object);

// Finds the pod templates in a custom resource. A template is a field that has "template" in its
// name and contains spec.containers. Its count is the product of the enclosing objects' counts.
base::Result<std::vector<PodTemplate>> findPodTemplates(const JsonField& spec);

}  // namespace stowage::input
