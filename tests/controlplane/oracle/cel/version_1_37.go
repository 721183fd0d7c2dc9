//go:build !kube1.35 && !kube1.36 && !kube1.38

package main

import (
	resourceapi "k8s.io/api/resource/v1"
	"k8s.io/dynamic-resource-allocation/cel"
)

func forSelectors(driver string, device resourceapi.Device) cel.Device {
	return cel.Device{Driver: driver, AllowMultipleAllocations: device.AllowMultipleAllocations,
		Attributes: device.Attributes, Capacity: device.Capacity}
}
