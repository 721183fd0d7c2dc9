#include "simulation/read_cluster.h"

#include <fmt/format.h>

#include <algorithm>
#include <filesystem>
#include <system_error>
#include <tuple>
#include <utility>

#include "base/one_line.h"
#include "kubeapi/decode.h"
#include "scheduling/events/watched_resources.h"

namespace stowage::simulation {
namespace {

constexpr std::size_t kMostProblems = 20;

template <typename Table>
struct DecodersOf;
template <typename... T>
struct DecodersOf<const std::tuple<scheduling::WatchedResource<T>...>> {
  using Type = std::tuple<kubeapi::Decoder<T>...>;
};

// What the API server would have filled in: manifests written by hand do not have it.
template <typename T>
std::shared_ptr<const T> completed(std::shared_ptr<const T> object, scheduling::Scope scope) {
  const bool no_namespace = scope == scheduling::Scope::kNamespaced && object->meta.ns.empty();
  if (!no_namespace && !object->meta.uid.empty()) return object;
  T copy = *object;
  if (no_namespace) copy.meta.ns = "default";
  if (copy.meta.uid.empty())
    copy.meta.uid = fmt::format("{}/{}", copy.meta.ns.view(), copy.meta.name.view());
  return std::make_shared<const T>(std::move(copy));
}

bool isSaved(const std::filesystem::directory_entry& entry) {
  const std::string end = entry.path().extension();
  return entry.is_regular_file() && (end == ".json" || end == ".yaml" || end == ".yml");
}

}  // namespace

struct ClusterReader::Decoders {
  DecodersOf<decltype(scheduling::kWatchedResources)>::Type each;
};

ClusterReader::ClusterReader(ClusterObjects& into, TakeOther other)
    : into_(into), other_(std::move(other)), decoders_(std::make_unique<Decoders>()) {}
ClusterReader::~ClusterReader() = default;

void ClusterReader::take(const ObjectText& object, const std::string& name) {
  bool known = false;
  const auto try_one = [&]<typename T>(const scheduling::WatchedResource<T>& resource) {
    if (known || object.kind != resource.kind || object.api_version != resource.apiVersion())
      return;
    known = true;
    auto decoded = std::get<kubeapi::Decoder<T>>(decoders_->each).object(object.json);
    if (decoded) {
      ++report_.objects;
      into_.put(completed<T>(std::move(*decoded), resource.scope));
      return;
    }
    ++report_.bad;
    if (report_.problems.size() == kMostProblems) return;
    report_.problems.push_back(
        fmt::format("{}:{}: {}: {}", name, object.line, resource.kind, decoded.error().message()));
  };
  scheduling::forEachWatchedResource(try_one);
  if (known || (other_ && other_(object))) return;
  ++report_.ignored[object.kind.empty() ? "(without a kind)" : base::oneLine(object.kind, 100)];
}

base::Status ClusterReader::read(TextWindow& text, const std::string& name) {
  return eachObject(text, name, [&](const ObjectText& object) { take(object, name); });
}

base::Status ClusterReader::readText(std::string_view text, const std::string& name) {
  TextWindow window{std::string(text)};
  return read(window, name);
}

base::Status ClusterReader::readFile(const std::string& path) {
  auto text = TextWindow::open(path);
  return text ? read(*text, path == "-" ? "standard input" : path) : text.error();
}

base::Status ClusterReader::readPath(const std::string& path) {
  namespace fs = std::filesystem;
  std::error_code error;
  if (!fs::is_directory(path, error)) return readFile(path);
  std::vector<std::string> files;
  fs::recursive_directory_iterator entries(path, fs::directory_options::skip_permission_denied,
                                           error);
  for (; !error && entries != fs::recursive_directory_iterator(); entries.increment(error)) {
    if (isSaved(*entries)) files.push_back(entries->path());
  }
  if (error) return base::invalid(fmt::format("{}: {}", path, error.message()));
  if (files.empty()) return base::invalid(path + ": no *.json, *.yaml or *.yml below this folder");
  std::sort(files.begin(), files.end());
  for (const std::string& file : files) {
    if (base::Status status = readFile(file); !status.ok()) return status;
  }
  return {};
}

}  // namespace stowage::simulation
