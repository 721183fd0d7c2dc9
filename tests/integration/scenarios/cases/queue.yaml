# What makes pods wait, and what wakes them.
- name: gates
  shows: A gated pod gets the API server's condition and nothing of the scheduler; without gates it is placed.
  steps:
  - nodes: {n1: {}}
  - pods:
      p: {spec: {schedulingGates: [{name: example.test/a}, {name: example.test/b}]}}
      q: {}
  - until:
      q: n1
      p: {pending: "Scheduling is blocked due to non-empty scheduling gates", reason: SchedulingGated, events: []}
  - patch: {kind: Pod, name: p, merge: {spec: {schedulingGates: [{name: example.test/b}]}}}
  - patch: {kind: Pod, name: p, merge: {spec: {schedulingGates: []}}}
  - expect: {p: {node: n1, events: [Scheduled]}, q: n1}

- name: gates-then-no-room
  shows: When its gates go, a pod that does not fit gets a condition of the scheduler instead.
  steps:
  - nodes: {n1: {unschedulable: true}}
  - pods: {p: {spec: {schedulingGates: [{name: example.test/a}]}}}
  - until: {p: {pending: "Scheduling is blocked due to non-empty scheduling gates", reason: SchedulingGated, events: []}}
  - patch: {kind: Pod, name: p, merge: {spec: {schedulingGates: []}}}
  - expect: {p: "0/1 nodes are available: 1 node(s) were unschedulable. preemption: 0/1 nodes are available: 1 Preemption is not helpful for scheduling."}

- name: woken-by-a-new-node
  shows: A node that fits wakes the pod, one that does not leaves its message as it is.
  steps:
  - nodes: {n1: {room: {cpu: 1}}}
  - pods: {p: {asks: {cpu: 2}}}
  - until: {p: "0/1 nodes are available: 1 Insufficient cpu. preemption: 0/1 nodes are available: 1 Preemption is not helpful for scheduling."}
  - nodes: {n2: {room: {cpu: 2}}}
  - expect: {p: n2}

- name: woken-by-a-node-label
  shows: A label that makes a node match.
  steps:
  - nodes: {n1: {}}
  - pods: {p: {spec: {nodeSelector: {disk: ssd}}}}
  - until: {p: "0/1 nodes are available: 1 node(s) didn't match Pod's node affinity/selector. preemption: 0/1 nodes are available: 1 Preemption is not helpful for scheduling."}
  - patch: {kind: Node, name: n1, merge: {metadata: {labels: {disk: ssd}}}}
  - expect: {p: n1}

- name: woken-by-a-taint-that-goes
  shows: A taint is taken off.
  steps:
  - nodes: {n1: {taints: [{key: a, effect: NoSchedule}]}}
  - pods: {p: {}}
  - until: {p: "0/1 nodes are available: 1 node(s) had untolerated taint(s). preemption: 0/1 nodes are available: 1 Preemption is not helpful for scheduling."}
  - patch: {kind: Node, name: n1, merge: {spec: {taints: null}}}
  - expect: {p: n1}

- name: woken-by-uncordoning
  shows: A node is made schedulable again.
  steps:
  - nodes: {n1: {unschedulable: true}}
  - pods: {p: {}}
  - until: {p: "0/1 nodes are available: 1 node(s) were unschedulable. preemption: 0/1 nodes are available: 1 Preemption is not helpful for scheduling."}
  - patch: {kind: Node, name: n1, merge: {spec: {unschedulable: null}}}
  - expect: {p: n1}

- name: woken-by-more-room
  shows: A node's allocatable grows.
  steps:
  - nodes: {n1: {room: {cpu: 1}}}
  - pods: {p: {asks: {cpu: 2}}}
  - until: {p: "0/1 nodes are available: 1 Insufficient cpu. preemption: 0/1 nodes are available: 1 Preemption is not helpful for scheduling."}
  - patch: {kind: Node, name: n1, sub: status, merge: {status: {allocatable: {cpu: "2"}}}}
  - expect: {p: n1}

