# For frameworks that create the PodGroups of Volcano or scheduler-plugins, and name these schedulers.
scheduler:
  podGroups:
    installCRDs: {volcano: true, schedulerPlugins: true}
  config:
    profiles:
    - schedulerName: stowage-scheduler
    - schedulerName: volcano
    - schedulerName: scheduler-plugins-scheduler
