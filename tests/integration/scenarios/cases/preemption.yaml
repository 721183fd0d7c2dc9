# Preemption.
- name: preemption-of-the-lower-priority
  shows: The victim is marked and deleted, the preemptor nominated; when the victim is gone it is bound.
  steps:
  - nodes: {n1: {}, n2: {unschedulable: true}}
  - pods:
      low: {on: n1, asks: {cpu: 3}, grace: 300}
      high: {class: high, asks: {cpu: 3}}
  - until:
      high: {pending: "0/2 nodes are available: 1 Insufficient cpu, 1 node(s) were unschedulable. preemption: found a potential placement for pod on node n1, preempting 1 victims", nominated: n1}
      low: {on: n1, leaving: true, disrupted: true, events: [Preempted]}
  - delete: {kind: Pod, name: low, at_once: true}
  - expect:
      high: {node: n1, events: [FailedScheduling, Scheduled]}
      low: {gone: true, events: [Preempted]}

- name: preemption-of-the-lowest
  shows: Of two nodes the one whose most important victim matters least.
  steps:
  - nodes: {n1: {}, n2: {}}
  - pods:
      mid: {on: n1, class: mid, asks: {cpu: 3}, grace: 300}
      low: {on: n2, class: low, asks: {cpu: 3}, grace: 300}
      high: {class: high, asks: {cpu: 3}}
  - expect:
      high: {pending: "0/2 nodes are available: 2 Insufficient cpu. preemption: found a potential placement for pod on node n2, preempting 1 victims", nominated: n2}
      low: {on: n2, leaving: true, disrupted: true, events: [Preempted]}
      mid: {on: n1, events: []}

- name: preemption-not-of-equals
  shows: Equal priority is no victim.
  steps:
  - nodes: {n1: {}}
  - pods:
      placed: {on: n1, class: high, asks: {cpu: 3}}
      p: {class: high, asks: {cpu: 3}}
  - expect:
      placed: {on: n1, events: []}
      p: "0/1 nodes are available: 1 Insufficient cpu. preemption: 0/1 nodes are available: 1 No preemption victims found for incoming pod."

- name: preemption-policy-never
  shows: A pod whose class never preempts says so and evicts nobody.
  steps:
  - nodes: {n1: {}}
  - pods:
      low: {on: n1, asks: {cpu: 3}}
      meek: {class: meek, asks: {cpu: 3}}
  - expect:
      low: {on: n1, events: []}
      meek: "0/1 nodes are available: 1 Insufficient cpu. preemption: not eligible due to preemptionPolicy=Never."

- name: preemption-does-not-help
  shows: Evicting all lower priorities would not make the pod fit.
  steps:
  - nodes: {n1: {}}
  - pods:
      low: {on: n1, asks: {cpu: 1}}
      mine: {on: n1, class: high, asks: {cpu: 2}}
      p: {class: high, asks: {cpu: 3}}
  - expect:
      low: {on: n1, events: []}
      p: "0/1 nodes are available: 1 Insufficient cpu. preemption: 0/1 nodes are available: 1 Insufficient cpu."

- name: preemption-spares-whom-it-can
  shows: Of the lower priorities those are kept that leave enough room, the most important first.
  steps:
  - nodes: {n1: {}}
  - pods:
      a: {on: n1, class: low, asks: {cpu: 1}, grace: 300}
      b: {on: n1, class: mid, asks: {cpu: 1}, grace: 300}
      c: {on: n1, asks: {cpu: 2}, grace: 300}
      high: {class: high, asks: {cpu: 2}}
  - expect:
      high: {pending: "0/1 nodes are available: 1 Insufficient cpu. preemption: found a potential placement for pod on node n1, preempting 1 victims", nominated: n1}
      a: {on: n1, events: []}
      b: {on: n1, events: []}
      c: {on: n1, leaving: true, disrupted: true, events: [Preempted]}

