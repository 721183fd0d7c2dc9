#include "replay/openb.h"

#include <algorithm>
#include <filesystem>
#include <map>
#include <sstream>
#include <system_error>
#include <utility>

#include "base/rng.h"
#include "replay/csv.h"

namespace stowage::replay {
namespace {

constexpr const char* kPrefix = "openb_pod_list_";
constexpr const char* kSuffix = ".csv";

using Kinds = std::map<std::string, Workload::Kind>;

template <typename T>
void shuffle(std::vector<T>& items, base::Rng& rng) {
  for (std::size_t i = items.size(); i > 1; --i) std::swap(items[i - 1], items[rng.below(i)]);
}

// "V100M16|V100M32": the models that the pod accepts. One that no node has stays in the list.
std::vector<Workload::Kind> kindsOf(const std::string& models, Kinds& known) {
  std::vector<Workload::Kind> kinds;
  std::stringstream stream(models);
  for (std::string model; std::getline(stream, model, '|');) {
    if (model.empty()) continue;
    kinds.push_back(known.emplace(model, static_cast<Workload::Kind>(known.size())).first->second);
  }
  std::ranges::sort(kinds);
  return kinds;
}

Workload::Shape shapeOf(const Csv& pods, std::size_t row, bool has_models, Kinds& known) {
  const std::int64_t gpus = pods.integer(row, 2);
  // Several GPUs are always whole ones.
  const std::int64_t milli = gpus == 1 ? pods.integer(row, 3) : gpus * kDeviceShares;
  return {.amounts = {pods.integer(row, 0), pods.integer(row, 1) * kMiB, milli},
          .kinds = has_models ? kindsOf(pods.text(row, 4), known) : std::vector<Workload::Kind>()};
}

}  // namespace

std::vector<std::string> openbNames(const std::string& folder) {
  std::vector<std::string> names;
  std::error_code ignored;
  for (const auto& entry : std::filesystem::directory_iterator(folder, ignored)) {
    const std::string file = entry.path().filename().string();
    if (file.starts_with(kPrefix) && file.ends_with(kSuffix)) {
      const std::size_t begin = std::string(kPrefix).size();
      names.push_back(file.substr(begin, file.size() - begin - std::string(kSuffix).size()));
    }
  }
  std::ranges::sort(names, [](const std::string& a, const std::string& b) {
    return std::pair(a != "default", a) < std::pair(b != "default", b);
  });
  return names;
}

base::Result<OpenbTrace> readOpenb(const std::string& folder, const std::string& name) {
  const auto nodes = Csv::read(folder + "/openb_node_list_gpu_node.csv",
                               {"cpu_milli", "memory_mib", "gpu", "model"});
  if (!nodes) return base::fail(nodes.error());
  const std::string path = folder + "/" + kPrefix + name + kSuffix;
  std::vector<std::string> columns = {"cpu_milli", "memory_mib", "num_gpu", "gpu_milli",
                                      "gpu_spec"};
  auto pods = Csv::read(path, columns);
  const bool has_models = pods.has_value();
  if (!has_models) {
    columns.pop_back();
    pods = Csv::read(path, columns);
  }
  if (!pods) return base::fail(pods.error());

  OpenbTrace trace;
  trace.name = name;
  trace.cluster.name = name;
  trace.cluster.resources = {"cpu", "memory", "gpu"};
  trace.cluster.weights = {kMilliCoreWeight, kByteWeight, kGpuWeight / kDeviceShares};
  trace.cluster.devices = kOpenbGpu;
  Kinds known;
  for (std::size_t row = 0; row < nodes->rows(); ++row) {
    const std::vector<Workload::Kind> model = kindsOf(nodes->text(row, 3), known);
    trace.cluster.nodes.push_back({{nodes->integer(row, 0), nodes->integer(row, 1) * kMiB,
                                    nodes->integer(row, 2) * kDeviceShares},
                                   model.empty() ? kindsOf("-", known).front() : model.front()});
  }
  std::map<std::pair<Workload::Amounts, std::vector<Workload::Kind>>, std::uint32_t> shapes;
  bool any_gpu = false;
  for (std::size_t row = 0; row < pods->rows(); ++row) {
    const Workload::Shape shape = shapeOf(*pods, row, has_models, known);
    const auto [found, added] =
        shapes.emplace(std::pair(shape.amounts, shape.kinds),
                       static_cast<std::uint32_t>(trace.cluster.shapes.size()));
    if (added) trace.cluster.shapes.push_back(shape);
    trace.pods.push_back(found->second);
    any_gpu |= shape.amounts[kOpenbGpu] > 0;
  }
  if (!any_gpu) return base::fail(base::Code::kInvalidArgument, path + ": no pod asks for a GPU");
  return trace;
}

Workload drawOpenb(const OpenbTrace& trace, double percent, std::uint64_t seed) {
  base::Rng rng(seed);
  Workload workload = trace.cluster;
  shuffle(workload.nodes, rng);
  std::vector<std::uint32_t> list = trace.pods;
  shuffle(list, rng);
  double gpus = 0;
  for (const Workload::Node& node : workload.nodes) {
    gpus += static_cast<double>(node.amounts[kOpenbGpu]);
  }
  double arrived = 0;
  while (arrived * 100 < gpus * percent) {
    const auto pod = static_cast<std::uint32_t>(workload.pods.size());
    const std::uint32_t shape = pod < list.size() ? list[pod] : list[rng.below(list.size())];
    arrived += static_cast<double>(workload.shapes[shape].amounts[kOpenbGpu]);
    workload.pods.push_back({.shape = shape, .key = shape});
    workload.events.push_back({.pod = pod});
  }
  return workload;
}

}  // namespace stowage::replay
