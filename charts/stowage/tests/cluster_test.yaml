suite: API priority, NetworkPolicy, monitoring and quota
templates: [flowschemas.yaml, network_policy.yaml, monitoring.yaml, metrics_reader.yaml, roles.yaml, quota.yaml]
release: {name: stowage, namespace: stowage-system}
tests:
- it: gives Leases the highest of its API priority levels
  template: flowschemas.yaml
  asserts:
  - hasDocuments: {count: 4}
  - equal: {path: spec.priorityLevelConfiguration.name, value: leader-election}
    documentIndex: 0
  - equal: {path: spec.matchingPrecedence, value: 200}
    documentIndex: 0
  - equal: {path: spec.priorityLevelConfiguration.name, value: workload-high}
    documentIndex: 1
  - equal: {path: spec.matchingPrecedence, value: 1000}
    documentIndex: 1
- it: creates no NetworkPolicy by default
  template: network_policy.yaml
  asserts:
  - hasDocuments: {count: 0}
- it: allows the given clients to reach one port
  template: network_policy.yaml
  documentIndex: 0
  set:
    networkPolicy:
      enabled: true
      ingressFrom: [{namespaceSelector: {}}]
      egress: [{ports: [{port: 6443}]}]
  asserts:
  - equal: {path: spec.policyTypes, value: [Ingress, Egress]}
  - equal: {path: "spec.ingress[0].ports", value: [{port: https, protocol: TCP}]}
  - equal: {path: "spec.ingress[0].from[0]", value: {namespaceSelector: {}}}
  - equal: {path: spec.egress, value: [{ports: [{port: 6443}]}]}
- it: allows all egress by default, also in a namespace that denies it
  template: network_policy.yaml
  set: {networkPolicy.enabled: true}
  asserts:
  - hasDocuments: {count: 3}
  - equal: {path: spec.policyTypes, value: [Ingress, Egress]}
  - equal: {path: spec.egress, value: [{}]}
- it: allows the pod of helm test to connect
  template: network_policy.yaml
  documentIndex: 0
  set: {networkPolicy: {enabled: true, ingressFrom: [{namespaceSelector: {}}]}}
  asserts:
  - equal: {path: 'spec.ingress[0].from[1].podSelector.matchLabels["app.kubernetes.io/component"]', value: test}
  - lengthEqual: {path: "spec.ingress[0].from", count: 2}
- it: allows no other clients without a test
  template: network_policy.yaml
  documentIndex: 0
  set: {tests.enabled: false, networkPolicy: {enabled: true, ingressFrom: [{namespaceSelector: {}}]}}
  asserts:
  - equal: {path: "spec.ingress[0].from", value: [{namespaceSelector: {}}]}
- it: skips monitors whose CustomResourceDefinition is missing
  template: monitoring.yaml
  set: {metrics.serviceMonitor.enabled: true, metrics.prometheusRule.enabled: true}
  asserts:
  - hasDocuments: {count: 0}
- it: creates monitors if their CustomResourceDefinition is installed
  template: monitoring.yaml
  capabilities: {apiVersions: [monitoring.coreos.com/v1/ServiceMonitor]}
  set: {metrics.serviceMonitor.enabled: true, metrics.prometheusRule.enabled: true}
  asserts:
  - hasDocuments: {count: 2}
  - isKind: {of: ServiceMonitor}
- it: fails with failIfMissing if the CustomResourceDefinition is missing
  template: monitoring.yaml
  set: {metrics.prometheusRule.enabled: true, metrics.prometheusRule.renderMode: failIfMissing}
  asserts:
  - failedTemplate: {errorPattern: "monitoring.coreos.com/v1/PrometheusRule is not installed: install its CustomResourceDefinition"}
- it: lets a PodMonitor use a token from a Secret
  template: monitoring.yaml
  documentIndex: 0
  set:
    metrics.podMonitor.enabled: true
    metrics.podMonitor.renderMode: alwaysRender
    metrics.podMonitor.authorization: {credentials: {name: token, key: token}}
  asserts:
  - isKind: {of: PodMonitor}
  - equal: {path: "spec.podMetricsEndpoints[0].authorization.credentials.name", value: token}
  - notExists: {path: "spec.podMetricsEndpoints[0].bearerTokenFile"}
