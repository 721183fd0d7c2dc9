// Which scheduler gets a pod. Pure functions.
#pragma once

#include <string>
#include <string_view>

#include "base/text.h"
#include "conventions/opt_in.h"
#include "kubeapi/pod.h"

namespace stowage::conventions {

// GKE's own scheduler name also counts, because it names a profile of kube-scheduler.
inline bool isDefaultScheduler(std::string_view name) {
  return name == "default-scheduler" || name == "gke.io/optimize-utilization-scheduler";
}

// Returns whether the chart's admission policy has set the pod's schedulerName.
inline bool wasRouted(const kubeapi::Pod& pod) {
  static const base::Symbol annotation("stowage.dev/routed");
  const base::Symbol* value = pod.meta.annotations.find(annotation);
  return value != nullptr && value->view() == "true";
}

// `release` is the NAMESPACE/NAME of a scheduler's Lease. The annotation also has the name that the
// policy has set, because a webhook may have given the pod to another scheduler afterwards.
inline bool wasRoutedBy(const kubeapi::Pod& pod, std::string_view release) {
  static const base::Symbol annotation("stowage.dev/routed-to");
  const std::string_view name = pod.spec.scheduler_name.view();
  if (release.empty() || isDefaultScheduler(name)) return false;
  const base::Symbol* value = pod.meta.annotations.find(annotation);
  return value != nullptr && value->view() == std::string(release).append("/").append(name);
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
