// SchedulerFeatures: how the kube-schedulers of the minor versions differ, by name. Stowage decides
// as the kube-scheduler of the API server's version does, and this is the only place that knows
// versions: everything else asks for a feature, except for the device allocator (lib/dra). Value
// type. Source: kubernetes pkg/scheduler, pkg/features/kube_features.go and component-helpers of
// v1.35.12, v1.36.8, v1.37.3 and v1.38.0-rc.0.
#pragma once

namespace stowage::kubeapi {

inline constexpr int kOldestSchedulerMinor = 35;
inline constexpr int kNewestSchedulerMinor = 38;

struct SchedulerFeatures {
  int minor = 36;  // the version these features belong to: 36 is 1.36

  // Feature gates that change decisions, with the defaults of the version.
  bool in_place_pod_level_resources_vertical_scaling = true;
  bool match_label_keys_in_pod_topology_spread = true;
  bool node_declared_features = true;
  bool nominated_node_name_for_expectation = true;  // a pod in PreBind shows its node
  bool pod_level_resources = true;
  bool scheduler_pop_from_backoff_q = true;  // if nothing else waits
  bool storage_capacity_scoring = false;
  bool taint_toleration_comparison_operators = false;
  bool volume_limit_scaling = false;

  // Changes that no feature gate guards, since 1.36.
  bool compares_balance_with_and_without_pod = true;  // NodeResourcesBalancedAllocation
  bool scores_image_volumes = true;                   // ImageLocality
  bool asks_drivers_about_missing_nodes = true;       // CSIDriver preventPodSchedulingIfMissing
  bool requires_user_namespaces_host_network = true;  // of a node, as a declared feature
  bool names_undeclared_features = false;             // in the message: until 1.35
  bool tells_preemption_in_memory = true;             // "(in kube-scheduler memory)."

  // Since 1.37.
  bool explains_claims_that_preemption_keeps = true;  // "no new claims to deallocate": until 1.36
  bool explains_successful_preemption = false;        // "found a potential placement for pod"
  bool sums_resized_requests_per_pod = false;         // not the larger one of each container
  bool replaces_namespace_selectors = false;          // v1.36.3 does not; Stowage always does
  bool stops_at_exhausted_disruption_budget = false;  // of several budgets of a victim
  bool counts_image_volumes = false;                  // in the divisor of ImageLocality
  bool requires_volume_bind_mount_options = false;    // of a node, as a declared feature
  bool repeats_bindings = false;                      // when the API server is not available
  bool calls_waiting_pods_unscheduled = false;        // in the metric label `event`
  bool lists_node_name_first = false;                 // in the default profile
  bool has_pod_group_post_filter = false;             // an extension point

  // Feature gates of DRA. The others need no flag: the API server drops their fields.
  bool dra_extended_resource = true;
  bool dra_device_taint_rules = false;
  bool dra_fractional_capacity_range = false;

  // A feature gate that is on since 1.38. A deferred resize can preempt pods.
  bool in_place_pod_vertical_scaling_scheduler_preemption = false;

  // Changes that no feature gate guards, since 1.38.
  bool scores_pod_level_requests = false;  // Before, NodeResourcesFit scores only the containers.
  bool subtracts_overhead_from_status = false;    // The pod-level status already includes it.
  bool counts_allocated_resources_alone = false;  // The pod needs no status.resources for that.
  bool counts_removed_containers = false;         // They have left the spec, but are still running.
  bool spreads_by_empty_selectors = false;  // Such a constraint counts all pods of the namespace.
  bool honors_empty_budget_selectors = false;  // Budgets also protect pods without labels.
  bool lets_extenders_add_victims = false;     // They also get the nodes that only they reject.

  friend bool operator==(const SchedulerFeatures&, const SchedulerFeatures&) = default;
};

// The features of Kubernetes 1.`minor`. A version outside the known ones gets the nearest known.
SchedulerFeatures schedulerFeatures(int minor);

}  // namespace stowage::kubeapi
