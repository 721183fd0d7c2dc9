# Recording rules and alerts for stowage-scheduler, scraped as job "stowage-scheduler". Do not scrape it under the
# job name of kube-scheduler: an outage of kube-scheduler would then raise no alert. The label "namespace"
# identifies the release. Each alert has a page in docs/runbooks and cases in tests/monitoring.
groups:
  - name: stowage-scheduler.rules
    rules:
      # The quantiles that kubernetes-mixin records for kube-scheduler, here for this job.
      - record: stowage:scheduler_scheduling_attempt_duration_seconds:histogram_quantile
        expr: >-
          histogram_quantile(0.99, sum without (instance, pod, profile, result)
          (rate(scheduler_scheduling_attempt_duration_seconds_bucket{job="stowage-scheduler"}[5m])))
        labels: {quantile: "0.99"}
      - record: stowage:scheduler_scheduling_attempt_duration_seconds:histogram_quantile
        expr: >-
          histogram_quantile(0.5, sum without (instance, pod, profile, result)
          (rate(scheduler_scheduling_attempt_duration_seconds_bucket{job="stowage-scheduler"}[5m])))
        labels: {quantile: "0.5"}
      - record: stowage:scheduler_scheduling_algorithm_duration_seconds:histogram_quantile
        expr: >-
          histogram_quantile(0.99, sum without (instance, pod)
          (rate(scheduler_scheduling_algorithm_duration_seconds_bucket{job="stowage-scheduler"}[5m])))
        labels: {quantile: "0.99"}
      - record: stowage:scheduler_pod_scheduling_sli_duration_seconds:histogram_quantile
        expr: >-
          histogram_quantile(0.99, sum without (instance, pod, attempts)
          (rate(scheduler_pod_scheduling_sli_duration_seconds_bucket{job="stowage-scheduler"}[5m])))
        labels: {quantile: "0.99"}
      - record: stowage:scheduler_schedule_attempts:rate5m
        expr: >-
          sum by (cluster, namespace, job, result)
          (rate(scheduler_schedule_attempts_total{job="stowage-scheduler"}[5m]))
      # Only the leader counts: a standby reports every pending pod as active.
      - record: stowage:scheduler_pending_pods:max
        expr: >-
          max by (cluster, namespace, job, queue) (scheduler_pending_pods{job="stowage-scheduler"}
          unless on (cluster, namespace, job, instance)
          leader_election_master_status{job="stowage-scheduler"} == 0)
      - record: stowage:packing_utilisation:ratio
        expr: >-
          sum by (cluster, namespace, job, resource)
          (stowage_packing_requested{job="stowage-scheduler", state="used"})
          / (sum by (cluster, namespace, job, resource)
          (stowage_packing_allocatable{job="stowage-scheduler", state="used"}) > 0)

  - name: stowage-scheduler.alerts
    rules:
      # One series for each release: a healthy release does not hide one that is down.
      - alert: StowageSchedulerDown
        expr: >-
          sum by (cluster, namespace, job) (up{job="stowage-scheduler"}) == 0
          or absent(up{job="stowage-scheduler"})
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: No stowage-scheduler answers{{ with $labels.namespace }} in {{ . }}{{ end }}.
          description: New pods with its schedulerName stay pending. Prometheus has reached none of its replicas for five minutes.
          runbook_url: docs/runbooks/StowageSchedulerDown.md
      - alert: StowageSchedulingErrors
        expr: >-
          sum by (cluster, namespace, job) (stowage:scheduler_schedule_attempts:rate5m{result="error"})
          / sum by (cluster, namespace, job) (stowage:scheduler_schedule_attempts:rate5m) > 0.05
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: More than 5 % of scheduling attempts end with an error.
          description: '{{ $value | humanizePercentage }} of the attempts fail. Pods that fit on no node do not count.'
          runbook_url: docs/runbooks/StowageSchedulingErrors.md
      - alert: StowagePodsPendingActive
        expr: >-
          stowage:scheduler_pending_pods:max{queue="active"} > 0
          and on (cluster, namespace, job)
          sum by (cluster, namespace, job) (stowage:scheduler_schedule_attempts:rate5m) == 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: Pods are ready to be scheduled, but the scheduler tries none.
          description: '{{ $value }} pods wait in the active queue, and no attempt has been made for five minutes.'
          runbook_url: docs/runbooks/StowagePodsPendingActive.md
      - alert: StowageUnschedulableGrowing
        expr: >-
          stowage:scheduler_pending_pods:max{queue="unschedulable"} > 10
          and stowage:scheduler_pending_pods:max{queue="unschedulable"}
          - stowage:scheduler_pending_pods:max{queue="unschedulable"} offset 30m > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: More and more pods fit on no node.
          description: '{{ $value }} pods are unschedulable. Half an hour ago there were fewer.'
          runbook_url: docs/runbooks/StowageUnschedulableGrowing.md
      - alert: StowageSLISlow
        expr: stowage:scheduler_pod_scheduling_sli_duration_seconds:histogram_quantile{quantile="0.99"} > 5
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: One pod in a hundred waits more than five seconds for its node.
          description: The slowest percent of pods takes {{ $value | humanizeDuration }} from the first attempt until the binding.
          runbook_url: docs/runbooks/StowageSLISlow.md
      - alert: StowageBindFailures
        expr: >-
          sum by (cluster, namespace, job) (rate(scheduler_async_api_call_execution_total{job="stowage-scheduler",
          call_type="pod_binding", result="error"}[5m]))
          / sum by (cluster, namespace, job) (rate(scheduler_async_api_call_execution_total{job="stowage-scheduler",
          call_type="pod_binding"}[5m])) > 0.05
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: More than 5 % of bindings fail.
          description: '{{ $value | humanizePercentage }} of the bindings fail. Another scheduler may handle the same pods.'
          runbook_url: docs/runbooks/StowageBindFailures.md
      - alert: StowageNodeFailsPods
        expr: sum by (cluster, namespace, job) (stowage_nodes_failing_pods{job="stowage-scheduler"}) > 0
        labels: {severity: warning}
        annotations:
          summary: Pods fail on a node but run on others.
          description: 'Pods fail on {{ $value }} nodes soon after they are bound. The events PodsFailOnNode name the nodes.'
          runbook_url: docs/runbooks/StowageNodeFailsPods.md
      - alert: StowageSchedulersCollide
        expr: max by (cluster, namespace, job, scheduler) (increase(stowage_scheduler_rejected_pods_total{job="stowage-scheduler"}[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: Kubelets reject pods on nodes that two schedulers share.
          description: Two schedulers have probably given away the same capacity. kubectl stowage check names the pods and the fix.
          runbook_url: docs/runbooks/StowageSchedulersCollide.md
      - alert: StowageFeatureDegraded
        expr: max by (cluster, namespace, job, feature) (stowage_feature_degraded{job="stowage-scheduler"}) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: A feature of stowage-scheduler is off or limited.
          description: >-
            {{ if match "^eviction-webhook" $labels.feature }}The eviction webhook does not work, so drains can evict the last ready pod of a Deployment.
            {{- else }}The scheduler cannot read or write a resource that {{ $labels.feature }} needs.{{ end }}
          runbook_url: docs/runbooks/StowageFeatureDegraded.md
      - alert: StowagePodsQuarantined
        expr: sum by (cluster, namespace, job) (increase(stowage_scheduler_pods_quarantined_total{job="stowage-scheduler"}[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: The scheduler has set pods aside.
          description: An exception occurred repeatedly while it handled one pod. This is a bug in Stowage.
          runbook_url: docs/runbooks/StowagePodsQuarantined.md
      - alert: StowageCacheDrift
        expr: sum by (cluster, namespace, job) (increase(stowage_cache_drifts_total{job="stowage-scheduler"}[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: The scheduler's cached totals of a node are wrong.
          description: The scheduler may overfill the node or leave it empty. This is a bug in Stowage.
          runbook_url: docs/runbooks/StowageCacheDrift.md
      - alert: StowageConfigRejected
        expr: min by (cluster, namespace, job) (stowage_config_last_reload_successful{job="stowage-scheduler"}) == 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: 'stowage-scheduler refuses its configuration file.'
          description: The last valid configuration stays in use.
          runbook_url: docs/runbooks/StowageConfigRejected.md
      - alert: StowageEmptyNodesStay
        expr: max by (cluster, namespace, job) (stowage_rebalancer_paused{job="stowage-scheduler", reason="empty_nodes"}) == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: Emptied nodes are not removed.
          description: The rebalancer has paused for an hour. Its moves save nothing until an autoscaler removes the empty nodes.
          runbook_url: docs/runbooks/StowageEmptyNodesStay.md
      # It counts nodes: one incident can fail many moves of a node, and a refused dry run starts none.
      - alert: StowageMovesFail
        expr: >-
          sum by (cluster, namespace, job) (increase(stowage_rebalancer_nodes_total{job="stowage-scheduler", result="failed"}[2h])) >= 3
          > sum by (cluster, namespace, job) (increase(stowage_rebalancer_nodes_total{job="stowage-scheduler", result="emptied"}[2h]))
        labels: {severity: warning}
        annotations:
          summary: The rebalancer's moves keep failing.
          description: 'It gave up on a node {{ $value | printf "%.0f" }} times in two hours. The events RebalanceFailed say why.'
          runbook_url: docs/runbooks/StowageMovesFail.md
      - alert: StowagePodsMissingAfterMoves
        expr: max by (cluster, namespace, job) (stowage_rebalancer_missing_pods{job="stowage-scheduler"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Pods are missing after the rebalancer's moves.
          description: >-
            {{ $value }} evicted pods have no ready replacement. After a failed move, one pod moves at a time until a move succeeds.
            kubectl stowage rebalance lists the pods.
          runbook_url: docs/runbooks/StowagePodsMissingAfterMoves.md
      - alert: StowageReleasedPodsStay
        expr: max by (cluster, namespace, job) (stowage_start_first_overdue_pods{job="stowage-scheduler"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Released pods are not given back to their ReplicaSets.
          description: '{{ $value }} released pods have outlasted their time, and no rollout ends them. kubectl stowage rebalance lists them.'
          runbook_url: docs/runbooks/StowageReleasedPodsStay.md
      # The self-test writes nothing, so it passes while the scheduler cannot annotate pods.
      - alert: StowageEvictionWebhookErrors
        expr: sum by (cluster, namespace, job) (increase(stowage_eviction_webhook_requests_total{job="stowage-scheduler", result="error"}[30m])) > 0
        labels: {severity: warning}
        annotations:
          summary: The eviction webhook allows evictions because of errors.
          description: Drains can evict the last ready pod of a Deployment. The events NotHeld have the errors.
          runbook_url: docs/runbooks/StowageEvictionWebhookErrors.md
      - alert: StowageRebalancerStopped
        expr: max by (cluster, namespace, job) (stowage_rebalancer_paused{job="stowage-scheduler", reason="max_unavailable"}) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The rebalancer has stopped, because maxUnavailable pods are missing.
          description: It continues when one of them is back or no longer wanted. kubectl stowage rebalance lists the pods.
          runbook_url: docs/runbooks/StowageRebalancerStopped.md
      - alert: StowageRebalancerWaitsForNodes
        expr: max by (cluster, namespace, job) (stowage_rebalancer_paused{job="stowage-scheduler", reason="nodes_not_ready"}) == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The rebalancer has paused, because many nodes are not ready.
          description: More than three nodes, and more than a tenth of all, are not ready. It continues when they are ready or deleted.
          runbook_url: docs/runbooks/StowageRebalancerWaitsForNodes.md
      # A missing permission counts once for each plan. The other causes count at least once a minute while they last.
      - alert: StowageRebalancerErrors
        expr: >-
          sum by (cluster, namespace, job, cause) (increase(stowage_rebalancer_errors_total{job="stowage-scheduler", cause!="permission"}[5m])) > 0
          or sum by (cluster, namespace, job, cause) (increase(stowage_rebalancer_errors_total{job="stowage-scheduler", cause="permission"}[1h])) >= 2
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'The rebalancer keeps failing, with the cause {{ $labels.cause }}.'
          description: It empties nodes slowly or not at all, and keeps trying. The leader's log has the errors.
          runbook_url: docs/runbooks/StowageRebalancerErrors.md
      - alert: StowagePodGroupPartlyBound
        expr: max by (cluster, namespace, job, gang_namespace, gang) (stowage_scheduler_pod_group_idle_requests{job="stowage-scheduler", resource="pods"}) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: 'The gang {{ $labels.gang_namespace }}/{{ $labels.gang }} has {{ $value }} pods on nodes, fewer than its minimum.'
          description: >-
            These pods may be idle until the others get nodes. They hold
            {{- range printf "max by (resource) (stowage_scheduler_pod_group_idle_requests{gang_namespace=%q, gang=%q})" $labels.gang_namespace $labels.gang | query | sortByLabel "resource" }}
            {{ .Labels.resource }}={{ .Value | humanize }}{{ end }}.
          runbook_url: docs/runbooks/StowagePodGroupPartlyBound.md
      - alert: StowageDeviceConflict
        expr: sum by (cluster, namespace, job) (increase(stowage_scheduler_device_conflicts_total{job="stowage-scheduler", outcome="bound"}[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: A device was allocated twice.
          description: Another scheduler has allocated a device of a pod that Stowage has bound. The events DeviceConflict name the pod and the device.
          runbook_url: docs/runbooks/StowageDeviceConflict.md
