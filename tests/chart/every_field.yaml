# A valid configuration with every kind of field. config_schema_test.py puts one mistake at a time into it.
parallelism: 4
percentageOfNodesToScore: 50
podMaxBackoffSeconds: 20
enableProfiling: false
clientConnection: {qps: 50.5, burst: 100, contentType: application/json}
leaderElection: {leaseDuration: 15s, renewDeadline: 10s, retryPeriod: 2s, resourceLock: leases}
extenders:
- urlPrefix: http://extender
  filterVerb: filter
  weight: 1
  httpTimeout: 5s
  tlsConfig: {insecure: true}
  managedResources: [{name: a.io/gpu, ignoredByScheduler: true}]
rebalancing:
  mode: DryRun
  interval: 10m
  relax: [Zones]
  windows: [{days: [Sat], start: "22:00", end: "06:00"}]
  maxUnavailable: 5
  maxMovesPerHour: 10
  minPodAge: 1h
startFirst: {enabled: true, drainTimeout: 2h, maxStartingPods: 5, holdTimeout: 2m}
hotNodes: {enabled: true, cpuPercent: 80, interval: 1m}
gangs: {holdTimeout: 5m, evictBelowMinimumAfter: 10m}
profiles:
- schedulerName: packer
  yieldPeriod: 2s
  plugins:
    multiPoint: {disabled: [{name: ImageLocality}]}
    score: {enabled: [{name: Packing, weight: 2}]}
  pluginConfig:
  - name: Packing
    args:
      apiVersion: config.stowage.dev/v1alpha1
      kind: PackingArgs
      mode: Pack
      spreadReplicas: true
      packByDuration: false
      spareCapacityPercent: 10
      imbalanceWeight: 1.5
      instanceTypePrices: {large: 2.5}
      nodePrices: [{instanceType: a, capacityType: spot, price: 1}]
  - {name: DefaultPreemption, args: {apiVersion: config.stowage.dev/v1alpha1, spareOtherSchedulers: true}}
  - {name: DynamicResources, args: {filterTimeout: 10s, bindingTimeout: 1m}}
  - {name: InterPodAffinity, args: {hardPodAffinityWeight: 1}}
  - {name: Random, args: {d: 2, best: ImageLocality}}
  - {name: ConsistentHash, args: {key: Image, epsilon: 0.25}}
  - {name: VolumeBinding, args: {bindTimeoutSeconds: 600, shape: [{utilization: 0, score: 1}]}}
  - {name: NodeResourcesBalancedAllocation, args: {resources: [{name: cpu, weight: 1}]}}
  - {name: NodeResourcesFit, args: {scoringStrategy: {type: MostAllocated}}}
  - name: PodTopologySpread
    args:
      defaultingType: List
      defaultConstraints: [{maxSkew: 1, topologyKey: a, whenUnsatisfiable: DoNotSchedule, nodeTaintsPolicy: Honor}]
  - name: NodeAffinity
    args:
      addedAffinity:
        requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: [{matchExpressions: [{key: a, operator: Exists}]}]}
