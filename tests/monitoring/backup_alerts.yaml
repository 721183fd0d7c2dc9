# Cases for StowageBackupOverdue. They span more than a day, so they have a longer evaluation interval.
rule_files:
  - ../../charts/stowage/files/rules/operator.yaml
evaluation_interval: 30m

tests:
  - name: only overdue backups of StatefulGroups fire
    interval: 30m
    input_series:
      - {series: 'stowage_group_shards{job="stowage-operator", namespace="shop", group="orders"}', values: '1x64'}
      - {series: 'stowage_group_shards{job="stowage-operator", namespace="shop", group="cache"}', values: '1x64'}
      # This backup succeeded once.
      - {series: 'kube_cronjob_created{namespace="shop", cronjob="orders-backup"}', values: '0x64'}
      - {series: 'kube_cronjob_status_last_successful_time{namespace="shop", cronjob="orders-backup"}', values: '1800x64'}
      # This one has never succeeded.
      - {series: 'kube_cronjob_created{namespace="shop", cronjob="valkey-backup"}', values: '0x64'}
      # The second run of this one takes four hours.
      - {series: 'kube_cronjob_created{namespace="shop", cronjob="cache-backup"}', values: '0x64'}
      - {series: 'kube_cronjob_status_last_successful_time{namespace="shop", cronjob="cache-backup"}', values: '0x55 100800x8'}
      # These do not belong to a StatefulGroup.
      - {series: 'kube_cronjob_created{namespace="shop", cronjob="wiki-backup"}', values: '0x64'}
      - {series: 'kube_cronjob_created{namespace="kube-system", cronjob="etcd-backup"}', values: '0x64'}
    promql_expr_test:
      - {expr: 'ALERTS{alertname="StowageBackupOverdue", alertstate="firing"}', eval_time: 29h, exp_samples: []}
      - expr: 'ALERTS{alertname="StowageBackupOverdue", alertstate="firing"}'
        eval_time: 32h
        exp_samples:
          - {labels: 'ALERTS{alertname="StowageBackupOverdue", alertstate="firing", cronjob="orders-backup", namespace="shop", severity="warning"}', value: 1}
          - {labels: 'ALERTS{alertname="StowageBackupOverdue", alertstate="firing", cronjob="valkey-backup", namespace="shop", severity="warning"}', value: 1}
