// Which scheduler gets a pod. Pure functions.
#pragma once

#include <string_view>

#include "base/text.h"
#include "conventions/opt_in.h"
#include "kubeapi/pod.h"

namespace stowage::conventions {

// GKE's own scheduler name also counts, because it names a profile of kube-scheduler.
inline bool isDefaultScheduler(std::string_view name) {
  return name == "default-scheduler" || name == "gke.io/optimize-utilization-scheduler";
}

// The labels ask the chart's admission policy to send such a pod to Stowage
// (docs/guides/routing.md). `of_namespace` may be null.
inline bool asksForRouting(const kubeapi::Pod& pod, const kubeapi::Labels* of_namespace,
                           bool all_namespaces = false) {
  const base::Symbol* own = pod.meta.labels.find(routingLabel());
  return isDefaultScheduler(pod.spec.scheduler_name.view()) &&
         podOptsIn(routingLabel(), pod, of_namespace, all_namespaces) &&
         (own == nullptr || base::lowerCase(own->view()) != "false");
}

}  // namespace stowage::conventions
