package main

import (
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	v1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
	"k8s.io/client-go/kubernetes"
	resourcehelper "k8s.io/component-helpers/resource"
)

// kubelets plays the life of each bound job: four status updates, the job's run, its success and its deletion.
// It is safe for several goroutines.
type kubelets struct {
	client      kubernetes.Interface
	allocatable v1.ResourceList
	running     sync.WaitGroup

	mu       sync.Mutex
	used     map[string]v1.ResourceList // by node
	problems []string
}

func newKubelets(client kubernetes.Interface, allocatable v1.ResourceList) *kubelets {
	return &kubelets{client: client, allocatable: allocatable, used: map[string]v1.ResourceList{}}
}

// account adds the pod's requests to its node, or subtracts them. The check at the end of a run
// cannot find an overfull node, because all jobs are gone by then.
func (k *kubelets) account(pod *v1.Pod, arrives bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	node := pod.Spec.NodeName
	if k.used[node] == nil {
		k.used[node] = v1.ResourceList{}
	}
	for name, amount := range resourcehelper.PodRequests(pod, resourcehelper.PodResourcesOptions{}) {
		if !arrives {
			amount.Neg()
		}
		amount.Add(k.used[node][name])
		k.used[node][name] = amount
		if arrives && amount.Cmp(k.allocatable[name]) > 0 {
			k.problems = append(k.problems, fmt.Sprintf("node %s has too little %s for pod %s", node, name, pod.Name))
		}
	}
}

// report writes the status as a kubelet does: it sends a strategic merge patch, and gets the pod back in Protobuf.
func (k *kubelets) report(ctx context.Context, at stage, pod *v1.Pod) (*v1.Pod, error) {
	before, err := json.Marshal(v1.Pod{Status: pod.Status})
	if err != nil {
		return nil, err
	}
	after, err := json.Marshal(v1.Pod{Status: statusAt(at, pod, metav1.Now())})
	if err != nil {
		return nil, err
	}
	patch, err := strategicpatch.CreateTwoWayMergePatch(before, after, v1.Pod{})
	if err != nil {
		return nil, err
	}
	options := metav1.PatchOptions{FieldManager: "kubelet"}
	return k.client.CoreV1().Pods(namespace).Patch(ctx, pod.Name, types.StrategicMergePatchType, patch, options, "status")
}

func (k *kubelets) play(ctx context.Context, pod *v1.Pod) error {
	var number int
	if _, err := fmt.Sscanf(pod.Name, "pod-%d", &number); err != nil {
		return err
	}
	// Irregular pauses keep the updates of different pods from arriving together, which would be cheaper to read.
	pauses := rand.New(rand.NewPCG(uint64(number), 0))
	for at := admitted; at <= succeeded; at++ {
		time.Sleep(100*time.Millisecond + time.Duration(pauses.Int64N(int64(time.Second))))
		if at == succeeded {
			time.Sleep(durationOfJob(number))
			k.account(pod, false)
		}
		var err error
		if pod, err = k.report(ctx, at, pod); err != nil {
			return err
		}
	}
	return k.client.CoreV1().Pods(namespace).Delete(ctx, pod.Name, metav1.DeleteOptions{})
}

// start begins the life of a pod that has just been bound, and returns at once.
func (k *kubelets) start(ctx context.Context, pod *v1.Pod) {
	k.account(pod, true)
	k.running.Go(func() {
		if err := k.play(ctx, pod); err != nil {
			k.mu.Lock()
			defer k.mu.Unlock()
			k.problems = append(k.problems, fmt.Sprintf("job %s: %v", pod.Name, err))
		}
	})
}

func (k *kubelets) problemsSeen() []string {
	k.mu.Lock()
	defer k.mu.Unlock()
	return slices.Clone(k.problems)
}