- name: woken-by-a-pod-that-leaves
  shows: A placed pod goes and leaves its room.
  steps:
  - nodes: {n1: {}}
  - pods: {placed: {on: n1, asks: {cpu: 3}}, p: {asks: {cpu: 2}}}
  - until: {p: "0/1 nodes are available: 1 Insufficient cpu. preemption: 0/1 nodes are available: 1 No preemption victims found for incoming pod."}
  - delete: {kind: Pod, name: placed}
  - expect: {p: n1, placed: {gone: true}}

- name: woken-by-a-pod-that-ends
  shows: A placed pod succeeds and leaves its room.
  steps:
  - nodes: {n1: {}}
  - pods: {job: {on: n1, asks: {cpu: 3}}, p: {asks: {cpu: 2}}}
  - until: {p: "0/1 nodes are available: 1 Insufficient cpu. preemption: 0/1 nodes are available: 1 No preemption victims found for incoming pod."}
  - patch: {kind: Pod, name: job, sub: status, merge: {status: {phase: Succeeded}}}
  - expect: {p: n1}

- name: woken-by-a-free-port
  shows: The holder of a host port goes.
  steps:
  - nodes: {n1: {}}
  - pods: {holder: {on: n1, ports: [{containerPort: 80, hostPort: 80}]}, p: {ports: [{containerPort: 80, hostPort: 80}]}}
  - until: {p: "0/1 nodes are available: 1 node(s) didn't have free ports for the requested pod ports. preemption: 0/1 nodes are available: 1 No preemption victims found for incoming pod."}
  - delete: {kind: Pod, name: holder}
  - expect: {p: n1}

- name: woken-by-its-own-toleration
  shows: A pod that gets the toleration that it lacked.
  steps:
  - nodes: {n1: {taints: [{key: a, effect: NoSchedule}]}}
  - pods: {p: {}}
  - until: {p: "0/1 nodes are available: 1 node(s) had untolerated taint(s). preemption: 0/1 nodes are available: 1 Preemption is not helpful for scheduling."}
  - patch: {kind: Pod, name: p, merge: {spec: {tolerations: [{key: a, operator: Exists}]}}}
  - expect: {p: n1}

- name: woken-by-its-own-label
  shows: A pod that waits is relabelled, and the anti-affinity of a placed one no longer means it.
  since: 36  # kube-scheduler 1.35 leaves the pod to the five-minute flush (tests/conformance/README.md)
  steps:
  - nodes: {n1: {}}
  - pods:
      hermit: {on: n1, spec: {affinity: {podAntiAffinity: {requiredDuringSchedulingIgnoredDuringExecution: [{labelSelector: {matchLabels: {app: web}}, topologyKey: kubernetes.io/hostname}]}}}}
      p: {labels: {app: web}}
  - until: {p: "0/1 nodes are available: 1 node(s) didn't satisfy existing pods anti-affinity rules. preemption: 0/1 nodes are available: 1 No preemption victims found for incoming pod."}
  - patch: {kind: Pod, name: p, merge: {metadata: {labels: {app: other}}}}
  - expect: {p: n1}

- name: message-follows-the-cluster
  shows: A pod that is tried again says what keeps it from being placed now; its event tells of the first time.
  steps:
  - nodes: {n1: {unschedulable: true}}
  - pods: {p: {asks: {cpu: 2}}}
  - until: {p: "0/1 nodes are available: 1 node(s) were unschedulable. preemption: 0/1 nodes are available: 1 Preemption is not helpful for scheduling."}
  - nodes: {n2: {}}
  - expect: {p: n2}

