# Cases for charts/stowage/files/rules/operator.yaml: promtool test rules.
rule_files:
  - ../../charts/stowage/files/rules/operator.yaml
evaluation_interval: 1m

tests:
  - name: just below every limit
    interval: 1m
    input_series:
      - {series: 'up{job="stowage-operator", instance="a"}', values: '1x60'}
      - {series: 'controller_runtime_reconcile_errors_total{job="stowage-operator", instance="a", controller="statefulgroup"}', values: '0+9x60'}
      - {series: 'controller_runtime_reconcile_total{job="stowage-operator", instance="a", controller="statefulgroup", result="error"}', values: '0+9x60'}
      - {series: 'controller_runtime_reconcile_total{job="stowage-operator", instance="a", controller="statefulgroup", result="success"}', values: '0+91x60'}
      - {series: 'workqueue_longest_running_processor_seconds{job="stowage-operator", instance="a", controller="statefulgroup", name="statefulgroup"}', values: '299x60'}
      # No member to spare, and nothing lost.
      - {series: 'stowage_shard_headroom_min{job="stowage-operator", instance="a", namespace="shop", group="db"}', values: '0x60'}
      - {series: 'stowage_group_condition{job="stowage-operator", instance="a", namespace="shop", group="db", type="Degraded"}', values: '0x20 1x4 0x36'}
      - {series: 'stowage_group_condition{job="stowage-operator", instance="a", namespace="shop", group="db", type="Ready"}', values: '1x60'}
      - {series: 'stowage_group_condition{job="stowage-operator", instance="a", namespace="shop", group="db", type="TemplateValid"}', values: '1x20 0x4 1x36'}
      - {series: 'stowage_group_rollout_stuck{job="stowage-operator", instance="a", namespace="shop", group="db"}', values: '0x20 1x4 0x36'}
      - {series: 'stowage_group_budgets_off{job="stowage-operator", instance="a", namespace="shop", group="db"}', values: '0x20 1x8 0x32'}
      - {series: 'stowage_group_skewed{job="stowage-operator", instance="a", namespace="shop", group="db"}', values: '0x20 1x8 0x32'}
      - {series: 'stowage_role_probe_failures_total{job="stowage-operator", instance="a"}', values: '0+5x60'}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="StowageOperatorDown", alertstate="firing"}', eval_time: 30m, exp_samples: []}
      - {expr: 'ALERTS{alertname="StowageReconcileErrors", alertstate="firing"}', eval_time: 30m, exp_samples: []}
      - {expr: 'ALERTS{alertname="StowageReconcileStuck", alertstate="firing"}', eval_time: 30m, exp_samples: []}
      - {expr: 'ALERTS{alertname="StowageGroupQuorumLost", alertstate="firing"}', eval_time: 30m, exp_samples: []}
      - {expr: 'ALERTS{alertname="StowageGroupDegraded", alertstate="firing"}', eval_time: 25m, exp_samples: []}
      - {expr: 'ALERTS{alertname="StowageGroupRolloutStuck", alertstate="firing"}', eval_time: 25m, exp_samples: []}
      - {expr: 'ALERTS{alertname="StowageGroupTemplateRejected", alertstate="firing"}', eval_time: 25m, exp_samples: []}
      - {expr: 'ALERTS{alertname="StowageGroupBudgetConflict", alertstate="firing"}', eval_time: 29m, exp_samples: []}
      - {expr: 'ALERTS{alertname="StowageGroupNotSpread", alertstate="firing"}', eval_time: 29m, exp_samples: []}
      - {expr: 'ALERTS{alertname="StowageRoleProbesFail", alertstate="firing"}', eval_time: 30m, exp_samples: []}

  - name: above the limits
    interval: 1m
    input_series:
      - {series: 'controller_runtime_reconcile_errors_total{job="stowage-operator", instance="a", controller="statefulgroup"}', values: '0+20x60'}
      - {series: 'controller_runtime_reconcile_total{job="stowage-operator", instance="a", controller="statefulgroup", result="error"}', values: '0+20x60'}
      - {series: 'controller_runtime_reconcile_total{job="stowage-operator", instance="a", controller="statefulgroup", result="success"}', values: '0+80x60'}
      - {series: 'workqueue_longest_running_processor_seconds{job="stowage-operator", instance="a", controller="statefulgroup", name="statefulgroup"}', values: '0+60x60'}
      # Leader and standby see the same.
      - {series: 'stowage_shard_headroom_min{job="stowage-operator", instance="a", namespace="shop", group="db"}', values: '-1x60'}
      - {series: 'stowage_shard_headroom_min{job="stowage-operator", instance="b", namespace="shop", group="db"}', values: '-1x60'}
      - {series: 'stowage_group_condition{job="stowage-operator", instance="a", namespace="shop", group="db", type="Degraded"}', values: '1x60'}
      - {series: 'stowage_group_condition{job="stowage-operator", instance="a", namespace="shop", group="db", type="TemplateValid"}', values: '0x60'}
      - {series: 'stowage_group_no_leader{job="stowage-operator", instance="a", namespace="shop", group="db"}', values: '1x60'}
      - {series: 'stowage_group_rollout_stuck{job="stowage-operator", instance="a", namespace="shop", group="db"}', values: '1x60'}
      - {series: 'stowage_group_budgets_off{job="stowage-operator", instance="a", namespace="shop", group="db"}', values: '1x60'}
      - {series: 'stowage_group_skewed{job="stowage-operator", instance="a", namespace="shop", group="db"}', values: '1x60'}
      - {series: 'stowage_role_probe_failures_total{job="stowage-operator", instance="a"}', values: '0+30x60'}
    promql_expr_test:
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 30m
        exp_samples:
          - {labels: 'ALERTS{alertname="StowageOperatorDown", alertstate="firing", job="stowage-operator", severity="critical"}', value: 1}
          - {labels: 'ALERTS{alertname="StowageReconcileErrors", alertstate="firing", controller="statefulgroup", job="stowage-operator", severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="StowageReconcileStuck", alertstate="firing", controller="statefulgroup", instance="a", job="stowage-operator", name="statefulgroup", severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="StowageGroupQuorumLost", alertstate="firing", group="db", namespace="shop", severity="critical"}', value: 1}
          - {labels: 'ALERTS{alertname="StowageGroupNoLeader", alertstate="firing", group="db", namespace="shop", severity="critical"}', value: 1}
          - {labels: 'ALERTS{alertname="StowageGroupDegraded", alertstate="firing", group="db", namespace="shop", severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="StowageGroupRolloutStuck", alertstate="firing", group="db", namespace="shop", severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="StowageGroupTemplateRejected", alertstate="firing", group="db", namespace="shop", severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="StowageGroupBudgetConflict", alertstate="firing", group="db", namespace="shop", severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="StowageGroupNotSpread", alertstate="firing", group="db", namespace="shop", severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="StowageRoleProbesFail", alertstate="firing", job="stowage-operator", severity="warning"}', value: 1}

  - name: one release is down, the one beside it answers
    interval: 1m
    input_series:
      - {series: 'up{job="stowage-operator", namespace="one", instance="a"}', values: '0x20'}
      - {series: 'up{job="stowage-operator", namespace="one", instance="b"}', values: '0x20'}
      - {series: 'up{job="stowage-operator", namespace="two", instance="c"}', values: '0x20'}
      - {series: 'up{job="stowage-operator", namespace="two", instance="d"}', values: '1x20'}
    promql_expr_test:
      - expr: 'ALERTS{alertstate="firing"}'
        eval_time: 6m
        exp_samples:
          - {labels: 'ALERTS{alertname="StowageOperatorDown", alertstate="firing", job="stowage-operator", namespace="one", severity="critical"}', value: 1}
    alert_rule_test:
      - alertname: StowageOperatorDown
        eval_time: 6m
        exp_alerts:
          - exp_labels: {severity: critical, job: stowage-operator, namespace: one}
            exp_annotations:
              summary: No stowage-operator answers in one.
              description: StatefulGroups keep running, but no member is repaired, scaled or updated, and Services do not follow a failover.
              runbook_url: docs/runbooks/StowageOperatorDown.md

  - name: an election fires no alert
    interval: 15s
    input_series:
      - {series: 'stowage_group_no_leader{job="stowage-operator", instance="a", namespace="shop", group="db"}', values: '0 0 0 1 1 1 0 0 0'}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="StowageGroupNoLeader", alertstate="firing"}', eval_time: 1m, exp_samples: []}
      - {expr: 'ALERTS{alertname="StowageGroupNoLeader", alertstate="firing"}', eval_time: 2m, exp_samples: []}

  - name: the number of missing members is shown without its sign
    interval: 1m
    input_series:
      - {series: 'stowage_shard_headroom_min{job="stowage-operator", instance="a", namespace="shop", group="db"}', values: '-2x10'}
    alert_rule_test:
      - alertname: StowageGroupQuorumLost
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, namespace: shop, group: db}
            exp_annotations:
              summary: A shard of shop/db has lost its quorum.
              description: 2 more of its members must be available.
              runbook_url: docs/runbooks/StowageGroupQuorumLost.md

  - name: writes fail although the members run
    interval: 1m
    input_series:
      - {series: 'stowage_group_condition{job="stowage-operator", namespace="shop", group="full", type="Available"}', values: '0x5'}
      - {series: 'stowage_group_no_leader{job="stowage-operator", namespace="shop", group="full"}', values: '0x5'}
      - {series: 'stowage_shard_headroom_min{job="stowage-operator", namespace="shop", group="full"}', values: '0x5'}
      - {series: 'stowage_group_condition{job="stowage-operator", namespace="shop", group="healthy", type="Available"}', values: '1x5'}
      - {series: 'stowage_group_no_leader{job="stowage-operator", namespace="shop", group="healthy"}', values: '0x5'}
      - {series: 'stowage_shard_headroom_min{job="stowage-operator", namespace="shop", group="healthy"}', values: '1x5'}
      - {series: 'stowage_group_condition{job="stowage-operator", namespace="shop", group="leaderless", type="Available"}', values: '0x5'}
      - {series: 'stowage_group_no_leader{job="stowage-operator", namespace="shop", group="leaderless"}', values: '1x5'}
      - {series: 'stowage_shard_headroom_min{job="stowage-operator", namespace="shop", group="leaderless"}', values: '1x5'}
      - {series: 'stowage_group_condition{job="stowage-operator", namespace="shop", group="no-quorum", type="Available"}', values: '0x5'}
      - {series: 'stowage_group_no_leader{job="stowage-operator", namespace="shop", group="no-quorum"}', values: '0x5'}
      - {series: 'stowage_shard_headroom_min{job="stowage-operator", namespace="shop", group="no-quorum"}', values: '-1x5'}
      - {series: 'stowage_group_condition{job="stowage-operator", namespace="shop", group="hibernated", type="Available"}', values: '0x5'}
      - {series: 'stowage_group_no_leader{job="stowage-operator", namespace="shop", group="hibernated"}', values: '0x5'}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="StowageGroupUnavailable", alertstate="firing"}', eval_time: 1m, exp_samples: []}
      - expr: 'ALERTS{alertname="StowageGroupUnavailable", alertstate="firing"}'
        eval_time: 3m
        exp_samples:
          - {labels: 'ALERTS{alertname="StowageGroupUnavailable", alertstate="firing", group="full", namespace="shop", severity="critical"}', value: 1}

  # OpenShift overrides honorLabels, so Prometheus renames the namespace of each group.
  - name: a healthy group does not hide one of the same name on OpenShift
    interval: 1m
    input_series:
      - {series: 'stowage_group_condition{job="stowage-operator", namespace="stowage-system", exported_namespace="shop", group="db", type="Available"}', values: '0x10'}
      - {series: 'stowage_group_condition{job="stowage-operator", namespace="stowage-system", exported_namespace="blog", group="db", type="Available"}', values: '1x10'}
      - {series: 'stowage_shard_headroom_min{job="stowage-operator", namespace="stowage-system", exported_namespace="shop", group="db"}', values: '1x10'}
      - {series: 'stowage_shard_headroom_min{job="stowage-operator", namespace="stowage-system", exported_namespace="blog", group="db"}', values: '1x10'}
    alert_rule_test:
      - alertname: StowageGroupUnavailable
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, namespace: stowage-system, exported_namespace: shop, group: db}
            exp_annotations:
              summary: Clients cannot write to shop/db.
              description: Enough members are running, but a shard does not serve. The condition Available names the cause.
              runbook_url: docs/runbooks/StowageGroupUnavailable.md
