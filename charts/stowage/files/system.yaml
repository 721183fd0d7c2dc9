# What scheduler.allNamespaces leaves out (docs/reference/namespaces.md). A * at either end of a name matches any text.
# The scheduler has the same lists in lib/conventions/opt_in.cc, and a test compares them.
namespaces: [
  kube-*,
  gke-*, gmp-*, config-management-*,
  aks-command, aks-istio-*, app-routing-system, azure-arc,
  acstor, azureml, azappconfig-system, dataprotection-microsoft, sc-system, azure-extensions-usage-system,
  amazon-cloudwatch, amazon-guardduty,
  ibm-system, openshift, openshift-*, cattle-*, vmware-system-*, tkg-system,
  capi-*, capa-system, capg-system, capo-system, capv-system, capz-system,
  calico-*, tigera-*, cilium, cilium-system, ovn-kubernetes, metallb-system,
  gatekeeper-system, kyverno, kubewarden]
# A pod in any namespace is left out if one of its nameLabels names one of these applications.
applications: [
  karpenter, "*cluster-autoscaler", "*cloud-controller-manager",
  calico-*, tigera-operator, cilium-operator, antrea, kube-ovn-*, ovn-central, ovnkube-*,
  coredns, kube-dns, kyverno]
nameLabels: [app.kubernetes.io/name, app.kubernetes.io/part-of, k8s-app, app, name]
