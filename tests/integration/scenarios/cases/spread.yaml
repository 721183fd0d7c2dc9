# Topology spreading.
- name: spread-over-zones
  shows: maxSkew 1 leaves only the zone with the fewest pods.
  steps:
  - nodes: {n1: {labels: {zone: a}}, n2: {labels: {zone: b}}}
  - pods:
      w1: {on: n1, labels: {app: web}}
      p: {labels: {app: web}, spec: {topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: web}}}]}}
  - expect: {p: n2}

- name: spread-skew-reached
  shows: The zone with room is not the zone that may take another; a zone that is full counts all the same.
  steps:
  - nodes: {n1: {labels: {zone: a}}, n2: {labels: {zone: b}, room: {cpu: 1}}}
  - pods:
      w1: {on: n1, labels: {app: web}}
      full: {on: n2, asks: {cpu: 1}}
      p: {labels: {app: web}, asks: {cpu: 1}, spec: {topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: web}}}]}}
  - expect:
      p: "0/2 nodes are available: 1 Insufficient cpu, 1 node(s) didn't match pod topology spread constraints. preemption: 0/2 nodes are available: 2 No preemption victims found for incoming pod."

- name: spread-missing-key
  shows: A node without the key takes no pod of the constraint and is told apart.
  steps:
  - nodes: {n1: {}, n2: {}}
  - pods:
      p: {labels: {app: web}, spec: {topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: web}}}]}}
  - expect:
      p: "0/2 nodes are available: 2 node(s) didn't match pod topology spread constraints (missing required label). preemption: 0/2 nodes are available: 2 Preemption is not helpful for scheduling."

- name: spread-min-domains
  shows: With fewer domains than minDomains the smallest counts as empty.
  steps:
  - nodes: {n1: {labels: {zone: a}}, n2: {labels: {zone: b}}}
  - pods:
      w1: {on: n1, labels: {app: web}}
      w2: {on: n2, labels: {app: web}}
      p: {labels: {app: web}, spec: {topologySpreadConstraints: [{maxSkew: 1, minDomains: 3, topologyKey: zone, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: web}}}]}}
  - until:
      p: "0/2 nodes are available: 2 node(s) didn't match pod topology spread constraints. preemption: 0/2 nodes are available: 2 No preemption victims found for incoming pod."
  - nodes: {n3: {labels: {zone: c}}}
  - expect: {p: n3}

- name: spread-node-taints-policy
  shows: With nodeTaintsPolicy Honor a tainted zone is no domain; with Ignore its emptiness holds the others back.
  steps:
  - nodes: {n1: {labels: {zone: a}}, n2: {labels: {zone: b}, taints: [{key: a, effect: NoSchedule}]}}
  - pods:
      w1: {on: n1, labels: {app: web}}
      honor: {labels: {app: web}, spec: {topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, nodeTaintsPolicy: Honor, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: web}}}]}}
  - until: {honor: n1}
  - pods:
      ignore: {labels: {app: web}, spec: {topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: web}}}]}}
  - expect:
      honor: n1
      ignore: "0/2 nodes are available: 1 node(s) didn't match pod topology spread constraints, 1 node(s) had untolerated taint(s). preemption: 0/2 nodes are available: 1 No preemption victims found for incoming pod, 1 Preemption is not helpful for scheduling."

- name: spread-node-affinity-policy
  shows: Zones that the pod's own selector excludes are no domains, unless nodeAffinityPolicy says Ignore.
  steps:
  - nodes: {n1: {labels: {zone: a, pool: x}}, n2: {labels: {zone: b}}}
  - pods:
      w1: {on: n1, labels: {app: web}}
      honor: {labels: {app: web}, spec: {nodeSelector: {pool: x}, topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: web}}}]}}
  - until: {honor: n1}
  - pods:
      ignore: {labels: {app: web}, spec: {nodeSelector: {pool: x}, topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, nodeAffinityPolicy: Ignore, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: web}}}]}}
  - expect:
      honor: n1
      ignore: "0/2 nodes are available: 1 node(s) didn't match Pod's node affinity/selector, 1 node(s) didn't match pod topology spread constraints. preemption: 0/2 nodes are available: 1 No preemption victims found for incoming pod, 1 Preemption is not helpful for scheduling."

- name: spread-match-label-keys
  shows: Pods of another revision do not count.
  steps:
  - nodes: {n1: {labels: {zone: a}}, n2: {labels: {zone: b}}}
  - pods:
      old: {on: n2, labels: {app: web, rev: "1"}}
      new: {on: n1, labels: {app: web, rev: "2"}}
      p: {labels: {app: web, rev: "2"}, spec: {topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule, matchLabelKeys: [rev], labelSelector: {matchLabels: {app: web}}}]}}
  - expect: {p: n2}

- name: spread-leaves-out-terminating-pods
  shows: Pods that are being deleted do not count as spread.
  steps:
  - nodes: {n1: {labels: {zone: a}}, n2: {labels: {zone: b}, unschedulable: true}}
  - pods: {w1: {on: n1, labels: {app: web}, grace: 300}}
  - delete: {kind: Pod, name: w1}
  - pods:
      p: {labels: {app: web}, spec: {topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: web}}}]}}
  - expect: {p: n1}

- name: spread-woken-when-one-leaves
  shows: A pod less in the fullest zone wakes the one that waits.
  steps:
  - nodes: {n1: {labels: {zone: a}}, n2: {labels: {zone: b}, unschedulable: true}}
  - pods:
      w1: {on: n1, labels: {app: web}}
      p: {labels: {app: web}, spec: {topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: web}}}]}}
  - until:
      p: "0/2 nodes are available: 1 node(s) didn't match pod topology spread constraints, 1 node(s) were unschedulable. preemption: 0/2 nodes are available: 1 No preemption victims found for incoming pod, 1 Preemption is not helpful for scheduling."
  - delete: {kind: Pod, name: w1}
  - expect: {p: n1}

- name: spread-over-zones-and-hosts
  shows: Two constraints at once; a node must meet both.
  steps:
  - nodes: {n1: {labels: {zone: a}}, n2: {labels: {zone: a}}, n3: {labels: {zone: b}}, n4: {labels: {zone: b}}}
  - pods:
      w1: {on: n1, labels: {app: web}}
      w2: {on: n3, labels: {app: web}}
      w3: {on: n2, labels: {app: web}}
      p: {labels: {app: web}, spec: {topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: web}}}, {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: web}}}]}}
  - expect: {p: n4}

- name: spread-of-a-pod-that-does-not-match-itself
  shows: The pod's own labels decide whether it adds to the skew.
  steps:
  - nodes: {n1: {labels: {zone: a}}, n2: {labels: {zone: b}, unschedulable: true}}
  - pods:
      w1: {on: n1, labels: {app: web}}
      p: {labels: {app: other}, spec: {topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: web}}}]}}
  - expect: {p: n1}

- name: spread-by-an-empty-selector
  shows: An empty selector counts every pod of the namespace, so the larger node is rejected.
  since: 38
  steps:
  - nodes: {n1: {labels: {zone: a}, room: {cpu: 16, memory: 32Gi}}, n2: {labels: {zone: b}}}
  - pods:
      other: {on: n1}
      p: {asks: {cpu: 1, memory: 2Gi}, spec: {topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule, labelSelector: {}}]}}
  - expect: {p: n2}
