name: Bug report
description: Stowage does something wrong, or the manual says something wrong.
body:
  - type: markdown
    attributes:
      value: |
        Report a vulnerability privately, as SECURITY.md says. Remove secrets from what you paste:
        the YAML of a pod or StatefulGroup includes its environment variables.
  - type: textarea
    id: what
    attributes:
      label: What happened, and what did you expect?
      description: Include the steps that lead to it.
    validations:
      required: true
  - type: input
    id: version
    attributes:
      label: Version of Stowage
      description: The output of `stowage-scheduler --version` or `kubectl stowage --version`.
    validations:
      required: true
  - type: input
    id: cluster
    attributes:
      label: Cluster
      description: The version of Kubernetes, the provider, and the autoscaler if there is one.
  - type: textarea
    id: check
    attributes:
      label: Output of the plugin
      description: "`kubectl stowage check`; for a pending pod also `kubectl stowage explain POD`."
      render: text
  - type: textarea
    id: objects
    attributes:
      label: Objects and configuration
      description: The YAML and the events of the pod or StatefulGroup, and the program's page `/configz`.
      render: yaml
  - type: textarea
    id: log
    attributes:
      label: Log
      description: The log around the problem, if possible with `--v=4`.
      render: text
