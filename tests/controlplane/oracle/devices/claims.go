package main

import (
	"fmt"
	"slices"

	api "k8s.io/api/resource/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/ptr"
)

func (g generator) selectors(percent int) (result []api.DeviceSelector) {
	for ; g.chance(percent); percent /= 3 {
		result = append(result, api.DeviceSelector{CEL: &api.CELDeviceSelector{Expression: pick(g.Rand,
			"device.driver == 'a.io'",
			"device.attributes['x.io'].kind == 'big'",
			"device.attributes['x.io'].kind != 'big'",
			"device.attributes['x.io'].numa < 2",
			"device.attributes['x.io'].numa > 0",
			"has(device.attributes[device.driver].root)")}})
	}
	return result
}

func (g generator) config() api.DeviceConfiguration {
	return api.DeviceConfiguration{Opaque: &api.OpaqueDeviceConfiguration{
		Driver: "a.io", Parameters: runtime.RawExtension{Raw: fmt.Appendf(nil, `{"n":%d}`, g.IntN(100))}}}
}

func (g generator) deviceClasses() classes {
	result := classes{{ObjectMeta: named("any")}, {ObjectMeta: named("some")}}
	result[1].Spec.Selectors = g.selectors(100)
	for _, class := range result {
		for g.chance(20) {
			class.Spec.Config = append(class.Spec.Config, api.DeviceClassConfiguration{DeviceConfiguration: g.config()})
		}
	}
	return result
}

func (g generator) alternative(mayAskAll bool) api.DeviceSubRequest {
	result := api.DeviceSubRequest{DeviceClassName: pick(g.Rand, "any", "any", "any", "some"), Selectors: g.selectors(35),
		AllocationMode: "ExactCount", Count: pick[int64](g.Rand, 1, 1, 1, 1, 2, 2, 3)}
	switch {
	case mayAskAll && g.chance(8):
		result.AllocationMode, result.Count = "All", 0
	case g.wide && g.chance(60):
		result.Count, result.DeviceClassName, result.Selectors = pick[int64](g.Rand, 15, 17, 31, 33), "any", nil
	case g.fault(1):
		result.AllocationMode = "Some"
	case g.fault(1):
		result.DeviceClassName = pick(g.Rand, "", "missing")
	case g.fault(1):
		result.Selectors = append(result.Selectors, api.DeviceSelector{})
	}
	for g.taints && g.chance(40) {
		result.Tolerations = append(result.Tolerations, api.DeviceToleration{Key: pick(g.Rand, "", "hot", "lost"),
			Operator: pick[api.DeviceTolerationOperator](g.Rand, "", "Equal", "Exists"), Value: pick(g.Rand, "", "yes"),
			Effect: pick[api.DeviceTaintEffect](g.Rand, "", "NoSchedule", "NoExecute"), TolerationSeconds: pick(g.Rand, nil, ptr.To[int64](0))})
	}
	if g.shares && g.chance(70) {
		amounts := map[api.QualifiedName]resource.Quantity{"memory": *g.amount("0", "1G", "1Gi", "2Gi", "2500Mi", "3Gi", "5Gi")}
		if g.minor >= 37 && g.fault(20) {
			amounts["cores"] = *g.amount("-1", "2000001u", "10E", "9223372036854775807", "9223372036854775807m")
		} else if g.chance(40) {
			amounts["cores"] = *g.amount("1", "300m", "2100m", "3", "5")
		}
		respell(g, amounts, "a.io")
		result.Capacity = &api.CapacityRequirements{Requests: amounts}
	}
	return result
}

func (g generator) request() (result api.DeviceRequest) {
	if g.chance(20) || g.wide && g.chance(60) {
		for i := range 1 + g.IntN(3) {
			alternative := g.alternative(g.minor >= 36) // 1.35 mixes up the devices of such alternatives
			alternative.Name = fmt.Sprint("a", i)
			result.FirstAvailable = append(result.FirstAvailable, alternative)
		}
		return result
	}
	a := g.alternative(true)
	result.Exactly = &api.ExactDeviceRequest{DeviceClassName: a.DeviceClassName, Selectors: a.Selectors,
		AllocationMode: a.AllocationMode, Count: a.Count, Tolerations: a.Tolerations, Capacity: a.Capacity}
	if g.chance(7) {
		result.Exactly.AdminAccess = ptr.To(true)
	}
	return result
}

func (g generator) someNames(requests []api.DeviceRequest) (names []string) {
	if g.chance(40) {
		return nil
	}
	for _, request := range requests {
		if len(request.FirstAvailable) > 0 && g.chance(50) {
			names = append(names, request.Name+"/"+pick(g.Rand, request.FirstAvailable...).Name)
		} else if g.chance(65) {
			names = append(names, request.Name)
		}
	}
	return names
}

func (g generator) constraint(requests []api.DeviceRequest) api.DeviceConstraint {
	result := api.DeviceConstraint{Requests: g.someNames(requests)}
	attribute := ptr.To(pick[api.FullyQualifiedName](g.Rand, "x.io/numa", "x.io/kind", "a.io/root"))
	if g.lists && g.chance(85) {
		*attribute = "x.io/links"
	}
	single := true // 1.36 remembers only one device of each request for distinctAttribute
	for _, request := range requests {
		single = single && request.Exactly != nil && request.Exactly.Count == 1
	}
	switch {
	case g.fault(4):
	case (g.minor >= 37 || g.minor == 36 && single) && g.chance(35):
		result.DistinctAttribute = attribute
	default:
		result.MatchAttribute = attribute
	}
	return result
}

func hasAdminAccess(request api.DeviceRequest) bool {
	return request.Exactly != nil && request.Exactly.AdminAccess != nil
}

func (g generator) claims() (result []*api.ResourceClaim) {
	request := g.request()
	for c := range pick(g.Rand, 1, 1, 1, 2, 2, 3) {
		claim := &api.ResourceClaim{ObjectMeta: named(fmt.Sprint("c", c))}
		claim.Namespace = "ns"
		spec := &claim.Spec.Devices
		for r := range pick(g.Rand, 0, 1, 1, 1, 1, 1, 1, 2, 2, 2, 2, 2, 3, 3, 4) {
			if g.chance(70) { // Stowage has a short cut for equal requests
				request = g.request()
			}
			request.Name = fmt.Sprint("r", r)
			spec.Requests = append(spec.Requests, request)
		}
		for g.chance(30) || g.lists && len(spec.Constraints) == 0 {
			spec.Constraints = append(spec.Constraints, g.constraint(spec.Requests))
		}
		for g.chance(20) {
			spec.Config = append(spec.Config, api.DeviceClaimConfiguration{Requests: g.someNames(spec.Requests), DeviceConfiguration: g.config()})
		}
		result = append(result, claim)
		if g.unpatched && slices.ContainsFunc(spec.Requests, hasAdminAccess) {
			break
		}
	}
	return result
}
