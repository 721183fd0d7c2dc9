#include "kubeapi/scheduler_features.h"

#include <algorithm>

namespace stowage::kubeapi {
namespace {

// Selects the behaviour since 1.36 if `changed` is true, and the earlier behaviour otherwise.
void setChangesOf36(SchedulerFeatures& features, bool changed) {
  features.in_place_pod_level_resources_vertical_scaling = changed;
  features.node_declared_features = changed;
  features.compares_balance_with_and_without_pod = changed;
  features.scores_image_volumes = changed;
  features.asks_drivers_about_missing_nodes = changed;
  features.requires_user_namespaces_host_network = changed;
  features.names_undeclared_features = !changed;
  features.dra_extended_resource = changed;
  features.tells_preemption_in_memory = changed;
}

// Selects the behaviour since 1.37 if `changed` is true, and the earlier behaviour otherwise.
void setChangesOf37(SchedulerFeatures& features, bool changed) {
  features.storage_capacity_scoring = changed;
  features.volume_limit_scaling = changed;
  features.explains_claims_that_preemption_keeps = !changed;
  features.explains_successful_preemption = changed;
  features.sums_resized_requests_per_pod = changed;
  features.stops_at_exhausted_disruption_budget = changed;
  features.counts_image_volumes = changed;
  features.requires_volume_bind_mount_options = changed;
  features.repeats_bindings = changed;
  features.calls_waiting_pods_unscheduled = changed;
  features.lists_node_name_first = changed;
  features.dra_device_taint_rules = changed;
  features.has_pod_group_post_filter = changed;
}

// Selects the behaviour since 1.38 if `changed` is true, and the earlier behaviour otherwise.
void setChangesOf38(SchedulerFeatures& features, bool changed) {
  features.dra_fractional_capacity_range = changed;
  features.in_place_pod_vertical_scaling_scheduler_preemption = changed;
  features.scores_pod_level_requests = changed;
  features.subtracts_overhead_from_status = changed;
  features.counts_allocated_resources_alone = changed;
  features.counts_removed_containers = changed;
  features.spreads_by_empty_selectors = changed;
  features.honors_empty_budget_selectors = changed;
  features.lets_extenders_add_victims = changed;
}

}  // namespace

SchedulerFeatures schedulerFeatures(int minor) {
  SchedulerFeatures features;
  features.minor = std::clamp(minor, kOldestSchedulerMinor, kNewestSchedulerMinor);
  setChangesOf36(features, features.minor >= 36);
  setChangesOf37(features, features.minor >= 37);
  setChangesOf38(features, features.minor >= 38);
  features.replaces_namespace_selectors = features.minor != 36;
  return features;
}

}  // namespace stowage::kubeapi