- name: message-changes-with-a-second-failure
  shows: A second failure replaces the message of the condition.
  steps:
  - nodes: {n1: {unschedulable: true, room: {cpu: 1}}}
  - pods: {p: {asks: {cpu: 2}}}
  - until: {p: "0/1 nodes are available: 1 node(s) were unschedulable. preemption: 0/1 nodes are available: 1 Preemption is not helpful for scheduling."}
  - patch: {kind: Node, name: n1, merge: {spec: {unschedulable: null}}}
  - expect: {p: "0/1 nodes are available: 1 Insufficient cpu. preemption: 0/1 nodes are available: 1 Preemption is not helpful for scheduling."}

- name: deleted-while-pending
  shows: A pod that is deleted while it waits is forgotten; its room was never taken.
  steps:
  - nodes: {n1: {room: {cpu: 2}}}
  - pods: {p: {asks: {cpu: 3}}}
  - until: {p: "0/1 nodes are available: 1 Insufficient cpu. preemption: 0/1 nodes are available: 1 Preemption is not helpful for scheduling."}
  - delete: {kind: Pod, name: p}
  - patch: {kind: Node, name: n1, sub: status, merge: {status: {allocatable: {cpu: "4"}}}}
  - pods: {q: {asks: {cpu: 4}}}
  - expect: {p: {gone: true, events: [FailedScheduling]}, q: n1}

- name: created-again-under-its-name
  shows: A pod of the same name is another pod, with a condition of its own.
  steps:
  - nodes: {n1: {room: {cpu: 2}}}
  - pods: {p: {asks: {cpu: 3}}}
  - until: {p: "0/1 nodes are available: 1 Insufficient cpu. preemption: 0/1 nodes are available: 1 Preemption is not helpful for scheduling."}
  - delete: {kind: Pod, name: p}
  - pods: {p: {asks: {cpu: 1}}}
  - expect: {p: {node: n1, events: [FailedScheduling, Scheduled]}}

- name: terminating-pods-are-not-placed
  shows: A pod that is being deleted before it has a node is not placed.
  steps:
  - nodes: {n1: {unschedulable: true}}
  - pods: {p: {finalizers: [example.test/hold]}}
  - until: {p: "0/1 nodes are available: 1 node(s) were unschedulable. preemption: 0/1 nodes are available: 1 Preemption is not helpful for scheduling."}
  - delete: {kind: Pod, name: p}
  # It comes by the same watch as the deletion: who has tried it knows that p is being deleted.
  - pods: {q: {}}
  - until: {q: "0/1 nodes are available: 1 node(s) were unschedulable. preemption: 0/1 nodes are available: 1 Preemption is not helpful for scheduling."}
  - patch: {kind: Node, name: n1, merge: {spec: {unschedulable: null}}}
  - expect:
      q: n1
      p: {pending: "0/1 nodes are available: 1 node(s) were unschedulable. preemption: 0/1 nodes are available: 1 Preemption is not helpful for scheduling.", leaving: true}

- name: priority-order
  shows: Of pods that wait for one room the one of highest priority gets it, whichever came first.
  steps:
  - nodes: {n1: {unschedulable: true}}
  - pods:
      first: {class: low, asks: {cpu: 3}}
      second: {asks: {cpu: 3}}
      third: {class: meek, asks: {cpu: 3}}
  - until:
      first: "0/1 nodes are available: 1 node(s) were unschedulable. preemption: 0/1 nodes are available: 1 Preemption is not helpful for scheduling."
      second: "0/1 nodes are available: 1 node(s) were unschedulable. preemption: 0/1 nodes are available: 1 Preemption is not helpful for scheduling."
      third: "0/1 nodes are available: 1 node(s) were unschedulable. preemption: not eligible due to preemptionPolicy=Never."
  - rest: [first, second, third]
  - patch: {kind: Node, name: n1, merge: {spec: {unschedulable: null}}}
  - expect:
      third: n1
      second: "0/1 nodes are available: 1 Insufficient cpu. preemption: 0/1 nodes are available: 1 No preemption victims found for incoming pod."
      first: "0/1 nodes are available: 1 Insufficient cpu. preemption: 0/1 nodes are available: 1 No preemption victims found for incoming pod."

