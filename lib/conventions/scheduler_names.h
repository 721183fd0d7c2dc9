// Which scheduler gets a pod. Pure functions.
#pragma once

#include <string_view>

#include "base/text.h"
#include "kubeapi/pod.h"

namespace stowage::conventions {

// GKE's name is a profile of kube-scheduler.
inline bool isDefaultScheduler(std::string_view name) {
  return name == "default-scheduler" || name == "gke.io/optimize-utilization-scheduler";
}

// The labels ask the chart's admission policy to send such a pod to Stowage
// (docs/guides/routing.md). `of_namespace` may be null.
inline bool asksForRouting(const kubeapi::Pod& pod, const kubeapi::Labels* of_namespace) {
  static const base::Symbol label("stowage.dev/schedule");
  const base::Symbol* for_all = of_namespace == nullptr ? nullptr : of_namespace->find(label);
  const base::Symbol* own = pod.meta.labels.find(label);
  return isDefaultScheduler(pod.spec.scheduler_name.view()) && for_all != nullptr &&
         for_all->view() == "true" && (own == nullptr || base::lowerCase(own->view()) != "false");
}

}  // namespace stowage::conventions
