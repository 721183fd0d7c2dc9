package main

import (
	"context"
	"log"
	"syscall"
	"time"

	core "k8s.io/api/core/v1"
)

// stopRequest asks a container to end.
type stopRequest struct {
	limit time.Time    // the end of the grace period
	after []*container // those that must have ended before it gets SIGTERM
}

// After SIGTERM a container has at least this long, even if its hook took the whole grace period.
const leastGrace = 2 * time.Second

// stopAll ends the containers as a kubelet does (pkg/kubelet/kuberuntime/kuberuntime_termination_order.go). All preStop hooks
// start at once, also those of sidecars. A sidecar gets SIGTERM after the main containers and the later sidecars have ended.
func (w *worker) stopAll(grace time.Duration) {
	w.mutex.Lock()
	w.leaving = true
	w.mutex.Unlock()
	limit, all := time.Now().Add(grace), w.started()
	for i, c := range all {
		request := stopRequest{limit: limit}
		if c.kind == sidecar {
			request.after = all[i+1:]
		}
		c.stop <- request
	}
	w.await(all)
}

// end runs the preStop hook, waits for the container's turn, sends SIGTERM, and waits for the process until the grace period
// is over (killContainer in pkg/kubelet/kuberuntime/kuberuntime_container.go).
func (c *container) end(group int, ended <-chan struct{}, request stopRequest) {
	running, cancel := context.WithCancel(c.worker.ctx)
	defer cancel()
	go func() {
		select {
		case <-ended:
			cancel()
		case <-running.Done():
		}
	}()
	grace, cancelGrace := context.WithDeadline(running, request.limit)
	defer cancelGrace()
	if hooks := c.spec().Lifecycle; hooks != nil && hooks.PreStop != nil && grace.Err() == nil && !c.runHook(grace, hooks.PreStop) {
		log.Printf("%s/%s: the preStop hook of %s failed", c.worker.namespace, c.worker.name, c.name)
	}
	for _, other := range request.after {
		select {
		case <-other.done:
		case <-grace.Done():
		}
	}
	if running.Err() == nil {
		syscall.Kill(group, syscall.SIGTERM)
		sleep(running, max(time.Until(request.limit), leastGrace))
	}
}

func (c *container) runHook(ctx context.Context, hook *core.LifecycleHandler) bool {
	switch {
	case hook.Exec != nil:
		output, err := c.openLog(".preStop")
		if err != nil {
			return false
		}
		defer output.Close()
		return c.succeeds(ctx, hook.Exec.Command, output)
	case hook.HTTPGet != nil:
		return c.get(ctx, hook.HTTPGet) != 0 // a kubelet takes every status
	case hook.Sleep != nil:
		return sleep(ctx, time.Duration(hook.Sleep.Seconds)*time.Second)
	}
	return false
}

// sleep returns false if the context ends first.
func sleep(ctx context.Context, length time.Duration) bool {
	over := time.NewTimer(length)
	defer over.Stop()
	select {
	case <-over.C:
		return true
	case <-ctx.Done():
		return false
	}
}
