# Cases for charts/stowage/files/rules/common.yaml: promtool test rules.
rule_files:
  - ../../charts/stowage/files/rules/common.yaml
evaluation_interval: 1m

tests:
  - name: just below every limit
    interval: 1m
    input_series:
      # The lease moves from one to the other within a minute.
      - {series: 'leader_election_master_status{job="stowage-scheduler", instance="a", name="l"}', values: '1x20 0x40'}
      - {series: 'leader_election_master_status{job="stowage-scheduler", instance="b", name="l"}', values: '0x20 1x40'}
      # kube-scheduler's lease is nobody's business here.
      - {series: 'leader_election_master_status{job="kube-scheduler", instance="c", name="kube-scheduler"}', values: '0x60'}
      # Three a minute.
      - {series: 'rest_client_requests_total{job="stowage-scheduler", instance="a", code="429", method="POST", host="h"}', values: '0+3x60'}
      - {series: 'stowage_watch_last_contact_timestamp_seconds{job="stowage-scheduler", instance="a", resource="pods"}', values: '0 0 0 60+60x57'}
      - {series: 'stowage_watch_synced{job="stowage-scheduler", instance="a", resource="pods"}', values: '1x60'}
      # Not delivered yet: said by StowageFeatureDegraded and /readyz.
      - {series: 'stowage_watch_last_contact_timestamp_seconds{job="stowage-scheduler", instance="a", resource="csinodes"}', values: '0x60'}
      - {series: 'stowage_watch_synced{job="stowage-scheduler", instance="a", resource="csinodes"}', values: '0x60'}
      # Long ago.
      - {series: 'stowage_watch_bad_objects_total{job="stowage-scheduler", instance="a", resource="pods"}', values: '2x60'}
      - {series: 'stowage_serving_certificate_not_after_seconds{job="stowage-scheduler", instance="a"}', values: '608400x60'}
      - {series: 'stowage_eviction_webhook_certificate_not_after_seconds{job="stowage-scheduler", instance="a"}', values: '608400x60'}
      - {series: 'process_start_time_seconds{job="stowage-operator", instance="a"}', values: '1x10 2x10 3x40'}
      - {series: 'stowage_metrics_dropped_total{job="stowage-operator", instance="a", reason="series"}', values: '5x60'}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="StowageNoLeader", alertstate="firing"}', eval_time: 30m, exp_samples: []}
      - {expr: 'ALERTS{alertname="StowageTwoLeaders", alertstate="firing"}', eval_time: 30m, exp_samples: []}
      - {expr: 'ALERTS{alertname="StowageAPIThrottled", alertstate="firing"}', eval_time: 30m, exp_samples: []}
      - {expr: 'ALERTS{alertname="StowageWatchStale", alertstate="firing"}', eval_time: 30m, exp_samples: []}
      - {expr: 'ALERTS{alertname="StowageObjectsSkipped", alertstate="firing"}', eval_time: 30m, exp_samples: []}
      - {expr: 'ALERTS{alertname="StowageCertExpiring", alertstate="firing"}', eval_time: 50m, exp_samples: []}
      - {expr: 'ALERTS{alertname="StowageCrashLooping", alertstate="firing"}', eval_time: 30m, exp_samples: []}
      - {expr: 'ALERTS{alertname="StowageMetricsDropped", alertstate="firing"}', eval_time: 30m, exp_samples: []}

  - name: above the limits
    interval: 1m
    input_series:
      - {series: 'leader_election_master_status{job="stowage-scheduler", namespace="n", instance="a", name="l"}', values: '0x60'}
      - {series: 'leader_election_master_status{job="stowage-scheduler", namespace="n", instance="b", name="l"}', values: '0x60'}
      # Two of one release; the release beside it is well.
      - {series: 'leader_election_master_status{job="stowage-operator", namespace="n", instance="a", name="l"}', values: '1x60'}
      - {series: 'leader_election_master_status{job="stowage-operator", namespace="n", instance="b", name="l"}', values: '1x60'}
      - {series: 'leader_election_master_status{job="stowage-operator", namespace="m", instance="c", name="l"}', values: '1x60'}
      - {series: 'rest_client_requests_total{job="stowage-scheduler", instance="a", code="429", method="POST", host="h"}', values: '0+30x60'}
      - {series: 'stowage_watch_last_contact_timestamp_seconds{job="stowage-scheduler", instance="a", resource="pods"}', values: '0x60'}
      - {series: 'stowage_watch_synced{job="stowage-scheduler", instance="a", resource="pods"}', values: '1x60'}
      - {series: 'stowage_watch_bad_objects_total{job="stowage-scheduler", instance="a", resource="pods"}', values: '0x20 1x40'}
      # Was there before the first look.
      - {series: 'stowage_watch_bad_objects_total{job="stowage-scheduler", instance="a", resource="nodes"}', values: '_x20 2x40'}
      - {series: 'stowage_serving_certificate_not_after_seconds{job="stowage-scheduler", instance="a"}', values: '604000x60'}
      - {series: 'stowage_eviction_webhook_certificate_not_after_seconds{job="stowage-scheduler", instance="a"}', values: '604000x60'}
      - {series: 'process_start_time_seconds{job="stowage-operator", instance="a"}', values: '1x10 2x10 3x3 4x40'}
      - {series: 'stowage_metrics_dropped_total{job="stowage-operator", instance="a", reason="series"}', values: '0+1x60'}
    promql_expr_test:
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 30m
        exp_samples:
          - {labels: 'ALERTS{alertname="StowageNoLeader", alertstate="firing", job="stowage-scheduler", name="l", namespace="n", severity="critical"}', value: 1}
          - {labels: 'ALERTS{alertname="StowageTwoLeaders", alertstate="firing", job="stowage-operator", name="l", namespace="n", severity="critical"}', value: 1}
          - {labels: 'ALERTS{alertname="StowageAPIThrottled", alertstate="firing", job="stowage-scheduler", severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="StowageWatchStale", alertstate="firing", instance="a", job="stowage-scheduler", resource="pods", severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="StowageObjectsSkipped", alertstate="firing", job="stowage-scheduler", resource="pods", severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="StowageObjectsSkipped", alertstate="firing", job="stowage-scheduler", resource="nodes", severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="StowageCertExpiring", alertstate="firing", instance="a", job="stowage-scheduler", severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="StowageCertExpiring", alertstate="firing", certificate="eviction-webhook", instance="a", job="stowage-scheduler", severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="StowageCrashLooping", alertstate="firing", instance="a", job="stowage-operator", severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="StowageMetricsDropped", alertstate="firing", job="stowage-operator", severity="info"}', value: 1}
