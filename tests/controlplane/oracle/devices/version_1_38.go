//go:build kube1.38

package main

import (
	api "k8s.io/api/resource/v1"
	"k8s.io/apimachinery/pkg/types"
	draapi "k8s.io/dynamic-resource-allocation/api"
	"k8s.io/dynamic-resource-allocation/structured"
)

type shareKey = structured.DeviceID

func keyOfShare(device structured.DeviceID, _ *types.UID) shareKey { return device }

func forAllocator(slices []*api.ResourceSlice) (result []*draapi.ResourceSlice) {
	for _, slice := range slices {
		converted := &draapi.ResourceSlice{}
		result = append(result, must(converted, draapi.Convert_v1_ResourceSlice_To_api_ResourceSlice(slice, converted, nil)))
	}
	return result
}