- name: preemption-of-several
  shows: Several victims on one node, all marked and deleted; nothing happens before the last is gone.
  differs:
  - deviation: "is requeued only if it now fits that node"
    kube_may_say: "0/1 nodes are available: 1 Insufficient cpu. preemption: not eligible due to a terminating pod on the nominated node."
  steps:
  - nodes: {n1: {}}
  - pods:
      a: {on: n1, asks: {cpu: 2}, grace: 300}
      b: {on: n1, asks: {cpu: 2}, grace: 300}
      high: {class: high, asks: {cpu: 4}}
  - until:
      high: {pending: "0/1 nodes are available: 1 Insufficient cpu. preemption: found a potential placement for pod on node n1, preempting 2 victims", nominated: n1}
      a: {on: n1, leaving: true, disrupted: true, events: [Preempted]}
      b: {on: n1, leaving: true, disrupted: true, events: [Preempted]}
  - delete: {kind: Pod, name: a, at_once: true}
  - delete: {kind: Pod, name: b, at_once: true}
  - expect: {high: n1, a: {gone: true}, b: {gone: true}}

- name: preemption-fewest-victims
  shows: Of two nodes with victims of one priority the one with fewer; priorities are summed.
  steps:
  - nodes: {n1: {}, n2: {}}
  - pods:
      a: {on: n1, asks: {cpu: 2}}
      b: {on: n1, asks: {cpu: 2}}
      c: {on: n2, asks: {cpu: 4}, grace: 300}
      high: {class: high, asks: {cpu: 4}}
  - expect:
      high: {pending: "0/2 nodes are available: 2 Insufficient cpu. preemption: found a potential placement for pod on node n2, preempting 1 victims", nominated: n2}
      a: {on: n1, events: []}
      b: {on: n1, events: []}
      c: {on: n2, leaving: true, disrupted: true, events: [Preempted]}

- name: preemption-latest-start
  shows: Of nodes that are equal otherwise the one whose victim has run for the shortest time.
  steps:
  - nodes: {n1: {}, n2: {}}
  - pods:
      old: {on: n1, asks: {cpu: 4}, start: "2026-01-01T00:00:00Z"}
      young: {on: n2, asks: {cpu: 4}, start: "2026-01-02T00:00:00Z", grace: 300}
      high: {class: high, asks: {cpu: 4}}
  - expect:
      high: {pending: "0/2 nodes are available: 2 Insufficient cpu. preemption: found a potential placement for pod on node n2, preempting 1 victims", nominated: n2}
      old: {on: n1, events: []}
      young: {on: n2, leaving: true, disrupted: true, events: [Preempted]}

- name: preemption-youngest-is-not-spared
  shows: On one node, of equals in priority the one that started first is spared.
  steps:
  - nodes: {n1: {}}
  - pods:
      young: {on: n1, asks: {cpu: 2}, start: "2026-01-02T00:00:00Z", grace: 300}
      old: {on: n1, asks: {cpu: 2}, start: "2026-01-01T00:00:00Z", grace: 300}
      high: {class: high, asks: {cpu: 2}}
  - expect:
      high: {pending: "0/1 nodes are available: 1 Insufficient cpu. preemption: found a potential placement for pod on node n1, preempting 1 victims", nominated: n1}
      old: {on: n1, events: []}
      young: {on: n1, leaving: true, disrupted: true, events: [Preempted]}

- name: preemption-respects-a-budget
  shows: A budget that allows no disruption steers the choice to the other node, even to a higher priority there.
  steps:
  - nodes: {n1: {}, n2: {}}
  - objects:
    - {kind: PodDisruptionBudget, metadata: {name: guard}, spec: {minAvailable: 1, selector: {matchLabels: {app: guarded}}}}
  - pods:
      guarded: {on: n1, labels: {app: guarded}, asks: {cpu: 4}, ready: true, grace: 300}
      mid: {on: n2, class: mid, asks: {cpu: 4}, ready: true, grace: 300}
  - until: {budget/guard: {allowed: 0}}
  - pods: {high: {class: high, asks: {cpu: 4}}}
  - expect:
      high: {pending: "0/2 nodes are available: 2 Insufficient cpu. preemption: found a potential placement for pod on node n2, preempting 1 victims", nominated: n2}
      guarded: {on: n1, events: []}
      mid: {on: n2, leaving: true, disrupted: true, events: [Preempted]}

