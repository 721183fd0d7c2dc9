# Alerts for both stowage-scheduler and stowage-operator, selected by their jobs. Each alert has a page in
# docs/runbooks and cases in tests/monitoring.
groups:
  - name: stowage.alerts
    rules:
      - alert: StowageNoLeader
        expr: >-
          sum by (cluster, namespace, job, name)
          (leader_election_master_status{job=~"stowage-scheduler|stowage-operator"}) == 0
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: No replica of {{ $labels.job }} leads.
          description: No replica holds the lease {{ $labels.name }}, so none of them schedules or reconciles.
          runbook_url: docs/runbooks/StowageNoLeader.md
      - alert: StowageTwoLeaders
        expr: >-
          sum by (cluster, namespace, job, name)
          (leader_election_master_status{job=~"stowage-scheduler|stowage-operator"}) > 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: '{{ $value }} replicas of {{ $labels.job }} report that they lead.'
          description: The replicas use different leases, or one of them hangs and reports an old state.
          runbook_url: docs/runbooks/StowageTwoLeaders.md
      - alert: StowageAPIThrottled
        expr: >-
          sum by (cluster, namespace, job)
          (rate(rest_client_requests_total{job=~"stowage-scheduler|stowage-operator", code="429"}[5m])) > 0.1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The API server throttles {{ $labels.job }}.
          description: 'The API server rejects {{ $value | humanize }} requests a second with HTTP 429.'
          runbook_url: docs/runbooks/StowageAPIThrottled.md
      - alert: StowageWatchStale
        expr: >-
          max by (cluster, namespace, job, instance, resource)
          (time() - stowage_watch_last_contact_timestamp_seconds{job=~"stowage-scheduler|stowage-operator"}
          and stowage_watch_synced{job=~"stowage-scheduler|stowage-operator"} == 1) > 180
        for: 1m
        labels: {severity: warning}
        annotations:
          summary: A watch of {{ $labels.job }} is silent.
          description: For {{ $value | humanizeDuration }} the watch of {{ $labels.resource }} has received neither an event nor a bookmark.
          runbook_url: docs/runbooks/StowageWatchStale.md
      - alert: StowageObjectsSkipped
        expr: >-
          sum by (cluster, namespace, job, resource)
          (increase(stowage_watch_bad_objects_total{job=~"stowage-scheduler|stowage-operator"}[30m])) > 0
          or sum by (cluster, namespace, job, resource)
          (stowage_watch_bad_objects_total{job=~"stowage-scheduler|stowage-operator"}
          unless stowage_watch_bad_objects_total offset 30m) > 0
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.job }} cannot decode some {{ $labels.resource }}.'
          description: The program skips these objects, or uses their last readable version. The log names them.
          runbook_url: docs/runbooks/StowageObjectsSkipped.md
      - alert: StowageCertExpiring
        expr: >-
          stowage_serving_certificate_not_after_seconds{job=~"stowage-scheduler|stowage-operator"} - time() < 604800
          or label_replace(stowage_eviction_webhook_certificate_not_after_seconds{job="stowage-scheduler"},
          "certificate", "eviction-webhook", "", "") - time() < 604800
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The {{ or $labels.certificate "serving" }} certificate of {{ $labels.instance }} expires soon.
          description: It expires in {{ $value | humanizeDuration }}.
          runbook_url: docs/runbooks/StowageCertExpiring.md
      - alert: StowageCrashLooping
        expr: changes(process_start_time_seconds{job=~"stowage-scheduler|stowage-operator"}[30m]) > 2
        labels: {severity: warning}
        annotations:
          summary: '{{ $labels.instance }} keeps restarting.'
          description: '{{ $labels.job }} has restarted {{ $value }} times in half an hour.'
          runbook_url: docs/runbooks/StowageCrashLooping.md
      - alert: StowageMetricsDropped
        expr: >-
          sum by (cluster, namespace, job)
          (increase(stowage_metrics_dropped_total{job=~"stowage-scheduler|stowage-operator"}[15m])) > 0
        for: 15m
        labels: {severity: info}
        annotations:
          summary: '{{ $labels.job }} drops measurements, so dashboards are incomplete.'
          description: There are more than 2,000 StatefulGroups, a metric has reached 2,000 label sets, or a value was not a number.
          runbook_url: docs/runbooks/StowageMetricsDropped.md
