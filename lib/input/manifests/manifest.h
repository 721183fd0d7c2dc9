// Manifest holds the workloads that `kubectl apply` would create from some files. Classes, claims,
// volumes and autoscalers apply to the workloads of all files, in any order. Not thread safe.
#pragma once

#include <string>
#include <vector>

#include "base/status.h"
#include "input/manifests/workload.h"
#include "input/read/text_window.h"

namespace stowage::input {

struct Manifest {
  std::vector<Workload> workloads;
  std::vector<std::string> notes;  // what the simulation assumes or omits, one line each
};

// Reads a manifest. `name` identifies the text in errors. Fails if it contains no workload.
base::Result<Manifest> readManifest(TextWindow& text, const std::string& name,
                                    const ManifestOptions& options);
// Reads a manifest from files and folders. The path "-" means standard input.
base::Result<Manifest> readManifestFiles(const std::vector<std::string>& paths,
                                         const ManifestOptions& options);

}  // namespace stowage::input
