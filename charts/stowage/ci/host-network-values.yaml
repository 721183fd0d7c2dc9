# On nodes of the control plane, before there is a network of pods: until then they are not ready. Not for a namespace that is
# restricted. The port is the node's: kube-scheduler has 10259.
scheduler:
  port: 10359
  extraPodSpec: {hostNetwork: true, dnsPolicy: ClusterFirstWithHostNet}
  nodeSelector: {node-role.kubernetes.io/control-plane: ""}
  tolerations:
  - {key: node-role.kubernetes.io/control-plane, operator: Exists, effect: NoSchedule}
  - {key: node.kubernetes.io/not-ready, operator: Exists, effect: NoSchedule}
operator:
  enabled: false
crds: {install: false}
