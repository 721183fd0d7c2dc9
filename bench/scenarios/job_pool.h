// Plays a pool of jobs on the scheduler, with a virtual clock and a node autoscaler that cannot
// evict pods. bench/packing_quality/README.md describes the rules. Pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "scenarios/scenario.h"
#include "scheduling/framework/profile.h"

namespace stowage::scenarios {

struct Job {
  double start = 0;     // When its pod is created, in seconds.
  double duration = 0;  // How long it runs once it has a node. The scheduler never sees this.
  std::string name;     // All runs of the same job have this name.
  std::string project;  // Similar jobs have the same project.
  Size requests;
  bool is_service = false;  // Its pod has the restartPolicy Always.
};

struct JobPool {
  Size node;              // The only type of node.
  std::vector<Job> jobs;  // They are sorted by their start, and each fits on an empty node.
};

// Both figures leave out the first fifth of the time, and end with the start of the last job.
struct PoolResult {
  double node_hours = 0;
  double mean_wait_seconds = 0;
};

// The seed decides how long nodes take to start, and which of several equal nodes is chosen.
PoolResult playJobs(const JobPool& pool, const scheduling::Profile& profile, std::uint64_t seed);

}  // namespace stowage::scenarios
