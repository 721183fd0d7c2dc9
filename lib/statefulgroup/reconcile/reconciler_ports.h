// ReconcilerPorts: what all reconciles of all groups share: the API, agents and events, and what
// the operator remembers between two reconciles. Several reconciles may use each member at once.
// All of them outlive the reconciles.
#pragma once

#include "statefulgroup/ports.h"
#include "statefulgroup/reconcile/admission_verdicts.h"
#include "statefulgroup/reconcile/confirmed_claims.h"
#include "statefulgroup/reconcile/hook_states.h"
#include "statefulgroup/reconcile/min_available_times.h"
#include "statefulgroup/reconcile/operator_metrics.h"
#include "statefulgroup/reconcile/pruned_statuses.h"
#include "statefulgroup/reconcile/refused_updates.h"
#include "statefulgroup/reconcile/sync_records.h"

namespace stowage::statefulgroup {

struct ReconcilerPorts {
  ObjectApi& api;
  HookCaller& hooks;
  EventSink& events;
  HookStates& hook_states;
  OperatorMetrics& metrics;
  MinAvailableTimes& min_available_times;
  ConfirmedClaims& confirmed_claims;
  RefusedUpdates& refused_updates;
  PrunedStatuses& pruned_statuses;
  AdmissionVerdicts& admission_verdicts;
  SyncRecords& sync_records;
};

}  // namespace stowage::statefulgroup