- it: keeps the token file without readerToken
  template: monitoring.yaml
  set: {metrics.serviceMonitor: {enabled: true, renderMode: alwaysRender}}
  asserts:
  - equal: {path: "spec.endpoints[*].bearerTokenFile", value: /var/run/secrets/kubernetes.io/serviceaccount/token}
  - notExists: {path: "spec.endpoints[*].authorization"}
- it: creates no token by default
  template: metrics_reader.yaml
  asserts:
  - hasDocuments: {count: 0}
- it: prefers the user's credentials to the chart's token
  template: monitoring.yaml
  set:
    metrics.readerToken: true
    metrics.serviceMonitor: {enabled: true, renderMode: alwaysRender, authorization: {credentials: {name: mine, key: token}}}
  asserts:
  - equal: {path: "spec.endpoints[*].authorization.credentials.name", value: mine}
- it: creates the reader's role for its token, even without readerRole
  template: roles.yaml
  set: {metrics: {readerToken: true, readerRole: false}, rbac.aggregate: false}
  asserts:
  - equal: {path: rules, value: [{nonResourceURLs: [/metrics, /metrics/slis], verbs: [get]}]}
- it: binds no role to the reader without rbac.create
  template: metrics_reader.yaml
  set: {metrics.readerToken: true, rbac.create: false}
  asserts:
  - hasDocuments: {count: 2}
  - notExists: {path: roleRef}
- it: verifies certificates if a CA is given
  template: monitoring.yaml
  documentSelector: {path: metadata.name, value: stowage-operator}
  set:
    metrics.serviceMonitor:
      enabled: true
      renderMode: alwaysRender
      tlsConfig: {ca: {secret: {name: stowage-ca, key: ca.crt}}}
  asserts:
  - equal:
      path: "spec.endpoints[0].tlsConfig"
      value: {ca: {secret: {name: stowage-ca, key: ca.crt}}, serverName: stowage-operator.stowage-system.svc}
- it: keeps the user's labels on monitors
  template: monitoring.yaml
  documentSelector: {path: metadata.name, value: stowage-operator}
  set:
    metrics.serviceMonitor: {enabled: true, renderMode: alwaysRender, labels: {app.kubernetes.io/instance: prometheus}}
  asserts:
  - equal: {path: 'metadata.labels["app.kubernetes.io/instance"]', value: prometheus}
  - equal: {path: 'spec.selector.matchLabels["app.kubernetes.io/instance"]', value: stowage}
- it: skips verification with other TLS settings
  template: monitoring.yaml
  documentSelector: {path: metadata.name, value: stowage-operator}
  set: {metrics.serviceMonitor: {enabled: true, renderMode: alwaysRender, tlsConfig: {minVersion: TLS13}}}
  asserts:
  - equal: {path: "spec.endpoints[0].tlsConfig", value: {insecureSkipVerify: true, minVersion: TLS13}}
- it: skips verification without a CA
  template: monitoring.yaml
  documentSelector: {path: metadata.name, value: stowage-operator}
  set: {metrics.serviceMonitor: {enabled: true, renderMode: alwaysRender}}
  asserts:
  - equal: {path: "spec.endpoints[0].tlsConfig", value: {insecureSkipVerify: true}}
- it: omits alerts about resources that the scheduler may not read
  template: monitoring.yaml
  documentSelector: {path: metadata.name, value: stowage-scheduler}
  set: {scheduler.rbac: {preemption: false, volumes: false}, metrics.prometheusRule: {enabled: true, renderMode: alwaysRender}}
  asserts:
  - matchRegex:
      path: "$.spec.groups[*].rules[?(@.alert == 'StowageFeatureDegraded')].expr"
      pattern: 'stowage_feature_degraded\{feature!~"preemption\|volumes-\.\*",job='
