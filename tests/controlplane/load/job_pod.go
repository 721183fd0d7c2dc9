package main

import (
	"fmt"
	"strings"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/uuid"
)

// The kind of a job decides its requests and its duration.
const jobKinds = 60

var jobVolumes = []string{"code", "logs", "tools"}

// A stage is one status update of the kubelet.
type stage int

const (
	admitted stage = iota
	initializing
	started
	ready
	succeeded
)

// kindOfJob steps through the kinds by a prime, so that consecutive jobs differ in size.
func kindOfJob(i int) int { return i * 37 % jobKinds }

func durationOfJob(i int) time.Duration { return time.Duration(5+kindOfJob(i)%26) * time.Second }

func newJobContainer(name, cpu string, variables, kind int, run types.UID) v1.Container {
	container := v1.Container{
		Name: name, Image: fmt.Sprintf("registry.example.com/ci/%s-%d:1", name, kind%7),
		Command:   []string{"sh", "-c", strings.Repeat("run-step ", 30)},
		Resources: v1.ResourceRequirements{Requests: resources(cpu, fmt.Sprintf("%dMi", 256<<(kind%4)))},
	}
	for i := range variables {
		container.Env = append(container.Env, v1.EnvVar{Name: fmt.Sprintf("CI_VARIABLE_%d", i), Value: fmt.Sprintf("%s-%d", run, i)})
	}
	for _, volume := range jobVolumes {
		container.VolumeMounts = append(container.VolumeMounts, v1.VolumeMount{Name: volume, MountPath: "/" + volume})
	}
	return container
}

// newJobPod returns a pod of a CI system, with its own owner and labels, three containers and 40 variables.
func newJobPod(i int, scheduler string) *v1.Pod {
	name, kind, run := measuredName(i), kindOfJob(i), uuid.NewUUID()
	// The Job is named as a CronJob names its runs, so that Stowage can tell its kind.
	job := fmt.Sprintf("kind-%d-29%06d", kind, i)
	pod := &v1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			Name: name, Namespace: namespace, Annotations: map[string]string{},
			Labels: map[string]string{
				measuredLabel: "yes", "ci.example.com/job": fmt.Sprintf("kind-%d", kind),
				"ci.example.com/run": string(run), "batch.kubernetes.io/job-name": job,
			},
			OwnerReferences: []metav1.OwnerReference{{APIVersion: "batch/v1", Kind: "Job", Name: job, UID: run, Controller: new(true)}},
		},
		Spec: v1.PodSpec{
			SchedulerName: scheduler, RestartPolicy: v1.RestartPolicyNever, AutomountServiceAccountToken: new(false),
			InitContainers: []v1.Container{newJobContainer("clone", "100m", 10, kind, run)},
			Containers: []v1.Container{
				newJobContainer("build", fmt.Sprint(1+kind%4), 25, kind, run), newJobContainer("helper", "100m", 5, kind, run),
			},
		},
	}
	for note := range 8 {
		pod.Annotations[fmt.Sprintf("ci.example.com/note-%d", note)] = string(run + run)
	}
	for _, volume := range jobVolumes {
		pod.Spec.Volumes = append(pod.Spec.Volumes, v1.Volume{Name: volume, VolumeSource: v1.VolumeSource{EmptyDir: &v1.EmptyDirVolumeSource{}}})
	}
	return pod
}

func containerStatusAt(at stage, container v1.Container, now metav1.Time) v1.ContainerStatus {
	status := v1.ContainerStatus{Name: container.Name, Image: container.Image, Ready: at == ready}
	if at < started {
		reason := map[stage]string{admitted: "ContainerCreating", initializing: "PodInitializing"}[at]
		status.State.Waiting = &v1.ContainerStateWaiting{Reason: reason}
		return status
	}
	status.ImageID = "sha256:" + strings.Repeat("0", 64)
	status.Resources, status.AllocatedResources = &container.Resources, container.Resources.Requests
	if at == succeeded {
		status.State.Terminated = &v1.ContainerStateTerminated{FinishedAt: now}
	} else {
		status.State.Running = &v1.ContainerStateRunning{StartedAt: now}
	}
	return status
}

// statusAt returns the status that a kubelet reports for a bound pod at this stage.
func statusAt(at stage, pod *v1.Pod, now metav1.Time) v1.PodStatus {
	status := *pod.Status.DeepCopy()
	status.Phase = []v1.PodPhase{v1.PodPending, v1.PodPending, v1.PodRunning, v1.PodRunning, v1.PodSucceeded}[at]
	if status.StartTime == nil {
		status.StartTime = &now
		for _, kind := range []v1.PodConditionType{v1.PodInitialized, v1.ContainersReady, v1.PodReady} {
			status.Conditions = append(status.Conditions, v1.PodCondition{Type: kind})
		}
	}
	for i := range status.Conditions {
		condition, value := &status.Conditions[i], v1.ConditionFalse
		if condition.Type == v1.PodScheduled || at == ready || (condition.Type == v1.PodInitialized && at >= started) {
			value = v1.ConditionTrue
		}
		if condition.Status != value {
			condition.Status, condition.LastTransitionTime = value, now
		}
	}
	status.ContainerStatuses = nil
	for _, container := range pod.Spec.Containers {
		status.ContainerStatuses = append(status.ContainerStatuses, containerStatusAt(at, container, now))
	}
	return status
}
