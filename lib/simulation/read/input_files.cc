#include "simulation/read/input_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <system_error>

namespace stowage::simulation {
namespace {

base::Result<std::vector<std::string>> filesOfFolder(const std::string& path, bool recursive) {
  namespace fs = std::filesystem;
  std::vector<std::string> files;
  std::error_code error;
  fs::recursive_directory_iterator entries(path, error);
  for (; !error && entries != fs::recursive_directory_iterator(); entries.increment(error)) {
    if (!recursive) entries.disable_recursion_pending();
    const std::string end = entries->path().extension();
    if (entries->is_regular_file() && (end == ".json" || end == ".yaml" || end == ".yml"))
      files.push_back(entries->path());
  }
  if (error) return base::fail(base::invalid(fmt::format("{}: {}", path, error.message())));
  if (files.empty())
    return base::fail(base::invalid(path + ": no *.json, *.yaml or *.yml in this folder"));
  std::sort(files.begin(), files.end());
  return files;
}

}  // namespace

base::Result<FilesRead> eachObjectIn(
    const std::vector<std::string>& paths, const FileOptions& options,
    const std::function<void(const ObjectText&, const std::string& file)>& take) {
  FilesRead read;
  for (const std::string& path : paths) {
    std::error_code error;
    const bool folder = std::filesystem::is_directory(path, error);
    const auto files = folder ? filesOfFolder(path, options.recursive) : std::vector{path};
    if (!files) return base::fail(files.error());
    for (const std::string& file : *files) {
      auto text = TextWindow::open(file);
      if (!text) return base::fail(text.error());
      const std::string name = file == "-" ? "standard input" : file;
      const base::Status status =
          eachObject(*text, name, [&](const ObjectText& object) { take(object, name); });
      if (status.ok()) {
        ++read.files;
      } else if (folder && options.skip_foreign) {
        read.notes.push_back(status.message());
      } else {
        return base::fail(status);
      }
    }
  }
  return read;
}

}  // namespace stowage::simulation