- name: preemption-violates-a-budget-when-it-must
  shows: Without another way a budget does not protect.
  steps:
  - nodes: {n1: {}}
  - objects:
    - {kind: PodDisruptionBudget, metadata: {name: guard}, spec: {minAvailable: 1, selector: {matchLabels: {app: guarded}}}}
  - pods: {guarded: {on: n1, labels: {app: guarded}, asks: {cpu: 4}, ready: true, grace: 300}}
  - until: {budget/guard: {allowed: 0}}
  - pods: {high: {class: high, asks: {cpu: 4}}}
  - expect:
      high: {pending: "0/1 nodes are available: 1 Insufficient cpu. preemption: found a potential placement for pod on node n1, preempting 1 victims", nominated: n1}
      guarded: {on: n1, leaving: true, disrupted: true, events: [Preempted]}

- name: preemption-within-a-budget
  shows: A budget that allows one disruption is not violated by one.
  steps:
  - nodes: {n1: {}, n2: {}}
  - objects:
    - {kind: PodDisruptionBudget, metadata: {name: guard}, spec: {minAvailable: 1, selector: {matchLabels: {app: guarded}}}}
  - pods:
      g1: {on: n1, class: low, labels: {app: guarded}, asks: {cpu: 4}, ready: true, grace: 300}
      g2: {on: n2, class: mid, labels: {app: guarded}, asks: {cpu: 4}, ready: true, grace: 300}
  - until: {budget/guard: {allowed: 1}}
  - pods: {high: {class: high, asks: {cpu: 4}}}
  - expect:
      high: {pending: "0/2 nodes are available: 2 Insufficient cpu. preemption: found a potential placement for pod on node n1, preempting 1 victims", nominated: n1}
      g1: {on: n1, leaving: true, disrupted: true, events: [Preempted]}
      g2: {on: n2, events: []}

- name: preemption-spares-guarded-pods-on-a-node
  shows: On one node the pods whose eviction would violate a budget are tried to be kept first.
  steps:
  - nodes: {n1: {}}
  - objects:
    - {kind: PodDisruptionBudget, metadata: {name: guard}, spec: {minAvailable: 1, selector: {matchLabels: {app: guarded}}}}
  - pods:
      guarded: {on: n1, class: low, labels: {app: guarded}, asks: {cpu: 2}, ready: true, grace: 300}
      plain: {on: n1, class: mid, asks: {cpu: 2}, ready: true, grace: 300}
  - until: {budget/guard: {allowed: 0}}
  - pods: {high: {class: high, asks: {cpu: 2}}}
  - expect:
      high: {pending: "0/1 nodes are available: 1 Insufficient cpu. preemption: found a potential placement for pod on node n1, preempting 1 victims", nominated: n1}
      guarded: {on: n1, events: []}
      plain: {on: n1, leaving: true, disrupted: true, events: [Preempted]}

- name: preemption-of-other-schedulers-pods
  shows: Pods of any scheduler and namespace may be victims.
  steps:
  - nodes: {n1: {}}
  - objects: [{kind: Namespace, metadata: {name: preemption-neighbours}}]
  - pods:
      theirs: {namespace: preemption-neighbours, scheduler: somebody-else, on: n1, asks: {cpu: 4}, grace: 300}
      high: {class: high, asks: {cpu: 4}}
  - expect:
      high: {pending: "0/1 nodes are available: 1 Insufficient cpu. preemption: found a potential placement for pod on node n1, preempting 1 victims", nominated: n1}
      theirs: {on: n1, leaving: true, disrupted: true, events: [Preempted]}