- name: oldest-first-among-equals
  shows: Pods of one priority are placed in the order they came, as long as there is room.
  steps:
  - nodes: {n1: {room: {cpu: 2}}}
  - pods:
      a: {asks: {cpu: 1}}
      b: {asks: {cpu: 1}}
      c: {asks: {cpu: 1}}
  - expect:
      a: n1
      b: n1
      c: "0/1 nodes are available: 1 Insufficient cpu. preemption: 0/1 nodes are available: 1 No preemption victims found for incoming pod."

- name: node-that-goes-takes-its-message-along
  shows: A node is deleted; pods that wait count those that are left at their next attempt.
  steps:
  - nodes: {n1: {}, n2: {labels: {disk: ssd}, unschedulable: true}}
  - pods: {p: {spec: {nodeSelector: {disk: ssd}}}}
  - until: {p: "0/2 nodes are available: 1 node(s) didn't match Pod's node affinity/selector, 1 node(s) were unschedulable. preemption: 0/2 nodes are available: 2 Preemption is not helpful for scheduling."}
  - delete: {kind: Node, name: n2}
  - nodes: {n3: {labels: {disk: ssd}, unschedulable: true}}
  - patch: {kind: Node, name: n3, merge: {spec: {unschedulable: null}}}
  - expect: {p: n3}

- name: woken-by-its-own-resize
  shows: A pod that waits asks for less and fits.
  steps:
  - nodes: {n1: {room: {cpu: 1}}}
  - pods: {p: {asks: {cpu: 2}}}
  - until: {p: "0/1 nodes are available: 1 Insufficient cpu. preemption: 0/1 nodes are available: 1 Preemption is not helpful for scheduling."}
  - patch: {kind: Pod, name: p, sub: resize, merge: {spec: {containers: [{name: main, image: "example.test/pause:1", resources: {requests: {cpu: "1"}}}]}}}
  - expect: {p: n1}

- name: woken-by-a-neighbour-that-shrinks
  shows: A placed pod is resized and leaves room.
  steps:
  - nodes: {n1: {}}
  - pods: {big: {on: n1, asks: {cpu: 3}}, p: {asks: {cpu: 2}}}
  - until: {p: "0/1 nodes are available: 1 Insufficient cpu. preemption: 0/1 nodes are available: 1 No preemption victims found for incoming pod."}
  - patch: {kind: Pod, name: big, sub: resize, merge: {spec: {containers: [{name: main, image: "example.test/pause:1", resources: {requests: {cpu: "1"}}}]}}}
  - expect: {p: n1}

- name: woken-by-a-node-that-comes-back
  shows: A node is deleted with its pods still bound and made again under its name; they count on it again.
  steps:
  # Without any node, kube-scheduler retries after every backoff. It then merges the last event into an earlier one's series.
  - nodes: {n1: {}, cordoned: {unschedulable: true}}
  - pods: {placed: {on: n1, asks: {cpu: 3}}}
  - delete: {kind: Node, name: n1}
  - pods: {p: {asks: {cpu: 2}}, q: {asks: {cpu: 1}}}
  - until:
      p: "0/1 nodes are available: 1 node(s) were unschedulable. preemption: 0/1 nodes are available: 1 Preemption is not helpful for scheduling."
      q: "0/1 nodes are available: 1 node(s) were unschedulable. preemption: 0/1 nodes are available: 1 Preemption is not helpful for scheduling."
  - rest: [p, q]
  - nodes: {n1: {}}
  - expect:
      q: n1
      p: "0/2 nodes are available: 1 Insufficient cpu, 1 node(s) were unschedulable. preemption: 0/2 nodes are available: 1 No preemption victims found for incoming pod, 1 Preemption is not helpful for scheduling."

