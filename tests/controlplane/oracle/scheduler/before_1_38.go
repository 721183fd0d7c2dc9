//go:build !kube1.38

package main

import (
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	"k8s.io/dynamic-resource-allocation/resourceslice/tracker"
	fwk "k8s.io/kube-scheduler/framework"
	fwkpreemption "k8s.io/kubernetes/pkg/scheduler/framework/preemption"
)

type preemptionCandidate = fwkpreemption.Candidate

func (n *nominations) NominatedPodsForNode(node string) []fwk.PodInfo { return n.byNode[node] }

func trackerOptions(factory informers.SharedInformerFactory, client kubernetes.Interface) tracker.Options {
	return tracker.Options{SliceInformer: factory.Resource().V1().ResourceSlices(), KubeClient: client}
}
