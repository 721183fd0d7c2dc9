package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strconv"
	"syscall"
)

// What POST /containers/NAMESPACE/POD/CONTAINER/VERB sends to the container's processes.
var signals = map[string]syscall.Signal{"kill": syscall.SIGKILL, "freeze": syscall.SIGSTOP, "thaw": syscall.SIGCONT}

// signal reaches all processes of the container: some leave its process group, and none leaves its namespace.
func (c *container) signal(signal syscall.Signal) {
	c.mutex.Lock()
	first := c.pid
	c.frozen = signal == syscall.SIGSTOP && first != 0
	c.mutex.Unlock()
	namespace, err := os.Readlink(fmt.Sprintf("/proc/%d/ns/pid", first))
	if err != nil {
		return // it does not run
	}
	// A process may fork while the list is read.
	for sent, more := map[int]bool{}, true; more; {
		more = false
		links, _ := filepath.Glob("/proc/[0-9]*/ns/pid")
		for _, link := range links {
			pid, _ := strconv.Atoi(filepath.Base(filepath.Dir(filepath.Dir(link))))
			if its, _ := os.Readlink(link); its == namespace && !sent[pid] {
				syscall.Kill(pid, signal)
				sent[pid], more = true, signal == syscall.SIGSTOP
			}
		}
	}
}

func (c *container) setProcess(pid int) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.pid, c.frozen = pid, false
}

func (c *container) isFrozen() bool {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	return c.frozen
}

func (f *fleet) containersThat(match func(*container) bool) (found []*container) {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	for _, w := range f.workers {
		for _, c := range w.containers {
			if match(c) {
				found = append(found, c)
			}
		}
	}
	return found
}

func (f *fleet) containersNamed(namespace, pod, name string) []*container {
	return f.containersThat(func(c *container) bool {
		return c.worker.namespace == namespace && c.worker.name == pod && c.name == name
	})
}

func (f *fleet) signalContainer(namespace, pod, name, verb string) error {
	signal, known := signals[verb]
	if !known {
		return fmt.Errorf("no verb %q", verb)
	}
	for _, c := range f.containersNamed(namespace, pod, name) {
		c.signal(signal)
	}
	return nil
}

// freeze: connections to the node's pods hang, as they do when its machine is suspended.
func (f *fleet) freeze(node string) error {
	if err := f.lose(node, false); err != nil {
		return err
	}
	for _, c := range f.containersThat(func(c *container) bool { return c.worker.node == node }) {
		c.signal(syscall.SIGSTOP)
	}
	return nil
}

func (f *fleet) thaw(node string) {
	for _, c := range f.containersThat(func(c *container) bool { return c.worker.node == node && c.isFrozen() }) {
		c.signal(syscall.SIGCONT)
	}
}
