package main

import (
	"reflect"
	"testing"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestAnOverfullNodeIsAProblemUnlessAJobHasEnded(t *testing.T) {
	pod := newJobPod(0, "any") // It requests 1100m.
	pod.Spec.NodeName = "node"
	nodes := newKubelets(nil, resources("2", "64Gi"))
	nodes.account(pod, true)
	nodes.account(pod, false)
	nodes.account(pod, true)
	if problems := nodes.problemsSeen(); len(problems) != 0 {
		t.Fatalf("one job fits, but: %v", problems)
	}
	nodes.account(pod, true)
	if problems := nodes.problemsSeen(); len(problems) != 1 {
		t.Fatalf("two jobs do not fit, but the problems are: %v", problems)
	}
}

// The API server sends no watch event for a write that changes nothing.
func TestEachStageChangesTheStatus(t *testing.T) {
	pod, now := newJobPod(0, "any"), metav1.Now()
	for at := admitted; at <= succeeded; at++ {
		status := statusAt(at, pod, now)
		if reflect.DeepEqual(status, pod.Status) {
			t.Errorf("stage %d changes nothing", at)
		}
		pod.Status = status
	}
	if pod.Status.Phase != v1.PodSucceeded {
		t.Errorf("the last phase is %s", pod.Status.Phase)
	}
}
