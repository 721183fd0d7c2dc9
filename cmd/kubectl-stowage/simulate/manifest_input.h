// Reads the manifest files that are given to `simulate -f`. It is not thread safe.
#pragma once

#include <string>
#include <vector>

#include "cmd/kubectl-stowage/command.h"
#include "input/manifests/manifest.h"

namespace stowage::kubectl {

class ManifestInput {
 public:
  void addFlags(CLI::App& app);
  [[nodiscard]] bool given() const { return !paths_.empty(); }
  // Objects without a namespace get `ns`, or "default" if that is empty.
  [[nodiscard]] base::Result<input::Manifest> load(const snapshot::Snapshot& snapshot,
                                                   const std::string& ns) const;

 private:
  std::vector<std::string> paths_;
  bool recursive_ = false;
};

}  // namespace stowage::kubectl
