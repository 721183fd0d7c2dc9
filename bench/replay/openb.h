// OpenbTrace: a folder of CSV files in the format of the openb GPU cluster traces, published with
// FGD (Weng et al., USENIX ATC'23). replayOpenb() follows the method of that paper, at the level of
// single devices. Plain values.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/status.h"
#include "replay/workload.h"

namespace stowage::replay {

// The index of the GPUs among the resources of these workloads.
inline constexpr std::size_t kOpenbGpu = 2;

struct OpenbTrace {
  std::string name;                 // "cpu250" of openb_pod_list_cpu250.csv
  Workload cluster;                 // nodes and shapes, without pods
  std::vector<std::uint32_t> pods;  // shape of each pod in the file
};

// The names of the pod lists in a folder, sorted. "default" comes first.
std::vector<std::string> openbNames(const std::string& folder);

// Errors: a file cannot be read, a column is missing, no pod asks for a GPU.
base::Result<OpenbTrace> readOpenb(const std::string& folder, const std::string& name);

// The published order: nodes are shuffled; pods are shuffled and then drawn again until they ask
// for `percent` of the cluster's GPUs. Nothing leaves.
Workload drawOpenb(const OpenbTrace& trace, double percent, std::uint64_t seed);

}  // namespace stowage::replay
