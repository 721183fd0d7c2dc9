// Finds the Kubernetes objects in the files and folders that a command line names.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include "base/status.h"
#include "simulation/read/object_texts.h"

namespace stowage::simulation {

struct FileOptions {
  bool recursive = true;
  // In a folder, a file that is no Kubernetes input gives a note instead of an error.
  bool skip_foreign = true;
};

struct FilesRead {
  std::size_t files = 0;
  std::vector<std::string> notes;
};

// A path is a file, a folder, or "-" for standard input. Of a folder, *.json, *.yaml and *.yml are
// read, in the order of their names.
base::Result<FilesRead> eachObjectIn(
    const std::vector<std::string>& paths, const FileOptions& options,
    const std::function<void(const ObjectText&, const std::string& file)>& take);

}  // namespace stowage::simulation
