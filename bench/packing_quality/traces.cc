#include "packing_quality/traces.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <cmath>
#include <cstdio>
#include <filesystem>
#include <map>
#include <span>
#include <utility>

#include "packing_quality/parallel.h"
#include "replay/dlrm.h"
#include "replay/node_mix.h"

namespace stowage::packing_quality {
namespace {

using replay::Workload;

constexpr const char* kDlrm = "DLRM";
// Its pods are as small as those of ordinary clusters, and request only cpu and memory.
constexpr const char* kSmallDlrm = "DLRM / 16";
constexpr const char* kAzure = "Azure";

struct NodeType {
  int cores = 0;
  int gib = 0;
};
struct Row {
  const char* trace;
  std::vector<NodeType> types;
};

std::vector<Row> rowsWithOneType() {
  return {{kDlrm, {{192, 1024}}}, {kDlrm, {{192, 768}}},    {kDlrm, {{192, 1536}}},
          {kDlrm, {{384, 1536}}}, {kSmallDlrm, {{16, 64}}}, {kSmallDlrm, {{32, 128}}},
          {kAzure, {{16, 32}}},   {kAzure, {{32, 64}}},     {kAzure, {{64, 128}}},
          {kAzure, {{32, 128}}}};
}

std::vector<Row> rowsWithMixedTypes() {
  return {{kDlrm, {{192, 768}, {192, 1536}}},
          {kSmallDlrm, {{32, 64}, {32, 128}, {32, 256}}},
          {kSmallDlrm, {{16, 64}, {16, 128}}},
          {kSmallDlrm, {{16, 64}, {32, 128}, {64, 256}}},
          {kAzure, {{16, 32}, {16, 64}, {16, 128}}},
          {kAzure, {{32, 64}, {32, 128}}},
          {kAzure, {{8, 32}, {16, 64}, {32, 128}, {64, 256}}},
          {kAzure, {{32, 64}, {16, 64}, {8, 64}}}};
}

// DLRM's own nodes have a disk and RDMA. The others reserve half a core and 6 % of their memory.
Workload::Amounts amountsOf(const NodeType& type, const Workload& trace) {
  constexpr std::int64_t kGiB = 1024 * replay::kMiB;
  const std::int64_t millicores = std::int64_t{1000} * type.cores;
  if (trace.resources.size() > 2) return {millicores, type.gib * kGiB, 4096 * kGiB, 100, 0};
  return {millicores - 500, std::llround(0.94 * static_cast<double>(type.gib * kGiB))};
}

using Traces = std::map<std::string, Workload>;

base::Result<Traces> readTraces(const std::string& data) {
  const auto find = [&](const char* folder, const char* file) {
    for (const std::string& place : {data, data + "/" + folder, data + "/../" + folder}) {
      if (std::string path = place + "/" + file; std::filesystem::exists(path)) return path;
    }
    fmt::print(stderr, "{}/{}/{} does not exist, so its rows are left out\n", data, folder, file);
    return std::string();
  };
  Traces traces;
  if (const std::string file = find("dlrm2025", "disaggregated_DLRM_trace.csv"); !file.empty()) {
    const auto dlrm = replay::readInstances(file, "CN");
    if (!dlrm) return base::fail(dlrm.error());
    traces[kDlrm] = *dlrm;
    traces[kSmallDlrm] = replay::withCpuAndMemoryOnly(*dlrm, 16);
  }
  if (const std::string file = find("azure2017", "trace.csv"); !file.empty()) {
    const auto azure = replay::readInstances(file, "VM");
    if (!azure) return base::fail(azure.error());
    traces[kAzure] = replay::withCpuAndMemoryOnly(*azure, 1);
  }
  std::erase_if(traces, [](const auto& trace) {
    if (trace.second.pods.empty())
      fmt::print(stderr, "{} has no pods, so its rows are left out\n", trace.first);
    return trace.second.pods.empty();
  });
  return traces;
}

// The sums over all seeds, for each policy.
std::vector<replay::Bill> billsOf(const Row& row, const Workload& trace,
                                  const TraceOptions& options) {
  constexpr double kSupply = 1.5;
  std::vector<Workload::Amounts> types;
  types.reserve(row.types.size());
  for (const NodeType& type : row.types) types.push_back(amountsOf(type, trace));
  std::vector<std::vector<replay::Bill>> runs(options.seeds);
  forEach(row.trace, options.seeds, options.threads, [&](std::size_t i) {
    const std::uint64_t seed = options.first_seed + i;
    const Workload workload = replay::drawRun(trace, types, kSupply, seed);
    for (const replay::PolicyEntry* policy : options.policies)
      runs[i].push_back(replay::billOf(workload, *policy, seed, options.range));
  });
  std::vector<replay::Bill> sums(options.policies.size());
  for (const std::vector<replay::Bill>& run : runs) {
    for (std::size_t p = 0; p < sums.size(); ++p) {
      sums[p].cost += run[p].cost;
      sums[p].requested += run[p].requested;
      sums[p].failed += run[p].failed;
    }
  }
  return sums;
}

std::string nodesOf(const Row& row) {
  std::string text;
  for (const NodeType& type : row.types)
    text += fmt::format("{}{}x{}", text.empty() ? "" : " ", type.cores, type.gib);
  return text;
}

// The first policy is the one that the others are compared with.
void printRows(std::span<const Row> rows, const Traces& traces, const TraceOptions& options) {
  const auto width = [&](std::size_t p) { return options.policies[p]->name.size() + 2; };
  fmt::print("\n{:11}{:27}", "trace", "nodes (cores x GiB)");
  for (std::size_t p = 0; p < options.policies.size(); ++p)
    fmt::print("{:>{}}", options.policies[p]->name, width(p));
  std::vector<double> sums(options.policies.size());
  double count = 0;
  for (const Row& row : rows) {
    if (!traces.contains(row.trace)) continue;
    std::fflush(stdout);
    const std::vector<replay::Bill> bills = billsOf(row, traces.at(row.trace), options);
    fmt::print("\n{:11}{:27}{:{}.3f}", row.trace, nodesOf(row), bills[0].cost / bills[0].requested,
               width(0));
    for (std::size_t p = 1; p < bills.size(); ++p) {
      const double extra = 100 * (bills[p].cost / bills[0].cost - 1);
      fmt::print("{:+{}.1f} %", extra, width(p) - 2);
      sums[p] += extra;
    }
    for (std::size_t p = 0; p < bills.size(); ++p) {
      if (bills[p].failed > 0)
        fmt::print("  ({}: {} pods found no node)", options.policies[p]->name, bills[p].failed);
    }
    ++count;
  }
  fmt::print("\n{:38}{:{}}", "mean", "", width(0));
  for (std::size_t p = 1; p < sums.size(); ++p)
    fmt::print("{:+{}.1f} %", sums[p] / count, width(p) - 2);
  fmt::print("\n");
}

}  // namespace

base::Status printTraces(const TraceOptions& options) {
  const auto traces = readTraces(options.data);
  if (!traces) return traces.error();
  if (traces->empty()) return {};
  TraceOptions compared = options;
  if (compared.policies.empty()) {
    for (const char* name :
         {"Packing/Consolidate", "FirstFit", "BestFit", "kube-scheduler default"})
      compared.policies.push_back(replay::findPolicy(name));
  }
  const replay::PolicyEntry* reference = replay::findPolicy("MostAllocated");
  std::erase(compared.policies, reference);
  compared.policies.insert(compared.policies.begin(), reference);
  fmt::print(
      "\nReal traces from {:.0f} to {:.0f} % of their time, means of {} runs: the cost of "
      "MostAllocated as a multiple of\nwhat the pods request, and how much more the others cost\n",
      100 * options.range.from, 100 * options.range.to, options.seeds);
  printRows(rowsWithOneType(), *traces, compared);
  printRows(rowsWithMixedTypes(), *traces, compared);
  return {};
}

}  // namespace stowage::packing_quality