- name: priority-does-not-jump-gates
  shows: A gated pod of high priority takes nothing while it is gated.
  steps:
  - nodes: {n1: {room: {cpu: 1}}}
  - pods:
      gated: {class: meek, asks: {cpu: 1}, spec: {schedulingGates: [{name: example.test/a}]}}
      plain: {asks: {cpu: 1}}
  - until: {plain: n1}
  - patch: {kind: Pod, name: gated, merge: {spec: {schedulingGates: []}}}
  - expect:
      plain: n1
      gated: "0/1 nodes are available: 1 Insufficient cpu. preemption: not eligible due to preemptionPolicy=Never."

- name: message-longer-than-an-event
  shows: The condition has the whole message, the event's note ends after 1,024 bytes.
  steps:
  - nodes: {n1: {}}
  - pods: {p: {asks: {example.test/aaaaaaaaaaaaaaaaaaaaaaaaaaaaaa-00: 1, example.test/bbbbbbbbbbbbbbbbbbbbbbbbbbbbbb-01: 1, example.test/cccccccccccccccccccccccccccccc-02: 1, example.test/dddddddddddddddddddddddddddddd-03: 1, example.test/eeeeeeeeeeeeeeeeeeeeeeeeeeeeee-04: 1, example.test/ffffffffffffffffffffffffffffff-05: 1, example.test/gggggggggggggggggggggggggggggg-06: 1, example.test/hhhhhhhhhhhhhhhhhhhhhhhhhhhhhh-07: 1, example.test/iiiiiiiiiiiiiiiiiiiiiiiiiiiiii-08: 1, example.test/jjjjjjjjjjjjjjjjjjjjjjjjjjjjjj-09: 1, example.test/kkkkkkkkkkkkkkkkkkkkkkkkkkkkkk-10: 1, example.test/llllllllllllllllllllllllllllll-11: 1, example.test/mmmmmmmmmmmmmmmmmmmmmmmmmmmmmm-12: 1, example.test/nnnnnnnnnnnnnnnnnnnnnnnnnnnnnn-13: 1, example.test/oooooooooooooooooooooooooooooo-14: 1, example.test/pppppppppppppppppppppppppppppp-15: 1, example.test/qqqqqqqqqqqqqqqqqqqqqqqqqqqqqq-16: 1, example.test/rrrrrrrrrrrrrrrrrrrrrrrrrrrrrr-17: 1, example.test/ssssssssssssssssssssssssssssss-18: 1, example.test/tttttttttttttttttttttttttttttt-19: 1, example.test/uuuuuuuuuuuuuuuuuuuuuuuuuuuuuu-20: 1, example.test/vvvvvvvvvvvvvvvvvvvvvvvvvvvvvv-21: 1, example.test/wwwwwwwwwwwwwwwwwwwwwwwwwwwwww-22: 1, example.test/xxxxxxxxxxxxxxxxxxxxxxxxxxxxxx-23: 1, example.test/yyyyyyyyyyyyyyyyyyyyyyyyyyyyyy-24: 1, example.test/zzzzzzzzzzzzzzzzzzzzzzzzzzzzzz-25: 1}}}
  - expect:
      p: "0/1 nodes are available: 1 Insufficient example.test/aaaaaaaaaaaaaaaaaaaaaaaaaaaaaa-00, 1 Insufficient example.test/bbbbbbbbbbbbbbbbbbbbbbbbbbbbbb-01, 1 Insufficient example.test/cccccccccccccccccccccccccccccc-02, 1 Insufficient example.test/dddddddddddddddddddddddddddddd-03, 1 Insufficient example.test/eeeeeeeeeeeeeeeeeeeeeeeeeeeeee-04, 1 Insufficient example.test/ffffffffffffffffffffffffffffff-05, 1 Insufficient example.test/gggggggggggggggggggggggggggggg-06, 1 Insufficient example.test/hhhhhhhhhhhhhhhhhhhhhhhhhhhhhh-07, 1 Insufficient example.test/iiiiiiiiiiiiiiiiiiiiiiiiiiiiii-08, 1 Insufficient example.test/jjjjjjjjjjjjjjjjjjjjjjjjjjjjjj-09, 1 Insufficient example.test/kkkkkkkkkkkkkkkkkkkkkkkkkkkkkk-10, 1 Insufficient example.test/llllllllllllllllllllllllllllll-11, 1 Insufficient example.test/mmmmmmmmmmmmmmmmmmmmmmmmmmmmmm-12, 1 Insufficient example.test/nnnnnnnnnnnnnnnnnnnnnnnnnnnnnn-13, 1 Insufficient example.test/oooooooooooooooooooooooooooooo-14, 1 Insufficient example.test/pppppppppppppppppppppppppppppp-15, 1 Insufficient example.test/qqqqqqqqqqqqqqqqqqqqqqqqqqqqqq-16, 1 Insufficient example.test/rrrrrrrrrrrrrrrrrrrrrrrrrrrrrr-17, 1 Insufficient example.test/ssssssssssssssssssssssssssssss-18, 1 Insufficient example.test/tttttttttttttttttttttttttttttt-19, 1 Insufficient example.test/uuuuuuuuuuuuuuuuuuuuuuuuuuuuuu-20, 1 Insufficient example.test/vvvvvvvvvvvvvvvvvvvvvvvvvvvvvv-21, 1 Insufficient example.test/wwwwwwwwwwwwwwwwwwwwwwwwwwwwww-22, 1 Insufficient example.test/xxxxxxxxxxxxxxxxxxxxxxxxxxxxxx-23, 1 Insufficient example.test/yyyyyyyyyyyyyyyyyyyyyyyyyyyyyy-24, 1 Insufficient example.test/zzzzzzzzzzzzzzzzzzzzzzzzzzzzzz-25. preemption: 0/1 nodes are available: 1 Preemption is not helpful for scheduling."

