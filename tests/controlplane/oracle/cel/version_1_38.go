//go:build kube1.38

package main

import (
	resourceapi "k8s.io/api/resource/v1"
	draapi "k8s.io/dynamic-resource-allocation/api"
	"k8s.io/dynamic-resource-allocation/cel"
)

func forSelectors(driver string, device resourceapi.Device) cel.Device {
	published := &resourceapi.ResourceSlice{Spec: resourceapi.ResourceSliceSpec{Driver: driver, Devices: []resourceapi.Device{device}}}
	slice := &draapi.ResourceSlice{}
	converted := must(slice, draapi.Convert_v1_ResourceSlice_To_api_ResourceSlice(published, slice, nil)).Spec.Devices[0]
	return cel.Device{Driver: driver, AllowMultipleAllocations: device.AllowMultipleAllocations,
		Attributes: converted.Attributes, Capacity: converted.Capacity, LookupUniqueString: slice.LookupUniqueString}
}