- name: preemption-of-a-port-holder
  shows: A host port can be had by eviction.
  steps:
  - nodes: {n1: {}}
  - pods:
      holder: {on: n1, ports: [{containerPort: 80, hostPort: 80}], grace: 300}
      high: {class: high, ports: [{containerPort: 80, hostPort: 80}]}
  - expect:
      high: {pending: "0/1 nodes are available: 1 node(s) didn't have free ports for the requested pod ports. preemption: found a potential placement for pod on node n1, preempting 1 victims", nominated: n1}
      holder: {on: n1, leaving: true, disrupted: true, events: [Preempted]}

- name: preemption-of-an-unwanted-neighbour
  shows: Anti-affinity can be met by eviction, affinity cannot.
  steps:
  - nodes: {n1: {}, n2: {unschedulable: true}}
  - pods:
      noisy: {on: n1, labels: {app: noisy}, grace: 300}
      high: {class: high, spec: {affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{labelSelector: {matchLabels: {app: noisy}}, topologyKey: kubernetes.io/hostname}]}}}}
  - expect:
      high: {pending: "0/2 nodes are available: 1 node(s) didn't match pod anti-affinity rules, 1 node(s) were unschedulable. preemption: found a potential placement for pod on node n1, preempting 1 victims", nominated: n1}
      noisy: {on: n1, leaving: true, disrupted: true, events: [Preempted]}

- name: preemption-for-spreading
  shows: A skew can be removed by eviction.
  steps:
  - nodes: {n1: {labels: {zone: a}}, n2: {labels: {zone: b}, unschedulable: true}}
  - pods:
      w1: {on: n1, labels: {app: web}}
      high: {class: high, labels: {app: web}, spec: {topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {app: web}}}]}}
  - expect:
      high: {node: n1, events: [FailedScheduling, Scheduled]}
      w1: {gone: true, events: [Preempted]}

- name: preemption-of-an-exclusive-claim
  shows: The holder of a ReadWriteOncePod claim gives way to a higher priority.
  steps:
  - nodes: {n1: {}}
  - volumes: {v-fought-for: {class: none, claim: data, modes: [ReadWriteOncePod]}}
  - claims: {data: {class: none, volume: v-fought-for, modes: [ReadWriteOncePod]}}
  - until: {claim/data: {phase: Bound}}
  - pods:
      holder: {on: n1, claims: [data], grace: 300}
      high: {class: high, claims: [data]}
  - expect:
      high: {pending: "0/1 nodes are available: 1 node(s) unavailable due to PersistentVolumeClaim with ReadWriteOncePod access mode already in-use by another pod. preemption: found a potential placement for pod on node n1, preempting 1 victims", nominated: n1}
      holder: {on: n1, leaving: true, disrupted: true, events: [Preempted]}

- name: nominated-room-is-kept
  shows: While victims leave, lower priorities do not get the room, and equal ones that come later neither.
  steps:
  - nodes: {n1: {}}
  - pods:
      low: {on: n1, asks: {cpu: 3}, grace: 300}
      high: {class: high, asks: {cpu: 4}}
  - until:
      high: {pending: "0/1 nodes are available: 1 Insufficient cpu. preemption: found a potential placement for pod on node n1, preempting 1 victims", nominated: n1}
      low: {on: n1, leaving: true, disrupted: true}
  - pods: {late: {asks: {cpu: 1}}}
  - until: {late: "0/1 nodes are available: 1 Insufficient cpu. preemption: 0/1 nodes are available: 1 No preemption victims found for incoming pod."}
  - delete: {kind: Pod, name: low, at_once: true}
  - expect:
      high: n1
      late: "0/1 nodes are available: 1 Insufficient cpu. preemption: 0/1 nodes are available: 1 No preemption victims found for incoming pod."

- name: nominated-pod-goes-where-there-is-room
  shows: A preemptor that waits for its victims takes another node that appears.
  steps:
  - nodes: {n1: {}}
  - pods:
      low: {on: n1, asks: {cpu: 3}, grace: 300}
      high: {class: high, asks: {cpu: 4}}
  - until:
      high: {pending: "0/1 nodes are available: 1 Insufficient cpu. preemption: found a potential placement for pod on node n1, preempting 1 victims", nominated: n1}
      low: {on: n1, leaving: true, disrupted: true}
  - nodes: {n2: {}}
  - expect: {high: n2, low: {on: n1, leaving: true, disrupted: true}}

