//go:build kube1.38

package main

import (
	"context"

	v1 "k8s.io/api/core/v1"
	utilfeature "k8s.io/apiserver/pkg/util/feature"
	"k8s.io/client-go/informers"
	"k8s.io/client-go/kubernetes"
	draapi "k8s.io/dynamic-resource-allocation/api"
	"k8s.io/dynamic-resource-allocation/resourceslice/tracker"
	"k8s.io/klog/v2"
	fwk "k8s.io/kube-scheduler/framework"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/defaultpreemption"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/feature"
	fwkpreemption "k8s.io/kubernetes/pkg/scheduler/framework/preemption"
	fwkruntime "k8s.io/kubernetes/pkg/scheduler/framework/runtime"
)

type preemptionCandidate = fwk.PreemptionCandidate

func (n *nominations) NominatedPodsForNode(_ klog.Logger, node string) []fwk.PodInfo {
	return n.byNode[node]
}

func trackerOptions(factory informers.SharedInformerFactory, client kubernetes.Interface) tracker.Options {
	informer := draapi.NewInformerForResourceSlice(factory)
	return tracker.Options{SliceInformer: informer, SliceLister: draapi.NewResourceSliceLister(informer.GetIndexer()), KubeClient: client}
}

func optionsOfVersion(snapshot *currentSnapshot) []fwkruntime.Option {
	return []fwkruntime.Option{
		fwkruntime.WithPodsInPreBind(fwkruntime.NewPodsInPreBindMap()),
		fwkruntime.WithMutableSnapshotLister(snapshot),
		fwkruntime.WithPreemptionManager(func(handle fwk.Handle) fwk.PreemptionManager {
			return fwkpreemption.NewPreemptionManager(handle, feature.NewSchedulerFeaturesFromGates(utilfeature.DefaultFeatureGate))
		}),
	}
}

func spareVictims(plugin *defaultpreemption.DefaultPreemption) {
	plugin.Executor.(*fwkpreemption.Executor).PreemptPod = func(context.Context, preemptionCandidate, fwkpreemption.ExecutorPreemptor, *v1.Pod, string) (bool, error) {
		return false, nil
	}
}
