package main

import (
	"fmt"
	"math/rand/v2"

	v1 "k8s.io/api/core/v1"
	api "k8s.io/api/resource/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
)

// Each cluster has only some of the features, or hardly any claim would get devices.
// Tests of `minor` keep clear of those faults of older allocators that Stowage does not repeat.
type generator struct {
	*rand.Rand
	minor                                                       int
	shares, counters, taints, conditions, network, faults, wide bool
	fractions, lists, skips, domains                            bool
	// Stowage follows 1.36.8. Version 1.36.3 words the limit of a claim differently, mixes up the counters of
	// two drivers' pools of one name, and lets admin access block later claims.
	unpatched bool
}

func newGenerator(random *rand.Rand, minor, patch int) generator {
	g := generator{Rand: random, minor: minor, unpatched: minor == 36 && patch < 8}
	g.fractions = minor >= 37 && g.chance(50)
	if minor >= 36 {
		g.shares, g.counters, g.taints, g.conditions = g.chance(40), g.chance(40), g.chance(25), g.chance(20)
	}
	g.network, g.faults, g.wide = g.chance(30), g.chance(25), g.chance(3) && !g.unpatched
	if minor >= 38 {
		g.lists, g.skips, g.domains = g.chance(40), g.chance(20), g.chance(40)
	}
	return g
}

func (g generator) chance(percent int) bool { return g.IntN(100) < percent }
func (g generator) fault(percent int) bool  { return g.faults && g.chance(percent) }

func pick[T any](random *rand.Rand, choices ...T) T { return choices[random.IntN(len(choices))] }

func (g generator) amount(choices ...string) *resource.Quantity {
	return ptr.To(resource.MustParse(pick(g.Rand, choices...)))
}

func named(name string) metav1.ObjectMeta { return metav1.ObjectMeta{Name: name} }

func (g generator) nodeName() string { return pick(g.Rand, "n1", "n1", "n1", "n2") }

func (g generator) node() *v1.Node {
	node := &v1.Node{ObjectMeta: named("n1")}
	if g.network {
		node.Name = g.nodeName()
	}
	node.Labels = map[string]string{"rack": pick(g.Rand, "a", "a", "b")}
	if g.skips && g.chance(60) {
		node.Status.DeclaredFeatures = []string{"DRAOptionalNodeOperations"}
	}
	return node
}

func (g generator) reach() (name *string, selector *v1.NodeSelector, all *bool) {
	switch {
	case !g.network:
		return ptr.To("n1"), nil, nil
	case g.chance(35):
		return ptr.To(g.nodeName()), nil, nil
	case g.chance(35):
		return nil, nil, ptr.To(true)
	}
	term := v1.NodeSelectorTerm{MatchExpressions: []v1.NodeSelectorRequirement{
		{Key: "rack", Operator: "In", Values: pick(g.Rand, []string{"a"}, []string{"a", "b"}, []string{"b", "a"})}}}
	if g.chance(25) {
		term.MatchFields = []v1.NodeSelectorRequirement{{Key: "metadata.name", Operator: "NotIn", Values: []string{"n2"}}}
	}
	return nil, &v1.NodeSelector{NodeSelectorTerms: []v1.NodeSelectorTerm{term}}, nil
}

func (g generator) attributes(driver string) map[api.QualifiedName]api.DeviceAttribute {
	result := map[api.QualifiedName]api.DeviceAttribute{"x.io/numa": {IntValue: ptr.To(g.Int64N(3))}}
	if !g.fault(15) {
		result["x.io/kind"] = api.DeviceAttribute{StringValue: ptr.To(pick(g.Rand, "big", "small"))}
	}
	if g.chance(90) {
		result[api.QualifiedName(pick(g.Rand, "root", driver+"/root"))] = pick(g.Rand, []api.DeviceAttribute{
			{IntValue: ptr.To[int64](1)}, {BoolValue: ptr.To(true)},
			{StringValue: ptr.To("1.0.0")}, {VersionValue: ptr.To("1.0.0")}}...)
	}
	if g.lists && g.chance(95) {
		result["x.io/links"] = g.links()
	}
	return result
}