- name: nomination-yields-to-a-higher-one
  shows: A higher priority that is nominated to the same node takes the nomination of the lower one away.
  steps:
  - nodes: {n1: {}}
  - pods:
      a: {on: n1, class: low, asks: {cpu: 2}, grace: 300}
      b: {on: n1, asks: {cpu: 2}, grace: 300}
      middle: {class: mid, asks: {cpu: 2}}
  - until:
      middle: {pending: "0/1 nodes are available: 1 Insufficient cpu. preemption: found a potential placement for pod on node n1, preempting 1 victims", nominated: n1}
      a: {on: n1, leaving: true, disrupted: true}
      b: {on: n1}
  - pods: {high: {class: high, asks: {cpu: 4}}}
  - expect:
      high: {pending: "0/1 nodes are available: 1 Insufficient cpu. preemption: found a potential placement for pod on node n1, preempting 2 victims", nominated: n1}
      middle: "0/1 nodes are available: 1 Insufficient cpu. preemption: 0/1 nodes are available: 1 Insufficient cpu."
      a: {on: n1, leaving: true, disrupted: true, events: [Preempted]}
      b: {on: n1, leaving: true, disrupted: true, events: [Preempted]}

- name: placed-pod-is-evicted-for-a-higher-one
  shows: A pod that has only just preempted another is preempted itself.
  steps:
  - nodes: {n1: {}}
  - pods:
      low: {on: n1, class: low, asks: {cpu: 4}}
      middle: {class: mid, asks: {cpu: 4}}
  - until: {middle: n1, low: {gone: true, events: [Preempted]}}
  - pods: {high: {class: high, asks: {cpu: 4}}}
  - expect:
      high: {node: n1, events: [FailedScheduling, Scheduled]}
      middle: {gone: true, events: [FailedScheduling, Scheduled, Preempted]}

- name: preemption-budget-with-an-empty-selector
  shows: To the scheduler a budget with an empty selector protects nobody.
  last: 37
  steps:
  - nodes: {n1: {}, n2: {}}
  - objects:
    - {kind: PodDisruptionBudget, metadata: {name: all}, spec: {minAvailable: 2, selector: {}}}
  - pods:
      low: {on: n1, class: low, asks: {cpu: 4}, ready: true, grace: 300}
      mid: {on: n2, class: mid, asks: {cpu: 4}, ready: true, grace: 300}
  - until: {budget/all: {allowed: 0}}
  - pods: {high: {class: high, asks: {cpu: 4}}}
  - expect:
      high: {pending: "0/2 nodes are available: 2 Insufficient cpu. preemption: found a potential placement for pod on node n1, preempting 1 victims", nominated: n1}
      low: {on: n1, leaving: true, disrupted: true, events: [Preempted]}
      mid: {on: n2, events: []}

- name: preemption-budget-of-the-whole-namespace
  shows: A budget with an empty selector protects every pod, so the node with fewer victims wins.
  since: 38
  steps:
  - nodes: {n1: {}, n2: {}}
  - objects:
    - {kind: PodDisruptionBudget, metadata: {name: all}, spec: {minAvailable: 3, selector: {}}}
  - pods:
      low: {on: n1, class: low, asks: {cpu: 2}, ready: true, grace: 300}
      other: {on: n1, class: low, asks: {cpu: 2}, ready: true, grace: 300}
      mid: {on: n2, class: mid, asks: {cpu: 4}, ready: true, grace: 300}
  - until: {budget/all: {allowed: 0}}
  - pods: {high: {class: high, asks: {cpu: 4}}}
  - expect:
      high: {pending: "0/2 nodes are available: 2 Insufficient cpu. preemption: found a potential placement for pod on node n2, preempting 1 victims", nominated: n2}
      mid: {on: n2, leaving: true, disrupted: true, events: [Preempted]}
      low: {on: n1, events: []}
      other: {on: n1, events: []}

