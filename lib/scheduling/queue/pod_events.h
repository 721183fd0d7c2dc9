// Pure functions that return kube-scheduler's metric label `event` for a change of a pending pod.
// The returned strings are static. Source: kube-scheduler framework/events.go.
#pragma once

#include <string_view>

#include "kubeapi/pod.h"
#include "kubeapi/scheduler_features.h"

namespace stowage::scheduling {

// "UnschedulablePodAdd"; since 1.37 "UnscheduledPodAdd".
std::string_view podAddEvent(const kubeapi::SchedulerFeatures& features);
// "UnschedulablePodUpdatePodLabel"; since 1.37 "TargetPodUpdatePodLabel". Of several changes it
// names the first that upstream looks at.
std::string_view podUpdateEvent(const kubeapi::SchedulerFeatures& features,
                                const kubeapi::Pod& before, const kubeapi::Pod& after);

}  // namespace stowage::scheduling
