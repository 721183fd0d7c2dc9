# Gives the backup's CronJob the group's client certificate. ../../backup/backups.sh also applies this patch.
- op: add
  path: /spec/jobTemplate/spec/template/spec/volumes/-
  value: {name: tls, secret: {secretName: etcd-tls}}
- op: add
  path: /spec/jobTemplate/spec/template/spec/containers/0/volumeMounts/-
  value: {name: tls, mountPath: /etc/etcd-tls, readOnly: true}
- {op: add, path: /spec/jobTemplate/spec/template/spec/containers/0/args/-, value: --etcd-scheme=https}
- {op: add, path: /spec/jobTemplate/spec/template/spec/containers/0/args/-, value: --etcd-ca-file=/etc/etcd-tls/ca.crt}
- {op: add, path: /spec/jobTemplate/spec/template/spec/containers/0/args/-, value: --etcd-cert-file=/etc/etcd-tls/tls.crt}
- {op: add, path: /spec/jobTemplate/spec/template/spec/containers/0/args/-, value: --etcd-key-file=/etc/etcd-tls/tls.key}