- name: preemptor-says-that-it-waits
  shows: A preemptor that is tried again while its victim leaves says so, keeps its nomination and evicts nobody else.
  steps:
  - nodes: {n1: {}, n2: {room: {cpu: 1}, taints: [{key: a, effect: NoSchedule}]}}
  - pods:
      low: {on: n1, asks: {cpu: 4}, grace: 300}
      high: {class: high, asks: {cpu: 4}}
  - until:
      high: {pending: "0/2 nodes are available: 1 Insufficient cpu, 1 node(s) had untolerated taint(s). preemption: found a potential placement for pod on node n1, preempting 1 victims", nominated: n1}
      low: {on: n1, leaving: true, disrupted: true}
  - patch: {kind: Node, name: n2, merge: {spec: {taints: null}}}
  - expect:
      high: {pending: "0/2 nodes are available: 2 Insufficient cpu. preemption: not eligible due to a terminating pod on the nominated node.", nominated: n1}
      low: {on: n1, leaving: true, disrupted: true}

- name: preemption-by-the-sum-of-priorities
  shows: With equal highest victims the node whose victims sum up to less.
  steps:
  - nodes: {n1: {}, n2: {}}
  - pods:
      a1: {on: n1, class: mid, asks: {cpu: 2}}
      a2: {on: n1, asks: {cpu: 2}}
      b1: {on: n2, class: mid, asks: {cpu: 2}, grace: 300}
      b2: {on: n2, class: low, asks: {cpu: 2}, grace: 300}
      high: {class: high, asks: {cpu: 4}}
  - expect:
      high: {pending: "0/2 nodes are available: 2 Insufficient cpu. preemption: found a potential placement for pod on node n2, preempting 2 victims", nominated: n2}
      a1: {on: n1, events: []}
      a2: {on: n1, events: []}
      b1: {on: n2, leaving: true, disrupted: true, events: [Preempted]}
      b2: {on: n2, leaving: true, disrupted: true, events: [Preempted]}

- name: preemption-not-where-it-cannot-help
  shows: Unresolvable nodes are not tried; the reasons of the others are reported.
  steps:
  - nodes:
      n1: {}
      n2: {taints: [{key: a, effect: NoSchedule}]}
      n3: {room: {cpu: 2}}
  - pods:
      mine: {on: n1, class: high, asks: {cpu: 3}}
      low: {on: n2, asks: {cpu: 3}}
      p: {class: high, asks: {cpu: 3}}
  - expect:
      low: {on: n2, events: []}
      p: "0/3 nodes are available: 1 node(s) had untolerated taint(s), 2 Insufficient cpu. preemption: 0/3 nodes are available: 1 No preemption victims found for incoming pod, 2 Preemption is not helpful for scheduling."

- name: preemption-of-the-pod-that-keeps-others-away
  shows: A placed pod whose anti-affinity is in the way may be evicted.
  steps:
  - nodes: {n1: {}}
  - pods:
      hermit: {on: n1, grace: 300, spec: {affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{labelSelector: {matchLabels: {app: web}}, topologyKey: kubernetes.io/hostname}]}}}}
      high: {class: high, labels: {app: web}}
  - expect:
      high: {pending: "0/1 nodes are available: 1 node(s) didn't satisfy existing pods anti-affinity rules. preemption: found a potential placement for pod on node n1, preempting 1 victims", nominated: n1}
      hermit: {on: n1, leaving: true, disrupted: true, events: [Preempted]}

- name: preemption-for-a-slot
  shows: A node that is full by number of pods.
  steps:
  - nodes: {n1: {room: {pods: 1}}}
  - pods:
      low: {on: n1, grace: 300}
      high: {class: high}
  - expect:
      high: {pending: "0/1 nodes are available: 1 Too many pods. preemption: found a potential placement for pod on node n1, preempting 1 victims", nominated: n1}
      low: {on: n1, leaving: true, disrupted: true, events: [Preempted]}

