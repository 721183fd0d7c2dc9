// Recognises the runs of one job by the labels and names that CI and batch systems give their pods.
// The table is in docs/reference/scores.md. Pure functions.
#pragma once

#include <string>
#include <string_view>

#include "kubeapi/pod.h"

namespace stowage::conventions {

struct JobName {
  std::string group;  // Similar jobs share it, such as those of one pipeline.
  std::string job;    // It distinguishes the jobs of a group, and may be empty.
  friend bool operator==(const JobName&, const JobName&) = default;
};

// Returns the same value for every run of the pod's job.
JobName jobNameOf(const kubeapi::Pod& pod);

// Returns the name of a Job without the number that a CronJob appends for each run.
std::string_view withoutRun(std::string_view name);
// Returns the name without the five random characters that generateName appends.
std::string_view withoutRandomSuffix(std::string_view name);

}  // namespace stowage::conventions