// Most values are lists of numbers, which may overlap in pairs and still have no number in common.
func (g generator) links() (result api.DeviceAttribute) {
	kind, values := "int", []any{0, 1, 2, 3}
	switch g.IntN(12) {
	case 0:
		kind, values = "bool", []any{false, true}
	case 1:
		kind, values = "string", []any{"1.0.0", "1.0.0+a", "1"}
	case 2, 3:
		kind, values = "version", []any{"1.0.0", "1.0.0+a", "1.0.0-a"}
	}
	list := []any{pick(g.Rand, values...), pick(g.Rand, values...), pick(g.Rand, values...)}
	if length := g.IntN(4); length > 0 {
		setField(&result, kind+"s", list[:length])
	} else {
		setField(&result, kind, list[0])
	}
	return result
}

// respell sometimes adds the driver's domain to the name of the capacity "memory".
func respell[T any](g generator, amounts map[api.QualifiedName]T, driver string) {
	if amount, found := amounts["memory"]; found && g.domains && g.chance(40) {
		delete(amounts, "memory")
		amounts[api.QualifiedName(driver+"/memory")] = amount
	}
}

func (g generator) capacity(shared bool) map[api.QualifiedName]api.DeviceCapacity {
	memory := api.DeviceCapacity{Value: *g.amount("4Gi", "8Gi")}
	cores := api.DeviceCapacity{Value: *g.amount("4", "10")}
	if shared {
		memory.RequestPolicy = pick(g.Rand, []*api.CapacityRequestPolicy{
			nil,
			{Default: g.amount("0", "1Gi")},
			{Default: g.amount("1Gi"), ValidValues: []resource.Quantity{*g.amount("1Gi"), *g.amount("3Gi")}},
			{Default: g.amount("2Gi"), ValidRange: &api.CapacityRequestPolicyRange{
				Min: g.amount("0", "1Gi"), Max: pick(g.Rand, nil, g.amount("3Gi")), Step: pick(g.Rand, nil, g.amount("1Gi", "1Mi", "2"))}},
		}...)
		steps := &api.CapacityRequestPolicyRange{Min: g.amount("0", "2"), Step: g.amount("1", "2")}
		if g.fractions && g.chance(40) {
			steps.Step = g.amount("250m", "400m")
		} else if g.fault(30) {
			cores.Value, steps.Max = *g.amount("8E"), g.amount("8E")
		}
		cores.RequestPolicy = &api.CapacityRequestPolicy{Default: steps.Min, ValidRange: steps}
	}
	switch {
	case g.minor >= 37 && g.chance(10): // before, each share without capacity consumed the counters
		return nil
	case g.chance(20):
		return map[api.QualifiedName]api.DeviceCapacity{"memory": memory}
	}
	return map[api.QualifiedName]api.DeviceCapacity{"memory": memory, "cores": cores}
}

func (g generator) device(driver string, number int, shared, counters bool) api.Device {
	device := api.Device{Name: fmt.Sprint("d", number), Attributes: g.attributes(driver)}
	if shared {
		device.AllowMultipleAllocations = &shared
	}
	if g.shares {
		device.Capacity = g.capacity(shared)
		respell(g, device.Capacity, driver)
	}
	for _, set := range g.Perm(2)[:pick(g.Rand, 0, 1, 1, 1, 1, 2)] {
		if !counters {
			break
		}
		used := map[string]api.Counter{"units": {Value: *g.amount("0", "1", "1", "1500m", "2", "4")}}
		if g.chance(50) {
			used[fmt.Sprint("slot", g.IntN(2))] = api.Counter{Value: *g.amount("1")}
		}
		if g.fault(2) {
			used["unknown"] = api.Counter{}
		}
		if g.minor >= 38 && g.fault(2) {
			used["units"] = api.Counter{Value: *g.amount("-1")}
		}
		consumption := api.DeviceCounterConsumption{CounterSet: fmt.Sprint("set", set)}
		setField(&consumption, "counters", used)
		device.ConsumesCounters = append(device.ConsumesCounters, consumption)
	}
	for g.taints && g.chance(30) {
		device.Taints = append(device.Taints, api.DeviceTaint{Key: pick(g.Rand, "hot", "lost"), Value: pick(g.Rand, "", "yes"),
			Effect: pick[api.DeviceTaintEffect](g.Rand, "NoSchedule", "NoExecute", "None")})
	}
	if g.conditions && g.chance(15) {
		device.BindingConditions, device.BindingFailureConditions = []string{"Attached"}, []string{"Failed"}
		device.BindsToNode = ptr.To(g.chance(50))
	}
	return device
}