- name: preemption-for-an-attachment
  shows: A driver's limit can be met by eviction.
  steps:
  - nodes: {n1: {}}
  - objects:
    - {kind: CSINode, metadata: {name: n1}, spec: {drivers: [{name: csi.example.test, nodeID: n1, topologyKeys: [], allocatable: {count: 1}}]}}
  - volumes: {v-pre-1: {class: none, claim: one}, v-pre-2: {class: none, claim: two}}
  - claims: {one: {class: none, volume: v-pre-1}, two: {class: none, volume: v-pre-2}}
  - until: {claim/one: {phase: Bound}, claim/two: {phase: Bound}}
  - pods: {low: {on: n1, claims: [one], grace: 300}, high: {class: high, claims: [two]}}
  - expect:
      high: {pending: "0/1 nodes are available: 1 node(s) exceed max volume count. preemption: found a potential placement for pod on node n1, preempting 1 victims", nominated: n1}
      low: {on: n1, leaving: true, disrupted: true, events: [Preempted]}

- name: nominated-from-outside
  shows: A pod whose status names a node goes there, although another one scores better.
  steps:
  - nodes: {n1: {}, n2: {}}
  - pods:
      placed: {on: n2, asks: {cpu: 2, memory: 4Gi}}
      p: {asks: {cpu: 1, memory: 1Gi}, spec: {schedulingGates: [{name: example.test/a}]}}
  - patch: {kind: Pod, name: p, sub: status, merge: {status: {nominatedNodeName: n2}}}
  - patch: {kind: Pod, name: p, merge: {spec: {schedulingGates: []}}}
  - expect: {p: {node: n2, events: [Scheduled]}}

- name: nominated-from-outside-in-vain
  shows: A pod that does not fit the node its status names goes elsewhere.
  steps:
  - nodes: {n1: {}, n2: {unschedulable: true}}
  - pods: {p: {asks: {cpu: 1}, spec: {schedulingGates: [{name: example.test/a}]}}}
  - patch: {kind: Pod, name: p, sub: status, merge: {status: {nominatedNodeName: n2}}}
  - patch: {kind: Pod, name: p, merge: {spec: {schedulingGates: []}}}
  - expect: {p: {node: n1, events: [Scheduled]}}

- name: nominated-gated-pod-keeps-its-room
  shows: A pod that is gated but nominated keeps lower priorities out of its room.
  steps:
  - nodes: {n1: {}}
  - pods: {high: {class: high, asks: {cpu: 4}, spec: {schedulingGates: [{name: example.test/a}]}}}
  - patch: {kind: Pod, name: high, sub: status, merge: {status: {nominatedNodeName: n1}}}
  - pods: {p: {asks: {cpu: 1}}}
  - until: {p: "0/1 nodes are available: 1 Insufficient cpu. preemption: 0/1 nodes are available: 1 No preemption victims found for incoming pod."}
  - patch: {kind: Pod, name: high, merge: {spec: {schedulingGates: []}}}
  - expect: {high: {node: n1, events: [Scheduled]}, p: "0/1 nodes are available: 1 Insufficient cpu. preemption: 0/1 nodes are available: 1 No preemption victims found for incoming pod."}

- name: nomination-that-comes-to-nothing
  shows: A pod that was nominated and fits nowhere loses its nomination.
  steps:
  - nodes: {n1: {unschedulable: true}}
  - pods: {p: {spec: {schedulingGates: [{name: example.test/a}]}}}
  - patch: {kind: Pod, name: p, sub: status, merge: {status: {nominatedNodeName: n1}}}
  - patch: {kind: Pod, name: p, merge: {spec: {schedulingGates: []}}}
  - expect: {p: "0/1 nodes are available: 1 node(s) were unschedulable. preemption: 0/1 nodes are available: 1 Preemption is not helpful for scheduling."}
