#include "input/read/input_files.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <system_error>

#include "base/text.h"
#include "input/read/formats.h"

namespace stowage::input {
namespace {

using TakeFromFile = std::function<void(const ObjectText&, const std::string& file)>;

bool hasNameOfObjects(const std::filesystem::path& path) {
  const std::string end =
      base::lowerCase((path.extension() == ".gz" ? path.stem() : path).extension().string());
  return end == ".json" || end == ".yaml" || end == ".yml";
}

base::Result<std::vector<std::string>> filesOfFolder(const std::string& path, bool recursive) {
  namespace fs = std::filesystem;
  std::vector<std::string> files;
  std::error_code error;
  std::string last = path;
  fs::recursive_directory_iterator entries(path, error);
  for (; !error && entries != fs::recursive_directory_iterator(); entries.increment(error)) {
    if (!recursive) entries.disable_recursion_pending();
    last = entries->path();
    // Include dangling symbolic links, so that they are reported as unreadable files.
    std::error_code unknown;
    if (hasNameOfObjects(last) && (entries->is_regular_file(unknown) || unknown))
      files.push_back(last);
  }
  if (error) return base::fail(base::invalid(fmt::format("{}: {}", last, error.message())));
  if (files.empty())
    return base::fail(base::invalid(path + ": no *.json, *.yaml or *.yml in this folder"));
  std::sort(files.begin(), files.end());
  return files;
}

base::Status readOneFile(const std::string& path, const TakeFromFile& take, FilesRead& read) {
  auto text = TextWindow::open(path);
  if (!text) return text.error();
  const std::string name = nameOfFile(path);
  base::Status status = eachObject(
      *text, name, [&](const ObjectText& object) { take(object, name); },
      [&](std::string_view kind, std::size_t items) {
        read.lists.push_back({std::string(kind), items, name});
      });
  if (status.ok()) ++read.files;
  return status;
}

}  // namespace

std::string nameOfFile(const std::string& path) { return path == "-" ? "standard input" : path; }

base::Result<FilesRead> eachObjectIn(const std::vector<std::string>& paths,
                                     const FileOptions& options, const TakeFromFile& take) {
  FilesRead read;
  for (const std::string& path : paths) {
    std::error_code unknown;
    const bool folder = std::filesystem::is_directory(path, unknown);
    const auto files = folder ? filesOfFolder(path, options.recursive) : std::vector{path};
    if (!files) return base::fail(files.error());
    for (const std::string& file : *files) {
      const base::Status status = readOneFile(file, take, read);
      if (status.ok()) continue;
      if (!folder || status.message() != emptyText(file).message()) {
        if (!options.skip_foreign || (!folder && status.code() != kEndsInLog))
          return base::fail(status);
        read.notes.push_back("skipped " + status.message());
      }
      read.skipped.push_back({nameOfFile(file), status.message()});
    }
  }
  return read;
}

}  // namespace stowage::input