func (g generator) counterSlice() api.ResourceSliceSpec {
	var spec api.ResourceSliceSpec
	spec.NodeName, spec.NodeSelector, spec.AllNodes = g.reach()
	if g.minor < 37 { // where such a slice concerns all nodes, whatever it says
		spec = api.ResourceSliceSpec{AllNodes: ptr.To(true)}
	}
	for set := range 2 {
		if g.fault(4) {
			set = g.IntN(3)
		}
		spec.SharedCounters = append(spec.SharedCounters, api.CounterSet{Name: fmt.Sprint("set", set), Counters: map[string]api.Counter{
			"units": {Value: *g.amount("3", "4", "6")}, "slot0": {Value: *g.amount("1")}, "slot1": {Value: *g.amount("1", "2")}}})
	}
	return spec
}

// One generation of a pool. A bit of `shared` says that the device of this number is shared.
func (g generator) sliceSpecs(driver string, shared uint64) (specs []api.ResourceSliceSpec) {
	counters := g.counters && g.chance(80)
	if counters {
		specs = append(specs, g.counterSlice())
	}
	number := 0
	for range pick(g.Rand, 1, 1, 2, 3) {
		var spec api.ResourceSliceSpec
		if g.minor >= 36 && g.network && g.chance(30) {
			spec.PerDeviceNodeSelection = ptr.To(true)
		} else {
			spec.NodeName, spec.NodeSelector, spec.AllNodes = g.reach()
		}
		if g.skips && g.chance(50) {
			setField(&spec, "skipNodeOperations", []string{"NodePrepareResources", "NodeUnprepareResources"})
		}
		count := g.IntN(6)
		if g.wide {
			count += 16
		}
		if g.fault(10) {
			number = 0
		}
		for range count {
			device := g.device(driver, number, g.shares && shared>>number&1 == 1, counters)
			if spec.PerDeviceNodeSelection != nil {
				device.NodeName, device.NodeSelector, device.AllNodes = g.reach()
			}
			spec.Devices = append(spec.Devices, device)
			number++
		}
		specs = append(specs, spec)
	}
	return specs
}

func (g generator) pools() (result []*api.ResourceSlice) {
	count := pick(g.Rand, 1, 2, 2, 3)
	if g.minor < 36 { // which tries pools in random order, and slices as it gets them
		count = 1
	}
	for _, id := range g.Perm(5)[:count] {
		driver, shared := []string{"a.io", "b.io"}[id%2], g.Uint64()|g.Uint64()
		for _, generation := range g.Perm(pick(g.Rand, 1, 1, 1, 1, 2)) {
			specs := g.sliceSpecs(driver, shared)
			pool := api.ResourcePool{Name: fmt.Sprint("p", id/2), Generation: int64(generation), ResourceSliceCount: int64(len(specs))}
			if g.unpatched {
				pool.Name += driver
			}
			if g.fault(20) {
				pool.ResourceSliceCount = 1 + g.Int64N(3)
			}
			for _, spec := range specs {
				spec.Driver, spec.Pool = driver, pool
				name := fmt.Sprintf("s%02d", len(result))
				if g.minor >= 36 {
					name = pick(g.Rand, "a", "b") + name
				}
				result = append(result, &api.ResourceSlice{ObjectMeta: named(name), Spec: spec})
			}
		}
	}
	return result
}
