package main

import (
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"strings"

	"golang.org/x/sys/unix"
)

// The process id names the network namespace of the main thread, so no other goroutine may run there and change it.
func init() { runtime.LockOSThread() }

// podNetwork creates a network namespace with this address, and routes it to the stand-in's own through a veth pair.
// The kernel removes both when the file is closed and the pod's processes have ended.
func podNetwork(address, gateway string) (namespace *os.File, err error) {
	link := strings.ReplaceAll(address, ".", "-")
	done := make(chan struct{})
	go func() {
		defer close(done)
		runtime.LockOSThread() // The thread stays locked, so it ends with this goroutine.
		if err = unix.Unshare(unix.CLONE_NEWNET); err != nil {
			return
		}
		if namespace, err = os.Open("/proc/thread-self/ns/net"); err != nil {
			return
		}
		err = runIP(fmt.Sprintf("link add eth0 type veth peer name %s netns %d", link, os.Getpid()),
			"address add "+address+" peer "+gateway+" dev eth0", "link set lo up", "link set eth0 up",
			"route add default via "+gateway)
	}()
	<-done
	if err == nil {
		err = runIP("link set "+link+" up", "route add "+address+" dev "+link+" src "+gateway)
	}
	if err != nil {
		namespace.Close()
		return nil, fmt.Errorf("creating the pod's network: %w", err)
	}
	return namespace, nil
}

func runIP(commands ...string) error {
	command := exec.Command("ip", "-batch", "-")
	command.Stdin = strings.NewReader(strings.Join(commands, "\n") + "\n")
	if output, err := command.CombinedOutput(); err != nil {
		return fmt.Errorf("ip: %w: %s", err, output)
	}
	return nil
}

// enterNetwork moves the calling thread, which must stay locked, into a pod's network namespace if it has one.
func enterNetwork(namespace *os.File) error {
	if namespace == nil {
		return nil
	}
	return unix.Setns(int(namespace.Fd()), unix.CLONE_NEWNET)
}