- it: changes alerts by name and adds the URLs of runbooks
  template: monitoring.yaml
  documentSelector: {path: metadata.name, value: stowage-operator}
  set:
    metrics.prometheusRule:
      enabled: true
      renderMode: alwaysRender
      runbooks: https://example.org/
      alerts:
        StowageOperatorDown: {for: 1h, severity: page}
        StowageReconcileErrors: {enabled: false}
  asserts:
  - equal: {path: "spec.groups[1].rules[0].alert", value: StowageOperatorDown}
  - equal: {path: "spec.groups[1].rules[0].for", value: 1h}
  - equal: {path: "spec.groups[1].rules[0].labels", value: {severity: page}}
  - equal: {path: "spec.groups[1].rules[0].annotations.runbook_url", value: https://example.org/docs/runbooks/StowageOperatorDown.md}
  - equal: {path: "spec.groups[1].rules[1].alert", value: StowageReconcileStuck}
- it: adds no runbook URLs without metrics.prometheusRule.runbooks
  template: monitoring.yaml
  documentSelector: {path: metadata.name, value: stowage-operator}
  set: {metrics.prometheusRule: {enabled: true, renderMode: alwaysRender}}
  asserts:
  - exists: {path: "spec.groups[1].rules[0].annotations.summary"}
  - notExists: {path: "spec.groups[1].rules[0].annotations.runbook_url"}
- it: omits the scheduler's alerts if it is disabled
  template: monitoring.yaml
  set:
    scheduler.enabled: false
    metrics.dashboards.enabled: true
    metrics.prometheusRule: {enabled: true, renderMode: alwaysRender, alerts: {StowageSchedulerDown: {for: 1h}}}
  asserts:
  - hasDocuments: {count: 3}
  - equal: {path: metadata.name, value: stowage-common}
    documentIndex: 0
  - equal: {path: metadata.name, value: stowage-operator}
    documentIndex: 1
  - equal: {path: metadata.name, value: stowage-dashboard-operator}
    documentIndex: 2
- it: omits the operator's alerts if it is disabled
  template: monitoring.yaml
  set:
    operator.enabled: false
    metrics.dashboards.enabled: true
    metrics.prometheusRule: {enabled: true, renderMode: alwaysRender}
  asserts:
  - hasDocuments: {count: 3}
  - equal: {path: metadata.name, value: stowage-common}
    documentIndex: 0
  - equal: {path: metadata.name, value: stowage-scheduler}
    documentIndex: 1
  - equal: {path: metadata.name, value: stowage-dashboard-scheduler}
    documentIndex: 2
- it: rejects the name of an unknown alert
  template: monitoring.yaml
  set: {metrics.prometheusRule: {enabled: true, renderMode: alwaysRender, alerts: {StowageSlow: {for: 1h}}}}
  asserts:
  - failedTemplate: {errorPattern: "metrics.prometheusRule.alerts.StowageSlow: there is no such alert"}
- it: labels dashboards for Grafana's sidecar
  template: monitoring.yaml
  set: {metrics.dashboards: {enabled: true, namespace: observe, annotations: {grafana_folder: Stowage}}}
  asserts:
  - hasDocuments: {count: 2}
  - isKind: {of: ConfigMap}
  - equal: {path: metadata.namespace, value: observe}
  - equal: {path: metadata.annotations.grafana_folder, value: Stowage}
  - equal: {path: metadata.labels.grafana_dashboard, value: "1"}
- it: creates a ResourceQuota for critical pods
  template: quota.yaml
  asserts:
  - equal: {path: spec.hard.pods, value: "100"}
  - equal: {path: "spec.scopeSelector.matchExpressions[0].values", value: [system-cluster-critical]}
- it: creates no ResourceQuota in kube-system
  template: quota.yaml
  release: {namespace: kube-system}
  asserts:
  - hasDocuments: {count: 0}
- it: creates no ResourceQuota for other priority classes
  template: quota.yaml
  set: {priorityClassName: ""}
  asserts:
  - hasDocuments: {count: 0}
