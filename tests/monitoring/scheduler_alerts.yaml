# Cases for charts/stowage/files/rules/scheduler.yaml: promtool test rules. Every alert fires in one
# place and keeps quiet, just below its limit, in another.
rule_files:
  - ../../charts/stowage/files/rules/scheduler.yaml
evaluation_interval: 1m

tests:
  - name: just below every limit
    interval: 1m
    input_series:
      - {series: 'up{job="stowage-scheduler", instance="a"}', values: '1x60'}
      - {series: 'up{job="stowage-scheduler", instance="b"}', values: '0x60'}
      - {series: 'leader_election_master_status{job="stowage-scheduler", instance="a", name="l"}', values: '1x60'}
      - {series: 'leader_election_master_status{job="stowage-scheduler", instance="b", name="l"}', values: '0x60'}
      - {series: 'scheduler_schedule_attempts_total{job="stowage-scheduler", instance="a", result="scheduled"}', values: '0+960x60'}
      - {series: 'scheduler_schedule_attempts_total{job="stowage-scheduler", instance="a", result="error"}', values: '0+40x60'}
      - {series: 'scheduler_pending_pods{job="stowage-scheduler", instance="a", queue="active"}', values: '500x60'}
      # Many, but not more than half an hour ago.
      - {series: 'scheduler_pending_pods{job="stowage-scheduler", instance="a", queue="unschedulable"}', values: '100x60'}
      # A standby takes all of them for active.
      - {series: 'scheduler_pending_pods{job="stowage-scheduler", instance="b", queue="active"}', values: '600x60'}
      - {series: 'scheduler_pod_scheduling_sli_duration_seconds_bucket{job="stowage-scheduler", instance="a", attempts="1", le="2.56"}', values: '0+100x60'}
      - {series: 'scheduler_pod_scheduling_sli_duration_seconds_bucket{job="stowage-scheduler", instance="a", attempts="1", le="5.12"}', values: '0+100x60'}
      - {series: 'scheduler_pod_scheduling_sli_duration_seconds_bucket{job="stowage-scheduler", instance="a", attempts="1", le="+Inf"}', values: '0+100x60'}
      - {series: 'scheduler_async_api_call_execution_total{job="stowage-scheduler", instance="a", call_type="pod_binding", result="success"}', values: '0+960x60'}
      - {series: 'scheduler_async_api_call_execution_total{job="stowage-scheduler", instance="a", call_type="pod_binding", result="error"}', values: '0+40x60'}
      - {series: 'stowage_nodes_failing_pods{job="stowage-scheduler", instance="a", avoided_by="all"}', values: '0x60'}
      - {series: 'stowage_feature_degraded{job="stowage-scheduler", instance="a", feature="preemption"}', values: '0x40 1x13 0x10'}
      - {series: 'stowage_scheduler_pods_quarantined_total{job="stowage-scheduler", instance="a"}', values: '7x60'}
      - {series: 'stowage_scheduler_rejected_pods_total{job="stowage-scheduler", instance="a", scheduler="other"}', values: '7x60'}
      - {series: 'stowage_cache_drifts_total{job="stowage-scheduler", instance="a"}', values: '7x60'}
      - {series: 'stowage_config_last_reload_successful{job="stowage-scheduler", instance="a"}', values: '1x50 0x4 1x6'}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="StowageSchedulerDown", alertstate="firing"}', eval_time: 55m, exp_samples: []}
      - {expr: 'ALERTS{alertname="StowageSchedulingErrors", alertstate="firing"}', eval_time: 55m, exp_samples: []}
      - {expr: 'ALERTS{alertname="StowagePodsPendingActive", alertstate="firing"}', eval_time: 55m, exp_samples: []}
      - {expr: 'ALERTS{alertname="StowageUnschedulableGrowing", alertstate="firing"}', eval_time: 60m, exp_samples: []}
      - {expr: 'ALERTS{alertname="StowageSLISlow", alertstate="firing"}', eval_time: 55m, exp_samples: []}
      - {expr: 'ALERTS{alertname="StowageBindFailures", alertstate="firing"}', eval_time: 55m, exp_samples: []}
      - {expr: 'ALERTS{alertname="StowageNodeFailsPods", alertstate="firing"}', eval_time: 55m, exp_samples: []}
      - {expr: 'ALERTS{alertname="StowageFeatureDegraded", alertstate="firing"}', eval_time: 54m, exp_samples: []}
      - {expr: 'ALERTS{alertname="StowagePodsQuarantined", alertstate="firing"}', eval_time: 55m, exp_samples: []}
      - {expr: 'ALERTS{alertname="StowageSchedulersCollide", alertstate="firing"}', eval_time: 55m, exp_samples: []}
      - {expr: 'ALERTS{alertname="StowageCacheDrift", alertstate="firing"}', eval_time: 55m, exp_samples: []}
      - {expr: 'ALERTS{alertname="StowageConfigRejected", alertstate="firing"}', eval_time: 54m, exp_samples: []}
      - expr: stowage:scheduler_pending_pods:max{queue="active"}
        eval_time: 55m
        exp_samples:
          - {labels: 'stowage:scheduler_pending_pods:max{job="stowage-scheduler", queue="active"}', value: 500}
      - expr: stowage:scheduler_schedule_attempts:rate5m{result="scheduled"}
        eval_time: 55m
        exp_samples:
          - {labels: 'stowage:scheduler_schedule_attempts:rate5m{job="stowage-scheduler", result="scheduled"}', value: 16}

  - name: above the limits
    interval: 1m
    input_series:
      - {series: 'up{job="stowage-scheduler", instance="a"}', values: '0x90'}
      - {series: 'scheduler_schedule_attempts_total{job="stowage-scheduler", instance="a", result="scheduled"}', values: '0+900x90'}
      - {series: 'scheduler_schedule_attempts_total{job="stowage-scheduler", instance="a", result="error"}', values: '0+100x90'}
      - {series: 'scheduler_pending_pods{job="stowage-scheduler", instance="a", queue="unschedulable"}', values: '0+1x90'}
      - {series: 'scheduler_pod_scheduling_sli_duration_seconds_bucket{job="stowage-scheduler", instance="a", attempts="1", le="5.12"}', values: '0+90x90'}
      - {series: 'scheduler_pod_scheduling_sli_duration_seconds_bucket{job="stowage-scheduler", instance="a", attempts="1", le="10.24"}', values: '0+100x90'}
      - {series: 'scheduler_pod_scheduling_sli_duration_seconds_bucket{job="stowage-scheduler", instance="a", attempts="1", le="+Inf"}', values: '0+100x90'}
      - {series: 'scheduler_async_api_call_execution_total{job="stowage-scheduler", instance="a", call_type="pod_binding", result="success"}', values: '0+900x90'}
      - {series: 'scheduler_async_api_call_execution_total{job="stowage-scheduler", instance="a", call_type="pod_binding", result="error"}', values: '0+100x90'}
      - {series: 'stowage_nodes_failing_pods{job="stowage-scheduler", instance="a", avoided_by="controllers"}', values: '1x90'}
      - {series: 'stowage_feature_degraded{job="stowage-scheduler", instance="a", feature="preemption"}', values: '1x90'}
      - {series: 'stowage_scheduler_pods_quarantined_total{job="stowage-scheduler", instance="a"}', values: '0x80 1x10'}
      - {series: 'stowage_scheduler_rejected_pods_total{job="stowage-scheduler", instance="a", scheduler="other"}', values: '0x80 1x10'}
      - {series: 'stowage_cache_drifts_total{job="stowage-scheduler", instance="a"}', values: '0x80 1x10'}
      # One replica of two has read the new file.
      - {series: 'stowage_config_last_reload_successful{job="stowage-scheduler", instance="a"}', values: '0x90'}
      - {series: 'stowage_config_last_reload_successful{job="stowage-scheduler", instance="b"}', values: '1x90'}
    promql_expr_test:
      - expr: 'ALERTS{alertname="StowageSchedulerDown", alertstate="firing"}'
        eval_time: 6m
        exp_samples:
          - {labels: 'ALERTS{alertname="StowageSchedulerDown", alertstate="firing", job="stowage-scheduler", severity="critical"}', value: 1}
      - expr: 'ALERTS{alertstate="firing", alertname!="StowageSchedulerDown"}'
        eval_time: 85m
        exp_samples:
          - {labels: 'ALERTS{alertname="StowageSchedulingErrors", alertstate="firing", job="stowage-scheduler", severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="StowageUnschedulableGrowing", alertstate="firing", job="stowage-scheduler", queue="unschedulable", severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="StowageSLISlow", alertstate="firing", job="stowage-scheduler", quantile="0.99", severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="StowageBindFailures", alertstate="firing", job="stowage-scheduler", severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="StowageNodeFailsPods", alertstate="firing", job="stowage-scheduler", severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="StowageFeatureDegraded", alertstate="firing", feature="preemption", job="stowage-scheduler", severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="StowagePodsQuarantined", alertstate="firing", job="stowage-scheduler", severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="StowageSchedulersCollide", alertstate="firing", job="stowage-scheduler", scheduler="other", severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="StowageCacheDrift", alertstate="firing", job="stowage-scheduler", severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="StowageConfigRejected", alertstate="firing", job="stowage-scheduler", severity="warning"}', value: 1}

  - name: pods wait and nothing is tried
    interval: 1m
    input_series:
      - {series: 'scheduler_schedule_attempts_total{job="stowage-scheduler", instance="a", result="scheduled"}', values: '42x30'}
      - {series: 'scheduler_pending_pods{job="stowage-scheduler", instance="a", queue="active"}', values: '3x30'}
    promql_expr_test:
      - expr: 'ALERTS{alertname="StowagePodsPendingActive", alertstate="firing"}'
        eval_time: 15m
        exp_samples:
          - {labels: 'ALERTS{alertname="StowagePodsPendingActive", alertstate="firing", job="stowage-scheduler", queue="active", severity="critical"}', value: 1}

  - name: a release in another namespace hides nothing
    interval: 1m
    input_series:
      - {series: 'stowage_packing_requested{job="stowage-scheduler", namespace="a", instance="1", resource="cpu", state="used"}', values: '3x10'}
      - {series: 'stowage_packing_allocatable{job="stowage-scheduler", namespace="a", instance="1", resource="cpu", state="used"}', values: '4x10'}
      - {series: 'stowage_packing_requested{job="stowage-scheduler", namespace="a", instance="2", resource="cpu", state="used"}', values: '0x10'}
      - {series: 'stowage_packing_allocatable{job="stowage-scheduler", namespace="a", instance="2", resource="cpu", state="used"}', values: '0x10'}
      - {series: 'stowage_packing_requested{job="stowage-scheduler", namespace="b", instance="3", resource="cpu", state="used"}', values: '1x10'}
      - {series: 'stowage_packing_allocatable{job="stowage-scheduler", namespace="b", instance="3", resource="cpu", state="used"}', values: '4x10'}
    promql_expr_test:
      - expr: stowage:packing_utilisation:ratio
        eval_time: 5m
        exp_samples:
          - {labels: 'stowage:packing_utilisation:ratio{job="stowage-scheduler", namespace="a", resource="cpu"}', value: 0.75}
          - {labels: 'stowage:packing_utilisation:ratio{job="stowage-scheduler", namespace="b", resource="cpu"}', value: 0.25}

  - name: one release is down, the one beside it answers
    interval: 1m
    input_series:
      - {series: 'up{job="stowage-scheduler", namespace="one", instance="a"}', values: '0x20'}
      - {series: 'up{job="stowage-scheduler", namespace="one", instance="b"}', values: '0x20'}
      - {series: 'up{job="stowage-scheduler", namespace="two", instance="c"}', values: '0x20'}
      - {series: 'up{job="stowage-scheduler", namespace="two", instance="d"}', values: '1x20'}
    promql_expr_test:
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 6m
        exp_samples:
          - {labels: 'ALERTS{alertname="StowageSchedulerDown", alertstate="firing", job="stowage-scheduler", namespace="one", severity="critical"}', value: 1}
    alert_rule_test:
      - alertname: StowageSchedulerDown
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, job: stowage-scheduler, namespace: one}
            exp_annotations:
              summary: No stowage-scheduler answers in one.
              description: New pods with its schedulerName stay pending. Prometheus has reached none of its replicas for five minutes.
              runbook_url: docs/runbooks/StowageSchedulerDown.md

  - name: a gang is partly bound, first briefly and then for long
    interval: 1m
    input_series:
      - {series: 'stowage_scheduler_pod_group_idle_requests{job="stowage-scheduler", instance="a", gang_namespace="ml", gang="train", resource="pods"}', values: '3x4 stale _x3 3x30'}
      - {series: 'stowage_scheduler_pod_group_idle_requests{job="stowage-scheduler", instance="a", gang_namespace="ml", gang="train", resource="nvidia.com/gpu"}', values: '24x40'}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="StowagePodGroupPartlyBound", alertstate="firing"}', eval_time: 23m, exp_samples: []}
      - expr: 'ALERTS{alertname="StowagePodGroupPartlyBound", alertstate="firing"}'
        eval_time: 25m
        exp_samples:
          - {labels: 'ALERTS{alertname="StowagePodGroupPartlyBound", alertstate="firing", gang="train", gang_namespace="ml", job="stowage-scheduler", severity="warning"}', value: 1}
    alert_rule_test:
      - alertname: StowagePodGroupPartlyBound
        eval_time: 25m
        exp_alerts:
          - exp_labels: {severity: warning, job: stowage-scheduler, gang_namespace: ml, gang: train}
            exp_annotations:
              summary: The gang ml/train has 3 pods on nodes, fewer than its minimum.
              description: These pods may be idle until the others get nodes. They hold nvidia.com/gpu=24 pods=3.
              runbook_url: docs/runbooks/StowagePodGroupPartlyBound.md

  - name: the scheduler often yields a device, and once it is too late
    interval: 1m
    input_series:
      - {series: 'stowage_scheduler_device_conflicts_total{job="stowage-scheduler", outcome="yielded"}', values: '0+1x80'}
      - {series: 'stowage_scheduler_device_conflicts_total{job="stowage-scheduler", outcome="bound"}', values: '0x9 1x70'}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="StowageDeviceConflict", alertstate="firing"}', eval_time: 9m, exp_samples: []}
      - expr: 'ALERTS{alertname="StowageDeviceConflict", alertstate="firing"}'
        eval_time: 10m
        exp_samples:
          - {labels: 'ALERTS{alertname="StowageDeviceConflict", alertstate="firing", job="stowage-scheduler", severity="warning"}', value: 1}
      - {expr: 'ALERTS{alertname="StowageDeviceConflict", alertstate="firing"}', eval_time: 75m, exp_samples: []}

  - name: the rebalancer pauses
    interval: 1m
    input_series:
      - {series: 'stowage_rebalancer_paused{job="stowage-scheduler", instance="a", reason="window"}', values: '1x80'}
      - {series: 'stowage_rebalancer_paused{job="stowage-scheduler", instance="a", reason="empty_nodes"}', values: '0x9 1x70'}
      - {series: 'stowage_rebalancer_paused{job="stowage-scheduler", instance="b", reason="empty_nodes"}', values: '0x80'}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="StowageEmptyNodesStay", alertstate="firing"}', eval_time: 69m, exp_samples: []}
      - expr: 'ALERTS{alertname="StowageEmptyNodesStay", alertstate="firing"}'
        eval_time: 70m
        exp_samples:
          - {labels: 'ALERTS{alertname="StowageEmptyNodesStay", alertstate="firing", job="stowage-scheduler", severity="warning"}', value: 1}

  - name: one rebalancer mostly fails, another succeeds as often
    interval: 1m
    input_series:
      - {series: 'stowage_rebalancer_nodes_total{job="stowage-scheduler", namespace="one", result="failed"}', values: '0x29 1x29 2x29 3x90'}
      - {series: 'stowage_rebalancer_nodes_total{job="stowage-scheduler", namespace="one", result="emptied"}', values: '0x29 1x150'}
      - {series: 'stowage_rebalancer_nodes_total{job="stowage-scheduler", namespace="two", result="failed"}', values: '0x29 5x150'}
      - {series: 'stowage_rebalancer_nodes_total{job="stowage-scheduler", namespace="two", result="emptied"}', values: '0x29 5x150'}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="StowageMovesFail", alertstate="firing"}', eval_time: 89m, exp_samples: []}
      - expr: 'ALERTS{alertname="StowageMovesFail", alertstate="firing"}'
        eval_time: 91m
        exp_samples:
          - {labels: 'ALERTS{alertname="StowageMovesFail", alertstate="firing", job="stowage-scheduler", namespace="one", severity="warning"}', value: 1}
      - {expr: 'ALERTS{alertname="StowageMovesFail", alertstate="firing"}', eval_time: 155m, exp_samples: []}

  - name: a pod is missing briefly, then pods stay missing over a change of the leader, then they are back
    interval: 1m
    input_series:
      - {series: 'stowage_rebalancer_missing_pods{job="stowage-scheduler", instance="a"}', values: '1x4 0x4 2x9 stale'}
      - {series: 'stowage_rebalancer_missing_pods{job="stowage-scheduler", instance="b"}', values: '0x19 2x19 0x9'}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="StowagePodsMissingAfterMoves", alertstate="firing"}', eval_time: 24m, exp_samples: []}
      - expr: 'ALERTS{alertname="StowagePodsMissingAfterMoves", alertstate="firing"}'
        eval_time: 25m
        exp_samples:
          - {labels: 'ALERTS{alertname="StowagePodsMissingAfterMoves", alertstate="firing", job="stowage-scheduler", severity="warning"}', value: 1}
      - {expr: 'ALERTS{alertname="StowagePodsMissingAfterMoves", alertstate="firing"}', eval_time: 41m, exp_samples: []}

  - name: a released pod is overdue briefly, then for long, then it is given back
    interval: 1m
    input_series:
      - {series: 'stowage_start_first_overdue_pods{job="stowage-scheduler", instance="a"}', values: '1x4 0x4 1x19 0x9'}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="StowageReleasedPodsStay", alertstate="firing"}', eval_time: 24m, exp_samples: []}
      - expr: 'ALERTS{alertname="StowageReleasedPodsStay", alertstate="firing"}'
        eval_time: 25m
        exp_samples:
          - {labels: 'ALERTS{alertname="StowageReleasedPodsStay", alertstate="firing", job="stowage-scheduler", severity="warning"}', value: 1}
      - {expr: 'ALERTS{alertname="StowageReleasedPodsStay", alertstate="firing"}', eval_time: 31m, exp_samples: []}

  - name: the rebalancer is stopped by missing pods, and later by nodes
    interval: 1m
    input_series:
      - {series: 'stowage_rebalancer_paused{job="stowage-scheduler", instance="a", reason="window"}', values: '1x70'}
      - {series: 'stowage_rebalancer_paused{job="stowage-scheduler", instance="a", reason="max_unavailable"}', values: '0x9 1x19 0x40'}
      - {series: 'stowage_rebalancer_paused{job="stowage-scheduler", instance="b", reason="max_unavailable"}', values: '0x70'}
      - {series: 'stowage_rebalancer_paused{job="stowage-scheduler", instance="a", reason="nodes_not_ready"}', values: '1x9 0x29 1x19 0x10'}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="StowageRebalancerStopped", alertstate="firing"}', eval_time: 24m, exp_samples: []}
      - expr: 'ALERTS{alertname=~"StowageRebalancer.*", alertstate="firing"}'
        eval_time: 25m
        exp_samples:
          - {labels: 'ALERTS{alertname="StowageRebalancerStopped", alertstate="firing", job="stowage-scheduler", severity="warning"}', value: 1}
      - {expr: 'ALERTS{alertname="StowageRebalancerWaitsForNodes", alertstate="firing"}', eval_time: 54m, exp_samples: []}
      - expr: 'ALERTS{alertname=~"StowageRebalancer.*", alertstate="firing"}'
        eval_time: 55m
        exp_samples:
          - {labels: 'ALERTS{alertname="StowageRebalancerWaitsForNodes", alertstate="firing", job="stowage-scheduler", severity="warning"}', value: 1}
      - {expr: 'ALERTS{alertname="StowageRebalancerWaitsForNodes", alertstate="firing"}', eval_time: 61m, exp_samples: []}

  - name: the rebalancer has errors that pass, and errors that last
    interval: 1m
    input_series:
      # The API server is unavailable for three minutes, and later for half an hour.
      - {series: 'stowage_rebalancer_errors_total{job="stowage-scheduler", namespace="one", cause="api"}', values: '0 12 24 36x26 48+12x29 396x30'}
      # One plan is refused while a role is applied.
      - {series: 'stowage_rebalancer_errors_total{job="stowage-scheduler", namespace="one", cause="permission"}', values: '0x4 1x90'}
      # Every plan is refused.
      - {series: 'stowage_rebalancer_errors_total{job="stowage-scheduler", namespace="two", cause="permission"}', values: '0x19 1x9 2x9 3x9 4x9 5x9 6x9'}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="StowageRebalancerErrors", alertstate="firing"}', eval_time: 22m, exp_samples: []}
      - {expr: 'ALERTS{alertname="StowageRebalancerErrors", alertstate="firing"}', eval_time: 43m, exp_samples: []}
      - expr: 'ALERTS{alertname="StowageRebalancerErrors", alertstate="firing"}'
        eval_time: 47m
        exp_samples:
          - {labels: 'ALERTS{alertname="StowageRebalancerErrors", alertstate="firing", cause="api", job="stowage-scheduler", namespace="one", severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="StowageRebalancerErrors", alertstate="firing", cause="permission", job="stowage-scheduler", namespace="two", severity="warning"}', value: 1}
      - {expr: 'ALERTS{alertname="StowageRebalancerErrors", alertstate="firing", namespace="one"}', eval_time: 66m, exp_samples: []}

  - name: the rebalancer lacks the permissions for its controllers and its history
    interval: 1m
    input_series:
      - {series: 'stowage_feature_degraded{job="stowage-scheduler", instance="a", feature="rebalancing-controllers"}', values: '1x20'}
      - {series: 'stowage_feature_degraded{job="stowage-scheduler", instance="a", feature="rebalancing-history"}', values: '1x20'}
      - {series: 'stowage_feature_degraded{job="stowage-scheduler", instance="b", feature="rebalancing-history"}', values: '0x20'}
    promql_expr_test:
      - expr: 'ALERTS{alertname="StowageFeatureDegraded", alertstate="firing"}'
        eval_time: 16m
        exp_samples:
          - {labels: 'ALERTS{alertname="StowageFeatureDegraded", alertstate="firing", feature="rebalancing-controllers", job="stowage-scheduler", severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="StowageFeatureDegraded", alertstate="firing", feature="rebalancing-history", job="stowage-scheduler", severity="warning"}', value: 1}

  - name: the eviction webhook has a single error
    interval: 1m
    input_series:
      - {series: 'stowage_eviction_webhook_requests_total{job="stowage-scheduler", instance="a", result="error"}', values: '0x60'}
      - {series: 'stowage_eviction_webhook_requests_total{job="stowage-scheduler", instance="b", result="error"}', values: '0x10 1x50'}
      # These results come from the workloads, not from a failure of the scheduler.
      - {series: 'stowage_eviction_webhook_requests_total{job="stowage-scheduler", instance="a", result="unprotected"}', values: '0+1x60'}
      - {series: 'stowage_eviction_webhook_requests_total{job="stowage-scheduler", instance="a", result="timed_out"}', values: '0+1x60'}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="StowageEvictionWebhookErrors", alertstate="firing"}', eval_time: 10m, exp_samples: []}
      - expr: 'ALERTS{alertname="StowageEvictionWebhookErrors", alertstate="firing"}'
        eval_time: 12m
        exp_samples:
          - {labels: 'ALERTS{alertname="StowageEvictionWebhookErrors", alertstate="firing", job="stowage-scheduler", severity="warning"}', value: 1}
      - {expr: 'ALERTS{alertname="StowageEvictionWebhookErrors", alertstate="firing"}', eval_time: 45m, exp_samples: []}

  - name: the leader's self-test fails, and the standby cannot serve the eviction webhook
    interval: 1m
    input_series:
      - {series: 'stowage_feature_degraded{job="stowage-scheduler", instance="a", feature="eviction-webhook"}', values: '1x20'}
      - {series: 'stowage_feature_degraded{job="stowage-scheduler", instance="b", feature="eviction-webhook"}', values: '0x20'}
      - {series: 'stowage_feature_degraded{job="stowage-scheduler", instance="b", feature="eviction-webhook-server"}', values: '1x20'}
    promql_expr_test:
      - expr: 'ALERTS{alertname="StowageFeatureDegraded", alertstate="firing"}'
        eval_time: 16m
        exp_samples:
          - {labels: 'ALERTS{alertname="StowageFeatureDegraded", alertstate="firing", feature="eviction-webhook", job="stowage-scheduler", severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="StowageFeatureDegraded", alertstate="firing", feature="eviction-webhook-server", job="stowage-scheduler", severity="warning"}', value: 1}
