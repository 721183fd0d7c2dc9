// The trace of replicated inference services that Alibaba published in 2025
// (cluster-trace-gpu-v2025), with creation and deletion times over 31 days.
#pragma once

#include <cstdint>
#include <string>

#include "base/status.h"
#include "replay/workload.h"

namespace stowage::replay {

// The instances of one role ("CN" or "HN") on equal nodes; there are more than they need. The
// folder holds disaggregated_DLRM_trace.csv and node_shapes.csv (role, cpu, memory_gib, disk_gib,
// rdma_pct, gpu). Errors: a file cannot be read, a column is missing, the role has no node shape.
base::Result<Workload> readDlrm(const std::string& folder, const std::string& role);

// The same workload, but the instances that run when the trace starts arrive in random order. The
// trace does not tell their order, and the file lists those of one service together.
Workload withShuffledStart(Workload workload, std::uint64_t seed);

}  // namespace stowage::replay
