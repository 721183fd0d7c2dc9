// The part `traces`: what real workloads cost on many types of nodes, beside MostAllocated.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "base/status.h"
#include "replay/measures.h"
#include "replay/policy.h"

namespace stowage::packing_quality {

struct TraceOptions {
  std::string data;  // it holds the folders dlrm2025 and azure2017, or lies beside them
  std::vector<const replay::PolicyEntry*> policies;  // empty: the usual ones
  replay::TimeRange range;
  std::uint64_t first_seed = 1;
  std::uint64_t seeds = 1;
  std::size_t threads = 1;
};

// Prints to standard output. A missing trace is named and left out, and a broken one is an error.
base::Status printTraces(const TraceOptions& options);

}  // namespace stowage::packing_quality
