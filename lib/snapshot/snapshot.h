// Snapshot: a cluster at one moment, as VirtualCluster and the questions about it take it. Value
// type.
#pragma once

#include <memory>
#include <string>
#include <vector>

#include "base/clock.h"
#include "kubeapi/autoscaler.h"
#include "kubeapi/network_policy.h"
#include "kubeapi/node_claim.h"
#include "kubeapi/scheduler_features.h"
#include "scheduling/framework/profile.h"
#include "scheduling/report/scheduler_state.h"
#include "snapshot/admission_objects.h"
#include "snapshot/cluster_objects.h"
#include "snapshot/controllers.h"
#include "snapshot/input_report.h"

namespace stowage::snapshot {

struct AutoscalerStatus;
struct UsageSample;

struct Snapshot {
  ClusterObjects objects;
  std::vector<AdmissionObject> admission;
  Controllers controllers;                                   // read only for questions about moves
  ObjectList<kubeapi::NetworkPolicy> network_policies;       // likewise
  ObjectList<kubeapi::HorizontalPodAutoscaler> autoscalers;  // likewise
  // Only the scheduler reads these, to limit the holds of evictions.
  std::vector<kubeapi::NodeClaimPtr> node_claims;
  // Which of Services, budgets and NetworkPolicies could not be read: "services"; empty: none.
  std::string unread_selectors;
  // The features of the API server's version. Files name no version, so they get the default one.
  kubeapi::SchedulerFeatures features;
  base::WallTime taken{};
  InputReport input;
  std::shared_ptr<const UsageSample> usage;  // see usage.h; null if none was read
  // See autoscaler_status.h. It is null if the cluster has none, or if it was not asked for.
  std::shared_ptr<const AutoscalerStatus> autoscaler_status;

  // The rest comes from a running scheduler (scheduler_snapshot.h).
  std::vector<scheduling::Profile> profiles;  // empty: its configuration is not known
  std::string feature_gates;                  // as --feature-gates takes them; part of `features`
  scheduling::SchedulerMemory memory;
};

}  // namespace stowage::snapshot
