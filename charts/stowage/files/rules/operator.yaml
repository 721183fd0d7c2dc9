# Alerts for stowage-operator, scraped as job "stowage-operator". In stowage_group_* and stowage_shard_* the labels
# "namespace" and "group" name a StatefulGroup. Scrape with honorLabels: otherwise "namespace" becomes that of the
# operator, and the group's moves to "exported_namespace". OpenShift always does that, so the alerts keep both labels.
# Each alert has a page in docs/runbooks and cases in tests/monitoring.
groups:
  - name: stowage-operator.rules
    rules:
      - record: stowage:controller_runtime_reconcile_time_seconds:histogram_quantile
        expr: >-
          histogram_quantile(0.99, sum without (instance, pod)
          (rate(controller_runtime_reconcile_time_seconds_bucket{job="stowage-operator"}[5m])))
        labels: {quantile: "0.99"}
      - record: stowage:workqueue_queue_duration_seconds:histogram_quantile
        expr: >-
          histogram_quantile(0.99, sum without (instance, pod)
          (rate(workqueue_queue_duration_seconds_bucket{job="stowage-operator"}[5m])))
        labels: {quantile: "0.99"}

  - name: stowage-operator.alerts
    rules:
      # One series for each release: a healthy release does not hide one that is down.
      - alert: StowageOperatorDown
        expr: >-
          sum by (cluster, namespace, job) (up{job="stowage-operator"}) == 0
          or absent(up{job="stowage-operator"})
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: No stowage-operator answers{{ with $labels.namespace }} in {{ . }}{{ end }}.
          description: StatefulGroups keep running, but no member is repaired, scaled or updated, and Services do not follow a failover.
          runbook_url: docs/runbooks/StowageOperatorDown.md
      - alert: StowageReconcileErrors
        expr: >-
          sum by (cluster, job, controller) (rate(controller_runtime_reconcile_errors_total{job="stowage-operator"}[5m]))
          / sum by (cluster, job, controller) (rate(controller_runtime_reconcile_total{job="stowage-operator"}[5m])) > 0.1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Reconciles of StatefulGroups fail.
          description: '{{ $value | humanizePercentage }} of the reconciles of controller {{ $labels.controller }} end with an error.'
          runbook_url: docs/runbooks/StowageReconcileErrors.md
      - alert: StowageReconcileStuck
        expr: workqueue_longest_running_processor_seconds{job="stowage-operator"} > 300
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The reconcile of a StatefulGroup hangs.
          description: It has been running for {{ $value | humanizeDuration }}. The log names the group.
          runbook_url: docs/runbooks/StowageReconcileStuck.md
      - alert: StowageGroupQuorumLost
        expr: min by (cluster, namespace, exported_namespace, group) (stowage_shard_headroom_min{job="stowage-operator"}) < 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: A shard of {{ or $labels.exported_namespace $labels.namespace }}/{{ $labels.group }} has lost its quorum.
          description: '{{ $value | printf "%.0f" | reReplaceAll "^-" "" }} more of its members must be available.'
          runbook_url: docs/runbooks/StowageGroupQuorumLost.md
      - alert: StowageGroupNoLeader
        expr: max by (cluster, namespace, exported_namespace, group) (stowage_group_no_leader{job="stowage-operator"}) == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: A shard of {{ or $labels.exported_namespace $labels.namespace }}/{{ $labels.group }} has no leader.
          description: Its members run, but the leader's Service has no endpoint. The condition Available names the shard.
          runbook_url: docs/runbooks/StowageGroupNoLeader.md
      # This covers the outages that the two alerts above do not. New and hibernated groups have no headroom metric.
      - alert: StowageGroupUnavailable
        expr: |
          max by (cluster, namespace, exported_namespace, group) (stowage_group_condition{job="stowage-operator", type="Available"}) == 0
          and min by (cluster, namespace, exported_namespace, group) (stowage_shard_headroom_min{job="stowage-operator"}) >= 0
          unless max by (cluster, namespace, exported_namespace, group) (stowage_group_no_leader{job="stowage-operator"}) == 1
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Clients cannot write to {{ or $labels.exported_namespace $labels.namespace }}/{{ $labels.group }}.
          description: Enough members are running, but a shard does not serve. The condition Available names the cause.
          runbook_url: docs/runbooks/StowageGroupUnavailable.md
      - alert: StowageGroupDegraded
        expr: max by (cluster, namespace, exported_namespace, group) (stowage_group_condition{job="stowage-operator", type="Degraded"}) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: '{{ or $labels.exported_namespace $labels.namespace }}/{{ $labels.group }} is degraded.'
          description: Members stay unavailable or behind, or report a problem. The condition Degraded names them and the reason.
          runbook_url: docs/runbooks/StowageGroupDegraded.md
      - alert: StowageGroupRolloutStuck
        expr: max by (cluster, namespace, exported_namespace, group) (stowage_group_rollout_stuck{job="stowage-operator"}) == 1
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: A rollout of {{ or $labels.exported_namespace $labels.namespace }}/{{ $labels.group }} does not finish.
          description: The operator updates no further member until you fix the template or roll it back.
          runbook_url: docs/runbooks/StowageGroupRolloutStuck.md
      - alert: StowageGroupTemplateRejected
        expr: min by (cluster, namespace, exported_namespace, group) (stowage_group_condition{job="stowage-operator", type="TemplateValid"}) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The template of {{ or $labels.exported_namespace $labels.namespace }}/{{ $labels.group }} is refused.
          description: The pods keep their old revision until you fix the template.
          runbook_url: docs/runbooks/StowageGroupTemplateRejected.md
      - alert: StowageGroupBudgetConflict
        expr: max by (cluster, namespace, exported_namespace, group) (stowage_group_budgets_off{job="stowage-operator"}) == 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The PodDisruptionBudgets of {{ or $labels.exported_namespace $labels.namespace }}/{{ $labels.group }} are not in force.
          description: Another PodDisruptionBudget selects the same pods, or the disruption controller does not run. Updates and drains wait.
          runbook_url: docs/runbooks/StowageGroupBudgetConflict.md
      - alert: StowageGroupNotSpread
        expr: max by (cluster, namespace, exported_namespace, group) (stowage_group_skewed{job="stowage-operator"}) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: One node or zone can take {{ or $labels.exported_namespace $labels.namespace }}/{{ $labels.group }} down.
          description: It has too many of the group's voters or leaders, although they could be spread. The condition Spread names it.
          runbook_url: docs/runbooks/StowageGroupNotSpread.md
      - alert: StowageRoleProbesFail
        expr: sum by (cluster, job) (rate(stowage_role_probe_failures_total{job="stowage-operator"}[5m])) > 0.1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Members do not report their roles.
          description: '{{ $value | humanize }} role probes a second get no usable answer. The operator may not know which members lead.'
          runbook_url: docs/runbooks/StowageRoleProbesFail.md
      # The kube_cronjob metrics come from kube-state-metrics, which exports no labels of CronJobs by default. So the
      # rule selects CronJobs by name: GROUP-backup, or a recipe's own name in a namespace that has a StatefulGroup.
      - alert: StowageBackupOverdue
        expr: |
          time() - (
            max by (cluster, namespace, cronjob) (kube_cronjob_status_last_successful_time)
            or max by (cluster, namespace, cronjob) (kube_cronjob_created)
          ) > 24 * 3600
          and on (cluster, namespace, cronjob) (
            label_replace(max_over_time(stowage_group_shards{job="stowage-operator"}[15m]), "cronjob", "$1-backup", "group", "(.+)")
            or kube_cronjob_created{cronjob=~"(etcd|valkey|postgresql|zookeeper)-backup"}
              and on (cluster, namespace) max_over_time(stowage_group_shards{job="stowage-operator"}[15m])
          )
        for: 6h
        labels: {severity: warning}
        annotations:
          summary: The backup {{ $labels.namespace }}/{{ $labels.cronjob }} is overdue.
          description: The CronJob has not succeeded for {{ $value | humanizeDuration }}.
          runbook_url: docs/runbooks/StowageBackupOverdue.md
