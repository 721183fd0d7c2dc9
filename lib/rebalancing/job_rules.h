// What the Job controller does about an evicted pod. Pure functions.
// Source: https://kubernetes.io/docs/concepts/workloads/controllers/job/
#pragma once

#include <cstddef>
#include <string>

#include "kubeapi/workload_controller.h"

namespace stowage::rebalancing {

// Returns how many pods the Job should be running now.
std::size_t podsWantedBy(const kubeapi::JobFacts& job);

// Returns whether the Job has failed, or is suspended with a failed pod.
bool hasStoppedAfterFailure(const kubeapi::JobFacts& job);

// Returns a text that completes "Job shop/train ...", or "" if the Job survives the pod's eviction
// with a retry to spare.
std::string whyJobMayFail(const kubeapi::JobFacts& job, const kubeapi::Pod& pod);

}  // namespace stowage::rebalancing
