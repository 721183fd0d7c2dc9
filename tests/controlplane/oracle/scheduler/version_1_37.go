//go:build !kube1.35 && !kube1.36 && !kube1.38

// What differs in kube-scheduler's interfaces from version to version: one file for each.
package main

import (
	"context"

	v1 "k8s.io/api/core/v1"
	"k8s.io/kubernetes/pkg/scheduler/framework/plugins/defaultpreemption"
	fwkpreemption "k8s.io/kubernetes/pkg/scheduler/framework/preemption"
	fwkruntime "k8s.io/kubernetes/pkg/scheduler/framework/runtime"
)

// optionsOfVersion are options of the framework that other versions do not have.
func optionsOfVersion(snapshot *currentSnapshot) []fwkruntime.Option {
	return []fwkruntime.Option{
		fwkruntime.WithPodsInPreBind(fwkruntime.NewPodsInPreBindMap()),
		fwkruntime.WithMutableSnapshotLister(snapshot),
	}
}

// spareVictims makes preemption end before a victim is evicted.
func spareVictims(plugin *defaultpreemption.DefaultPreemption) {
	plugin.Executor.PreemptPod = func(context.Context, fwkpreemption.Candidate, fwkpreemption.ExecutorPreemptor, *v1.Pod, string) (bool, error) {
		return false, nil
	}
}
