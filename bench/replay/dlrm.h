// Traces of pods that come and go, in the format of the inference services that Alibaba published
// in 2025 (cluster-trace-gpu-v2025).
#pragma once

#include <cstdint>
#include <string>

#include "base/status.h"
#include "replay/workload.h"

namespace stowage::replay {

// Reads the instances of one role. The workload has no nodes yet. Its resources are cpu, memory,
// disk, RDMA and GPUs. Errors: the file cannot be read, or a column is missing.
base::Result<Workload> readInstances(const std::string& file, const std::string& role);

// The instances of one role ("CN" or "HN") on equal nodes; there are more than they need. The
// folder holds disaggregated_DLRM_trace.csv and node_shapes.csv (role, cpu, memory_gib, disk_gib,
// rdma_pct, gpu). Errors: those of readInstances(), or the role has no node shape.
base::Result<Workload> readDlrm(const std::string& folder, const std::string& role);

// The same workload, but the instances that run when the trace starts arrive in random order. The
// trace does not tell their order, and the file lists those of one service together.
Workload withShuffledStart(Workload workload, std::uint64_t seed);

}  // namespace stowage::replay
