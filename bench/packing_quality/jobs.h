// The parts "jobs" and "job-variants": the node time that real traces of jobs cost with each
// policy.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>

#include "base/status.h"

namespace stowage::packing_quality {

struct JobOptions {
  std::string data;  // The folder that contains jobs/pools.csv.
  std::uint64_t first_seed = 1;
  std::uint64_t seeds = 1;
  std::size_t threads = 1;
};

// Both print lines of the form "jobs/TRACE POLICY NODE_HOURS MEAN_WAIT_SECONDS". The second has the
// name of the variant in place of "jobs".
base::Status printJobs(const JobOptions& options);
base::Status printJobVariants(const JobOptions& options);

}  // namespace stowage::packing_quality
