// These functions build the objects that real DRA drivers publish, as values that a test may
// change. Each pool has the name of its node. The objects follow dra-driver-nvidia-gpu, dranet and
// dra-example-driver of kubernetes-sigs.
#pragma once

#include "kubeapi/resource_claims.h"

namespace stowage::testing {

// The next five constants are names of device classes. kNvidiaGpu, kDraNet and kExampleGpu are also
// the names of their drivers.
inline constexpr const char* kNvidiaGpu = "gpu.nvidia.com";
inline constexpr const char* kNvidiaMig = "mig.nvidia.com";
inline constexpr const char* kNvidiaChannel = "compute-domain-default-channel.nvidia.com";
inline constexpr const char* kDraNet = "dra.net";
inline constexpr const char* kExampleGpu = "gpu.example.com";
inline constexpr const char* kPcieRoot = "resource.kubernetes.io/pcieRoot";
inline constexpr const char* kParentUuid = "gpu.nvidia.com/parentUUID";

// Returns the five device classes above. kNvidiaGpu also provides the extended resource
// nvidia.com/gpu.
std::vector<kubeapi::DeviceClass> driverClasses();

// Returns A100 GPUs with 40 GB, named gpu-0, gpu-1 and so on. Each has its own PCIe root.
kubeapi::ResourceSlice nvidiaGpus(const std::string& node, int gpus = 8);
// Like nvidiaGpus(), but claims can share each GPU's `memory` in steps of 1Mi.
kubeapi::ResourceSlice nvidiaSharedGpus(const std::string& node, int gpus = 8);
// Returns seven MIG partitions of the profile 1g.5gb for each GPU.
kubeapi::ResourceSlice nvidiaStaticMig(const std::string& node, int gpus = 8);
// The first slice has the shared counters. Each further slice has one whole GPU and its 25 possible
// partitions, with names such as gpu-0-mig-1g5gb-19-0.
std::vector<kubeapi::ResourceSlice> nvidiaDynamicMig(const std::string& node, int gpus = 8);
kubeapi::ResourceSlice nvidiaComputeDomain(const std::string& node);
// Returns NICs named gpu0rdma0 and so on, each on the PCIe root of its GPU. The last device, eth0,
// has no PCIe root.
kubeapi::ResourceSlice draNetNics(const std::string& node, int nics = 8);
// Each GPU has `memory: 80Gi` and `compute: 100`. With `shared`, claims can share a GPU, in steps
// of 1Gi of memory and 1 unit of compute.
kubeapi::ResourceSlice exampleGpus(const std::string& node, int gpus = 8, bool shared = false);

kubeapi::DeviceSubRequest devicesOfClass(const char* device_class, std::int64_t count = 1,
                                         const std::string& selector = {});
kubeapi::DeviceSubRequest migPartitions(const std::string& profile, std::int64_t count = 1);
// Requests a share of a kExampleGpu device: the given `compute`, and 1Gi of memory.
kubeapi::DeviceSubRequest exampleShare(std::int64_t compute);
// The requests are named r0, r1 and so on.
kubeapi::DeviceClaim deviceClaim(const std::vector<kubeapi::DeviceSubRequest>& requests,
                                 const base::Symbol& match_attribute = {});

}  // namespace stowage::testing
