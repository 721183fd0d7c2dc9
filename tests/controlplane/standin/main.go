// Command standin plays the nodes of a test cluster with real processes: it registers Nodes and keeps them alive, and
// runs the containers of the pods bound to them as processes of this machine. It is for tests, and no sandbox. Each
// container sees a root of its own: the programs of its image in /usr/local/bin, the machine's /usr and /dev, an
// /etc in which the names of pods and Services resolve (names.go), and its volumes where it mounts them. That takes mount
// namespaces: root, or a kernel that lets users make their own; it says so where neither is the case.
//
// Where it differs from a kubelet:
//   - A pod has an address of its own in 127.0.0.0/8 (status.podIP), in the one network of the machine: what listens on all
//     addresses collides with its neighbours. Services are names of their ready pods, without a proxy: their ports are
//     those of the containers.
//   - With -gateway, each pod has its own network namespace instead, and each node a /16 in 10.128.0.0/9 (network.go).
//     This adds links and routes, so run the stand-in in a network namespace of its own.
//   - An image is a set of programs of this machine (-image NAME=FILE,...); the first one is its entrypoint.
//     PATH:FILE shows a file or folder at that path.
//   - Claims of a class with provisioner standin.stowage.dev get a folder (provision.go). All nodes see it, as they see a
//     disk of a network; so it is with hostPath and local volumes.
//   - Of a security context only runAsUser counts. It is another name for the user of the stand-in, who owns all files.
//   - Commands of probes and of preStop hooks see the container's volumes, but not its processes or its other files.
//   - Limits, postStart hooks, exec, logs and port-forward are not there. A pod that asks for what would change what it
//     does (see unsupported) fails with reason Unsupported and says what.
//   - A container that fails comes back after 1 s, doubled up to 30 s (a kubelet: 10 s up to 5 min).
//
// POST /nodes/NAME/partition on -control: the node no longer talks to the API server. kill: its processes end as well.
// freeze: they stop instead. restore brings it back. signals.go does the same to one container.
// GET /containers/NAMESPACE/POD/CONTAINER describes a running container (inspect.go).
// GET /readyz answers 200 when all nodes are registered.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"

	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
)

type options struct {
	kubeconfig, root, control, ipv6, gateway string
	nodes, images                            list
}

// list is a flag that may be given many times.
type list []string

func (l *list) String() string     { return strings.Join(*l, " ") }
func (l *list) Set(v string) error { *l = append(*l, v); return nil }

func main() {
	if len(os.Args) == 2 && os.Args[1] == enterRoom {
		becomeContainer()
	}
	var o options
	flag.StringVar(&o.kubeconfig, "kubeconfig", "", "an administrator of the API server")
	flag.StringVar(&o.root, "root", "", "folder of logs, of what pods see of /etc, and of volumes")
	flag.StringVar(&o.control, "control", "127.0.0.1:0", "address to be told on which nodes to lose")
	flag.StringVar(&o.ipv6, "ipv6", "", "a prefix such as fd00:: whose addresses are local: pods get those")
	flag.StringVar(&o.gateway, "gateway", "", "a local IPv4 address of the API server: each pod gets a network namespace that is routed through it")
	flag.Var(&o.nodes, "node", "NAME[,LABEL=VALUE...]: a node to play (repeatable)")
	flag.Var(&o.images, "image", "NAME=[PATH:]FILE[,...]: the programs of an image, and its other files and folders (repeatable)")
	flag.Parse()
	if err := run(o); err != nil {
		log.Fatal(err)
	}
}

func run(o options) error {
	if o.root == "" || len(o.nodes) == 0 {
		return fmt.Errorf("-root and -node are needed")
	}
	if err := roomsWork(); err != nil {
		return err
	}
	root, err := filepath.Abs(o.root)
	if err != nil {
		return err
	}
	images := map[string][]mount{}
	for _, entry := range o.images {
		name, files, ok := strings.Cut(entry, "=")
		if !ok {
			return fmt.Errorf("-image %q is not NAME=FILE", entry)
		}
		for _, file := range strings.Split(files, ",") {
			path, source, placed := strings.Cut(file, ":")
			if !placed {
				path, source = "/usr/local/bin/"+filepath.Base(file), file
			}
			images[name] = append(images[name], mount{Path: path, Folder: source})
		}
	}
	config, err := clientcmd.BuildConfigFromFlags("", o.kubeconfig)
	if err != nil {
		return err
	}
	config.QPS = -1 // not throttled
	client, err := kubernetes.NewForConfig(config)
	if err != nil {
		return err
	}
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	fleet := newFleet(ctx, client, root, images, serverOf(config))
	fleet.ipv6, fleet.gateway = o.ipv6, o.gateway
	for _, entry := range o.nodes {
		if err := fleet.addNode(entry); err != nil {
			return err
		}
	}
	return fleet.run(o.control)
}

// serverOf: where pods find the API server.
func serverOf(config *rest.Config) string {
	address := strings.TrimPrefix(strings.TrimPrefix(config.Host, "https://"), "http://")
	return strings.TrimSuffix(address, "/")
}
