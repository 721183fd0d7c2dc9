//go:build !kube1.38

package main

import (
	api "k8s.io/api/resource/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/dynamic-resource-allocation/structured"
)

type shareKey = structured.SharedDeviceID

func keyOfShare(device structured.DeviceID, share *types.UID) shareKey {
	return structured.MakeSharedDeviceID(device, share)
}

func forAllocator(slices []*api.ResourceSlice) []*api.ResourceSlice { return slices }
