// Finds the Kubernetes objects in the files and folders that a command line names.
#pragma once

#include <cstddef>
#include <functional>
#include <string>
#include <vector>

#include "base/status.h"
#include "input/read/object_texts.h"

namespace stowage::input {

struct FileOptions {
  bool recursive = true;
  // If true, a file in a folder that is not Kubernetes input produces a note instead of an error.
  bool skip_foreign = true;
};

struct SkippedFile {
  std::string path;
  std::string reason;  // begins with the path
};

struct ListRead {
  std::string kind;
  std::size_t items = 0;
  std::string file;
};

struct FilesRead {
  std::size_t files = 0;
  std::vector<std::string> notes;
  // Files that were not read to the end, although their first objects may have been delivered. This
  // includes empty files in folders, which get no note, and dumps that end inside a log.
  std::vector<SkippedFile> skipped = {};
  std::vector<ListRead> lists = {};
};

// Returns the name to use in messages: the path, or "standard input" for "-".
std::string nameOfFile(const std::string& path);

// Calls `take` for each object. A path is a file, a folder, or "-" for standard input. In a folder,
// *.json, *.yaml and *.yml files, also with the suffix .gz, are read in the order of their names.
base::Result<FilesRead> eachObjectIn(
    const std::vector<std::string>& paths, const FileOptions& options,
    const std::function<void(const ObjectText&, const std::string& file)>& take);

}  // namespace stowage::input