- name: bound-by-hand
  shows: A pod that waits is bound by somebody else, to a node that it does not fit; it counts there.
  steps:
  - nodes: {n1: {unschedulable: true}, n2: {room: {cpu: 2}}}
  - pods: {p: {asks: {cpu: 4}}}
  - until: {p: "0/2 nodes are available: 1 Insufficient cpu, 1 node(s) were unschedulable. preemption: 0/2 nodes are available: 2 Preemption is not helpful for scheduling."}
  - bind: {name: p, node: n1}
  - patch: {kind: Node, name: n1, merge: {spec: {unschedulable: null}}}
  - pods: {q: {asks: {cpu: 2}}, r: {asks: {cpu: 1}}}
  - expect:
      p: {on: n1, events: [FailedScheduling]}
      q: n2
      r: "0/2 nodes are available: 2 Insufficient cpu. preemption: 0/2 nodes are available: 2 No preemption victims found for incoming pod."

- name: gated-pod-narrows-its-selector
  shows: A gated pod may still be given a node selector; what counts is what it says when its gates go.
  steps:
  - nodes: {n1: {}}
  - pods: {p: {spec: {schedulingGates: [{name: example.test/a}]}}, q: {}}
  - until: {q: n1}
  - patch: {kind: Pod, name: p, merge: {metadata: {labels: {app: web}}, spec: {schedulingGates: [], nodeSelector: {kubernetes.io/hostname: n1}}}}
  - expect: {p: {node: n1, events: [Scheduled]}}

- name: deleted-while-its-volumes-are-bound
  shows: A pod is deleted while its volume is being made; the claim keeps its node.
  steps:
  - nodes: {n1: {}}
  - classes: {made: {wait: true, provisioner: csi.example.test}}
  - claims: {data: {class: made}}
  - pods: {p: {claims: [data]}}
  - until: {claim/data: {selected: n1}, p: {nominated: n1}}
  - delete: {kind: Pod, name: p}
  - expect: {p: {gone: true, events: []}, claim/data: {selected: n1}}
