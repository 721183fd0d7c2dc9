// The oracle for lib/dra. For each line "VERSION SEED" it generates the history of a small cluster, in which
// kube-scheduler's allocator serves some pods, and prints it as one line. Tabs separate the events,
// and each event is a verb, a blank and a text: see tests/conformance/allocator_oracle_test.cc.
package main

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"runtime/debug"
	"slices"
	"strings"

	v1 "k8s.io/api/core/v1"
	api "k8s.io/api/resource/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/dynamic-resource-allocation/cel"
	"k8s.io/dynamic-resource-allocation/structured"
	"k8s.io/utils/ptr"
)

var selectors = cel.NewCache(1000, cel.Features{EnableConsumableCapacity: true})

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// setField sets a field by its JSON name, because some versions lack it or give it another type.
func setField(object any, name string, value any) {
	must(object, json.Unmarshal(must(json.Marshal(map[string]any{name: value})), object))
}

// The default feature gates of the version, and sometimes DRAFractionalCapacityRange.
func (g generator) features() structured.Features {
	beta := g.minor >= 36
	result := structured.Features{AdminAccess: true, PrioritizedList: true, ConsumableCapacity: beta,
		DeviceBindingAndStatus: beta, DeviceTaints: beta, PartitionableDevices: beta}
	if g.fractions {
		setField(&result, "FractionalCapacityRange", true)
	}
	if g.minor >= 38 {
		setField(&result, "ListTypeAttributes", true)
		setField(&result, "OptionalNodeOperations", true)
	}
	return result
}

type classes []*api.DeviceClass

func (c classes) List() ([]*api.DeviceClass, error) { return c, nil }

func (c classes) Get(name string) (*api.DeviceClass, error) {
	for _, class := range c {
		if class.Name == name {
			return class, nil
		}
	}
	return nil, apierrors.NewNotFound(api.Resource("deviceclass"), name)
}

// patience ends a search after a number of steps, so that the cases do not depend on the machine.
type patience struct {
	context.Context
	steps int
}

func (p *patience) Err() error {
	if p.steps--; p.steps < 0 {
		return context.DeadlineExceeded
	}
	return nil
}

type history struct {
	generator
	events  []string
	classes classes
	slices  []*api.ResourceSlice
	held    []api.AllocationResult
}

func (h *history) note(verb string, object any) {
	h.events = append(h.events, verb+" "+string(must(json.Marshal(object))))
}

func (h *history) noteAllocation(verb string, allocation api.AllocationResult) {
	h.note(verb, api.ResourceClaim{ObjectMeta: named("held"), Status: api.ResourceClaimStatus{Allocation: &allocation}})
}

func (h *history) state() structured.AllocatedState {
	state := structured.AllocatedState{
		AllocatedDevices:         sets.New[structured.DeviceID](),
		AllocatedSharedDeviceIDs: sets.New[shareKey](),
		AggregatedCapacity:       structured.NewConsumedCapacityCollection(),
	}
	for _, allocation := range h.held {
		for _, result := range allocation.Devices.Results {
			id := structured.MakeDeviceID(result.Driver, result.Pool, result.Device)
			switch {
			case result.AdminAccess != nil:
			case result.ShareID == nil:
				state.AllocatedDevices.Insert(id)
			default:
				state.AllocatedSharedDeviceIDs.Insert(keyOfShare(id, result.ShareID))
				if result.ConsumedCapacity != nil {
					state.AggregatedCapacity.Insert(structured.NewDeviceConsumedCapacity(id, result.ConsumedCapacity))
				}
			}
		}
	}
	return state
}

func (h *history) allocate(node *v1.Node, claims []*api.ResourceClaim) {
	ctx := &patience{context.Background(), 3000}
	allocator := must(structured.NewAllocator(ctx, h.features(), h.state(), h.classes, forAllocator(h.slices), selectors))
	allocations, err := allocator.Allocate(ctx, node, claims)
	if ctx.steps < 0 || h.unpatched && err != nil && strings.Contains(err.Error(), "claim limit") {
		h.note("abandoned", nil)
		return
	}
	h.note("node", node)
	for _, claim := range claims {
		h.note("claim", claim)
	}
	for _, allocation := range allocations {
		for i, result := range allocation.Devices.Results {
			if result.ShareID != nil {
				allocation.Devices.Results[i].ShareID = ptr.To(types.UID(""))
			}
		}
	}
	switch {
	case errors.Is(err, structured.ErrFailedAllocationOnNode) && !strings.Contains(err.Error(), "asks for all devices"):
		h.note("expect", "invalid pools")
	case err != nil:
		h.note("expect", err.Error())
	case allocations == nil:
		h.note("expect", "no devices")
	default:
		h.note("expect", allocations)
	}
	for _, allocation := range allocations {
		if h.chance(50) {
			h.hold(allocation)
		}
	}
}

func (h *history) hold(allocation api.AllocationResult) {
	h.held = append(h.held, allocation)
	h.noteAllocation("hold", allocation)
}

// What happens between two pods.
func (h *history) change() {
	if len(h.held) > 0 && h.chance(25) {
		i := h.IntN(len(h.held))
		h.noteAllocation("release", h.held[i])
		h.held = slices.Delete(h.held, i, i+1)
	}
	slice := pick(h.Rand, h.slices...)
	if len(slice.Spec.Devices) == 0 {
		return
	}
	device := &slice.Spec.Devices[h.IntN(len(slice.Spec.Devices))]
	if h.chance(15) { // by another scheduler, whether it is free or not
		h.hold(api.AllocationResult{Devices: api.DeviceAllocationResult{Results: []api.DeviceRequestAllocationResult{
			{Request: "other", Driver: slice.Spec.Driver, Pool: slice.Spec.Pool.Name, Device: device.Name}}}})
	}
	if h.chance(10) {
		device.Attributes = h.attributes(slice.Spec.Driver)
		respell(h.generator, device.Capacity, slice.Spec.Driver)
		h.note("slice", slice)
	}
}

func main() {
	debug.SetGCPercent(800)
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		var minor, patch int
		var seed uint64
		var version string
		must(fmt.Sscan(lines.Text(), &version, &seed))
		must(fmt.Sscanf(version, "1.%d.%d", &minor, &patch))
		h := history{generator: newGenerator(rand.New(rand.NewPCG(seed, 1)), minor, patch)}
		if h.fractions {
			h.note("fractions", true)
		}
		h.classes, h.slices = h.deviceClasses(), h.pools()
		for _, class := range h.classes {
			h.note("class", class)
		}
		for _, i := range h.Perm(len(h.slices)) {
			h.note("slice", h.slices[i])
		}
		for range 4 {
			h.change()
			h.allocate(h.node(), h.claims())
		}
		fmt.Println(strings.Join(h.events, "\t"))
	}
}
